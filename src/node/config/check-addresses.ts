import { type AddressInfo, createServer } from 'node:net';
import { MokvError } from '../../shared/errors.ts';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import { type HostPort, isEveryAddress, isLoopback } from '../../shared/net/host-port.ts';
import { listenError } from '../../shared/net/listen.ts';
import type { Logger } from '../runtime/logger.ts';
import { debianOwnAddress } from './advertised-addresses.ts';
import { blame } from './blame.ts';
import type { LoadedConfig } from './load-config.ts';

const limits = {
  /** Lower ports may need privileges. */
  freePortMin: 1024,
} as const;

/** Refuses addresses that the node cannot listen at. A port that is in use passes. */
export async function checkAddresses(loaded: LoadedConfig, log: Logger): Promise<void> {
  const { bindAddress, rpcAddress, metricsAddress } = loaded.config;
  const bound = await tryListening(bindAddress).catch(blame(loaded, ['bind-addr']));
  await tryListening(rpcAddress).catch(blame(loaded, ['rpc-port']));
  if (metricsAddress !== undefined) {
    await tryListening(metricsAddress).catch(blame(loaded, ['metrics-addr', 'metrics-port']));
  }
  if (bound === debianOwnAddress && bindAddress.host !== bound) {
    const warning = `bind-addr: /etc/hosts makes ${bindAddress.host} ${bound}, which no other machine reaches; 0.0.0.0:${bindAddress.port} is every address`;
    log.warn({ warning }, 'address');
  }
  if (isBeforeNetwork(loaded)) blame(loaded, ['bind-addr'])(noNetwork());
}

/** A node that starts before its machine has an address would tell the others 127.0.0.1 for as long as it runs. */
function isBeforeNetwork({ config, sources }: LoadedConfig): boolean {
  const isChosen =
    isEveryAddress(config.bindAddress.host) && sources['advertise-addr'].type === 'default';
  const joinsOthers = config.startJoinAddresses.some(({ host }) => !isLoopback(host));
  return isChosen && joinsOthers && isLoopback(config.advertised.gossip.host);
}

function noNetwork(): MokvError {
  return new MokvError(
    'UNAVAILABLE',
    'this machine has no address yet that other nodes could reach',
    {
      hint: 'start the node when the network is up, or set advertise-addr',
    },
  );
}

/**
 * Listens for a moment, and resolves with the IP address. It takes a free port if it can, because a node that starts
 * just now may want the configured one.
 */
function tryListening(address: HostPort): Promise<string | undefined> {
  const port = address.port < limits.freePortMin ? address.port : 0;
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', (error) => {
      if (errnoCodeOf(error) === 'EADDRINUSE') resolve(undefined);
      else reject(listenError(address, error));
    });
    server.listen({ host: address.host, port }, () => {
      const bound = server.address() as AddressInfo;
      server.close(() => resolve(bound.address));
    });
  });
}

import { type AddressInfo, createServer } from 'node:net';
import { MokvError } from '../../shared/errors.ts';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import { type HostPort, isLoopback } from '../../shared/net/host-port.ts';
import { listenError } from '../../shared/net/listen.ts';
import type { Logger } from '../runtime/logger.ts';
import { debianHostnameAddress, suggestBindAddress } from './advertised-addresses.ts';
import { withConfigSource } from './error-source.ts';
import type { LoadedConfig } from './load-config.ts';
import { seedsOf } from './node-config.ts';

const limits = {
  /** Lowest unprivileged port. */
  freePortMin: 1024,
} as const;

/** Rejects addresses that the node cannot listen on. A port that is already in use passes the check. */
export async function checkAddresses(loaded: LoadedConfig, log: Logger): Promise<void> {
  const { bindAddress, rpcAddress, metricsAddress } = loaded.config;
  const bound = await tryListening(bindAddress).catch(withConfigSource(loaded, ['bind-addr']));
  await tryListening(rpcAddress).catch(withConfigSource(loaded, ['rpc-port']));
  if (metricsAddress !== undefined) {
    await tryListening(metricsAddress).catch(
      withConfigSource(loaded, ['metrics-addr', 'metrics-port']),
    );
  }
  if (bound === debianHostnameAddress && bindAddress.host !== bound) {
    const warning =
      `bind-addr: /etc/hosts maps ${bindAddress.host} to ${bound}, which other machines cannot reach; ` +
      `use ${suggestBindAddress(bindAddress.port)} to listen on all interfaces`;
    log.warn({ warning }, 'address');
  }
  const { gossip, rpc } = loaded.config.advertised;
  if (gossip.host === rpc.host && gossip.port === rpc.port) {
    const warning = `advertise-addr: ${gossip.port} is the RPC port, so gossip cannot reach this node; omit the port`;
    log.warn({ warning }, 'address');
  }
  if (isNetworkNotReady(loaded)) withConfigSource(loaded, ['bind-addr'])(noNetworkError(loaded));
}

/**
 * Whether the node appears to have started before the network was up: it joins remote nodes, but auto-detected a
 * loopback address for itself. Other nodes would take that address for their own.
 */
function isNetworkNotReady({ config }: LoadedConfig): boolean {
  const joinsOthers = seedsOf(config).some(({ host }) => !isLoopback(host));
  return config.detected.length > 0 && joinsOthers && isLoopback(config.advertised.gossip.host);
}

function noNetworkError({ config }: LoadedConfig): MokvError {
  const bindAddress = suggestBindAddress(config.bindAddress.port);
  return new MokvError(
    'UNAVAILABLE',
    'this machine does not have an address reachable by other nodes yet',
    {
      hint: `start the node with --bind-addr ${bindAddress} when the network is up, or set advertise-addr`,
    },
  );
}

/**
 * Listens briefly and resolves with the bound IP address. Uses an ephemeral port where possible, so as not to race with
 * a starting node for the configured port.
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

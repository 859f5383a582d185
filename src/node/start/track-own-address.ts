import { formatHostPort } from '../../shared/net/host-port.ts';
import { detectLocalAddress, interfaceAddresses } from '../config/advertised-addresses.ts';
import { OwnAddress } from '../membership/own-address.ts';
import type { Raft } from '../raft/raft.ts';
import { Interval } from '../runtime/interval.ts';
import type { Shutdown } from '../runtime/shutdown.ts';
import type { BaseParts } from './node-parts.ts';

const limits = {
  /** Short, so that a node returns to its recorded address before the leader can record the guessed one. */
  pollMs: 250,
} as const;

/** Applies changes of the node's own address to Raft and gossip. Must run before the node contacts another. */
export function trackOwnAddress(shutdown: Shutdown, parts: BaseParts, raft: Raft): void {
  const { config, log, gossip } = parts;
  const { advertised, detected, bindAddress } = config;
  if (detected.length === 0) return;
  const ownAddress = new OwnAddress({
    config,
    configuration: () => raft.status(performance.now()).configuration,
    localHosts: () => interfaceAddresses(bindAddress.host),
    guessHost: () => detectLocalAddress(bindAddress.host),
    onChanged: (reason) => {
      log.info({ host: advertised.gossip.host, reason }, 'advertised address changed');
      raft.addressChanged(formatHostPort(advertised.rpc));
      if (gossip.isOpen) gossip.advertise(advertised);
    },
  });
  ownAddress.checkInterfaces();
  // Gossip would miss a change while it is starting.
  const timer = new Interval(() => gossip.isOpen && ownAddress.checkInterfaces(), limits.pollMs);
  shutdown.add(() => timer.close());
  shutdown.add(gossip.listenForContacts((one) => ownAddress.onContact(one, performance.now())));
}

import { scaleTimeout } from '../../shared/cluster/election-timeout.ts';
import { isLoopback, parseHostPort } from '../../shared/net/host-port.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { Contact } from '../gossip/transport/contact.ts';
import { type Configuration, serverOf } from '../raft/membership/configuration.ts';

const limits = {
  /** How long the advertised address must fail while another one works. Covers three gossip probes. */
  failingMs: 3000,
} as const;

export interface OwnAddressOptions {
  readonly config: Pick<NodeConfig, 'nodeName' | 'advertised' | 'detected' | 'electionTimeoutMs'>;
  configuration(): Configuration;
  /** The addresses at which the node accepts connections now. */
  localHosts(): readonly string[];
  /** The machine's most likely address, without any evidence. */
  guessHost(): string | undefined;
  /** Called after `config.advertised` has changed. */
  onChanged(reason: string): void;
}

/**
 * Maintains the advertised addresses that the operator left unset on a node that listens on all interfaces. They start
 * as a guess from the routing table, and an address that has worked is replaced only by one that has worked more
 * recently.
 */
export class OwnAddress {
  readonly #options: OwnAddressOptions;
  /** When another address first worked since the advertised one last did. */
  #failingSince: number | undefined;
  /** Whether the address was chosen from traffic, which is more recent than the Raft configuration. */
  #isFromContact = false;

  constructor(options: OwnAddressOptions) {
    this.#options = options;
  }

  /** Replaces the guess once a better address is assigned to the machine, which can be long after startup. */
  checkInterfaces(): void {
    if (this.#isFromContact) return;
    const { config, configuration, localHosts, guessHost } = this.#options;
    const current = configuration();
    const own = serverOf(current, config.nodeName);
    if (current.servers.every((server) => server === own)) {
      if (isLoopback(this.#host)) this.#change(guessHost(), 'the network is up');
      return;
    }
    if (own === undefined || !config.detected.includes('rpc')) return;
    const host = parseHostPort(own.address)?.host ?? this.#host;
    // Never claim the recorded address without having it: a copy of this node's disk would then vote as the original.
    if (host !== this.#host && localHosts().includes(host))
      this.#change(host, 'the cluster knows this node at this address');
  }

  /** Takes gossip traffic with a member as evidence of which address works. */
  onContact({ remoteHost, localHost = this.#host }: Contact, now: number): void {
    if (localHost === this.#host && this.#failingSince === undefined) return;
    const { config, localHosts } = this.#options;
    const hosts = localHosts();
    // Any address works between two nodes on one machine.
    if (isLoopback(remoteHost) || hosts.includes(remoteHost)) return;
    if (localHost === this.#host) {
      this.#failingSince = undefined;
      return;
    }
    if (!hosts.includes(localHost)) return;
    this.#failingSince ??= now;
    if (now - this.#failingSince < scaleTimeout(limits.failingMs, config)) return;
    this.#isFromContact = true;
    this.#change(localHost, 'members are reachable only through this address');
  }

  get #host(): string {
    return this.#options.config.advertised.gossip.host;
  }

  #change(host: string | undefined, reason: string): void {
    if (host === undefined || isLoopback(host)) return;
    const { advertised, detected } = this.#options.config;
    for (const name of detected) advertised[name] = { ...advertised[name], host };
    this.#failingSince = undefined;
    this.#options.onChanged(reason);
  }
}

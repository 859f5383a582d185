import type { HostPort } from '../../../shared/net/host-port.ts';
import { isSameEndpoint } from '../../gossip/core/endpoint.ts';
import type { GossipEvent } from '../../gossip/core/output.ts';
import type { SeedReport, SeenMember } from '../../gossip/probe-seed.ts';
import { formatEndpoint, formatIp } from '../../gossip/transport/ip-address.ts';
import type { Alarm, Alarms } from '../../observability/alarms.ts';

const limits = {
  /** Failed checks before an alarm, which rules out a lost packet and a member that has just crashed. */
  failuresMin: 3,
  /** Consecutive passed checks that reset the count. In a larger pool, not every member is probed between two checks. */
  passesMin: 2,
} as const;

export interface BlockedGossipOptions {
  readonly alarms: Pick<Alarms, 'set'>;
  members(): readonly SeenMember[];
  probeSeeds(seeds: readonly HostPort[]): Promise<readonly SeedReport[]>;
}

/**
 * Raises an alarm if a live member's gossip port is open for only one of TCP and UDP. Gossip falls back to the other
 * protocol, so the member looks healthy while joins, failure detection or key changes suffer.
 */
export class BlockedGossip {
  readonly #options: BlockedGossipOptions;
  /** Members that answered a probe only over TCP since the last check. */
  readonly #lostUdp = new Set<string>();
  /** Members whose TCP port is tested at the next check. */
  readonly #untestedTcp = new Set<string>();
  readonly #failures = new Map<
    string,
    { alarm: Omit<Alarm, 'kind'>; count: number; lastCheck: number }
  >();
  #checks = 0;

  constructor(options: BlockedGossipOptions) {
    this.#options = options;
  }

  onEvent(event: GossipEvent): void {
    if (event.type === 'udpUnreachable') this.#lostUdp.add(event.name);
    if (event.type !== 'pushPullFailed') return;
    const member = this.#options.members().find((one) => isSameEndpoint(one, event.to));
    if (member?.status === 'alive') this.#untestedTcp.add(member.name);
  }

  async check(): Promise<void> {
    const { members, alarms } = this.#options;
    const found = (await Promise.all(members().map((member) => this.#checkMember(member)))).flat();
    this.#checks += 1;
    for (const alarm of found) {
      const count = (this.#failures.get(alarm.message)?.count ?? 0) + 1;
      this.#failures.set(alarm.message, { alarm, count, lastCheck: this.#checks });
    }
    for (const [message, { lastCheck }] of this.#failures) {
      if (this.#checks - lastCheck >= limits.passesMin) this.#failures.delete(message);
    }
    const persistent = [...this.#failures.values()].filter(
      ({ count }) => count >= limits.failuresMin,
    );
    alarms.set(
      'gossip-blocked',
      persistent.map(({ alarm }) => alarm),
    );
  }

  async #checkMember(member: SeenMember): Promise<Omit<Alarm, 'kind'>[]> {
    const { name, status, address, port } = member;
    const hasLostUdp = this.#lostUdp.delete(name);
    const needsTest = this.#untestedTcp.delete(name);
    if (status !== 'alive') return [];
    if (hasLostUdp) return [describeBlock(member, 'UDP')];
    if (!needsTest) return [];
    const [report] = await this.#options.probeSeeds([{ host: formatIp(address), port }]);
    if (report?.type !== 'fault') return [];
    this.#untestedTcp.add(name);
    return [describeBlock(member, 'TCP')];
  }
}

function describeBlock(member: SeenMember, protocol: 'TCP' | 'UDP'): Omit<Alarm, 'kind'> {
  return {
    subject: member.name,
    message: `gossip to ${member.name} at ${formatEndpoint(member)} gets no response over ${protocol}`,
    remedy: `allow ${protocol} on port ${member.port} between the nodes, in both directions`,
  };
}

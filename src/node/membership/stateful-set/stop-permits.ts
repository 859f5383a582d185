import { okToStop, type StopVerdict } from '../../../shared/cluster/member-state.ts';
import type { ServerId } from '../../raft/membership/configuration.ts';
import type { RaftStatus } from '../../raft/status.ts';
import { voterStates } from '../../raft/voter-health.ts';

const limits = {
  /**
   * A node that may stop counts as unhealthy after this time at the latest, and the election timeout in which it hands
   * leadership over: it ends its calls (3 s), and is missed (2 s).
   */
  permitMs: 6000,
} as const;

/**
 * The leader's record of the nodes that it has allowed to stop. Without it two nodes that ask at the same time would
 * each count on the other.
 */
export class StopPermits {
  readonly #grantedAt = new Map<ServerId, number>();
  #leadership: { readonly term: number; readonly since: number } | undefined;

  /** To be called regularly, so that the age of a leadership is known when somebody asks. */
  observe({ role, term }: RaftStatus, now: number): void {
    if (role !== 'leader') this.#leadership = undefined;
    else if (this.#leadership?.term !== term) this.#leadership = { term, since: now };
  }

  /**
   * The nodes that may be stopping now. Undefined on a follower, and on a new leader, which does not know whom its
   * predecessor has allowed to stop.
   */
  stopping(status: RaftStatus, now: number): readonly ServerId[] | undefined {
    this.observe(status, now);
    const permitMs = limits.permitMs + status.electionTimeoutMs;
    if (now - (this.#leadership?.since ?? now) < permitMs) return undefined;
    return [...this.#grantedAt].filter(([, at]) => now - at < permitMs).map(([id]) => id);
  }

  request(id: ServerId, status: RaftStatus, now: number): Pick<StopVerdict, 'ok' | 'reason'> {
    const stopping = this.stopping(status, now);
    if (stopping === undefined) return { ok: false, reason: 'the leader is new' };
    if (status.configurationIndex > status.commitIndex) {
      return { ok: false, reason: 'the members are changing' };
    }
    const { ok, reason } = okToStop(voterStates(status), [...new Set([id, ...stopping])]);
    if (ok) this.#grantedAt.set(id, now);
    return { ok, reason };
  }
}

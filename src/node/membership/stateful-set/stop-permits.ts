import { okToStop, type StopVerdict } from '../../../shared/cluster/member-state.ts';
import type { ServerId } from '../../raft/membership/configuration.ts';
import type { RaftStatus } from '../../raft/status.ts';
import { voterStates } from '../../raft/voter-health.ts';

const limits = {
  /**
   * How long a permission to stop stays active. It must last until the leader sees the stopping node as unhealthy,
   * which takes 3 s to drain calls plus 2 s to detect. One election timeout is added for a leadership transfer.
   */
  permitMs: 6000,
} as const;

/**
 * Tracks the nodes that the leader has allowed to stop, so that two concurrent requests don't each assume that the
 * other node stays up.
 */
export class StopPermits {
  readonly #grantedAt = new Map<ServerId, number>();
  #leadership: { readonly term: number; readonly since: number } | undefined;

  /** Call regularly to track how long this node has been the leader. */
  observe({ role, term }: RaftStatus, now: number): void {
    if (role !== 'leader') this.#leadership = undefined;
    else if (this.#leadership?.term !== term) this.#leadership = { term, since: now };
  }

  /**
   * Returns the nodes that currently have permission to stop. Returns undefined if this node cannot know: it is a
   * follower, or a new leader whose predecessor's permits may still be active.
   */
  stopping(status: RaftStatus, now: number): readonly ServerId[] | undefined {
    this.observe(status, now);
    const permitMs = limits.permitMs + status.electionTimeoutMs;
    if (now - (this.#leadership?.since ?? now) < permitMs) return undefined;
    for (const [id, at] of this.#grantedAt) if (now - at >= permitMs) this.#grantedAt.delete(id);
    return [...this.#grantedAt.keys()];
  }

  request(id: ServerId, status: RaftStatus, now: number): Pick<StopVerdict, 'ok' | 'reason'> {
    const stopping = this.stopping(status, now);
    if (stopping === undefined) return { ok: false, reason: 'the leader was elected too recently' };
    if (status.configurationIndex > status.commitIndex) {
      return { ok: false, reason: 'a membership change is in progress' };
    }
    const { ok, reason } = okToStop(voterStates(status), [...new Set([id, ...stopping])]);
    if (ok) this.#grantedAt.set(id, now);
    return { ok, reason };
  }
}

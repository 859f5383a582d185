import { okToStop } from '../../shared/cluster/member-state.ts';
import type { Member } from '../gossip/core/output.ts';
import { isVoter, type ServerId } from '../raft/membership/configuration.ts';
import type { RaftStatus } from '../raft/status.ts';
import { voterStates } from '../raft/voter-health.ts';

const limits = {
  /**
   * At least this many voters must remain, so that the cluster survives one more failure. A cluster of three voters
   * therefore never removes one.
   */
  votersMin: 3,
} as const;

/** For how long a leader has not heard from other servers, in milliseconds. */
export interface Silence {
  /** For how long gossip has reported this member as failed, as far as this node knows. */
  failedMs(id: ServerId): number;
  /** For how long this node has been the leader. */
  readonly leadingMs: number;
}

export interface DeadServer {
  readonly id: ServerId;
  /** The calculation in one line. */
  readonly reason: string;
}

/**
 * Finds the first server that can be removed as dead, by the rules of Consul's autopilot: neither gossip nor Raft has
 * heard from it for `afterMs`, no other change is under way, a quorum of the voters is up and caught up without it,
 * and at least three voters remain.
 */
export function findDeadServer(
  members: readonly Member[],
  status: RaftStatus,
  silence: Silence,
  afterMs: number,
): DeadServer | undefined {
  const { role, configuration, configurationIndex, commitIndex, peers } = status;
  if (role !== 'leader' || configurationIndex > commitIndex) return undefined;
  for (const { id } of configuration.servers) {
    const member = members.find(({ name }) => name === id);
    const peer = peers.find((one) => one.id === id);
    if (member?.status !== 'failed' || peer === undefined) continue;
    const silentMs = Math.min(silence.failedMs(id), peer.lastContactMs ?? silence.leadingMs);
    if (silentMs < afterMs) continue;
    const voters = voterStates(status, id).length;
    const { ok, reason } = okToStop(voterStates(status), [id]);
    if (!ok || (isVoter(configuration, id) && voters < limits.votersMin)) continue;
    return { id, reason: `${reason}; ${voters} voters stay` };
  }
  return undefined;
}

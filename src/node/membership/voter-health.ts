import { majorityOf } from '../../shared/majority.ts';
import type { Member } from '../gossip/output.ts';
import { isVoter, type ServerId, votersOf } from '../raft/membership/configuration.ts';
import type { PeerStatus, RaftStatus } from '../raft/status.ts';
import type { StopVerdict } from '../server/administration/cluster-service.ts';

const limits = {
  /** A voter that answered within this time counts as reachable. */
  contactMs: 2000,
  /**
   * At least this many voters must remain, so that the cluster survives one more failure. A cluster of three voters
   * therefore never removes one.
   */
  votersMin: 3,
} as const;

/** Whether the cluster keeps working when these servers stop, as far as its leader can see now. */
export function okToStop(status: RaftStatus, stopping: readonly ServerId[]): StopVerdict {
  const voters = votersOf(status.configuration).map(({ id }) => id);
  const quorum = majorityOf(voters.length);
  const fit = voters.filter((id) => !stopping.includes(id) && isHealthy(status, id));
  const ok = fit.length >= quorum;
  const names = stopping.join(', ');
  const reason = `without ${names} ${fit.length} of ${voters.length} voters would be up and caught up; a quorum needs ${quorum}`;
  return { ok, reason, voters: voters.length, healthy: fit.length, quorum };
}

function isHealthy({ leader, peers, isCurrent }: RaftStatus, id: ServerId): boolean {
  if (id === leader?.id) return isCurrent;
  const peer = peers.find((one) => one.id === id);
  // A voter that has lost its disk or has moved answers, but does not count for a quorum yet.
  return peer !== undefined && isReachable(peer) && peer.acceptsHeartbeats && peer.isCurrent;
}

export function isReachable({ lastContactMs }: PeerStatus): boolean {
  return lastContactMs !== undefined && lastContactMs <= limits.contactMs;
}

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
    const voters = votersOf(configuration).length - Number(isVoter(configuration, id));
    const { ok, reason } = okToStop(status, [id]);
    if (!ok || (isVoter(configuration, id) && voters < limits.votersMin)) continue;
    return { id, reason: `${reason}; ${voters} voters stay` };
  }
  return undefined;
}

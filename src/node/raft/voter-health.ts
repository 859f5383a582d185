import { majorityOf } from '../../shared/cluster/majority.ts';
import { type ServerId, votersOf } from './membership/configuration.ts';
import type { PeerStatus, RaftStatus } from './status.ts';

const limits = {
  /** A voter that answered within this time counts as reachable. */
  contactMs: 2000,
} as const;

export interface StopVerdict {
  readonly ok: boolean;
  /** The calculation in one line. */
  readonly reason: string;
  readonly voters: number;
  /** The number of healthy voters that would remain. */
  readonly healthy: number;
  readonly quorum: number;
}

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
  // A voter that has stopped is current for some seconds more, but its pipeline ends with its connection.
  if (peer?.state !== 'pipeline') return false;
  // A voter that has lost its disk or has moved answers, but does not count for a quorum yet.
  return isReachable(peer) && peer.acceptsHeartbeats && peer.isCurrent;
}

export function isReachable({ lastContactMs }: PeerStatus): boolean {
  return lastContactMs !== undefined && lastContactMs <= limits.contactMs;
}

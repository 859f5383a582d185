import { faultTolerantVotersMin } from '../../shared/cluster/majority.ts';
import { okToStop } from '../../shared/cluster/member-state.ts';
import type { Member } from '../gossip/core/output.ts';
import { isVoter, type ServerId } from '../raft/membership/configuration.ts';
import type { RaftStatus } from '../raft/status.ts';
import { voterStates } from '../raft/voter-health.ts';

/** Inputs for measuring how long a server has been unreachable, in milliseconds. */
export interface Downtime {
  /** How long this node has seen the member as failed in gossip. */
  failedMs(id: ServerId): number;
  /** How long this node has been the leader. */
  readonly leadingMs: number;
}

export interface DeadServer {
  readonly id: ServerId;
  /** One-line quorum calculation that justifies the removal. */
  readonly reason: string;
}

/**
 * Finds the first dead server that is safe to remove, following Consul's autopilot: it has been unreachable over both
 * gossip and Raft for `afterMs`, no other change is in progress, a quorum of voters is healthy and caught up without
 * it, and at least three voters remain.
 */
export function findDeadServer(
  members: readonly Member[],
  status: RaftStatus,
  downtime: Downtime,
  afterMs: number,
): DeadServer | undefined {
  const { role, configuration, configurationIndex, commitIndex, peers } = status;
  if (role !== 'leader' || configurationIndex > commitIndex) return undefined;
  for (const { id } of configuration.servers) {
    const member = members.find(({ name }) => name === id);
    const peer = peers.find((one) => one.id === id);
    if (member?.status !== 'failed' || peer === undefined) continue;
    const silentMs = Math.min(downtime.failedMs(id), peer.lastContactMs ?? downtime.leadingMs);
    if (silentMs < afterMs) continue;
    const voters = voterStates(status, id).length;
    const { ok, reason } = okToStop(voterStates(status), [id]);
    if (!ok || (isVoter(configuration, id) && voters < faultTolerantVotersMin)) continue;
    return { id, reason: `${reason}; ${voters} voters remain` };
  }
  return undefined;
}

import { faultTolerantVotersMin } from '../../shared/cluster/majority.ts';
import { okToStop } from '../../shared/cluster/member-state.ts';
import type { Member } from '../gossip/core/output.ts';
import { isVoter, type ServerId } from '../raft/membership/configuration.ts';
import type { RaftStatus } from '../raft/status.ts';
import { voterStates } from '../raft/voter-health.ts';

interface DeadServerView {
  readonly status: RaftStatus;
  readonly members: readonly Member[];
  /** How long this leader has seen the member with its current gossip status. */
  unchangedMs(id: ServerId): number;
  /** How long a server must be down before it is removed. Undefined disables removal. */
  readonly removeDeadAfterMs: number | undefined;
}

export interface DeadServer {
  readonly id: ServerId;
  /** One-line quorum calculation that justifies the removal. */
  readonly reason: string;
}

/**
 * Finds the first dead server that is safe to remove, following Consul's autopilot: it has been unreachable over both
 * gossip and Raft for `removeDeadAfterMs`, a quorum of voters is healthy and caught up without it, and at least three
 * voters remain.
 */
export function findDeadServer(view: DeadServerView): DeadServer | undefined {
  const { status, members, unchangedMs, removeDeadAfterMs: afterMs } = view;
  if (afterMs === undefined) return undefined;
  const { configuration, peers } = status;
  for (const { id } of configuration.servers) {
    const member = members.find(({ name }) => name === id);
    const peer = peers.find((one) => one.id === id);
    if (member?.status !== 'failed' || peer === undefined) continue;
    const silentMs = Math.min(unchangedMs(id), peer.lastContactMs ?? afterMs);
    if (silentMs < afterMs) continue;
    const voters = voterStates(status, id).length;
    const { ok, reason } = okToStop(voterStates(status), [id]);
    if (!ok || (isVoter(configuration, id) && voters < faultTolerantVotersMin)) continue;
    return { id, reason: `${reason}; ${voters} voters remain` };
  }
  return undefined;
}

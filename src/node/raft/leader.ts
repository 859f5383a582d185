import { isInGrace } from './clock.ts';
import { advanceCommit } from './commit.ts';
import { measureLag } from './freshness.ts';
import { tickHandover } from './handover.ts';
import { heartbeatQuorum, tickHeartbeats } from './heartbeat.ts';
import { raiseClusterVersion } from './membership/cluster.ts';
import { isVoter } from './membership/configuration.ts';
import { quorumContactAt } from './membership/quorum.ts';
import { beginReadRound, finishReadRound } from './read-index.ts';
import { dropRemovedPeers, expireRequests, replicate } from './replication.ts';
import { stepDown } from './role.ts';
import type { Leadership, RaftState } from './state.ts';
import { adoptLongestTimeout } from './timeouts.ts';
import { continueTransfer, tickTransfer } from './transfer.ts';
import { tickProgress } from './yield-leadership.ts';

/** Processes all input since the last call: advances the commit index, serves reads and replicates. */
export function advanceLeader(state: RaftState, leadership: Leadership): void {
  advanceCommit(state, leadership);
  raiseClusterVersion(state, leadership);
  finishReadRound(state, leadership);
  const round = beginReadRound(state, leadership);
  if (round !== undefined) {
    heartbeatQuorum(state, leadership, round);
    finishReadRound(state, leadership);
  }
  continueTransfer(state, leadership);
  replicate(state, leadership);
  dropRemovedPeers(state, leadership);
  if (hasLostVote(state)) stepDown(state, 'it is no voter any more');
}

export function tickLeader(state: RaftState, leadership: Leadership): void {
  adoptLongestTimeout(state, leadership);
  if (!isInGrace(state)) {
    for (const peer of leadership.peers.values()) expireRequests(state, peer);
  }
  if (hasQuorumContact(state, leadership)) {
    measureLag(state, leadership);
    tickHandover(state, leadership);
    tickHeartbeats(state, leadership);
    tickTransfer(state, leadership);
    if (state.role === leadership) tickProgress(state, leadership);
  } else {
    stepDown(state, 'no quorum answered in time');
  }
}

/**
 * Whether the removal or demotion of this leader is committed. Until then it leads without counting
 * itself (Raft thesis §4.2.2).
 */
function hasLostVote({ id, membership, commitIndex }: RaftState): boolean {
  const { configuration, configurationIndex } = membership.latest;
  return configurationIndex <= commitIndex && !isVoter(configuration, id);
}

/**
 * Whether a majority of voters have responded within an election timeout. If not, the leader may have been replaced and
 * steps down (Raft thesis §6.2). A shorter timeout would cause needless elections: when the quorum depends on one
 * follower, a brief pause on that follower would depose the leader even though no other node could win.
 */
function hasQuorumContact(state: RaftState, leadership: Leadership): boolean {
  const silenceMs = state.now - quorumContactAt(state, leadership);
  return isInGrace(state) || silenceMs < state.settings.electionTimeoutMs;
}

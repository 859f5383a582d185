import { invariant } from '../../shared/invariant.ts';
import type { Random } from '../../shared/random.ts';
import { nextElectionAt } from './clock.ts';
import { Lag } from './lag.ts';
import { Log, type LogBase } from './log.ts';
import { isOnlyVoter, type ServerId } from './membership/configuration.ts';
import { Membership, noConfiguration } from './membership/membership.ts';
import { removedMembersOf } from './membership/removed-members.ts';
import { Outbox } from './output.ts';
import { type DurableState, inTerm, Persistence } from './persistence.ts';
import type { RaftSettings } from './settings.ts';
import type { Follower, RaftState } from './state.ts';

export interface RaftOptions {
  readonly id: ServerId;
  /** The RPC address of this node, as the configuration has it. */
  readonly address: string;
  readonly settings: RaftSettings;
  readonly random: Random;
  /** The newest cluster version that this program can follow. */
  readonly clusterVersion: number;
  /** What the disk holds. The state machine has already loaded `durable.snapshot`. */
  readonly durable: DurableState;
  readonly now: number;
}

/**
 * Returns the state after a start: a follower that knows no leader, and knows to be committed only
 * what its disk says.
 */
export function initialState(options: RaftOptions): RaftState {
  const { id, address, settings, random, clusterVersion, durable, now } = options;
  const { persistence, membership } = recover(durable);
  const snapshotIndex = durable.snapshot?.index ?? 0;
  // A log that does not continue the snapshot was dropped, together with its committed entries.
  const commitIndex = Math.min(durable.commitIndex ?? 0, persistence.log.lastIndex);
  const follower: Follower = {
    type: 'follower',
    leader: undefined,
    contactAt: now,
    electionAt: now,
    reads: { waiting: [], request: undefined },
  };
  const state: RaftState = {
    id,
    address,
    ownAddresses: new Set([address]),
    addressInRequest: undefined,
    probingSince: undefined,
    ownSettings: settings,
    settings,
    random,
    clusterVersion,
    log: persistence.log,
    persistence,
    membership,
    outbox: new Outbox(persistence),
    role: follower,
    isRetiring: false,
    leaderContactAt: undefined,
    commitIndex: Math.max(snapshotIndex, commitIndex),
    applyingIndex: snapshotIndex,
    appliedIndex: snapshotIndex,
    lag: new Lag(),
    paceMs: 0,
    slowWritesMs: 0,
    catchUp: { logBytesMax: 0, waitMs: 0, waitsSince: undefined, restsUntil: 0 },
    gaveWay: undefined,
    snapshot: durable.snapshot,
    restore: undefined,
    caughtUp: undefined,
    startedAt: now,
    now,
    graceUntil: now,
    consecutiveGaps: 0,
    ...removedMembersOf(durable.snapshot),
    memberContactAt: now,
    preVotedFor: undefined,
    preVotesAskedAt: new Map(),
    isReportedRemoved: false,
    reportedClusters: new Set(),
    nextRpcId: firstRpcId(random),
  };
  state.lag.reached(snapshotIndex);
  if (!isOnlyVoter(membership.configuration, id)) follower.electionAt = nextElectionAt(state);
  return state;
}

/**
 * Rebuilds the log and the membership from the disk. A crash between the arrival of a snapshot's
 * file and the reset of the log leaves a log that does not continue the snapshot. That log is
 * dropped here, as it would have been without the crash (raft-wire §8.1).
 */
function recover({ hardState, snapshot, entries }: DurableState) {
  const log = new Log(baseOf({ hardState, snapshot, entries }), entries);
  const persistence = new Persistence(hardState, log);
  const membership = new Membership(snapshot ?? noConfiguration);
  invariant(
    (entries.at(-1)?.term ?? 0) <= hardState.term,
    'the term on disk is older than the log',
  );
  if (snapshot !== undefined && snapshot.term > hardState.term) {
    // The file of the snapshot became durable before the term of the leader that sent it.
    persistence.setHardState(inTerm(hardState, snapshot.term));
  }
  // The snapshot can be durable before the hard state that names the same cluster.
  if (snapshot?.cluster !== undefined) persistence.setCluster(snapshot.cluster);
  if (snapshot !== undefined && log.termAt(snapshot.index) !== snapshot.term) {
    persistence.resetTo(snapshot);
  } else {
    membership.append(entries.filter((entry) => entry.index > (snapshot?.index ?? 0)));
  }
  return { persistence, membership };
}

function baseOf({ snapshot, entries }: DurableState): LogBase {
  const index = (entries[0]?.index ?? 1) - 1;
  const snapshotIndex = snapshot?.index ?? 0;
  invariant(
    index <= snapshotIndex,
    `the log starts at ${index + 1} and nothing covers what is before`,
  );
  if (entries.length === 0 || index === snapshotIndex) {
    return { index: snapshotIndex, term: snapshot?.term ?? 0 };
  }
  return { index, term: index === 0 ? 0 : undefined };
}

/** Returns a number that is far from those of earlier starts, whose responses may still arrive. */
function firstRpcId(random: Random): number {
  return Math.floor(random() * 2 ** 31) * 2 ** 20 + 1;
}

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
import type { Follower, NodeConditions, RaftState } from './state.ts';

export interface RaftOptions {
  readonly id: ServerId;
  /** This node's RPC address, as listed in the configuration. */
  readonly address: string;
  /** The ID of this node's data directory. Omit it to behave like Go mökv, which has none. */
  readonly directoryId?: string | undefined;
  /** By default, the node is admitted and fit to lead, with priority 0. */
  readonly conditions?: Partial<NodeConditions>;
  readonly settings: RaftSettings;
  readonly random: Random;
  /** The highest cluster version that this build supports. */
  readonly clusterVersion: number;
  /** The hold-version setting. */
  readonly holdsVersion?: boolean;
  /** The state read from disk. The state machine has already loaded `durable.snapshot`. */
  readonly durable: DurableState;
  readonly now: number;
}

const defaultConditions = { isAdmitted: true, isDrained: false, isDiverged: false, priority: 0 };

/** Returns the state at startup: a follower with no leader, and with the commit index recorded on disk. */
export function initialState(options: RaftOptions): RaftState {
  const { id, address, directoryId, settings, random, clusterVersion, durable, now } = options;
  const { persistence, membership } = recover(durable);
  const snapshotIndex = durable.snapshot?.index ?? 0;
  // The persisted commit index can be past the end of the log if recovery discarded a log that did not continue from
  // the snapshot, so clamp it.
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
    directoryId,
    conditions: { ...defaultConditions, ...options.conditions },
    isReplaced: false,
    ownAddresses: new Set([address]),
    addressInRequest: undefined,
    probingSince: undefined,
    ownSettings: settings,
    settings,
    random,
    clusterVersion,
    holdsVersion: options.holdsVersion ?? false,
    log: persistence.log,
    persistence,
    membership,
    outbox: new Outbox(persistence),
    role: follower,
    isRetiring: false,
    leaderContactAt: undefined,
    lastLeader: undefined,
    commitIndex: Math.max(snapshotIndex, commitIndex),
    heardCommitSavedAt: Number.NEGATIVE_INFINITY,
    applyingIndex: snapshotIndex,
    appliedIndex: snapshotIndex,
    lag: new Lag(),
    paceMs: 0,
    slowWritesMs: 0,
    catchUp: { logBytesMax: 0, waitMs: 0, waitingSince: undefined, cooldownUntil: 0 },
    erasure: {
      isDue: (durable.snapshot?.eraseThrough ?? 0) >= persistence.log.firstIndex,
      notBefore: now,
    },
    lastYield: undefined,
    unfitUntil: Number.NEGATIVE_INFINITY,
    handedOverAt: Number.NEGATIVE_INFINITY,
    priorityHandovers: 0,
    heldTerm: undefined,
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
  state.lag.recordProgress(snapshotIndex);
  if (!isOnlyVoter(membership.configuration, id)) follower.electionAt = nextElectionAt(state);
  return state;
}

/**
 * Rebuilds the log and membership from disk. A crash after receiving a snapshot but before resetting the log leaves a
 * log that does not continue from the snapshot. That log is discarded here, as it would have been without the crash
 * (raft-wire §8.1).
 */
function recover({ hardState, snapshot, entries }: DurableState) {
  const log = new Log(baseOf({ hardState, snapshot, entries }), entries);
  const persistence = new Persistence(hardState, log);
  const membership = new Membership(snapshot ?? noConfiguration);
  invariant(
    (entries.at(-1)?.term ?? 0) <= hardState.term,
    "the persisted term is lower than the last log entry's term",
  );
  if (snapshot !== undefined && snapshot.term > hardState.term) {
    // The node stopped after saving a leader's snapshot but before persisting the leader's term. Adopt the snapshot's
    // term.
    persistence.setHardState(inTerm(hardState, snapshot.term));
  }
  // Recover the cluster identity from the snapshot, in case the node stopped before saving the identity in the hard
  // state.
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
    `the log starts at ${index + 1}, but no snapshot covers the earlier entries`,
  );
  if (entries.length === 0 || index === snapshotIndex) {
    return { index: snapshotIndex, term: snapshot?.term ?? 0 };
  }
  return { index, term: index === 0 ? 0 : undefined };
}

/** Picks a random starting ID, far from the IDs of previous runs, whose responses may still arrive. */
function firstRpcId(random: Random): number {
  return Math.floor(random() * 2 ** 31) * 2 ** 20 + 1;
}

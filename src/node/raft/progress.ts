import { ChurningMap } from '../../shared/churning-map.ts';
import { Lag } from './lag.ts';
import type { ServerId } from './membership/configuration.ts';
import type { ProgressState } from './output.ts';

/**
 * The leader's replication state for one peer:
 *
 *               accepted
 *     probe ──────────────> pipeline        from either, if the needed entries
 *       ^ ^                    │            were compacted: ──> snapshot
 *       │ └─ rejected or lost ─┘                                   │
 *       └────────────────────── installed ─────────────────────────┘
 *
 * In `probe`, one request is in flight at a time to find where the logs match. In `pipeline`, entries are sent before
 * earlier ones are acknowledged.
 */
export interface Progress {
  readonly id: ServerId;
  readonly address: string;
  state: ProgressState;
  /** The highest entry that the peer is known to hold durably. It is always below nextIndex. */
  matchIndex: number;
  /** The next entry to send. Advanced optimistically while pipelining. */
  nextIndex: number;
  /**
   * The minimum index of the next snapshot to send. Set when a hashicorp/raft peer has stale log entries that only a
   * snapshot newer than its entire log can replace (see `awaitNewerSnapshot`).
   */
  snapshotFrom: number | undefined;
  /** In-flight AppendEntries requests, oldest first, or a single InstallSnapshot. */
  inflight: Inflight[];
  /**
   * The highest commit index sent to the peer. Reset to 0 after a rejection or a lost request, so that it is resent.
   */
  sentCommit: number;
  /** When the last AppendEntries was sent. */
  sentAt: number;
  /** Consecutive failures, which determine the backoff until `retryAt`. */
  failures: number;
  retryAt: number;
  /** Send times of unacknowledged heartbeats, by RPC ID. */
  readonly heartbeats: ChurningMap<number, number>;
  heartbeatAt: number;
  /** How long the last heartbeat took. Infinite when it was rejected or lost. */
  heartbeatMs: number;
  /**
   * Whether the last heartbeat succeeded. A peer that started with an empty disk rejects heartbeats
   * (membership/blank.ts).
   */
  acceptsHeartbeats: boolean;
  /** The peer's configured election timeout, or 0 for the default. Undefined until the peer responds. */
  electionTimeoutMs: number | undefined;
  /** When the peer last responded to this leader. */
  contactAt: number | undefined;
  /** Whether the peer reports its disk latency. For Go mökv, it is estimated from response times instead. */
  reportsDiskLatency: boolean;
  /** The peer's last reported disk latency (`WriteTimes`). */
  writingMs: number;
  lastWriteMs: number;
  /** When the peer last reported that it was receiving or writing entries, which can delay its acknowledgments. */
  busyAt: number;
  /**
   * When replication to the peer last made progress or had nothing to send. Used to detect stalled replication
   * (yield-leadership.ts).
   */
  servedAt: number;

  /** Whether a snapshot transfer to the peer failed and the peer has kept responding to heartbeats since. */
  hasLostSnapshot: boolean;
  /** How far the peer lags behind the commit index. */
  readonly lag: Lag;
  /** The peer's last reported number of unapplied entries. */
  unapplied: number;
  /** The voters that recently requested a pre-vote from the peer. */
  candidates: readonly ServerId[] | undefined;
  /** How fit the peer last reported to be to lead (ranking.ts). */
  isDrained: boolean;
  isUnfit: boolean;
  priority: number;
  /** Since when the peer has ranked as a healthy voter without interruption. */
  healthySince: number | undefined;
  /** The ID of this leader's latest request that the peer accepted. */
  confirmedRpcId: number;
  /** The highest cluster version that the peer supports. Undefined until the peer responds. */
  clusterVersion: number | undefined;
  holdsVersion: boolean;
  /** Whether the last accepted heartbeat showed a release too old for the cluster version. */
  isOutdated: boolean;
  /** The data directory that the peer last responded from, and whether that directory started empty. */
  directoryId: string | undefined;
  isBlank: boolean;
  /** The entry that removed the peer from the configuration. No later entries are sent to the peer. */
  removedBy: { readonly index: number; readonly until: number | undefined } | undefined;
}

export interface Inflight {
  readonly rpcId: number;
  /** The index through which the peer's log matches if the request succeeds. */
  readonly lastIndex: number;
  readonly prevLogIndex: number;
  readonly sentAt: number;
  /**
   * The peer's matchIndex when the request was sent. If the response reports a shorter log, the peer has lost
   * acknowledged entries.
   */
  readonly matchIndex: number;
}

export function newProgress(
  id: ServerId,
  address: string,
  lastIndex: number,
  now: number,
): Progress {
  return {
    id,
    address,
    state: 'probe',
    matchIndex: 0,
    nextIndex: lastIndex + 1,
    snapshotFrom: undefined,
    inflight: [],
    sentCommit: 0,
    sentAt: Number.NEGATIVE_INFINITY,
    failures: 0,
    retryAt: Number.NEGATIVE_INFINITY,
    heartbeats: new ChurningMap(),
    heartbeatAt: Number.NEGATIVE_INFINITY,
    heartbeatMs: Number.POSITIVE_INFINITY,
    acceptsHeartbeats: false,
    electionTimeoutMs: undefined,
    contactAt: undefined,
    reportsDiskLatency: false,
    writingMs: 0,
    lastWriteMs: 0,
    busyAt: Number.NEGATIVE_INFINITY,
    servedAt: now,

    hasLostSnapshot: false,
    lag: new Lag(),
    unapplied: 0,
    candidates: undefined,
    isDrained: false,
    isUnfit: false,
    priority: 0,
    healthySince: undefined,
    confirmedRpcId: 0,
    clusterVersion: undefined,
    holdsVersion: false,
    isOutdated: false,
    directoryId: undefined,
    isBlank: false,
    removedBy: undefined,
  };
}

/** Removes and returns an in-flight request. Returns undefined if it was already abandoned. */
export function takeInflight(progress: Progress, rpcId: number): Inflight | undefined {
  const index = progress.inflight.findIndex((request) => request.rpcId === rpcId);
  return index < 0 ? undefined : progress.inflight.splice(index, 1)[0];
}

/** Records that the peer's log matches up to this index. */
export function recordMatch(progress: Progress, index: number): void {
  progress.matchIndex = Math.max(progress.matchIndex, index);
  progress.nextIndex = Math.max(progress.nextIndex, progress.matchIndex + 1);
  progress.failures = 0;
  progress.lag.recordProgress(progress.matchIndex - progress.unapplied);
}

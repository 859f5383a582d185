import { Lag } from './lag.ts';
import type { ServerId } from './membership/configuration.ts';
import type { ProgressState } from './output.ts';

/**
 * What the leader knows about one peer, and how it sends to it:
 *
 *               answered
 *     probe ──────────────> pipeline        from both, when the log does
 *       ^ ^                    │            not reach back: ──> snapshot
 *       │ └─ refused or lost ──┘                                   │
 *       └────────────────────── installed ─────────────────────────┘
 *
 * A probe has one request under way and finds out where the logs match. A pipeline sends entries
 * before earlier ones are acknowledged.
 */
export interface Progress {
  readonly id: ServerId;
  readonly address: string;
  state: ProgressState;
  /** The highest entry that the peer is known to hold durably. It is always below nextIndex. */
  matchIndex: number;
  /** The next entry to send. A pipeline increases it before the peer responds. */
  nextIndex: number;
  /**
   * The peer can continue only from a snapshot of this index or a newer one (`awaitNewerSnapshot`).
   */
  snapshotFrom: number | undefined;
  /** AppendEntries requests, or one InstallSnapshot, without a response; oldest first. */
  inflight: Inflight[];
  /**
   * The highest commit index that was sent. It is 0 again after a rejection or a lost request, so
   * that the peer gets it once more.
   */
  sentCommit: number;
  /** When the last AppendEntries was sent. */
  sentAt: number;
  /** Failures in a row. Because of them, nothing more is sent before `retryAt`. */
  failures: number;
  retryAt: number;
  /** Heartbeats without a response, and when each was sent. */
  readonly heartbeats: Map<number, number>;
  heartbeatAt: number;
  /** How long the last heartbeat took. Infinite when it was rejected or lost. */
  heartbeatMs: number;
  /**
   * Whether the last response to a heartbeat was a success. A blank peer rejects heartbeats
   * (membership/blank.ts).
   */
  acceptsHeartbeats: boolean;
  /** The one that it is configured with, or 0 for the default. Undefined until it has responded. */
  electionTimeoutMs: number | undefined;
  /** When the peer last responded to this leader. */
  contactAt: number | undefined;
  /** An older program does not. Its last write is then taken to be as long as it owed an answer. */
  tellsOfDisk: boolean;
  /** How long its disk takes (`WriteTimes`), as it last said. */
  writingMs: number;
  lastWriteMs: number;
  /** When it last said that it receives or writes. Its acknowledgements may wait for that. */
  busyAt: number;
  /** When entries last reached it, or it needed none (give-way.ts). */
  servedAt: number;

  /** A snapshot for it was lost, and it has answered heartbeats ever since. */
  hasLostSnapshot: boolean;
  /** How far it is from what a majority has committed. */
  readonly lag: Lag;
  /** How many of the entries that it holds it said it has yet to apply. */
  unapplied: number;
  /** The voters that it said have lately asked it for a pre-vote. */
  candidates: readonly ServerId[] | undefined;
  /** The newest request of this leader to which the peer responded with success. */
  confirmedRpcId: number;
  /**
   * The newest cluster version that the peer's program can follow. Undefined until it has
   * responded.
   */
  clusterVersion: number | undefined;
  /** The entry that removed the peer from the configuration, which is the last one that it gets. */
  removedBy: { readonly index: number; readonly until: number | undefined } | undefined;
}

export interface Inflight {
  readonly rpcId: number;
  /** The last entry that the peer holds if it answers with success. */
  readonly lastIndex: number;
  readonly prevLogIndex: number;
  readonly sentAt: number;
  /**
   * matchIndex when the request was sent. A peer whose log ends before it has lost entries that it
   * had acknowledged.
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
    heartbeats: new Map(),
    heartbeatAt: Number.NEGATIVE_INFINITY,
    heartbeatMs: Number.POSITIVE_INFINITY,
    acceptsHeartbeats: false,
    electionTimeoutMs: undefined,
    contactAt: undefined,
    tellsOfDisk: false,
    writingMs: 0,
    lastWriteMs: 0,
    busyAt: Number.NEGATIVE_INFINITY,
    servedAt: now,

    hasLostSnapshot: false,
    lag: new Lag(),
    unapplied: 0,
    candidates: undefined,
    confirmedRpcId: 0,
    clusterVersion: undefined,
    removedBy: undefined,
  };
}

/** Removes the request from those under way. Returns undefined when it was given up before. */
export function takeInflight(progress: Progress, rpcId: number): Inflight | undefined {
  const index = progress.inflight.findIndex((request) => request.rpcId === rpcId);
  return index < 0 ? undefined : progress.inflight.splice(index, 1)[0];
}

/** Notes that the peer holds everything up to this index. */
export function matched(progress: Progress, index: number): void {
  progress.matchIndex = Math.max(progress.matchIndex, index);
  progress.nextIndex = Math.max(progress.nextIndex, progress.matchIndex + 1);
  progress.failures = 0;
  progress.lag.reached(progress.matchIndex - progress.unapplied);
}

import type { ClusterIdentity } from '../../shared/cluster/cluster-identity.ts';
import { invariant } from '../../shared/invariant.ts';
import type { Entry, LogPosition, SnapshotMeta } from './entry.ts';
import type { Log } from './log.ts';

const limits = {
  /** How long the last write's duration remains valid as an estimate of disk latency. */
  lastWriteAgeMs: 60_000,
} as const;

/**
 * A write's sequence number. Anything that requires durability waits for the write that contains it. 0 means no wait.
 */
export type WriteSequence = number;

/**
 * Tracks what is on disk, what the in-flight write contains, and what the next write must contain. Only this class
 * modifies the hard state and the log, so every change gets persisted.
 *
 * Watermarks in the in-memory log, from oldest to newest:
 *
 *     ... durableIndex | ... in-flight index | ... submittedIndex (last in any write) | ... lastIndex
 *
 * A watermark covers entries as they currently exist in memory. Truncation lowers all watermarks, because an in-flight
 * write of an older entry at the same index proves nothing about the new entry (the ABA race of asynchronous appends).
 */
export class Persistence {
  readonly log: Log;
  /** The newest commit in any heartbeat. The hard state has it only if the log stays behind (rollback.ts). */
  heardCommit: LogPosition | undefined;
  #hardState: HardState;
  #hardStateSequence: WriteSequence = 0;
  #clearBlankSequence: WriteSequence = 0;
  #nextSequence: WriteSequence = 1;
  #writtenSequence: WriteSequence = 0;
  #durableIndex: number;
  #submittedIndex: number;
  #sealedIndex = 0;
  #inFlight: { readonly sequence: WriteSequence; index: number; since: number } | undefined;
  #lastWrite = { ms: 0, endedAt: 0 };
  #pending: Pending = {};

  constructor(hardState: HardState, log: Log) {
    this.#hardState = startsBlank(hardState) ? { ...hardState, blank: true } : hardState;
    this.log = log;
    this.heardCommit = hardState.heardCommit;
    this.#durableIndex = log.lastIndex;
    this.#submittedIndex = log.lastIndex;
  }

  get hardState(): HardState {
    return this.#hardState;
  }

  get term(): number {
    return this.#hardState.term;
  }

  /** The log on disk matches the log in memory up to this index. */
  get durableIndex(): number {
    return this.#durableIndex;
  }

  /** The last entry in the files that `seal` closed, or 0 if none wait for `eraseSealed`. */
  get sealedIndex(): number {
    return this.#sealedIndex;
  }

  writeTimes(now: number): WriteTimes {
    const since = this.#inFlight?.since;
    const writingMs = since === undefined ? 0 : Math.max(Math.round(now - since), 1);
    const { ms, endedAt } = this.#lastWrite;
    return { writingMs, lastWriteMs: (since ?? now) - endedAt < limits.lastWriteAgeMs ? ms : 0 };
  }

  /**
   * Excludes a process pause from the in-flight write's latency, since the write may have completed when the pause
   * began.
   */
  onPaused(ms: number): void {
    if (this.#inFlight !== undefined) this.#inFlight.since += ms;
  }

  /** Whether the current term and vote are durable. */
  get isVoteDurable(): boolean {
    return this.isDurable(this.#hardStateSequence);
  }

  /** The sequence number of the disk write that persists the current hard state. */
  get hardStateSequence(): WriteSequence {
    return this.#hardStateSequence;
  }

  /** Returns the sequence number of the disk write that makes the log durable through `index`. */
  sequenceOf(index: number): WriteSequence {
    invariant(index <= this.log.lastIndex, `entry ${index} is beyond the end of the log`);
    if (index <= this.#durableIndex) return 0;
    const { sequence, index: inFlightIndex } = this.#inFlight ?? { sequence: 0, index: 0 };
    return index <= inFlightIndex ? sequence : this.#nextSequence;
  }

  isDurable(sequence: WriteSequence): boolean {
    return sequence <= this.#writtenSequence;
  }

  /** Updates the term and vote, leaving the other hard state fields unchanged. */
  setHardState(next: Pick<HardState, 'term' | 'votedFor' | 'votedForAddress'>): void {
    const { term, votedFor } = this.#hardState;
    const hardState = { ...this.#hardState, ...next };
    invariant(hardState.term >= term, `the term would decrease from ${term} to ${hardState.term}`);
    invariant(
      hardState.term > term || votedFor === '' || hardState.votedFor === votedFor,
      `attempted to vote twice in term ${term}`,
    );
    this.#replaceHardState(hardState);
  }

  /**
   * Sets a new cluster's first term. Although the disk is empty, the node is not marked as having lost data (`blank`),
   * because a new cluster has no earlier votes or entries.
   */
  bootstrap(term: number, cluster: ClusterIdentity | undefined): void {
    invariant(this.#hardState.term === 0, 'bootstrap requires an empty disk');
    const named = cluster === undefined ? {} : { cluster };
    this.#replaceHardState({ term, votedFor: '', votedForAddress: '', ...named });
  }

  /**
   * Clears the `blank` flag, which marks a node that started with an empty disk, so that the node can vote and
   * acknowledge entries. Votes and acknowledgments are held until this change is durable.
   */
  clearBlank(): void {
    const { blank: _, ...hardState } = this.#hardState;
    this.#replaceHardState(hardState);
    this.#clearBlankSequence = this.#hardStateSequence;
  }

  /** Whether `clearBlank` was called, but the node would still be blank after a crash. */
  get isClearingBlank(): boolean {
    return !this.isDurable(this.#clearBlankSequence);
  }

  /**
   * Stores the cluster identity in the hard state. Outgoing messages need not wait for this write, because the identity
   * is also stored in the log or snapshot.
   */
  setCluster(cluster: ClusterIdentity): void {
    // What the node knows about another cluster's commits says nothing about this one's.
    if (cluster.id !== this.#hardState.cluster?.id) {
      const { heardCommit: _, holdsLostEntries: __, ...hardState } = this.#hardState;
      this.#hardState = hardState;
      this.heardCommit = undefined;
    }
    this.record({ cluster });
  }

  /** Adds facts to the hard state for which no message has to wait. */
  record(facts: Pick<HardState, 'cluster' | 'heardCommit' | 'holdsLostEntries'>): void {
    this.#hardState = { ...this.#hardState, ...facts };
    this.#pending.hardState = this.#hardState;
  }

  append(entries: readonly Entry[]): void {
    this.log.append(entries);
  }

  truncateFrom(index: number): void {
    this.log.truncateFrom(index);
    if (index <= this.#submittedIndex) {
      this.#pending.truncateFrom = Math.min(index, this.#pending.truncateFrom ?? index);
    }
    this.#lowerWatermarks(index - 1);
  }

  compactThrough(index: number): void {
    invariant(index <= this.#durableIndex, 'only durable entries may be compacted');
    this.log.compactThrough(index);
    this.#pending.compactTo = index;
  }

  /** Sends later entries to a new file, since storage can delete only whole files. */
  seal(): void {
    this.#sealedIndex = this.#submittedIndex;
    this.#pending.renewsFiles = true;
  }

  eraseSealed(): void {
    this.compactThrough(Math.max(this.#sealedIndex, this.log.firstIndex - 1));
    this.#sealedIndex = 0;
    this.#pending.renewsFiles = true;
  }

  /** Replaces the log with a snapshot. No entry counts as durable until the reset is written. */
  resetTo(snapshot: SnapshotMeta): void {
    this.log.resetTo(snapshot);
    this.#lowerWatermarks(0);
    this.#submittedIndex = snapshot.index;
    this.#pending.resetTo = snapshot;
    delete this.#pending.truncateFrom;
    delete this.#pending.compactTo;
  }

  /** Returns all changes since the last write, or undefined if there are none or a write is in flight. */
  takeWrite(now: number): Write | undefined {
    if (this.#inFlight !== undefined || !this.#hasPending()) return undefined;
    const sequence = this.#nextSequence;
    const { lastIndex } = this.log;
    const entries = this.log.slice(this.#submittedIndex + 1, lastIndex);
    const write = { ...this.#pending, sequence, entries };
    this.#pending = {};
    this.#nextSequence += 1;
    this.#inFlight = { sequence, index: lastIndex, since: now };
    this.#submittedIndex = lastIndex;
    return write;
  }

  onWritten(sequence: WriteSequence, now: number): void {
    invariant(this.#inFlight?.sequence === sequence, `write ${sequence} is not in flight`);
    this.#durableIndex = Math.max(this.#durableIndex, this.#inFlight.index);
    this.#writtenSequence = sequence;
    this.#lastWrite = { ms: Math.round(now - this.#inFlight.since), endedAt: now };
    this.#inFlight = undefined;
    invariant(this.#durableIndex <= this.log.lastIndex, 'durableIndex must be within the log');
  }

  #replaceHardState(hardState: HardState): void {
    this.#hardState = hardState;
    this.#hardStateSequence = this.#nextSequence;
    this.#pending.hardState = hardState;
  }

  #hasPending(): boolean {
    return this.#submittedIndex < this.log.lastIndex || Object.keys(this.#pending).length > 0;
  }

  #lowerWatermarks(index: number): void {
    this.#durableIndex = Math.min(this.#durableIndex, index);
    this.#submittedIndex = Math.min(this.#submittedIndex, index);
    this.#sealedIndex = Math.min(this.#sealedIndex, index);
    if (this.#inFlight !== undefined) this.#inFlight.index = Math.min(this.#inFlight.index, index);
  }
}

/** Disk write latencies, in whole milliseconds. */
export interface WriteTimes {
  /** Elapsed time of the in-flight write (at least 1), or 0 if there is none. */
  readonly writingMs: number;
  /** Duration of the last write, or 0 if the disk then stayed idle for a minute. */
  readonly lastWriteMs: number;
}

type Pending = {
  -readonly [Name in Exclude<keyof Write, 'sequence' | 'entries'>]?: NonNullable<Write[Name]>;
};

/** Raft's persistent state (Raft paper, figure 2), stored as one atomic record (raft-wire §8.2). */
export interface HardState {
  readonly term: number;
  /** The ID of the candidate this node voted for in this term, or an empty string. */
  readonly votedFor: string;
  /**
   * The address of `votedFor`, needed because hashicorp/raft compares votes by address (raft-wire §5, RequestVote 6).
   */
  readonly votedForAddress: string;
  /**
   * Set if the node started with an empty disk and may have lost earlier votes and acknowledged entries
   * (membership/blank.ts). Every hard state write includes this flag until `clearBlank` is called.
   */
  readonly blank?: true;
  /**
   * The cluster's ID and version. Absent until the log entry that assigns them is committed, unless this node
   * bootstrapped the cluster alone.
   */
  readonly cluster?: ClusterIdentity;
  /** A commit that the log did not reach when this node heard of it (rollback.ts). */
  readonly heardCommit?: LogPosition;
  /** Set once a leader has turned out to lack entries that are committed on this node (rollback.ts). */
  readonly holdsLostEntries?: true;
}

/** Whether a node that starts from this hard state is blank (membership/blank.ts). */
export function startsBlank({ term, blank }: HardState): boolean {
  return term === 0 || blank === true;
}

/** Returns the hard state at the start of a newer term, in which the node has not voted. */
export function inTerm(hardState: HardState, term: number): HardState {
  const blank = hardState.term === 0 ? ({ blank: true } as const) : {};
  return { ...hardState, term, votedFor: '', votedForAddress: '', ...blank };
}

/** One atomic, fsynced disk update. Writes are numbered consecutively from 1, and only one is in flight at a time. */
export interface Write {
  readonly sequence: number;
  readonly hardState?: HardState;
  /** Discard the whole log and restart it after this snapshot, whose file is already durable. */
  readonly resetTo?: SnapshotMeta;
  /** Delete this entry and all after it, before appending. */
  readonly truncateFrom?: number;
  /** Entries to append, contiguous with the log on disk. */
  readonly entries: readonly Entry[];
  /** Delete the entries up to and including this index, which a durable snapshot covers. */
  readonly compactTo?: number;
  /** Start a new log file, and leave no compacted entry in LevelDB. `resetTo` implies this. */
  readonly renewsFiles?: boolean;
  /** The node's current commit index. A commit index change alone does not trigger a write. */
  readonly commitIndex?: number;
}

/** The state read from disk at startup. */
export interface DurableState {
  readonly hardState: HardState;
  readonly snapshot: SnapshotMeta | undefined;
  /**
   * The contiguous log. Its first entry may be older than the snapshot, because some entries are
   * kept for followers that lag.
   */
  readonly entries: readonly Entry[];
  /** The last persisted commit index. The actual commit index may be higher. */
  readonly commitIndex?: number | undefined;
}

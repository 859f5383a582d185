import type { ClusterIdentity } from '../../shared/cluster/cluster-identity.ts';
import { invariant } from '../../shared/invariant.ts';
import type { Entry, SnapshotMeta } from './entry.ts';
import type { Log } from './log.ts';

const limits = {
  /** An older write says nothing of the disk as it is now. */
  lastWriteAgeMs: 60_000,
} as const;

/**
 * The number of a write. What depends on the disk waits for the write that carries it. 0 waits for
 * nothing.
 */
export type WriteSequence = number;

/**
 * Tracks what is on disk, what the write under way carries, and what the next write must carry.
 * Only this class changes the hard state and the log, so that no change stays unwritten.
 *
 * Entries of the log in memory, from the oldest to the newest:
 *
 *     ... durableIndex | ... underWayIndex | ... handedOverIndex = all that any write carried | ... lastIndex
 *
 * An entry up to a mark is covered as memory holds it now. A truncation lowers all marks: a write
 * under way that carries an older entry of the same index proves nothing about the newer one (the
 * ABA race of asynchronous appends).
 */
export class Persistence {
  readonly log: Log;
  #hardState: HardState;
  #hardStateSequence: WriteSequence = 0;
  #nextSequence: WriteSequence = 1;
  #writtenSequence: WriteSequence = 0;
  #durableIndex: number;
  #handedOverIndex: number;
  #underWay: { readonly sequence: WriteSequence; index: number; since: number } | undefined;
  #lastWrite = { ms: 0, endedAt: 0 };
  #pending: Pending = {};

  constructor(hardState: HardState, log: Log) {
    this.#hardState = hardState.term === 0 ? { ...hardState, blank: true } : hardState;
    this.log = log;
    this.#durableIndex = log.lastIndex;
    this.#handedOverIndex = log.lastIndex;
  }

  get hardState(): HardState {
    return this.#hardState;
  }

  get term(): number {
    return this.#hardState.term;
  }

  /** Every entry up to this index is on disk as it is in memory. */
  get durableIndex(): number {
    return this.#durableIndex;
  }

  writeTimes(now: number): WriteTimes {
    const since = this.#underWay?.since;
    const writingMs = since === undefined ? 0 : Math.max(Math.round(now - since), 1);
    const { ms, endedAt } = this.#lastWrite;
    return { writingMs, lastWriteMs: (since ?? now) - endedAt < limits.lastWriteAgeMs ? ms : 0 };
  }

  /** The process did not run for this time. The write under way may have ended at its start. */
  paused(ms: number): void {
    if (this.#underWay !== undefined) this.#underWay.since += ms;
  }

  /** Whether the present term and vote are durable. */
  get isVoteDurable(): boolean {
    return this.isDurable(this.#hardStateSequence);
  }

  /** The write that carries the present term, vote and end of blankness. */
  get hardStateSequence(): WriteSequence {
    return this.#hardStateSequence;
  }

  /** Returns the write that carries the present entries up to this index. */
  sequenceOf(index: number): WriteSequence {
    invariant(index <= this.log.lastIndex, `entry ${index} cannot become durable`);
    if (index <= this.#durableIndex) return 0;
    const { sequence, index: underWayIndex } = this.#underWay ?? { sequence: 0, index: 0 };
    return index <= underWayIndex ? sequence : this.#nextSequence;
  }

  isDurable(sequence: WriteSequence): boolean {
    return sequence <= this.#writtenSequence;
  }

  /** Changes the term and the vote, and keeps the rest. */
  setHardState(next: Pick<HardState, 'term' | 'votedFor' | 'votedForAddress'>): void {
    const { term, votedFor } = this.#hardState;
    const hardState = { ...this.#hardState, ...next };
    invariant(hardState.term >= term, `term ${hardState.term} would go back from ${term}`);
    invariant(
      hardState.term > term || votedFor === '' || hardState.votedFor === votedFor,
      `a second vote in term ${term}`,
    );
    this.#replaceHardState(hardState);
  }

  /** Sets the first term of a new cluster. No promise can have been made before it. */
  bootstrap(term: number, cluster: ClusterIdentity | undefined): void {
    invariant(this.#hardState.term === 0, 'a cluster is founded on an empty disk');
    const named = cluster === undefined ? {} : { cluster };
    this.#replaceHardState({ term, votedFor: '', votedForAddress: '', ...named });
  }

  /**
   * Lets the votes and acknowledgements of this node count. None of them leaves before this is
   * durable.
   */
  endBlankness(): void {
    const { blank: _, ...hardState } = this.#hardState;
    this.#replaceHardState(hardState);
  }

  /** No message waits for this: the log or the snapshot holds the identity, too. */
  setCluster(cluster: ClusterIdentity): void {
    this.#hardState = { ...this.#hardState, cluster };
    this.#pending.hardState = this.#hardState;
  }

  append(entries: readonly Entry[]): void {
    this.log.append(entries);
  }

  truncateFrom(index: number): void {
    this.log.truncateFrom(index);
    if (index <= this.#handedOverIndex) {
      this.#pending.truncateFrom = Math.min(index, this.#pending.truncateFrom ?? index);
    }
    this.#lowerMarks(index - 1);
  }

  compactThrough(index: number): void {
    invariant(index <= this.#durableIndex, 'only durable entries are compacted');
    this.log.compactThrough(index);
    this.#pending.compactTo = index;
  }

  /** Drops the log in favour of a snapshot. Nothing of the log is durable until that is written. */
  resetTo(snapshot: SnapshotMeta): void {
    this.log.resetTo(snapshot);
    this.#lowerMarks(0);
    this.#handedOverIndex = snapshot.index;
    this.#pending.resetTo = snapshot;
    delete this.#pending.truncateFrom;
    delete this.#pending.compactTo;
  }

  /**
   * Returns everything that changed since the last write. Undefined when nothing did, or a write is
   * under way.
   */
  takeWrite(now: number): Write | undefined {
    if (this.#underWay !== undefined || !this.#hasPending()) return undefined;
    const sequence = this.#nextSequence;
    const { lastIndex } = this.log;
    const entries = this.log.slice(this.#handedOverIndex + 1, lastIndex);
    const write = { ...this.#pending, sequence, entries };
    this.#pending = {};
    this.#nextSequence += 1;
    this.#underWay = { sequence, index: lastIndex, since: now };
    this.#handedOverIndex = lastIndex;
    return write;
  }

  written(sequence: WriteSequence, now: number): void {
    invariant(this.#underWay?.sequence === sequence, `write ${sequence} is not the one under way`);
    this.#durableIndex = Math.max(this.#durableIndex, this.#underWay.index);
    this.#writtenSequence = sequence;
    this.#lastWrite = { ms: Math.round(now - this.#underWay.since), endedAt: now };
    this.#underWay = undefined;
    invariant(this.#durableIndex <= this.log.lastIndex, 'what is durable is in the log');
  }

  #replaceHardState(hardState: HardState): void {
    this.#hardState = hardState;
    this.#hardStateSequence = this.#nextSequence;
    this.#pending.hardState = hardState;
  }

  #hasPending(): boolean {
    return this.#handedOverIndex < this.log.lastIndex || Object.keys(this.#pending).length > 0;
  }

  #lowerMarks(index: number): void {
    this.#durableIndex = Math.min(this.#durableIndex, index);
    this.#handedOverIndex = Math.min(this.#handedOverIndex, index);
    if (this.#underWay !== undefined) this.#underWay.index = Math.min(this.#underWay.index, index);
  }
}

/** How long a disk takes, in whole milliseconds. */
export interface WriteTimes {
  /** The write under way so far: at least 1, and 0 when there is none. */
  readonly writingMs: number;
  /** 0 when the disk has been idle for a minute since. */
  readonly lastWriteMs: number;
}

type Pending = {
  -readonly [Name in 'hardState' | 'resetTo' | 'truncateFrom' | 'compactTo']?: NonNullable<
    Write[Name]
  >;
};

/** What Raft must never forget (Raft paper, figure 2), as one atomic record (raft-wire §8.2). */
export interface HardState {
  readonly term: number;
  /** The id of the candidate that got this node's vote in this term, or an empty string. */
  readonly votedFor: string;
  /**
   * The address of that candidate, because hashicorp/raft compares votes by address (raft-wire §5,
   * RequestVote 6).
   */
  readonly votedForAddress: string;
  /**
   * The node started with an empty disk and may have forgotten promises (membership/blank.ts). Each
   * record repeats this until the node is no longer blank.
   */
  readonly blank?: true;
  /**
   * Absent until the entry with the identity is committed, unless this node bootstrapped the
   * cluster alone.
   */
  readonly cluster?: ClusterIdentity;
}

/** Returns the hard state at the start of a newer term, in which the node has not voted. */
export function inTerm(hardState: HardState, term: number): HardState {
  const blank = hardState.term === 0 ? ({ blank: true } as const) : {};
  return { ...hardState, term, votedFor: '', votedForAddress: '', ...blank };
}

/**
 * One atomic, synced change of the disk. Writes are numbered from 1 without gaps, and only one is
 * under way at a time.
 */
export interface Write {
  readonly sequence: number;
  readonly hardState?: HardState;
  /** Forget the whole log: it starts again after this snapshot, whose file is durable. */
  readonly resetTo?: SnapshotMeta;
  /** Delete this entry and all after it, before appending. */
  readonly truncateFrom?: number;
  /** Entries to append. They continue the log on the disk without a gap. */
  readonly entries: readonly Entry[];
  /** Delete the entries up to and including this index, which a durable snapshot covers. */
  readonly compactTo?: number;
  /** The commit index that the node knows. A new commit index alone causes no write. */
  readonly commitIndex?: number;
}

/** What a node finds on its disk when it starts. */
export interface DurableState {
  readonly hardState: HardState;
  readonly snapshot: SnapshotMeta | undefined;
  /**
   * The contiguous log. Its first entry may be older than the snapshot, because some entries are
   * kept for followers that lag.
   */
  readonly entries: readonly Entry[];
  /** The commit index in the last write that had one. More may be committed. */
  readonly commitIndex?: number | undefined;
}

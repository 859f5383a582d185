import { firstWhere } from '../../../shared/binary-search.ts';
import { invariant } from '../../../shared/invariant.ts';
import type { KeyRange } from '../key-range.ts';
import { timeOf } from '../stamp.ts';
import { defaultStateLimits } from '../state-limits.ts';
import { Events } from './events.ts';
import { HistoryBlock, type Undo } from './history-block.ts';

/** Everything that one revision changed. */
export interface RevisionChange {
  readonly revision: number;
  readonly events: Events;
}

/** The store's recent changes (docs/internals/decisions.md, "The history is replicated state"). */
export interface History {
  /** Changes are available for all revisions above this one. */
  readonly compactedRevision: number;
  /** The revision passed to the last `compact` command, or 0 if there has been none. */
  readonly compaction: number;
  /** Yields changes starting at `revision`, oldest first. The revision must be above `compactedRevision`. */
  since(revision: number): Iterable<RevisionChange>;
  /** Returns the events of one revision, which must be above `compactedRevision`. */
  eventsAt(revision: number): Events;
}

/** A point-in-time view of the history. */
export interface HistoryState extends Omit<History, 'since'> {
  /** The latest revision. */
  readonly revision: number;
  /** Total number of events across all revisions. */
  readonly events: number;
  /**
   * Returns the size of the changes up to `revision`. Once the store evicts those changes, only this view keeps them in
   * memory.
   */
  bytesUpTo?(revision: number): number;
}

/** A history that a snapshot can store. */
export interface HistoryView extends HistoryState {
  /** Yields the events, newest first. */
  undoLog(): IterableIterator<Undo>;
}

export function noHistory(revision: number): HistoryView {
  const eventsAt = () => new Events([]);
  const undoLog = () => [].values();
  return { compactedRevision: revision, compaction: 0, revision, events: 0, eventsAt, undoLog };
}

/** These limits affect replicated state, so changing them requires a new cluster version. */
export const limits = {
  /**
   * Maximum number of revisions in the history. Scales up proportionally if the history size limit exceeds the default.
   */
  revisionsMax: 100_000,
  /** Approximate overhead per event, excluding keys and values. */
  eventBytes: 200,
} as const;

export function revisionsMaxOf(bytesMax: number): number {
  return Math.floor(limits.revisionsMax * Math.max(bytesMax / defaultStateLimits.historyBytes, 1));
}

/** The most recent changes, bounded by size and revision count. */
export class RecentChanges implements History {
  /**
   * The changes, grouped into blocks of consecutive revisions, oldest first. The first block may start with compacted
   * revisions.
   */
  #blocks: HistoryBlock[] = [];
  #compactedRevision: number;
  #revision: number;
  #bytes = 0;
  /** Limit on the total size of all events. */
  #bytesMax: number;
  #compaction: number;
  /** Changes up to this revision may be missing from other nodes' histories. */
  #unsharedRevision = 0;

  constructor(
    { compactedRevision, compaction, revision: last, eventsAt }: HistoryState,
    bytesMax = defaultStateLimits.historyBytes,
  ) {
    this.#bytesMax = bytesMax;
    this.#compactedRevision = compactedRevision;
    this.#revision = compactedRevision;
    this.#compaction = compaction;
    for (let revision = compactedRevision + 1; revision <= last; revision += 1) {
      this.add({ revision, events: eventsAt(revision) });
    }
  }

  get compaction(): number {
    return this.#compaction;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Approximate size of the history in a snapshot, which stores only one of each event's two values. */
  get storedBytes(): number {
    const revisions = this.#revision - this.#compactedRevision;
    return Math.max(this.#bytes - revisions * limits.eventBytes, 0) / 2;
  }

  /**
   * The revision after which every node is known to have the full history. To stay deterministic, commands must not
   * depend on earlier changes.
   */
  get sharedRevision(): number {
    return Math.max(this.#compactedRevision, this.#unsharedRevision);
  }

  get compactedRevision(): number {
    return this.#compactedRevision;
  }

  /**
   * Yields changes starting at `revision`, oldest first. The iterator must be exhausted before the next change is
   * added.
   */
  *since(revision: number): Generator<RevisionChange, void, undefined> {
    const last = this.#revision;
    for (let at = Math.max(revision, this.#compactedRevision + 1); at <= last; at += 1) {
      yield { revision: at, events: this.eventsAt(at) };
    }
  }

  eventsAt(revision: number): Events {
    return eventsIn(this.#blocks, revision);
  }

  /** Appends the next revision. */
  add({ revision, events }: RevisionChange): void {
    // Count the author metadata twice, because each item appears in the history once when it is written and again when
    // it is replaced.
    const stampBytes = 2 * (events.stamp?.length ?? 0);
    const bytes = events.length * (limits.eventBytes + stampBytes) + events.bytes;
    this.#revision = revision;
    if (bytes > this.#bytesMax) {
      this.#clear();
      return;
    }
    if (!this.#blocks.at(-1)?.add(events, bytes)) {
      this.#blocks.push(new HistoryBlock(revision, events, bytes));
    }
    this.#bytes += bytes;
    this.#trim();
  }

  resize(bytesMax: number): void {
    this.#bytesMax = bytesMax;
    this.#trim();
  }

  /** Discards changes before `revision`. The revision itself is kept so that a watch can start there. */
  compact(revision: number): void {
    this.#compaction = revision;
    while (this.#compactedRevision < revision - 1) this.#evictOldest();
  }

  /**
   * Compacts through the last revision that replaced a value in the range. Returns that revision, or 0 if there is
   * none.
   */
  purge({ start, end }: KeyRange): number {
    for (let revision = this.#revision; revision > this.#compactedRevision; revision -= 1) {
      for (const { previous } of this.eventsAt(revision).between(start, end)) {
        if (previous === undefined) continue;
        while (this.#compactedRevision < revision) this.#evictOldest();
        return revision;
      }
    }
    return 0;
  }

  /**
   * Marks all changes so far as possibly missing on other nodes. Before cluster version 4, snapshots omit the history,
   * so a node that loaded a snapshot does not have the earlier changes.
   */
  markUnshared(): void {
    this.#unsharedRevision = this.#revision;
  }

  /** Returns a view of the changes after `compactedRevision`, which must still be available. */
  state(compactedRevision = this.sharedRevision): HistoryView {
    const newest = this.#revision;
    const blocks = this.#blocks.filter(({ last }) => last > compactedRevision);
    return {
      compactedRevision,
      compaction: this.#compaction,
      revision: newest,
      events: blocks.reduce((sum, block) => sum + block.eventsAfter(compactedRevision), 0),
      eventsAt: (revision) => eventsIn(blocks, revision),
      *undoLog() {
        for (const block of blocks.toReversed()) yield* block.undoLog(compactedRevision, newest);
      },
      bytesUpTo: (revision) =>
        blocks.reduce((sum, { last, bytes }) => (last <= revision ? sum + bytes : sum), 0),
    };
  }

  #trim(): void {
    const oldest = this.#revision - revisionsMaxOf(this.#bytesMax);
    while (this.#compactedRevision < oldest || this.#bytes > this.#bytesMax) this.#evictOldest();
  }

  /** Clears the history. Used when a single change exceeds the size limit. */
  #clear(): void {
    this.#blocks = [];
    this.#bytes = 0;
    this.#compactedRevision = this.#revision;
  }

  #evictOldest(): void {
    const [oldest] = this.#blocks;
    invariant(oldest !== undefined, 'cannot evict from an empty history');
    this.#compactedRevision += 1;
    this.#bytes -= oldest.bytesAt(this.#compactedRevision);
    if (oldest.last === this.#compactedRevision) this.#blocks.shift();
  }
}

function eventsIn(blocks: readonly HistoryBlock[], revision: number): Events {
  const block = blocks[firstWhere(blocks, ({ last }) => last >= revision)] ?? blocks.at(-1);
  return (block as HistoryBlock).eventsAt(revision);
}

/** A run of revisions during which the clock never moved backward, so their timestamps are sorted. */
export interface RevisionSpan {
  /** The last revision written before the span began. */
  readonly first: number;
  /** The last revision in the span, or Infinity if the span is still open. */
  readonly last: number;
}

export const allRevisions: RevisionSpan = { first: 0, last: Number.POSITIVE_INFINITY };

/**
 * Finds the revision that was current at `timeMs`, searching from `first` to `last`. The clock must not have moved
 * backward in that span. Returns undefined if the history does not go back far enough.
 */
export function revisionAt(
  history: History,
  last: number,
  timeMs: number,
  first = 0,
): number | undefined {
  const { compactedRevision } = history;
  let found = first > 0 && first >= compactedRevision ? first : undefined;
  for (let low = Math.max(first, compactedRevision) + 1, high = last; low <= high;) {
    const middle = low + Math.floor((high - low) / 2);
    // Skip back over revisions without events, because they have no timestamp to compare.
    let revision = middle;
    while (revision > low && history.eventsAt(revision).length === 0) revision -= 1;
    const { stamp } = history.eventsAt(revision);
    if (stamp && timeOf(stamp) > timeMs) high = revision - 1;
    else {
      low = middle + 1;
      if (stamp) found = revision;
    }
  }
  return found;
}

import { invariant } from '../../../shared/invariant.ts';
import type { KeyRange } from '../key-range.ts';
import { type Stamp, timeOf } from '../stamp.ts';
import { defaultStateLimits } from '../state-limits.ts';
import { Events, type PackedEvent } from './events.ts';
import { HistoryBlock } from './history-block.ts';

/** Everything that one revision changed. */
export interface RevisionChange {
  readonly revision: number;
  readonly events: Events;
}

/** The changes that a store remembers (docs/internals/decisions.md, "The history is replicated state"). */
export interface History {
  /** The changes of all revisions above this one are known. */
  readonly compactedRevision: number;
  /** The revision of the last command `compact`; 0: there was none. */
  readonly compaction: number;
  /** The changes from this revision on, oldest first. The caller checks that it is above compactedRevision. */
  since(revision: number): Iterable<RevisionChange>;
  /** The revision must be above `compactedRevision`. */
  eventsAt(revision: number): Events;
}

/** The changes of a history at one moment, unaffected by later ones. */
export interface HistoryState extends Omit<History, 'since'> {
  /** The last one. */
  readonly revision: number;
  /** How many all of its revisions have together. */
  readonly events: number;
  /** The memory that it alone holds once the store has forgotten the changes up to this revision. */
  bytesUpTo?(revision: number): number;
}

export function noHistory(revision: number): HistoryState {
  const eventsAt = () => new Events([]);
  return { compactedRevision: revision, compaction: 0, revision, events: 0, eventsAt };
}

/** These are rules of the state machine: other numbers need another cluster version. */
const limits = {
  /** For a history of the default size, or a smaller one. */
  revisionsMax: 100_000,
  /** What an event takes beside keys and values, about. */
  eventBytes: 200,
} as const;

export function revisionsMaxOf(bytesMax: number): number {
  return Math.floor(limits.revisionsMax * Math.max(bytesMax / defaultStateLimits.historyBytes, 1));
}

/** The changes of the last revisions, as many as the limits allow. */
export class RecentChanges implements History {
  /** Oldest first. The first may begin with revisions that are forgotten. */
  #blocks: HistoryBlock[] = [];
  #compactedRevision: number;
  #revision: number;
  #bytes = 0;
  /** The limit for all events together. */
  #bytesMax: number;
  #compaction: number;
  /** Other nodes may not know the changes up to this revision. */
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

  /** What the events take in a snapshot, about: it holds one of the two values of each. */
  get storedBytes(): number {
    const revisions = this.#revision - this.#compactedRevision;
    return Math.max(this.#bytes - revisions * limits.eventBytes, 0) / 2;
  }

  /** Every node knows the changes above this revision. What a command does depends on no others. */
  get sharedRevision(): number {
    return Math.max(this.#compactedRevision, this.#unsharedRevision);
  }

  get compactedRevision(): number {
    return this.#compactedRevision;
  }

  /** Must be read to its end before the next change is added. */
  *since(revision: number): Generator<RevisionChange, void, undefined> {
    const last = this.#revision;
    for (let at = Math.max(revision, this.#compactedRevision + 1); at <= last; at += 1) {
      yield { revision: at, events: this.eventsAt(at) };
    }
  }

  eventsAt(revision: number): Events {
    return eventsIn(this.#blocks, revision);
  }

  /** Adds the change of the next revision. */
  add({ revision, events }: RevisionChange): void {
    // An item is in the history twice: as it is written, and as it is replaced.
    const stampBytes = 2 * (events.stamp?.length ?? 0);
    const bytes = events.length * (limits.eventBytes + stampBytes) + events.bytes;
    this.#revision = revision;
    if (bytes > this.#bytesMax) {
      this.#forgetAll();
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

  /** Keeps the change of this revision, so that a watch can begin there, and the later ones. */
  compact(revision: number): void {
    this.#compaction = revision;
    while (this.#compactedRevision < revision - 1) this.#forgetOldest();
  }

  /** Forgets all changes up to the last that has replaced a value in a range. Returns its revision; 0: there is none. */
  purge({ start, end }: KeyRange): number {
    for (let revision = this.#revision; revision > this.#compactedRevision; revision -= 1) {
      for (const { previous } of this.eventsAt(revision).between(start, end)) {
        if (previous === undefined) continue;
        while (this.#compactedRevision < revision) this.#forgetOldest();
        return revision;
      }
    }
    return 0;
  }

  /** Notes that other nodes may lack the changes so far, because their snapshots had none. */
  shareFromHere(): void {
    this.#unsharedRevision = this.#revision;
  }

  /** The changes after a revision that it knows. */
  state(compactedRevision = this.sharedRevision): HistoryState {
    const blocks = this.#blocks.filter(({ last }) => last > compactedRevision);
    return {
      compactedRevision,
      compaction: this.#compaction,
      revision: this.#revision,
      events: blocks.reduce((sum, block) => sum + block.eventsAfter(compactedRevision), 0),
      eventsAt: (revision) => eventsIn(blocks, revision),
      bytesUpTo: (revision) =>
        blocks.reduce((sum, { last, bytes }) => (last <= revision ? sum + bytes : sum), 0),
    };
  }

  #trim(): void {
    const oldest = this.#revision - revisionsMaxOf(this.#bytesMax);
    while (this.#compactedRevision < oldest || this.#bytes > this.#bytesMax) this.#forgetOldest();
  }

  /** A change that alone is too large leaves no history. */
  #forgetAll(): void {
    this.#blocks = [];
    this.#bytes = 0;
    this.#compactedRevision = this.#revision;
  }

  #forgetOldest(): void {
    const [oldest] = this.#blocks;
    invariant(oldest !== undefined, 'only a revision that is known is forgotten');
    this.#compactedRevision += 1;
    this.#bytes -= oldest.bytesAt(this.#compactedRevision);
    if (oldest.last === this.#compactedRevision) this.#blocks.shift();
  }
}

function eventsIn(blocks: readonly HistoryBlock[], revision: number): Events {
  let low = 0;
  let high = blocks.length - 1;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((blocks[middle] as HistoryBlock).last < revision) low = middle + 1;
    else high = middle;
  }
  return (blocks[low] as HistoryBlock).eventsAt(revision);
}

/** The revisions that the store had while its clock was never set back, so that their timestamps are sorted. */
export interface RevisionSpan {
  /** This revision was written before the span began. */
  readonly first: number;
  /** Infinite for the latest span. */
  readonly last: number;
}

export const allRevisions: RevisionSpan = { first: 0, last: Number.POSITIVE_INFINITY };

/**
 * The revision that the store had at a time, given that it was from `first` to `last` and that the clock was not set
 * back in between. Undefined unless the history reaches back to that time.
 */
export function revisionAt(
  history: History,
  last: number,
  timeMs: number,
  first = 0,
): number | undefined {
  const { compactedRevision } = history;
  let found = first > 0 && first >= compactedRevision ? first : undefined;
  for (let low = Math.max(first, compactedRevision) + 1, high = last; low <= high; ) {
    const middle = low + Math.floor((high - low) / 2);
    // A revision without events has no time.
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

export interface Undo {
  readonly revision: number;
  readonly event: PackedEvent;
  /** Only the first of a revision has it. */
  readonly stamp: Stamp | undefined;
}

/** The events from the last to the first. */
export function* undoLogOf(history: HistoryState): Generator<Undo> {
  for (let { revision } = history; revision > history.compactedRevision; revision -= 1) {
    const events = history.eventsAt(revision);
    let { stamp } = events;
    for (const event of events.reversed()) {
      yield { revision, event, stamp };
      stamp = undefined;
    }
  }
}

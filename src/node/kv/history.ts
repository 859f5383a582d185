import { Events, type PackedEvent } from './events.ts';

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
}

/** The part of the history that all nodes have, at one moment. */
export interface HistoryState extends Omit<History, 'since'> {
  /** One for each revision above `compactedRevision`. */
  readonly changes: readonly KeptEvents[];
}

export function noHistory(revision: number): HistoryState {
  return { compactedRevision: revision, compaction: 0, changes: [] };
}

/** These are rules of the state machine: other numbers need another cluster version. */
const limits = {
  revisionsMax: 100_000,
  /** Of all events. */
  bytesMax: 64 * 1024 * 1024,
  /** What an event takes beside keys and values, about. */
  eventBytes: 200,
} as const;

export const { revisionsMax } = limits;

/**
 * The changes of the last revisions, as many as the limits allow, in a ring: revisions are consecutive, so each
 * has its place in it.
 */
export class RecentChanges implements History {
  #ring: KeptEvents[] = [];
  #bytesOfRing: number[] = [];
  /** The revision before the one at place 0. */
  #origin: number;
  #compactedRevision: number;
  #revision: number;
  #bytes = 0;
  #compaction: number;
  /** Other nodes may not know the changes up to this revision. */
  #unsharedRevision = 0;

  constructor({ compactedRevision, compaction, changes }: HistoryState) {
    this.#origin = compactedRevision;
    this.#compactedRevision = compactedRevision;
    this.#revision = compactedRevision;
    this.#compaction = compaction;
    for (const events of changes)
      this.add({ revision: this.#revision + 1, events: eventsOf(events) });
  }

  get compaction(): number {
    return this.#compaction;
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
      const events = this.#ring[this.#placeOf(at)] ?? forgotten;
      yield { revision: at, events: eventsOf(events) };
    }
  }

  /** Adds the change of the next revision. */
  add(change: RevisionChange): void {
    const bytes = change.events.length * limits.eventBytes + change.events.bytes;
    if (bytes > limits.bytesMax) {
      this.#forgetAll(change.revision);
      return;
    }
    if (change.revision - this.#compactedRevision > limits.revisionsMax) this.#forgetOldest();
    const place = this.#placeOf(change.revision);
    this.#revision = change.revision;
    this.#ring[place] = leanest(change.events);
    this.#bytesOfRing[place] = bytes;
    this.#bytes += bytes;
    while (this.#bytes > limits.bytesMax) this.#forgetOldest();
  }

  /** Keeps the change of this revision, so that a watch can begin there, and the later ones. */
  compact(revision: number): void {
    this.#compaction = revision;
    while (this.#compactedRevision < revision - 1) this.#forgetOldest();
  }

  /** Notes that other nodes may lack the changes so far, because their snapshots had none. */
  shareFromHere(): void {
    this.#unsharedRevision = this.#revision;
  }

  /** The changes after a revision that it knows. Copies one reference for each. */
  state(compactedRevision = this.sharedRevision): HistoryState {
    const changes: KeptEvents[] = [];
    for (let at = compactedRevision + 1; at <= this.#revision; at += 1) {
      changes.push(this.#ring[this.#placeOf(at)] ?? forgotten);
    }
    return { compactedRevision, compaction: this.#compaction, changes };
  }

  /** For a change that alone is too large. */
  #forgetAll(revision: number): void {
    this.#ring = [];
    this.#bytesOfRing = [];
    this.#bytes = 0;
    this.#origin = revision;
    this.#compactedRevision = revision;
    this.#revision = revision;
  }

  #forgetOldest(): void {
    this.#compactedRevision += 1;
    const place = this.#placeOf(this.#compactedRevision);
    this.#bytes -= this.#bytesOfRing[place] ?? 0;
    this.#ring[place] = forgotten;
  }

  #placeOf(revision: number): number {
    return (revision - this.#origin - 1) % limits.revisionsMax;
  }
}

/** The events of a revision. Most revisions have one, which is kept alone: its list would take twice as much. */
export type KeptEvents = PackedEvent | Events;

/** Takes the place of events that are forgotten. */
const forgotten = new Events([]);

export function eventsOf(events: KeptEvents): Events {
  return events instanceof Events ? events : new Events([events]);
}

export function leanest(events: Events): KeptEvents {
  const [first] = events.parts;
  return first === undefined || events.parts.length > 1 || 'removed' in first ? events : first;
}

export interface Undo {
  readonly revision: number;
  readonly event: PackedEvent;
}

/** The events from the last to the first. */
export function* undoLogOf({ compactedRevision, changes }: HistoryState): Generator<Undo> {
  for (let at = changes.length; at > 0; at -= 1) {
    const revision = compactedRevision + at;
    const events = changes[at - 1] ?? forgotten;
    if (events instanceof Events) for (const event of events.reversed()) yield { revision, event };
    else yield { revision, event: events };
  }
}

export function countEvents({ changes }: HistoryState): number {
  return changes.reduce((sum, events) => sum + (events instanceof Events ? events.length : 1), 0);
}

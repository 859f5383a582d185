import { within } from '../../../shared/async/within.ts';
import { outvotedNode } from '../../../shared/cluster/leader-errors.ts';
import type { MokvError } from '../../../shared/errors.ts';
import type { RevisionChange } from '../../kv/history/history.ts';
import type { KeyRange } from '../../kv/key-range.ts';
import type { Pacer, Priority } from '../../pacer/pacer.ts';
import type { LocalNode } from '../local-node.ts';
import { behindNode, removedNode } from '../refusals.ts';
import { EventBatch, type WatchedEvent, watchedEvent } from './event-batch.ts';
import { LargeRevision } from './large-revision.ts';
import { RangeIndex } from './range-index.ts';
import { Watch, type WatchEncoder, type WatchHost } from './watch.ts';

const limits = {
  /** How often the hub looks at the node, and lets each watch look at itself. */
  lookMs: 500,
  /** What may wait for the reader of one watch. The rest comes from the history. */
  queuedBytesMax: 4 * 1024 * 1024,
  /** A revision with more is large: its events are not made while the store applies it. */
  eventsAtOnceMax: 2048,
  bytesAtOnceMax: 4 * 1024 * 1024,
  /** A twentieth of what the history holds. */
  farBehindRevisions: 5000,
  /** The share of the history that a quiet watch may use up. The rest is for its move to another node. */
  quietShareMax: 0.25,
} as const;

/**
 * The watch engine of a node, for all APIs. Watches of the same range form a group. While the store applies a change,
 * the hub adds its events to the batches of the groups that they concern. The watches send them later, in turns and
 * with pauses for other work. Without watches the hub does not follow the store.
 */
export class WatchHub {
  readonly #node: LocalNode;
  readonly #host: WatchHost;
  readonly #watches = new Set<Watch>();
  readonly #groups = new Map<string, Group>();
  readonly #index = new RangeIndex<Group>();
  /** Replays have a line of their own, so that they hold no new change up. */
  readonly #live: Line;
  readonly #replays: Line;
  /** The last revision that the groups were told of. */
  #revision = 0;
  #following: Disposable | undefined;

  /** @param allQueuedBytesMax what may wait for the readers of all watches */
  constructor(node: LocalNode, allQueuedBytesMax: number) {
    this.#node = node;
    this.#live = new Line(node.pacer, () => 'call');
    this.#replays = new Line(node.pacer, (watch) =>
      this.priorityAt(watch.replayRevision ?? node.revision),
    );
    this.#host = {
      node,
      behind: () => this.behind(),
      queuedBytesMax: () => Math.min(limits.queuedBytesMax, allQueuedBytesMax / this.#watches.size),
      join: (watch) => this.#join(watch),
      schedule: (watch) =>
        (watch.replayRevision === undefined ? this.#live : this.#replays).add(watch),
      forget: (watch) => this.#forget(watch),
    };
  }

  /** Gives the encoder every change of the range from this revision on, beginning after this call has returned. */
  open(range: KeyRange, firstRevision: number, encoder: WatchEncoder): Watch {
    this.#following ??= this.#follow();
    const watch = new Watch(this.#host, range, firstRevision, encoder);
    this.#watches.add(watch);
    return watch;
  }

  /** Whether a client may be told that it has everything up to the node's revision. It takes that for the present. */
  get mayTellProgress(): boolean {
    return this.#node.currency.isCurrent && !this.#node.isOutvoted;
  }

  /**
   * Whether a client that knows only this revision needs a newer one. The changes of other keys push it out of the
   * history, and then the watch could not go on at another node.
   */
  needsProgress(knownRevision: number): boolean {
    const { revision, history } = this.#node;
    const quietMax = limits.quietShareMax * (revision - history.compactedRevision);
    return history.compactedRevision > 0 && revision - knownRevision > quietMax;
  }

  /** Why a watch would be better off at another node; undefined while this one is in touch. */
  behind(): MokvError | undefined {
    return this.#node.currency.isOutOfTouch ? behindNode(this.#node) : undefined;
  }

  /** Waits for a read barrier, which may take long at a node that is behind. Rejects with `behind` in that case. */
  async whileInTouch(barrier: () => Promise<void>): Promise<void> {
    let passed: Promise<true> | undefined;
    do {
      const behind = this.behind();
      if (behind !== undefined) throw behind;
      passed ??= barrier().then(() => true);
    } while (!(await within(limits.lookMs, passed)));
  }

  /** Why no watch can stay at this node; undefined while they can. */
  endOfWatches(): MokvError | undefined {
    const node = this.#node;
    if (node.isOutvoted) return outvotedNode(node.id);
    return node.status().raft.isRemoved ? removedNode(node.id) : undefined;
  }

  /** A watch that has reached this revision is bulk work, unless the history could run away from it. */
  priorityAt(revision: number): Priority {
    return this.#node.revision - revision >= limits.farBehindRevisions ? 'call' : 'bulk';
  }

  #follow(): Disposable {
    this.#revision = this.#node.revision;
    const unfollow = this.#node.followChanges({
      changed: (changes) => {
        for (const change of changes) this.#changed(change);
      },
      restored: () => this.#restored(),
    });
    const timer = setInterval(() => void this.#look(), limits.lookMs).unref();
    return {
      [Symbol.dispose]: () => {
        clearInterval(timer);
        unfollow();
      },
    };
  }

  #forget(watch: Watch): void {
    if (!this.#watches.delete(watch) || this.#watches.size > 0) return;
    this.#following?.[Symbol.dispose]();
    this.#following = undefined;
  }

  #join(watch: Watch): Disposable {
    const name = JSON.stringify([watch.range.start, watch.range.end]);
    const group = this.#groups.get(name) ?? new Group(watch.range);
    if (group.members.size === 0) {
      this.#groups.set(name, group);
      this.#index.add(group);
    }
    group.endBatch();
    group.members.add(watch);
    return {
      [Symbol.dispose]: () => {
        group.members.delete(watch);
        if (group.members.size > 0) return;
        this.#groups.delete(name);
        this.#index.remove(group);
      },
    };
  }

  #changed(change: RevisionChange): void {
    const { revision, events } = change;
    this.#revision = revision;
    if (events.length > limits.eventsAtOnceMax || events.bytes > limits.bytesAtOnceMax) {
      const large = new LargeRevision(this.#node, change);
      for (const group of this.#groups.values()) group.addLarge(large);
      return;
    }
    for (const event of events) {
      const groups = this.#index.containing(event.key);
      if (groups.length === 0) continue;
      const watched = watchedEvent(event, revision);
      for (const group of groups) group.add(watched);
    }
  }

  #restored(): void {
    for (const group of this.#groups.values()) {
      group.endBatch();
      for (const watch of group.members) watch.missed(this.#revision + 1);
    }
    this.#revision = this.#node.revision;
  }

  async #look(): Promise<void> {
    const end = this.endOfWatches();
    const behind = this.behind();
    // A quiet range must not keep its last values in memory.
    for (const group of this.#groups.values()) group.endBatch();
    const slices = this.#node.pacer.slices('call');
    for (const watch of this.#watches) {
      if (end === undefined) watch.look(behind);
      else watch.end(end);
      if (slices.isOver()) await slices.next();
    }
  }
}

/** The watches of one range that take its changes as they come. */
class Group {
  readonly range: KeyRange;
  readonly members = new Set<Watch>();
  /** The last one that the members were offered. */
  #batch: EventBatch | undefined;

  constructor(range: KeyRange) {
    this.range = range;
  }

  add(event: WatchedEvent): void {
    const batch = this.#batch?.add(event) ?? new EventBatch([event]);
    if (batch === this.#batch) return;
    this.#batch = batch;
    for (const watch of this.members) watch.offer(batch);
  }

  /** A watch of a single key does not keep the whole revision in memory. */
  addLarge(large: LargeRevision): void {
    const { change } = large;
    const { start, end } = this.range;
    const count = change.events.count(start, end);
    if (count > 1) {
      this.endBatch();
      for (const watch of this.members) watch.offerLarge(large);
    } else if (count === 1) {
      for (const event of change.events.between(start, end))
        this.add(watchedEvent(event, change.revision));
    }
  }

  /** The next event begins a batch. */
  endBatch(): void {
    this.#batch?.seal();
    this.#batch = undefined;
  }
}

/** Watches that take turns. */
class Line {
  #due: Watch[] = [];
  readonly #pacer: Pacer;
  readonly #priorityOf: (watch: Watch) => Priority;
  #isMoving = false;

  constructor(pacer: Pacer, priorityOf: (watch: Watch) => Priority) {
    this.#pacer = pacer;
    this.#priorityOf = priorityOf;
  }

  add(watch: Watch): void {
    this.#due.push(watch);
    if (!this.#isMoving) void this.#move();
  }

  async #move(): Promise<void> {
    this.#isMoving = true;
    const slices = this.#pacer.slices('call');
    await slices.next();
    while (this.#due.length > 0) {
      const round = this.#due;
      this.#due = [];
      for (const watch of round) {
        if (slices.isOver(watch.takeTurn())) await slices.next(this.#priorityOf(watch));
      }
    }
    this.#isMoving = false;
  }
}

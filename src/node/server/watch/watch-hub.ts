import { within } from '../../../shared/async/within.ts';
import { divergedNodeError } from '../../../shared/cluster/leader-errors.ts';
import type { MokvError } from '../../../shared/errors.ts';
import type { RevisionChange } from '../../kv/history/history.ts';
import type { KeyRange } from '../../kv/key-range.ts';
import type { Pacer, Priority } from '../../runtime/pacer/pacer.ts';
import { removedNodeError, staleNodeError } from '../errors.ts';
import type { LocalNode } from '../local-node.ts';
import { EventBatch, type WatchedEvent, watchedEvent } from './event-batch.ts';
import { LargeRevision } from './large-revision.ts';
import { RangeIndex } from './range-index.ts';
import { Watch, type WatchEncoder, type Watcher, type WatchHost } from './watch.ts';

const limits = {
  /** How often the hub checks the node's status and polls each watch. */
  pollMs: 500,
  /**
   * Maximum bytes of events queued per watch. A watch that exceeds this reads later events from the history instead.
   */
  queuedBytesMax: 4 * 1024 * 1024,
  /**
   * If a revision has more events than this, or exceeds the byte limit below, its watch events are produced lazily
   * instead of while the store applies it.
   */
  eagerEventsMax: 2048,
  eagerBytesMax: 4 * 1024 * 1024,
  /**
   * A watch that is replaying history gets a higher priority when it is this many revisions behind, so that it reads
   * the events before they are compacted. This is 5% of the revisions that the history keeps by default.
   */
  farBehindRevisions: 5000,
  /**
   * An idle watch needs a progress notification once the client's last known revision is behind by this fraction of the
   * history. The remaining history gives the client time to resume after a failover.
   */
  quietShareMax: 0.25,
} as const;

/**
 * The node's watch engine, shared by all APIs. Watches on the same range form a group. As the store applies a change,
 * the hub appends its events to the batches of the matching groups. Watches send them later, round-robin, yielding to
 * other work. The hub subscribes to the store only while there are watches. A stale node cancels watches with NO_LEADER
 * or UNAVAILABLE, because clients resume after those codes.
 */
export class WatchHub {
  readonly #node: LocalNode;
  readonly #host: WatchHost;
  readonly #watches = new Set<Watch>();
  readonly #groups = new Map<string, Group>();
  readonly #index = new RangeIndex<Group>();
  /** Replays have a separate queue so that they do not delay live events. */
  readonly #live: SendQueue;
  readonly #replays: SendQueue;
  /** The last revision whose events were dispatched to watches. */
  #revision = 0;
  #following: Disposable | undefined;

  /** @param allQueuedBytesMax maximum bytes queued across all watches */
  constructor(node: LocalNode, allQueuedBytesMax: number) {
    this.#node = node;
    this.#live = new SendQueue(node.pacer, () => 'call');
    this.#replays = new SendQueue(node.pacer, (watch) =>
      this.priorityAt(watch.replayRevision ?? node.summary.revision),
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

  /**
   * Streams every change in the watcher's range to the encoder, starting at `firstRevision`. Delivery begins after
   * this call returns.
   */
  open(watcher: Watcher, firstRevision: number, encoder: WatchEncoder): Watch {
    this.#following ??= this.#follow();
    const watch = new Watch(this.#host, watcher, firstRevision, encoder);
    this.#watches.add(watch);
    return watch;
  }

  /**
   * Whether progress notifications may be sent. Clients treat the reported revision as current, so the node must be up
   * to date.
   */
  get canReportProgress(): boolean {
    return this.#node.freshness.isCurrent && !this.#node.isDiverged;
  }

  /**
   * Whether a client at `knownRevision` needs a progress notification. Otherwise writes to other keys would push that
   * revision out of the history, and the watch could not resume on another node.
   */
  needsProgress(knownRevision: number): boolean {
    const { revision, history } = this.#node.summary;
    const quietMax = limits.quietShareMax * (revision - history.compactedRevision);
    return history.compactedRevision > 0 && revision - knownRevision > quietMax;
  }

  /** Returns an error if this node is stale and watches should move to another node. */
  behind(): MokvError | undefined {
    return this.#node.freshness.isStale ? staleNodeError(this.#node) : undefined;
  }

  /**
   * Waits for a read barrier. Rejects if the node is or becomes stale, because the barrier could then take a long time.
   */
  async waitUnlessStale(barrier: () => Promise<void>): Promise<void> {
    let passed: Promise<true> | undefined;
    do {
      const behind = this.behind();
      if (behind !== undefined) throw behind;
      passed ??= barrier().then(() => true);
    } while (!(await within(limits.pollMs, passed)));
  }

  /** Returns the error that terminates all watches if this node has diverged or been removed. */
  terminalError(): MokvError | undefined {
    const node = this.#node;
    if (node.isDiverged) return divergedNodeError(node.id);
    return node.status().raft.isRemoved ? removedNodeError(node.id) : undefined;
  }

  /**
   * Returns the scheduling priority for a replay that has reached `revision`. Replays normally yield to other traffic,
   * unless they are so far behind that their events may soon be compacted.
   */
  priorityAt(revision: number): Priority {
    return this.#node.summary.revision - revision >= limits.farBehindRevisions ? 'call' : 'bulk';
  }

  #follow(): Disposable {
    this.#revision = this.#node.summary.revision;
    const unfollow = this.#node.followChanges({
      changed: (changes) => {
        for (const change of changes) this.#onChanged(change);
      },
      restored: () => this.#onRestored(),
    });
    const timer = setInterval(() => void this.#poll(), limits.pollMs).unref();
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

  #onChanged(change: RevisionChange): void {
    const { revision, events } = change;
    this.#revision = revision;
    if (events.length > limits.eagerEventsMax || events.bytes > limits.eagerBytesMax) {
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

  #onRestored(): void {
    for (const group of this.#groups.values()) {
      group.endBatch();
      for (const watch of group.members) watch.missed(this.#revision + 1);
    }
    this.#revision = this.#node.summary.revision;
  }

  async #poll(): Promise<void> {
    const end = this.terminalError();
    const behind = this.behind();
    // Release each group's current event batch. Otherwise a watched range with no further writes would keep its last
    // events in memory indefinitely.
    for (const group of this.#groups.values()) group.endBatch();
    const slices = this.#node.pacer.slices('call');
    for (const watch of this.#watches) {
      if (end === undefined) watch.poll(behind);
      else watch.end(end);
      if (slices.isOver()) await slices.next();
    }
  }
}

/** The live watches on one range. */
class Group {
  readonly range: KeyRange;
  readonly members = new Set<Watch>();
  /** The batch most recently offered to this group's watches. */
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

  /**
   * Delivers a large revision to the group. If only one event is in range, it is queued like any other, so that a
   * single-key watch does not pin the whole revision in memory.
   */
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

  /** Seals the current batch, so the next event starts a new one. */
  endBatch(): void {
    this.#batch?.seal();
    this.#batch = undefined;
  }
}

/** A round-robin queue of watches that have events to send. */
class SendQueue {
  #due: Watch[] = [];
  readonly #pacer: Pacer;
  readonly #priorityOf: (watch: Watch) => Priority;
  #isDraining = false;

  constructor(pacer: Pacer, priorityOf: (watch: Watch) => Priority) {
    this.#pacer = pacer;
    this.#priorityOf = priorityOf;
  }

  add(watch: Watch): void {
    this.#due.push(watch);
    if (!this.#isDraining) void this.#drain();
  }

  async #drain(): Promise<void> {
    this.#isDraining = true;
    const slices = this.#pacer.slices('call');
    await slices.next();
    while (this.#due.length > 0) {
      const round = this.#due;
      this.#due = [];
      for (const watch of round) {
        if (slices.isOver(watch.sendQueued())) await slices.next(this.#priorityOf(watch));
      }
    }
    this.#isDraining = false;
  }
}

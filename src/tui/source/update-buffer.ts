import { readClocks } from '../../shared/time/steady-time.ts';
import type { EventRow } from '../lists/events.ts';
import type { Update } from '../state/actions.ts';
import type { LoadBucket, Part } from '../state/model.ts';
import type { DashboardStore } from '../state/store.ts';

const limits = {
  /** Flush interval for non-urgent updates. They are batched because each flush renders a frame. */
  secondMs: 1000,
  /** How long an urgent update waits, so that others can be batched with it. */
  gatherMs: 10,
  /** Minimum interval between urgent flushes. */
  gapMs: 200,
  /** An update type is throttled after more than this many consecutive urgent flushes. */
  streakMax: 4,
  /**
   * An update type is throttled after too many consecutive urgent flushes. That count resets after this long without an
   * urgent update.
   */
  pauseMs: 1500,
  /**
   * Minimum flush interval for a throttled update type. It is just under the regular one-second interval, so that the
   * same flush also delivers the non-urgent updates.
   */
  busyGapMs: 900,
  /** Maximum number of buffered events. The dashboard's store retains no more than this. */
  eventsMax: 1000,
  /** Maximum number of buffered one-second load buckets per node, matching the store's limit. */
  bucketsMax: 900,
} as const;

export type Urgency = 'now' | 'soon' | 'later';

/**
 * Batches updates for the store. An isolated change is delivered promptly, and continuous changes about once per
 * second. Only the newest update of each kind is kept.
 */
export class UpdateBuffer {
  readonly #store: DashboardStore;
  /** The latest pending update of each type (see `slotOf`), in arrival order. */
  readonly #latest = new Map<string, Update>();
  readonly #load = new Map<string, LoadBucket[]>();
  #events: EventRow[] = [];
  /**
   * For each update type, the number of consecutive urgent flushes and the time of the last urgent update. Used for
   * throttling.
   */
  readonly #streaks = new Map<string, { readonly length: number; readonly atMs: number }>();
  #flushedMs = 0;
  #timer: NodeJS.Timeout | undefined;
  #soon: NodeJS.Timeout | undefined;

  constructor(store: DashboardStore) {
    this.#store = store;
  }

  start(): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#flush(), limits.secondMs);
  }

  stop(): void {
    clearTimeout(this.#timer);
    clearTimeout(this.#soon);
    this.#timer = undefined;
  }

  /**
   * Queues an update. `now` flushes immediately because the user is waiting, `soon` as the rate limit allows, and
   * `later` within a second.
   */
  add(update: Exclude<Update, { type: 'load' | 'events' }>, when: Urgency): void {
    const slot = slotOf(update);
    this.#latest.delete(slot);
    this.#latest.set(slot, update);
    if (when === 'soon') this.#scheduleFlush(slot);
    if (when === 'now') this.#flush();
  }

  /**
   * Returns the minimum interval between urgent flushes for an update type. Polling for that data more often has no
   * benefit.
   */
  gapMs(slot: string): number {
    return this.#streakOf(slot) > limits.streakMax ? limits.busyGapMs : limits.gapMs;
  }

  /** Drops the pending update for a pane whose subscription has changed. */
  drop(part: Part): void {
    this.#latest.delete(part);
  }

  addBucket(nodeId: string, bucket: LoadBucket): void {
    const waiting = this.#load.get(nodeId) ?? [];
    waiting.push(bucket);
    if (waiting.length > limits.bucketsMax) waiting.shift();
    this.#load.set(nodeId, waiting);
  }

  addEvent(event: EventRow): void {
    this.#events.push(event);
    // Trim in batches, because removing one event per insert would be slow.
    if (this.#events.length > 2 * limits.eventsMax) this.#events = this.#recentEvents();
    this.#scheduleFlush('events');
  }

  #scheduleFlush(slot: string): void {
    const atMs = performance.now();
    const isWaiting = (this.#streaks.get(slot)?.atMs ?? 0) > this.#flushedMs;
    const waitMs = this.gapMs(slot) - (atMs - this.#flushedMs);
    this.#streaks.set(slot, { length: this.#streakOf(slot) + (isWaiting ? 0 : 1), atMs });
    if (waitMs > limits.gapMs || this.#timer === undefined) return;
    this.#soon ??= setTimeout(() => this.#flush(), Math.max(waitMs, limits.gatherMs));
  }

  #streakOf(slot: string): number {
    const streak = this.#streaks.get(slot);
    return streak && performance.now() - streak.atMs < limits.pauseMs ? streak.length : 0;
  }

  #flush(): void {
    const updates: Update[] = [...this.#latest.values()];
    for (const [nodeId, buckets] of this.#load) updates.push({ type: 'load', nodeId, buckets });
    if (this.#events.length > 0) updates.push({ type: 'events', value: this.#recentEvents() });
    this.#latest.clear();
    this.#load.clear();
    this.#events = [];
    clearTimeout(this.#soon);
    this.#soon = undefined;
    if (this.#timer !== undefined) this.start();
    this.#flushedMs = performance.now();
    this.#store.dispatch({ type: 'received', ...readClocks(), updates });
  }

  #recentEvents(): EventRow[] {
    return this.#events.slice(-limits.eventsMax);
  }
}

/**
 * Returns the key under which an update is buffered. A pane's data and errors share a key, so that the most recent
 * update wins.
 */
function slotOf(update: Exclude<Update, { type: 'load' | 'events' }>): string {
  switch (update.type) {
    case 'failure':
      return update.part;
    case 'connected':
    case 'disconnected':
      return 'connection';
    default:
      return update.type;
  }
}

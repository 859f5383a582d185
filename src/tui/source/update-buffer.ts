import type { EventRow } from '../lists/events.ts';
import type { Update } from '../state/actions.ts';
import type { LoadBucket, Part } from '../state/model.ts';
import type { DashboardStore } from '../state/store.ts';

const limits = {
  /** Each delivery costs a frame, so what is not urgent arrives once a second. */
  secondMs: 1000,
  /** An urgent update waits for those that come with it, and keeps a gap to the last delivery. */
  gatherMs: 10,
  gapMs: 200,
  /** After so many urgent deliveries without a pause, a kind of update counts as busy. */
  streakMax: 4,
  pauseMs: 1500,
  /** Less than a second, so that a busy kind takes the others along before they are due. */
  busyGapMs: 900,
  /** The store keeps no more than this, so the buffer does not either. */
  eventsMax: 1000,
  bucketsMax: 900,
} as const;

export type Urgency = 'now' | 'soon' | 'later';

/**
 * Collects updates and passes them to the store, a single change at once, and changes that go on about once a
 * second. Of each kind, only the newest is kept.
 */
export class UpdateBuffer {
  readonly #store: DashboardStore;
  /** Each update replaces the previous one in its slot. The order is that of arrival. */
  readonly #latest = new Map<string, Update>();
  readonly #load = new Map<string, LoadBucket[]>();
  #events: EventRow[] = [];
  /** By slot: how many deliveries in a row it had an urgent update for, and when the last one came. */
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

  /** Passes the update on at once (the user waits for it), as soon as its pace allows, or within a second. */
  add(update: Exclude<Update, { type: 'load' | 'events' }>, when: Urgency): void {
    const slot = slotOf(update);
    this.#latest.delete(slot);
    this.#latest.set(slot, update);
    if (when === 'soon') this.#hurry(slot);
    if (when === 'now') this.#flush();
  }

  /** The time between two urgent deliveries for a slot. To read its data more often is of no use. */
  gapMs(slot: string): number {
    return this.#streakOf(slot) > limits.streakMax ? limits.busyGapMs : limits.gapMs;
  }

  /** Forgets what waits for a pane that is about something else now. */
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
    // Removes half of the events at once, because removing one for each new event would be slow.
    if (this.#events.length > 2 * limits.eventsMax) this.#events = this.#recentEvents();
    this.#hurry('events');
  }

  #hurry(slot: string): void {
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
    this.#store.dispatch({ type: 'received', nowMs: Date.now(), updates });
  }

  #recentEvents(): EventRow[] {
    return this.#events.slice(-limits.eventsMax);
  }
}

/** Data and failures of a pane share a slot, so that the newer one wins. */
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

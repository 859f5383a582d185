import type { EventRow } from '../lists/events.ts';
import type { ResourceName, Update } from '../state/actions.ts';
import type { LoadBucket } from '../state/model.ts';
import type { DashboardStore } from '../state/store.ts';

const limits = {
  tickMs: 250,
  /**
   * Less urgent updates arrive once a second, so that an idle screen is drawn only once a second.
   */
  secondMs: 1000,
  /** The store keeps no more than this, so the buffer does not either. */
  eventsMax: 1000,
  bucketsMax: 900,
} as const;

/**
 * Collects updates and passes them to the store, usually four times a second at most. Of each kind, only
 * the newest is kept.
 */
export class UpdateBuffer {
  readonly #store: DashboardStore;
  /** Each update replaces the previous one in its slot. The order is that of arrival. */
  readonly #latest = new Map<string, Update>();
  readonly #load = new Map<string, LoadBucket[]>();
  #events: EventRow[] = [];
  #isSoon = false;
  #flushedMs = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(store: DashboardStore) {
    this.#store = store;
  }

  start(): void {
    this.#timer = setInterval(() => this.#tick(), limits.tickMs);
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** Passes the update on at once (the user waits for it), at the next tick, or at the next full second. */
  add(update: Exclude<Update, { type: 'load' | 'events' }>, when: 'now' | 'soon' | 'later'): void {
    const slot = slotOf(update);
    this.#latest.delete(slot);
    this.#latest.set(slot, update);
    if (when !== 'later') this.#isSoon = true;
    if (when === 'now') this.#tick();
  }

  /** Forgets what waits for a pane that is about something else now. */
  drop(part: ResourceName): void {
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
    this.#isSoon = true;
  }

  #tick(): void {
    const nowMs = Date.now();
    if (!this.#isSoon && nowMs - this.#flushedMs < limits.secondMs) return;
    const updates: Update[] = [...this.#latest.values()];
    for (const [nodeId, buckets] of this.#load) updates.push({ type: 'load', nodeId, buckets });
    if (this.#events.length > 0) updates.push({ type: 'events', events: this.#recentEvents() });
    this.#latest.clear();
    this.#load.clear();
    this.#events = [];
    this.#isSoon = false;
    this.#flushedMs = nowMs;
    this.#store.dispatch({ type: 'received', nowMs, updates });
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

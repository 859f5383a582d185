import type { WatchEvent } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { type ChangeRow, deletionType, type WatchQuery } from '../lists/changes.ts';
import { sealChange } from '../lists/sealed.ts';
import { outageOf } from '../state/staleness.ts';
import { afterFailure, type SourceContext, showFailure } from './source-context.ts';

const limits = {
  rowsMax: 1000,
  previewBytes: 256,
  /** Minimum interval between publishing rows to the UI, regardless of the change rate. */
  publishMs: 100,
  /**
   * Interval between watch progress messages. The rows are republished on each message, so that the list catches up
   * after the user unfreezes the dashboard, even if no new change arrives.
   */
  progressMs: 1000,
} as const;

/** Watches a key prefix and keeps the most recent changes. */
export class ChangeWatch {
  readonly #context: SourceContext;
  readonly #query: WatchQuery;
  /** Oldest first. */
  #rows: ChangeRow[] = [];
  #total = 0;
  #nextRevision: number | undefined;
  #compactedUntil: number | undefined;
  #publishing: NodeJS.Timeout | undefined;
  #failures = 0;
  /**
   * Whether the watch is connected. Rows are not published while it is disconnected, because that would clear the
   * pane's error.
   */
  #isConnected = true;

  constructor(context: SourceContext, query: WatchQuery) {
    this.#context = context;
    this.#query = query;
    this.#nextRevision = query.fromRevision;
  }

  /** @returns how many milliseconds to wait before the next attempt. */
  async follow(signal: AbortSignal): Promise<number> {
    const { client, intervalMs } = this.#context;
    const { prefix } = this.#query;
    const options = {
      fromRevision: this.#nextRevision,
      previous: true,
      progressIntervalMs: limits.progressMs,
      signal,
      onOutOfTouch: (reason: MokvError) => {
        this.#isConnected = false;
        showFailure(this.#context, 'changes', reason);
      },
      onInTouch: () => {
        this.#isConnected = true;
      },
    };
    this.#isConnected = true;
    const currentRevision = this.#context.getState().cluster.latest?.value.revision ?? 0;
    let isCaughtUp = this.#nextRevision === undefined;
    try {
      for await (const message of client.watch({ prefix }, options)) {
        this.#failures = 0;
        this.#nextRevision = Math.max(this.#nextRevision ?? 0, message.revision + 1);
        if (message.type === 'changes') this.#add(message.events);
        // Don't publish until the replay has caught up, or old changes would appear to be the latest.
        isCaughtUp ||= message.type === 'progress' || message.revision >= currentRevision;
        if (isCaughtUp) this.#publishing ??= setTimeout(() => this.#publish(), limits.publishMs);
      }
      return intervalMs();
    } catch (error) {
      if (signal.aborted) return 0;
      this.#failures += 1;
      if (error instanceof MokvError && error.code === 'COMPACTED')
        return this.#skipCompacted(error);
      return afterFailure(this.#context, 'changes', { error, failures: this.#failures }, signal);
    } finally {
      clearTimeout(this.#publishing);
      this.#publishing = undefined;
    }
  }

  /**
   * Advances the watch's start revision past the compacted history, and returns the retry delay in milliseconds. Each
   * retry adds a larger margin, because a busy cluster may compact further before the watch restarts.
   */
  #skipCompacted({ metadata }: MokvError): number {
    if (metadata.reason === 'rolled-back') this.#rows = [];
    const present = Number(metadata.revision ?? 0);
    const compacted = Number(metadata.compacted_revision ?? present);
    const margin = 1000 * (this.#failures - 1);
    this.#compactedUntil = Math.max(Math.min(compacted + margin, present), compacted);
    this.#nextRevision = this.#compactedUntil + 1;
    return this.#failures > 10 ? this.#context.intervalMs() : 0;
  }

  #add(events: readonly WatchEvent[]): void {
    this.#total += events.length;
    for (const event of events.slice(-limits.rowsMax)) this.#rows.push(this.#toRow(event));
    if (this.#rows.length > 2 * limits.rowsMax) this.#rows = this.#rows.slice(-limits.rowsMax);
  }

  #toRow(event: WatchEvent): ChangeRow {
    const item = event.type === 'set' ? event.item : undefined;
    const { key, author } = event.type === 'set' ? event.item : event;
    const [before, after] = sealChange(
      key,
      [event.previous?.value, item?.value],
      limits.previewBytes,
    );
    const row = { key, author, before, after };
    if (event.type === 'delete')
      return { ...row, revision: event.revision, type: deletionType(event) };
    const { modRevision: revision, version } = event.item;
    return { ...row, revision, type: version === 1 ? 'created' : 'changed' };
  }

  #publish(): void {
    this.#publishing = undefined;
    if (!this.#isConnected) return;
    const rows = this.#rows.slice(-limits.rowsMax).reverse();
    const changes = { rows, total: this.#total, compactedUntil: this.#compactedUntil };
    // Mark the rows as stale during an outage. A node without a leader still serves its history, but only up to its
    // last contact with the leader.
    const state = this.#context.getState();
    const staleSinceMs = outageOf(state) && state.cluster.latest?.value.leaderContactAtMs;
    this.#context.updates.add({ type: 'changes', value: changes, staleSinceMs }, 'soon');
  }
}

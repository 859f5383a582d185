import { isRollback } from '../../client/connection/rollback-detector.ts';
import type { Consistency, Item, KeyRange, WatchEvent, WatchMessage } from '../../client/kv-api.ts';
import { hasCode } from '../../shared/failures.ts';
import { deletionType } from '../lists/changes.ts';
import { sealValue } from '../lists/sealed.ts';
import type { KeyDetail, KeyVersion } from '../state/model.ts';
import { consistencyOf } from '../state/staleness.ts';
import {
  afterFailure,
  expiryOf,
  poll,
  type SourceContext,
  showFailure,
  staleSinceOf,
} from './source-context.ts';

const limits = {
  historyMax: 50,
  /** Maximum size of history to replay. Each change counts as its value size plus `eventBytes`. */
  replayBytesMax: 2 * 1024 * 1024,
  eventBytes: 256,
  /**
   * Maximum number of older versions to read one by one when the history cannot be replayed. These reads are expensive,
   * because the server reconstructs each version by undoing all later changes.
   */
  stepsMax: 10,
  /** Maximum bytes kept of the current value. */
  valueBytes: 64 * 1024,
  /** Maximum bytes kept of each older version. */
  versionBytes: 4 * 1024,
} as const;

/** Watches one key and keeps its recent versions. */
export class KeyWatch {
  readonly #context: SourceContext;
  readonly #key: string;
  readonly #range: KeyRange;
  #item: KeyDetail['item'];
  #history: readonly KeyVersion[] = [];
  #failures = 0;
  /** Whether the watch has delivered the key's initial state. */
  #isWatched = false;
  /** When the data from a stale read was last up to date. Cleared when the outage ends. */
  #staleSinceMs: number | undefined;
  /** The store revision of the stale read that returned `#item`. */
  #staleRevision: number | undefined;
  /**
   * Whether the watch is connected. Updating the key's pane clears the error displayed there, so while the watch is
   * disconnected, the pane is updated only when polling the key succeeds.
   */
  #isConnected = true;

  constructor(context: SourceContext, key: string) {
    this.#context = context;
    this.#key = key;
    this.#range = { start: key, end: `${key}\0` };
  }

  /** @returns how many milliseconds to wait before the next attempt. */
  async follow(signal: AbortSignal): Promise<number> {
    this.#isConnected = true;
    const messages = this.#context.client.watch(this.#range, {
      initial: true,
      signal,
      onOutOfTouch: (reason) => {
        this.#isConnected = false;
        showFailure(this.#context, 'keyDetail', reason);
      },
      onInTouch: () => {
        this.#isConnected = true;
        this.#staleSinceMs = undefined;
        if (this.#isWatched) this.#publish('soon');
      },
    });
    try {
      for await (const message of messages) {
        this.#failures = 0;
        this.#onMessage(message);
        if (message.type === 'initialEnd') await this.#readEarlier(message.revision, signal);
      }
      return this.#context.intervalMs();
    } catch (error) {
      if (signal.aborted) return 0;
      this.#failures += 1;
      if (isRollback(error)) this.#history = [];
      // The watch's revision has been compacted. Retry with a new watch from the current revision.
      if (hasCode(error, 'COMPACTED')) return this.#context.intervalMs();
      return afterFailure(this.#context, 'keyDetail', { error, failures: this.#failures }, signal);
    }
  }

  /**
   * Polls the key with stale (non-linearizable) reads while the cluster is unavailable. A watch is not enough during an
   * outage: it may fail to start, and it does not report the age of its data.
   * @returns how many milliseconds to wait before the next check.
   */
  async pollDuringOutage(signal: AbortSignal): Promise<number> {
    const { client, getState, intervalMs } = this.#context;
    if (this.#isConnected && consistencyOf(getState()) === 'linearizable') {
      const wasStale = this.#staleSinceMs !== undefined;
      this.#staleSinceMs = undefined;
      if (wasStale && this.#isWatched) this.#publish('soon');
      return intervalMs();
    }
    return poll(this.#context, 'keyDetail', signal, async () => {
      const options = {
        consistency: 'stale',
        authors: true,
        valueBytesMax: limits.valueBytes,
        signal,
      } as const;
      const result = await client.range(this.#range, options);
      const [item] = result.entries;
      this.#staleSinceMs = staleSinceOf(result);
      const isNewer = !this.#isWatched && result.revision >= (this.#staleRevision ?? 0);
      if (isNewer) this.#staleRevision = result.revision;
      if (isNewer && item?.type === 'item' && item.modRevision !== this.#item?.revision) {
        this.#onEvent({ type: 'set', item, previous: undefined });
        await this.#stepBack('stale', signal).catch(ignoreCompacted);
      }
      this.#publish('soon');
    });
  }

  #onMessage(message: WatchMessage): void {
    switch (message.type) {
      case 'initial':
        for (const item of message.items) this.#onEvent({ type: 'set', item, previous: undefined });
        return;
      case 'changes':
        for (const event of message.events) this.#onEvent(event);
        this.#publish('soon');
        return;
      case 'initialEnd':
        this.#isWatched = true;
        this.#staleRevision = undefined;
        this.#publish('now');
        return;
      case 'created':
        // Clear the item, since the key may have been deleted while no watch was open. If the key still exists, the new
        // watch sends it as its initial state.
        this.#item = undefined;
        return;
      case 'progress':
        return;
    }
  }

  /**
   * Loads the key's earlier versions, up to revision `until`. The watch is paused while they load, and then resumes
   * after that revision.
   */
  async #readEarlier(until: number, signal: AbortSignal): Promise<void> {
    const item = this.#item;
    const bytes = item ? item.version * (item.value.sizeBytes + limits.eventBytes) : 0;
    const isReplayed =
      bytes <= limits.replayBytesMax && (await this.#replay(until, signal).catch(ignoreCompacted));
    if (!isReplayed) await this.#stepBack('linearizable', signal).catch(ignoreCompacted);
    this.#publish('soon');
  }

  /**
   * Replays the key's history, including deletions. An incomplete replay is discarded: changes arrive oldest first, so
   * it would be missing the most recent versions.
   */
  async #replay(until: number, signal: AbortSignal): Promise<boolean> {
    const events: WatchEvent[] = [];
    let bytes = 0;
    for await (const message of this.#context.client.history(this.#range, { signal })) {
      if (message.type === 'start') continue;
      if (message.revision > until) break;
      for (const event of message.events) {
        events.push(event);
        bytes += limits.eventBytes + (event.type === 'set' ? event.item.value.length : 0);
      }
      if (bytes > limits.replayBytesMax) return false;
    }
    for (const event of events.slice(-limits.historyMax)) this.#remember(event);
    return true;
  }

  /** Reads previews of earlier versions one at a time, back to the key's creation. */
  async #stepBack(consistency: Consistency, signal: AbortSignal): Promise<void> {
    const options = {
      consistency,
      kept: true,
      authors: true,
      valueBytesMax: limits.versionBytes,
      signal,
    };
    let { revision = 0, createRevision = 0 } = this.#item ?? {};
    for (let step = 0; step < limits.stepsMax && revision > createRevision; step += 1) {
      const { entries } = await this.#context.client.range(this.#range, {
        ...options,
        revision: revision - 1,
      });
      const [item] = entries;
      if (item?.type !== 'item') return;
      this.#remember({ type: 'set', item, previous: undefined });
      revision = item.modRevision;
    }
  }

  #onEvent(event: WatchEvent): void {
    if (event.type === 'set') this.#setItem(event.item);
    else this.#item = undefined;
    this.#remember(event);
  }

  #setItem(item: Item): void {
    const { createRevision, modRevision, version, leaseId } = item;
    this.#item = {
      value: sealValue(item, limits.valueBytes),
      revision: modRevision,
      expiresAtMs: expiryOf(item),
      createRevision,
      version,
      leaseId,
    };
  }

  #remember(event: WatchEvent): void {
    const version = toKeyVersion(event);
    const others = this.#history.filter(({ revision }) => revision !== version.revision);
    this.#history = [version, ...others]
      .sort((a, b) => b.revision - a.revision)
      .slice(0, limits.historyMax);
  }

  #publish(when: 'now' | 'soon'): void {
    const staleSinceMs = this.#staleSinceMs;
    if (!this.#isConnected && staleSinceMs === undefined) return;
    const detail: KeyDetail = { key: this.#key, item: this.#item, history: this.#history };
    this.#context.updates.add(
      { type: 'keyDetail', value: detail, staleSinceMs, revision: this.#staleRevision },
      when,
    );
  }
}

function ignoreCompacted(error: unknown): undefined {
  if (!hasCode(error, 'COMPACTED')) throw error;
}

function toKeyVersion(event: WatchEvent): KeyVersion {
  if (event.type === 'delete') {
    const { revision, author } = event;
    return { revision, author, change: { type: deletionType(event) } };
  }
  const { modRevision: revision, author } = event.item;
  return {
    revision,
    author,
    change: { type: 'set', value: sealValue(event.item, limits.versionBytes) },
  };
}

import type { KeyRange, RangeEntry } from '../../client/kv-api.ts';
import type { KeyEntry, KeysPage, KeysQuery } from '../lists/keys.ts';
import { delimiter } from '../state/subscriptions.ts';
import { previewOf } from '../value-preview.ts';
import { failureOf, retryMs, type SourceContext } from './source-context.ts';

const limits = {
  /** The minimum time between two pages, however often the keys change. */
  pageMs: 250,
  /** The same while values are shown, because pages are large then. */
  valuesPageMs: 1000,
  countMs: 2000,
  /** The maximum of keys whose last change is remembered. */
  changedMax: 1000,
  previewBytes: 256,
} as const;

/**
 * Loads the visible page of the keys with one prefix, again after each change below the prefix.
 * Only the page is kept in memory, however many keys there are.
 */
export class KeysPane {
  readonly #context: SourceContext;
  readonly #prefix: string;
  #query: KeysQuery;
  readonly #changed = new Map<string, number>();
  #isDirty = true;
  #isCounted = false;
  #total: number | undefined;
  /** Ends the pause of the loop that reads pages. */
  #arrived: () => void = () => undefined;
  #failures = 0;

  constructor(context: SourceContext, query: KeysQuery) {
    this.#context = context;
    this.#query = query;
    this.#prefix = query.prefix;
  }

  /** Requests another page with the same prefix. */
  turnTo(query: KeysQuery): void {
    if (JSON.stringify(query) === JSON.stringify(this.#query)) return;
    this.#query = query;
    this.#touch();
  }

  async readPage(signal: AbortSignal): Promise<number> {
    const { client, updates } = this.#context;
    if (!this.#isDirty) await this.#whenDirty(signal);
    if (signal.aborted) return 0;
    this.#isDirty = false;
    const query = this.#query;
    try {
      const { entries, revision, more } = await client.range(rangeOf(query), {
        limit: 2 * query.rows,
        reverse: isBackward(query),
        keysOnly: query.values === 'hidden',
        ...(query.layout === 'tree' ? { delimiter } : {}),
        signal,
      });
      this.#failures = 0;
      // The user has moved on; the next page follows at once.
      if (query !== this.#query) return 0;
      updates.add({ type: 'keys', page: this.#pageOf({ entries, revision, more }) }, 'soon');
      return query.values === 'hidden' ? limits.pageMs : limits.valuesPageMs;
    } catch (error) {
      return this.#failed(error, signal);
    }
  }

  async countKeys(signal: AbortSignal): Promise<number> {
    if (this.#isCounted) return limits.countMs;
    this.#isCounted = true;
    try {
      const { count } = await this.#context.client.count({ prefix: this.#prefix }, { signal });
      if (count !== this.#total) {
        this.#total = count;
        this.#touch();
        // The page must be drawn with the new total, which does not change the number of keys.
        this.#isCounted = true;
      }
    } catch (error) {
      // readPage reports the same failure.
      this.#isCounted = false;
      if (!signal.aborted) failureOf(error, Date.now());
    }
    return limits.countMs;
  }

  /**
   * Notes which keys change. When the watch is denied or ends, each attempt reloads the page
   * instead.
   */
  async followChanges(signal: AbortSignal): Promise<number> {
    const { client, intervalMs } = this.#context;
    try {
      const range = { prefix: this.#prefix };
      for await (const message of client.watch(range, { keysOnly: true, signal })) {
        if (message.type === 'changes') {
          for (const event of message.events) {
            this.#noteChange(event.type === 'set' ? event.item.key : event.key);
          }
        }
        // The page must be read after the watch has begun, to have all earlier changes.
        this.#touch();
      }
    } catch (error) {
      if (!signal.aborted) failureOf(error, Date.now());
    }
    this.#touch();
    return intervalMs();
  }

  #touch(): void {
    this.#isDirty = true;
    this.#isCounted = false;
    this.#arrived();
  }

  #whenDirty(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        signal.removeEventListener('abort', end);
        resolve();
      };
      signal.addEventListener('abort', end, { once: true });
      this.#arrived = end;
    });
  }

  #noteChange(key: string): void {
    this.#changed.delete(key);
    this.#changed.set(key, Date.now());
    if (this.#changed.size <= limits.changedMax) return;
    const [oldest] = this.#changed.keys();
    if (oldest !== undefined) this.#changed.delete(oldest);
  }

  #pageOf(read: {
    readonly entries: readonly RangeEntry[];
    readonly revision: number;
    readonly more: boolean;
  }): KeysPage {
    const query = this.#query;
    const backward = isBackward(query);
    const ordered = backward ? read.entries.toReversed() : read.entries;
    return {
      query,
      entries: ordered.map((entry) => this.#entryOf(entry)),
      more: backward ? query.anchor.type === 'before' : read.more,
      earlier: backward ? read.more : query.anchor.type === 'from',
      revision: read.revision,
      total: this.#total,
    };
  }

  #entryOf(entry: RangeEntry): KeyEntry {
    if (entry.type === 'group') return { type: 'group', prefix: entry.prefix, keys: entry.keys };
    const { key, rawKey, value, modRevision, version, expiresAtMs, leaseId } = entry;
    return {
      type: 'key',
      // Keys that are not UTF-8 differ only in their bytes.
      key: rawKey ? `${key} (${Buffer.from(rawKey).toString('hex')})` : key,
      revision: modRevision,
      version,
      expiresAtMs,
      leaseId,
      value: this.#query.values === 'hidden' ? undefined : previewOf(value, limits.previewBytes),
      changedAtMs: this.#changed.get(key),
    };
  }

  #failed(error: unknown, signal: AbortSignal): number {
    if (signal.aborted) return 0;
    const failure = failureOf(error, Date.now());
    this.#isDirty = true;
    this.#context.updates.add({ type: 'failure', part: 'keys', failure }, 'soon');
    this.#failures += 1;
    return retryMs(failure, this.#failures);
  }
}

function isBackward({ anchor }: KeysQuery): boolean {
  return anchor.type === 'before' || anchor.type === 'last';
}

function rangeOf({ prefix, anchor }: KeysQuery): KeyRange {
  switch (anchor.type) {
    case 'first':
    case 'last':
      return { prefix };
    case 'from':
      return { prefix, start: anchor.key };
    case 'before':
      return { prefix, end: anchor.key };
  }
}

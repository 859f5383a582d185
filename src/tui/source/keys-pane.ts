import type { KeyRange, RangeEntry, RangeResult, WatchEvent } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { compilePattern, escapePattern } from '../../shared/key-pattern.ts';
import { previewOf } from '../../terminal/value-preview.ts';
import { type KeyEntry, type KeysPage, type KeysQuery, nameOf } from '../lists/keys.ts';
import { delimiter } from '../state/subscriptions.ts';
import { Polling } from './polling.ts';
import {
  expiryOf,
  failureOf,
  restMs,
  retryMs,
  type SourceContext,
  showFailure,
} from './source-context.ts';

const limits = {
  /** The minimum time between two pages, however often the keys change. */
  pageMs: 250,
  /** The same while values are shown, because pages are large then. */
  valuesPageMs: 1000,
  /** A lease is kept alive without a change of its keys, so their time to live is read anew. */
  leasedMs: 2000,
  /** Shows what new access rules allow. */
  idleMs: 60_000,
  /** The maximum of keys whose last change is remembered. */
  changedMax: 1000,
  previewBytes: 256,
  /** A search walks through all keys, which may take long on a busy server. */
  timeoutMs: 60_000,
  /** When a page takes longer, the pane says that what it shows is old. */
  lateMs: 5000,
} as const;

type Page = Pick<KeysPage, 'entries' | 'more' | 'earlier' | 'revision'>;

/**
 * Loads the visible page of the keys with one prefix, again after each change that concerns it.
 * Only the page is kept in memory, however many keys there are.
 */
export class KeysPane {
  readonly #context: SourceContext;
  readonly #changed = new Map<string, number>();
  #query: KeysQuery;
  #matches: (key: string) => boolean;
  /** The names on the page; undefined while it is being read. */
  #shown: ReadonlySet<string> | undefined;
  #total: number | undefined;
  #isCounted = false;
  #isOutdated = false;
  readonly #waiting = new Polling();
  /** Aborted when the user wants another page, or this one at once. */
  #turn = new AbortController();
  #failures = 0;
  /** Of the watch. Without it, the page is read again and again. */
  #isInTouch = true;

  constructor(context: SourceContext, query: KeysQuery) {
    this.#context = context;
    this.#query = query;
    this.#matches = matcherOf(query);
  }

  /** Requests another page with the same prefix. */
  turnTo(query: KeysQuery): void {
    if (JSON.stringify(query) === JSON.stringify(this.#query)) return;
    if (query.search !== this.#query.search) {
      this.#matches = matcherOf(query);
      this.#total = undefined;
      this.#isCounted = false;
    }
    this.#query = query;
    this.refresh();
  }

  /** Reads the page at once, without the rest that follows each reading. */
  refresh(): void {
    this.#turn.abort();
  }

  /** Reads the page, and waits until there is a reason to read it again. */
  async readPage(paneSignal: AbortSignal): Promise<number> {
    const isAwaited = this.#turn.signal.aborted || this.#total === undefined;
    this.#turn = new AbortController();
    const signal = AbortSignal.any([paneSignal, this.#turn.signal]);
    const startedMs = performance.now();
    try {
      const { entries } = await this.#show(isAwaited ? 'now' : 'soon', signal);
      this.#failures = 0;
      const leastMs = this.#query.values === 'hidden' ? limits.pageMs : limits.valuesPageMs;
      await this.#context.polling.pause(restMs(startedMs, leastMs), signal);
      const isLeased = entries.some((entry) => entry.type === 'key' && entry.leaseId !== 0);
      if (!this.#isOutdated && this.#isInTouch)
        await this.#waiting.pause(isLeased ? limits.leasedMs : limits.idleMs, signal);
    } catch (error) {
      if (signal.aborted) return 0;
      const failure = showFailure(this.#context, 'keys', error);
      this.#failures += 1;
      await this.#context.polling.pause(retryMs(failure, this.#failures), signal);
    }
    return 0;
  }

  /**
   * Notes which keys change. When the watch is denied or ends, each attempt reloads the page
   * instead.
   */
  async followChanges(signal: AbortSignal): Promise<number> {
    const { client, intervalMs } = this.#context;
    try {
      const range = { prefix: this.#query.prefix };
      const options = {
        keysOnly: true,
        signal,
        onOutOfTouch: (reason: unknown) => {
          showFailure(this.#context, 'keys', reason);
          this.#setInTouch(false);
        },
        onInTouch: () => this.#setInTouch(true),
      };
      this.#isInTouch = true;
      for await (const message of client.watch(range, options)) {
        // The page must be read after the watch has begun, to have all earlier changes.
        if (message.type === 'created') this.#outdate('count');
        if (message.type === 'changes') for (const event of message.events) this.#onEvent(event);
      }
    } catch (error) {
      if (!signal.aborted) failureOf(error, Date.now());
    }
    this.#outdate('count');
    return intervalMs();
  }

  #setInTouch(isInTouch: boolean): void {
    this.#isInTouch = isInTouch;
    this.#outdate('count');
    if (isInTouch) this.refresh();
  }

  #onEvent(event: WatchEvent): void {
    const key = event.type === 'set' ? event.item.key : event.key;
    if (!this.#matches(key)) return;
    this.#noteChange(key);
    if (event.type === 'delete' || event.item.version === 1) this.#outdate('count');
    else if (this.#shown?.has(key) ?? true) this.#outdate('page');
  }

  #outdate(what: 'page' | 'count'): void {
    this.#isOutdated = true;
    if (what === 'count') this.#isCounted = false;
    this.#waiting.wake();
  }

  /** Shows the page as soon as it is there, and again with the total, which may take longer. */
  async #show(when: 'now' | 'soon', signal: AbortSignal): Promise<Page> {
    const { client, updates } = this.#context;
    const query = this.#query;
    this.#isOutdated = false;
    this.#shown = undefined;
    const late = setTimeout(() => this.#showLate(), limits.lateMs);
    const page = await this.read(query, signal).finally(() => clearTimeout(late));
    signal.throwIfAborted();
    this.#shown = new Set(page.entries.map(nameOf));
    const isWhole = !page.more && !page.earlier;
    if (isWhole)
      this.#total = page.entries.reduce(
        (sum, one) => sum + (one.type === 'group' ? one.keys : 1),
        0,
      );
    updates.add({ type: 'keys', page: { ...page, query, total: this.#total } }, when);
    if (isWhole || this.#isCounted) return page;
    const { count } = await client.count(
      { prefix: query.prefix },
      { ...searchOf(query), timeoutMs: limits.timeoutMs, signal },
    );
    signal.throwIfAborted();
    this.#total = count;
    this.#isCounted = !this.#isOutdated;
    updates.add({ type: 'keys', page: { ...page, query, total: count } }, 'soon');
    return page;
  }

  /** A watch that is out of touch has named a cause already. */
  #showLate(): void {
    if (!this.#isInTouch) return;
    showFailure(this.#context, 'keys', new MokvError('UNAVAILABLE', 'still waiting for the keys'));
  }

  async read(query: KeysQuery, signal: AbortSignal): Promise<Page> {
    const { prefix, anchor, rows } = query;
    const side = (bound: KeyRange, reverse: boolean, limit: number): Promise<RangeResult> =>
      this.#context.client.range(
        { prefix, ...bound },
        {
          ...{ limit, reverse, signal, ...searchOf(query) },
          timeoutMs: limits.timeoutMs,
          keysOnly: query.values === 'hidden',
          delimiter: query.layout === 'tree' ? delimiter : undefined,
        },
      );
    const pageOf = (before: RangeResult | undefined, after: RangeResult | undefined): Page => ({
      entries: [...(before?.entries.toReversed() ?? []), ...(after?.entries ?? [])].map((entry) =>
        this.#entryOf(entry),
      ),
      earlier: before?.more ?? anchor.type === 'from',
      more: after?.more ?? anchor.type === 'before',
      revision: (after ?? before)?.revision ?? 0,
    });
    switch (anchor.type) {
      case 'first':
        return pageOf(undefined, await side({}, false, 2 * rows));
      case 'from':
        return pageOf(undefined, await side({ start: anchor.key }, false, 2 * rows));
      case 'around':
        return pageOf(
          await side({ end: anchor.key }, true, rows),
          await side({ start: anchor.key }, false, rows),
        );
      case 'before':
        return pageOf(await side({ end: anchor.key }, true, 2 * rows), undefined);
      case 'last':
        return pageOf(await side({}, true, 2 * rows), undefined);
    }
  }

  #noteChange(key: string): void {
    this.#changed.delete(key);
    this.#changed.set(key, Date.now());
    if (this.#changed.size <= limits.changedMax) return;
    const [oldest] = this.#changed.keys();
    if (oldest !== undefined) this.#changed.delete(oldest);
  }

  #entryOf(entry: RangeEntry): KeyEntry {
    if (entry.type === 'group') return { type: 'group', prefix: entry.prefix, keys: entry.keys };
    const { key, rawKey, value, modRevision, version, leaseId } = entry;
    return {
      type: 'key',
      // Keys that are not UTF-8 differ only in their bytes.
      key: rawKey ? `${key} (${Buffer.from(rawKey).toString('hex')})` : key,
      revision: modRevision,
      version,
      expiresAtMs: expiryOf(entry),
      leaseId,
      value: this.#query.values === 'hidden' ? undefined : previewOf(value, limits.previewBytes),
      changedAtMs: this.#changed.get(key),
    };
  }
}

/** A search finds its text anywhere in a key. Only `*` and `?` are special: brackets are common in keys. */
function searchOf({ search }: KeysQuery): { readonly match?: string; readonly ignoreCase?: true } {
  return search === ''
    ? {}
    : { match: `*${search.replace(/[^*?]+/g, escapePattern)}*`, ignoreCase: true };
}

function matcherOf(query: KeysQuery): (key: string) => boolean {
  const { match } = searchOf(query);
  return match === undefined ? () => true : compilePattern(match, { ignoreCase: true });
}

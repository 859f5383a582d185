import type { Item, WatchEvent, WatchMessage } from '../../client/kv-api.ts';
import { onAbort } from '../../shared/async/abort.ts';
import { MokvError } from '../../shared/errors.ts';
import { bufferOf } from '../../shared/keys/byte-string.ts';
import { compileContains, compilePattern } from '../../shared/keys/key-pattern.ts';
import { sum } from '../../shared/sum.ts';
import { steadyTimeMs } from '../../shared/time/steady-time.ts';
import { foldersOf, type KeysQuery, nameOf, parseSearch } from '../lists/keys.ts';
import { shownPage } from '../state/lists.ts';
import { consistencyOf } from '../state/staleness.ts';
import type { Page } from './page-cache.ts';
import { Polling } from './polling.ts';
import { readKeys, searchOptions } from './read-keys.ts';
import {
  afterFailure,
  cooldownMs,
  type SourceContext,
  showFailure,
  toFailure,
  waitForAclChange,
} from './source-context.ts';
import type { Urgency } from './update-buffer.ts';

const limits = {
  /** Refresh interval while the pane shows leased keys, because keep-alives extend their TTLs without a watch event. */
  leasedMs: 2000,
  /** Refresh interval for an unchanged page, to pick up permission changes. */
  idleMs: 60_000,
  /** Maximum number of keys and folders whose last change time is tracked. */
  changedMax: 2000,
  /**
   * Throttles the watch during write bursts. If `revisions` revisions arrive within `ms` milliseconds, the watch is
   * closed for the same duration and then catches up in one batch. At 100 writes per second, handling each write
   * separately costs 3% of a CPU core. Batching halves that cost.
   */
  burst: { revisions: 20, ms: 800 },
  /** If a page takes longer than this to load, the pane marks its data as stale. */
  lateMs: 5000,
} as const;

interface WatchPosition {
  readonly key: string;
  readonly revision: number;
}

/**
 * Loads the visible page of keys under a prefix, and reloads it after each relevant change. Only that page is kept in
 * memory, regardless of the key count.
 */
export class KeysPane {
  readonly #context: SourceContext;
  /**
   * Last change time of each key and folder. Outlives the pane, so that entering a highlighted folder shows which keys
   * changed.
   */
  readonly #changed: Map<string, number>;
  #query: KeysQuery;
  #matches: Matcher;
  /** The key and folder names in the loaded page. Undefined while the page is loading. */
  #shown: ReadonlySet<string> | undefined;
  #total: number | undefined;
  #isCounted = false;
  #isOutdated = false;
  readonly #waiting = new Polling();
  /** Aborted when the user requests another page or a refresh. */
  #reload = new AbortController();
  #failures = 0;
  /** Whether the watch is connected. While disconnected, the page is polled with stale reads. */
  #isConnected = true;
  /** The last change received before the watch was closed to throttle a burst. */
  #closedAt: WatchPosition | undefined;

  constructor(context: SourceContext, query: KeysQuery, changed: Map<string, number>) {
    this.#changed = changed;
    this.#context = context;
    this.#query = query;
    this.#matches = createMatcher(query);
  }

  /** Changes which page of keys is shown, or the search filter, and reloads. The prefix must stay the same. */
  setQuery(query: KeysQuery): void {
    if (JSON.stringify(query) === JSON.stringify(this.#query)) return;
    if (query.search !== this.#query.search) {
      this.#matches = createMatcher(query);
      this.#total = undefined;
      this.#isCounted = false;
    }
    this.#query = query;
    this.refresh();
  }

  /** Reloads the page immediately, skipping the cooldown between reads. */
  refresh(): void {
    this.#reload.abort();
  }

  /** Reads the page, then waits until it needs reloading. */
  async readPage(paneSignal: AbortSignal): Promise<number> {
    const isAwaited = this.#reload.signal.aborted || this.#total === undefined;
    this.#reload = new AbortController();
    const { signal } = this.#reload;
    using _ = onAbort(paneSignal, () => this.refresh());
    const startedMs = performance.now();
    try {
      const page = await this.#show(
        isAwaited ? 'now' : this.#isOutdated ? 'soon' : 'later',
        signal,
      );
      this.#failures = 0;
      await this.#coolDown(startedMs, signal);
      if (page.staleSinceMs === undefined) await this.#waitUntilOutdated(page, signal);
      else await this.#context.polling.pause(this.#context.intervalMs(), signal);
    } catch (error) {
      if (signal.aborted) return 0;
      this.#failures += 1;
      const waitMs = await afterFailure(
        this.#context,
        'keys',
        { error, failures: this.#failures },
        signal,
      );
      await this.#context.polling.pause(waitMs, signal);
    }
    return 0;
  }

  /** Tracks which keys change. If the watch is denied or closes, the page is polled instead. */
  async followChanges(signal: AbortSignal): Promise<number> {
    const { client, intervalMs } = this.#context;
    const last = this.#closedAt;
    this.#closedAt = undefined;
    try {
      const range = { prefix: this.#query.prefix };
      // During a value search, request values in watch events, so that the search, which scans all keys, is not rerun
      // for changes that cannot affect its results.
      const needsValues = parseSearch(this.#query.search).in === 'values';
      const options = {
        keysOnly: !needsValues,
        previous: needsValues,
        fromRevision: last && last.revision + 1,
        signal,
        onOutOfTouch: (reason: unknown) => {
          showFailure(this.#context, 'keys', reason);
          this.#setConnected(false);
        },
        onInTouch: () => this.#setConnected(true),
      };
      this.#isConnected = true;
      // A resumed watch does not signal when it has caught up, so fetch the store's current revision to compare
      // against. Counting a single key is a cheap way to get that revision.
      const present =
        last && (await client.count({ start: last.key, end: `${last.key}\0` }, { signal }));
      this.#closedAt = await this.#consumeChanges(client.watch(range, options), present?.revision);
      if (this.#closedAt !== undefined) return limits.burst.ms;
    } catch (error) {
      if (!signal.aborted && toFailure(error).type === 'denied')
        await waitForAclChange(this.#context, signal, () => this.#invalidate('count'));
    }
    this.#invalidate('count');
    return intervalMs();
  }

  /**
   * Processes watch messages. During a burst of writes, returns the last change processed, so that the caller can pause
   * the watch and resume from there. A resumed watch is not paused again until it has caught up to revision
   * `missedUntil`.
   */
  async #consumeChanges(
    messages: AsyncIterable<WatchMessage>,
    missedUntil = 0,
  ): Promise<WatchPosition | undefined> {
    let recent = { revisions: 0, endMs: 0 };
    for await (const message of messages) {
      // Reload the page once the watch is established, so that no earlier change is missed.
      if (message.type === 'created' && missedUntil === 0) this.#invalidate('count');
      if (message.type !== 'changes') continue;
      const { events, revision } = message;
      for (const event of events) this.#onEvent(event);
      const nowMs = performance.now();
      if (nowMs > recent.endMs) recent = { revisions: 0, endMs: nowMs + limits.burst.ms };
      recent.revisions += 1;
      if (recent.revisions >= limits.burst.revisions && revision >= missedUntil && events[0])
        return { key: keyOf(events[0]), revision };
    }
    return undefined;
  }

  #setConnected(isConnected: boolean): void {
    this.#isConnected = isConnected;
    this.#invalidate('count');
    this.refresh();
  }

  #onEvent(event: WatchEvent): void {
    const key = keyOf(event);
    const isHit = event.type === 'set' && this.#matches(key, event.item);
    const wasHit =
      (event.type === 'delete' || event.item.version > 1) && this.#matches(key, event.previous);
    if (!isHit && !wasHit) return;
    const names = [key, ...foldersOf(key)];
    for (const name of names) this.#noteChange(name);
    if (isHit !== wasHit) this.#invalidate('count');
    // A new value also changes the size of its folder.
    else if (names.some((name) => this.#shown?.has(name) ?? true)) this.#invalidate('page');
  }

  #coolDown(startedMs: number, signal: AbortSignal): Promise<void> {
    const { polling, updates } = this.#context;
    return polling.pause(cooldownMs(startedMs, updates.gapMs('keys')), signal);
  }

  /** Waits until the page of keys needs reloading. */
  async #waitUntilOutdated(page: Page, signal: AbortSignal): Promise<void> {
    const isLeased = page.entries.some((entry) => entry.type === 'key' && entry.leaseId !== 0);
    const endMs = performance.now() + (isLeased ? limits.leasedMs : limits.idleMs);
    while (!this.#isOutdated && !signal.aborted && performance.now() < endMs)
      await this.#waiting.pause(endMs - performance.now(), signal);
  }

  #invalidate(what: 'page' | 'count'): void {
    this.#isOutdated = true;
    if (what === 'count') this.#isCounted = false;
    this.#waiting.wake();
  }

  /** Publishes the page as soon as it loads, and again when the slower total count arrives. */
  async #show(when: Urgency, signal: AbortSignal): Promise<Page> {
    const { client, pages, getState } = this.#context;
    const query = this.#query;
    const consistency = this.#isConnected ? consistencyOf(getState()) : 'stale';
    const known = consistency === 'stale' && !shownPage(getState()) && pages.get(query);
    if (known) this.#publish(known, 'soon');
    this.#isOutdated = false;
    this.#shown = undefined;
    const late = setTimeout(() => this.#showLate(), limits.lateMs);
    const read = await readKeys(client, { ...query, consistency }, signal).finally(() =>
      clearTimeout(late),
    );
    signal.throwIfAborted();
    const page = pages.keepNewest(query, read);
    this.#shown = new Set(page.entries.map(nameOf));
    const isComplete = !page.more && !page.earlier;
    if (isComplete) this.#total = sum(page.entries, (one) => (one.type === 'group' ? one.keys : 1));
    this.#publish(page, when);
    if (isComplete || this.#isCounted || page !== read) return page;
    const { count } = await client.count(
      { prefix: query.prefix },
      { ...searchOptions(query), consistency, signal },
    );
    signal.throwIfAborted();
    this.#total = count;
    this.#isCounted = !this.#isOutdated;
    this.#publish(page, when === 'now' ? 'soon' : 'later');
    return page;
  }

  #publish({ staleSinceMs, revision, wasCurrent, ...page }: Page, when: Urgency): void {
    const entries = page.entries.map((entry) => ({
      ...entry,
      changedAtMs: this.#changed.get(nameOf(entry)),
    }));
    const shown = { ...page, entries, query: this.#query, total: this.#total };
    this.#context.updates.add(
      { type: 'keys', value: shown, staleSinceMs, revision, wasCurrent },
      when,
    );
  }

  /** Reports a slow read, unless a disconnected watch has already reported an error. */
  #showLate(): void {
    if (!this.#isConnected) return;
    showFailure(this.#context, 'keys', new MokvError('UNAVAILABLE', 'still loading keys'));
  }

  #noteChange(key: string): void {
    this.#changed.delete(key);
    this.#changed.set(key, steadyTimeMs());
    if (this.#changed.size <= limits.changedMax) return;
    const [oldest] = this.#changed.keys();
    if (oldest !== undefined) this.#changed.delete(oldest);
  }
}

function keyOf(event: WatchEvent): string {
  return event.type === 'set' ? event.item.key : event.key;
}

/** Tests whether a key matches the search. An unknown value is treated as a possible match. */
type Matcher = (key: string, item: Item | undefined) => boolean;

function createMatcher(query: KeysQuery): Matcher {
  const { match = '*', valueContains, ignoreCase } = searchOptions(query);
  if (valueContains === undefined) return compilePattern(match, { ignoreCase });
  const contains = compileContains(valueContains, { ignoreCase });
  return (_key, item) => item === undefined || contains(bufferOf(item.value).toString());
}

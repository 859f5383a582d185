import { addAbortListener } from 'node:events';
import type { Item, WatchEvent, WatchMessage } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { bufferOf } from '../../shared/keys/byte-string.ts';
import { compileContains, compilePattern } from '../../shared/keys/key-pattern.ts';
import { foldersOf, type KeysQuery, nameOf, searchOf } from '../lists/keys.ts';
import { shownPage } from '../state/lists.ts';
import { consistencyOf } from '../state/staleness.ts';
import type { Page } from './known-pages.ts';
import { Polling } from './polling.ts';
import { readKeys, searchOptions } from './read-keys.ts';
import {
  afterFailure,
  failureOf,
  restMs,
  type SourceContext,
  showFailure,
  untilRulesChange,
} from './source-context.ts';
import type { Urgency } from './update-buffer.ts';

const limits = {
  /** A lease is kept alive without a change of its keys, so their time to live is read anew. */
  leasedMs: 2000,
  /** How often a page without changes is read again, to show what new access rules allow. */
  idleMs: 60_000,
  /** The maximum of keys and folders whose last change is remembered. */
  changedMax: 2000,
  /**
   * A watch that brings so many revisions in this time is closed for as long, and then gets what it missed at once.
   * To be woken for each of 100 writes a second takes 3 % of a core, and this takes half.
   */
  flood: { revisions: 20, ms: 800 },
  /** When a page takes longer, the pane says that what it shows is old. */
  lateMs: 5000,
} as const;

interface Seen {
  readonly key: string;
  readonly revision: number;
}

/**
 * Loads the visible page of the keys with one prefix, again after each change that concerns it.
 * Only the page is kept in memory, however many keys there are.
 */
export class KeysPane {
  readonly #context: SourceContext;
  /** When keys and folders last changed. It outlives the pane, so that a folder that is lit shows why. */
  readonly #changed: Map<string, number>;
  #query: KeysQuery;
  #matches: Matcher;
  /** The names on the page; undefined while it is being read. */
  #shown: ReadonlySet<string> | undefined;
  #total: number | undefined;
  #isCounted = false;
  #isOutdated = false;
  /** A key has changed in a folder of the page, which is the same otherwise. */
  #isLit = false;
  readonly #waiting = new Polling();
  /** Aborted when the user wants another page, or this one at once. */
  #turn = new AbortController();
  #failures = 0;
  /** Whether the watch is in touch. While it is not, the page is polled with stale reads. */
  #isInTouch = true;
  /** The last change before the watch was closed for a flood. */
  #closedAt: Seen | undefined;

  constructor(context: SourceContext, query: KeysQuery, changed: Map<string, number>) {
    this.#changed = changed;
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
    const { signal } = this.#turn;
    // With `AbortSignal.any`, the pane's signal would keep something of every reading.
    using _ = addAbortListener(paneSignal, () => this.refresh());
    const startedMs = performance.now();
    try {
      const page = await this.#show(
        isAwaited ? 'now' : this.#isOutdated ? 'soon' : 'later',
        signal,
      );
      this.#failures = 0;
      await this.#rest(startedMs, signal);
      if (page.staleSinceMs === undefined) await this.#keep(page, signal);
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

  /**
   * Notes which keys change. When the watch is denied or ends, the page is read at each interval
   * instead.
   */
  async followChanges(signal: AbortSignal): Promise<number> {
    const { client, intervalMs } = this.#context;
    const last = this.#closedAt;
    this.#closedAt = undefined;
    try {
      const range = { prefix: this.#query.prefix };
      // With the values, a change that does not concern a search in them costs no walk through all keys.
      const needsValues = searchOf(this.#query.search).in === 'values';
      const options = {
        keysOnly: !needsValues,
        previous: needsValues,
        fromRevision: last && last.revision + 1,
        signal,
        onOutOfTouch: (reason: unknown) => {
          showFailure(this.#context, 'keys', reason);
          this.#setInTouch(false);
        },
        onInTouch: () => this.#setInTouch(true),
      };
      this.#isInTouch = true;
      // A watch does not say when it has caught up. Counting one key is a cheap way to the present revision.
      const present =
        last && (await client.count({ start: last.key, end: `${last.key}\0` }, { signal }));
      this.#closedAt = await this.#takeChanges(client.watch(range, options), present?.revision);
      if (this.#closedAt !== undefined) return limits.flood.ms;
    } catch (error) {
      if (!signal.aborted && failureOf(error).type === 'denied')
        await untilRulesChange(this.#context, signal, () => this.#outdate('count'));
    }
    this.#outdate('count');
    return intervalMs();
  }

  /** Ends at a flood, but not before it has all that was missed. */
  async #takeChanges(
    messages: AsyncIterable<WatchMessage>,
    missedUntil = 0,
  ): Promise<Seen | undefined> {
    let recent = { revisions: 0, endMs: 0 };
    for await (const message of messages) {
      // The page must be read after the watch has begun, to have all earlier changes.
      if (message.type === 'created' && missedUntil === 0) this.#outdate('count');
      if (message.type !== 'changes') continue;
      const { events, revision } = message;
      for (const event of events) this.#onEvent(event);
      const nowMs = performance.now();
      if (nowMs > recent.endMs) recent = { revisions: 0, endMs: nowMs + limits.flood.ms };
      recent.revisions += 1;
      if (recent.revisions >= limits.flood.revisions && revision >= missedUntil && events[0])
        return { key: keyOf(events[0]), revision };
    }
    return undefined;
  }

  #setInTouch(isInTouch: boolean): void {
    this.#isInTouch = isInTouch;
    this.#outdate('count');
    this.refresh();
  }

  #onEvent(event: WatchEvent): void {
    const key = keyOf(event);
    const isHit = event.type === 'set' && this.#matches(key, event.item);
    const wasHit =
      (event.type === 'delete' || event.item.version > 1) && this.#matches(key, event.previous);
    if (!isHit && !wasHit) return;
    const folders = foldersOf(key);
    for (const name of [key, ...folders]) this.#noteChange(name);
    if (isHit !== wasHit) this.#outdate('count');
    else if (this.#shown?.has(key) ?? true) this.#outdate('page');
    else if (folders.some((folder) => this.#shown?.has(folder))) {
      this.#isLit = true;
      this.#waiting.wake();
    }
  }

  #rest(startedMs: number, signal: AbortSignal): Promise<void> {
    const { polling, updates } = this.#context;
    return polling.pause(restMs(startedMs, updates.gapMs('keys')), signal);
  }

  /** Lights the folders of a page, until it must be read again. */
  async #keep(page: Page, signal: AbortSignal): Promise<void> {
    const isLeased = page.entries.some((entry) => entry.type === 'key' && entry.leaseId !== 0);
    const endMs = performance.now() + (isLeased ? limits.leasedMs : limits.idleMs);
    while (!this.#isOutdated && !signal.aborted && performance.now() < endMs) {
      if (this.#isLit) {
        this.#publish(page, 'soon');
        await this.#rest(performance.now(), signal);
      } else await this.#waiting.pause(endMs - performance.now(), signal);
    }
  }

  #outdate(what: 'page' | 'count'): void {
    this.#isOutdated = true;
    if (what === 'count') this.#isCounted = false;
    this.#waiting.wake();
  }

  /** Shows the page as soon as it is there, and again with the total, which may take longer. */
  async #show(when: Urgency, signal: AbortSignal): Promise<Page> {
    const { client, pages, stateOf } = this.#context;
    const query = this.#query;
    const consistency = this.#isInTouch ? consistencyOf(stateOf()) : 'stale';
    const known = consistency === 'stale' && !shownPage(stateOf()) && pages.recall(query);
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
    const isWhole = !page.more && !page.earlier;
    if (isWhole)
      this.#total = page.entries.reduce(
        (sum, one) => sum + (one.type === 'group' ? one.keys : 1),
        0,
      );
    this.#publish(page, when);
    if (isWhole || this.#isCounted || page !== read) return page;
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
    this.#isLit = false;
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

  /** A watch that is out of touch has named a cause already. */
  #showLate(): void {
    if (!this.#isInTouch) return;
    showFailure(this.#context, 'keys', new MokvError('UNAVAILABLE', 'still waiting for the keys'));
  }

  #noteChange(key: string): void {
    this.#changed.delete(key);
    this.#changed.set(key, Date.now());
    if (this.#changed.size <= limits.changedMax) return;
    const [oldest] = this.#changed.keys();
    if (oldest !== undefined) this.#changed.delete(oldest);
  }
}

function keyOf(event: WatchEvent): string {
  return event.type === 'set' ? event.item.key : event.key;
}

/** Whether the search finds a key. One whose value is not known may be found. */
type Matcher = (key: string, item: Item | undefined) => boolean;

function matcherOf(query: KeysQuery): Matcher {
  const { match = '*', valueContains, ignoreCase } = searchOptions(query);
  if (valueContains === undefined) return compilePattern(match, { ignoreCase });
  const contains = compileContains(valueContains, { ignoreCase });
  return (_key, item) => item === undefined || contains(bufferOf(item.value).toString());
}

import { setTimeout as delay } from 'node:timers/promises';
import { mokv } from '../../api/gen/messages.js';
import { keysService } from '../../api/services.ts';
import { LinkedAbortController } from '../../shared/async/abort.ts';
import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import type { Item, KeyRange, WatchEvent, WatchMessage, WatchOptions } from '../kv-api.ts';
import { canResume } from '../routing/call-errors.ts';
import { callKinds } from '../routing/call-kinds.ts';
import type { RoutedCalls } from '../routing/routed-calls.ts';
import { toItem, toWatchEvent, watchRequest } from './kv-messages.ts';
import { readAll, readRange } from './read-range.ts';
import { ReconnectScheduler, WatchReconnector } from './watch-reconnect.ts';

const limits = {
  /** The pause after a failed check for a rollback. */
  rollbackCheckMs: 1000,
  initialItemsMax: 256,
  /** Idle timeout for fetching the remaining initial items, after which the read is retried. */
  initialIdleTimeoutMs: 5000,
} as const;

const { Kind } = mokv.v1.WatchResponse;

type Watch = AsyncGenerator<WatchMessage, void, void>;
type OwnOptions = WatchOptions & { readonly signal: AbortSignal };

/** Manages a client's watches. */
export class Watches {
  readonly #calls: RoutedCalls;
  readonly #scheduler = new ReconnectScheduler();
  #rollbackCheck: Promise<unknown> | undefined;

  constructor(calls: RoutedCalls) {
    this.#calls = calls;
  }

  /**
   * Yields every change in a range, with no gaps or duplicates. If the server fails or falls behind, resumes on another
   * server after the last delivered revision. An interrupted initial listing resumes at its original revision.
   * Throws COMPACTED if the cluster was rolled back.
   */
  async *watch(range: KeyRange, given: OwnOptions): Watch {
    const { rolledBack } = this.#calls.rollbacks.seen;
    using either = new LinkedAbortController(given.signal, rolledBack);
    // Ends the check for a rollback, also if the watch fails.
    using _ = { [Symbol.dispose]: () => either.abort() };
    const options = { ...given, signal: either.signal };
    const position = new WatchPosition(options);
    using reconnector = new WatchReconnector(this.#scheduler, this.#calls.state, options);
    for (;;) {
      try {
        yield* this.#watchOnce(range, options, { position, reconnector });
      } catch (error) {
        if (rolledBack.aborted && !given.signal.aborted) throw lostHistoryError(rolledBack.reason);
        if (!(error instanceof MokvError && canRetryWatch(error, position))) throw error;
        position.interrupted();
        await reconnector.failed(error);
      }
    }
  }

  /** Wakes the watches that are waiting to reconnect, so that they notice the client has closed. */
  close(): void {
    this.#scheduler.releaseAll();
  }

  /** Streams from a single server. Never completes normally, and throws when the stream ends. */
  async *#watchOnce(
    range: KeyRange,
    options: OwnOptions,
    {
      position,
      reconnector,
    }: { readonly position: WatchPosition; readonly reconnector: WatchReconnector },
  ): Watch {
    for await (const message of readRemainingInitial(this.#calls, range, options, position)) {
      reconnector.onProgress();
      yield message;
    }
    const request = watchRequest(range, options, position.from);
    const call = { perfDeadline: Number.POSITIVE_INFINITY, signal: options.signal };
    const messages = this.#calls.stream(keysService.watch, request, callKinds.watch, call);
    let hasMessages = false;
    for await (const message of messages) {
      hasMessages = true;
      if (message.kind === Kind.CREATED && !message.behind) {
        if (reconnector.hasFailed) void this.#checkForRollback(range, options.signal);
        reconnector.onConnected();
      }
      yield* position.handleMessage(message);
    }
    throw new MokvError(hasMessages ? 'UNAVAILABLE' : 'INTERNAL', 'the server closed the watch');
  }

  /**
   * A server that was rolled back accepts a resumed watch, and skips all changes up to its revision. A linearizable
   * read reveals that, so the watches that reconnect together share one. Each repeats it until it succeeds.
   */
  async #checkForRollback(range: KeyRange, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.#rollbackCheck ??= orFailure(
        readRange(this.#calls, range, { limit: 1, keysOnly: true }),
      ).finally(() => {
        this.#rollbackCheck = undefined;
      });
      const result = await this.#rollbackCheck;
      if (!(result instanceof MokvError && isTemporary(result))) return;
      await delay(limits.rollbackCheckMs, undefined, { signal, ref: false }).catch(() => undefined);
    }
  }
}

function isTemporary(error: MokvError): boolean {
  return canResume(error) || ['DEADLINE_EXCEEDED', 'RESOURCE_EXHAUSTED'].includes(error.code);
}

function lostHistoryError({ message, metadata }: MokvError): MokvError {
  return new MokvError('COMPACTED', message, {
    hint: 'changes that the watch reported may be gone; read the current state, and watch again from there',
    metadata,
  });
}

/**
 * Whether a watch should reconnect after this error. RESOURCE_EXHAUSTED is fatal for a new watch, but an established
 * watch retries, because it may be failing over while the remaining servers are at capacity.
 */
function canRetryWatch(error: MokvError, { isCreated }: WatchPosition): boolean {
  const { code } = error;
  return (
    canResume(error) || code === 'DEADLINE_EXCEEDED' || (code === 'RESOURCE_EXHAUSTED' && isCreated)
  );
}

interface InitialPosition {
  readonly revision: number;
  /** The last valid UTF-8 key delivered, used as the resume point. */
  readonly lastKey: string;
  /** The last key delivered, if it is not valid UTF-8. */
  readonly lastRawKey: Uint8Array | undefined;
}

/** Tracks what a watch has delivered, so that it can resume on another server. */
class WatchPosition {
  /** The next revision to watch, or undefined until the server reports the starting revision. */
  #next: number | undefined;
  #isCreated = false;
  #initial: InitialPosition | undefined;
  /** Events buffered because the next message may contain more from the same revision. */
  #buffered: WatchEvent[] = [];
  #bufferedRevision = 0;
  readonly #isInitialWanted: boolean;

  constructor({ fromRevision, initial = false }: WatchOptions) {
    this.#next = fromRevision;
    this.#isInitialWanted = initial;
  }

  get from(): { fromRevision: number } | { initial: true } | undefined {
    if (this.#next !== undefined) return { fromRevision: this.#next };
    return this.#isInitialWanted ? { initial: true } : undefined;
  }

  get isCreated(): boolean {
    return this.#isCreated;
  }

  /** Progress through the initial items, or undefined outside that phase. */
  get initial(): InitialPosition | undefined {
    return this.#initial;
  }

  *handleMessage(message: mokv.v1.WatchResponse): Generator<WatchMessage, void, void> {
    const { kind, revision } = message;
    switch (kind) {
      case Kind.CREATED:
        if (this.#next === undefined && !this.#isInitialWanted) this.#next = revision + 1;
        if (this.#isCreated) return;
        this.#isCreated = true;
        yield { type: 'created', revision };
        return;
      case Kind.INITIAL:
        yield this.handleInitial(
          revision,
          message.events.map(({ item }) => toItem(item ?? {})),
        );
        return;
      case Kind.INITIAL_END:
        yield this.endInitial(revision);
        return;
      case Kind.CHANGES:
        yield* this.#handleChanges(message);
        return;
      case Kind.PROGRESS:
        this.#next = Math.max(this.#next ?? 0, revision + 1);
        yield { type: 'progress', revision };
        return;
    }
  }

  handleInitial(revision: number, items: readonly Item[]): WatchMessage {
    const lastKey = items.findLast(({ rawKey }) => !rawKey)?.key ?? this.#initial?.lastKey ?? '';
    const lastRawKey = items.length > 0 ? items.at(-1)?.rawKey : this.#initial?.lastRawKey;
    this.#initial = { revision, lastKey, lastRawKey };
    return { type: 'initial', revision, items };
  }

  endInitial(revision: number): WatchMessage {
    this.#initial = undefined;
    this.#next = revision + 1;
    return { type: 'initialEnd', revision };
  }

  /** Discards buffered events, because the next server resends their whole revision. */
  interrupted(): void {
    this.#buffered = [];
  }

  *#handleChanges({
    events,
    revision,
    partial,
  }: mokv.v1.WatchResponse): Generator<WatchMessage, void, void> {
    for (const event of events) {
      const at = event.item?.modRevision ?? 0;
      if (this.#next !== undefined && at < this.#next) continue;
      if (at !== this.#bufferedRevision) yield* this.#flush();
      this.#bufferedRevision = at;
      this.#buffered.push(toWatchEvent(event));
    }
    if (partial) return;
    yield* this.#flush();
    this.#next = Math.max(this.#next ?? 0, revision + 1);
  }

  *#flush(): Generator<WatchMessage, void, void> {
    if (this.#buffered.length === 0) return;
    const events = this.#buffered;
    const revision = this.#bufferedRevision;
    this.#buffered = [];
    this.#next = revision + 1;
    yield { type: 'changes', revision, events };
  }
}

/** Reads the initial items that were not delivered before the server failed. */
async function* readRemainingInitial(
  calls: RoutedCalls,
  range: KeyRange,
  { keysOnly, signal }: WatchOptions,
  position: WatchPosition,
): AsyncGenerator<WatchMessage, void, void> {
  const { initial } = position;
  if (initial === undefined) return;
  const { revision, lastKey, lastRawKey } = initial;
  const start = lastKey === '' ? {} : { start: `${lastKey}\0` };
  const read = {
    revision,
    keysOnly,
    authors: true,
    signal,
    patienceMs: limits.initialIdleTimeoutMs,
  };
  const rest = readAll(calls, { ...range, ...start }, read);
  let items: Item[] = [];
  for await (const entry of rest) {
    if (entry.type !== 'item') continue;
    if (lastRawKey && entry.rawKey && Buffer.compare(entry.rawKey, lastRawKey) <= 0) continue;
    const { type: _, ...item } = entry;
    items.push(item);
    if (items.length < limits.initialItemsMax) continue;
    yield position.handleInitial(revision, items);
    items = [];
  }
  if (items.length > 0) yield position.handleInitial(revision, items);
  yield position.endInitial(revision);
}

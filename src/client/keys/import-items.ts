import { setImmediate } from 'node:timers/promises';
import type { mokv } from '../../api/gen/messages.js';
import { keysService } from '../../api/services.ts';
import { LinkedAbortController, race } from '../../shared/async/abort.ts';
import { partialImportError, withKeysWritten } from '../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../shared/errors.ts';
import { knownFields, mustBe } from '../../shared/formats/check-fields.ts';
import { checkKey, isDuration, isValueType, toValueBytes } from '../check-arguments.ts';
import {
  deadlineOf,
  streamTimeoutMs,
  timerMsMax,
  withIdleTimeout,
  withSharedDeadline,
} from '../connection/call-limits.ts';
import { cancelledError, deadlineError } from '../connection/call-status.ts';
import type { Bytes, CallOptions, ImportedItem, ImportOptions, ImportResult } from '../kv-api.ts';
import { toCallError } from '../routing/call-errors.ts';
import { callKinds } from '../routing/call-kinds.ts';
import type { RoutedCalls } from '../routing/routed-calls.ts';
import { setRequest } from './kv-messages.ts';

const limits = {
  /**
   * Size limits for one part (batch) of an import. Each part is sent as one call and kept in memory until the server
   * acknowledges all of it. The server writes it in several overlapping batches.
   */
  partItemsMax: 4096,
  partBytesMax: 512 * 1024,
} as const;

/** The key and the value are checked separately. Naming them here saves testing each for a misspelled field. */
const checkedLater = (): undefined => undefined;
const itemFields = {
  key: checkedLater,
  value: checkedLater,
  ttlMs: isDuration,
  valueType: isValueType,
};

type Item = ImportedItem<Bytes>;

/** An asynchronous source may yield arrays of items, which saves an `await` for each. */
export type ImportSource = AsyncIterable<Item | readonly Item[]> | Iterable<Item>;

type Part = mokv.v1.IImportedItem[];

/**
 * Streams items to the leader in parts, each routed as a separate call. Not atomic: if a part fails, keys already
 * written remain, and the import rejects with OUTCOME_UNKNOWN or the server's error.
 */
export async function importItems(
  calls: RoutedCalls,
  items: ImportSource,
  {
    ifAbsent = false,
    dryRun = false,
    note,
    changeset,
    onProgress,
    ...options
  }: ImportOptions & CallOptions,
): Promise<ImportResult> {
  if (!isIterable(items)) throw mustBe('items', 'an iterable or async iterable', items);
  // A deadline covers the whole import, while the idle timeout applies to each part.
  const patienceMs = deadlineOf(options) === undefined ? streamTimeoutMs : undefined;
  const call = withSharedDeadline({ ...options, patienceMs: options.patienceMs ?? patienceMs });
  const kind = dryRun ? callKinds.leaderQuery : callKinds.import;
  const result = { written: 0, skipped: 0, revision: 0 };
  const finished = new AbortController();
  // A dry run writes nothing, so the server cannot tell that a key was in an earlier part.
  const seen = dryRun && ifAbsent ? new Set<string>() : undefined;
  const isRepeated = (key: string): boolean => {
    if (seen === undefined || seen.size < seen.add(key).size) return false;
    result.skipped += 1;
    return true;
  };
  const parts = splitIntoParts(items, isRepeated, finished.signal);
  const fields = { ifAbsent, dryRun, note: note ?? null, changeset: changeset ?? null };
  /**
   * Sends one batch of items. If the server loses leadership partway through, it reports how many items it processed,
   * and this function resends the rest.
   */
  const send = async (part: Part, onSent: () => unknown): Promise<void> => {
    const request = async function* () {
      yield { ...fields, items: part, resumable: true };
      onSent();
    };
    const { written, skipped, revision } = await calls.run(
      keysService.import,
      kind,
      call,
      (connection, attempt) =>
        connection.upload(keysService.import, request(), withIdleTimeout(attempt, call)),
    );
    result.written += written;
    result.skipped += skipped;
    result.revision = Math.max(result.revision, revision);
    const rest = part.slice(written + skipped);
    if (rest.length > 0 && rest.length < part.length) await send(rest, onSent);
  };
  try {
    for (let part = suppressUnhandled(parts.next()); ;) {
      let next: typeof part | undefined;
      // Prefetch the next batch while the server processes the current one. Prefetching starts only after the current
      // batch is sent, to avoid delaying the send.
      const readNext = () => (next ??= suppressUnhandled(setImmediate().then(() => parts.next())));
      // Read the whole batch from the input before starting the RPC. Otherwise slow input could leave the RPC idle, in
      // which case it would delay a server's shutdown and then fail.
      const { value, done } = await withinLimits(calls, call, part);
      await send(value, readNext);
      onProgress?.({ sent: result.written + result.skipped });
      if (done) return result;
      part = readNext();
    }
  } catch (error) {
    const failure = toCallError(error, kind.errorOf);
    throw dryRun ? failure : withProgress(failure, result.written);
  } finally {
    finished.abort();
    // Don't await this: the input iterator only closes after yielding its next item, which may never arrive.
    parts.return([]).catch(() => undefined);
  }
}

/** Awaits `result`, but rejects if the deadline passes, the signal aborts or the client closes first. */
async function withinLimits<Result>(
  calls: RoutedCalls,
  call: CallOptions,
  result: Promise<Result>,
): Promise<Result> {
  const perfDeadline = deadlineOf(call) ?? Number.POSITIVE_INFINITY;
  using waiting = new LinkedAbortController(call.signal);
  const expire = async (): Promise<never> => {
    while (performance.now() < perfDeadline) {
      const ms = Math.min(perfDeadline - performance.now(), timerMsMax);
      await calls.pause(ms, waiting.signal).catch(() => Promise.reject(cancelledError));
    }
    throw deadlineError();
  };
  if (call.signal?.aborted) throw new MokvError('CANCELLED', 'interrupted');
  try {
    return await race(result, expire());
  } finally {
    waiting.abort();
  }
}

/**
 * Marks a prefetch promise as handled, to prevent an unhandled rejection. Its error is still thrown if it is awaited
 * later.
 */
function suppressUnhandled<Result>(promise: Promise<Result>): Promise<Result> {
  promise.catch(() => undefined);
  return promise;
}

/** Groups items into parts. The last part, which may be empty, is returned instead of yielded. */
async function* splitIntoParts(
  source: ImportSource,
  isRepeated: (key: string) => boolean,
  finished: AbortSignal,
): AsyncGenerator<Part, Part, void> {
  const part: Part = [];
  let bytes = 0;
  const takePart = (): Part => {
    bytes = 0;
    return part.splice(0);
  };
  function* fill(items: Iterable<Item>): Generator<Part, void, void> {
    for (const item of items) {
      const options = knownFields('an item', item, itemFields);
      const { key } = item;
      checkKey(key);
      const value = toValueBytes(item.value);
      if (isRepeated(key)) continue;
      const size = Buffer.byteLength(key) + value.byteLength;
      // A part with a large item in it could exceed a proxy's limit, although the item alone does not.
      if (part.length > 0 && size > limits.partBytesMax / 2) yield takePart();
      part.push(setRequest(key, value, options));
      bytes += size;
      if (part.length >= limits.partItemsMax || bytes >= limits.partBytesMax) yield takePart();
    }
  }
  for await (const some of Symbol.asyncIterator in Object(source) ? source : [source]) {
    if (finished.aborted) break;
    yield* fill((isIterable(some) ? some : [some]) as Iterable<Item>);
  }
  return part;
}

function isIterable(items: object): boolean {
  return Symbol.asyncIterator in Object(items) || Symbol.iterator in Object(items);
}

function withProgress(failure: unknown, written: number): unknown {
  const error = partialImportError(failure, written);
  // Without the server's count for the last batch, the total is unknown.
  const isCounted = error instanceof MokvError && error.metadata.written !== undefined;
  return isCounted ? withKeysWritten(error, written) : error;
}

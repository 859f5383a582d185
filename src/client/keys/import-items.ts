import { setImmediate } from 'node:timers/promises';
import type { mokv } from '../../api/gen/messages.js';
import { keysService } from '../../api/services.ts';
import { afterWrites } from '../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../shared/errors.ts';
import { knownFields, mustBe } from '../../shared/formats/check-fields.ts';
import { bytesOf, checkKey, isDuration, wireNumber } from '../check-arguments.ts';
import {
  deadlineOf,
  streamTimeoutMs,
  timerMsMax,
  whileProgressing,
  withOneDeadline,
} from '../connection/call-limits.ts';
import { cancelledCall, lateCall } from '../connection/call-status.ts';
import type { Bytes, CallOptions, ImportedItem, ImportOptions, ImportResult } from '../kv-api.ts';
import { errorOfCall } from '../routing/call-errors.ts';
import { callKinds } from '../routing/call-kinds.ts';
import type { RoutedCalls } from '../routing/routed-calls.ts';

const limits = {
  /** A part is one call, and stays in memory until the server has confirmed all of it. */
  partItemsMax: 1024,
  partBytesMax: 512 * 1024,
} as const;

const optionalFields = { ttlMs: isDuration };

type Items = AsyncIterable<ImportedItem<Bytes>> | Iterable<ImportedItem<Bytes>>;

type Part = mokv.v1.IImportedItem[];

/**
 * Sets keys as they come, in parts of which each is a call that finds the leader. When one fails, the keys that were
 * set stay; it ends with OUTCOME_UNKNOWN or with the error that the server gives.
 */
export async function importItems(
  calls: RoutedCalls,
  items: Items,
  {
    ifAbsent = false,
    dryRun = false,
    note,
    changeset,
    onProgress,
    ...options
  }: ImportOptions & CallOptions,
): Promise<ImportResult> {
  if (!isIterable(items)) throw mustBe('items', 'a list, or something else to loop over', items);
  // A deadline is for all parts together, and patience for each.
  const call =
    options.patienceMs === undefined
      ? calls.limitsOf(options, streamTimeoutMs)
      : withOneDeadline(options);
  const kind = dryRun ? callKinds.leaderQuery : callKinds.import;
  const result = { written: 0, skipped: 0, revision: 0 };
  const over = new AbortController();
  const parts = partsOf(
    dryRun && ifAbsent ? withoutRepeatedKeys(items, result) : items,
    over.signal,
  );
  const fields = { ifAbsent, dryRun, note: note ?? null, changeset: changeset ?? null };
  /** A server that loses leadership responds early, with the counts of the items that are done. */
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
        connection.upload(keysService.import, request(), whileProgressing(attempt, call)),
    );
    result.written += written;
    result.skipped += skipped;
    result.revision = Math.max(result.revision, revision);
    const rest = part.slice(written + skipped);
    if (rest.length > 0 && rest.length < part.length) await send(rest, onSent);
  };
  try {
    for (let part = awaitedLater(parts.next()); ; ) {
      let next: typeof part | undefined;
      // The source is read while the server works. To begin before the part has left would hold that back.
      const readNext = () => (next ??= awaitedLater(setImmediate().then(() => parts.next())));
      // No call is open while the source is silent: it would delay a server's stop, and then fail.
      const { value, done } = await withinLimits(calls, call, part);
      await send(value, readNext);
      onProgress?.({ sent: result.written + result.skipped });
      if (done) return result;
      part = readNext();
    }
  } catch (error) {
    const failure = errorOfCall(error, kind.errorOf);
    throw dryRun ? failure : afterWrites(failure, result.written);
  } finally {
    over.abort();
    // This does not wait: the source ends after its next item, which may never come.
    parts.return([]).catch(() => undefined);
  }
}

/** Rejects as a call does when the deadline passes, the signal aborts or the client closes before `result` settles. */
async function withinLimits<Result>(
  calls: RoutedCalls,
  call: CallOptions,
  result: Promise<Result>,
): Promise<Result> {
  const deadline = deadlineOf(call) ?? Number.POSITIVE_INFINITY;
  const waiting = new AbortController();
  const stop = (): void => waiting.abort();
  const expire = async (): Promise<never> => {
    while (Date.now() < deadline) {
      const ms = Math.min(deadline - Date.now(), timerMsMax);
      await calls.pause(ms, waiting.signal).catch(() => Promise.reject(cancelledCall()));
    }
    throw lateCall();
  };
  if (call.signal?.aborted) throw new MokvError('CANCELLED', 'interrupted');
  call.signal?.addEventListener('abort', stop);
  try {
    return await Promise.race([result, expire()]);
  } finally {
    call.signal?.removeEventListener('abort', stop);
    stop();
  }
}

/** An error of the source comes when its part is due, or not at all if the import has failed before. */
function awaitedLater<Result>(promise: Promise<Result>): Promise<Result> {
  promise.catch(() => undefined);
  return promise;
}

/** Returns the last part, which may be empty. */
async function* partsOf(items: Items, over: AbortSignal): AsyncGenerator<Part, Part, void> {
  let part: Part = [];
  let bytes = 0;
  for await (const item of items) {
    if (over.aborted) break;
    const { key } = item;
    const { ttlMs } = knownFields('an item', item, optionalFields);
    checkKey(key);
    const value = bytesOf(item.value);
    part.push({ key, value, ...(ttlMs === undefined ? {} : { ttlMs: wireNumber(ttlMs) }) });
    bytes += key.length + value.byteLength;
    if (part.length < limits.partItemsMax && bytes < limits.partBytesMax) continue;
    yield part;
    part = [];
    bytes = 0;
  }
  return part;
}

/** In a dry run, the server does not know which keys the earlier parts would have set. */
async function* withoutRepeatedKeys(
  items: Items,
  counts: { skipped: number },
): AsyncIterable<ImportedItem<Bytes>> {
  const seen = new Set<string>();
  for await (const item of items) {
    if (seen.has(item.key)) counts.skipped += 1;
    else yield item;
    seen.add(item.key);
  }
}

function isIterable(items: object): boolean {
  return Symbol.asyncIterator in Object(items) || Symbol.iterator in Object(items);
}

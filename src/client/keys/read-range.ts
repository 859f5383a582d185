import type { mokv } from '../../api/gen/messages.js';
import { keysService } from '../../api/services.ts';
import { MokvError } from '../../shared/errors.ts';
import { hasCode, wrapError } from '../../shared/failures.ts';
import { mayBeInexact } from '../../shared/keys/byte-string.ts';
import { sum } from '../../shared/sum.ts';
import { toWireNumber } from '../check-arguments.ts';
import { type CallLimits, deadlineOf, remainingMs } from '../connection/call-limits.ts';
import type { Connection } from '../connection/connection.ts';
import type {
  KeyRange,
  MatchOptions,
  RangeEntry,
  RangeOptions,
  RangeResult,
  ReadOptions,
  RestrictionListener,
} from '../kv-api.ts';
import { canResume } from '../routing/call-errors.ts';
import { readKind } from '../routing/call-kinds.ts';
import type { RoutedCalls } from '../routing/routed-calls.ts';
import { restartsMax } from '../run-with-restarts.ts';
import { unsupportedServerError } from '../unsupported-server.ts';
import { nameOf, rangeRequest, toRangeEntries } from './kv-messages.ts';

/** Appended to a prefix to skip past the keys that start with it. */
const lastCharacter = '\u{10ffff}';

/** Reads one page. If the server fails partway through, rereads the whole page from another server. */
export async function readRange(
  calls: RoutedCalls,
  range: KeyRange,
  options: RangeOptions,
): Promise<RangeResult> {
  const request = rangeRequest(range, options);
  const messages = await readMessages(calls, request, options);
  const last = lastOf(messages);
  restrictionReporter(options)(last);
  return {
    entries: messages.flatMap((message) => toRangeEntries(message, options.reverse ?? false)),
    revision: last.revision,
    more: last.more,
    ageMs: last.ageMs ?? undefined,
  };
}

export async function countRange(
  calls: RoutedCalls,
  range: KeyRange,
  options: MatchOptions,
): Promise<{ readonly count: number; readonly revision: number }> {
  const request = rangeRequest(range, { ...options, countOnly: true });
  const last = lastOf(await readMessages(calls, request, options));
  restrictionReporter(options)(last);
  return { count: last.count, revision: last.revision };
}

export interface Usage {
  readonly keys: number;
  readonly bytes: number;
  readonly retainedBytes: number;
}

interface FolderUsage extends Usage {
  readonly prefix: string;
}

export interface UsageReport {
  /** The largest folders directly under the prefix, largest first. */
  readonly folders: readonly FolderUsage[];
  /** The folders beyond the limit. */
  readonly others: Usage & { readonly folders: number };
  /** The keys directly under the prefix. */
  readonly direct: Usage;
  readonly total: Usage;
  readonly revision: number;
}

/** Holds at most twice `limit` folders and one response in memory. If the server fails, starts over on another. */
export function readUsage(
  calls: RoutedCalls,
  prefix: string,
  { limit, ...options }: RangeOptions,
): Promise<UsageReport> {
  const grouping = { delimiter: '/', retainedSizes: true, countOnly: true } as const;
  const request = rangeRequest({ prefix }, { ...options, ...grouping });
  const report = restrictionReporter(options);
  return calls.run(keysService.range, readKind(options), options, (connection, call) =>
    sumUsage(streamRange(connection, request, call, options), limit || Infinity, report),
  );
}

async function sumUsage(
  messages: AsyncIterable<mokv.v1.RangeResponse>,
  limit: number,
  report: RestrictionReporter,
): Promise<UsageReport> {
  const folders: FolderUsage[] = [];
  let count = 0;
  let grouped = usageOf({});
  for await (const message of messages) {
    report(message);
    const added = message.groups.map((one) => ({ prefix: one.prefix ?? '', ...usageOf(one) }));
    count += added.length;
    grouped = addUsage(grouped, added, 1);
    folders.push(...added);
    if (message.last || folders.length > 2 * limit) folders.sort(largestFirst).splice(limit);
    if (!message.last) continue;
    if (message.retainedBytes == null) throw unsupportedServerError();
    const total = usageOf({ ...message, keys: message.count });
    const others = { ...addUsage(grouped, folders, -1), folders: count - folders.length };
    const direct = addUsage(total, [grouped], -1);
    return { folders, others, direct, total, revision: message.revision };
  }
  throw truncatedListError();
}

function usageOf({ keys, bytes, retainedBytes }: mokv.v1.IKeyGroup): Usage {
  return { keys: keys ?? 0, bytes: bytes ?? 0, retainedBytes: retainedBytes ?? 0 };
}

function addUsage(base: Usage, parts: readonly Usage[], sign: 1 | -1): Usage {
  const add = (field: keyof Usage): number => base[field] + sign * sum(parts, (one) => one[field]);
  return { keys: add('keys'), bytes: add('bytes'), retainedBytes: add('retainedBytes') };
}

/** Retained versions count, because they fill the store too. */
export function largestFirst(a: Usage, b: Usage): number {
  return b.bytes + b.retainedBytes - (a.bytes + a.retainedBytes);
}

/**
 * Reads all entries at one revision. Resumes at the same revision if the server fails, or if it cancels the stream to
 * free memory, as it does when the consumer pauses for long.
 */
export async function* readAll(
  calls: RoutedCalls,
  range: KeyRange,
  options: RangeOptions,
): AsyncGenerator<RangeEntry, void, void> {
  // The inner generators yield whole batches, because passing an entry through a generator costs as much as decoding
  // it.
  for await (const entries of readParts(calls, range, options)) {
    for (const entry of entries) yield entry;
  }
}

async function* readParts(
  calls: RoutedCalls,
  range: KeyRange,
  options: RangeOptions,
): AsyncGenerator<RangeEntry[], void, void> {
  const position = new RangePosition(range, options);
  const report = restrictionReporter(options);
  for (;;) {
    const { taken } = position;
    try {
      if (yield* readFromServer(calls, position, options, report)) return;
      if (position.taken === taken) throw truncatedListError();
    } catch (error) {
      if (position.mayResumeAfter(error, taken)) continue;
      throw position.taken > 0 ? explainCompaction(error) : error;
    }
  }
}

/** Rewords a COMPACTED error for a read that has already delivered part of its result. */
export function explainCompaction(error: unknown): unknown {
  if (!hasCode(error, 'COMPACTED')) return error;
  return wrapError(error, {
    message: 'the listing is incomplete: its revision was compacted before the rest was read',
    hint: 'save the whole listing first, for example to a file, or raise history-bytes-max',
  });
}

/**
 * Reads from one server.
 * @returns true if the read is complete.
 */
async function* readFromServer(
  calls: RoutedCalls,
  position: RangePosition,
  options: RangeOptions,
  report: RestrictionReporter,
): AsyncGenerator<RangeEntry[], boolean, void> {
  const limit = options.limit || Number.POSITIVE_INFINITY;
  const kind = { ...readKind(options), isResumable: true, isListing: true } as const;
  const { timeoutMs } = options;
  const call = {
    ...options,
    timeoutMs: timeoutMs && timeoutMs - (performance.now() - position.startedMs),
  };
  for await (const message of calls.stream(keysService.range, position.resume(), kind, call)) {
    report(message);
    position.hasResponse = true;
    position.revision ??= message.revision;
    const entries = toRangeEntries(message, options.reverse ?? false);
    const pausedAtMs = performance.now();
    yield entries.filter((entry) => position.taken < limit && position.advance(entry));
    position.startedMs += performance.now() - pausedAtMs;
    if (message.last || position.taken === limit) return true;
  }
  return false;
}

/** Tracks progress through a range so that the read can resume on another server. */
class RangePosition {
  taken = 0;
  /** When the read started, moved forward by the time that its consumer has taken. All attempts share one timeout. */
  startedMs = performance.now();
  /** Whether the latest request has received a response. */
  hasResponse = false;
  revision: number | undefined;
  readonly #range: KeyRange;
  readonly #options: RangeOptions;
  /** The resume point: the last entry yielded whose key is valid UTF-8, and can therefore be used as a range bound. */
  #last: RangeEntry | undefined;
  /**
   * The number of entries yielded after `#last`. Their keys are not valid UTF-8, so a read cannot resume from them. A
   * resumed read receives these entries again and must skip them.
   */
  #inexact = 0;
  #repeats = 0;
  #restarts = 0;
  #isRetained = false;

  constructor(range: KeyRange, options: RangeOptions) {
    this.#range = range;
    this.#options = options;
    this.revision = toWireNumber(options.revision ?? 0) || undefined;
  }

  /** Builds the request for the rest of the range. */
  resume(): mokv.v1.IRangeRequest {
    this.hasResponse = false;
    this.#repeats = this.#inexact;
    const duplicates = this.#repeats + (this.#last?.type === 'group' ? 1 : 0);
    const { limit } = this.#options;
    return rangeRequest(this.#rest(), {
      ...this.#options,
      revision: this.revision,
      kept: this.#isRetained,
      limit: limit === undefined || limit === 0 ? undefined : limit - this.taken + duplicates,
    });
  }

  /**
   * Switches to retained versions if the caller allows them. They lack leased keys, so a read that has begun in the
   * history must end there.
   */
  #fallBackToRetained(): boolean {
    if (!this.#options.kept || this.#isRetained || this.taken > 0) return false;
    this.#isRetained = true;
    return true;
  }

  /** Whether to try again after a failed request. `taken` is the entry count from before that request. */
  mayResumeAfter(error: unknown, taken: number): boolean {
    if (hasCode(error, 'COMPACTED')) return this.#fallBackToRetained();
    if (!canResume(error) && !hasCode(error, 'RESOURCE_EXHAUSTED')) return false;
    // Limit the number of retries that yield no entries. A filtered read can scan for a long time without a match, and
    // each retry has to repeat that scan.
    if (this.taken === taken) this.#restarts += 1;
    return this.taken > taken || (this.hasResponse && this.#restarts <= restartsMax);
  }

  /**
   * Advances past an entry. Returns false if the entry was already yielded before the read resumed. This includes a
   * prefix group that is resent because it has keys after the resume point.
   */
  advance(entry: RangeEntry): boolean {
    const last = this.#last;
    if (entry.type === 'group' && last?.type === 'group' && entry.prefix === last.prefix) {
      return false;
    }
    if (this.#repeats > 0) {
      this.#repeats -= 1;
      return false;
    }
    this.#inexact = mayBeInexact(nameOf(entry)) ? this.#inexact + 1 : 0;
    if (this.#inexact === 0) this.#last = entry;
    this.taken += 1;
    return true;
  }

  #rest(): KeyRange {
    const last = this.#last;
    if (last === undefined) return this.#range;
    if (this.#options.reverse) {
      return { ...this.#range, end: nameOf(last) };
    }
    const start = last.type === 'item' ? `${last.key}\0` : `${last.prefix}${lastCharacter}`;
    return { ...this.#range, start };
  }
}

function readMessages(
  calls: RoutedCalls,
  request: mokv.v1.IRangeRequest,
  options: ReadOptions,
): Promise<mokv.v1.RangeResponse[]> {
  const read = (connection: Connection, call: CallLimits) =>
    Array.fromAsync(streamRange(connection, request, call, options));
  return calls.run(keysService.range, readKind(options), options, read);
}

/** Unless the caller has limited the whole call, the attempt's time applies to each message, so any size can be read. */
function streamRange(
  connection: Connection,
  request: mokv.v1.IRangeRequest,
  call: CallLimits,
  options: ReadOptions,
): AsyncIterable<mokv.v1.RangeResponse> {
  const patienceMs = Math.max(remainingMs(call.perfDeadline), 1);
  const idle = deadlineOf(options) === undefined && { perfDeadline: Infinity, patienceMs };
  return connection.stream(keysService.range, request, { ...call, ...idle });
}

type RestrictionReporter = (message: mokv.v1.RangeResponse) => void;

/** Returns a function to call with a read's responses. It calls `onRestricted` at most once. */
function restrictionReporter({ onRestricted }: RestrictionListener): RestrictionReporter {
  let isReported = false;
  return ({ restricted }) => {
    // A server that omits this field may ignore filters, and silently leaves out keys that the caller cannot read.
    if (restricted == null) throw unsupportedServerError();
    if (!restricted || isReported) return;
    isReported = true;
    onRestricted?.();
  };
}

function lastOf(messages: readonly mokv.v1.RangeResponse[]): mokv.v1.RangeResponse {
  const last = messages.at(-1);
  if (last?.last) return last;
  throw truncatedListError();
}

function truncatedListError(): MokvError {
  return new MokvError('INTERNAL', 'the server closed the stream before the listing was complete');
}

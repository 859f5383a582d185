import { within } from '../../shared/async/within.ts';
import { MokvError } from '../../shared/errors.ts';
import { isTime } from '../../shared/formats/check-fields.ts';
import { unixTimeMs } from '../../shared/time/unix-time.ts';
import type { CallOptions } from '../kv-api.ts';

/** Default call timeout, used when neither the call nor the client sets one. */
export const callTimeoutMs = 5000;

/** Default timeout for streaming calls. */
export const streamTimeoutMs = 30_000;

/** The maximum delay of a Node.js timer. A later deadline is treated as no deadline. */
export const timerMsMax = 2 ** 31 - 1;

/** Client-side timeouts and cancellation for a single call. */
export interface CallLimits {
  /** The deadline, as a `performance.now()` time. */
  readonly perfDeadline: number;
  /** Idle timeout: how long the call may go without making progress. */
  readonly patienceMs?: number | undefined;
  /** For a response stream, the total time that its reader may wait for messages. */
  readonly waitMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly control?: AttemptControl | undefined;
}

/** Lets the routing layer monitor an attempt and abandon it. Cheaper than an AbortController per call. */
export interface AttemptControl {
  /** Time since the last progress. Incremented by the routing layer and reset by each response. */
  idleMs: number;
  /**
   * Whether the server may have applied the request. False while the attempt is waiting for a connection, and during an
   * upload until the final message is sent.
   */
  mayHaveEffect: boolean;
  /** Request bytes sent since the last response. */
  sentBytes: number;
  /**
   * Fails the attempt as if the connection had been lost. Set by whichever code is currently waiting for the server.
   */
  abandon: ((reason: string) => void) | undefined;
}

/**
 * Applies the caller's idle timeout (`patienceMs`), if set, to an established stream. The stream can then run for as
 * long as it makes progress, unless the caller also set a deadline or timeout.
 */
export function withIdleTimeout(
  call: CallLimits,
  { perfDeadline = Number.POSITIVE_INFINITY, timeoutMs, patienceMs }: CallOptions,
): CallLimits {
  if (patienceMs === undefined) return call;
  return {
    ...call,
    perfDeadline: timeoutMs === undefined ? perfDeadline : call.perfDeadline,
    patienceMs,
  };
}

/**
 * Limits a listing, whose timeout counts only the time spent waiting for the server, because its consumer may pause for
 * any length of time. The default timeout applies to each message. A deadline that the caller set is absolute.
 */
export function withListingTimeout(
  call: CallLimits,
  { perfDeadline = Number.POSITIVE_INFINITY, timeoutMs, patienceMs }: CallOptions,
): CallLimits {
  if (call.perfDeadline >= perfDeadline) return { ...call, patienceMs };
  if (timeoutMs !== undefined)
    return { ...call, perfDeadline, patienceMs, waitMs: remainingMs(call.perfDeadline) };
  return { ...call, perfDeadline, patienceMs: patienceMs ?? streamTimeoutMs };
}

/** Returns the whole milliseconds until a `performance.now()` time. Negative once it has passed. */
export function remainingMs(perfDeadline: number): number {
  return Math.ceil(perfDeadline - performance.now());
}

/** Replaces a valid `deadline` with `perfDeadline`, so that setting the wall clock does not affect the call. */
export function withMonotonicDeadline<Options extends CallOptions>(options: Options): Options {
  const { deadline } = options;
  if (deadline === undefined || isTime(deadline) !== undefined) return options;
  return {
    ...options,
    deadline: undefined,
    perfDeadline: performance.now() + (deadline - unixTimeMs()),
  };
}

/** Returns the effective deadline of validated options: the earlier of `perfDeadline` and now plus `timeoutMs`. */
export function deadlineOf({ perfDeadline, timeoutMs }: CallOptions): number | undefined {
  if (timeoutMs === undefined) return perfDeadline;
  return Math.min(performance.now() + timeoutMs, perfDeadline ?? Number.POSITIVE_INFINITY);
}

/** Converts `deadline` and `timeoutMs` to a `perfDeadline` shared by all calls in a multi-call operation. */
export function withSharedDeadline<Options extends CallOptions>(given: Options): Options {
  const options = withMonotonicDeadline(given);
  if (options.timeoutMs === undefined) return options;
  return { ...options, perfDeadline: deadlineOf(options), timeoutMs: undefined };
}

/** Sleeps for `ms`. Rejects with CANCELLED if `signal` aborts or the client closes first. */
export async function pause(
  ms: number,
  signal: AbortSignal | undefined,
  closing: AbortSignal,
): Promise<void> {
  await within(ms, signal, closing);
  if (closing.aborted) throw new MokvError('CANCELLED', 'the client was closed');
  if (signal?.aborted) throw new MokvError('CANCELLED', 'interrupted');
}

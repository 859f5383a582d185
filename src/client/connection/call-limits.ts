import { MokvError } from '../../shared/errors.ts';
import type { CallOptions } from '../kv-api.ts';

/** How long a call may take when neither its caller nor its client sets a limit. */
export const callTimeoutMs = 5000;

/** How long a call that streams may take when its caller sets no limit. */
export const streamTimeoutMs = 30_000;

/** The longest that a timer of Node waits. A later deadline counts as none. */
export const timerMsMax = 2 ** 31 - 1;

/** When one call ends, whatever its server does. */
export interface CallLimits {
  /** In Unix milliseconds. */
  readonly deadline: number;
  /** How long the call may go on without any progress. */
  readonly patienceMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly control?: AttemptControl | undefined;
}

/** Lets routing observe an attempt and take it away from its server. An AbortController would cost each call more. */
export interface AttemptControl {
  /** The time without progress. Routing counts it, and each response resets it. */
  idleMs: number;
  /** False while it waits for the connection, and before the last message of an upload that commits at its end. */
  mayHaveEffect: boolean;
  /** The size of the requests since the last response. */
  sentBytes: number;
  /** Fails the attempt as a lost connection would. Set by the step that is waiting for the server. */
  abandon: ((reason: string) => void) | undefined;
}

/** The limits of a stream once it has begun: with `patienceMs` it may take as long as it makes progress. */
export function whileProgressing(
  call: CallLimits,
  { deadline = Number.POSITIVE_INFINITY, timeoutMs, patienceMs }: CallOptions,
): CallLimits {
  if (patienceMs === undefined) return call;
  return { ...call, deadline: timeoutMs === undefined ? deadline : call.deadline, patienceMs };
}

/** The deadline that the caller set, as `deadline`, as `timeoutMs` or as both. */
export function deadlineOf({ deadline, timeoutMs }: CallOptions): number | undefined {
  if (timeoutMs === undefined) return deadline;
  return Math.min(Date.now() + timeoutMs, deadline ?? Number.POSITIVE_INFINITY);
}

/** Turns `timeoutMs` into a deadline, so that it holds for all calls of an operation together. */
export function withOneDeadline<Options extends CallOptions>(options: Options): Options {
  if (options.timeoutMs === undefined) return options;
  return { ...options, deadline: deadlineOf(options), timeoutMs: undefined };
}

/** Waits; rejects with CANCELLED when `signal`, or `closing` of the client, comes first. */
export function pause(
  ms: number,
  signal: AbortSignal | undefined,
  closing: AbortSignal,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const settle = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', settle);
      closing.removeEventListener('abort', settle);
      if (signal?.aborted || closing.aborted) {
        const reason = closing.aborted ? 'the client was closed' : 'interrupted';
        reject(new MokvError('CANCELLED', reason));
      } else resolve();
    };
    const timer = setTimeout(settle, ms);
    signal?.addEventListener('abort', settle, { once: true });
    closing.addEventListener('abort', settle, { once: true });
    if (signal?.aborted || closing.aborted) settle();
  });
}

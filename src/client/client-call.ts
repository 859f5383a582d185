import { tracingChannel } from 'node:diagnostics_channel';
import { checkKey, type Method, validateOptions } from './check-arguments.ts';
import type { CallOptions } from './kv-api.ts';
import { errorForCaller } from './routing/call-errors.ts';

/** The context published to the `mokv:call` tracing channel for each call, along with its result or error. */
export interface CallRecord {
  /** The name of the client method, e.g. `get`. */
  readonly method: string;
  /** The key or prefix that the call operates on, if any. */
  readonly key?: string | undefined;
}

/** A Node.js diagnostics channel for tracers such as OpenTelemetry. Has no overhead without subscribers. */
const callChannel = tracingChannel<CallRecord>('mokv:call');

/**
 * Wraps a public client method: validates its options, publishes a trace record, and throws a separate error instance
 * for each caller. `run` receives only the options that the method supports.
 */
export async function clientCall<Options extends CallOptions, Result>(
  record: CallRecord & { readonly method: Method },
  given: Options,
  run: (options: Partial<Options>) => Promise<Result>,
): Promise<Result> {
  const options = validateOptions(record.method, given);
  try {
    return await (callChannel.hasSubscribers
      ? callChannel.tracePromise(() => run(options), record)
      : run(options));
  } catch (error) {
    throw errorForCaller(error, options.signal);
  }
}

export function keyCall<Options extends CallOptions, Result>(
  method: Method,
  key: string,
  given: Options,
  run: (options: Partial<Options>) => Promise<Result>,
): Promise<Result> {
  return clientCall({ method, key }, given, (options) => {
    checkKey(key);
    return run(options);
  });
}

import { tracingChannel } from 'node:diagnostics_channel';
import { checkKey, checkOptions, checkRange } from './check-arguments.ts';
import type { CallOptions, KeyRange } from './kv-api.ts';
import { errorForCaller } from './routing/call-errors.ts';

/** What subscribers of the channel `mokv:call` get of each call, besides its result or error. */
export interface CallRecord {
  /** The method of the client, e.g. `get`. */
  readonly method: string;
  /** The key or the prefix, where the call is about one. */
  readonly key?: string | undefined;
}

/** A diagnostics channel of Node, to which OpenTelemetry and others subscribe. Without subscribers it costs nothing. */
const callChannel = tracingChannel<string, CallRecord>('mokv:call');

/** Runs a call of a program: checks its options, publishes a record of it, and gives the program an error of its own. */
export async function clientCall<Result>(
  record: CallRecord,
  options: CallOptions,
  run: () => Promise<Result>,
): Promise<Result> {
  checkOptions(options, record.method);
  try {
    return await (callChannel.hasSubscribers ? callChannel.tracePromise(run, record) : run());
  } catch (error) {
    throw errorForCaller(error, options.signal);
  }
}

export function keyCall<Result>(
  method: string,
  key: string,
  options: CallOptions,
  run: () => Promise<Result>,
): Promise<Result> {
  return clientCall({ method, key }, options, async () => {
    checkKey(key);
    return run();
  });
}

export function rangeCall<Result>(
  method: string,
  range: KeyRange,
  options: CallOptions,
  run: () => Promise<Result>,
): Promise<Result> {
  return clientCall({ method, key: range?.prefix }, options, async () => {
    checkRange(range);
    return run();
  });
}

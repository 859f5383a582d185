import { tracingChannel } from 'node:diagnostics_channel';
import { checkedOptions, checkKey, type Method } from './check-arguments.ts';
import type { CallOptions } from './kv-api.ts';
import { ofOlderServer } from './older-servers.ts';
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

/**
 * Runs a call of a program: checks its options, publishes a record of it, and gives the program an error of its own.
 * `run` gets only the options that the method has.
 */
export async function clientCall<Options extends CallOptions, Result>(
  record: CallRecord & { readonly method: Method },
  given: Options,
  run: (options: Partial<Options>) => Promise<Result>,
): Promise<Result> {
  const options = checkedOptions(record.method, given);
  try {
    return await (callChannel.hasSubscribers
      ? callChannel.tracePromise(() => run(options), record)
      : run(options));
  } catch (error) {
    throw errorForCaller(ofOlderServer(error, record.method), options.signal);
  }
}

export function keyCall<Options extends CallOptions, Result>(
  method: Method,
  key: string,
  given: Options,
  run: (options: Partial<Options>) => Promise<Result>,
): Promise<Result> {
  return clientCall({ method, key }, given, async (options) => {
    checkKey(key);
    return run(options);
  });
}

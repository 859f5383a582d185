import type { CallOptions, Item, KeyRange } from '../client/kv-api.ts';
import type { KvClient } from '../client/kv-client.ts';
import { formatKeyCount } from '../shared/keys/key-samples.ts';

export interface Reporter {
  /** Reports a detail that the user may choose to hide. */
  note(message: string): Promise<void>;
  /** Reports a range that the user can only partly read. Throws PERMISSION_DENIED unless the user accepts that. */
  restricted(range: KeyRange, consequence: string): void;
  /** Called before `total` keys are written. */
  progress(total: number): { add(keys: number): void; end(): void };
}

/** Everything that the engine needs from its caller, apart from the options of an operation. */
export interface TreeContext {
  readonly client: KvClient;
  /** The signal and timeouts for every request. */
  readonly call: CallOptions;
  readonly reporter: Reporter;
}

export async function noteKeys(
  reporter: Reporter,
  items: readonly Pick<Item, 'key'>[],
  what: string,
): Promise<void> {
  const keys = items.map(({ key }) => key);
  if (keys.length > 0) await reporter.note(`${formatKeyCount(keys)} ${what}`);
}

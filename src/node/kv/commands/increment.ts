import type { ByteString } from '../../../shared/keys/byte-string.ts';
import { parseCounter } from '../../../shared/keys/counter.ts';
import type { StoredBytes } from '../../../shared/keys/stored-bytes.ts';
import type { FailedOutcome, SetWrite } from './command.ts';

export type CounterError = Extract<FailedOutcome, { type: 'noCounter' }>;

export function isIncrement<Part extends { readonly type: string }>(
  part: Part,
): part is Part & Required<Pick<SetWrite, 'type' | 'key' | 'increment'>> {
  return 'increment' in part;
}

/**
 * The value of a key after an increment. An absent key counts as 0.
 *
 * In the log, an increment is a field of the set command, so permissions, quotas, sessions and watches need no special
 * case. In the API it is a separate operation, because Go mökv would ignore the field and store an empty value.
 */
export function applyIncrement(
  key: ByteString,
  value: StoredBytes | undefined,
  by: bigint,
): ByteString | CounterError {
  const before = typeof value === 'object' ? undefined : parseCounter(value ?? '0');
  const sum = before === undefined ? undefined : parseCounter(`${before + by}`);
  if (sum !== undefined) return `${sum}` as ByteString;
  return { type: 'noCounter', key, overflows: before !== undefined };
}

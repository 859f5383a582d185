import type {
  AnyOperation,
  AnyTransaction,
  CallOptions,
  Condition,
  RequestOptions,
  SetOptions,
  SetResult,
} from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import { onlyKey } from '../../arguments/key-argument.ts';
import { orFailure } from '../../errors.ts';

/** The value of a `set` that has none, compared by identity. It writes an empty marker key, but never erases a value. */
export const omittedValue: Uint8Array = new Uint8Array(0);

const isEmpty = { type: 'value', value: omittedValue } as const;

export function isMarker(operation: AnyOperation): boolean {
  return operation.type === 'set' && operation.value === omittedValue;
}

export function missingValueError(key: string): MokvError {
  return new MokvError(
    'USAGE',
    `there is no value for the key ${quoted(key)}, and its current value would be erased`,
    {
      hint: 'give value or value_b64; an empty value is written ""',
    },
  );
}

/** Writes an empty key. Rejects with USAGE if the key has a value. */
export async function setMarker(
  client: KvClient,
  key: string,
  options: SetOptions,
): Promise<SetResult> {
  const { requestId, signal, deadline } = options;
  const conditions: Condition[] = [{ type: 'absent' }, isEmpty];
  // A request ID is valid for one attempt, so the likely condition goes first. The other one replays an earlier run.
  const found =
    requestId && (await orFailure(client.find(key, { signal, deadline }), ['PERMISSION_DENIED']));
  if (found && !(found instanceof MokvError)) conditions.reverse();
  const errors: MokvError[] = [];
  for (const condition of conditions) {
    const result = await orFailure(client.set(key, omittedValue, { ...options, condition }), [
      'CONDITION_FAILED',
      'ALREADY_EXISTS',
    ]);
    if (!(result instanceof MokvError)) return result;
    errors.push(result);
  }
  throw errors.some(({ code }) => code === 'CONDITION_FAILED') ? missingValueError(key) : errors[0];
}

/**
 * Rejects with USAGE if a marker would erase a value in the branch that the transaction takes now. This check precedes
 * the transaction, because added comparisons would change its branch and the outcome of its request ID.
 */
export async function checkMarkers(
  client: KvClient,
  { compares, success, failure }: AnyTransaction,
  { requestId, ...call }: RequestOptions,
): Promise<void> {
  if (![...success, ...failure].some(isMarker)) return;
  // A retry writes nothing, and must get the original result.
  if (requestId && (await client.outcome(requestId, call)).known) return;
  const holds = compares.length === 0 || (await client.txn({ compares }, call)).succeeded;
  for (const key of markerKeys(holds ? success : failure)) {
    if (await mayHaveValue(client, key, call)) throw missingValueError(key);
  }
}

/** A user who may only write can still learn whether the key exists. */
async function mayHaveValue(client: KvClient, key: string, call: CallOptions): Promise<boolean> {
  const item = await orFailure(client.find(key, call), ['PERMISSION_DENIED']);
  if (!(item instanceof MokvError)) return Boolean(item?.value.length);
  return (await client.deleteRange(onlyKey(key), { ...call, dryRun: true })).deleted > 0;
}

/** Omits keys that an earlier operation deletes, because the `set` then creates them. */
function markerKeys(branch: readonly AnyOperation[]): string[] {
  return branch.flatMap((one, index) =>
    one.type === 'set' &&
    isMarker(one) &&
    !branch.slice(0, index).some((earlier) => deletes(earlier, one.key))
      ? one.key
      : [],
  );
}

function deletes(operation: AnyOperation, key: string): boolean {
  if (operation.type !== 'deleteRange') return operation.type === 'delete' && operation.key === key;
  const { prefix = '', start = '', end } = operation.range;
  const isBefore = (bound: string): boolean => Buffer.from(key).compare(Buffer.from(bound)) < 0;
  return key.startsWith(prefix) && !isBefore(start) && (!end || isBefore(end));
}

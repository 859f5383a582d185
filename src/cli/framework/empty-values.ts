import type {
  AnyOperation,
  AnyTransaction,
  CallOptions,
  Condition,
  RequestOptions,
  SetOptions,
  SetResult,
  TxnResult,
} from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { formatKeySamples } from '../../shared/keys/key-samples.ts';
import { refusal } from '../../shared/safety-checks.ts';

// A `set` whose value is missing or empty by accident has `ifEmpty`, so it fails instead of erasing a value.

type SetOperation = Extract<AnyOperation, { readonly type: 'set' }>;

export function isGuarded(operation: AnyOperation): operation is SetOperation {
  return operation.type === 'set' && operation.ifEmpty === true;
}

/** `isIdUsed` means that the cluster has recorded this failure under the request ID. */
export function erasedValueError(keys: readonly string[], isIdUsed = false): MokvError {
  const which = `${keys.length === 1 ? 'the key' : 'one of the keys'} ${formatKeySamples(keys)}`;
  return refusal({
    check: 'empty-input',
    message: `an empty or null input would erase the value of ${which}`,
    hint: `to erase it, add --allow-empty to set, or use the value "" in batch and txn${isIdUsed ? ', with a new request ID' : ''}`,
  });
}

/** Runs a `set`. Rejects with USAGE if it is guarded and would erase a value. */
export async function setUnlessErasing(
  client: KvClient,
  operation: SetOperation,
  call: CallOptions,
): Promise<SetResult> {
  const { type, key, value, ...options } = operation;
  const { ifEmpty, condition, requestId } = options;
  if (ifEmpty && condition && (await expectsValue(client, key, condition, call)))
    throw erasedValueError([key]);
  const set = (changed: SetOptions) => client.set(key, value, { ...options, ...call, ...changed });
  if (!ifEmpty || condition) return set({ ifEmpty: false });
  // Go mökv ignores conditions, so read first unless a cluster ID rules it out.
  if (client.clusterId === undefined && requestId === undefined) {
    const item = await orFailure(client.get(key, call), ['NOT_FOUND', 'PERMISSION_DENIED']);
    if (!(item instanceof MokvError) && item.value.length > 0 && Buffer.compare(item.value, value))
      throw erasedValueError([key]);
  }
  let result = await orFailure(set({}), ['CONDITION_FAILED']);
  // Repeating a blank line or a null erases nothing.
  if (result instanceof MokvError && value.length > 0 && requestId === undefined) {
    const repeated = set({ ifEmpty: false, condition: { type: 'value', value } });
    result = await orFailure(repeated, ['CONDITION_FAILED']);
  }
  if (result instanceof MokvError) throw erasedValueError([key], requestId !== undefined);
  return result;
}

/** A separate read is safe, because the condition fails the write if the key changes in between. */
async function expectsValue(
  client: KvClient,
  key: string,
  condition: Condition,
  call: CallOptions,
): Promise<boolean> {
  if (condition.type === 'value') return condition.value.length > 0;
  if (condition.type !== 'revision' || condition.revision === 0) return false;
  const item = await client.find(key, call);
  return item?.modRevision === condition.revision && item.value.length > 0;
}

/** Runs a transaction. Rejects with USAGE, and writes nothing, if a guarded `set` in it would erase a value. */
export async function txnUnlessErasing(
  client: KvClient,
  transaction: AnyTransaction,
  options: RequestOptions,
): Promise<TxnResult> {
  const result = await orFailure(client.txn(transaction, options), ['CONDITION_FAILED']);
  if (!(result instanceof MokvError)) return result;
  const guarded = [...transaction.success, ...transaction.failure].filter(isGuarded);
  // An error with a `reason` comes from a failed increment in the transaction, not from the `ifEmpty` condition.
  if (guarded.length === 0 || result.metadata.reason !== undefined) throw result;
  // The server's error doesn't identify the key.
  const keys = new Set(guarded.map(({ key }) => key));
  throw erasedValueError([...keys], options.requestId !== undefined);
}

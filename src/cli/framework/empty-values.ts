import { singleKeyRange } from '../../client/keys/key-range.ts';
import type {
  AnyOperation,
  AnyTransaction,
  CallOptions,
  Condition,
  RequestOptions,
  SetResult,
  TxnResult,
} from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { MokvError } from '../../shared/errors.ts';
import { hasCode, orFailure } from '../../shared/failures.ts';
import { sortsBefore } from '../../shared/keys/byte-string.ts';
import { refusal } from '../../shared/safety-checks.ts';
import { quoted } from '../../shared/text/quoted.ts';

// A `set` whose value is missing or empty by accident has `ifEmpty`, so it fails instead of erasing a value.

type SetOperation = Extract<AnyOperation, { readonly type: 'set' }>;

export function isGuarded(operation: AnyOperation): operation is SetOperation {
  return operation.type === 'set' && operation.ifEmpty === true;
}

/** `isIdUsed` means that the cluster has recorded this failure under the request ID. */
function erasedValueError(key: string | undefined, isIdUsed = false): MokvError {
  const which = key === undefined ? 'a key' : `the key ${quoted(key)}`;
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
    throw erasedValueError(key);
  const guards = Boolean(ifEmpty && !condition);
  return client
    .set(key, value, { ...options, ...call, ifEmpty: guards })
    .catch((error: unknown) => {
      const isErasing = guards && hasCode(error, 'CONDITION_FAILED');
      throw isErasing ? erasedValueError(key, requestId !== undefined) : error;
    });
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
  const hasGuards = [...transaction.success, ...transaction.failure].some(isGuarded);
  // An error with a `reason` comes from a failed increment in the transaction, not from the `ifEmpty` condition.
  if (!hasGuards || result.metadata.reason !== undefined) throw result;
  // Look up which key would lose its value, since the server's error doesn't identify it.
  const { requestId, ...call } = options;
  throw erasedValueError(await findErasedKey(client, transaction, call), requestId !== undefined);
}

/** Returns the first key whose value a guarded `set` would erase if the transaction ran now. */
async function findErasedKey(
  client: KvClient,
  { compares, success, failure }: AnyTransaction,
  call: CallOptions,
): Promise<string | undefined> {
  const holds = compares.length === 0 || (await client.txn({ compares }, call)).succeeded;
  for (const key of guardedKeys(holds ? success : failure)) {
    if (await mayHaveValue(client, key, call)) return key;
  }
  return undefined;
}

/**
 * Whether the key may have a non-empty value. Without read permission, uses a dry-run delete and returns whether the
 * key exists.
 */
async function mayHaveValue(client: KvClient, key: string, call: CallOptions): Promise<boolean> {
  const item = await orFailure(client.find(key, call), ['PERMISSION_DENIED']);
  if (!(item instanceof MokvError)) return Boolean(item?.value.length);
  return (await client.deleteRange(singleKeyRange(key), { ...call, dryRun: true })).deleted > 0;
}

/** Returns the keys of the guarded operations, except those that the branch deletes first. */
function guardedKeys(branch: readonly AnyOperation[]): string[] {
  return branch.flatMap((one, index) =>
    isGuarded(one) && !branch.slice(0, index).some((earlier) => deletes(earlier, one.key))
      ? one.key
      : [],
  );
}

function deletes(operation: AnyOperation, key: string): boolean {
  if (operation.type !== 'deleteRange') return operation.type === 'delete' && operation.key === key;
  const { prefix = '', start = '', end } = operation.range;
  return key.startsWith(prefix) && !sortsBefore(key, start) && (!end || sortsBefore(key, end));
}

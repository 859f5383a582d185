import { singleKeyRange } from '../../../../client/keys/key-range.ts';
import type {
  AnyOperation,
  AnyTransaction,
  CallOptions,
  RequestOptions,
  SetOptions,
  SetResult,
  TxnResult,
} from '../../../../client/kv-api.ts';
import type { KvClient } from '../../../../client/kv-client.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { orFailure } from '../../../../shared/failures.ts';
import { sortsBefore } from '../../../../shared/keys/byte-string.ts';
import { quoted } from '../../../../shared/text/quoted.ts';

// A "marker" is a `set` operation without a value. It writes an empty value, and uses the `ifEmpty` condition to fail
// instead of erasing an existing value.

type Marker = Extract<AnyOperation, { readonly type: 'set' }> & { readonly ifEmpty: true };

export function isMarker(operation: AnyOperation): operation is Marker {
  return operation.type === 'set' && operation.ifEmpty === true;
}

/**
 * Creates the error for a `set` without a value that would erase the key's existing value. `isIdUsed` means that the
 * cluster has recorded this failure under the request ID, so a retry needs a new ID.
 */
export function missingValueError(key: string | undefined, isIdUsed = false): MokvError {
  const which = key === undefined ? 'a key' : `the key ${quoted(key)}`;
  return new MokvError('USAGE', `missing value for ${which}: its current value would be erased`, {
    hint: `specify value or value_b64${isIdUsed ? ', and a new request ID' : ''}; use "" for an empty value`,
  });
}

/** Sets the key to an empty value. Rejects with USAGE if that would erase an existing value. */
export async function setMarker(
  client: KvClient,
  key: string,
  options: SetOptions,
): Promise<SetResult> {
  const { requestId, signal, perfDeadline, condition } = options;
  const value = new Uint8Array(0);
  if (condition?.type === 'revision') {
    // Checking the value with a separate read is safe, because the revision condition fails the write if the key
    // changes in between.
    const item = await client.find(key, { signal, perfDeadline });
    if (item?.modRevision === condition.revision && item.value.length > 0)
      throw missingValueError(key);
    return client.set(key, value, { ...options, ifEmpty: false });
  }
  const success = [{ type: 'set', key, value, ifEmpty: true }] as const;
  const written = client.set(key, value, { ...options, ifEmpty: true });
  const call = { requestId, signal, perfDeadline };
  return explainFailedMarker(client, { compares: [], success, failure: [] }, call, written);
}

/**
 * Runs a transaction. Rejects with USAGE, and writes nothing, if a `set` without a value in the executed branch would
 * erase an existing value.
 */
export function txnWithMarkers(
  client: KvClient,
  transaction: AnyTransaction,
  options: RequestOptions,
): Promise<TxnResult> {
  const written = client.txn(transaction, options);
  const hasMarkers = [...transaction.success, ...transaction.failure].some(isMarker);
  return hasMarkers ? explainFailedMarker(client, transaction, options, written) : written;
}

/** Waits for the write, and converts a failed `ifEmpty` condition to an error that names the key. */
async function explainFailedMarker<Result>(
  client: KvClient,
  transaction: AnyTransaction,
  { requestId, ...call }: RequestOptions,
  written: Promise<Result>,
): Promise<Result> {
  const result = await orFailure(written, ['CONDITION_FAILED']);
  if (!(result instanceof MokvError)) return result;
  // An error with a `reason` comes from a failed increment in the transaction, not from the `ifEmpty` condition.
  if (result.metadata.reason !== undefined) throw result;
  // Look up which key would lose its value, since the server's error doesn't identify it.
  throw missingValueError(await findErasedKey(client, transaction, call), requestId !== undefined);
}

/**
 * A `set` operation that omits its value writes an empty one. Returns the first key whose existing value would be lost
 * that way if the transaction ran now.
 */
async function findErasedKey(
  client: KvClient,
  { compares, success, failure }: AnyTransaction,
  call: CallOptions,
): Promise<string | undefined> {
  const holds = compares.length === 0 || (await client.txn({ compares }, call)).succeeded;
  for (const key of markerKeys(holds ? success : failure)) {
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

/**
 * Returns the keys to check for accidental data loss in a transaction branch. A `set` operation that omits its value
 * would overwrite the key's current value with an empty one. Keys that the branch explicitly deletes before the `set`
 * need no check.
 */
function markerKeys(branch: readonly AnyOperation[]): string[] {
  return branch.flatMap((one, index) =>
    isMarker(one) && !branch.slice(0, index).some((earlier) => deletes(earlier, one.key))
      ? one.key
      : [],
  );
}

function deletes(operation: AnyOperation, key: string): boolean {
  if (operation.type !== 'deleteRange') return operation.type === 'delete' && operation.key === key;
  const { prefix = '', start = '', end } = operation.range;
  return key.startsWith(prefix) && !sortsBefore(key, start) && (!end || sortsBefore(key, end));
}

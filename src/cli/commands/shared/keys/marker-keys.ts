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

/**
 * Error codes that cause a write to be retried without the `ifEmpty` option. The first two come from 0.3 and earlier,
 * which don't support the option. ALREADY_EXISTS can mean that an earlier attempt sent the same request ID without
 * `ifEmpty`.
 */
const unsupportedCodes = ['INVALID_ARGUMENT', 'UNIMPLEMENTED', 'ALREADY_EXISTS'] as const;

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
  return writeMarkers(
    client,
    { compares: [], success, failure: [] },
    { requestId, signal, perfDeadline },
    (ifEmpty) =>
      ifEmpty || requestId || condition
        ? client.set(key, value, { ...options, ifEmpty })
        : setWithOlderConditions(client, key, options),
  );
}

/**
 * Emulates `ifEmpty` on 0.3 and earlier with up to two conditional writes: first "if the key is absent", then "if its
 * value is empty". Can't be used with a request ID, which identifies a single write.
 */
async function setWithOlderConditions(
  client: KvClient,
  key: string,
  options: SetOptions,
): Promise<SetResult> {
  const value = new Uint8Array(0);
  for (const condition of [{ type: 'absent' }, { type: 'value', value }] as const) {
    const written = client.set(key, value, { ...options, ifEmpty: false, condition });
    const result = await orFailure(written, ['CONDITION_FAILED']);
    if (!(result instanceof MokvError)) return result;
  }
  throw missingValueError(key);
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
  const { compares, success, failure } = transaction;
  if (![...success, ...failure].some(isMarker)) return client.txn(transaction, options);
  return writeMarkers(client, transaction, options, (ifEmpty) => {
    const adapt = (one: AnyOperation): AnyOperation => (isMarker(one) ? { ...one, ifEmpty } : one);
    return client.txn(
      { compares, success: success.map(adapt), failure: failure.map(adapt) },
      options,
    );
  });
}

/**
 * Sends the write with the `ifEmpty` condition, which prevents it from overwriting non-empty values. Clusters of
 * 0.3 and earlier don't support the condition, so the fallback reads the keys and then writes, which is not atomic.
 */
async function writeMarkers<Result>(
  client: KvClient,
  transaction: AnyTransaction,
  { requestId, ...call }: RequestOptions,
  send: (ifEmpty: boolean) => Promise<Result>,
): Promise<Result> {
  const result = await orFailure(send(true), ['CONDITION_FAILED', ...unsupportedCodes]);
  if (!(result instanceof MokvError)) return result;
  // An error with a `reason` comes from a failed increment in the transaction, not from the `ifEmpty` condition.
  if (result.metadata.reason !== undefined) throw result;
  const hasFailed = result.code === 'CONDITION_FAILED';
  // If the server already has a result for this request ID, this is a retry. Resend without checking the current
  // values: the server returns the original result without writing again.
  if (!hasFailed && requestId && (await client.outcome(requestId, call)).known) return send(false);
  // Look up which key would lose its value, since the server's error doesn't identify it.
  const key = await findErasedKey(client, transaction, call);
  if (hasFailed || key !== undefined)
    throw missingValueError(key, hasFailed && requestId !== undefined);
  return send(false);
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

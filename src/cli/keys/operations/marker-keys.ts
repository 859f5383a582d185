import type {
  AnyOperation,
  AnyTransaction,
  Compare,
  Condition,
  RequestOptions,
  SetOptions,
  SetResult,
  TxnResult,
} from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import { isAtRevision } from '../../arguments/write-options.ts';
import { hasCode, orFailure, reworded } from '../../errors.ts';

const limits = {
  /** Attempts of a transaction whose keys change between the read and the write. */
  attemptsMax: 10,
} as const;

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
 * Runs a transaction. Rejects with USAGE, and writes nothing, if a marker in the chosen branch has a value.
 *
 * No comparison means "absent or empty", and an added one that failed would run `else`. So the branch is chosen first,
 * and sent alone with comparisons that repeat what was read.
 */
export async function commitWithMarkers(
  client: KvClient,
  transaction: AnyTransaction,
  call: RequestOptions,
): Promise<TxnResult> {
  if (![...transaction.success, ...transaction.failure].some(isMarker))
    return client.txn(transaction, call);
  const replayed = await replay(client, transaction, call);
  if (replayed !== undefined) return replayed;
  for (let left = call.requestId ? 1 : limits.attemptsMax; left > 0; left -= 1) {
    const result = await attempt(client, transaction, call);
    if (result !== undefined) return result;
  }
  throw conflictError();
}

/** Resolves with undefined if a concurrent change kept it from writing. */
async function attempt(
  client: KvClient,
  { compares, success, failure }: AnyTransaction,
  call: RequestOptions,
): Promise<TxnResult | undefined> {
  const { requestId: _, ...read } = call;
  const pinnedKeys = failure.some(isMarker) ? compares.map(({ key }) => key) : [];
  const pins = (await readKeys(client, pinnedKeys, call)).map(({ key, item }) =>
    isAtRevision(key, item?.modRevision ?? 0),
  );
  const holds = compares.length === 0 || (await client.txn({ compares }, read)).succeeded;
  const branch = holds ? success : failure;
  if (!holds && !branch.some(isMarker)) {
    const result = await client.txn({ compares, failure }, call);
    return result.succeeded ? undefined : result;
  }
  const guards = (await readKeys(client, markerKeys(branch), call)).map(({ key, item }) => {
    if (item?.value.length) throw missingValueError(key);
    return guardOf(key, item !== undefined);
  });
  const result = await client.txn(
    { compares: [...(holds ? compares : pins), ...guards], success: branch },
    call,
  );
  return result.succeeded ? { ...result, succeeded: holds } : undefined;
}

/** The cluster answers a known request ID only for the identical request, so this rebuilds the earlier attempt. */
async function replay(
  client: KvClient,
  { compares, success, failure }: AnyTransaction,
  call: RequestOptions,
): Promise<TxnResult | undefined> {
  const { requestId, ...read } = call;
  const outcome = requestId && (await client.outcome(requestId, read));
  if (!outcome?.known || outcome.txn === undefined) return undefined;
  const { succeeded, revision } = outcome.txn;
  if (!succeeded && failure.some(isMarker)) throw conflictError();
  const guards = (await readKeys(client, markerKeys(success), call)).map(({ key, item }) =>
    guardOf(key, item !== undefined && item.createRevision < revision),
  );
  return client.txn(
    succeeded ? { compares: [...compares, ...guards], success } : { compares, failure },
    call,
  );
}

function guardOf(key: string, exists: boolean): Compare {
  return exists ? { key, relation: 'equal', target: isEmpty } : isAtRevision(key, 0);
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

async function readKeys(
  client: KvClient,
  keys: readonly string[],
  { signal, deadline }: RequestOptions,
) {
  try {
    return await Promise.all(
      keys.map(async (key) => ({ key, item: await client.find(key, { signal, deadline }) })),
    );
  } catch (error) {
    const hint = 'a set without a value must read its key; value: "" only writes';
    throw hasCode(error, 'PERMISSION_DENIED') ? reworded(error, { hint }) : error;
  }
}

function conflictError(): MokvError {
  return new MokvError(
    'CONDITION_FAILED',
    'keys of the transaction changed concurrently; nothing was written',
    {
      hint: 'retry, with a new --request-id if you gave one',
    },
  );
}

import { type api, mokv } from '../../api/gen/messages.js';
import type { CallOptions, NoteOptions, RequestId } from '../kv-api.ts';
import { Call, type Caller, type Category, type Scope } from './core/call.ts';
import { limits as schedulerLimits } from './core/scheduler.ts';

const limits = {
  /** An upper bound on an operation's request ID, numeric fields and framing. */
  overheadBytes: 160,
  /** The most UTF-8 bytes that a UTF-16 code unit can take. */
  bytesPerCharacter: 3,
} as const;

/** What the transports need to send a call. */
export interface Request {
  readonly options: CallOptions;
  /** Set if the call can be part of a message. */
  readonly operation?: mokv.v1.IOperation;
  /** Set for any other call. Sends it as an RPC of its own, with failover. */
  readonly send?: (call: ScheduledCall, options: CallOptions) => Promise<unknown>;
}

export type ScheduledCall = Call<Request>;

/** Creates the call for an operation. One that would take up most of a stream gets an RPC of its own. */
export function operationCall(
  request: Request & { readonly operation: mokv.v1.IOperation },
  requestId: RequestId | undefined,
  caller: Caller,
): ScheduledCall {
  const { operation } = request;
  const scope = scopeOf(operation);
  const category: Category =
    scope.bytes > schedulerLimits.rpcBytesMax / 2 ? 'request' : 'operation';
  const call = new Call<Request>(category, scope, request, caller);
  call.chosenId = requestId;
  call.needsId = hasIncrement(operation);
  return call;
}

/** The operation as its current attempt sends it. */
export function messageOf({
  request: { operation = {} },
  sentId,
}: ScheduledCall): mokv.v1.IOperation {
  return sentId === undefined ? operation : withFields(operation, { requestId: sentId });
}

export function withNote(
  operation: mokv.v1.IOperation,
  { note, changeset }: NoteOptions,
): mokv.v1.IOperation {
  if (!note && !changeset) return operation;
  return withFields(operation, { note: note || null, changeset: changeset || null });
}

function withFields(
  operation: mokv.v1.IOperation,
  fields: Pick<api.ISetRequest, 'requestId' | 'note' | 'changeset'>,
): mokv.v1.IOperation {
  const { set, delete: deletion, deleteRange, touch, increment, txn } = operation;
  if (set) return { ...operation, set: { ...set, ...fields } };
  if (deletion) return { ...operation, delete: { ...deletion, ...fields } };
  if (deleteRange) return { deleteRange: { ...deleteRange, ...fields } };
  if (touch) return { touch: { ...touch, ...fields } };
  if (increment) return { increment: { ...increment, ...fields } };
  return txn ? { txn: { ...txn, ...fields } } : operation;
}

export function joinScopes(scopes: readonly Scope[]): Scope {
  return {
    keys: [...new Set(scopes.flatMap(({ keys }) => keys))],
    prefixes: [...new Set(scopes.flatMap(({ prefixes }) => prefixes))],
    isRead: scopes.every(({ isRead }) => isRead),
    growth: scopes.reduce((most, { growth }) => Math.max(most, growth), 0),
    bytes: scopes.reduce((sum, { bytes }) => sum + bytes, 0),
  };
}

const none: readonly string[] = [];

function scopeOf(operation: mokv.v1.IOperation): Scope {
  const { get, set, delete: deletion, touch, increment, deleteRange, txn } = operation;
  const bytes = bytesOf(operation) + limits.overheadBytes;
  const growth = set ? 2 : Number(Boolean(touch));
  const single = get ?? set ?? deletion ?? touch ?? increment;
  if (single)
    return { keys: [single.key ?? ''], prefixes: none, isRead: Boolean(get), growth, bytes };
  if (!txn)
    return {
      keys: none,
      prefixes: [deleteRange?.range?.prefix ?? ''],
      isRead: false,
      growth,
      bytes,
    };
  const compared = (txn.compares ?? []).map(({ key }) => ({ get: { key: key ?? '' } }));
  const steps = [...compared, ...(txn.success ?? []), ...(txn.failure ?? [])];
  return { ...joinScopes(steps.map(scopeOf)), isRead: false, bytes };
}

/** Plain gets and sets, the common case, are not encoded twice. */
function bytesOf(operation: mokv.v1.IOperation): number {
  const { get, set } = operation;
  if (get) return (get.key?.length ?? 0) * limits.bytesPerCharacter;
  if (!set || set.condition || operation.rawKey) return mokv.v1.Operation.encode(operation).len;
  const characters =
    (set.key?.length ?? 0) + (set.note?.length ?? 0) + (set.changeset?.length ?? 0);
  return characters * limits.bytesPerCharacter + (set.value?.byteLength ?? 0);
}

function hasIncrement({ increment, txn }: mokv.v1.IOperation): boolean {
  return Boolean(increment || txn?.success?.some(hasIncrement) || txn?.failure?.some(hasIncrement));
}

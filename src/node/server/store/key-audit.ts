import type { mokv } from '../../../api/gen/messages.js';
import { MokvError } from '../../../shared/errors.ts';
import type { AuditedCaller, AuditObject, AuditRecorder } from '../audit.ts';

/**
 * What a call did to a key or to a range of keys, and with which outcome. Without key and range, the call failed
 * before it named any.
 */
export interface KeyAct {
  readonly operation: string;
  readonly key?: string;
  readonly range?: mokv.v1.IKeyRange;
  /** How many keys of the range were deleted. */
  readonly keys?: number;
  /** Whether it changes the key. */
  readonly writes?: boolean;
  /** Whether it reveals something of the value. */
  readonly reads?: boolean;
  readonly outcome: string;
  readonly revision?: number | undefined;
}

/** Records those acts that the configuration selects. */
export type KeyAuditor = (acts: readonly KeyAct[]) => void;

/** The caller of a batch, a pipeline or an import. */
export interface KeyCaller {
  readonly user: string;
  readonly audit: KeyAuditor | undefined;
}

/** Undefined when no keys are audited, so that callers need not collect anything for it. */
export function keyAuditor(
  audit: AuditRecorder,
  method: string,
  caller: AuditedCaller,
): KeyAuditor | undefined {
  if (audit.writes === undefined && audit.reads === undefined) return undefined;
  return (acts) => {
    for (const act of acts) {
      const kind = kindOf(audit, act);
      if (kind === undefined) continue;
      const { operation, outcome, revision } = act;
      audit.record({ kind, caller, method, operation, object: objectOf(act), outcome, revision });
    }
  };
}

/** The acts of an operation. A transaction has several, each with an outcome of its own. */
export function actsOf(
  operation: mokv.v1.IOperation,
  result: mokv.v1.IOperationResult,
): readonly KeyAct[] {
  return operation.txn ? actsOfTransaction(operation.txn, result) : actsOfPlain(operation, result);
}

/** A transaction inside a transaction is refused, and is no act. */
function actsOfPlain(
  { get, set, delete: deletion, touch, deleteRange }: mokv.v1.IOperation,
  result: mokv.v1.IOperationResult,
): readonly KeyAct[] {
  const end = endOf(result);
  if (get) return [{ operation: 'get', key: get.key ?? '', reads: true, ...end }];
  if (deleteRange) return actsOfRange(deleteRange, result);
  const write = set ?? deletion ?? touch;
  if (!write) return [];
  const name = set ? 'set' : deletion ? 'delete' : 'touch';
  const reads = Boolean(
    write.condition?.value ?? ('returnPrevious' in write && write.returnPrevious),
  );
  return [{ operation: name, key: write.key ?? '', writes: true, reads, ...end }];
}

/** A dry run deletes nothing, and is no act. */
function actsOfRange(
  { range, dryRun }: mokv.v1.IDeleteRangeRequest,
  result: mokv.v1.IOperationResult,
): readonly KeyAct[] {
  if (dryRun) return [];
  const keys = result.deleteRange?.deleted;
  const known = typeof keys === 'number' ? { keys } : {};
  const what = { operation: 'deleteRange', range: range ?? {}, writes: true };
  return [{ ...what, ...known, ...endOf(result) }];
}

function actsOfTransaction(
  { compares, success, failure }: mokv.v1.ITxnRequest,
  result: mokv.v1.IOperationResult,
): readonly KeyAct[] {
  const { txn } = result;
  const compared = (compares ?? []).map(
    ({ key }): KeyAct => ({ operation: 'compare', key: key ?? '', reads: true, ...endOf(result) }),
  );
  // When neither list was executed, both are recorded.
  const operations = txn
    ? ((txn.succeeded ? success : failure) ?? [])
    : [...(success ?? []), ...(failure ?? [])];
  return [
    ...compared,
    ...operations.flatMap((one, position) => actsOfPlain(one, txn?.results?.[position] ?? result)),
  ];
}

/** The outcome in the record of a call that ended with this error, or without any. */
export function outcomeOf(error: unknown): string {
  if (error === undefined) return 'OK';
  return error instanceof MokvError ? error.code : 'INTERNAL';
}

function endOf(result: mokv.v1.IOperationResult): Pick<KeyAct, 'outcome' | 'revision'> {
  if (result.failure) return { outcome: result.failure.code ?? '' };
  const { get, set, delete: deletion, touch, deleteRange, txn } = result;
  const answer = get ?? set ?? deletion ?? touch ?? deleteRange ?? txn;
  return { outcome: 'OK', revision: answer?.revision ?? undefined };
}

function kindOf({ writes, reads }: AuditRecorder, act: KeyAct): 'write' | 'read' | undefined {
  if (act.writes && isIn(writes, act)) return 'write';
  return act.reads && isIn(reads, act) ? 'read' : undefined;
}

function isIn(scope: AuditRecorder['writes'], { key, range }: KeyAct): boolean {
  if (scope === undefined) return false;
  if (key !== undefined) return scope.has(key);
  return range === undefined || scope.meets(range);
}

function objectOf({ key, range, keys }: KeyAct): AuditObject {
  if (key !== undefined) return { key };
  if (range === undefined) return {};
  const { prefix, start, end } = range;
  const given = {
    ...(start ? { start } : {}),
    ...(end ? { end } : {}),
    ...(keys === undefined ? {} : { keys }),
  };
  return prefix || !(start || end) ? { prefix: prefix ?? '', ...given } : given;
}

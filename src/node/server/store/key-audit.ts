import { textOf } from '../../../shared/keys/byte-string.ts';
import { type AuditObject, type AuditRecorder, type KeyScope, outcomeOf } from '../audit.ts';
import { type KeyAccess, nameOfRange, type StoreRecord } from './key-access.ts';

/** The result of a key access: an error, or success, usually with a revision. */
export interface AccessResult {
  readonly error?: unknown;
  readonly revision?: number | undefined;
}

/** Whether key auditing is enabled. If not, callers can skip collecting data for `auditAccesses`. */
export function auditsKeys({ writes, reads }: AuditRecorder): boolean {
  return writes !== undefined || reads !== undefined;
}

/** Records the key accesses that fall within the configured audit scopes. */
export function auditAccesses(
  audit: AuditRecorder,
  { method, identity }: StoreRecord,
  uses: readonly KeyAccess[],
  { error, revision }: AccessResult,
): void {
  for (const use of uses) {
    const kind = kindOf(audit, use);
    if (kind === undefined) continue;
    const end = isKeyMissing(use)
      ? { outcome: 'NOT_FOUND' }
      : { outcome: outcomeOf(error), revision };
    audit.record({
      kind,
      caller: identity,
      method,
      operation: use.operation,
      object: toAuditObject(use),
      ...end,
    });
  }
}

function kindOf(
  audit: AuditRecorder,
  { keys, writes, reads }: KeyAccess,
): 'write' | 'read' | undefined {
  const isIn = (scope: KeyScope | undefined): boolean =>
    scope !== undefined && (keys === undefined || scope.overlaps(keys));
  if (writes && isIn(audit.writes)) return 'write';
  return reads && isIn(audit.reads) ? 'read' : undefined;
}

/** Detects a get or touch of a missing key, which can happen inside a successful transaction. */
function isKeyMissing({ result }: KeyAccess): boolean {
  return result?.type === 'notFound' || (result?.type === 'get' && result.item === undefined);
}

export function toAuditObject({ keys, result }: Pick<KeyAccess, 'keys' | 'result'>): AuditObject {
  if (keys === undefined) return {};
  if (typeof keys === 'string') return { key: textOf(keys) };
  const { prefix, start, end } = nameOfRange(keys);
  const object: Record<string, string | number> = {};
  if (prefix || !(start || end)) object.prefix = prefix ?? '';
  if (start) object.start = start;
  if (end) object.end = end;
  if (result?.type === 'deleteRange') object.keys = result.deleted;
  return object;
}

import { MokvError } from '../../../shared/errors.ts';
import type { Permission } from '../access/caller.ts';
import { isRejectedCredential } from '../access/rejected-credential.ts';
import type { AuditObject, AuditRecorder } from '../audit.ts';
import { outcomeOf } from '../audit.ts';
import type { KeyAccess } from '../store/key-access.ts';
import { auditAccesses, auditsKeys } from '../store/key-audit.ts';
import type { CallRecorder } from './call-recorder.ts';

/** How a method's calls are audited. Methods without a rule are not audited. */
export type AuditRule<Request> =
  /** Audited as an admin action, unless `objectOf` returns undefined for a read-only request. */
  | {
      readonly type: 'admin';
      readonly objectOf?: (request: Request) => AuditObject | undefined;
    }
  /** Requires the `admin` permission, but is read-only and not audited. */
  | { readonly type: 'unaudited' }
  /**
   * For methods that access keys, which the store service normally audits. A call that the auth interceptor rejects
   * never reaches that service, so `usesOf` describes the attempted access for the audit record. `request` is undefined
   * for streams and undecodable requests.
   */
  | {
      readonly type: 'keys';
      readonly usesOf: (request: Request | undefined, user: string) => readonly KeyAccess[];
    };

/** The result of a call. `error` is set on failure. */
interface CallResult {
  readonly response?: unknown;
  readonly error?: unknown;
}

/** Audits a call. `request` is undefined for a stream, and an error if it could not be decoded. */
export type CallAudit<Request> = (
  record: CallRecorder,
  request: Request | MokvError | undefined,
  result: CallResult,
) => void;

/**
 * Creates the function that audits a method's calls. Returns undefined if the method is never audited, which avoids any
 * per-call overhead. `CallRecorder` audits calls with a rejected credential instead, subject to a rate limit.
 */
export function callAudit<Request>(
  audit: AuditRecorder,
  method: string,
  rule: AuditRule<Request> | undefined,
): CallAudit<Request> | undefined {
  if (rule === undefined || rule.type === 'unaudited') return undefined;
  if (rule.type === 'admin') {
    return (record, request, { response, error }) => {
      const known = isDecoded(request) && rule.objectOf ? rule.objectOf(request) : {};
      if (known === undefined || isRejectedCredential(error)) return;
      const object = { ...known, ...record.auditDetail };
      const end = { outcome: outcomeOf(error), revision: revisionOf(response) };
      audit.record({ kind: 'admin', caller: record.identity, method, object, ...end });
    };
  }
  if (!auditsKeys(audit)) return undefined;
  return (record, request, { error }) => {
    if (record.isAdmitted || isRejectedCredential(error)) return;
    const uses = rule.usesOf(isDecoded(request) ? request : undefined, record.origin.user);
    auditAccesses(audit, record, uses, { error });
  };
}

function isDecoded<Request>(request: Request | MokvError | undefined): request is Request {
  return request !== undefined && !(request instanceof MokvError);
}

function revisionOf(response: unknown): number | undefined {
  const isObject = typeof response === 'object' && response !== null && 'revision' in response;
  return isObject && typeof response.revision === 'number' ? response.revision : undefined;
}

/**
 * Returns the permission and audit rules for a method that may access any key. If the auth interceptor rejects a call,
 * the audit record contains the operation but no keys.
 */
export function usesKeys(operation: string): {
  readonly requires: Permission;
  readonly audit: AuditRule<unknown>;
} {
  return {
    requires: { type: 'someKey', actions: ['produce', 'consume'] },
    audit: { type: 'keys', usesOf: () => [{ operation, writes: true, reads: true }] },
  };
}

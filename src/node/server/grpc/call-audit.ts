import { MokvError } from '../../../shared/errors.ts';
import type { AuditObject, AuditRecorder } from '../audit.ts';
import { outcomeOf } from '../audit.ts';
import { auditsKeys, recordUses } from '../store/key-audit.ts';
import type { KeyUse } from '../store/key-uses.ts';
import type { CallContext, UserRequirement } from './call-context.ts';

/** How the calls of a method are recorded in the audit log. Calls of a method without a rule are not recorded. */
export type AuditRule<Request> =
  /** Every call is recorded as administration, unless `objectOf` returns undefined for a request that only reads. */
  | {
      readonly type: 'admin';
      readonly objectOf?: (request: Request) => AuditObject | undefined;
    }
  /** The method needs the right `admin`, but changes nothing and is not recorded. */
  | { readonly type: 'look' }
  /**
   * The store service records what the method does to keys. A call that the gate refuses does not get that far, and is
   * recorded with these uses. `request` is undefined for a stream, and if it could not be read.
   */
  | {
      readonly type: 'keys';
      readonly usesOf: (request: Request | undefined, user: string) => readonly KeyUse[];
    };

/** The result of a call, which failed if `error` is not undefined. */
interface CallResult {
  readonly response?: unknown;
  readonly error?: unknown;
}

/** Records a call. `request` is undefined for a stream, and an error if the request could not be read. */
export type CallAudit<Request> = (
  context: CallContext,
  request: Request | MokvError | undefined,
  ending: CallResult,
) => void;

/** Returns undefined if calls of the method are never recorded, so that they cost nothing. */
export function callAudit<Request>(
  audit: AuditRecorder,
  method: string,
  rule: AuditRule<Request> | undefined,
): CallAudit<Request> | undefined {
  if (rule === undefined || rule.type === 'look') return undefined;
  if (rule.type === 'admin') {
    return (context, request, { response, error }) => {
      const known = isKnown(request) && rule.objectOf ? rule.objectOf(request) : {};
      if (known === undefined) return;
      const object = { ...known, ...context.auditDetail };
      const end = { outcome: outcomeOf(error), revision: revisionOf(response) };
      audit.record({ kind: 'admin', caller: context.identity, method, object, ...end });
    };
  }
  if (!auditsKeys(audit)) return undefined;
  return (context, request, { error }) => {
    if (context.isAdmitted) return;
    recordUses(audit, context, rule.usesOf(isKnown(request) ? request : undefined, context.user), {
      error,
    });
  };
}

function isKnown<Request>(request: Request | MokvError | undefined): request is Request {
  return request !== undefined && !(request instanceof MokvError);
}

function revisionOf(response: unknown): number | undefined {
  const isObject = typeof response === 'object' && response !== null && 'revision' in response;
  return isObject && typeof response.revision === 'number' ? response.revision : undefined;
}

/** The rules of a method that may use any keys. A call that the gate refuses is recorded without them. */
export function usesKeys(operation: string): {
  readonly requires: UserRequirement;
  readonly audit: AuditRule<unknown>;
} {
  return {
    requires: { type: 'someKey', actions: ['produce', 'consume'] },
    audit: { type: 'keys', usesOf: () => [{ operation, writes: true, reads: true }] },
  };
}

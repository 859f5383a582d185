import type { mokv } from '../../../api/gen/messages.js';
import { MokvError } from '../../../shared/errors.ts';
import type { AuditObject, AuditRecorder } from '../audit.ts';
import { actsOf, type KeyAct, keyAuditor, outcomeOf } from '../store/key-audit.ts';
import type { CallContext } from './call-context.ts';

/** How the calls of a method are recorded in the audit log. Calls of a method without a rule are not recorded. */
export type AuditRule<Request, Response> =
  /** Every call is recorded as administration, unless `objectOf` returns undefined for a request that only reads. */
  | {
      readonly type: 'admin';
      readonly objectOf?: (request: Request) => AuditObject | undefined;
    }
  /** The method needs the right `admin`, but changes nothing and is not recorded. */
  | { readonly type: 'look' }
  /** The method is one operation of the kind that batches contain. */
  | {
      readonly type: 'operation';
      readonly operationOf: (request: Request) => mokv.v1.IOperation;
      readonly resultOf: (response: Response) => mokv.v1.IOperationResult;
    }
  /** The method returns the keys of a range with their values. */
  | {
      readonly type: 'range';
      readonly operation: 'list' | 'watch';
      readonly rangeOf: (request: Request) => mokv.v1.IKeyRange | null | undefined;
    }
  /** The method records each key itself. Only refused calls are recorded here. */
  | {
      readonly type: 'each';
      readonly refusedOf: (request: Request | undefined, outcome: string) => readonly KeyAct[];
    };

/** The result of a call, which failed if `error` is not undefined. */
interface CallResult<Response> {
  readonly response?: Response;
  readonly error?: unknown;
}

/** Records a call. `request` is undefined for a stream, and an error if the request could not be read. */
export type CallAudit<Request, Response> = (
  context: CallContext,
  request: Request | MokvError | undefined,
  ending: CallResult<Response>,
) => void;

/** Returns undefined if calls of the method are never recorded, so that they cost nothing. */
export function callAudit<Request, Response>(
  audit: AuditRecorder,
  method: string,
  rule: AuditRule<Request, Response> | undefined,
): CallAudit<Request, Response> | undefined {
  if (rule === undefined || rule.type === 'look') return undefined;
  if (rule.type === 'admin') {
    return (context, request, { response, error }) => {
      const known = isKnown(request) && rule.objectOf ? rule.objectOf(request) : {};
      if (known === undefined) return;
      const object = { ...known, ...context.auditDetail };
      const end = { outcome: outcomeOf(error), revision: revisionOf(response) };
      audit.record({ kind: 'admin', caller: context.caller, method, object, ...end });
    };
  }
  if (audit.writes === undefined && audit.reads === undefined) return undefined;
  return (context, request, ending) => {
    const acts = actsOfCall(rule, isKnown(request) ? request : undefined, {
      ...ending,
      isAdmitted: context.isAdmitted,
    });
    keyAuditor(audit, method, context.caller)?.(acts);
  };
}

function actsOfCall<Request, Response>(
  rule: Extract<AuditRule<Request, Response>, { type: 'operation' | 'range' | 'each' }>,
  request: Request | undefined,
  { response, error, isAdmitted }: CallResult<Response> & { readonly isAdmitted: boolean },
): readonly KeyAct[] {
  const outcome = outcomeOf(error);
  if (rule.type === 'each') return isAdmitted ? [] : rule.refusedOf(request, outcome);
  if (request === undefined) return [];
  if (rule.type === 'range') {
    const range = rule.rangeOf(request) ?? {};
    return [{ operation: rule.operation, range, reads: true, outcome }];
  }
  const result = response === undefined ? { failure: { code: outcome } } : rule.resultOf(response);
  return actsOf(rule.operationOf(request), result);
}

function isKnown<Request>(request: Request | MokvError | undefined): request is Request {
  return request !== undefined && !(request instanceof MokvError);
}

function revisionOf(response: unknown): number | undefined {
  const isObject = typeof response === 'object' && response !== null && 'revision' in response;
  return isObject && typeof response.revision === 'number' ? response.revision : undefined;
}

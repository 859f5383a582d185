import { type CallStatus, toCallStatus } from '../../../api/error-status.ts';
import { keysService } from '../../../api/services.ts';
import { statusCodes } from '../../../api/status.ts';
import { MokvError } from '../../../shared/errors.ts';
import { InvariantViolation } from '../../../shared/invariant.ts';
import { isRejectedCredential } from '../access/rejected-credential.ts';
import type { Access } from '../activity/key-target.ts';
import { Origin } from '../activity/origin.ts';
import type { AuditedCaller, AuditObject } from '../audit.ts';
import { nonMemberError } from '../errors.ts';
import {
  type CallRecord,
  type IncomingCall,
  type Interceptor,
  isPastDeadline,
} from './interceptor.ts';
import { withClientAddress } from './leader-routing.ts';

/** Methods whose operations count as requests, instead of the call. */
const batchMethods: ReadonlySet<string> = new Set(
  [keysService.batch, keysService.pipeline, keysService.import].map(({ path }) => path),
);

/** Collects what the access log, the metrics and the audit log say about one call, whether or not it is admitted. */
export class CallRecorder {
  readonly method: string;
  /** The key of a single-key request. */
  key: string | undefined;
  requestBytes = 0;
  /** Whether the call has reached its handler. */
  isAdmitted = false;
  isLongLived = false;
  /** Extra fields that the handler adds to the call's audit record. */
  auditDetail: AuditObject | undefined;
  /** Set by the store service, to name the keys of a slow or large call. */
  accesses: readonly Access[] | undefined;
  readonly #interceptor: Interceptor;
  readonly #call: IncomingCall;
  #startedMs = performance.now();
  /** Undefined until the caller is authenticated. */
  #origin: Origin | undefined;

  constructor(interceptor: Interceptor, method: string, call: IncomingCall) {
    this.#interceptor = interceptor;
    this.method = method;
    this.#call = call;
  }

  attributeTo(user: string): Origin {
    this.#origin = this.#originOf(user);
    return this.#origin;
  }

  get origin(): Origin {
    return this.#origin ?? this.#originOf('');
  }

  get identity(): AuditedCaller {
    const auth = this.#call.getAuthContext();
    return auth.forwarded ?? { user: this.#origin?.user, peer: this.#call.getPeer(), auth };
  }

  /** Leaves the time so far out of the call's recorded duration. */
  restartTimer(): void {
    this.#startedMs = performance.now();
  }

  /** Audits a login as `user`, or a failed authentication if it is undefined. */
  auditAuthentication(user: string | undefined, object: AuditObject): void {
    const outcome = user === undefined ? 'UNAUTHENTICATED' : 'OK';
    const caller = { ...this.identity, user };
    this.#interceptor.audit.record({ kind: 'auth', caller, method: this.method, object, outcome });
  }

  succeeded(): void {
    this.#record(statusCodes.OK, undefined, false);
  }

  /** Records a call that the leader executed, with its status code. */
  forwarded(code: number): void {
    this.#record(code, undefined, true);
  }

  /** Records the failure and returns the status to send. */
  failed(error: unknown): CallStatus {
    if (error instanceof InvariantViolation) throw error;
    if (isRejectedCredential(error)) {
      // A failed login must not be attributed to the user of the connection's certificate.
      this.#origin = undefined;
      this.auditAuthentication(undefined, error.attempt);
    }
    const { node } = this.#interceptor;
    const status = toCallStatus(nonMemberError(error, node) ?? withClientAddress(error, node));
    this.#record(status.code, error, false);
    return status;
  }

  #originOf(user: string): Origin {
    const call = this.#call;
    if (call.client) return this.#interceptor.activity.originOf(call.client, user);
    return new Origin(user, call.getPeer(), call.getAuthContext().forwarded?.program ?? '');
  }

  #record(code: number, error: unknown, isForwarded: boolean): void {
    const call = this.#call;
    const record = {
      method: this.method,
      user: this.#origin?.user,
      peer: call.getPeer(),
      code: call.cancelled ? cancellationCode(call) : code,
      durationMs: performance.now() - this.#startedMs,
      error,
      key: this.key,
      isForwarded,
      isMonitoring: call.isMonitoring,
    };
    this.#interceptor.record(record);
    const bytes = this.requestBytes + call.responseBytes;
    if (this.#interceptor.activity.wants(record.durationMs, bytes)) this.#count(record, bytes);
  }

  /** Counts the call as a request of its client, unless the leader, its operations or its watches count instead. */
  #count({ method, code, error, durationMs, isForwarded }: CallRecord, bytes: number): void {
    if (isForwarded || this.isLongLived || (this.isAdmitted && batchMethods.has(method))) return;
    this.#interceptor.activity.requestEnded(this, {
      durationMs,
      bytes,
      failure: code === statusCodes.OK ? undefined : error instanceof MokvError ? error : {},
      accessesOf: () => this.accesses,
    });
  }
}

/** Returns the gRPC status code for a call that timed out or whose client disconnected. */
function cancellationCode(call: IncomingCall): number {
  return isPastDeadline(call) ? statusCodes.DEADLINE_EXCEEDED : statusCodes.CANCELLED;
}

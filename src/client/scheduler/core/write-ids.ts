import type { api } from '../../../api/gen/messages.js';
import { isDefinitiveFailure } from '../../../shared/cluster/leader-errors.ts';
import { hintOf, MokvError } from '../../../shared/errors.ts';
import type { RequestId } from '../../kv-api.ts';
import { RequestIds } from './request-ids.ts';

const limits = {
  /**
   * How long to send writes without request IDs after the cluster rejects an ID. A cluster rejects IDs while it has
   * members running Go mökv, so the client periodically tries them again in case those members have left.
   */
  withoutIdMs: 1000,
  /** How long a cluster that used to accept request IDs must keep rejecting them before the client omits them. */
  rejectionGraceMs: 2000,
} as const;

/** The state of one write, from its first attempt until its outcome is known. */
export interface SentWrite {
  /** The request ID. Undefined before the first attempt, and for reads. */
  id: RequestId | undefined;
  /** The caller-supplied request ID, if any. */
  readonly chosenId: RequestId | undefined;
  /**
   * Whether the request ID must always be sent. Set for increments: a cluster that rejects request IDs also rejects
   * increments, so retrying without the ID would not help.
   */
  readonly needsId: boolean;
  /** The ID as the last attempt sent it, if it did. It makes the write safe to retry. */
  sentId: api.IRequestId | undefined;
  /** The error from an earlier attempt that may have been applied, if any. */
  unknown: MokvError | undefined;
}

/**
 * Makes writes idempotent with request IDs. A write with an unknown outcome is retried with the same ID. If the outcome
 * remains unknown, the write fails with an OUTCOME_UNKNOWN error that includes the ID.
 */
export class WriteIds {
  readonly #ids: RequestIds;
  /** Request IDs are omitted until this time. */
  #withoutIdUntilMs = Number.NEGATIVE_INFINITY;
  #wereIdsAccepted = false;
  #rejectedSinceMs: number | undefined;

  constructor(clientName: () => string) {
    this.#ids = new RequestIds(clientName);
  }

  /** Sets `sentId` for the next attempt. It is omitted while the cluster rejects IDs because it has Go mökv members. */
  prepare(write: SentWrite, nowMs: number): void {
    write.id ??= write.chosenId ?? this.#ids.open();
    const hasId = nowMs >= this.#withoutIdUntilMs || mustKeepId(write) || write.unknown;
    write.sentId = hasId ? this.#ids.toMessage(write.id) : undefined;
  }

  markAccepted(): void {
    this.#wereIdsAccepted = true;
    this.#rejectedSinceMs = undefined;
  }

  /**
   * Decides how to proceed after a failed attempt. Returns `'without id'` to resend the write to the same server
   * without its request ID. Otherwise returns an error, which triggers a failover if it is retryable (see `canResume`)
   * and fails the write if not.
   */
  handleFailure(write: SentWrite, failure: MokvError, nowMs: number): MokvError | 'without id' {
    if (write.sentId === undefined) return failure;
    if (failure.code === 'OUTCOME_UNKNOWN') {
      write.unknown = failure;
      return asRetryable(failure);
    }
    if (failure.code !== 'UNIMPLEMENTED' || mustKeepId(write)) return failure;
    return this.#mayDropId(write, nowMs) ? 'without id' : asRetryable(failure);
  }

  /**
   * Whether a write may be resent without a request ID after the cluster rejected the ID. Never true if an earlier
   * attempt may have been applied. If IDs used to work, waits for a grace period first, because the rejection may be
   * temporary: a leader assumes that members it has not reached yet run Go mökv, which does not support IDs.
   */
  #mayDropId({ unknown }: SentWrite, nowMs: number): boolean {
    this.#rejectedSinceMs ??= nowMs;
    const mayBeTransient =
      this.#wereIdsAccepted && nowMs - this.#rejectedSinceMs < limits.rejectionGraceMs;
    if (unknown !== undefined || mayBeTransient) return false;
    this.#withoutIdUntilMs = nowMs + limits.withoutIdMs;
    return true;
  }

  /** Releases the write's ID once the caller has the result, so that the cluster can discard the outcome. */
  close({ id }: SentWrite): void {
    if (id !== undefined) this.#ids.close(id);
  }

  /** Returns the error to report to the caller when the write's last attempt failed with `error`. */
  finalError(write: SentWrite, error: unknown): unknown {
    const { id, unknown } = write;
    if (id === undefined) return error;
    const code = error instanceof MokvError ? error.code : undefined;
    if (unknown === undefined || isFinal(write, error)) {
      if (code === 'OUTCOME_UNKNOWN') this.#ids.leaveUnresolved(id);
      else this.#ids.close(id);
      return error;
    }
    this.#ids.leaveUnresolved(id);
    const { message, hint, metadata } = unknown;
    return new MokvError('OUTCOME_UNKNOWN', message, {
      hint,
      metadata: { ...metadata, request_client: id.client, request_sequence: `${id.sequence}` },
      cause: unknown,
    });
  }
}

/** Whether the error proves that no attempt is applied. A guard's refusal uses up an automatic request ID. */
function isFinal({ chosenId }: SentWrite, error: unknown): boolean {
  if (!(error instanceof MokvError)) return false;
  const isRefusal = ['quota', 'schema', 'refused'].includes(error.metadata.reason ?? '');
  return isDefinitiveFailure(error.code) || (isRefusal && chosenId === undefined);
}

function mustKeepId({ chosenId, needsId }: SentWrite): boolean {
  return chosenId !== undefined || needsId;
}

/** Wraps a failure as UNAVAILABLE, so that the call is retried on another server. */
export function asRetryable(failure: MokvError): MokvError {
  return new MokvError('UNAVAILABLE', failure.message, { hint: hintOf(failure), cause: failure });
}

import type { api } from '../../api/gen/messages.js';
import { keysService, type Method } from '../../api/services.ts';
import { isDefinitiveFailure } from '../../shared/cluster/leader-errors.ts';
import { hintOf, MokvError } from '../../shared/errors.ts';
import type { CallLimits } from '../connection/call-limits.ts';
import type { Connection } from '../connection/connection.ts';
import type { RequestId, RequestOptions } from '../kv-api.ts';
import { toCallError, toReadError, toWriteError } from '../routing/call-errors.ts';
import { callKinds } from '../routing/call-kinds.ts';
import type { RoutedCalls } from '../routing/routed-calls.ts';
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
  /** Whether the last attempt included the ID, which makes the write safe to retry. */
  hasId: boolean;
  /** The error from an earlier attempt that may have been applied, if any. */
  unknown: MokvError | undefined;
}

type WithRequestId = { requestId?: api.IRequestId | null };

/**
 * Makes writes idempotent with request IDs. A write with an unknown outcome is retried with the same ID, but only on a
 * server confirmed to be mokv, because mökv (the Go project) would apply it twice. If the outcome remains unknown, the
 * write fails with an OUTCOME_UNKNOWN error that includes the ID.
 */
export class Writes {
  readonly #ids: RequestIds;
  readonly #calls: RoutedCalls;
  /** Request IDs are omitted until this time, in Unix milliseconds. 0 if the cluster has never rejected an ID. */
  #withoutIdUntil = 0;
  #wereIdsAccepted = false;
  #rejectedSince: number | undefined;

  constructor(calls: RoutedCalls, clientId: string | undefined) {
    this.#calls = calls;
    this.#ids = new RequestIds(clientId);
  }

  /**
   * Sends a write as a unary call. If the write may already have been sent, pass its state as `write` to reuse its
   * request ID.
   */
  async unary<RequestShape extends WithRequestId, Request, Shape, Response>(
    method: Method<RequestShape, Request, Shape, Response>,
    request: RequestShape,
    {
      requestId: chosenId,
      needsId = false,
      ...call
    }: RequestOptions & { readonly needsId?: boolean },
    write: SentWrite = { id: undefined, chosenId, needsId, hasId: false, unknown: undefined },
  ): Promise<Response> {
    try {
      const response = await this.#calls.run(method, callKinds.write, call, (connection, part) =>
        this.#attempt(method, request, write, { connection, call: part }),
      );
      this.close(write);
      return response;
    } catch (error) {
      throw this.finalError(write, error);
    }
  }

  async #attempt<RequestShape extends WithRequestId, Request, Shape, Response>(
    method: Method<RequestShape, Request, Shape, Response>,
    request: RequestShape,
    write: SentWrite,
    at: { readonly connection: Connection; readonly call: CallLimits },
  ): Promise<Response> {
    const { connection, call } = at;
    if (write.unknown !== undefined) await ensureMokvServer(connection, call);
    const requestId = this.nextId(write);
    try {
      const identified = requestId === undefined ? request : { ...request, requestId };
      const response = await connection.unary(method, identified, call);
      if (write.hasId && connection.isMokv) this.markIdAccepted();
      return response;
    } catch (error) {
      const next = this.handleFailure(write, toCallError(error, toWriteError));
      if (next !== 'without id') throw next;
    }
    return this.#attempt(method, request, write, at);
  }

  /**
   * Returns the request ID for the next attempt, or undefined while the cluster rejects IDs because it has Go mökv
   * members.
   */
  nextId(write: SentWrite): api.IRequestId | undefined {
    write.id ??= write.chosenId ?? this.#ids.open();
    const acceptsIds = this.#withoutIdUntil === 0 || performance.now() >= this.#withoutIdUntil;
    write.hasId = write.chosenId !== undefined || write.needsId || acceptsIds;
    return write.hasId ? this.#ids.toMessage(write.id) : undefined;
  }

  markIdAccepted(): void {
    this.#wereIdsAccepted = true;
    this.#rejectedSince = undefined;
  }

  /**
   * Decides how to proceed after a failed attempt. Returns `'without id'` to resend the write to the same server
   * without its request ID. Otherwise returns an error, which triggers a failover if it is retryable (see `canResume`)
   * and fails the write if not.
   */
  handleFailure(write: SentWrite, failure: MokvError): MokvError | 'without id' {
    if (!write.hasId) return failure;
    if (failure.code === 'OUTCOME_UNKNOWN') {
      write.unknown = failure;
      return asRetryable(failure);
    }
    if (failure.code !== 'UNIMPLEMENTED' || write.chosenId || write.needsId) return failure;
    return this.#mayDropId(write) ? 'without id' : asRetryable(failure);
  }

  /**
   * Whether a write may be resent without a request ID after the cluster rejected the ID. Never true if an earlier
   * attempt may have been applied. If IDs used to work, waits for a grace period first, because the rejection may be
   * temporary: a leader assumes that members it has not reached yet run Go mökv, which does not support IDs.
   */
  #mayDropId({ unknown }: SentWrite): boolean {
    const now = performance.now();
    this.#rejectedSince ??= now;
    const mayBeTransient =
      this.#wereIdsAccepted && now - this.#rejectedSince < limits.rejectionGraceMs;
    if (unknown !== undefined || mayBeTransient) return false;
    this.#withoutIdUntil = now + limits.withoutIdMs;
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
    if (unknown === undefined || (code !== undefined && isDefinitiveFailure(code))) {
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

/** Wraps a failure as UNAVAILABLE, so that the call is retried on another server. */
export function asRetryable(failure: MokvError): MokvError {
  return new MokvError('UNAVAILABLE', failure.message, { hint: hintOf(failure), cause: failure });
}

/** Rejects unless the server deduplicates writes by request ID. */
async function ensureMokvServer(connection: Connection, call: CallLimits): Promise<void> {
  if (connection.isMokv) return;
  try {
    await connection.unary(keysService.outcome, {}, call);
  } catch (error) {
    const failure = toCallError(error, toReadError);
    // The call only serves to identify the server. An error response from a mokv server also sets `isMokv`, in which
    // case the error is ignored.
    if (!connection.isMokv) throw failure;
  }
}

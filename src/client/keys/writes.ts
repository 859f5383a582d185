import type { api } from '../../api/gen/messages.js';
import { keysService, type Method } from '../../api/services.ts';
import { isVerdict } from '../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../shared/errors.ts';
import type { CallLimits } from '../connection/call-limits.ts';
import type { Connection } from '../connection/connection.ts';
import type { RequestId, RequestOptions } from '../kv-api.ts';
import { errorOfCall, readErrorOf, writeErrorOf } from '../routing/call-errors.ts';
import { callKinds } from '../routing/call-kinds.ts';
import type { RoutedCalls } from '../routing/routed-calls.ts';
import { RequestIds } from './request-ids.ts';

const limits = {
  /**
   * How long writes go without an id after a cluster refused one because it has members of mökv. Then an id is tried
   * again, because such members may have left.
   */
  withoutIdMs: 1000,
  /** How long a cluster that took ids before may refuse them until writes go without. */
  refusalsMs: 2000,
} as const;

/** One write, from its first attempt until its outcome is known. */
export interface SentWrite {
  /** Undefined until the first attempt, and for a read. */
  id: RequestId | undefined;
  /** The id that the caller gave, if any. */
  readonly chosenId: RequestId | undefined;
  /** Whether it has an increment, which no cluster would take without an id either. */
  readonly needsId: boolean;
  /** Whether the last attempt carried the id, so that the write may be sent again. */
  hasId: boolean;
  /** Why the outcome of an earlier attempt is unknown. */
  unknown: MokvError | undefined;
}

type WithRequestId = { requestId?: api.IRequestId | null };

/**
 * Writes with request ids. One whose outcome is unknown is sent again under its id, so that it is applied
 * once, but only to a server that has proved to be mokv: mökv would apply it twice. What stays unknown
 * ends with OUTCOME_UNKNOWN, which names the id.
 */
export class Writes {
  readonly #ids: RequestIds;
  readonly #calls: RoutedCalls;
  /** Until when writes go without an id, in Unix milliseconds; 0 if the cluster never refused one. */
  #withoutIdUntil = 0;
  #wereIdsAccepted = false;
  #refusedSince: number | undefined;

  constructor(calls: RoutedCalls, clientId: string | undefined) {
    this.#calls = calls;
    this.#ids = new RequestIds(clientId);
  }

  /** Sends a write in a call of its own. `write` is given when it may have been sent before. */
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
      throw this.outcomeOf(write, error);
    }
  }

  async #attempt<RequestShape extends WithRequestId, Request, Shape, Response>(
    method: Method<RequestShape, Request, Shape, Response>,
    request: RequestShape,
    write: SentWrite,
    at: { readonly connection: Connection; readonly call: CallLimits },
  ): Promise<Response> {
    const { connection, call } = at;
    if (write.unknown !== undefined) await mustBeMokv(connection, call);
    const requestId = this.nextId(write);
    try {
      const identified = requestId === undefined ? request : { ...request, requestId };
      const response = await connection.unary(method, identified, call);
      if (write.hasId && connection.isMokv) this.idWasAccepted();
      return response;
    } catch (error) {
      const next = this.afterFailure(write, errorOfCall(error, writeErrorOf));
      if (next !== 'without id') throw next;
    }
    return this.#attempt(method, request, write, at);
  }

  /** The id for the next attempt; undefined while the cluster takes none, because it has members of mökv. */
  nextId(write: SentWrite): api.IRequestId | undefined {
    write.id ??= write.chosenId ?? this.#ids.open();
    const acceptsIds = this.#withoutIdUntil === 0 || Date.now() >= this.#withoutIdUntil;
    write.hasId = write.chosenId !== undefined || write.needsId || acceptsIds;
    return write.hasId ? this.#ids.messageOf(write.id) : undefined;
  }

  idWasAccepted(): void {
    this.#wereIdsAccepted = true;
    this.#refusedSince = undefined;
  }

  /**
   * What follows a failed attempt. `without id`: the same server gets the write again, without its id. Otherwise the
   * result is an error. If `canResume` is true for it, another server gets the write; if not, it ends the write.
   */
  afterFailure(write: SentWrite, failure: MokvError): MokvError | 'without id' {
    if (!write.hasId) return failure;
    if (failure.code === 'OUTCOME_UNKNOWN') {
      write.unknown = failure;
      return atAnotherServer(failure);
    }
    if (failure.code !== 'UNIMPLEMENTED' || write.chosenId || write.needsId) return failure;
    return this.#mayDropId(write) ? 'without id' : atAnotherServer(failure);
  }

  /**
   * Whether a write whose id a server does not know may go without it. Not when the id may already be taken; and not
   * at once when ids were accepted before: a leader that has not reached a member yet takes it for one of mökv.
   */
  #mayDropId({ unknown }: SentWrite): boolean {
    const now = Date.now();
    this.#refusedSince ??= now;
    const mayPass = this.#wereIdsAccepted && now - this.#refusedSince < limits.refusalsMs;
    if (unknown !== undefined || mayPass) return false;
    this.#withoutIdUntil = now + limits.withoutIdMs;
    return true;
  }

  /** The caller has the answer, so the cluster may forget it. */
  close({ id }: SentWrite): void {
    if (id !== undefined) this.#ids.close(id);
  }

  /** What the caller of a write gets when `error` ended its last attempt. */
  outcomeOf(write: SentWrite, error: unknown): unknown {
    const { id, unknown } = write;
    if (id === undefined) return error;
    const code = error instanceof MokvError ? error.code : undefined;
    if (unknown === undefined || (code !== undefined && isVerdict(code))) {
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

/** Turns the failure into one after which the call goes on at another server. */
export function atAnotherServer(failure: MokvError): MokvError {
  const { message, hint } = failure;
  return new MokvError('UNAVAILABLE', message, { hint, cause: failure });
}

/** Rejects unless the server keeps request ids. */
async function mustBeMokv(connection: Connection, call: CallLimits): Promise<void> {
  if (connection.isMokv) return;
  try {
    await connection.unary(keysService.outcome, {}, call);
  } catch (error) {
    const failure = errorOfCall(error, readErrorOf);
    // An error that mokv gives proves it, too.
    if (!connection.isMokv) throw failure;
  }
}

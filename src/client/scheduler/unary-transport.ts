import type { api, mokv } from '../../api/gen/messages.js';
import { keysService, kvService, type Method } from '../../api/services.ts';
import type { CallLimits } from '../connection/call-limits.ts';
import type { Connection } from '../connection/connection.ts';
import type { CallOptions } from '../kv-api.ts';
import { toCallError, toReadError, toWriteError } from '../routing/call-errors.ts';
import { callKinds } from '../routing/call-kinds.ts';
import type { RoutedCalls } from '../routing/routed-calls.ts';
import type { WriteIds } from './core/write-ids.ts';
import type { ScheduledCall } from './operation.ts';

export type WithRequestId = { requestId?: api.IRequestId | null };

/** Sends a call as a unary RPC, which mökv (the Go project) also serves. */
export class UnaryTransport {
  readonly #calls: RoutedCalls;
  readonly #ids: WriteIds;

  constructor(calls: RoutedCalls, ids: WriteIds) {
    this.#calls = calls;
    this.#ids = ids;
  }

  async operation(call: ScheduledCall, options: CallOptions): Promise<mokv.v1.IOperationResult> {
    const { operation = {} } = call.request;
    const { get, set, delete: deletion, touch, increment, txn, deleteRange } = operation;
    if (get) {
      const read = (connection: Connection, limits: CallLimits) =>
        connection.unary(kvService.get, get, limits);
      return { get: await this.#calls.route(kvService.get, callKinds.read, options, read) };
    }
    if (set) return { set: await this.write(kvService.set, set, call, options) };
    if (deletion) return { delete: await this.write(kvService.delete, deletion, call, options) };
    if (touch) return { touch: await this.write(keysService.touch, touch, call, options) };
    if (increment)
      return { set: await this.write(keysService.increment, increment, call, options) };
    if (txn) return { txn: await this.write(keysService.txn, txn, call, options) };
    return {
      deleteRange: await this.write(keysService.deleteRange, deleteRange ?? {}, call, options),
    };
  }

  write<RequestShape extends WithRequestId, Request, Shape, Response>(
    method: Method<RequestShape, Request, Shape, Response>,
    request: RequestShape,
    call: ScheduledCall,
    options: CallOptions,
  ): Promise<Response> {
    const ids = this.#ids;
    const attempt = async (connection: Connection, limits: CallLimits): Promise<Response> => {
      if (call.unknown !== undefined) await ensureMokvServer(connection, limits);
      ids.prepare(call, performance.now());
      const { sentId: requestId } = call;
      try {
        const identified = requestId === undefined ? request : { ...request, requestId };
        const response = await connection.unary(method, identified, limits);
        if (requestId !== undefined && connection.isMokv) ids.markAccepted();
        return response;
      } catch (error) {
        const next = ids.handleFailure(call, toCallError(error, toWriteError), performance.now());
        if (next !== 'without id') throw next;
      }
      return attempt(connection, limits);
    };
    return this.#calls.route(method, callKinds.write, options, attempt);
  }
}

/** Rejects unless the server deduplicates writes by request ID. mökv would apply a retry twice. */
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

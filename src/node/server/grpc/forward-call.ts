import { errorFromCallStatus } from '../../../api/error-status.ts';
import { statusCodes } from '../../../api/status.ts';
import { MokvError } from '../../../shared/errors.ts';
import { throwResponseLost } from '../memory/call-memory.ts';
import type { CallContext, UnaryCall } from './call-context.ts';
import {
  isConclusive,
  isNotLeaderFailure,
  type LeaderCallResult,
  type RetrySafety,
} from './leader-calls.ts';
import type { MessageParts } from './message-frames.ts';
import { toRequestError } from './request-reader.ts';

export interface ForwardedExchange {
  readonly relay: ((response: Buffer) => MessageParts) | undefined;
  readonly context: CallContext;
  readonly call: UnaryCall;
  readonly message: Buffer | MokvError;
  readonly retrySafety: () => RetrySafety;
  /** Set for a read forwarded only because this node is slow. It can still be served locally. */
  readonly isTooSlowForReads?: boolean;
  /** Set if this node proposed the write while it was the leader and the outcome is unknown. */
  readonly mayBeApplied?: boolean;
}

/** Forwards the call and sends the leader's response. Returns false if this node must respond itself. */
export async function tryToForward(exchange: ForwardedExchange): Promise<boolean> {
  const { context, call, message, retrySafety, mayBeApplied } = exchange;
  const { leaderCalls } = context;
  if (leaderCalls === undefined) return false;
  try {
    context.admitUser({ type: 'authenticated' });
    if (message instanceof MokvError) throw message;
    const result = await leaderCalls.execute({
      method: context.method,
      request: message,
      caller: context.identity,
      deadline: call.getDeadline(),
      clientRetries: context.clientRetries,
      retrySafety,
      isCancelled: () => call.cancelled,
    });
    if (result.type === 'refused' || (mayBeApplied && !isConclusive(result))) return false;
    return await relayResult(exchange, result);
  } catch (error) {
    if (mayBeApplied) return false;
    call.sendStatus(context.failed(error));
    return true;
  }
}

async function relayResult(
  exchange: ForwardedExchange,
  result: LeaderCallResult,
): Promise<boolean> {
  const { context, call, relay } = exchange;
  if (result.type === 'failure') {
    // Throw so that this node logs the failure, because no leader executed or logged the call.
    if (isNotLeaderFailure(result)) throw errorFromCallStatus(result.status);
    call.sendStatus(result.status);
    context.forwarded(result.status.code);
    return true;
  }
  const { response } = result;
  // Apply backpressure here, because the leader cannot see whether the client is reading.
  const memoryError = await context.memory
    .reserveForResponse(response.length, response.length)
    ?.catch(toRequestError);
  if (memoryError && exchange.isTooSlowForReads) return false;
  if (memoryError) throwResponseLost(memoryError);
  call.sendOnly(relay?.(response) ?? [response]);
  context.forwarded(statusCodes.OK);
  return true;
}

import { errorFromCallStatus } from '../../../api/error-status.ts';
import { statusCodes } from '../../../api/status.ts';
import { MokvError } from '../../../shared/errors.ts';
import { throwResponseLost } from '../memory/call-memory.ts';
import { type Arrival, admit } from './admission.ts';
import type { UnaryCall } from './interceptor.ts';
import {
  isConclusive,
  isNotLeaderFailure,
  type LeaderCallResult,
  type RetrySafety,
} from './leader-calls.ts';
import { clientRetries, leaderCallsFor } from './leader-routing.ts';
import type { MessageParts } from './message-frames.ts';
import { toRequestError } from './request-reader.ts';

export interface ForwardedExchange {
  readonly arrival: Arrival;
  readonly call: UnaryCall;
  readonly message: Buffer | MokvError;
  /** Set for a read forwarded only because this node is slow. It can still be served locally. */
  readonly isTooSlowForReads?: boolean;
  /** Set if this node proposed the write while it was the leader and the outcome is unknown. */
  readonly mayBeApplied?: boolean;
}

interface ForwardedMethod {
  readonly relay: ((response: Buffer) => MessageParts) | undefined;
  readonly retrySafety: () => RetrySafety;
}

/** Forwards the call and sends the leader's response. Returns false if this node must respond itself. */
export async function tryToForward(
  exchange: ForwardedExchange,
  { relay, retrySafety }: ForwardedMethod,
): Promise<boolean> {
  const { arrival, call, message, mayBeApplied } = exchange;
  const leaderCalls = leaderCallsFor(arrival.interceptor, call);
  if (leaderCalls === undefined) return false;
  try {
    const caller = admit(arrival, { type: 'authenticated' });
    if (message instanceof MokvError) throw message;
    const result = await leaderCalls.execute({
      method: arrival.record.method,
      request: message,
      caller,
      deadline: call.getDeadline(),
      clientRetries: clientRetries(call),
      retrySafety,
      isCancelled: () => call.cancelled,
    });
    if (result.type === 'refused' || (mayBeApplied && !isConclusive(result))) return false;
    return await relayResult(exchange, result, relay);
  } catch (error) {
    if (mayBeApplied) return false;
    call.sendStatus(arrival.record.failed(error));
    return true;
  }
}

async function relayResult(
  exchange: ForwardedExchange,
  result: LeaderCallResult,
  relay: ForwardedMethod['relay'],
): Promise<boolean> {
  const { arrival, call } = exchange;
  if (result.type === 'failure') {
    // Throw so that this node logs the failure, because no leader executed or logged the call.
    if (isNotLeaderFailure(result)) throw errorFromCallStatus(result.status);
    call.sendStatus(result.status);
    arrival.record.forwarded(result.status.code);
    return true;
  }
  const { response } = result;
  // Apply backpressure here, because the leader cannot see whether the client is reading.
  const memoryError = await call.memory
    .reserveForResponse(response.length, response.length)
    ?.catch(toRequestError);
  if (memoryError && exchange.isTooSlowForReads) return false;
  if (memoryError) throwResponseLost(memoryError);
  call.sendOnly(relay?.(response) ?? [response]);
  arrival.record.forwarded(statusCodes.OK);
  return true;
}

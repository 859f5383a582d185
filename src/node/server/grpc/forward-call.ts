import { statusCodes } from '../../../api/status.ts';
import { errorOfCallStatus } from '../../../api/status-of-error.ts';
import { MokvError } from '../../../shared/errors.ts';
import { unanswered } from '../memory/call-memory.ts';
import type { CallContext, UnaryCall } from './call-context.ts';
import { type CallEnding, isConclusive, isRefusal, type RetrySafety } from './leader-calls.ts';
import type { MessageParts } from './message-frames.ts';
import { errorOf } from './request-reader.ts';

export interface ForwardedExchange {
  readonly relay: ((response: Buffer) => MessageParts) | undefined;
  readonly context: CallContext;
  readonly call: UnaryCall;
  readonly message: Buffer | MokvError;
  readonly retrySafety: () => RetrySafety;
  /** Set for a read forwarded only because this node is slow. It can still be served locally. */
  readonly isHeldUp?: boolean;
  /** This node proposed the write while it was the leader, and does not know the outcome. */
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
    const ending = await leaderCalls.execute({
      method: context.method,
      request: message,
      caller: context.identity,
      deadline: call.getDeadline(),
      repeatsItself: context.repeatsItself,
      retrySafety,
      isCancelled: () => call.cancelled,
    });
    if (ending.type === 'refused' || (mayBeApplied && !isConclusive(ending))) return false;
    return await relayEnding(exchange, ending);
  } catch (error) {
    if (mayBeApplied) return false;
    call.sendStatus(context.failed(error));
    return true;
  }
}

async function relayEnding(exchange: ForwardedExchange, ending: CallEnding): Promise<boolean> {
  const { context, call, relay } = exchange;
  if (ending.type === 'failure') {
    // Throw so that this node logs the failure, because no leader executed or logged the call.
    if (isRefusal(ending)) throw errorOfCallStatus(ending.status);
    call.sendStatus(ending.status);
    context.forwarded(ending.status.code);
    return true;
  }
  const { response } = ending;
  // Apply backpressure here, because the leader cannot see whether the client is reading.
  const refusal = await context.memory.roomFor(response.length, response.length)?.catch(errorOf);
  if (refusal && exchange.isHeldUp) return false;
  if (refusal) unanswered(refusal);
  call.sendOnly(relay?.(response) ?? [response]);
  context.forwarded(statusCodes.OK);
  return true;
}

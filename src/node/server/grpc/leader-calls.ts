import type { Method } from '../../../api/services.ts';
import { statusCodes } from '../../../api/status.ts';
import { type CallStatus, errorOfCallStatus, statusOf } from '../../../api/status-of-error.ts';
import { scaled } from '../../../shared/election-timeout.ts';
import type { MokvError } from '../../../shared/errors.ts';
import { isForLeader } from '../../../shared/leader-errors.ts';
import type { AuditedCaller } from '../audit.ts';
import type { LocalNode } from '../local-node.ts';

export const leaderWait = {
  /** How long a call waits for a leader. An election takes one to two timeouts, and a second one may follow. */
  totalMs: 5000,
  /** The pause before it is tried again. */
  pauseMs: 20,
  /** A call that finds no leader says so this long before its deadline, so that its caller learns the reason. */
  answerMs: 100,
} as const;

/** Until when a call that begins now waits for a leader, in Unix milliseconds. */
export function endOfLeaderWait(
  { deadline, repeatsItself }: Pick<ForwardedCall, 'deadline' | 'repeatsItself'>,
  node: Pick<LocalNode, 'electionTimeoutMs'>,
): number {
  if (repeatsItself) return Date.now();
  return Math.min(deadline - leaderWait.answerMs, Date.now() + scaled(leaderWait.totalMs, node));
}

/** A unary call that the leader executes, whichever node received it. */
export interface ForwardedCall {
  /** The path of the method. */
  readonly method: string;
  readonly request: Buffer;
  readonly caller: AuditedCaller;
  /** Unix milliseconds; Infinity if there is none. */
  readonly deadline: number;
  /** Its caller tries again, perhaps at another node, so the call does not wait for a leader here. */
  readonly repeatsItself?: boolean | undefined;
  /** Whether nobody waits for the answer any more. */
  isCancelled(): boolean;
}

/** How the leader has ended a call. */
export type CallEnding =
  | { readonly type: 'response'; readonly response: Buffer }
  | { readonly type: 'failure'; readonly status: CallStatus };

/** Has the leader execute unary calls; forwarding/forwarding.ts is the real one. */
export interface LeaderCalls {
  /**
   * While leadership moves, a call that was surely not executed is tried again for a few seconds. `refused` says that
   * the leader takes no calls from other nodes, because its program does not know them. Rejects only with
   * RESOURCE_EXHAUSTED, when too many calls are under way.
   */
  execute(
    call: ForwardedCall,
  ): Promise<CallEnding | { readonly type: 'refused'; readonly error: MokvError }>;
}

export type Leadership = Pick<LocalNode, 'id' | 'leader'>;

export function isLeader({ id, leader }: Leadership): boolean {
  return leader?.id === id;
}

interface LeaderCallOptions {
  readonly identity: AuditedCaller;
  /** Unix milliseconds. */
  readonly deadline?: number;
  readonly repeatsItself?: boolean;
  /** It is read before each attempt. */
  readonly cancelled?: boolean;
}

/**
 * Calls a unary method on the leader, which may be this node, with the rights of this caller. Rejects with the error
 * that the leader ended the call with.
 */
export async function callLeader<RequestShape, Request, ResponseShape, Response>(
  leaderCalls: LeaderCalls,
  method: Method<RequestShape, Request, ResponseShape, Response>,
  request: RequestShape,
  options: LeaderCallOptions,
): Promise<Response> {
  const ending = await leaderCalls.execute({
    method: method.path,
    request: method.requestSerialize(request),
    caller: options.identity,
    deadline: options.deadline ?? Number.POSITIVE_INFINITY,
    repeatsItself: options.repeatsItself,
    isCancelled: () => options.cancelled ?? false,
  });
  switch (ending.type) {
    case 'response':
      return method.responseDeserialize(ending.response);
    case 'failure':
      throw errorOfCallStatus(ending.status);
    case 'refused':
      throw ending.error;
  }
}

export function failureOf(error: MokvError): CallEnding {
  return { type: 'failure', status: statusOf(error) };
}

/** Whether a node has refused the call because it does not lead, or leads no longer. */
export function isRefusal({ status }: CallEnding & { readonly type: 'failure' }): boolean {
  return status.code === statusCodes.UNAVAILABLE && isForLeader(errorOfCallStatus(status));
}

import type { Method } from '../../../api/services.ts';
import { statusCodes } from '../../../api/status.ts';
import { type CallStatus, errorOfCallStatus, statusOf } from '../../../api/status-of-error.ts';
import { scaled } from '../../../shared/cluster/election-timeout.ts';
import { isForLeader, isVerdict, leaderLost } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { Leader } from '../../raft/output.ts';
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

/** Whether a call that may have been executed can be sent again: always, because it has a request id, or never. */
export type RetrySafety = 'always' | 'by id' | 'never';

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
  /** Evaluated only when the leader is lost, because it decodes the request. The default is `never`. */
  readonly retrySafety?: (() => RetrySafety) | undefined;
  /** Called before a write that may have been executed is sent again. */
  readonly onResend?: (() => void) | undefined;
  /** Executes the call in place of the leader. Members accept only Status. */
  readonly member?: Leader | undefined;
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
   * While leadership moves, a call that was surely not executed is retried for a few seconds, and so is one that is
   * safe to retry. `refused` says that the leader takes no calls from other nodes, because its program does not know them. Rejects only with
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

interface LeaderCallOptions extends Pick<ForwardedCall, 'retrySafety' | 'onResend' | 'member'> {
  readonly identity: AuditedCaller;
  /** Unix milliseconds. */
  readonly deadline?: number | undefined;
  readonly repeatsItself?: boolean | undefined;
  /** It is read before each attempt. */
  readonly cancelled?: boolean | undefined;
}

/** Options for a call on behalf of `call` that says whether it is safe to retry. */
export function withRetry(
  call: LeaderCallOptions,
  retry: Pick<ForwardedCall, 'retrySafety' | 'onResend'>,
): LeaderCallOptions {
  const { identity, deadline, repeatsItself } = call;
  return {
    identity,
    deadline,
    repeatsItself,
    get cancelled() {
      return call.cancelled;
    },
    ...retry,
  };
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
    retrySafety: options.retrySafety,
    onResend: options.onResend,
    member: options.member,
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

/** Whether the call may have been executed by a leader that was lost before it answered. */
export function isLeaderLost(error: unknown): boolean {
  return error instanceof MokvError && error.metadata.reason === leaderLost;
}

/** Whether this ending of a resent write also settles its earlier attempt. A rejection before the log does not. */
export function isConclusive(ending: Awaited<ReturnType<LeaderCalls['execute']>>): boolean {
  if (ending.type !== 'failure') return ending.type === 'response';
  return isVerdict(errorOfCallStatus(ending.status).code);
}

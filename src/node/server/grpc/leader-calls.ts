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
  /**
   * How long a call waits for a leader. An election takes one to two election timeouts, and may need a second round.
   */
  totalMs: 5000,
  /** Delay between retries. */
  pauseMs: 20,
  /** Stop waiting this long before the deadline, so that the client gets a "no leader" error instead of a timeout. */
  answerMs: 100,
} as const;

/** Returns when a call starting now should stop waiting for a leader, in Unix milliseconds. */
export function endOfLeaderWait(
  { deadline, repeatsItself }: Pick<ForwardedCall, 'deadline' | 'repeatsItself'>,
  node: Pick<LocalNode, 'electionTimeoutMs'>,
): number {
  if (repeatsItself) return Date.now();
  return Math.min(deadline - leaderWait.answerMs, Date.now() + scaled(leaderWait.totalMs, node));
}

/** Whether a possibly executed call is safe to resend: always, only by request ID deduplication, or never. */
export type RetrySafety = 'always' | 'by id' | 'never';

/** A unary call that the leader executes, whichever node received it. */
export interface ForwardedCall {
  /** The gRPC method path. */
  readonly method: string;
  readonly request: Buffer;
  readonly caller: AuditedCaller;
  /** Unix milliseconds; Infinity if there is none. */
  readonly deadline: number;
  /** Set if the client retries on its own, possibly on another node. The call then does not wait for a leader. */
  readonly repeatsItself?: boolean | undefined;
  /**
   * Returns whether the call is safe to resend; the default is `never`. Called only when the leader is lost, because it
   * has to decode the request.
   */
  readonly retrySafety?: (() => RetrySafety) | undefined;
  /** Called before a write that may have been executed is sent again. */
  readonly onResend?: (() => void) | undefined;
  /** Sends the call to this member instead of the leader. Followers accept only Status. */
  readonly member?: Leader | undefined;
  /** Whether the client has stopped waiting for the response. */
  isCancelled(): boolean;
}

/** The result of a call executed by the leader. */
export type CallEnding =
  | { readonly type: 'response'; readonly response: Buffer }
  | { readonly type: 'failure'; readonly status: CallStatus };

/** Executes unary calls on the leader. Implemented in forwarding/forwarding.ts. */
export interface LeaderCalls {
  /**
   * During a leader change, retries for a few seconds if the call was definitely not executed or is safe to retry.
   * `refused` means that the leader's version does not support forwarding. Rejects only with RESOURCE_EXHAUSTED, when
   * too many calls are in flight.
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
  /** Whether the original call was canceled. Checked before each attempt. */
  readonly cancelled?: boolean | undefined;
}

/** Derives options from `call`, adding the given retry policy. */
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
 * Calls a unary method on the leader, which may be this node, with the original caller's permissions. Rejects with the
 * leader's error.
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

/** Whether the call was rejected because the target node is not the leader. */
export function isRefusal({ status }: CallEnding & { readonly type: 'failure' }): boolean {
  return status.code === statusCodes.UNAVAILABLE && isForLeader(errorOfCallStatus(status));
}

/** Whether the leader was lost before responding, so the call may have been executed. */
export function isLeaderLost(error: unknown): boolean {
  return error instanceof MokvError && error.metadata.reason === leaderLost;
}

/**
 * Whether the result of a resent write also determines the earlier attempt's outcome. An error raised before the write
 * reached the log does not.
 */
export function isConclusive(ending: Awaited<ReturnType<LeaderCalls['execute']>>): boolean {
  if (ending.type !== 'failure') return ending.type === 'response';
  return isVerdict(errorOfCallStatus(ending.status).code);
}

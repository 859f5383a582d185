import { type CallStatus, errorFromCallStatus, toCallStatus } from '../../../api/error-status.ts';
import type { Method } from '../../../api/services.ts';
import { statusCodes } from '../../../api/status.ts';
import { scaleTimeout } from '../../../shared/cluster/election-timeout.ts';
import {
  isDefinitiveFailure,
  isNotLeaderError,
  leaderLost,
} from '../../../shared/cluster/leader-errors.ts';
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
  responseMarginMs: 100,
} as const;

/** Returns when a call starting now should stop waiting for a leader, as a `performance.now()` time. */
export function leaderWaitDeadline(
  { deadline, clientRetries }: Pick<ForwardedCall, 'deadline' | 'clientRetries'>,
  node: Pick<LocalNode, 'electionTimeoutMs'>,
): number {
  if (clientRetries) return performance.now();
  return Math.min(
    deadline - leaderWait.responseMarginMs,
    performance.now() + scaleTimeout(leaderWait.totalMs, node),
  );
}

/**
 * Whether it is safe to resend a call that may already have been executed. `by id` means safe only because the request
 * ID deduplicates it.
 */
export type RetrySafety = 'always' | 'by id' | 'never';

/** A unary call that the leader executes, whichever node received it. */
export interface ForwardedCall {
  /** The gRPC method path. */
  readonly method: string;
  readonly request: Buffer;
  readonly caller: AuditedCaller;
  /** A `performance.now()` time; Infinity if there is none. */
  readonly deadline: number;
  /** Set if the client retries on its own, possibly on another node. The call then does not wait for a leader. */
  readonly clientRetries?: boolean | undefined;
  /**
   * Returns whether the call is safe to resend; the default is `never`. Called only when the leader is lost, because it
   * has to decode the request.
   */
  readonly retrySafety?: (() => RetrySafety) | undefined;
  /** Called before a write that may have been executed is sent again. */
  readonly onResend?: (() => void) | undefined;
  /** Sends the call to this member instead of the leader. Followers accept only Status and FetchKeys. */
  readonly member?: Leader | undefined;
  /** Whether the client has stopped waiting for the response. */
  isCancelled(): boolean;
}

/** The result of a call executed by the leader. */
export type LeaderCallResult =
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
  ): Promise<LeaderCallResult | { readonly type: 'refused'; readonly error: MokvError }>;
}

export type Leadership = Pick<LocalNode, 'id' | 'leader'>;

export function isLeader({ id, leader }: Leadership): boolean {
  return leader?.id === id;
}

interface LeaderCallOptions extends Pick<ForwardedCall, 'retrySafety' | 'onResend' | 'member'> {
  readonly caller: AuditedCaller;
  /** A `performance.now()` time. */
  readonly deadline?: number | undefined;
  readonly clientRetries?: boolean | undefined;
  /** Whether the original call was canceled. Checked before each attempt. */
  readonly cancelled?: boolean | undefined;
}

/** Derives options from `call`, adding the given retry policy. */
export function withRetry(
  call: LeaderCallOptions,
  retry: Pick<ForwardedCall, 'retrySafety' | 'onResend'>,
): LeaderCallOptions {
  const { caller, deadline, clientRetries } = call;
  return {
    caller,
    deadline,
    clientRetries,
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
  const result = await leaderCalls.execute({
    method: method.path,
    request: method.requestSerialize(request),
    caller: options.caller,
    deadline: options.deadline ?? Number.POSITIVE_INFINITY,
    clientRetries: options.clientRetries,
    isCancelled: () => options.cancelled ?? false,
    retrySafety: options.retrySafety,
    onResend: options.onResend,
    member: options.member,
  });
  switch (result.type) {
    case 'response':
      return method.responseDeserialize(result.response);
    case 'failure':
      throw errorFromCallStatus(result.status);
    case 'refused':
      throw result.error;
  }
}

export function toFailureResult(error: MokvError): LeaderCallResult {
  return { type: 'failure', status: toCallStatus(error) };
}

/** Whether the call was rejected because the target node is not the leader. */
export function isNotLeaderFailure({
  status,
}: LeaderCallResult & { readonly type: 'failure' }): boolean {
  return status.code === statusCodes.UNAVAILABLE && isNotLeaderError(errorFromCallStatus(status));
}

/** Whether the leader was lost before responding, so the call may have been executed. */
export function isLeaderLost(error: unknown): boolean {
  return error instanceof MokvError && error.metadata.reason === leaderLost;
}

/**
 * Whether the result of a retried write is definitive. If the retry failed before reaching the Raft log, it is still
 * unknown whether the original attempt was applied.
 */
export function isConclusive(result: Awaited<ReturnType<LeaderCalls['execute']>>): boolean {
  if (result.type !== 'failure') return result.type === 'response';
  return isDefinitiveFailure(errorFromCallStatus(result.status).code);
}

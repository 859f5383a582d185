import type { CallStatus } from '../../../api/error-status.ts';
import type { AuthContext, Authentication } from '../access/authentication.ts';
import type { AccessRules } from '../access/caller.ts';
import type { ClientActivity } from '../activity/client-activity.ts';
import type { ClientConnection } from '../activity/origin.ts';
import type { AuditRecorder } from '../audit.ts';
import type { LocalNode } from '../local-node.ts';
import type { CallMemory, ConnectionMemory } from '../memory/call-memory.ts';
import type { LongLivedKind } from '../memory/client-memory.ts';
import type { LeaderCalls } from './leader-calls.ts';
import type { MessageParts } from './message-frames.ts';

/** Dependencies for admitting, routing and recording every call. */
export interface Interceptor extends AccessRules {
  readonly node: Pick<
    LocalNode,
    | 'id'
    | 'pacer'
    | 'clusterId'
    | 'summary'
    | 'leader'
    | 'isTooSlowForReads'
    | 'status'
    | 'electionTimeoutMs'
    | 'clientAddressOf'
  >;
  /** When the node started serving, from performance.now(). */
  readonly startedMs: number;
  readonly authentication: Pick<Authentication, 'userOf'>;
  readonly audit: AuditRecorder;
  readonly memory: CallMemory;
  readonly activity: ClientActivity;
  /** Undefined if calls must not be forwarded to the leader. */
  readonly leaderCalls?: LeaderCalls | undefined;
  record(call: CallRecord): void;
}

/** A completed call, for the access log and metrics. */
export interface CallRecord {
  readonly method: string;
  /** Undefined when the caller could not be authenticated. */
  readonly user: string | undefined;
  readonly peer: string;
  readonly code: number;
  readonly durationMs: number;
  /** The error, if the call failed. */
  readonly error: unknown;
  /** The request's key, if any. Logged only at debug level. */
  readonly key: string | undefined;
  /** Whether the call was forwarded to the leader, which then logs any failure itself. */
  readonly isForwarded?: boolean;
  /** Whether the caller is a monitoring client, such as the dashboard. */
  readonly isMonitoring?: boolean | undefined;
}

/** A call as it arrives, either from a client or forwarded by another node. */
export interface IncomingCall {
  readonly cancelled: boolean;
  /** The cluster ID that the caller expects. Only mokv clients send it. */
  readonly clusterId: string | undefined;
  readonly asksToForward?: boolean;
  readonly requiresLeader?: boolean;
  readonly isMonitoring?: boolean;
  readonly memory: ConnectionMemory;
  readonly responseCopies?: number;
  readonly responseBytes: number;
  /** Undefined for calls forwarded by another node. */
  readonly client?: ClientConnection;
  /** See the `TransportCall` method of the same name. Undefined for calls forwarded by another node. */
  keepRequest?(): Disposable | undefined;
  /** See the `TransportCall` method of the same name. Undefined for calls forwarded by another node. */
  markLongLived?(kind: LongLivedKind): void;
  trackLogin?(login: Promise<string | undefined>): void;
  sendClusterId(id: string): void;
  getDeadline(): number;
  getPeer(): string;
  getAuthContext(): AuthContext;
}

export interface UnaryCall extends IncomingCall {
  /** Sends the response and completes the call. */
  sendOnly(message: MessageParts): void;
  sendStatus(failure: CallStatus): void;
}

export function isPastDeadline(call: IncomingCall): boolean {
  const deadline = call.getDeadline();
  return Number.isFinite(deadline) && deadline <= performance.now();
}

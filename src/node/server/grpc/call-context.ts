import { clusterHeader, clusterReasons } from '../../../api/cluster-header.ts';
import { statusCodes } from '../../../api/status.ts';
import { type CallStatus, statusOf } from '../../../api/status-of-error.ts';
import { isClusterId } from '../../../shared/cluster/cluster-identity.ts';
import { scaled } from '../../../shared/cluster/election-timeout.ts';
import { notLeader } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import { InvariantViolation } from '../../../shared/invariant.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { AuthContext, Authentication } from '../access/authentication.ts';
import {
  type Authorization,
  grantCommand,
  noKeyAllowed,
  permissionDenied,
} from '../access/authorization.ts';
import { type ClusterAction, clusterObject, type KeyAction } from '../access/policy-file.ts';
import type { ClusterUsers } from '../access/users/cluster-users.ts';
import type { AuditedCaller, AuditObject, AuditRecorder } from '../audit.ts';
import type { LocalNode } from '../local-node.ts';
import type { CallMemory, ConnectionMemory } from '../memory/call-memory.ts';
import type { LastingKind } from '../memory/client-memory.ts';
import type { LeaderCalls } from './leader-calls.ts';
import type { MessageParts } from './message-frames.ts';

/** Time for two rounds of an election. */
const electionMs = 4000;

/** The rights that a method demands of its caller. */
export type Requirement<Request> =
  /** The rights depend on the keys of the request, and the store service checks them. */
  | {
      readonly type: 'checkedByStore';
      /** The key of a request that has only one. */
      readonly keyOf?: (request: Request) => string | undefined;
    }
  | UserRequirement;

/** Requirements that can be checked before the request has arrived. */
export type UserRequirement =
  /** The user needs one of these rights on at least one key. The store service checks each key. */
  | { readonly type: 'someKey'; readonly actions: readonly [KeyAction, ...KeyAction[]] }
  /** The user needs one of these rights on the cluster. A denial names the first of them. */
  | { readonly type: 'cluster'; readonly actions: readonly [ClusterAction, ...ClusterAction[]] }
  /** The user needs any right. */
  | { readonly type: 'anyGrant' }
  /** Every user with a valid certificate or token may call, even one that the policy does not name. */
  | { readonly type: 'authenticated' }
  /** On a node that takes tokens, so may an unauthenticated client. */
  | { readonly type: 'anybody' };

/** A call that has ended, for the access log and the metrics. */
export interface CallRecord {
  readonly method: string;
  /** Undefined when the caller could not be authenticated. */
  readonly user: string | undefined;
  readonly peer: string;
  readonly code: number;
  readonly durationMs: number;
  /** Why it failed, when it did. */
  readonly error: unknown;
  /** The key of the request, if it has one. Only the debug log shows it. */
  readonly key: string | undefined;
  /** Whether the leader executed the call for this node, and has recorded why it failed. */
  readonly isForwarded?: boolean;
  /** Whether the caller is a monitoring client, such as the dashboard. */
  readonly isMonitoring?: boolean | undefined;
}

/** The checks and records that every call passes. */
export interface Gate {
  readonly node: Pick<
    LocalNode,
    'id' | 'pacer' | 'clusterId' | 'leader' | 'isHeldUp' | 'status' | 'electionTimeoutMs'
  > &
    ClientAddresses;
  /** When the node began to serve, by performance.now(). */
  readonly startedMs: number;
  readonly authentication: Pick<Authentication, 'userOf'>;
  readonly authorization: Pick<Authorization, 'policy'>;
  /** Undefined on a node without TLS. */
  readonly users?: ClusterUsers | undefined;
  readonly audit: AuditRecorder;
  readonly memory: CallMemory;
  /** Undefined where calls are not passed on to the leader. */
  readonly leaderCalls?: LeaderCalls | undefined;
  record(call: CallRecord): void;
}

interface Call {
  readonly cancelled: boolean;
  /** The cluster that the caller expects; only clients of mokv send it. */
  readonly clusterId: string | undefined;
  readonly asksToForward?: boolean;
  readonly requiresLeader?: boolean;
  readonly isMonitoring?: boolean;
  readonly memory: ConnectionMemory;
  readonly responseCopies?: number;
  /** Undefined for a call that came from another node. */
  keepRequest?(): Disposable | undefined;
  /** Undefined for such a call, too. */
  countAsLasting?(kind: LastingKind): void;
  trackLogin?(login: Promise<string | undefined>): void;
  sendClusterId(id: string): void;
  getDeadline(): number;
  getPeer(): string;
  getAuthContext(): AuthContext;
}

/** What a unary method needs of its call, which may have come from another node. */
export interface UnaryCall extends Call {
  /** Ends the call with its response. */
  sendOnly(message: MessageParts): void;
  sendStatus(failure: CallStatus): void;
}

/** One call, from its authentication to its line in the access log. */
export class CallContext {
  readonly #startedMs = performance.now();
  readonly #gate: Gate;
  readonly method: string;
  readonly #call: Call;
  #user: string | undefined;
  #key: string | undefined;
  #isAdmitted = false;
  #isForwarded = false;
  #mustForward = false;
  /** Details that the method adds to the record of its call in the audit log. */
  auditDetail: AuditObject | undefined;

  constructor(gate: Gate, method: string, call: Call) {
    this.#gate = gate;
    this.method = method;
    this.#call = call;
  }

  get user(): string {
    return this.#user ?? '';
  }

  /** The address of the caller, also of one whose call another node has passed on. */
  get peer(): string {
    return this.#call.getPeer();
  }

  get identity(): AuditedCaller {
    const auth = this.#call.getAuthContext();
    return auth.forwarded ?? { user: this.#user, peer: this.peer, auth };
  }

  /**
   * Undefined if nothing of this call is passed on to the leader: it was passed on already, or its caller finds the
   * leader itself. mokv's own client does, and asks for forwarding only when it cannot reach the leader.
   */
  get leaderCalls(): LeaderCalls | undefined {
    return this.#findsLeader ? undefined : this.#gate.leaderCalls;
  }

  get #findsLeader(): boolean {
    return this.repeatsItself && !this.#call.asksToForward && !this.#mustForward;
  }

  /** For a call that is partly applied when leadership moves: its caller cannot retry it at the next leader. */
  forwardFromNow(): void {
    this.#mustForward = true;
  }

  /** Whether the caller tries again when no leader takes its call. One that names its cluster does. */
  get repeatsItself(): boolean {
    return this.#call.clusterId !== undefined;
  }

  /** Unix milliseconds; Infinity if there is none. */
  get deadline(): number {
    return this.#call.getDeadline();
  }

  /** Whether the caller has left, or its deadline has passed. */
  get cancelled(): boolean {
    return this.#call.cancelled;
  }

  /** @throws NO_LEADER if the caller requires a leader, and this node has had none for longer than an election takes. */
  checkLeader(): void {
    const { node, startedMs } = this.#gate;
    if (!this.#call.requiresLeader || node.leader !== undefined) return;
    const { raft } = node.status();
    const { leaderContactMs = performance.now() - startedMs } = raft;
    if (leaderContactMs >= scaled(electionMs, raft)) throw notLeader(undefined);
  }

  /** Whether the caller would rather fail than wait at a node without a leader. */
  get requiresLeader(): boolean {
    return this.#call.requiresLeader === true;
  }

  /** Marks a call that may last for any time, so that others do not wait for its stream. @throws RESOURCE_EXHAUSTED */
  countAsLasting(kind: LastingKind): void {
    this.#call.countAsLasting?.(kind);
  }

  /** See AccessChecks.trackLogin. */
  trackLogin(login: Promise<string | undefined>): void {
    this.#call.trackLogin?.(login);
  }

  get memory(): ConnectionMemory {
    return this.#call.memory;
  }

  /** See TransportCall.responseCopies. */
  get responseCopies(): number {
    return this.#call.responseCopies ?? 1;
  }

  /** See TransportCall.keepRequest. */
  keepRequest(): Disposable | undefined {
    return this.#call.keepRequest?.();
  }

  /** Whether the method has begun. */
  get isAdmitted(): boolean {
    return this.#isAdmitted;
  }

  /**
   * Checks the caller, the expected cluster, the request, the requirement and the deadline, in this order. None of
   * the errors reveals anything about the store. A read at a node that is held up is refused with NOT_LEADER, if its caller
   * finds the leader itself.
   */
  admit<Request>(
    requirement: Requirement<Request>,
    request: Request | MokvError,
    isHeldUp = false,
  ): Request {
    const user = this.#authenticate(requirement.type);
    if (request instanceof MokvError) throw request;
    if (requirement.type === 'checkedByStore') this.#key = requirement.keyOf?.(request);
    else checkUser(this.#gate, user, requirement);
    this.#checkDeadline();
    this.checkLeader();
    // A user without any right does not learn who leads.
    const { node, authorization } = this.#gate;
    if (isHeldUp && this.#findsLeader && authorization.policy.hasGrant(user))
      throw notLeader(node.leader);
    this.#isAdmitted = true;
    return request;
  }

  admitUser(requirement: UserRequirement): void {
    this.admit(requirement, undefined);
  }

  succeeded(): void {
    this.#record(statusCodes.OK, undefined);
  }

  /** The leader has executed the call, and it ended with this code. */
  forwarded(code: number): void {
    this.#isForwarded = true;
    this.#record(code, undefined);
  }

  /** @returns the status to answer with. */
  failed(error: unknown): ReturnType<typeof statusOf> {
    if (error instanceof InvariantViolation) throw error;
    const { node } = this.#gate;
    const answer = statusOf(withoutCluster(error, node) ?? withClientAddress(error, node));
    this.#record(answer.code, error);
    return answer;
  }

  #authenticate(subject: Requirement<never>['type']): string {
    if (subject === 'anybody' && this.#call.getAuthContext().isUnauthenticated) return '';
    this.#user = this.#gate.authentication.userOf(this.#call);
    checkCluster(this.#gate.node, this.#call, subject);
    if (subject !== 'anybody' && subject !== 'authenticated') this.#gate.users?.check(this.#user);
    return this.#user;
  }

  #checkDeadline(): void {
    if (this.#isPastDeadline()) {
      throw new MokvError('DEADLINE_EXCEEDED', 'the deadline had passed when the call arrived');
    }
  }

  #record(code: number, error: unknown): void {
    this.#gate.record({
      method: this.method,
      user: this.#user,
      peer: this.peer,
      code: this.#call.cancelled ? this.#endedEarly() : code,
      durationMs: performance.now() - this.#startedMs,
      error,
      key: this.#key,
      isForwarded: this.#isForwarded,
      isMonitoring: this.#call.isMonitoring,
    });
  }

  /** The code of a call whose deadline passed or whose caller disconnected. */
  #endedEarly(): number {
    return this.#isPastDeadline() ? statusCodes.DEADLINE_EXCEEDED : statusCodes.CANCELLED;
  }

  #isPastDeadline(): boolean {
    const { deadline } = this;
    return Number.isFinite(deadline) && deadline <= Date.now();
  }
}

/**
 * Refuses a call that was meant for another cluster, because it would read and overwrite other keys with the same
 * names. Sends the id of the cluster to a client that requests it.
 */
function checkCluster(
  { id, clusterId }: Gate['node'],
  call: Call,
  subject: Requirement<never>['type'],
): void {
  const meant = call.clusterId;
  if (meant === undefined || meant === clusterId) return;
  if (meant === clusterHeader.unknown) {
    if (clusterId !== undefined) call.sendClusterId(clusterId);
  } else if (!isClusterId(meant)) {
    throw new MokvError('INVALID_ARGUMENT', `${quoted(meant)} is no id of a cluster`);
  } else if (clusterId !== undefined) {
    throw new MokvError(
      'UNAVAILABLE',
      `${id} belongs to cluster ${clusterId}, and the call is for cluster ${meant}`,
      {
        hint: 'correct the endpoints, or start again to go on with the cluster that is there',
        metadata: { reason: clusterReasons.other, cluster_id: clusterId },
      },
    );
  } else if (subject === 'checkedByStore' || subject === 'someKey') {
    // Only a node that is joining or was just bootstrapped does not know the id of its cluster.
    throw new MokvError('UNAVAILABLE', `${id} does not know yet which cluster it belongs to`, {
      metadata: { reason: clusterReasons.none },
    });
  }
}

function checkUser(
  { authorization: { policy } }: Gate,
  user: string,
  requirement: UserRequirement,
): void {
  switch (requirement.type) {
    case 'someKey':
      if (!requirement.actions.some((action) => policy.maySomeKey(user, action)))
        throw noKeyAllowed(policy, user, requirement.actions[0]);
      return;
    case 'cluster':
      if (!requirement.actions.some((action) => policy.mayCluster(user, action))) {
        throw permissionDenied(policy, user, requirement.actions[0], clusterObject);
      }
      return;
    case 'anyGrant':
      if (!policy.hasGrant(user)) {
        throw new MokvError('PERMISSION_DENIED', `user "${user}" has no right on this cluster`, {
          hint: `to grant one: ${grantCommand(policy, { user, action: 'consume', object: '' }) ?? `mokv user add ${user} --read PREFIX/`}`,
        });
      }
      return;
    case 'authenticated':
    case 'anybody':
      return;
  }
}

/** The true cause of NO_LEADER on a node that was never a member. No quorum is lost there. */
function withoutCluster(error: unknown, node: Gate['node']): MokvError | undefined {
  if (!(error instanceof MokvError) || error.code !== 'NO_LEADER') return undefined;
  if (node.status().raft.configuration.servers.length > 0) return undefined;
  return new MokvError(error.code, `${node.id} belongs to no cluster yet, and so has no leader`, {
    hint: 'its log says what it waits for: a majority of the founders, or a cluster that adds it',
    cause: error,
  });
}

/** Returns the address at which clients reach a server. */
export type ClientAddresses = Pick<LocalNode, 'clientAddressOf'>;

/** In a NOT_LEADER error, replaces the address of the leader by the one that clients reach. */
export function withClientAddress(error: unknown, node: ClientAddresses): unknown {
  if (!(error instanceof MokvError) || error.code !== 'NOT_LEADER') return error;
  const { leader_id: id, leader_addr: address } = error.metadata;
  if (id === undefined || address === undefined) return error;
  const reachable = node.clientAddressOf({ id, address });
  if (reachable === address) return error;
  return new MokvError(error.code, error.message, {
    hint: `send it to ${reachable}`,
    metadata: { ...error.metadata, leader_addr: reachable },
    cause: error,
  });
}

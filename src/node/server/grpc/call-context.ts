import { clusterHeader, clusterReasons } from '../../../api/cluster-header.ts';
import { type CallStatus, toCallStatus } from '../../../api/error-status.ts';
import { keysService } from '../../../api/services.ts';
import { statusCodes } from '../../../api/status.ts';
import { isClusterId } from '../../../shared/cluster/cluster-identity.ts';
import { scaleTimeout } from '../../../shared/cluster/election-timeout.ts';
import { notLeaderError } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import { InvariantViolation } from '../../../shared/invariant.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { Subjects } from '../../kv/subjects.ts';
import type { AuthContext, Authentication } from '../access/authentication.ts';
import type { Authorization } from '../access/authorization.ts';
import { grantCommand, noKeyAccessError, permissionDenied } from '../access/denials.ts';
import type { Policy } from '../access/policy.ts';
import { type ClusterAction, clusterObject, type KeyAction } from '../access/policy-file.ts';
import { isRejectedCredential } from '../access/rejected-credential.ts';
import type { ClusterUsers } from '../access/users/cluster-users.ts';
import type { ClientActivity } from '../activity/client-activity.ts';
import type { Access } from '../activity/key-target.ts';
import { type ClientConnection, Origin } from '../activity/origin.ts';
import type { AuditedCaller, AuditObject, AuditRecorder } from '../audit.ts';
import { nonMemberError } from '../errors.ts';
import type { LocalNode } from '../local-node.ts';
import type { CallMemory, ConnectionMemory } from '../memory/call-memory.ts';
import type { LongLivedKind } from '../memory/client-memory.ts';
import type { LeaderCalls } from './leader-calls.ts';
import type { MessageParts } from './message-frames.ts';

/** How long a node may be without a leader before it fails calls that require one. Allows for two election rounds. */
const electionMs = 4000;

/** Methods whose operations count as requests, instead of the call. */
const batchMethods: ReadonlySet<string> = new Set(
  [keysService.batch, keysService.pipeline, keysService.import].map(({ path }) => path),
);

/** The permissions required to call a method. */
export type Requirement<Request> =
  /** Permissions depend on the request's keys and are checked by the store service. */
  | {
      readonly type: 'checkedByStore';
      /** Returns the key of a single-key request. */
      readonly keyOf?: (request: Request) => string | undefined;
    }
  | UserRequirement;

/** Access requirements that depend only on the user, so they can be checked before the request body arrives. */
export type UserRequirement =
  /** Requires one of these permissions on at least one key. The store service then checks each key. */
  | { readonly type: 'someKey'; readonly actions: readonly [KeyAction, ...KeyAction[]] }
  /** Requires one of these cluster permissions. Denial errors mention the first. */
  | { readonly type: 'cluster'; readonly actions: readonly [ClusterAction, ...ClusterAction[]] }
  /** Requires at least one permission of any kind. */
  | { readonly type: 'anyGrant' }
  /** Allows any user with a valid certificate or token, even if not listed in the policy. */
  | { readonly type: 'authenticated' }
  /** Allows only an invitation's certificate. The handler must check that the invitation is on record. */
  | { readonly type: 'invitation' }
  /** Also allows unauthenticated clients when token auth is enabled. */
  | { readonly type: 'public' };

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

/** Dependencies for authenticating, authorizing and recording every call. */
export interface Interceptor {
  readonly node: Pick<
    LocalNode,
    | 'id'
    | 'pacer'
    | 'clusterId'
    | 'subjects'
    | 'leader'
    | 'isTooSlowForReads'
    | 'status'
    | 'electionTimeoutMs'
  > &
    ClientAddresses;
  /** When the node started serving, from performance.now(). */
  readonly startedMs: number;
  readonly authentication: Pick<Authentication, 'userOf'>;
  readonly authorization: Pick<Authorization, 'policy'>;
  /** The cluster's users and roles. Undefined on a node without TLS. */
  readonly users?: ClusterUsers | undefined;
  readonly audit: AuditRecorder;
  readonly memory: CallMemory;
  readonly activity: ClientActivity;
  /** Undefined if calls must not be forwarded to the leader. */
  readonly leaderCalls?: LeaderCalls | undefined;
  record(call: CallRecord): void;
}

interface Call {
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

/** A unary call, either received directly or forwarded by another node. */
export interface UnaryCall extends Call {
  /** Sends the response and completes the call. */
  sendOnly(message: MessageParts): void;
  sendStatus(failure: CallStatus): void;
}

/** Per-call state, from authentication through access logging. */
export class CallContext {
  #startedMs = performance.now();
  readonly #interceptor: Interceptor;
  readonly method: string;
  readonly #call: Call;
  #user: string | undefined;
  #origin: Origin | undefined;
  #key: string | undefined;
  #requestBytes = 0;
  #isAdmitted = false;
  #isLongLived = false;
  #isForwarded = false;
  #mustForward = false;
  #requirement: UserRequirement | undefined;
  /** The state under which the call was last authorized. */
  #subjects: Subjects | undefined;
  #policy: Policy | undefined;
  /** Extra fields that the handler adds to the call's audit record. */
  auditDetail: AuditObject | undefined;
  /** Set by the store service, to name the keys of a slow or large call. */
  accesses: readonly Access[] | undefined;

  constructor(interceptor: Interceptor, method: string, call: Call) {
    this.#interceptor = interceptor;
    this.method = method;
    this.#call = call;
  }

  get user(): string {
    return this.#user ?? '';
  }

  /** The original client's address, even if the call was forwarded. */
  get peer(): string {
    return this.#call.getPeer();
  }

  get identity(): AuditedCaller {
    const auth = this.#call.getAuthContext();
    return (
      auth.forwarded ?? { user: this.#user, peer: this.peer, program: this.origin.program, auth }
    );
  }

  get origin(): Origin {
    if (this.#origin !== undefined) return this.#origin;
    const { client } = this.#call;
    this.#origin = client
      ? this.#interceptor.activity.originOf(client, this.user)
      : new Origin(this.user, this.peer, this.#call.getAuthContext().forwarded?.program ?? '');
    return this.#origin;
  }

  /** Leaves the time so far out of the call's recorded duration. */
  restartTimer(): void {
    this.#startedMs = performance.now();
  }

  requestArrived(bytes: number): void {
    this.#requestBytes = bytes;
    this.#interceptor.node.pacer.noteCall(bytes);
  }

  /**
   * The leader forwarder. Undefined if the call was already forwarded or the client routes to the leader itself. mokv's
   * client does so, and requests forwarding only when it cannot reach the leader.
   */
  get leaderCalls(): LeaderCalls | undefined {
    return this.#clientRoutesToLeader ? undefined : this.#interceptor.leaderCalls;
  }

  get #clientRoutesToLeader(): boolean {
    return this.clientRetries && !this.#call.asksToForward && !this.#mustForward;
  }

  /**
   * Forwards the rest of the call to the leader, even if the client normally routes there itself. Needed once a call is
   * partly applied, because the client can no longer safely retry it.
   */
  forceForwarding(): void {
    this.#mustForward = true;
  }

  /** Whether the client retries when no leader accepts the call. True for mokv clients, which send a cluster ID. */
  get clientRetries(): boolean {
    return this.#call.clusterId !== undefined;
  }

  /** The call's deadline as a `performance.now()` time; Infinity if there is none. */
  get deadline(): number {
    return this.#call.getDeadline();
  }

  /** Whether the client canceled the call or its deadline has passed. */
  get cancelled(): boolean {
    return this.#call.cancelled;
  }

  /** @throws NO_LEADER if the caller requires a leader, and this node has had none for longer than an election takes. */
  checkLeader(): void {
    const { node, startedMs } = this.#interceptor;
    if (!this.#call.requiresLeader || node.leader !== undefined) return;
    const { raft } = node.status();
    const { leaderContactMs = performance.now() - startedMs } = raft;
    if (leaderContactMs >= scaleTimeout(electionMs, raft)) throw notLeaderError(undefined);
  }

  /** Whether the client asked to fail fast when the node has no leader. */
  get requiresLeader(): boolean {
    return this.#call.requiresLeader === true;
  }

  /**
   * Marks the call as long-lived, so that it does not use up the streams available to short requests.
   * @throws RESOURCE_EXHAUSTED
   */
  markLongLived(kind: LongLivedKind): void {
    this.#call.markLongLived?.(kind);
    this.#isLongLived = true;
  }

  /**
   * Reports a password login to the connection. Success authenticates the connection, and failure counts toward its
   * limit on failed logins.
   */
  trackLogin(login: Promise<string | undefined>): void {
    this.#call.trackLogin?.(login);
  }

  /** Audits a login as `user`, or a failed authentication if it is undefined. */
  auditAuthentication(user: string | undefined, object: AuditObject): void {
    const outcome = user === undefined ? 'UNAUTHENTICATED' : 'OK';
    const caller = { ...this.identity, user };
    this.#interceptor.audit.record({ kind: 'auth', caller, method: this.method, object, outcome });
  }

  get memory(): ConnectionMemory {
    return this.#call.memory;
  }

  /**
   * The factor by which transcoding a response before sending it multiplies its memory usage, or 1 if it is not
   * transcoded.
   */
  get responseCopies(): number {
    return this.#call.responseCopies ?? 1;
  }

  /**
   * Keeps the current request's memory reserved until the result is disposed, instead of releasing it when the next
   * request is read.
   */
  keepRequest(): Disposable | undefined {
    return this.#call.keepRequest?.();
  }

  /** Whether the call passed `admit` and reached its handler. */
  get isAdmitted(): boolean {
    return this.#isAdmitted;
  }

  /**
   * Checks, in order, authentication, cluster ID, request decoding, permissions and deadline. None of the errors
   * reveals store contents. A slow node rejects reads with NOT_LEADER if the client can route to the leader itself.
   */
  admit<Request>(
    requirement: Requirement<Request>,
    request: Request | MokvError,
    isTooSlowForReads = false,
  ): Request {
    const user = this.#authenticate(requirement.type);
    if (request instanceof MokvError) throw request;
    if (requirement.type === 'checkedByStore') this.#key = requirement.keyOf?.(request);
    else {
      this.#requirement = requirement;
      checkUser(this.#interceptor, user, requirement);
    }
    this.#checkDeadline();
    this.checkLeader();
    // If this node is too slow to serve reads, redirect the client to the leader. Users with no permissions are not
    // redirected, because the error would reveal the leader.
    const { node, authorization } = this.#interceptor;
    if (isTooSlowForReads && this.#clientRoutesToLeader && authorization.policy.hasGrant(user))
      throw notLeaderError(node.leader);
    this.#subjects = node.subjects;
    this.#policy = authorization.policy;
    this.#isAdmitted = true;
    return request;
  }

  /**
   * Repeats the credential and permission checks of `admit` if users or rules have changed. After a wait, call it
   * before changing anything, and when or after reading anything.
   * @throws PERMISSION_DENIED, or UNAVAILABLE so that a client with a new credential can resume
   */
  reauthorize(): void {
    const { subjects } = this.#interceptor.node;
    const { policy } = this.#interceptor.authorization;
    if (subjects === this.#subjects && policy === this.#policy) return;
    const revoked = this.#checkRevoked();
    if (revoked) throw new MokvError('UNAVAILABLE', revoked.message, { hint: revoked.hint });
    if (this.#requirement) checkUser(this.#interceptor, this.user, this.#requirement);
    this.#subjects = subjects;
    this.#policy = policy;
  }

  admitUser(requirement: UserRequirement): void {
    this.admit(requirement, undefined);
  }

  succeeded(): void {
    this.#record(statusCodes.OK, undefined);
  }

  /** Records a call that the leader executed, with its status code. */
  forwarded(code: number): void {
    this.#isForwarded = true;
    this.#record(code, undefined);
  }

  /** Records the failure and returns the status to send. */
  failed(error: unknown): ReturnType<typeof toCallStatus> {
    if (error instanceof InvariantViolation) throw error;
    if (isRejectedCredential(error)) {
      // A failed login must not be attributed to the user of the connection's certificate.
      this.#user = undefined;
      this.auditAuthentication(undefined, error.attempt);
    }
    const { node } = this.#interceptor;
    const status = toCallStatus(nonMemberError(error, node) ?? withClientAddress(error, node));
    this.#record(status.code, error);
    return status;
  }

  #authenticate(subject: Requirement<never>['type']): string {
    if (subject === 'public' && this.#call.getAuthContext().isUnauthenticated) return '';
    if (subject === 'invitation' && this.#call.getAuthContext().isInvitation) return '';
    this.#user = this.#interceptor.authentication.userOf(this.#call);
    // The connection checked the credential when the headers arrived, which may be long before the request.
    const revoked = this.#checkRevoked();
    if (revoked) throw revoked;
    const { client } = this.#call;
    this.#origin = client && this.#interceptor.activity.originOf(client, this.#user);
    checkCluster(this.#interceptor.node, this.#call, subject);
    if (subject !== 'public' && subject !== 'authenticated')
      this.#interceptor.users?.check(this.#user);
    return this.#user;
  }

  #checkRevoked(): MokvError | undefined {
    if (this.#user === undefined) return undefined;
    const auth = this.#call.getAuthContext();
    const { forwarded } = auth;
    return this.#interceptor.users?.checkRevoked(this.#user, forwarded?.auth ?? auth, !!forwarded);
  }

  #checkDeadline(): void {
    if (this.#isPastDeadline()) {
      throw new MokvError('DEADLINE_EXCEEDED', 'deadline exceeded before the request was handled');
    }
  }

  #record(code: number, error: unknown): void {
    const call = {
      method: this.method,
      user: this.#user,
      peer: this.peer,
      code: this.#call.cancelled ? this.#cancellationCode() : code,
      durationMs: performance.now() - this.#startedMs,
      error,
      key: this.#key,
      isForwarded: this.#isForwarded,
      isMonitoring: this.#call.isMonitoring,
    };
    this.#interceptor.record(call);
    const bytes = this.#requestBytes + this.#call.responseBytes;
    if (this.#interceptor.activity.wants(call.durationMs, bytes)) this.#attribute(call, bytes);
  }

  /** Counts the call as a request of its client, unless the leader, its operations or its watches count instead. */
  #attribute({ method, code, error, durationMs }: CallRecord, bytes: number): void {
    if (this.#isForwarded || this.#isLongLived) return;
    if (this.#isAdmitted && batchMethods.has(method)) return;
    this.#interceptor.activity.requestEnded(this, {
      durationMs,
      bytes,
      failure: code === statusCodes.OK ? undefined : error instanceof MokvError ? error : {},
      accessesOf: () => this.accesses,
    });
  }

  /** Returns the gRPC status code for a call that timed out or whose client disconnected. */
  #cancellationCode(): number {
    return this.#isPastDeadline() ? statusCodes.DEADLINE_EXCEEDED : statusCodes.CANCELLED;
  }

  #isPastDeadline(): boolean {
    const { deadline } = this;
    return Number.isFinite(deadline) && deadline <= performance.now();
  }
}

/**
 * Rejects calls intended for another cluster, which would read or overwrite the wrong data. Sends the cluster ID to
 * clients that request it.
 */
function checkCluster(
  node: Interceptor['node'],
  call: Call,
  subject: Requirement<never>['type'],
): void {
  const { id, clusterId } = node;
  const expected = call.clusterId;
  if (expected === undefined || expected === clusterId) return;
  if (expected === clusterHeader.unknown) {
    if (clusterId !== undefined) call.sendClusterId(clusterId);
  } else if (!isClusterId(expected)) {
    throw new MokvError('INVALID_ARGUMENT', `invalid cluster ID ${quoted(expected)}`);
  } else if (clusterId !== undefined) {
    const isFormer = node.subjects.trust.formerClusterIds.includes(expected);
    const relation = isFormer ? ', from which it was recovered or restored' : '';
    throw new MokvError(
      'UNAVAILABLE',
      `${id} belongs to cluster ${clusterId}, but the client expects cluster ${expected}${relation}`,
      {
        hint: 'correct the endpoints, or restart the client to use this cluster',
        metadata: {
          reason: clusterReasons.other,
          cluster_id: clusterId,
          ...(isFormer && { recovered_from: expected }),
        },
      },
    );
  } else if (subject === 'checkedByStore' || subject === 'someKey') {
    // Reject key operations until this node can verify the client's cluster ID. A node has no cluster ID only while it
    // is joining or has just been bootstrapped.
    throw new MokvError('UNAVAILABLE', `${id} has no cluster ID yet`, {
      metadata: { reason: clusterReasons.none },
    });
  }
}

function checkUser(
  { authorization: { policy } }: Interceptor,
  user: string,
  requirement: UserRequirement,
): void {
  switch (requirement.type) {
    case 'someKey':
      if (!requirement.actions.some((action) => policy.allowsAnyKey(user, action)))
        throw noKeyAccessError(policy, user, requirement.actions[0]);
      return;
    case 'cluster':
      if (!requirement.actions.some((action) => policy.allowsCluster(user, action))) {
        throw permissionDenied(policy, user, requirement.actions[0], clusterObject);
      }
      return;
    case 'anyGrant':
      if (!policy.hasGrant(user)) {
        throw new MokvError(
          'PERMISSION_DENIED',
          `user "${user}" has no permissions on this cluster`,
          {
            hint: `to grant access: ${grantCommand(policy, { user, action: 'consume', object: '' }) ?? `mokv user add ${user} --read PREFIX/`}`,
          },
        );
      }
      return;
    case 'invitation':
      if (user === '') return;
      throw new MokvError('PERMISSION_DENIED', 'this method requires an invitation, not a user');
    case 'authenticated':
    case 'public':
      return;
  }
}

/** Looks up a server's advertised client address. */
export type ClientAddresses = Pick<LocalNode, 'clientAddressOf'>;

/** Replaces the leader's peer address in a NOT_LEADER error with its client address. */
export function withClientAddress(error: unknown, node: ClientAddresses): unknown {
  if (!(error instanceof MokvError) || error.code !== 'NOT_LEADER') return error;
  const { leader_id: id, leader_addr: address } = error.metadata;
  if (id === undefined || address === undefined) return error;
  const reachable = node.clientAddressOf({ id, address });
  if (reachable === address) return error;
  return new MokvError(error.code, error.message, {
    hint: `send the request to ${reachable}`,
    metadata: { ...error.metadata, leader_addr: reachable },
    cause: error,
  });
}

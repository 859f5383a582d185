import { clusterHeader, clusterReasons } from '../../../api/cluster-header.ts';
import { isClusterId } from '../../../shared/cluster/cluster-identity.ts';
import { notLeaderError } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { Caller, checkPermission, type Permission } from '../access/caller.ts';
import type { Origin } from '../activity/origin.ts';
import { CallRecorder } from './call-recorder.ts';
import { type IncomingCall, type Interceptor, isPastDeadline } from './interceptor.ts';
import { checkLeader, routesToLeader } from './leader-routing.ts';

/** The permission required to call a method. */
export type Requirement<Request> = Permission & {
  /** Returns the key of a single-key request. */
  readonly keyOf?: (request: Request) => string | undefined;
};

/** Who may call a method that needs no user. */
export type PublicAccess =
  /** Anyone, including unauthenticated clients when tokens are enabled. */
  | { readonly type: 'public' }
  /** Only an invitation's certificate. The handler must check that the invitation is on record. */
  | { readonly type: 'invitation' };

type Access = Permission | PublicAccess;

/** A call that has arrived, and is not admitted yet. */
export interface Arrival {
  readonly interceptor: Interceptor;
  readonly call: IncomingCall;
  readonly record: CallRecorder;
}

export function arrive(interceptor: Interceptor, method: string, call: IncomingCall): Arrival {
  return { interceptor, call, record: new CallRecorder(interceptor, method, call) };
}

/**
 * Checks, in order, authentication, cluster ID, request decoding, permissions and deadline. None of the errors reveals
 * store contents. A slow node rejects reads with NOT_LEADER if the client can route to the leader itself.
 */
export function admit<Request>(
  arrival: Arrival,
  requires: Requirement<Request>,
  request?: Request | MokvError,
  isTooSlowForReads = false,
): Caller {
  const { interceptor, call, record } = arrival;
  const origin = authenticate(arrival, requires.type);
  if (requires.type !== 'authenticated') interceptor.users?.check(origin.user);
  if (request instanceof MokvError) throw request;
  if (request !== undefined) record.key = requires.keyOf?.(request);
  const { policy } = interceptor.authorization;
  checkPermission(policy, origin.user, requires);
  checkInTime(arrival);
  // Users with no permissions are not redirected, because the error would reveal the leader.
  if (isTooSlowForReads && routesToLeader(call) && policy.hasGrant(origin.user))
    throw notLeaderError(interceptor.node.leader);
  return new Caller(interceptor, origin, call.getAuthContext(), requires);
}

/** Like `admit`, for a method that needs no user. A user's credentials must still be valid if they are presented. */
export function admitPublic(arrival: Arrival, { type }: PublicAccess, request: unknown): undefined {
  const { isUnauthenticated, isInvitation } = arrival.call.getAuthContext();
  const hasUser = !(type === 'public' ? isUnauthenticated : isInvitation);
  if (hasUser) authenticate(arrival, type);
  if (request instanceof MokvError) throw request;
  if (hasUser && type === 'invitation')
    throw new MokvError('PERMISSION_DENIED', 'this method requires an invitation, not a user');
  checkInTime(arrival);
}

function authenticate({ interceptor, call, record }: Arrival, access: Access['type']): Origin {
  const origin = record.attributeTo(interceptor.authentication.userOf(call));
  // The connection checked the credentials when the headers arrived, which may be long before the request.
  const revoked = interceptor.users?.checkRevoked(origin.user, call.getAuthContext());
  if (revoked) throw revoked;
  checkCluster(interceptor.node, call, access);
  return origin;
}

function checkInTime({ interceptor, call }: Arrival): void {
  if (isPastDeadline(call))
    throw new MokvError('DEADLINE_EXCEEDED', 'deadline exceeded before the request was handled');
  checkLeader(interceptor, call);
}

/**
 * Rejects calls intended for another cluster, which would read or overwrite the wrong data. Sends the cluster ID to
 * clients that request it.
 */
function checkCluster(node: Interceptor['node'], call: IncomingCall, access: Access['type']): void {
  const { id, clusterId } = node;
  const expected = call.clusterId;
  if (expected === undefined || expected === clusterId) return;
  if (expected === clusterHeader.unknown) {
    if (clusterId !== undefined) call.sendClusterId(clusterId);
  } else if (!isClusterId(expected)) {
    throw new MokvError('INVALID_ARGUMENT', `invalid cluster ID ${quoted(expected)}`);
  } else if (clusterId !== undefined) {
    const isFormer = node.summary.subjects.trust.formerClusterIds.includes(expected);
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
  } else if (access === 'checkedByStore' || access === 'someKey') {
    // Reject key operations until this node can verify the client's cluster ID. A node has no cluster ID only while it
    // is joining or has just been bootstrapped.
    throw new MokvError('UNAVAILABLE', `${id} has no cluster ID yet`, {
      metadata: { reason: clusterReasons.none },
    });
  }
}

import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { MokvError } from '../../../shared/errors.ts';
import type { RaftStatus } from '../../raft/status.ts';
import type { ClusterMembership } from '../administration/cluster-service.ts';
import { type Rpc, unary } from '../grpc/rpc.ts';
import type { ServedCall } from '../grpc/served-call.ts';
import type { LocalNode } from '../local-node.ts';
import { etcdError } from './errors.ts';
import { type EtcdContext, memberIdOf } from './member.ts';
import { etcdMethod } from './method.ts';

const path = '/etcdserverpb.Cluster';

export const clusterMethods = {
  list: etcdMethod(`${path}/MemberList`, pb.MemberListRequest, pb.MemberListResponse),
  add: etcdMethod(`${path}/MemberAdd`, pb.MemberAddRequest, pb.MemberAddResponse),
  remove: etcdMethod(`${path}/MemberRemove`, pb.MemberRemoveRequest, pb.MemberRemoveResponse),
  update: etcdMethod(`${path}/MemberUpdate`, pb.MemberUpdateRequest, pb.MemberUpdateResponse),
  promote: etcdMethod(`${path}/MemberPromote`, pb.MemberPromoteRequest, pb.MemberPromoteResponse),
};

export interface ClusterContext extends EtcdContext {
  readonly membership: ClusterMembership;
  /** The URL scheme reported for all members. */
  readonly scheme: 'http' | 'https';
}

type Server = RaftStatus['configuration']['servers'][number];

/** Implements etcd's Cluster service. Members are the servers in the Raft configuration. */
export function etcdClusterRpcs(context: ClusterContext): Rpc[] {
  const { node, member, membership, store } = context;
  const change = {
    onLeader: true,
    relay: member.relay,
    requires: { type: 'cluster', actions: ['admin'] },
    audit: {
      type: 'admin',
      objectOf: ({ ID }: { readonly ID: bigint }) => ({ member: ID.toString(16) }),
    },
  } as const;
  return [
    unary({
      method: clusterMethods.list,
      // Ordinary clients need MemberList for endpoint discovery.
      requires: { type: 'anyGrant' },
      handle: async ({ linearizable }) => {
        if (linearizable) await store.reads.barrier();
        return memberList(context);
      },
    }),
    unary({
      ...change,
      method: clusterMethods.add,
      audit: { type: 'admin' },
      handle: (request, call) => add(context, request, call),
    }),
    unary({
      ...change,
      method: clusterMethods.remove,
      handle: async ({ ID }, call) => {
        await membership.remove(call.caller, resolveTarget(node, ID, call).id, true);
        return memberList(context);
      },
    }),
    unary({
      ...change,
      method: clusterMethods.update,
      handle: async ({ ID, peerURLs }, call) => {
        const { id, suffrage } = resolveTarget(node, ID, call);
        const { address } = parsePeerUrls(peerURLs);
        call.record.auditDetail = { member: id, address };
        checkAddressUnused(node, address, id);
        await membership.add(call.caller, { id, address, nonVoter: suffrage !== 'voter' });
        return memberList(context);
      },
    }),
    unary({
      ...change,
      method: clusterMethods.promote,
      handle: async ({ ID }, call) => {
        const { id, suffrage } = resolveTarget(node, ID, call);
        if (suffrage === 'voter') {
          throw etcdError('CONDITION_FAILED', 'can only promote a learner member');
        }
        await membership.promote(call.caller, id);
        return memberList(context);
      },
    }),
  ];
}

export function findServerByMemberId(node: LocalNode, memberId: bigint): Server | undefined {
  return serversOf(node).find(({ id }) => memberIdOf(id) === memberId);
}

function serversOf(node: LocalNode): readonly Server[] {
  return node.status().raft.configuration.servers;
}

/** Lists members as etcd does: sorted by ID, with no revision in the header. */
function memberList({ node, member, scheme }: ClusterContext) {
  const members = serversOf(node).map((server) => ({
    ID: memberIdOf(server.id),
    name: server.id,
    peerURLs: [`${scheme}://${server.address}`],
    clientURLs: [`${scheme}://${node.clientAddressOf(server)}`],
    isLearner: server.suffrage !== 'voter',
  }));
  return { header: member.header(0), members: members.sort((a, b) => Number(a.ID - b.ID)) };
}

/**
 * Implements MemberAdd. Unlike etcd, which adds unnamed members before they start, mokv requires a running node with a
 * verified name.
 */
async function add(
  context: ClusterContext,
  { peerURLs, isLearner: nonVoter }: pb.MemberAddRequest,
  call: ServedCall,
): Promise<pb.IMemberAddResponse> {
  const { node, membership, scheme } = context;
  const { id, address } = parsePeerUrls(peerURLs);
  call.record.auditDetail = { member: id, address, non_voter: nonVoter };
  checkAddressUnused(node, address);
  if (id === '') {
    throw new MokvError(
      'CONDITION_FAILED',
      'mokv can only add a running node, identified by name',
      {
        hint: `start the node with --start-join-addrs to join automatically, or start it and put its name in the URL: ${scheme}://NAME@${address}`,
      },
    );
  }
  if (findServerByMemberId(node, memberIdOf(id)) !== undefined) {
    throw etcdError('CONDITION_FAILED', 'member ID already exist');
  }
  await membership.add(call.caller, { id, address, nonVoter });
  const list = memberList(context);
  return { ...list, member: list.members.find(({ name }) => name === id) ?? null };
}

/** Looks up the member and adds it to the call's audit record. */
function resolveTarget(node: LocalNode, memberId: bigint, call: ServedCall): Server {
  const server = findServerByMemberId(node, memberId);
  if (server === undefined) throw etcdError('NOT_FOUND', 'member not found');
  call.record.auditDetail = { member: server.id };
  return server;
}

/** Parses the peer URL. The node ID is the URL's user part, or empty if there is none. */
function parsePeerUrls([url = '', ...others]: readonly string[]): Pick<Server, 'id' | 'address'> {
  const [, id = '', address] =
    /^https?:\/\/(?:([^@/:]{1,255})@)?([^@/]{1,255}:\d{1,5})$/.exec(url) ?? [];
  if (address === undefined) throw etcdError('INVALID_ARGUMENT', 'given member URLs are invalid');
  if (others.length === 0) return { id, address };
  throw new MokvError('INVALID_ARGUMENT', 'mokv supports only one peer address per node', {
    hint: 'specify a single peer URL',
  });
}

function checkAddressUnused(node: LocalNode, address: string, ownId?: string): void {
  if (serversOf(node).some((server) => server.address === address && server.id !== ownId)) {
    throw etcdError('CONDITION_FAILED', 'Peer URLs already exists');
  }
}

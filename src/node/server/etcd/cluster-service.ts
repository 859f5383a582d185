import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { MokvError } from '../../../shared/errors.ts';
import type { RaftStatus } from '../../raft/status.ts';
import type { ClusterMembership } from '../administration/cluster-service.ts';
import { type Rpc, type ServedCall, unary } from '../grpc/rpc.ts';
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
  /** All members have it in their URLs. */
  readonly scheme: 'http' | 'https';
}

type Server = RaftStatus['configuration']['servers'][number];

/** etcd's service Cluster. Its members are the servers of the Raft configuration. */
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
      // Clients find the other servers by it.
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
        await membership.remove(changedServer(node, ID, call).id, true);
        return memberList(context);
      },
    }),
    unary({
      ...change,
      method: clusterMethods.update,
      handle: async ({ ID, peerURLs }, call) => {
        const { id, suffrage } = changedServer(node, ID, call);
        const { address } = peerOf(peerURLs);
        call.auditDetail = { member: id, address };
        refuseTaken(node, address, id);
        await membership.add({ id, address, nonVoter: suffrage !== 'voter' });
        return memberList(context);
      },
    }),
    unary({
      ...change,
      method: clusterMethods.promote,
      handle: async ({ ID }, call) => {
        const { id, suffrage } = changedServer(node, ID, call);
        if (suffrage === 'voter') {
          throw etcdError('CONDITION_FAILED', 'can only promote a learner member');
        }
        await membership.promote(id);
        return memberList(context);
      },
    }),
  ];
}

export function serverOfMember(node: LocalNode, memberId: bigint): Server | undefined {
  return serversOf(node).find(({ id }) => memberIdOf(id) === memberId);
}

function serversOf(node: LocalNode): readonly Server[] {
  return node.status().raft.configuration.servers;
}

/** As etcd has it: in the order of the ids, and without a revision. */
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

/** etcd adds a member that does not run yet and has no name. mokv adds a node that has proved its name. */
async function add(
  context: ClusterContext,
  { peerURLs, isLearner: nonVoter }: pb.MemberAddRequest,
  call: ServedCall,
): Promise<pb.IMemberAddResponse> {
  const { node, membership, scheme } = context;
  const { id, address } = peerOf(peerURLs);
  call.auditDetail = { member: id, address, non_voter: nonVoter };
  refuseTaken(node, address);
  if (id === '') {
    throw new MokvError('CONDITION_FAILED', 'mokv adds a node by its name, when it runs', {
      hint: `start it with --start-join-addrs, and it adds itself; or start it and name it in the URL: ${scheme}://NAME@${address}`,
    });
  }
  if (serverOfMember(node, memberIdOf(id)) !== undefined) {
    throw etcdError('CONDITION_FAILED', 'member ID already exist');
  }
  await membership.add({ id, address, nonVoter });
  const list = memberList(context);
  return { ...list, member: list.members.find(({ name }) => name === id) ?? null };
}

/** Finds the server, and names it in the audit record of the call. */
function changedServer(node: LocalNode, memberId: bigint, call: ServedCall): Server {
  const server = serverOfMember(node, memberId);
  if (server === undefined) throw etcdError('NOT_FOUND', 'member not found');
  call.auditDetail = { member: server.id };
  return server;
}

/** The id is the user of the URL, and empty without one. */
function peerOf([url = '', ...others]: readonly string[]): Pick<Server, 'id' | 'address'> {
  const [, id = '', address] =
    /^https?:\/\/(?:([^@/:]{1,255})@)?([^@/]{1,255}:\d{1,5})$/.exec(url) ?? [];
  if (address === undefined) throw etcdError('INVALID_ARGUMENT', 'given member URLs are invalid');
  if (others.length === 0) return { id, address };
  throw new MokvError('INVALID_ARGUMENT', 'a node of mokv has one address for its peers', {
    hint: 'give one URL',
  });
}

function refuseTaken(node: LocalNode, address: string, ownId?: string): void {
  if (serversOf(node).some((server) => server.address === address && server.id !== ownId)) {
    throw etcdError('CONDITION_FAILED', 'Peer URLs already exists');
  }
}

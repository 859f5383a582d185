import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { StrictReader } from '../../../api/strict-reader.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { scaled } from '../../../shared/cluster/election-timeout.ts';
import { notLeader } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import { sha256Of } from '../../../shared/sha256.ts';
import { poll } from '../../runtime/poll.ts';
import type { ClusterUsers } from '../access/users/cluster-users.ts';
import { callLeader, isLeader, type LeaderCalls } from '../grpc/leader-calls.ts';
import type { MessageParts } from '../grpc/message-frames.ts';
import type { ServedCall } from '../grpc/rpc.ts';
import type { LocalNode } from '../local-node.ts';
import type { Consistency } from '../store/store-reads.ts';
import type { StoreService } from '../store/store-service.ts';
import { etcdMethod } from './method.ts';

const limits = {
  /** How long a call waits for a new cluster to reach the version that it needs. */
  versionMs: 2000,
} as const;

/** Any call makes the leader ready. This one does nothing else, and every user may make it. */
export const timeToLiveMethod = etcdMethod(
  '/etcdserverpb.Lease/LeaseTimeToLive',
  pb.LeaseTimeToLiveRequest,
  pb.LeaseTimeToLiveResponse,
);

/** What the services of etcd's API share. */
export interface EtcdContext {
  readonly node: LocalNode;
  readonly store: StoreService;
  readonly leaderCalls: LeaderCalls;
  readonly member: Member;
  /** Undefined on a node without TLS. */
  readonly users?: ClusterUsers | undefined;
}

/** etcd knows a member by a number, and mokv by its name. */
export function memberIdOf(name: string): bigint {
  return BigInt(`0x${sha256Of(name).slice(0, 16)}`);
}

/** This node as the clients of etcd see it. */
export class Member {
  readonly id: bigint;
  readonly #context: Omit<EtcdContext, 'member'>;
  #clusterId: bigint | undefined;
  /** The highest revision in a response that this node has passed on for the leader. */
  #relayedRevision = 0;

  constructor(context: Omit<EtcdContext, 'member'>) {
    this.id = memberIdOf(context.node.id);
    this.#context = context;
  }

  /** Whether the store has the rules of etcd, and has left revision 0, which to its clients means "none". */
  get isReady(): boolean {
    const { revision, clusterVersion } = this.#context.node;
    return revision > 0 && clusterVersion >= clusterVersions.etcd;
  }

  /** Whether this node has passed on a response that is newer than its store. */
  get lacksRelayed(): boolean {
    return this.#relayedRevision > this.#context.node.revision;
  }

  /** Brings about `isReady`. Rejects without a leader, and while a member runs an older program. */
  async ready({ identity }: ServedCall): Promise<void> {
    const { node, leaderCalls, store } = this.#context;
    if (!this.isReady) await store.reads.barrier();
    if (!this.isReady) await this.#untilUpgraded();
    if (this.isReady) return;
    if (isLeader(node)) await node.propose({ type: 'firstRevision' });
    else await callLeader(leaderCalls, timeToLiveMethod, {}, { identity });
    await store.reads.barrier();
  }

  /** Prepares a serializable read, which asks for this revision unless it is 0. */
  async serializable(revision: number): Promise<Consistency> {
    if (revision > this.#context.node.revision) return {};
    // A member of etcd has applied the writes that it has answered.
    if (this.lacksRelayed) await this.catchUp();
    return { isStale: true };
  }

  /** Waits for all acknowledged writes if a leader can be reached. Without one, the store stays as it is. */
  async catchUp(): Promise<void> {
    await Promise.allSettled([this.#context.store.reads.barrier()]);
  }

  /**
   * The revision that is the present to a watcher: it has every write that was acknowledged before the call. A node that
   * is out of touch answers at once, like a member of etcd, and counts only the writes that it has answered itself.
   */
  async presentRevision(): Promise<number> {
    const { node, store } = this.#context;
    const relayed = this.#relayedRevision;
    await Promise.allSettled([store.watchHub.whileInTouch(() => store.reads.barrier())]);
    return Math.max(node.revision, relayed);
  }

  /** @throws NO_LEADER if the caller requires a leader, and this node has none or is out of touch with it. */
  checkLeader(call: ServedCall): void {
    const { leader, currency } = this.#context.node;
    call.checkLeader();
    if (call.requiresLeader && leader && currency.isOutOfTouch) throw notLeader(undefined);
  }

  header(revision: number = this.#context.node.revision): pb.IResponseHeader {
    const { clusterId: digits = '0', term } = this.#context.node;
    const clusterId = this.#clusterId ?? BigInt(`0x${digits}`);
    // Until then the id may be one that a bootstrapping node has proposed.
    if (this.isReady) this.#clusterId = clusterId;
    return { clusterId, memberId: this.id, revision, raftTerm: term };
  }

  /** Puts the header of this member on a response of the leader. It is the first field of every response. */
  readonly relay = (response: Buffer): MessageParts => {
    const reader = StrictReader.over(response).skip(1);
    const { revision } = pb.ResponseHeader.decode(reader, reader.uint32());
    this.#relayedRevision = Math.max(this.#relayedRevision, revision);
    const head = pb.CompactionResponse.encode({ header: this.header(revision) }).finish();
    return [head, response.subarray(reader.pos)];
  };

  /** A leader that is alone raises the version only for a command that needs it. */
  async #untilUpgraded(): Promise<void> {
    const { node } = this.#context;
    if (node.status().raft.configuration.servers.length === 1) return;
    if (
      await poll(
        scaled(limits.versionMs, node),
        () => node.clusterVersion >= clusterVersions.etcd || undefined,
      )
    )
      return;
    throw new MokvError('CONDITION_FAILED', "not every member of the cluster can take etcd's API", {
      hint: "run this version of mokv on all members, 'mokv status' shows theirs",
    });
  }
}

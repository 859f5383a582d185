import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { StrictReader } from '../../../api/strict-reader.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { notLeaderError } from '../../../shared/cluster/leader-errors.ts';
import { heldVersionError } from '../../../shared/cluster/version-hold.ts';
import { MokvError } from '../../../shared/errors.ts';
import { sha256Of } from '../../../shared/sha256.ts';
import type { ClusterUsers } from '../access/users/cluster-users.ts';
import { callLeader, isLeader, type LeaderCalls } from '../grpc/leader-calls.ts';
import type { MessageParts } from '../grpc/message-frames.ts';
import type { ServedCall } from '../grpc/served-call.ts';
import type { LocalNode } from '../local-node.ts';
import { propose, reachesVersion } from '../local-node.ts';
import type { Consistency } from '../store/store-reads.ts';
import type { StoreService } from '../store/store-service.ts';
import { etcdMethod } from './method.ts';

/**
 * etcd's LeaseTimeToLive method. A follower also sends it as a no-op request, to trigger the leader's lazy
 * initialization of the etcd API (`Member.ready`). It suits that purpose because it is read-only and any user may call
 * it.
 */
export const timeToLiveMethod = etcdMethod(
  '/etcdserverpb.Lease/LeaseTimeToLive',
  pb.LeaseTimeToLiveRequest,
  pb.LeaseTimeToLiveResponse,
);

/** Dependencies shared by the etcd API services. */
export interface EtcdContext {
  readonly node: LocalNode;
  readonly store: StoreService;
  readonly leaderCalls: LeaderCalls;
  readonly member: Member;
  /** The cluster's users and roles. Undefined on a node without TLS. */
  readonly users?: ClusterUsers | undefined;
}

/** Derives a numeric etcd member ID from a mokv node name. */
export function memberIdOf(name: string): bigint {
  return BigInt(`0x${sha256Of(name).slice(0, 16)}`);
}

/** This node as seen by etcd clients. */
export class Member {
  readonly id: bigint;
  readonly #context: Omit<EtcdContext, 'member'>;
  #clusterId: bigint | undefined;
  /** The highest revision in any response relayed from the leader. */
  #relayedRevision = 0;

  constructor(context: Omit<EtcdContext, 'member'>) {
    this.id = memberIdOf(context.node.id);
    this.#context = context;
  }

  /**
   * Whether the cluster version supports the etcd API and the store is past revision 0, which etcd clients treat as
   * unset. The first etcd call advances an unwritten store to revision 1. The alternatives are worse: offsetting
   * revisions by 1 would number each change differently in the two APIs, and starting every store at 1 would break
   * scripts.
   */
  get isReady(): boolean {
    const { revision, clusterVersion } = this.#context.node.summary;
    return revision > 0 && clusterVersion >= clusterVersions.etcd;
  }

  /** Whether this node has relayed a response with a revision that it has not applied yet. */
  get isBehindRelayed(): boolean {
    return this.#relayedRevision > this.#context.node.summary.revision;
  }

  /** Ensures that `isReady` is true. Rejects if there is no leader or the cluster version is too low. */
  async ready({ caller }: ServedCall): Promise<void> {
    const { node, leaderCalls, store } = this.#context;
    if (!this.isReady) await store.reads.barrier();
    if (!this.isReady) await this.#waitForUpgrade();
    if (this.isReady) return;
    if (isLeader(node)) await propose(node, caller, { type: 'firstRevision' });
    else await callLeader(leaderCalls, timeToLiveMethod, {}, { caller });
    await store.reads.barrier();
  }

  /** Prepares a serializable read at `revision`, or at the latest revision if it is 0. */
  async serializable(revision: number, call: ServedCall): Promise<Consistency> {
    if (!this.isReady) await (revision > 0 ? this.ready(call) : this.#readyUnlessCutOff(call));
    if (revision > this.#context.node.summary.revision) return {};
    // First apply any writes that this node forwarded to the leader and acknowledged. In etcd, even a serializable read
    // sees the writes made through the same member.
    if (this.isBehindRelayed) await this.catchUp();
    return { isStale: true };
  }

  /**
   * Waits until all acknowledged writes are applied locally. Best effort: resolves anyway if no leader is reachable.
   */
  async catchUp(): Promise<void> {
    await Promise.allSettled([this.#context.store.reads.barrier()]);
  }

  /**
   * Returns the revision to report to a watcher as current. It is at least the revision of every write acknowledged
   * before this call. A stale node responds without waiting for the leader, as an etcd member does, so the guarantee
   * then applies only to writes made through this node.
   */
  async currentRevision(): Promise<number> {
    const { node, store } = this.#context;
    const relayed = this.#relayedRevision;
    await Promise.allSettled([store.watchHub.waitUnlessStale(() => store.reads.barrier())]);
    return Math.max(node.summary.revision, relayed);
  }

  /** @throws NO_LEADER if the caller requires a leader and this node has none or is stale. */
  checkLeader(call: ServedCall): void {
    const { leader, freshness } = this.#context.node;
    call.checkLeader();
    if (call.requiresLeader && leader && freshness.isStale) throw notLeaderError(undefined);
  }

  header(revision: number = this.#context.node.summary.revision): pb.IResponseHeader {
    const { clusterId: digits = '0', term } = this.#context.node;
    const clusterId = this.#clusterId ?? BigInt(`0x${digits}`);
    // Cache the cluster ID only once the member is ready. During bootstrap, the ID may be an uncommitted proposal.
    if (this.isReady) this.#clusterId = clusterId;
    return { clusterId, memberId: this.id, revision, raftTerm: term };
  }

  /**
   * Replaces the header in the leader's response with this member's. The header is the first field of every response.
   */
  readonly relay = (response: Buffer): MessageParts => {
    const reader = StrictReader.over(response).skip(1);
    const { revision } = pb.ResponseHeader.decode(reader, reader.uint32());
    this.#relayedRevision = Math.max(this.#relayedRevision, revision);
    const head = pb.CompactionResponse.encode({ header: this.header(revision) }).finish();
    return [head, response.subarray(reader.pos)];
  };

  /**
   * Like `ready`, but resolves anyway on a node that has lost contact with its cluster. A serializable read there
   * reports revision 0, so that a watch from the next revision does not miss the first write.
   */
  async #readyUnlessCutOff(call: ServedCall): Promise<void> {
    const { node, store } = this.#context;
    if (node.status().raft.leaderContactMs === undefined) return this.ready(call);
    await store.watchHub
      .waitUnlessStale(() => this.ready(call))
      .catch((error: unknown) => {
        if (node.freshness.isCurrent) throw error;
      });
  }

  /** Waits for the cluster version to support the etcd API. A single-node cluster upgrades on demand instead. */
  async #waitForUpgrade(): Promise<void> {
    const { node } = this.#context;
    if (await reachesVersion(node, clusterVersions.etcd)) return;
    const held = heldVersionError(
      'CONDITION_FAILED',
      'the etcd API',
      node.status().raft.versionHolders,
    );
    if (held !== undefined) throw held;
    throw new MokvError('CONDITION_FAILED', 'not all cluster members support the etcd API', {
      hint: "every member must be up and run this version of mokv; check them with 'mokv status'",
    });
  }
}

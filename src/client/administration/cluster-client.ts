import { createHash } from 'node:crypto';
import { grpc, type mokv } from '../../api/gen/messages.js';
import { clusterService, healthService } from '../../api/services.ts';
import { absentMember } from '../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../shared/errors.ts';
import { wrapError } from '../../shared/failures.ts';
import { formatHostPort, type HostPort, parseEndpoint } from '../../shared/net/host-port.ts';
import { remainingMs, withSharedDeadline } from '../connection/call-limits.ts';
import type { ClusterView } from '../health/cluster-view.ts';
import { type MemberRecord, memberNotFound, memberRecords } from '../health/members.ts';
import type { CallOptions, NodeCallOptions } from '../kv-api.ts';
import { callKinds } from '../routing/call-kinds.ts';
import { fetchClusterView } from './fetch-cluster-view.ts';
import type { GossipClient } from './gossip-client.ts';
import { type NodeCalls, rankNode } from './node-calls.ts';

type Status = mokv.v1.StatusResponse;

/**
 * Cluster membership as reported by Raft, gossip and the nodes themselves. `members` is the merged list, and `view` has
 * the raw reports.
 */
export interface MembersView<Member extends MemberRecord = MemberRecord> {
  readonly members: readonly Member[];
  readonly view: ClusterView;
}

export interface Snapshot {
  /** Reads the snapshot from the beginning. Called again if the restore restarts on a new leader. */
  read(): AsyncIterable<Uint8Array>;
  /** The SHA-256 of the data in the file. Defaults to the hash of the data that `read` yields. */
  readonly digest?: Uint8Array | undefined;
  /** The snapshot's size. If it would not fit in memory, the server rejects the restore before the upload starts. */
  readonly size?: mokv.v1.IBackupSize | undefined;
}

interface RestoreOptions extends CallOptions {
  readonly dryRun?: boolean;
  readonly withUsers?: boolean;
  readonly withRevoked?: boolean | undefined;
  readonly discardExisting?: boolean;
}

const limits = {
  /**
   * How long a request to add or promote a member waits for the cluster to have a leader. Applies even if the caller
   * set a longer deadline to give the member time to catch up.
   */
  leaderMs: 20_000,
  /** How long the leader tries to reach a new member before reporting it as absent. */
  absentMs: 1000,
  /**
   * Time reserved at the end of an AddMember call. The leader stops waiting for an unreachable member this long before
   * the deadline, so that it can finish its last connection attempt and respond.
   */
  finalAttemptMs: 2500,
  restoreMs: 300_000,
} as const;

const { ServingStatus } = grpc.health.v1.HealthCheckResponse;

/**
 * Inspects and manages a cluster. Mutating methods reject with OUTCOME_UNKNOWN if the client cannot determine whether
 * the change was applied.
 */
export class ClusterClient {
  readonly #calls: NodeCalls;
  readonly #gossip: GossipClient;

  constructor(calls: NodeCalls, gossip: GossipClient) {
    this.#calls = calls;
    this.#gossip = gossip;
  }

  /** The endpoints that the client was configured with. */
  get endpoints(): readonly HostPort[] {
    return this.#calls.endpoints;
  }

  /** The client's single endpoint. Throws USAGE if more than one is configured. */
  get only(): HostPort {
    return this.#calls.only;
  }

  /** Returns the status of the node specified by `at`, or by default of an endpoint that has a leader, if any does. */
  status(options: NodeCallOptions = {}): Promise<Status> {
    return this.#status({}, options);
  }

  async #status(request: mokv.v1.IStatusRequest, options: NodeCallOptions): Promise<Status> {
    const status = await this.#calls.unary(
      clusterService.status,
      request,
      request.ofMember
        ? callKinds.query
        : {
            ...callKinds.query,
            rank: ({ servers, leaderId }) => rankNode(servers, leaderId !== ''),
          },
      options,
    );
    this.#calls.addresses.update(status.servers);
    return status;
  }

  /**
   * Returns the leader's status, which includes the followers' replication progress. Rejects with NO_LEADER if there is
   * no leader.
   */
  async leaderStatus(call: CallOptions): Promise<Status> {
    const status = await this.#calls.statusWithLeader(noLeaderError, call);
    if (status.role === 'leader') return status;
    const ofLeader = await this.statusAt(status.leaderAddr, call);
    if (ofLeader.role === 'leader') return ofLeader;
    // The leadership has just changed, which is no sign of a lost quorum.
    throw wrapError(noLeaderError(ofLeader), { hint: 'retry in a second' });
  }

  /** Fetches a member's status through the leader. Resolves with undefined if the leader cannot get it. */
  async relayedStatus(id: string, call: CallOptions): Promise<Status | undefined> {
    const status = await this.#status({ ofMember: id }, call);
    return status.nodeId === id ? status : undefined;
  }

  /** Returns the status of the client's single endpoint. Rejects with USAGE if more than one is configured. */
  async statusOfOnly(call: CallOptions): Promise<Status> {
    return this.#statusAt(this.#calls.only, call);
  }

  /** Reads the status of the node at this address, which need not be a member. */
  async statusAt(address: string, call: CallOptions): Promise<Status> {
    return this.#statusAt(parseEndpoint(address), call);
  }

  #statusAt(at: HostPort, call: CallOptions): Promise<Status> {
    return this.#calls.unary(clusterService.status, {}, callKinds.query, { ...call, at });
  }

  /** Reads the status of one member. Rejects with NOT_FOUND if no member has this name. */
  async statusOf(id: string, call: CallOptions): Promise<Status> {
    const { servers } = await this.status(call);
    const server = servers.find((one) => one.id === id);
    if (server?.addr) return this.statusAt(server.addr, call);
    throw memberNotFound(id, servers);
  }

  /**
   * Adds a member. Resolves once the node has caught up and become a voter, or has joined as a non-voter if that was
   * requested.
   *
   * The node may be started during the call. While the leader cannot reach it, `onAbsent` is called with the reason. If
   * it is still unreachable at the deadline, the call rejects with that error.
   */
  async addMember(
    member: mokv.v1.IAddMemberRequest,
    call: CallOptions,
    onAbsent?: (reason: MokvError) => void,
  ): Promise<void> {
    const options = { patienceMs: limits.leaderMs, ...withSharedDeadline(call) };
    const perfDeadline =
      options.perfDeadline ?? performance.now() + (options.patienceMs ?? limits.leaderMs);
    for (let waitMs: number = limits.absentMs; ;) {
      try {
        const request = { ...member, waitMs };
        await this.#calls.unary(clusterService.addMember, request, callKinds.leaderChange, options);
        return;
      } catch (error) {
        if (!(error instanceof MokvError) || error.metadata.reason !== absentMember) throw error;
        waitMs = Math.min(remainingMs(perfDeadline) - limits.finalAttemptMs, limits.leaderMs);
        if (waitMs <= 0) throw error;
        onAbsent?.(error);
      }
    }
  }

  async promoteMember(id: string, call: CallOptions): Promise<void> {
    const options = { patienceMs: limits.leaderMs, ...call };
    await this.#calls.unary(clusterService.promoteMember, { id }, callKinds.leaderChange, options);
  }

  async demoteMember(id: string, call: CallOptions): Promise<void> {
    await this.#calls.unary(clusterService.demoteMember, { id }, callKinds.leaderChange, call);
  }

  async removeMember(id: string, call: CallOptions): Promise<void> {
    await this.#calls.unary(clusterService.removeMember, { id }, callKinds.leaderChange, call);
  }

  /**
   * Transfers leadership to `target`, or by default to the voter best fit to lead.
   * @returns the new leader's ID.
   */
  async transferLeadership(target: string | undefined, call: CallOptions): Promise<string> {
    const request = { targetId: target ?? '' };
    const { leaderId } = await this.#calls.unary(
      clusterService.transferLeadership,
      request,
      callKinds.leaderChange,
      call,
    );
    return leaderId;
  }

  async stepDown(call: CallOptions): Promise<void> {
    await this.#calls.unary(clusterService.stepDown, {}, callKinds.leaderChange, call);
  }

  /** Accepts that scheduled backups have stopped. Rejects with CONDITION_FAILED while a member has backup-dir. */
  async dismissBackups(call: CallOptions): Promise<void> {
    await this.#calls.unary(clusterService.dismissBackups, {}, callKinds.leaderChange, call);
  }

  /**
   * Lists every node in the Raft configuration or the gossip pool. Details for unreachable nodes come from their peers.
   */
  async members(options: CallOptions = {}): Promise<MembersView> {
    const view = await fetchClusterView({ cluster: this, gossip: this.#gossip }, options);
    return { members: memberRecords(view), view };
  }

  /** Yields the events recorded by one node. Breaking out of the loop cancels the call. */
  events(
    request: { readonly after?: number; readonly follow?: boolean; readonly last?: number } = {},
    options: NodeCallOptions = {},
  ): AsyncGenerator<mokv.v1.ClusterEvent, void, void> {
    return this.#calls.stream(clusterService.events, request, options);
  }

  /**
   * Yields one node's per-second load statistics for the last `seconds` seconds. With `follow`, continues to stream new
   * samples.
   */
  stats(
    request: { readonly seconds?: number; readonly follow?: boolean } = {},
    options: NodeCallOptions = {},
  ): AsyncGenerator<mokv.v1.StatsBucket, void, void> {
    return this.#calls.stream(clusterService.stats, request, options);
  }

  /** Streams the load of each client on one node, every 2 s. Add up all nodes' reports to get the cluster's. */
  clients(options: NodeCallOptions = {}): AsyncGenerator<mokv.v1.ClientsReport, void, void> {
    return this.#calls.stream(clusterService.clients, {}, options);
  }

  /** Returns a hash of the state that one node has applied up to `index`, which defaults to its last applied index. */
  hash(
    request: { readonly index?: number; readonly contents?: boolean } = {},
    options: NodeCallOptions = {},
  ): Promise<mokv.v1.HashResponse> {
    return this.#calls.unary(clusterService.hash, request, callKinds.query, options);
  }

  raftLog(count: number, options: NodeCallOptions = {}): Promise<mokv.v1.RaftLogResponse> {
    return this.#calls.unary(clusterService.raftLog, { count }, callKinds.query, options);
  }

  nodeInfo(logLines: number, options: NodeCallOptions = {}): Promise<mokv.v1.NodeInfoResponse> {
    return this.#calls.unary(clusterService.nodeInfo, { logLines }, callKinds.query, options);
  }

  /** Lists the scheduled backups in one node's backup-dir. */
  listBackups(options: NodeCallOptions = {}): Promise<mokv.v1.ListBackupsResponse> {
    return this.#calls.unary(clusterService.listBackups, {}, callKinds.query, options);
  }

  /** Checks with the leader whether the given nodes can be stopped without losing quorum. */
  okToStop(
    nodeIds: readonly string[],
    options: CallOptions = {},
  ): Promise<mokv.v1.OkToStopResponse> {
    const request = { nodeIds: [...nodeIds] };
    return this.#calls.unary(clusterService.okToStop, request, callKinds.leaderQuery, options);
  }

  /** Streams a consistent snapshot of the store: a summary, the data, and finally the data's SHA-256. */
  saveSnapshot(options: NodeCallOptions = {}): AsyncGenerator<mokv.v1.SnapshotPart, void, void> {
    return this.#calls.stream(clusterService.saveSnapshot, { kept: true }, options);
  }

  /**
   * Replaces all keys with the snapshot's contents. Nothing changes if the data does not match the snapshot's digest.
   * `withUsers` also replaces users and roles. Tokens and passwords that the cluster has revoked or changed stay
   * invalid, unless `withRevoked` is true. For a related cluster's backup that may have some, it must be true or false.
   *
   * Use `discardExisting` if the snapshot does not fit in memory alongside the existing data. It performs a dry run and
   * then clears the store, which stays empty until the restore finishes. If the restore fails, the store is left empty.
   */
  async restoreSnapshot(
    snapshot: Snapshot,
    options: RestoreOptions = {},
  ): Promise<mokv.v1.RestoreSnapshotResponse> {
    if (!options.discardExisting || options.dryRun) return this.#upload(snapshot, options);
    const { keysBefore } = await this.#upload(snapshot, { ...options, dryRun: true });
    const response = await this.#upload(snapshot, options).catch((cause: unknown) => {
      if (!(cause instanceof MokvError)) throw cause;
      const hint = 'the existing data may have been discarded; restore the snapshot again';
      throw new MokvError(cause.code, cause.message, { hint, metadata: cause.metadata, cause });
    });
    return Object.assign(response, { keysBefore });
  }

  #upload(snapshot: Snapshot, options: RestoreOptions): Promise<mokv.v1.RestoreSnapshotResponse> {
    const { dryRun = false, withUsers, withRevoked, discardExisting, ...call } = options;
    const settings = {
      dryRun,
      size: snapshot.size ?? null,
      discardExisting: discardExisting || null,
      withRevoked: withRevoked ?? null,
    };
    const start = withUsers ? { startWithUsers: settings } : { start: settings };
    const upload = {
      requests: () => restoreRequests(snapshot, start),
      isLast: ({ digest }: mokv.v1.IRestoreSnapshotRequest) => !dryRun && Boolean(digest),
    };
    const method = clusterService.restoreSnapshot;
    return this.#calls.upload(method, upload, call, limits.restoreMs);
  }

  /**
   * Makes a node write a snapshot and discard the log entries that it covers.
   * @returns the snapshot's log index.
   */
  async compact(options: NodeCallOptions = {}): Promise<number> {
    const response = await this.#calls.unary(clusterService.compact, {}, callKinds.change, options);
    return response.snapshotIndex;
  }

  /** Reloads a node's certificates and access control files. */
  async reload(options: NodeCallOptions = {}): Promise<void> {
    await this.#calls.unary(clusterService.reload, {}, callKinds.change, options);
  }

  /**
   * Sets a node's log level, or only reads it if `level` is undefined.
   * @returns the effective level.
   */
  async setLogLevel(level: string | undefined, options: NodeCallOptions = {}): Promise<string> {
    const request = { level: level ?? '' };
    const response = await this.#calls.unary(
      clusterService.setLogLevel,
      request,
      callKinds.change,
      options,
    );
    return response.level;
  }

  /** Drains a node, so that it avoids leadership and reports not ready. Pass `false` to undo. */
  async drain(drained: boolean, options: NodeCallOptions = {}): Promise<void> {
    await this.#calls.unary(clusterService.drain, { drained }, callKinds.change, options);
  }

  /** Resolves if every endpoint is ready. Otherwise rejects with UNAVAILABLE for the first endpoint that is not. */
  async checkReady(call: CallOptions): Promise<void> {
    for (const at of this.#calls.endpoints) {
      const options = { ...call, at };
      const { status } = await this.#calls.unary(healthService.check, {}, callKinds.query, options);
      if (status === ServingStatus.SERVING) continue;
      throw new MokvError('UNAVAILABLE', `${formatHostPort(at)} is not ready`, {
        hint: 'a node is ready once it has a leader and has caught up',
      });
    }
  }
}

async function* restoreRequests(
  { read, digest }: Snapshot,
  start: mokv.v1.IRestoreSnapshotRequest,
): AsyncGenerator<mokv.v1.IRestoreSnapshotRequest, void, void> {
  yield start;
  const hash = createHash('sha256');
  for await (const data of read()) {
    if (!digest) hash.update(data);
    yield { data };
  }
  yield { digest: digest ?? hash.digest() };
}

function noLeaderError({ nodeId, term }: Status): MokvError {
  return new MokvError('NO_LEADER', `${nodeId} has no leader in term ${term}`, {
    hint:
      "retry in a second; if this persists, the cluster has lost quorum: run 'mokv status' on each server, " +
      "and 'mokv data recover' if the loss is permanent",
  });
}

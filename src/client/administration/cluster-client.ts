import { createHash } from 'node:crypto';
import { grpc, type mokv } from '../../api/gen/messages.js';
import { clusterService, healthService } from '../../api/services.ts';
import { absentMember, notYet } from '../../shared/cluster/leader-errors.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { formatHostPort, type HostPort, parseEndpoint } from '../../shared/net/host-port.ts';
import { withOneDeadline } from '../connection/call-limits.ts';
import type { ClusterView } from '../health/cluster-view.ts';
import {
  type MemberRecord,
  memberNotFound,
  memberRecords,
  type ReportedMember,
} from '../health/members.ts';
import type { CallOptions, NodeCallOptions } from '../kv-api.ts';
import { callKinds } from '../routing/call-kinds.ts';
import { gatherView } from './gather-view.ts';
import type { GossipClient } from './gossip-client.ts';
import type { NodeCalls } from './node-calls.ts';

type Status = mokv.v1.StatusResponse;

/** The members as Raft, gossip and the nodes themselves report them, merged and as they came. */
export interface MembersView<Member extends MemberRecord = MemberRecord> {
  readonly members: readonly Member[];
  readonly view: ClusterView;
}

export interface Snapshot {
  /** Reads the snapshot from its start. It is called again when the restore starts over at another leader. */
  read(): AsyncIterable<Uint8Array>;
  /** The SHA-256 of all data as the file has it; by default that of the data that are read. */
  readonly digest?: Uint8Array | undefined;
  /** Lets the server reject a snapshot that does not fit in memory before the upload. */
  readonly size?: mokv.v1.IBackupSize | undefined;
}

interface RestoreOptions extends CallOptions {
  readonly dryRun?: boolean;
  readonly withUsers?: boolean;
  readonly discardExisting?: boolean;
}

const limits = {
  /** How long to look for a leader, when the caller gave a member a long time to catch up. */
  leaderMs: 20_000,
  /** How long the leader looks for a new member before the caller hears that it is not there. */
  absentMs: 1000,
  /** How much longer the leader's last attempt may take. Its answer must come before the deadline. */
  lastLookMs: 2500,
  restoreMs: 300_000,
} as const;

const { ServingStatus } = grpc.health.v1.HealthCheckResponse;

/** Inspects and changes a cluster. A change whose outcome is unknown ends with OUTCOME_UNKNOWN. */
export class ClusterClient {
  readonly #calls: NodeCalls;
  readonly #gossip: GossipClient;

  constructor(calls: NodeCalls, gossip: GossipClient) {
    this.#calls = calls;
    this.#gossip = gossip;
  }

  /** The addresses that the client was given. */
  get endpoints(): readonly HostPort[] {
    return this.#calls.endpoints;
  }

  /** The only endpoint. Throws USAGE if there are several. */
  get only(): HostPort {
    return this.#calls.only;
  }

  /** Reads the status of the node at `at`, or else of the first that answers. */
  status(options: NodeCallOptions = {}): Promise<Status> {
    return this.#status({}, options);
  }

  async #status(request: mokv.v1.IStatusRequest, options: NodeCallOptions): Promise<Status> {
    const status = await this.#calls.unary(
      clusterService.status,
      request,
      callKinds.query,
      options,
    );
    this.#calls.addresses.update(status.servers);
    return status;
  }

  /**
   * Reads the status of the leader, which alone knows the progress of the others. Rejects with NO_LEADER if there is
   * none.
   */
  async leaderStatus(call: CallOptions): Promise<Status> {
    const status = await this.#status({ ofLeader: true }, call);
    if (status.role === 'leader') return status;
    if (status.leaderId === '') throw noLeader(status);
    const ofLeader = await this.statusAt(status.leaderAddr, call);
    if (ofLeader.role === 'leader') return ofLeader;
    throw noLeader(ofLeader);
  }

  /** Reads a member's status through the leader. Undefined if the leader cannot get it, or a node is too old. */
  async relayedStatus(id: string, call: CallOptions): Promise<Status | undefined> {
    const status = await this.#status({ ofMember: id }, call);
    return status.nodeId === id ? status : undefined;
  }

  /** Reads the status of the node at the only endpoint. Rejects with USAGE if there are several. */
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
   * Resolves when the node is a voter that has caught up, or a non-voter when it is to stay one. The node may start
   * during the call: `onAbsent` is told why the leader does not find it yet, and at the deadline that is the error.
   */
  async addMember(
    member: mokv.v1.IAddMemberRequest,
    call: CallOptions,
    onAbsent?: (reason: MokvError) => void,
  ): Promise<void> {
    const options = { patienceMs: limits.leaderMs, ...withOneDeadline(call) };
    const deadline = options.deadline ?? Date.now() + (options.patienceMs ?? limits.leaderMs);
    for (let waitMs: number = limits.absentMs; ; ) {
      try {
        const request = { ...member, waitMs };
        await this.#calls.unary(clusterService.addMember, request, callKinds.leaderChange, options);
        return;
      } catch (error) {
        if (!(error instanceof MokvError) || error.metadata.reason !== absentMember) throw error;
        waitMs = Math.min(deadline - Date.now() - limits.lastLookMs, limits.leaderMs);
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
   * Hands leadership to `target`, by default to the voter with most of the log.
   * @returns the new leader.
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

  /**
   * Lists every node in the configuration or in the pool. For a node that does not answer, the list has what
   * the others know.
   */
  async members(options: CallOptions = {}): Promise<MembersView<ReportedMember>> {
    const view = await gatherView({ cluster: this, gossip: this.#gossip }, options);
    return { members: memberRecords(view), view };
  }

  /** Yields the events that one node has recorded. Leaving the loop early ends the call. */
  events(
    request: { readonly after?: number; readonly follow?: boolean; readonly last?: number } = {},
    options: NodeCallOptions = {},
  ): AsyncGenerator<mokv.v1.ClusterEvent, void, void> {
    return this.#calls.stream(clusterService.events, request, options);
  }

  /** Yields the load of one node for each of the last `seconds` and, with `follow`, for each further second. */
  stats(
    request: { readonly seconds?: number; readonly follow?: boolean } = {},
    options: NodeCallOptions = {},
  ): AsyncGenerator<mokv.v1.StatsBucket, void, void> {
    return this.#calls.stream(clusterService.stats, request, options);
  }

  /** Reads a hash of everything that one node has applied up to `index`, by default of all that it has applied. */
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

  /** Asks the leader whether the cluster keeps its quorum if these nodes stop. */
  okToStop(
    nodeIds: readonly string[],
    options: CallOptions = {},
  ): Promise<mokv.v1.OkToStopResponse> {
    const request = { nodeIds: [...nodeIds] };
    return this.#calls.unary(clusterService.okToStop, request, callKinds.leaderQuery, options);
  }

  /** Yields the store at one revision: first a summary, then the data, and last the SHA-256 of all data. */
  saveSnapshot(options: NodeCallOptions = {}): AsyncGenerator<mokv.v1.SnapshotPart, void, void> {
    return this.#calls.stream(clusterService.saveSnapshot, { kept: true }, options);
  }

  /**
   * Replaces all keys. Nothing changes when the data do not have the digest of the snapshot. `withUsers` also replaces
   * the users and roles, so those that were removed since come back, and so do revoked tokens and old passwords.
   *
   * `discardExisting` is for a snapshot that does not fit in memory next to the existing data. After a dry run it
   * empties the store, which stays empty until the restore finishes, and also if the restore fails.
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
    const { dryRun = false, withUsers, discardExisting, ...call } = options;
    const terms = { dryRun, size: snapshot.size ?? null, discardExisting: discardExisting || null };
    const start = withUsers ? { startWithUsers: terms } : { start: terms };
    const upload = {
      requests: () => restoreRequests(snapshot, start),
      isLast: ({ digest }: mokv.v1.IRestoreSnapshotRequest) => !dryRun && Boolean(digest),
    };
    const method = clusterService.restoreSnapshot;
    return this.#calls.upload(method, upload, call, limits.restoreMs).catch((error: unknown) => {
      // These are the words of the releases that do not know the first message.
      const isOld = withUsers && messageOf(error).includes('it does not begin with its start');
      throw isOld ? notYet('users and roles') : error;
    });
  }

  /**
   * Has a node write a snapshot and drop the log that it covers.
   * @returns the index of the snapshot.
   */
  async compact(options: NodeCallOptions = {}): Promise<number> {
    const response = await this.#calls.unary(clusterService.compact, {}, callKinds.change, options);
    return response.snapshotIndex;
  }

  /** Has a node read its certificates and access control files again. */
  async reload(options: NodeCallOptions = {}): Promise<void> {
    await this.#calls.unary(clusterService.reload, {}, callKinds.change, options);
  }

  /** Sets the log level of a node, if one is given. @returns the level in force. */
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

  /** Drains a node: it gives up leadership and reports that it is not ready. `false` ends the drain. */
  async drain(drained: boolean, options: NodeCallOptions = {}): Promise<void> {
    await this.#calls.unary(clusterService.drain, { drained }, callKinds.change, options);
  }

  /** Resolves when every endpoint serves; else UNAVAILABLE names the first that does not. */
  async checkReady(call: CallOptions): Promise<void> {
    for (const at of this.#calls.endpoints) {
      const options = { ...call, at };
      const { status } = await this.#calls.unary(healthService.check, {}, callKinds.query, options);
      if (status === ServingStatus.SERVING) continue;
      throw new MokvError('UNAVAILABLE', `${formatHostPort(at)} is not ready`, {
        hint: 'a node is ready when it knows a leader and has caught up with it',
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

function noLeader({ nodeId, term }: Status): MokvError {
  return new MokvError('NO_LEADER', `${nodeId} knows no leader in term ${term}`, {
    hint: "try again in a second; if it stays, a quorum is missing: 'mokv status' on each server, and 'mokv data recover' when it is lost for good",
  });
}

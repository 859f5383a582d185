declare const errorCodes: readonly ['USAGE', 'CONFIG', 'INVALID_ARGUMENT', 'NOT_FOUND', 'ALREADY_EXISTS', 'CONDITION_FAILED', 'COMPACTED', 'UNAUTHENTICATED', 'PERMISSION_DENIED', 'NO_LEADER', 'NOT_LEADER', 'UNAVAILABLE', 'OUTCOME_UNKNOWN', 'DEADLINE_EXCEEDED', 'CANCELLED', 'DECLINED', 'UNHEALTHY', 'RESOURCE_EXHAUSTED', 'UNIMPLEMENTED', 'FILE_PERMISSION', 'DISK', 'CORRUPT', 'INTERNAL'];
type ErrorCode = (typeof errorCodes)[number];
interface ErrorDetails {
  readonly hint?: string | undefined;
  readonly cause?: unknown;
  readonly metadata?: Readonly<Record<string, string>> | undefined;
}
export declare class MokvError extends Error {
  readonly name = "MokvError";
  readonly code: ErrorCode;
  readonly hint: string | undefined;
  readonly metadata: Readonly<Record<string, string>>;
  constructor(code: ErrorCode, message: string, details?: ErrorDetails);
}
interface HostPort {
  readonly host: string;
  readonly port: number;
}
declare namespace api {
  enum Consistency {
    CONSISTENCY_LINEARIZABLE = 0,
    CONSISTENCY_STALE = 1
  }
  interface IRequestId {
    client?: (string | null);
    sequence?: (number | null);
    firstOpen?: (number | null);
  }
  interface ICondition {
    absent?: (boolean | null);
    revision?: (number | null);
    value?: (Uint8Array | null);
    exists?: (boolean | null);
  }
  interface IItem {
    key?: (string | null);
    value?: (Uint8Array | null);
    createRevision?: (number | null);
    modRevision?: (number | null);
    version?: (number | null);
    expiresAtMs?: (number | null);
    leaseId?: (number | null);
  }
  interface IGetRequest {
    key?: (string | null);
    consistency?: (api.Consistency | null);
    maxLagMs?: (number | null);
    revision?: (number | null);
  }
  interface IGetResponse {
    key?: (string | null);
    value?: (Uint8Array | null);
    createRevision?: (number | null);
    modRevision?: (number | null);
    version?: (number | null);
    expiresAtMs?: (number | null);
    leaseId?: (number | null);
    ageMs?: (number | null);
    revision?: (number | null);
  }
  interface ISetRequest {
    key?: (string | null);
    value?: (Uint8Array | null);
    condition?: (api.ICondition | null);
    ttlMs?: (number | null);
    keepTtl?: (boolean | null);
    leaseId?: (number | null);
    returnPrevious?: (boolean | null);
    requestId?: (api.IRequestId | null);
  }
  interface ISetResponse {
    ok?: (boolean | null);
    revision?: (number | null);
    created?: (boolean | null);
    previous?: (api.IItem | null);
  }
  interface IDeleteRequest {
    key?: (string | null);
    condition?: (api.ICondition | null);
    returnPrevious?: (boolean | null);
    requestId?: (api.IRequestId | null);
  }
  interface IDeleteResponse {
    ok?: (boolean | null);
    revision?: (number | null);
    deleted?: (boolean | null);
    previous?: (api.IItem | null);
  }
}
declare namespace mokv {
  namespace v1 {
    interface IKeyRange {
      prefix?: (string | null);
      start?: (string | null);
      end?: (string | null);
    }
    interface IDeleteRangeRequest {
      range?: (mokv.v1.IKeyRange | null);
      dryRun?: (boolean | null);
      requestId?: (api.IRequestId | null);
    }
    interface IDeleteRangeResponse {
      revision?: (number | null);
      deleted?: (number | null);
    }
    interface ITouchRequest {
      key?: (string | null);
      ttlMs?: (number | null);
      condition?: (api.ICondition | null);
      requestId?: (api.IRequestId | null);
    }
    interface ITouchResponse {
      revision?: (number | null);
      expiresAtMs?: (number | null);
    }
    interface ICompare {
      key?: (string | null);
      relation?: (mokv.v1.Compare.Relation | null);
      modRevision?: (number | null);
      createRevision?: (number | null);
      version?: (number | null);
      value?: (Uint8Array | null);
    }
    interface Compare {
      key: string;
      relation: mokv.v1.Compare.Relation;
      modRevision?: (number | null);
      createRevision?: (number | null);
      version?: (number | null);
      value?: (Uint8Array | null);
      target?: ("modRevision" | "createRevision" | "version" | "value");
    }
    namespace Compare {
      enum Relation {
        EQUAL = 0,
        NOT_EQUAL = 1,
        LESS = 2,
        GREATER = 3
      }
    }
    interface IOperation {
      get?: (api.IGetRequest | null);
      set?: (api.ISetRequest | null);
      "delete"?: (api.IDeleteRequest | null);
      deleteRange?: (mokv.v1.IDeleteRangeRequest | null);
      touch?: (mokv.v1.ITouchRequest | null);
      txn?: (mokv.v1.ITxnRequest | null);
    }
    interface IOperationResult {
      get?: (api.IGetResponse | null);
      set?: (api.ISetResponse | null);
      "delete"?: (api.IDeleteResponse | null);
      deleteRange?: (mokv.v1.IDeleteRangeResponse | null);
      touch?: (mokv.v1.ITouchResponse | null);
      txn?: (mokv.v1.ITxnResponse | null);
      failure?: (mokv.v1.IFailure | null);
    }
    interface IFailure {
      code?: (string | null);
      message?: (string | null);
      hint?: (string | null);
      metadata?: ({
        [k: string]: string;
      } | null);
    }
    interface ITxnRequest {
      compares?: (mokv.v1.ICompare[] | null);
      success?: (mokv.v1.IOperation[] | null);
      failure?: (mokv.v1.IOperation[] | null);
      requestId?: (api.IRequestId | null);
    }
    interface ITxnResponse {
      succeeded?: (boolean | null);
      revision?: (number | null);
      results?: (mokv.v1.IOperationResult[] | null);
    }
    interface WatchResponse {
      kind: mokv.v1.WatchResponse.Kind;
      revision: number;
      events: mokv.v1.IWatchEvent[];
      partial: boolean;
    }
    namespace WatchResponse {
      enum Kind {
        CREATED = 0,
        INITIAL = 1,
        INITIAL_END = 2,
        CHANGES = 3,
        PROGRESS = 4
      }
    }
    interface IWatchEvent {
      type?: (mokv.v1.WatchEvent.Type | null);
      item?: (api.IItem | null);
      previous?: (api.IItem | null);
      expired?: (boolean | null);
    }
    interface WatchEvent {
      type: mokv.v1.WatchEvent.Type;
      item?: (api.IItem | null);
      previous?: (api.IItem | null);
      expired: boolean;
    }
    namespace WatchEvent {
      enum Type {
        SET = 0,
        DELETE = 1
      }
    }
    interface IStatusRequest {}
    interface StatusResponse {
      nodeId: string;
      version: string;
      role: string;
      leaderId: string;
      leaderAddr: string;
      term: number;
      commitIndex: number;
      appliedIndex: number;
      lastIndex: number;
      servers: mokv.v1.IRaftServer[];
      revision: number;
      keys: number;
      storeBytes: number;
      logBytes: number;
      snapshotIndex: number;
      uptimeMs: number;
      certificateExpiryMs: number;
      configurationIndex: number;
      peers: mokv.v1.IPeerProgress[];
      leaderContactMs?: (number | null);
      ready: boolean;
      drained: boolean;
      rssBytes: number;
      storeBytesMax: number;
      compactedRevision: number;
      operationsPerSecond: number;
    }
    interface IPeerProgress {
      id?: (string | null);
      state?: (string | null);
      matchIndex?: (number | null);
      nextIndex?: (number | null);
      inFlight?: (number | null);
      lastContactMs?: (number | null);
    }
    interface IRaftServer {
      id?: (string | null);
      addr?: (string | null);
      voter?: (boolean | null);
    }
    interface IAddMemberRequest {
      id?: (string | null);
      addr?: (string | null);
      nonVoter?: (boolean | null);
    }
    interface IAddMemberResponse {}
    interface IPromoteMemberResponse {}
    interface IDemoteMemberResponse {}
    interface IRemoveMemberResponse {}
    interface IStepDownRequest {}
    interface IStepDownResponse {}
    interface ClusterEvent {
      cursor: number;
      timeMs: number;
      nodeId: string;
      type: string;
      text: string;
      cause: string;
      fields: {
        [k: string]: string;
      };
    }
    interface StatsBucket {
      second: number;
      operations: mokv.v1.IOperationStats[];
      loopDelayUs: number;
      rssBytes: number;
      heapBytes: number;
      keys: number;
      revision: number;
      appliedIndex: number;
      watchEvents: number;
      cpuPermille: number;
    }
    interface IOperationStats {
      kind?: (string | null);
      count?: (number | null);
      errors?: (number | null);
      p50Us?: (number | null);
      p99Us?: (number | null);
      maxUs?: (number | null);
    }
    interface HashResponse {
      nodeId: string;
      index: number;
      revision: number;
      appliedHash: string;
      contentsHash: string;
      contentsIndex: number;
    }
    interface RaftLogResponse {
      entries: mokv.v1.IRaftLogEntry[];
      firstIndex: number;
    }
    interface IRaftLogEntry {
      index?: (number | null);
      term?: (number | null);
      type?: (string | null);
      bytes?: (number | null);
      commands?: (number | null);
      committed?: (boolean | null);
    }
    interface NodeInfoResponse {
      nodeId: string;
      version: string;
      nodeVersion: string;
      pid: number;
      configuration: {
        [k: string]: string;
      };
      log: string[];
      loopDelayP99Us: number;
      heapBytes: number;
      rssBytes: number;
      logLevel: string;
      certificates: mokv.v1.ICertificateInfo[];
    }
    interface ICertificateInfo {
      use?: (string | null);
      subject?: (string | null);
      expiryMs?: (number | null);
    }
    interface OkToStopResponse {
      ok: boolean;
      reason: string;
      voters: number;
      healthy: number;
      quorum: number;
    }
    interface ISaveSnapshotRequest {}
    interface SnapshotPart {
      summary?: (mokv.v1.ISnapshotSummary | null);
      data?: (Uint8Array | null);
      digest?: (Uint8Array | null);
      kind?: ("summary" | "data" | "digest");
    }
    interface ISnapshotSummary {
      index?: (number | null);
      term?: (number | null);
      revision?: (number | null);
      keys?: (number | null);
      timeMs?: (number | null);
      nodeId?: (string | null);
      version?: (string | null);
    }
    interface RestoreSnapshotResponse {
      revision: number;
      keys: number;
      keysBefore: number;
    }
    interface ICompactRequest {}
    interface IReloadRequest {}
    interface IReloadResponse {}
    interface IDrainResponse {}
    interface IWhoAmIRequest {}
    interface WhoAmIResponse {
      user: string;
      roles: string[];
      rules: string[];
      nodeId: string;
    }
    interface ExplainResponse {
      allowed: boolean;
      rules: string[];
      nearest: string;
      grant: string;
      roles: string[];
    }
    interface IGetPolicyRequest {}
    interface GetPolicyResponse {
      policy: string;
      model: string;
      digest: string;
      file: string;
    }
    interface SetPolicyResponse {
      digest: string;
      warnings: string[];
    }
    interface IMembersRequest {}
    interface MembersResponse {
      nodeId: string;
      encrypted: boolean;
      members: mokv.v1.IPoolMember[];
    }
    interface IPoolMember {
      name?: (string | null);
      addr?: (string | null);
      status?: (string | null);
      tags?: ({
        [k: string]: string;
      } | null);
      incarnation?: (number | null);
      rttMs?: (number | null);
    }
    interface IEventsRequest {}
    interface PoolEvent {
      timeMs: number;
      type: string;
      member?: (mokv.v1.IPoolMember | null);
      name: string;
      payload: Uint8Array;
    }
    interface IJoinResult {
      addr?: (string | null);
      failure?: (string | null);
    }
    interface IForceLeaveResponse {}
    interface ILeaveRequest {}
    interface ILeaveResponse {}
    interface IKeyAnswer {
      name?: (string | null);
      ok?: (boolean | null);
      message?: (string | null);
      keys?: (string[] | null);
      primaryKey?: (string | null);
    }
    interface ISendEventResponse {}
    interface QueryAnswer {
      name: string;
      type: string;
      payload: Uint8Array;
    }
    interface IRememberedOutcome {
      revision?: (number | null);
      set?: (boolean | null);
      "delete"?: (boolean | null);
      deleteRange?: (number | null);
      touch?: (number | null);
      txn?: (mokv.v1.IRememberedTxn | null);
      lease?: (mokv.v1.IRememberedLease | null);
      revoked?: (number | null);
      expired?: (number | null);
      staged?: (number | null);
      restored?: (number | null);
      rejected?: (string | null);
      conditionFailed?: (boolean | null);
      notFound?: (string | null);
      previous?: (mokv.v1.IRememberedItem | null);
    }
    interface IRememberedLease {
      id?: (number | null);
      ttlMs?: (number | null);
    }
    interface IRememberedItem {
      value?: (Uint8Array | null);
      createRevision?: (number | null);
      modRevision?: (number | null);
      version?: (number | null);
      expiresAtMs?: (number | null);
      leaseId?: (number | null);
    }
    interface IRememberedTxn {
      succeeded?: (boolean | null);
      results?: (mokv.v1.IRememberedResult[] | null);
    }
    interface IRememberedResult {
      get?: (mokv.v1.IRememberedItem | null);
      write?: (mokv.v1.IRememberedOutcome | null);
      absent?: (boolean | null);
    }
  }
}
interface CallOptions {
  readonly deadline?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}
type Consistency = 'linearizable' | 'stale';
interface ReadOptions extends CallOptions {
  readonly consistency?: Consistency | undefined;
  readonly maxLagMs?: number | undefined;
  readonly revision?: number | undefined;
}
interface Item {
  readonly key: string;
  readonly value: Uint8Array;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly expiresAtMs: number | undefined;
  readonly leaseId: number;
}
interface ItemRead extends Item {
  readonly revision: number;
  readonly ageMs: number | undefined;
}
type Condition = {
  readonly type: 'absent';
} | {
  readonly type: 'exists';
} | {
  readonly type: 'revision';
  readonly revision: number;
} | {
  readonly type: 'value';
  readonly value: Uint8Array;
};
interface RequestId {
  readonly client: string;
  readonly sequence: number;
}
interface WriteOptions extends CallOptions {
  readonly condition?: Condition | undefined;
  readonly requestId?: RequestId | undefined;
}
interface SetOptions extends WriteOptions {
  readonly ttlMs?: number | undefined;
  readonly keepTtl?: boolean | undefined;
  readonly leaseId?: number | undefined;
  readonly returnPrevious?: boolean | undefined;
}
interface SetResult {
  readonly revision: number;
  readonly created: boolean;
  readonly previous: Item | undefined;
}
interface DeleteOptions extends WriteOptions {
  readonly returnPrevious?: boolean | undefined;
}
interface DeleteResult {
  readonly revision: number;
  readonly deleted: boolean;
  readonly previous: Item | undefined;
}
interface KeyRange {
  readonly prefix?: string | undefined;
  readonly start?: string | undefined;
  readonly end?: string | undefined;
}
interface RangeOptions extends ReadOptions {
  readonly limit?: number | undefined;
  readonly reverse?: boolean | undefined;
  readonly keysOnly?: boolean | undefined;
  readonly delimiter?: string | undefined;
}
type RangeEntry = ({
  readonly type: 'item';
} & Item) | {
  readonly type: 'group';
  readonly prefix: string;
  readonly keys: number;
};
interface RangeResult {
  readonly entries: readonly RangeEntry[];
  readonly revision: number;
  readonly more: boolean;
  readonly ageMs: number | undefined;
}
interface DeleteRangeResult {
  readonly revision: number;
  readonly deleted: number;
}
interface TouchResult {
  readonly revision: number;
  readonly expiresAtMs: number | undefined;
}
type Operation = {
  readonly type: 'get';
  readonly key: string;
} | ({
  readonly type: 'set';
  readonly key: string;
  readonly value: Uint8Array;
} & Omit<SetOptions, keyof CallOptions>) | ({
  readonly type: 'delete';
  readonly key: string;
} & Omit<DeleteOptions, keyof CallOptions>) | {
  readonly type: 'deleteRange';
  readonly range: KeyRange;
} | {
  readonly type: 'touch';
  readonly key: string;
  readonly ttlMs: number;
};
interface Compare {
  readonly key: string;
  readonly relation: 'equal' | 'notEqual' | 'less' | 'greater';
  readonly target: {
    readonly type: 'modRevision' | 'createRevision' | 'version';
    readonly number: number;
  } | {
    readonly type: 'value';
    readonly value: Uint8Array;
  };
}
interface Transaction {
  readonly compares: readonly Compare[];
  readonly success: readonly Operation[];
  readonly failure: readonly Operation[];
}
type OperationResult = ({
  readonly type: 'get';
} & ItemRead) | ({
  readonly type: 'set';
} & SetResult) | ({
  readonly type: 'delete';
} & DeleteResult) | ({
  readonly type: 'deleteRange';
} & DeleteRangeResult) | ({
  readonly type: 'touch';
} & TouchResult) |
{
  readonly type: 'failure';
  readonly error: MokvError;
};
interface TxnResult {
  readonly succeeded: boolean;
  readonly revision: number;
  readonly results: readonly OperationResult[];
}
interface WatchOptions {
  readonly fromRevision?: number | undefined;
  readonly initial?: boolean | undefined;
  readonly keysOnly?: boolean | undefined;
  readonly previous?: boolean | undefined;
  readonly progressIntervalMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}
type WatchMessage = {
  readonly type: 'created';
  readonly revision: number;
} | {
  readonly type: 'initial';
  readonly revision: number;
  readonly items: readonly Item[];
} | {
  readonly type: 'initialEnd';
  readonly revision: number;
} | {
  readonly type: 'changes';
  readonly revision: number;
  readonly events: readonly WatchEvent[];
} | {
  readonly type: 'progress';
  readonly revision: number;
};
type WatchEvent = {
  readonly type: 'set';
  readonly item: Item;
  readonly previous: Item | undefined;
} | {
  readonly type: 'delete';
  readonly key: string;
  readonly revision: number;
  readonly previous: Item | undefined;
  readonly expired: boolean;
};
interface LeaseInfo {
  readonly id: number;
  readonly owner: string;
  readonly ttlMs: number;
  readonly expiresAtMs: number;
  readonly keysCount: number;
  readonly keys: readonly string[];
}
interface GrantedLease {
  readonly id: number;
  readonly ttlMs: number;
  readonly revision: number;
}
interface ImportedItem {
  readonly key: string;
  readonly value: Uint8Array;
  readonly ttlMs?: number | undefined;
}
interface ImportOptions {
  readonly ifAbsent?: boolean | undefined;
  readonly dryRun?: boolean | undefined;
}
interface ImportResult {
  readonly written: number;
  readonly skipped: number;
  readonly revision: number;
}
type Outcome = {
  readonly known: true;
  readonly result: OperationResult;
} | {
  readonly known: false;
};
interface NodeCallOptions extends CallOptions {
  readonly at?: HostPort | undefined;
}
declare class AccessClient {
  whoAmI(options?: NodeCallOptions): Promise<mokv.v1.WhoAmIResponse>;
  explain(question: {
    readonly user: string;
    readonly action: string;
    readonly object: string;
  }, options?: NodeCallOptions): Promise<mokv.v1.ExplainResponse>;
  whoCan(question: {
    readonly action: string;
    readonly object: string;
  }, options?: NodeCallOptions): Promise<readonly string[]>;
  getPolicy(options?: NodeCallOptions): Promise<mokv.v1.GetPolicyResponse>;
  setPolicy(change: {
    readonly policy: string;
    readonly validateOnly?: boolean;
    readonly expectedDigest?: string;
  }, options: NodeCallOptions & {
    readonly at: HostPort;
  }): Promise<mokv.v1.SetPolicyResponse>;
}
interface ClusterView {
  readonly status: mokv.v1.StatusResponse;
  readonly pool: mokv.v1.MembersResponse | undefined;
  readonly nodes: ReadonlyMap<string, mokv.v1.StatusResponse>;
  readonly now: number;
}
interface MemberRecord {
  readonly id: string;
  readonly raft: 'leader' | 'voter' | 'non-voter' | null;
  readonly gossip: string | null;
  readonly addr: string | null;
  readonly announced_addr: string | null;
  readonly gossip_addr: string | null;
  readonly match_index: number | null;
  readonly applied_index: number | null;
  readonly lag: number | null;
  readonly contact_ms: number | null;
  readonly rtt_ms: number | null;
  readonly version: string | null;
  readonly certificate_expiry_ms: number | null;
  readonly ready: boolean | null;
  readonly drained: boolean | null;
  readonly operations_per_second: number | null;
  readonly rss_bytes: number | null;
  readonly problem: string | null;
}
interface CallLimits {
  readonly deadline: number;
  readonly signal?: AbortSignal | undefined;
}
interface RoutingOptions {
  readonly home?: HostPort | undefined;
  readonly timeoutMs?: number | undefined;
  readonly trace?: ((attempt: AttemptTrace) => void) | undefined;
}
interface AttemptTrace {
  readonly server: string;
  readonly ms: number;
  readonly failure: MokvError | undefined;
}
interface Snapshot {
  read(): AsyncIterable<Uint8Array>;
  readonly digest?: Uint8Array | undefined;
}
type Status = mokv.v1.StatusResponse;
interface MembersView {
  readonly members: readonly MemberRecord[];
  readonly view: ClusterView;
}
declare class ClusterClient {
  get endpoints(): readonly HostPort[];
  get only(): HostPort;
  status(options?: NodeCallOptions): Promise<Status>;
  leaderStatus(call: CallOptions): Promise<Status>;
  statusOfOnly(call: CallOptions): Promise<Status>;
  statusAt(address: string, call: CallOptions): Promise<Status>;
  statusOf(id: string, call: CallOptions): Promise<Status>;
  addMember(member: mokv.v1.IAddMemberRequest, call: CallOptions): Promise<void>;
  promoteMember(id: string, call: CallOptions): Promise<void>;
  demoteMember(id: string, call: CallOptions): Promise<void>;
  removeMember(id: string, call: CallOptions): Promise<void>;
  transferLeadership(target: string | undefined, call: CallOptions): Promise<string>;
  stepDown(call: CallOptions): Promise<void>;
  members(options?: CallOptions): Promise<MembersView>;
  events(request?: {
    readonly after?: number;
    readonly follow?: boolean;
    readonly last?: number;
  }, options?: NodeCallOptions): AsyncGenerator<mokv.v1.ClusterEvent, void, void>;
  stats(request?: {
    readonly seconds?: number;
    readonly follow?: boolean;
  }, options?: NodeCallOptions): AsyncGenerator<mokv.v1.StatsBucket, void, void>;
  hash(request?: {
    readonly index?: number;
    readonly contents?: boolean;
  }, options?: NodeCallOptions): Promise<mokv.v1.HashResponse>;
  raftLog(count: number, options?: NodeCallOptions): Promise<mokv.v1.RaftLogResponse>;
  nodeInfo(logLines: number, options?: NodeCallOptions): Promise<mokv.v1.NodeInfoResponse>;
  okToStop(nodeIds: readonly string[], options?: CallOptions): Promise<mokv.v1.OkToStopResponse>;
  saveSnapshot(options?: NodeCallOptions): AsyncGenerator<mokv.v1.SnapshotPart, void, void>;
  restoreSnapshot(snapshot: Snapshot, options?: CallOptions & {
    readonly dryRun?: boolean;
  }): Promise<mokv.v1.RestoreSnapshotResponse>;
  compact(options?: NodeCallOptions): Promise<number>;
  reload(options?: NodeCallOptions): Promise<void>;
  setLogLevel(level: string | undefined, options?: NodeCallOptions): Promise<string>;
  drain(drained: boolean, options?: NodeCallOptions): Promise<void>;
  checkReady(call: CallOptions): Promise<void>;
}
type KeyOperation = 'list' | 'install' | 'use' | 'remove';
declare class GossipClient {
  members(call: CallLimits): Promise<mokv.v1.MembersResponse>;
  rttMs(from: string, to: string, call: CallLimits): Promise<number>;
  events(call: CallLimits): AsyncGenerator<mokv.v1.PoolEvent, void, void>;
  join(addrs: string[], call: CallLimits): Promise<readonly mokv.v1.IJoinResult[]>;
  forceLeave(name: string, prune: boolean, call: CallLimits): Promise<void>;
  keys(operation: KeyOperation, key: Uint8Array, call: CallLimits): Promise<readonly mokv.v1.IKeyAnswer[]>;
  sendEvent(name: string, payload: Uint8Array, call: CallLimits): Promise<void>;
  query(name: string, payload: Uint8Array, call: CallLimits): AsyncGenerator<mokv.v1.QueryAnswer, void, void>;
  leave(call: CallLimits): Promise<void>;
}
interface OperationsOptions {
  readonly pipeline?: boolean | undefined;
}
interface Value {
  readonly value: Uint8Array;
  readonly ageMs: number | undefined;
}
interface KeyValue extends Value {
  readonly key: string;
}
interface ServerInfo {
  readonly id: string;
  readonly address: string;
  readonly isLeader: boolean;
}
interface ClientOptions extends RoutingOptions, OperationsOptions {
  readonly clientId?: string | undefined;
}
declare class KvClient {
  readonly cluster: ClusterClient;
  readonly access: AccessClient;
  readonly gossip: GossipClient;
  get(key: string, options?: ReadOptions): Promise<ItemRead>;
  set(key: string, value: Uint8Array, options?: SetOptions): Promise<SetResult>;
  delete(key: string, options?: DeleteOptions): Promise<DeleteResult>;
  touch(key: string, ttlMs: number, options?: WriteOptions): Promise<TouchResult>;
  range(range: KeyRange, options?: RangeOptions): Promise<RangeResult>;
  rangeAll(range: KeyRange, options?: RangeOptions): AsyncGenerator<RangeEntry, void, void>;
  count(range: KeyRange, options?: ReadOptions): Promise<{
    readonly count: number;
    readonly revision: number;
  }>;
  deleteRange(range: KeyRange, { dryRun, ...options }?: WriteOptions & {
    readonly dryRun?: boolean | undefined;
  }): Promise<DeleteRangeResult>;
  txn(transaction: Transaction, options?: WriteOptions): Promise<TxnResult>;
  batch(operations: readonly Operation[], options?: CallOptions): Promise<readonly OperationResult[]>;
  import(items: AsyncIterable<ImportedItem> | Iterable<ImportedItem>, options?: ImportOptions & CallOptions): Promise<ImportResult>;
  watch(range: KeyRange, options?: WatchOptions): AsyncGenerator<WatchMessage, void, void>;
  outcome(requestId: RequestId, options?: CallOptions): Promise<Outcome>;
  grantLease(ttlMs: number, options?: WriteOptions): Promise<GrantedLease>;
  keepLease(leaseId: number, options?: CallOptions): Promise<number>;
  keepLeaseAlive(leaseId: number, signal: AbortSignal): Promise<void>;
  revokeLease(leaseId: number, options?: WriteOptions): Promise<DeleteRangeResult>;
  leases(options?: CallOptions & {
    readonly leaseId?: number | undefined;
  }): Promise<readonly LeaseInfo[]>;
  getServers(options?: CallOptions): Promise<readonly ServerInfo[]>;
  list(options?: CallOptions & {
    readonly consistency?: Consistency | undefined;
  }): AsyncGenerator<KeyValue, void, void>;
  close(): void;
}
type Pem = string | Uint8Array;
interface TlsOptions {
  readonly tls?: true | undefined;
  readonly ca: Pem;
  readonly cert: Pem;
  readonly key: Pem;
  readonly serverName?: string | undefined;
}
interface PlainTextOptions {
  readonly tls: false;
  readonly ca?: undefined;
  readonly cert?: undefined;
  readonly key?: undefined;
  readonly serverName?: undefined;
}
type ConnectOptions = ClientOptions & (TlsOptions | PlainTextOptions);
export declare function connect(target: string, options: ConnectOptions): Promise<KvClient>;
interface PlaceOptions {
  readonly ttlMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}
interface Leadership extends AsyncDisposable {
  readonly fencingToken: number;
  readonly lost: AbortSignal;
  proclaim(value: Uint8Array): Promise<void>;
  resign(): Promise<void>;
}
interface ElectedLeader {
  readonly value: Uint8Array;
  readonly fencingToken: number;
}
export declare function campaign(client: import('mokv').KvClient, { name, value }: {
  readonly name: string;
  readonly value: Uint8Array;
}, options?: PlaceOptions): Promise<Leadership>;
export declare function observe(client: import('mokv').KvClient, name: string, options?: {
  readonly signal?: AbortSignal;
}): AsyncGenerator<ElectedLeader | undefined, void, void>;
interface HeldLock extends AsyncDisposable {
  readonly key: string;
  readonly fencingToken: number;
  readonly lost: AbortSignal;
  release(): Promise<void>;
}
export declare function lock(client: import('mokv').KvClient, name: string, options?: PlaceOptions): Promise<HeldLock>;
export type { AccessClient, AttemptTrace, CallOptions, ClientOptions, ClusterClient, Compare, Condition, ConnectOptions, Consistency, DeleteOptions, DeleteRangeResult, DeleteResult, ElectedLeader, ErrorCode, GossipClient, GrantedLease, HeldLock, HostPort, ImportOptions, ImportResult, ImportedItem, Item, ItemRead, KeyRange, KeyValue, KvClient, Leadership, LeaseInfo, MemberRecord, MembersView, NodeCallOptions, Operation, OperationResult, Outcome, Pem, PlaceOptions, RangeEntry, RangeOptions, RangeResult, ReadOptions, RequestId, ServerInfo, SetOptions, SetResult, TouchResult, Transaction, TxnResult, WatchEvent, WatchMessage, WatchOptions, WriteOptions };
import { EventEmitter } from "node:events";
declare const errorCodes: readonly ['USAGE', 'CONFIG', 'INVALID_ARGUMENT', 'NOT_FOUND', 'ALREADY_EXISTS', 'CONDITION_FAILED', 'COMPACTED', 'UNAUTHENTICATED', 'PERMISSION_DENIED', 'NO_LEADER', 'NOT_LEADER', 'UNAVAILABLE', 'OUTCOME_UNKNOWN', 'DEADLINE_EXCEEDED', 'CANCELLED', 'DECLINED', 'UNHEALTHY', 'RESOURCE_EXHAUSTED', 'UNIMPLEMENTED', 'FILE_PERMISSION', 'DISK', 'CORRUPT', 'INTERNAL'];
type ErrorCode = (typeof errorCodes)[number];
interface ErrorDetails {
  readonly hint?: string | undefined;
  readonly cause?: unknown;
  readonly metadata?: Readonly<Record<string, string>> | undefined;
}
export declare class MokvError extends Error {
  static [Symbol.hasInstance](value: unknown): value is MokvError;
  readonly name = "MokvError";
  readonly code: ErrorCode;
  readonly hint: string | undefined;
  readonly metadata: Readonly<Record<string, string>>;
  constructor(code: ErrorCode, message: string, details?: ErrorDetails);
  get requestId(): {
    readonly client: string;
    readonly sequence: number;
  } | undefined;
}
interface HostPort {
  readonly host: string;
  readonly port: number;
}
export declare function escapePattern(text: string): string;
type PastTime = {
  readonly timeMs: number;
} | {
  readonly agoMs: number;
};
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
  interface IAuthor {
    user?: (string | null);
    timeMs?: (number | null);
    note?: (string | null);
  }
  interface IItem {
    key?: (string | null);
    value?: (Uint8Array | null);
    createRevision?: (number | null);
    modRevision?: (number | null);
    version?: (number | null);
    expiresAtMs?: (number | null);
    leaseId?: (number | null);
    rawKey?: (Uint8Array | null);
    remainingMs?: (number | null);
    valueBytes?: (number | null);
    author?: (api.IAuthor | null);
  }
  interface IGetRequest {
    key?: (string | null);
    consistency?: (api.Consistency | null);
    maxLagMs?: (number | null);
    revision?: (number | null);
    kept?: (boolean | null);
  }
  interface IGetResponse {
    key?: (string | null);
    value?: (Uint8Array | null);
    createRevision?: (number | null);
    modRevision?: (number | null);
    version?: (number | null);
    expiresAtMs?: (number | null);
    leaseId?: (number | null);
    remainingMs?: (number | null);
    author?: (api.IAuthor | null);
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
    note?: (string | null);
  }
  interface ISetResponse {
    ok?: (boolean | null);
    revision?: (number | null);
    created?: (boolean | null);
    previous?: (api.IItem | null);
    counter?: (string | null);
  }
  interface IDeleteRequest {
    key?: (string | null);
    condition?: (api.ICondition | null);
    returnPrevious?: (boolean | null);
    requestId?: (api.IRequestId | null);
    note?: (string | null);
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
      note?: (string | null);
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
      note?: (string | null);
    }
    interface ITouchResponse {
      revision?: (number | null);
      expiresAtMs?: (number | null);
      remainingMs?: (number | null);
    }
    interface IIncrementRequest {
      key?: (string | null);
      by?: (string | null);
      requestId?: (api.IRequestId | null);
      note?: (string | null);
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
      increment?: (mokv.v1.IIncrementRequest | null);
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
      note?: (string | null);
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
      behind: boolean;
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
    interface IRetentionRequest {}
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
      clusterId: string;
      clusterVersion: number;
      blank: boolean;
      accessRules?: (mokv.v1.IAccessRules | null);
      auditFailure: string;
      revocations?: (mokv.v1.IRevocationLists | null);
      certificates: mokv.v1.ICertificateInfo[];
      tlsFiles: mokv.v1.ITlsFiles[];
      backup?: (mokv.v1.IBackupStatus | null);
      commit: string;
      alarms: mokv.v1.IAlarm[];
      electionTimeoutMs: number;
      ownElectionTimeoutMs: number;
      behind?: (boolean | null);
      lagMs?: (number | null);
    }
    interface IAlarm {
      kind?: (string | null);
      subject?: (string | null);
      severity?: (string | null);
      message?: (string | null);
      remedy?: (string | null);
      sinceMs?: (number | null);
    }
    interface IBackupStatus {
      intervalMs?: (number | null);
      lastSuccessMs?: (number | null);
      lastSuccessNode?: (string | null);
      failure?: (string | null);
      failingNodes?: (string[] | null);
    }
    interface ITlsFiles {
      use?: (string | null);
      refusal?: (string | null);
      authorities?: (string[] | null);
      issuer?: (string | null);
    }
    interface IRevocationLists {
      digest?: (string | null);
      dueMs?: (number | null);
      refusal?: (string | null);
    }
    interface IAccessRules {
      digest?: (string | null);
      refusal?: (string | null);
      hasAdmin?: (boolean | null);
    }
    interface IPeerProgress {
      id?: (string | null);
      state?: (string | null);
      matchIndex?: (number | null);
      nextIndex?: (number | null);
      inFlight?: (number | null);
      lastContactMs?: (number | null);
      withholdsVote?: (boolean | null);
      behind?: (boolean | null);
      lagMs?: (number | null);
    }
    interface IRaftServer {
      id?: (string | null);
      addr?: (string | null);
      voter?: (boolean | null);
      clientAddr?: (string | null);
    }
    interface IAddMemberRequest {
      id?: (string | null);
      addr?: (string | null);
      nonVoter?: (boolean | null);
      waitMs?: (number | null);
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
      connected: mokv.v1.IConnectedName[];
      commit: string;
    }
    interface IConnectedName {
      name?: (string | null);
      authority?: (string | null);
    }
    interface ICertificateInfo {
      use?: (string | null);
      subject?: (string | null);
      expiryMs?: (number | null);
      validFromMs?: (number | null);
    }
    interface OkToStopResponse {
      ok: boolean;
      reason: string;
      voters: number;
      healthy: number;
      quorum: number;
    }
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
      keepsVersions: boolean;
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
      tokenId: string;
      takesTokens: boolean;
    }
    interface ExplainResponse {
      allowed: boolean;
      rules: string[];
      nearest: string;
      grant: string;
      roles: string[];
      origins: string[];
      grantCommand: string;
    }
    interface WhoCanResponse {
      users: string[];
      origins: string[];
    }
    interface IGetPolicyRequest {}
    interface GetPolicyResponse {
      policy: string;
      model: string;
      digest: string;
      file: string;
      refusal: string;
    }
    interface SetPolicyResponse {
      digest: string;
      warnings: string[];
      modelTaken: boolean;
    }
    interface ISubject {
      name?: (string | null);
      isRole?: (boolean | null);
      rules?: (mokv.v1.IAccessRule[] | null);
      roles?: (string[] | null);
      hasPassword?: (boolean | null);
      tokens?: (mokv.v1.IToken[] | null);
      certificates?: (mokv.v1.IIssuedCertificate[] | null);
      createdMs?: (number | null);
      fileRules?: (string[] | null);
    }
    interface IAccessRule {
      action?: (string | null);
      object?: (string | null);
    }
    interface IToken {
      id?: (string | null);
      user?: (string | null);
      createdMs?: (number | null);
      expiresMs?: (number | null);
      note?: (string | null);
    }
    interface IIssuedCertificate {
      serial?: (string | null);
      expiresMs?: (number | null);
    }
    interface IListSubjectsRequest {}
    interface ListSubjectsResponse {
      subjects: mokv.v1.ISubject[];
    }
    interface SubjectResponse {
      subject?: (mokv.v1.ISubject | null);
      warnings: string[];
    }
    interface TokenResponse {
      token?: (mokv.v1.IToken | null);
      secret: string;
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
    interface IWriteCondition {
      absent?: (boolean | null);
      revision?: (number | null);
      value?: (Uint8Array | null);
      exists?: (boolean | null);
    }
    interface ISetCommand {
      key?: (Uint8Array | null);
      value?: (Uint8Array | null);
      condition?: (mokv.v1.IWriteCondition | null);
      ttlMs?: (number | null);
      keepTtl?: (boolean | null);
      leaseId?: (number | null);
      returnPrevious?: (boolean | null);
      leaseAlias?: (string | null);
      keepValue?: (boolean | null);
      mustExist?: (boolean | null);
      increment?: (string | null);
    }
    interface IDeleteCommand {
      key?: (Uint8Array | null);
      condition?: (mokv.v1.IWriteCondition | null);
      returnPrevious?: (boolean | null);
    }
    interface IDeleteRangeCommand {
      start?: (Uint8Array | null);
      end?: (Uint8Array | null);
      returnPrevious?: (boolean | null);
    }
    interface ITouchCommand {
      key?: (Uint8Array | null);
      condition?: (mokv.v1.IWriteCondition | null);
      ttlMs?: (number | null);
    }
    interface ITxnCommand {
      compares?: (mokv.v1.ITxnCompare[] | null);
      success?: (mokv.v1.ITxnOperation[] | null);
      failure?: (mokv.v1.ITxnOperation[] | null);
    }
    interface ITxnCompare {
      key?: (Uint8Array | null);
      relation?: (number | null);
      modRevision?: (number | null);
      createRevision?: (number | null);
      version?: (number | null);
      value?: (Uint8Array | null);
      lease?: (string | null);
      end?: (Uint8Array | null);
    }
    interface ITxnOperation {
      get?: (Uint8Array | null);
      set?: (mokv.v1.ISetCommand | null);
      "delete"?: (mokv.v1.IDeleteCommand | null);
      deleteRange?: (mokv.v1.IDeleteRangeCommand | null);
      touch?: (mokv.v1.ITouchCommand | null);
      range?: (mokv.v1.ITxnRange | null);
      txn?: (mokv.v1.ITxnCommand | null);
    }
    interface ITxnRange {
      start?: (Uint8Array | null);
      end?: (Uint8Array | null);
      revision?: (number | null);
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
      noCounter?: (Uint8Array | null);
      previous?: (mokv.v1.IRememberedItem | null);
      counter?: (string | null);
      overflows?: (boolean | null);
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
      stamp?: (Uint8Array | null);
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
    interface StoredSubject {
      name: string;
      isRole: boolean;
      rules: mokv.v1.StoredSubject.IRule[];
      roles: string[];
      passwordHash: string;
      tokens: mokv.v1.StoredSubject.IToken[];
      certificates: mokv.v1.StoredSubject.ICertificate[];
      createdMs: number;
    }
    namespace StoredSubject {
      interface IRule {
        action?: (string | null);
        object?: (string | null);
      }
      interface IToken {
        id?: (string | null);
        hash?: (string | null);
        createdMs?: (number | null);
        expiresMs?: (number | null);
        note?: (string | null);
      }
      interface ICertificate {
        serial?: (string | null);
        expiresMs?: (number | null);
      }
    }
    interface ForwardedAnswer {
      id: number;
      code: number;
      details: string;
      trailers: mokv.v1.ForwardedAnswer.ITrailer[];
      response: Uint8Array;
    }
    namespace ForwardedAnswer {
      interface ITrailer {
        name?: (string | null);
        value?: (string | null);
      }
    }
  }
}
type ClientState = 'idle' | 'ready' | 'leaderless' | 'unreachable' | 'closed';
type Bytes = string | Uint8Array;
interface CallOptions {
  readonly timeoutMs?: number | undefined;
  readonly deadline?: number | undefined;
  readonly patienceMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}
type Consistency = 'linearizable' | 'stale';
interface ReadOptions extends CallOptions {
  readonly consistency?: Consistency | undefined;
  readonly maxLagMs?: number | undefined;
  readonly revision?: number | undefined;
  readonly kept?: boolean | undefined;
}
interface Author {
  readonly user: string;
  readonly timeMs: number;
  readonly note: string;
}
interface Item {
  readonly key: string;
  readonly rawKey?: Uint8Array;
  readonly value: Uint8Array;
  readonly valueBytes?: number;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly expiresAtMs: number | undefined;
  readonly remainingMs?: number | undefined;
  readonly leaseId: number;
  readonly author?: Author;
}
interface ItemRead extends Item {
  readonly revision: number;
  readonly ageMs: number | undefined;
}
type Condition<Value = Uint8Array> = {
  readonly type: 'absent';
} | {
  readonly type: 'exists';
} | {
  readonly type: 'revision';
  readonly revision: number;
} | {
  readonly type: 'value';
  readonly value: Value;
};
interface RequestId {
  readonly client: string;
  readonly sequence: number;
}
interface NoteOptions {
  readonly note?: string | undefined;
}
interface RequestOptions extends CallOptions {
  readonly requestId?: RequestId | undefined;
}
interface WriteOptions<Value = Uint8Array> extends RequestOptions, NoteOptions {
  readonly condition?: Condition<Value> | undefined;
}
interface SetOptions<Value = Uint8Array> extends WriteOptions<Value> {
  readonly ttlMs?: number | undefined;
  readonly keepTtl?: boolean | undefined;
  readonly leaseId?: number | undefined;
  readonly returnPrevious?: boolean | undefined;
}
interface SetResult {
  readonly revision: number;
  readonly created: boolean;
  readonly previous: Item | undefined;
  readonly counter?: bigint;
}
interface IncrementResult extends SetResult {
  readonly counter: bigint;
}
interface DeleteOptions<Value = Uint8Array> extends WriteOptions<Value> {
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
type Bounded<Range extends KeyRange> = Range;
interface MatchOptions extends ReadOptions {
  readonly match?: string | undefined;
  readonly valueContains?: string | undefined;
  readonly ignoreCase?: boolean | undefined;
}
interface RangeOptions extends MatchOptions {
  readonly limit?: number | undefined;
  readonly reverse?: boolean | undefined;
  readonly keysOnly?: boolean | undefined;
  readonly delimiter?: string | undefined;
  readonly softDelimiter?: string | undefined;
  readonly valueBytesMax?: number | undefined;
  readonly authors?: boolean | undefined;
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
  readonly remainingMs?: number | undefined;
}
type Operation<Value = Uint8Array> = {
  readonly type: 'get';
  readonly key: string;
} | ({
  readonly type: 'set';
  readonly key: string;
  readonly value: Value;
} & Omit<SetOptions<Value>, keyof CallOptions>) | ({
  readonly type: 'delete';
  readonly key: string;
} & Omit<DeleteOptions<Value>, keyof CallOptions>) | {
  readonly type: 'deleteRange';
  readonly range: KeyRange;
} | {
  readonly type: 'touch';
  readonly key: string;
  readonly ttlMs: number;
};
interface Increment extends NoteOptions, Pick<RequestOptions, 'requestId'> {
  readonly type: 'increment';
  readonly key: string;
  readonly by?: number | bigint | undefined;
}
type AnyOperation<Value = Uint8Array> = Operation<Value> | Increment;
interface Compare<Value = Uint8Array> {
  readonly key: string;
  readonly relation: 'equal' | 'notEqual' | 'less' | 'greater';
  readonly target: {
    readonly type: 'modRevision' | 'createRevision' | 'version';
    readonly number: number;
  } | {
    readonly type: 'value';
    readonly value: Value;
  };
}
interface Transaction<Value = Uint8Array, Step = Operation<Value>> {
  readonly compares: readonly Compare<Value>[];
  readonly success: readonly Step[];
  readonly failure: readonly Step[];
}
type AnyTransaction<Value = Uint8Array> = Transaction<Value, AnyOperation<Value>>;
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
interface ContactListeners {
  readonly onOutOfTouch?: ((reason: MokvError) => void) | undefined;
  readonly onInTouch?: (() => void) | undefined;
}
interface WatchOptions extends ContactListeners {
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
  readonly rawKey?: Uint8Array;
  readonly revision: number;
  readonly previous: Item | undefined;
  readonly expired: boolean;
  readonly author?: Author;
};
interface HistoryOptions extends CallOptions, ContactListeners {
  readonly fromRevision?: number | undefined;
  readonly previous?: boolean | undefined;
}
type HistoryMessage = {
  readonly type: 'start';
  readonly revision: number;
  readonly completeFrom: number;
  readonly cutKeys: readonly string[];
} | Extract<WatchMessage, {
  type: 'changes';
}>;
interface LeaseInfo {
  readonly id: number;
  readonly owner: string;
  readonly ttlMs: number;
  readonly expiresAtMs: number;
  readonly remainingMs?: number | undefined;
  readonly keysCount: number;
  readonly keys: readonly string[];
}
interface GrantedLease {
  readonly id: number;
  readonly ttlMs: number;
  readonly revision: number;
}
interface ImportedItem<Value = Uint8Array> {
  readonly key: string;
  readonly value: Value;
  readonly ttlMs?: number | undefined;
}
interface ImportOptions extends NoteOptions {
  readonly ifAbsent?: boolean | undefined;
  readonly dryRun?: boolean | undefined;
  readonly onProgress?: ((progress: {
    readonly sent: number;
  }) => void) | undefined;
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
interface SessionInfo {
  readonly user: string;
  readonly client: string;
  readonly lastSequence: number;
  readonly answers: number;
  readonly idleMs: number;
}
interface SessionsResult {
  readonly sessions: readonly SessionInfo[];
  readonly total: number;
}
interface KeyCalls {
  readonly state: ClientState;
  find(key: string, options?: ReadOptions): Promise<ItemRead | undefined>;
  set(key: string, value: Bytes, options?: SetOptions<Bytes>): Promise<SetResult>;
  delete(key: string, options?: DeleteOptions<Bytes>): Promise<DeleteResult>;
  touch(key: string, ttlMs: number, options?: CallOptions & NoteOptions): Promise<TouchResult>;
  rangeAll(range: KeyRange, options?: RangeOptions): AsyncGenerator<RangeEntry, void, void>;
  watch(range: KeyRange, options?: WatchOptions): AsyncGenerator<WatchMessage, void, void>;
}
interface NodeCallOptions extends CallOptions {
  readonly at?: HostPort | undefined;
}
interface KeyValue {
  readonly key: string;
  readonly value: Uint8Array;
  readonly ageMs: number | undefined;
}
interface ServerInfo {
  readonly id: string;
  readonly address: string;
  readonly isLeader: boolean;
}
interface Rule {
  readonly action: string;
  readonly object: string;
}
interface SubjectChange {
  readonly name: string;
  readonly isRole?: boolean;
  readonly add?: boolean;
  readonly grant?: Rule[];
  readonly revoke?: Rule[];
  readonly grantRoles?: string[];
  readonly revokeRoles?: string[];
  readonly password?: string;
  readonly certificate?: {
    readonly serial: string;
    readonly expiresMs: number;
  };
}
declare class AccessClient {
  protected constructor();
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
  whoCanAndWhy(question: Rule, options?: NodeCallOptions): Promise<mokv.v1.WhoCanResponse>;
  getPolicy(options?: NodeCallOptions): Promise<mokv.v1.GetPolicyResponse>;
  setPolicy(change: {
    readonly policy: string;
    readonly model?: string | undefined;
    readonly validateOnly?: boolean;
    readonly expectedDigest?: string;
  }, options: NodeCallOptions & {
    readonly at: HostPort;
  }): Promise<mokv.v1.SetPolicyResponse>;
  listSubjects(options?: NodeCallOptions): Promise<mokv.v1.ListSubjectsResponse>;
  changeSubject(change: SubjectChange, options?: CallOptions): Promise<mokv.v1.SubjectResponse>;
  removeSubject(subject: Pick<SubjectChange, 'name' | 'isRole'>, options?: CallOptions): Promise<mokv.v1.SubjectResponse>;
  createToken(token: {
    readonly user: string;
    readonly ttlMs: number;
    readonly note?: string;
  }, options?: CallOptions): Promise<mokv.v1.TokenResponse>;
  revokeToken(id: string, options?: CallOptions): Promise<mokv.v1.TokenResponse>;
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
  readonly behind: boolean | null;
  readonly contact_ms: number | null;
  readonly rtt_ms: number | null;
  readonly version: string | null;
  readonly commit: string | null;
  readonly certificate_expiry_ms: number | null;
  readonly ready: boolean | null;
  readonly drained: boolean | null;
  readonly operations_per_second: number | null;
  readonly rss_bytes: number | null;
  readonly problem: string | null;
}
type Status = mokv.v1.StatusResponse;
interface MembersView {
  readonly members: readonly MemberRecord[];
  readonly view: ClusterView;
}
interface Snapshot {
  read(): AsyncIterable<Uint8Array>;
  readonly digest?: Uint8Array | undefined;
}
declare class ClusterClient {
  protected constructor();
  get endpoints(): readonly HostPort[];
  get only(): HostPort;
  status(options?: NodeCallOptions): Promise<Status>;
  leaderStatus(call: CallOptions): Promise<Status>;
  statusOfOnly(call: CallOptions): Promise<Status>;
  statusAt(address: string, call: CallOptions): Promise<Status>;
  statusOf(id: string, call: CallOptions): Promise<Status>;
  addMember(member: mokv.v1.IAddMemberRequest, call: CallOptions, onAbsent?: (reason: MokvError) => void): Promise<void>;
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
    readonly withUsers?: boolean;
  }): Promise<mokv.v1.RestoreSnapshotResponse>;
  compact(options?: NodeCallOptions): Promise<number>;
  reload(options?: NodeCallOptions): Promise<void>;
  setLogLevel(level: string | undefined, options?: NodeCallOptions): Promise<string>;
  drain(drained: boolean, options?: NodeCallOptions): Promise<void>;
  checkReady(call: CallOptions): Promise<void>;
}
interface CallLimits {
  readonly deadline: number;
  readonly patienceMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}
type KeyOperation = 'list' | 'install' | 'use' | 'remove';
declare class GossipClient {
  protected constructor();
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
interface CallRecord {
  readonly method: string;
  readonly key?: string | undefined;
}
declare class KeyClient {
  protected constructor();
  get(key: string, options?: ReadOptions): Promise<ItemRead>;
  find(key: string, options?: ReadOptions): Promise<ItemRead | undefined>;
  set(key: string, value: Bytes, options?: SetOptions<Bytes>): Promise<SetResult>;
  delete(key: string, options?: DeleteOptions<Bytes>): Promise<DeleteResult>;
  touch(key: string, ttlMs: number, options?: WriteOptions<Bytes>): Promise<TouchResult>;
  increment(key: string, by?: number | bigint, options?: RequestOptions & NoteOptions): Promise<IncrementResult>;
  range<Range extends KeyRange = KeyRange>(range: NoInfer<Range>, options?: RangeOptions): Promise<RangeResult>;
  rangeAll<Range extends KeyRange = KeyRange>(range: NoInfer<Range>, options?: RangeOptions): AsyncGenerator<RangeEntry, void, void>;
  count<Range extends KeyRange = KeyRange>(range: NoInfer<Range>, options?: MatchOptions): Promise<{
    readonly count: number;
    readonly revision: number;
  }>;
  deleteRange<Range extends KeyRange = KeyRange>(range: NoInfer<Range>, options?: RequestOptions & NoteOptions & {
    readonly dryRun?: boolean | undefined;
  }): Promise<DeleteRangeResult>;
  txn(transaction: Partial<AnyTransaction<Bytes>>, options?: RequestOptions & NoteOptions): Promise<TxnResult>;
  batch(operations: readonly AnyOperation<Bytes>[], options?: CallOptions & NoteOptions): Promise<readonly OperationResult[]>;
  import(items: AsyncIterable<ImportedItem<Bytes>> | Iterable<ImportedItem<Bytes>>, options?: ImportOptions & CallOptions): Promise<ImportResult>;
  list(options?: CallOptions & {
    readonly consistency?: Consistency | undefined;
  }): AsyncGenerator<KeyValue, void, void>;
}
interface Codec<Value> {
  encode(value: Value): Bytes;
  decode(bytes: Uint8Array, key: string): Value;
}
interface FollowedEvents<Value> {
  change: [key: string, value: Value | undefined, old: Value | undefined];
  invalid: [error: MokvError];
  error: [error: unknown];
}
interface FollowOptions extends ContactListeners {
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}
declare class FollowedMap<Value> extends EventEmitter<FollowedEvents<Value>> implements ReadonlyMap<string, Value>, AsyncDisposable {
  static start<Value>(client: KeyCalls, prefix: string, codec: Codec<Value>, { signal, timeoutMs, ...listeners }: FollowOptions): Promise<FollowedMap<Value>>;
  get isInTouch(): boolean;
  get size(): number;
  get(key: string): Value | undefined;
  has(key: string): boolean;
  keys(): MapIterator<string>;
  values(): MapIterator<Value>;
  entries(): MapIterator<[string, Value]>;
  forEach(each: (value: Value, key: string, map: ReadonlyMap<string, Value>) => void): void;
  [Symbol.iterator](): MapIterator<[string, Value]>;
  close(): void;
  [Symbol.asyncDispose](): Promise<void>;
}
type UpdateOptions = CallOptions & Pick<SetOptions, 'ttlMs' | 'leaseId' | 'note'>;
type ViewOptions = Omit<RangeOptions, 'keysOnly' | 'delimiter' | 'softDelimiter' | 'valueBytesMax' | 'authors'> & {
  readonly start?: string | undefined;
  readonly end?: string | undefined;
};
declare class KvView<Value> {
  readonly prefix: string;
  protected constructor();
  get(key: string, options?: ReadOptions): Promise<Value | undefined>;
  set(key: string, value: Value, options?: SetOptions<Bytes>): Promise<SetResult>;
  create(key: string, value: Value, options?: Omit<SetOptions, 'condition'>): Promise<boolean>;
  delete(key: string, options?: CallOptions & NoteOptions): Promise<boolean>;
  touch(key: string, ttlMs: number, options?: CallOptions & NoteOptions): Promise<boolean>;
  update<Next extends Value | undefined>(key: string, change: (old: Value | undefined) => Next | Promise<Next>, given?: UpdateOptions): Promise<Next>;
  entries(options?: ViewOptions): AsyncGenerator<[string, Value], void, void>;
  follow(options?: FollowOptions): Promise<FollowedMap<Value>>;
}
interface RetentionLimits {
  readonly versions: number;
  readonly deletedMs?: number | undefined;
}
interface RetentionRule extends RetentionLimits {
  readonly prefix: string;
  readonly deletedMs: number;
  readonly sinceRevision: number;
  readonly sinceMs: number;
  readonly bytes: number;
}
interface ForgetResult {
  readonly revision: number;
  readonly freedBytes: number;
  readonly compactedRevision: number;
}
declare class RetentionClient {
  protected constructor();
  list(options?: CallOptions): Promise<readonly RetentionRule[]>;
  set(prefix: string, rule: RetentionLimits, options?: CallOptions): Promise<ForgetResult>;
  remove(prefix: string, options?: CallOptions): Promise<ForgetResult>;
  purge(range: KeyRange, options?: CallOptions): Promise<ForgetResult>;
}
interface RoutingOptions {
  readonly home?: HostPort | undefined;
  readonly clusterId?: string | undefined;
  readonly timeoutMs?: number | undefined;
  readonly failFast?: boolean | undefined;
  readonly onState?: ((state: ClientState) => void) | undefined;
  readonly trace?: ((attempt: AttemptTrace) => void) | undefined;
}
interface AttemptTrace {
  readonly method: string;
  readonly server: string;
  readonly nodeId?: string | undefined;
  readonly ms: number;
  readonly failure: MokvError | undefined;
}
interface ClientOptions extends RoutingOptions {
  readonly clientId?: string | undefined;
  readonly pipeline?: boolean | undefined;
}
declare class KvClient extends KeyClient implements AsyncDisposable {
  readonly cluster: ClusterClient;
  readonly access: AccessClient;
  readonly gossip: GossipClient;
  readonly retention: RetentionClient;
  protected constructor();
  get state(): ClientState;
  text(...prefix: [] | [prefix: string]): KvView<string>;
  json<Value>(...prefix: [] | [prefix: string]): KvView<Value>;
  watch<Range extends KeyRange = KeyRange>(range: NoInfer<Range>, options?: WatchOptions): AsyncGenerator<WatchMessage, void, void>;
  history(range: KeyRange, options?: HistoryOptions): AsyncGenerator<HistoryMessage, void, void>;
  revisionAt(range: KeyRange, time: PastTime, options?: CallOptions): Promise<number>;
  outcome(requestId: RequestId, options?: CallOptions): Promise<Outcome>;
  sessions(options?: CallOptions & Pick<RangeOptions, 'limit'>): Promise<SessionsResult>;
  grantLease(ttlMs: number, options?: RequestOptions): Promise<GrantedLease>;
  keepLease(leaseId: number, options?: CallOptions): Promise<number>;
  keepLeaseAlive(leaseId: number, signal?: AbortSignal): Promise<void>;
  revokeLease(leaseId: number, options?: RequestOptions): Promise<DeleteRangeResult>;
  leases(options?: CallOptions & Pick<RangeOptions, 'limit'> & {
    readonly leaseId?: number | undefined;
  }): Promise<readonly LeaseInfo[]>;
  getServers(options?: CallOptions): Promise<readonly ServerInfo[]>;
  close(): void;
  [Symbol.asyncDispose](): Promise<void>;
}
type Pem = string | Uint8Array;
interface TlsOptions {
  readonly tls?: true | undefined;
  readonly ca: Pem;
  readonly cert: Pem;
  readonly key: Pem;
  readonly serverName?: string | undefined;
}
type TokenOptions = {
  readonly tls?: true | undefined;
  readonly ca?: Pem | undefined;
  readonly serverName?: string | undefined;
} & ({
  readonly token: string;
} |
{
  readonly tokenFile: string;
});
interface PlainTextOptions {
  readonly tls: false;
  readonly ca?: undefined;
  readonly cert?: undefined;
  readonly key?: undefined;
  readonly serverName?: undefined;
}
type ConnectOptions = ClientOptions & (TlsOptions | PlainTextOptions);
type ContextOptions = ClientOptions & {
  readonly context?: string | undefined;
  readonly ca?: undefined;
};
export declare function connect(target: string, options: ConnectOptions): Promise<KvClient>;
export declare function connect(target: string, options: ClientOptions & TokenOptions): Promise<KvClient>;
export declare function connect(options: Omit<ContextOptions, 'ca'> & TokenOptions): Promise<KvClient>;
export declare function connect(target: string, options?: ContextOptions): Promise<KvClient>;
export declare function connect(options?: ContextOptions): Promise<KvClient>;
interface HeldLock extends AsyncDisposable {
  readonly key: string;
  readonly fencingToken: number;
  readonly lost: AbortSignal;
  release(): Promise<void>;
}
interface PlaceOptions extends Pick<CallOptions, 'deadline'>, ContactListeners {
  readonly ttlMs?: number | undefined;
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}
export declare function lock(client: import('mokv').KvClient, name: string, options?: PlaceOptions): Promise<HeldLock>;
interface Leadership extends AsyncDisposable {
  readonly fencingToken: number;
  readonly lost: AbortSignal;
  proclaim(value: Bytes): Promise<void>;
  resign(): Promise<void>;
}
interface ElectedLeader {
  readonly value: Uint8Array;
  readonly fencingToken: number;
}
export declare function campaign(client: import('mokv').KvClient, { name, value }: {
  readonly name: string;
  readonly value: Bytes;
}, options?: PlaceOptions): Promise<Leadership>;
export declare function observe(client: import('mokv').KvClient, name: string, options?: ContactListeners & {
  readonly signal?: AbortSignal | undefined;
}): AsyncGenerator<ElectedLeader | undefined, void, void>;
export type { AccessClient, AnyOperation, AnyTransaction, AttemptTrace, Author, Bounded, Bytes, CallOptions, CallRecord, ClientOptions, ClientState, ClusterClient, Compare, Condition, ConnectOptions, Consistency, ContactListeners, ContextOptions, DeleteOptions, DeleteRangeResult, DeleteResult, ElectedLeader, ErrorCode, FollowOptions, FollowedMap, ForgetResult, GossipClient, GrantedLease, HeldLock, HistoryMessage, HistoryOptions, HostPort, ImportOptions, ImportResult, ImportedItem, Increment, IncrementResult, Item, ItemRead, KeyCalls, KeyRange, KeyValue, KvClient, KvView, Leadership, LeaseInfo, MatchOptions, MemberRecord, MembersView, NodeCallOptions, NoteOptions, Operation, OperationResult, Outcome, PastTime, Pem, PlaceOptions, PlainTextOptions, RangeEntry, RangeOptions, RangeResult, ReadOptions, RequestId, RequestOptions, RetentionClient, RetentionLimits, RetentionRule, ServerInfo, SessionInfo, SessionsResult, SetOptions, SetResult, SubjectChange, TlsOptions, TokenOptions, TouchResult, Transaction, TxnResult, UpdateOptions, ViewOptions, WatchEvent, WatchMessage, WatchOptions, WriteOptions };
import { EventEmitter } from "node:events";
declare const levelByState: {
  readonly healthy: 3;
  readonly drained: 3;
  readonly diverged: 3;
  readonly 'no-leader': 3;
  readonly behind: 2;
  readonly replaying: 2;
  readonly 'loading-snapshot': 2;
  readonly reconnecting: 2;
  readonly stopping: 2;
  readonly 'not-voting': 1;
  readonly partitioned: 0;
  readonly unreachable: 0;
  readonly unknown: 0;
};
type MemberState = keyof typeof levelByState;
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
export declare function escapePattern(text: string): string;
interface HostPort {
  readonly host: string;
  readonly port: number;
}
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
    empty?: (boolean | null);
  }
  interface IAuthor {
    user?: (string | null);
    timeMs?: (number | null);
    note?: (string | null);
    changeset?: (string | null);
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
    changeset?: (string | null);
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
    changeset?: (string | null);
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
      changeset?: (string | null);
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
      changeset?: (string | null);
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
      changeset?: (string | null);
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
      changeset?: (string | null);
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
    interface INewChangesetRequest {}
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
      wallClockMs?: (number | null);
      storeClockMs?: (number | null);
      memory?: (mokv.v1.IMemoryUsage | null);
      clients?: (mokv.v1.IClientUsage | null);
      notReadyReason?: (string | null);
      gossipKeys?: (mokv.v1.IGossipKeys | null);
      clusterVersionMax?: (number | null);
      managed?: (boolean | null);
      uncoveredHost: string;
      nodeVersion?: (string | null);
      backupCoverage?: (mokv.v1.IBackupCoverage | null);
      auditedPrefixes?: (mokv.v1.IAuditedPrefixes | null);
      caKeyWarning?: (string | null);
      rotation?: (mokv.v1.IRotationProgress | null);
      sharedState?: (mokv.v1.ISharedState | null);
    }
    interface ISharedState {
      policy?: (mokv.v1.SharedState.ICopy | null);
      gossipKeys?: (mokv.v1.SharedState.ICopy | null);
    }
    interface SharedState {
      policy?: (mokv.v1.SharedState.ICopy | null);
      gossipKeys?: (mokv.v1.SharedState.ICopy | null);
    }
    namespace SharedState {
      interface ICopy {
        state?: (string | null);
        version?: (number | null);
      }
    }
    interface IRotationProgress {
      step?: (string | null);
      newFingerprint?: (string | null);
      failure?: (string | null);
    }
    interface IGossipKeys {
      fingerprints?: (string[] | null);
    }
    interface IMemoryUsage {
      poolBytes?: (number | null);
      consumers?: (mokv.v1.IMemoryConsumer[] | null);
      queues?: (mokv.v1.ICallQueue[] | null);
      clientRejections?: (number | null);
      cancelledReaders?: (number | null);
      applyPausedMs?: (number | null);
    }
    interface IMemoryConsumer {
      name?: (string | null);
      usedBytes?: (number | null);
      limitBytes?: (number | null);
    }
    interface ICallQueue {
      name?: (string | null);
      usedBytes?: (number | null);
      waiting?: (number | null);
      rejections?: (number | null);
      stalls?: (number | null);
    }
    interface IClientUsage {
      connections?: (number | null);
      streams?: (number | null);
      watches?: (number | null);
      leases?: (number | null);
      pendingWrites?: (number | null);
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
    interface IBackupCoverage {
      members?: (mokv.v1.IBackupMember[] | null);
      dismissed?: (boolean | null);
    }
    interface IBackupMember {
      id?: (string | null);
      settings?: (string[] | null);
    }
    interface IAuditedPrefixes {
      reads?: (string[] | null);
      writes?: (string[] | null);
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
      state?: (string | null);
      awaitsPromotion?: (boolean | null);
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
    interface IDismissBackupsRequest {}
    interface IDismissBackupsResponse {}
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
      keysWritten?: (number | null);
    }
    interface IOperationStats {
      kind?: (string | null);
      count?: (number | null);
      errors?: (number | null);
      p50Us?: (number | null);
      p99Us?: (number | null);
      maxUs?: (number | null);
      refused?: (number | null);
    }
    interface IClientsRequest {}
    interface ClientsReport {
      intervalMs: number;
      clients: mokv.v1.IClientReport[];
      costly: mokv.v1.ICostlyRequest[];
      unattributedLeases: number;
    }
    interface IClientIdentity {
      user?: (string | null);
      host?: (string | null);
      program?: (string | null);
    }
    interface IClientReport {
      client?: (mokv.v1.IClientIdentity | null);
      apis?: (string[] | null);
      requests?: (number | null);
      errors?: (number | null);
      latencies?: ({
        [k: string]: number;
      } | null);
      receivedBytes?: (number | null);
      sentBytes?: (number | null);
      connections?: (number | null);
      watches?: (number | null);
      leases?: (number | null);
      used?: (mokv.v1.IKeyCount[] | null);
      watched?: (mokv.v1.IKeyCount[] | null);
      busiestAddress?: (string | null);
      busiestLoad?: (number | null);
    }
    interface IKeyTarget {
      operation?: (string | null);
      kind?: (string | null);
      start?: (string | null);
      end?: (string | null);
    }
    interface IKeyCount {
      target?: (mokv.v1.IKeyTarget | null);
      count?: (number | null);
      samples?: (number | null);
    }
    interface ICostlyRequest {
      client?: (mokv.v1.IClientIdentity | null);
      method?: (string | null);
      target?: (mokv.v1.IKeyTarget | null);
      count?: (number | null);
      durationUs?: (number | null);
      bytes?: (number | null);
      agoMs?: (number | null);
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
      managed?: (boolean | null);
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
    interface IBackupSize {
      shortItems?: (mokv.v1.IItemTotals | null);
      longItems?: (mokv.v1.IItemTotals | null);
      storeBytes?: (number | null);
    }
    interface IItemTotals {
      items?: (number | null);
      bytes?: (number | null);
      expiring?: (number | null);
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
      hasClientAuth?: (boolean | null);
    }
    interface ExplainResponse {
      allowed: boolean;
      rules: string[];
      nearest: string;
      grant: string;
      roles: string[];
      origins: string[];
      grantCommand: string;
      partialRules: string[];
    }
    interface WhoCanResponse {
      users: string[];
      origins: string[];
      isPrefix: boolean;
      partial: mokv.v1.IPartialAccess[];
    }
    interface IPartialAccess {
      user?: (string | null);
      origin?: (string | null);
      allowed?: (string[] | null);
      denied?: (string[] | null);
    }
    interface IGetPolicyRequest {}
    interface GetPolicyResponse {
      policy: string;
      model: string;
      digest: string;
      file: string;
      refusal: string;
      version?: (number | null);
      membersDiffer?: (boolean | null);
    }
    interface SetPolicyResponse {
      digest: string;
      warnings: string[];
      modelTaken: boolean;
    }
    interface IGetRotationRequest {}
    interface RotationStatus {
      step: string;
      certificate: string;
      trustedMs: number;
      nodeId: string;
      signerFingerprint: string;
      failure: string;
      oldConnections: string[];
      oldFingerprint: string;
    }
    interface IRotationRequest {
      step?: (string | null);
      certificate?: (string | null);
      key?: (string | null);
    }
    interface RotationResponse {
      canceledInvitations: number;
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
      issuedMs?: (number | null);
      issuer?: (string | null);
    }
    interface IListSubjectsRequest {}
    interface ListSubjectsResponse {
      subjects: mokv.v1.ISubject[];
    }
    interface IssueCertificateResponse {
      subject?: (mokv.v1.ISubject | null);
      certificate: string;
      ca: string;
      warnings: string[];
    }
    interface SubjectResponse {
      subject?: (mokv.v1.ISubject | null);
      warnings: string[];
      certificatesRevoked: boolean;
      revocationSkipped: boolean;
    }
    interface SetTokenAuthResponse {
      warnings: string[];
    }
    interface TokenResponse {
      token?: (mokv.v1.IToken | null);
      secret: string;
      warnings: string[];
    }
    interface IRevocation {
      serial?: (string | null);
      user?: (string | null);
      revokedMs?: (number | null);
      expiresMs?: (number | null);
    }
    interface IRevocationTarget {
      user?: (string | null);
      serial?: (string | null);
      certificate?: (string | null);
      clusterId?: (string | null);
      maySkip?: (boolean | null);
    }
    interface IRevokeCertificatesRequest {
      targets?: (mokv.v1.IRevocationTarget[] | null);
      force?: (boolean | null);
    }
    interface RevokeCertificatesResponse {
      results: mokv.v1.RevokeCertificatesResponse.IResult[];
      warnings: string[];
    }
    namespace RevokeCertificatesResponse {
      interface IResult {
        revocations?: (mokv.v1.IRevocation[] | null);
        refusal?: (string | null);
        hint?: (string | null);
      }
    }
    interface IListRevocationsRequest {}
    interface ListRevocationsResponse {
      revocations: mokv.v1.IRevocation[];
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
    interface KeysResponse {
      answers: mokv.v1.IKeyAnswer[];
      shared: boolean;
      commitFailure: string;
    }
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
    interface IInvitation {
      id?: (string | null);
      creator?: (string | null);
      createdMs?: (number | null);
      expiresMs?: (number | null);
      replaces?: (string | null);
      usedBy?: (string | null);
      usedMs?: (number | null);
    }
    interface InvitationResponse {
      invitation?: (mokv.v1.IInvitation | null);
      warnings: string[];
      token: string;
      addrs: string[];
      certDir: string;
      members: string[];
    }
    interface IListInvitationsRequest {}
    interface ListInvitationsResponse {
      invitations: mokv.v1.IInvitation[];
    }
    interface IWriteCondition {
      absent?: (boolean | null);
      revision?: (number | null);
      value?: (Uint8Array | null);
      exists?: (boolean | null);
      empty?: (boolean | null);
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
    interface StoredTrust {
      revocations: mokv.v1.StoredTrust.IRevocation[];
      invitations: mokv.v1.StoredTrust.IInvitation[];
      acceptsTokens?: (boolean | null);
      pendingVoters: string[];
      formerClusterIds: string[];
      removeRevocations: string[];
      removeInvitations: string[];
      removePendingVoters: string[];
      rotation?: (mokv.v1.StoredTrust.IRotation | null);
      policy?: (mokv.v1.StoredTrust.IPolicy | null);
      gossipKeys?: (mokv.v1.StoredTrust.IGossipKeys | null);
      backups?: (mokv.v1.StoredTrust.IBackups | null);
    }
    namespace StoredTrust {
      interface IPolicy {
        version?: (number | null);
        digest?: (string | null);
        policy?: (string | null);
        model?: (string | null);
        author?: (string | null);
      }
      interface IGossipKeys {
        version?: (number | null);
        fingerprints?: (string[] | null);
      }
      interface IBackups {
        members?: (mokv.v1.StoredTrust.IBackupMember[] | null);
        dismissed?: (boolean | null);
      }
      interface IBackupMember {
        id?: (string | null);
        settings?: (string[] | null);
      }
      interface IRotation {
        step?: (string | null);
        certificate?: (string | null);
        trustedMs?: (number | null);
        oldFingerprint?: (string | null);
        abandoned?: (string[] | null);
      }
      interface IRevocation {
        serial?: (string | null);
        user?: (string | null);
        revokedMs?: (number | null);
        expiresMs?: (number | null);
      }
      interface IInvitation {
        serial?: (string | null);
        creator?: (string | null);
        createdMs?: (number | null);
        expiresMs?: (number | null);
        replaces?: (string | null);
        usedBy?: (string | null);
        usedMs?: (number | null);
        attemptHash?: (string | null);
      }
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
        issuedMs?: (number | null);
        issuer?: (string | null);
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
    interface ICommitKeysResponse {}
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
type Consistency$1 = 'linearizable' | 'stale';
interface ReadOptions extends CallOptions {
  readonly consistency?: Consistency$1 | undefined;
  readonly maxLagMs?: number | undefined;
  readonly revision?: number | undefined;
  readonly kept?: boolean | undefined;
}
interface Author$1 {
  readonly user: string;
  readonly timeMs: number;
  readonly note: string;
  readonly changeset?: string;
}
interface Item$1 {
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
  readonly author?: Author$1;
}
interface ItemRead extends Item$1 {
  readonly revision: number;
  readonly ageMs: number | undefined;
}
type Condition$1<Value = Uint8Array> = {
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
interface RequestId$1 {
  readonly client: string;
  readonly sequence: number;
}
interface NoteOptions {
  readonly note?: string | undefined;
  readonly changeset?: string | undefined;
}
interface RequestOptions extends CallOptions {
  readonly requestId?: RequestId$1 | undefined;
}
interface WriteOptions<Value = Uint8Array> extends RequestOptions, NoteOptions {
  readonly condition?: Condition$1<Value> | undefined;
}
interface SetOptions<Value = Uint8Array> extends WriteOptions<Value> {
  readonly ttlMs?: number | undefined;
  readonly keepTtl?: boolean | undefined;
  readonly leaseId?: number | undefined;
  readonly returnPrevious?: boolean | undefined;
  readonly ifEmpty?: boolean | undefined;
}
interface SetResult {
  readonly revision: number;
  readonly created: boolean;
  readonly previous: Item$1 | undefined;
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
  readonly previous: Item$1 | undefined;
}
interface KeyRange$1 {
  readonly prefix?: string | undefined;
  readonly start?: string | undefined;
  readonly end?: string | undefined;
}
type Bounded<Range extends KeyRange$1> = Range;
interface RestrictionListener {
  readonly onRestricted?: (() => void) | undefined;
}
interface MatchOptions extends ReadOptions, RestrictionListener {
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
} & Item$1) | {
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
type Operation$1<Value = Uint8Array> = {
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
  readonly range: KeyRange$1;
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
type AnyOperation<Value = Uint8Array> = Operation$1<Value> | Increment;
interface Compare$1<Value = Uint8Array> {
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
interface Transaction<Value = Uint8Array, Step = Operation$1<Value>> {
  readonly compares: readonly Compare$1<Value>[];
  readonly success: readonly Step[];
  readonly failure: readonly Step[];
}
type AnyTransaction<Value = Uint8Array> = Transaction<Value, AnyOperation<Value>>;
type OperationResult$1 = ({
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
  readonly results: readonly OperationResult$1[];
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
  readonly items: readonly Item$1[];
} | {
  readonly type: 'initialEnd';
  readonly revision: number;
} | {
  readonly type: 'changes';
  readonly revision: number;
  readonly events: readonly WatchEvent$1[];
} | {
  readonly type: 'progress';
  readonly revision: number;
};
type WatchEvent$1 = {
  readonly type: 'set';
  readonly item: Item$1;
  readonly previous: Item$1 | undefined;
} | {
  readonly type: 'delete';
  readonly key: string;
  readonly rawKey?: Uint8Array;
  readonly revision: number;
  readonly previous: Item$1 | undefined;
  readonly expired: boolean;
  readonly author?: Author$1;
};
interface HistoryOptions extends CallOptions, ContactListeners, RestrictionListener {
  readonly fromRevision?: number | undefined;
  readonly previous?: boolean | undefined;
}
interface LeasedSpans$1 {
  readonly spans: readonly {
    readonly key: string;
    readonly createRevision: number;
    readonly deleteRevision: number;
  }[];
  readonly completeFrom: number;
}
type HistoryMessage = {
  readonly type: 'start';
  readonly revision: number;
  readonly completeFrom: number;
  readonly cutKeys: readonly string[];
  readonly leased?: LeasedSpans$1;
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
  readonly holder?: {
    readonly address: string;
    readonly program: string;
  } | undefined;
}
interface GrantedLease {
  readonly id: number;
  readonly ttlMs: number;
  readonly revision: number;
}
interface ImportedItem$1<Value = Uint8Array> {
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
  readonly result: OperationResult$1;
  readonly txn?: Pick<TxnResult, 'succeeded' | 'revision'>;
  readonly lease?: Pick<LeaseInfo, 'id' | 'ttlMs'>;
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
  rangeAll(range: KeyRange$1, options?: RangeOptions): AsyncGenerator<RangeEntry, void, void>;
  watch(range: KeyRange$1, options?: WatchOptions): AsyncGenerator<WatchMessage, void, void>;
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
interface Rule$1 {
  readonly action: string;
  readonly object: string;
}
interface SubjectChange {
  readonly name: string;
  readonly isRole?: boolean;
  readonly add?: boolean;
  readonly grant?: Rule$1[];
  readonly revoke?: Rule$1[];
  readonly grantRoles?: string[];
  readonly revokeRoles?: string[];
  readonly password?: string;
  readonly certificate?: {
    readonly serial: string;
    readonly expiresMs: number;
    readonly issuedMs?: number;
    readonly issuer?: string;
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
  whoCanAndWhy(question: Rule$1, options?: NodeCallOptions): Promise<mokv.v1.WhoCanResponse>;
  getPolicy(options?: NodeCallOptions): Promise<mokv.v1.GetPolicyResponse>;
  setPolicy(change: {
    readonly policy: string;
    readonly model?: string | undefined;
    readonly validateOnly?: boolean;
    readonly expectedDigest?: string;
  }, options: NodeCallOptions & {
    readonly at: HostPort;
  }): Promise<mokv.v1.SetPolicyResponse>;
  commitPolicy(rules: {
    readonly policy: string;
    readonly model?: string | undefined;
  }, options?: CallOptions): Promise<mokv.v1.SetPolicyResponse>;
  createInvitation(invitation?: {
    readonly ttlMs?: number;
    readonly addrs?: string[];
    readonly replaces?: string;
  }, options?: CallOptions): Promise<mokv.v1.InvitationResponse>;
  listInvitations(options?: CallOptions): Promise<mokv.v1.ListInvitationsResponse>;
  revokeInvitation(id: string, options?: CallOptions): Promise<mokv.v1.InvitationResponse>;
  getRotation(options?: NodeCallOptions): Promise<mokv.v1.RotationStatus>;
  advanceRotation(request: Omit<mokv.v1.IRotationRequest, 'key'>, options?: CallOptions): Promise<mokv.v1.RotationResponse>;
  installAuthority(request: mokv.v1.IRotationRequest, options: NodeCallOptions & {
    readonly at: HostPort;
  }): Promise<mokv.v1.RotationResponse>;
  listSubjects(options?: NodeCallOptions): Promise<mokv.v1.ListSubjectsResponse>;
  changeSubject(change: SubjectChange, options?: CallOptions): Promise<mokv.v1.SubjectResponse>;
  issueCertificate(request: {
    readonly change: SubjectChange;
    readonly publicKey: Uint8Array;
    readonly ttlMs?: number;
  }, options?: CallOptions): Promise<mokv.v1.IssueCertificateResponse>;
  removeSubject(subject: Pick<SubjectChange, 'name' | 'isRole'> & {
    readonly keepCertificates?: boolean;
  }, options?: CallOptions): Promise<mokv.v1.SubjectResponse>;
  setTokenAuth(change: {
    readonly enabled: boolean;
    readonly force?: boolean;
  }, options?: CallOptions): Promise<mokv.v1.SetTokenAuthResponse>;
  createToken(token: {
    readonly user: string;
    readonly ttlMs: number;
    readonly note?: string;
  }, options?: CallOptions): Promise<mokv.v1.TokenResponse>;
  revokeCertificates(request: mokv.v1.IRevokeCertificatesRequest, options?: CallOptions): Promise<mokv.v1.RevokeCertificatesResponse>;
  listRevocations(options?: NodeCallOptions): Promise<mokv.v1.ListRevocationsResponse>;
  revokeToken(id: string, options?: CallOptions): Promise<mokv.v1.TokenResponse>;
}
interface ClusterView {
  readonly status: mokv.v1.StatusResponse;
  readonly pool: mokv.v1.MembersResponse | undefined;
  readonly nodes: ReadonlyMap<string, mokv.v1.StatusResponse>;
  readonly now: number;
  readonly clocks?: ReadonlyMap<string, ClockOffset>;
  readonly failures?: ReadonlyMap<string, MokvError>;
  readonly unresponsive?: readonly string[];
}
interface ClockOffset {
  readonly minMs: number;
  readonly maxMs: number;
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
  readonly behind?: any;
  readonly contact_ms: number | null;
  readonly rtt_ms: number | null;
  readonly version: string | null;
  readonly commit?: any;
  readonly certificate_expiry_ms: number | null;
  readonly ready: boolean | null;
  readonly drained: boolean | null;
  readonly operations_per_second: number | null;
  readonly rss_bytes: number | null;
  readonly problem: string | null;
  readonly state?: any;
  readonly awaits_promotion?: true;
}
interface ReportedMember extends MemberRecord {}
type Status$1 = mokv.v1.StatusResponse;
interface MembersView<Member extends MemberRecord = MemberRecord> {
  readonly members: readonly Member[];
  readonly view: ClusterView;
}
interface Snapshot {
  read(): AsyncIterable<Uint8Array>;
  readonly digest?: Uint8Array | undefined;
  readonly size?: mokv.v1.IBackupSize | undefined;
}
interface RestoreOptions extends CallOptions {
  readonly dryRun?: boolean;
  readonly withUsers?: boolean;
  readonly discardExisting?: boolean;
}
declare class ClusterClient {
  protected constructor();
  get endpoints(): readonly HostPort[];
  get only(): HostPort;
  status(options?: NodeCallOptions): Promise<Status$1>;
  leaderStatus(call: CallOptions): Promise<Status$1>;
  relayedStatus(id: string, call: CallOptions): Promise<Status$1 | undefined>;
  statusOfOnly(call: CallOptions): Promise<Status$1>;
  statusAt(address: string, call: CallOptions): Promise<Status$1>;
  statusOf(id: string, call: CallOptions): Promise<Status$1>;
  addMember(member: mokv.v1.IAddMemberRequest, call: CallOptions, onAbsent?: (reason: MokvError) => void): Promise<void>;
  promoteMember(id: string, call: CallOptions): Promise<void>;
  demoteMember(id: string, call: CallOptions): Promise<void>;
  removeMember(id: string, call: CallOptions): Promise<void>;
  transferLeadership(target: string | undefined, call: CallOptions): Promise<string>;
  stepDown(call: CallOptions): Promise<void>;
  dismissBackups(call: CallOptions): Promise<void>;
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
  clients(options?: NodeCallOptions): AsyncGenerator<mokv.v1.ClientsReport, void, void>;
  hash(request?: {
    readonly index?: number;
    readonly contents?: boolean;
  }, options?: NodeCallOptions): Promise<mokv.v1.HashResponse>;
  raftLog(count: number, options?: NodeCallOptions): Promise<mokv.v1.RaftLogResponse>;
  nodeInfo(logLines: number, options?: NodeCallOptions): Promise<mokv.v1.NodeInfoResponse>;
  okToStop(nodeIds: readonly string[], options?: CallOptions): Promise<mokv.v1.OkToStopResponse>;
  saveSnapshot(options?: NodeCallOptions): AsyncGenerator<mokv.v1.SnapshotPart, void, void>;
  restoreSnapshot(snapshot: Snapshot, options?: RestoreOptions): Promise<mokv.v1.RestoreSnapshotResponse>;
  compact(options?: NodeCallOptions): Promise<number>;
  reload(options?: NodeCallOptions): Promise<void>;
  setLogLevel(level: string | undefined, options?: NodeCallOptions): Promise<string>;
  drain(drained: boolean, options?: NodeCallOptions): Promise<void>;
  checkReady(call: CallOptions): Promise<void>;
}
interface CallLimits {
  readonly deadline: number;
  readonly patienceMs?: number | undefined;
  readonly waitMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly control?: AttemptControl | undefined;
}
interface AttemptControl {
  idleMs: number;
  mayHaveEffect: boolean;
  sentBytes: number;
  abandon: ((reason: string) => void) | undefined;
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
  keysWithDetails(operation: KeyOperation, key: Uint8Array, call: CallLimits): Promise<mokv.v1.KeysResponse>;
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
  range<Range extends KeyRange$1 = KeyRange$1>(range: NoInfer<Range>, options?: RangeOptions): Promise<RangeResult>;
  rangeAll<Range extends KeyRange$1 = KeyRange$1>(range: NoInfer<Range>, options?: RangeOptions): AsyncGenerator<RangeEntry, void, void>;
  count<Range extends KeyRange$1 = KeyRange$1>(range: NoInfer<Range>, options?: MatchOptions): Promise<{
    readonly count: number;
    readonly revision: number;
  }>;
  deleteRange<Range extends KeyRange$1 = KeyRange$1>(range: NoInfer<Range>, options?: RequestOptions & NoteOptions & {
    readonly dryRun?: boolean | undefined;
  }): Promise<DeleteRangeResult>;
  txn(transaction: Partial<AnyTransaction<Bytes>>, options?: RequestOptions & NoteOptions): Promise<TxnResult>;
  batch(operations: readonly AnyOperation<Bytes>[], options?: CallOptions & NoteOptions): Promise<readonly OperationResult$1[]>;
  import(items: AsyncIterable<ImportedItem$1<Bytes>> | Iterable<ImportedItem$1<Bytes>>, options?: ImportOptions & CallOptions): Promise<ImportResult>;
  list(options?: CallOptions & {
    readonly consistency?: Consistency$1 | undefined;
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
type UpdateOptions = CallOptions & Pick<SetOptions, 'ttlMs' | 'leaseId' | keyof NoteOptions>;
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
interface RetentionRule$1 extends RetentionLimits {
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
  list(options?: CallOptions): Promise<readonly RetentionRule$1[]>;
  set(prefix: string, rule: RetentionLimits, options?: CallOptions): Promise<ForgetResult>;
  remove(prefix: string, options?: CallOptions): Promise<ForgetResult>;
  purge(range: KeyRange$1, options?: CallOptions): Promise<ForgetResult>;
}
interface Introduction {
  readonly program?: string | undefined;
  readonly monitoring?: boolean | undefined;
}
interface PinOptions {
  readonly clusterId?: string | undefined;
  readonly onRecovered?: ((clusterId: string) => void) | undefined;
}
interface RoutingOptions extends PinOptions, Introduction {
  readonly home?: HostPort | undefined;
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
  get clusterId(): string | undefined;
  get state(): ClientState;
  text(...prefix: [] | [prefix: string]): KvView<string>;
  json<Value>(...prefix: [] | [prefix: string]): KvView<Value>;
  watch<Range extends KeyRange$1 = KeyRange$1>(range: NoInfer<Range>, options?: WatchOptions): AsyncGenerator<WatchMessage, void, void>;
  history(range: KeyRange$1, options?: HistoryOptions): AsyncGenerator<HistoryMessage, void, void>;
  revisionAt(range: KeyRange$1, time: PastTime, options?: CallOptions): Promise<number>;
  newChangeset(options?: CallOptions): Promise<string>;
  outcome(requestId: RequestId$1, options?: CallOptions): Promise<Outcome>;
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
export type { AccessClient, AnyOperation, AnyTransaction, AttemptTrace, Author$1 as Author, Bounded, Bytes, CallOptions, CallRecord, ClientOptions, ClientState, ClusterClient, Compare$1 as Compare, Condition$1 as Condition, ConnectOptions, Consistency$1 as Consistency, ContactListeners, ContextOptions, DeleteOptions, DeleteRangeResult, DeleteResult, ElectedLeader, ErrorCode, FollowOptions, FollowedMap, ForgetResult, GossipClient, GrantedLease, HeldLock, HistoryMessage, HistoryOptions, HostPort, ImportOptions, ImportResult, ImportedItem$1 as ImportedItem, Increment, IncrementResult, Item$1 as Item, ItemRead, KeyCalls, KeyRange$1 as KeyRange, KeyValue, KvClient, KvView, Leadership, LeaseInfo, LeasedSpans$1 as LeasedSpans, MatchOptions, MemberRecord, MemberState, MembersView, NodeCallOptions, NoteOptions, Operation$1 as Operation, OperationResult$1 as OperationResult, Outcome, PastTime, Pem, PlaceOptions, PlainTextOptions, RangeEntry, RangeOptions, RangeResult, ReadOptions, ReportedMember, RequestId$1 as RequestId, RequestOptions, RestrictionListener, RetentionClient, RetentionLimits, RetentionRule$1 as RetentionRule, ServerInfo, SessionInfo, SessionsResult, SetOptions, SetResult, SubjectChange, TlsOptions, TokenOptions, TouchResult, Transaction, TxnResult, UpdateOptions, ViewOptions, WatchEvent$1 as WatchEvent, WatchMessage, WatchOptions, WriteOptions };
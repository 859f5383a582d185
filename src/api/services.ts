import protobuf, { type Writer } from 'protobufjs/minimal.js';
import { MokvError, messageOf } from '../shared/errors.ts';
import { bufferOf } from '../shared/keys/byte-string.ts';
import { api, google, grpc, mokv } from './gen/messages.js';
import { StrictReader } from './strict-reader.ts';

/** A typed method definition in the form that grpc-js clients and servers expect. */
export interface Method<RequestShape, Request, ResponseShape, Response> {
  readonly path: string;
  readonly requestStream: boolean;
  readonly responseStream: boolean;
  requestSerialize(message: RequestShape): Buffer;
  /**
   * Returns the request, or an INVALID_ARGUMENT error for the handler to send. Throwing here would make grpc-js respond
   * with INTERNAL.
   */
  requestDeserialize(bytes: Buffer): Request | MokvError;
  responseSerialize(message: ResponseShape): Buffer;
  responseDeserialize(bytes: Buffer): Response;
}

export interface MessageType<Shape, Message> {
  encode(message: Shape, writer?: Writer): Writer;
  decode(reader: StrictReader): Message;
}

const serverStream = streaming({ responseStream: true });
const clientStream = streaming({ requestStream: true });
const bidiStream = streaming({ requestStream: true, responseStream: true });

/** The api.KV service, which is the client API of mökv (the Go project). */
export const kvService = {
  get: method('/api.KV/Get', api.GetRequest, api.GetResponse),
  set: method('/api.KV/Set', api.SetRequest, api.SetResponse),
  delete: method('/api.KV/Delete', api.DeleteRequest, api.DeleteResponse),
  list: serverStream('/api.KV/List', api.ListRequest, api.GetResponse),
  getServers: method('/api.KV/GetServers', google.protobuf.Empty, api.GetServersResponse),
};

/** Key-value RPCs that this project adds on top of Go mökv's API. */
export const keysService = {
  range: serverStream('/mokv.v1.KV/Range', mokv.v1.RangeRequest, mokv.v1.RangeResponse),
  deleteRange: method(
    '/mokv.v1.KV/DeleteRange',
    mokv.v1.DeleteRangeRequest,
    mokv.v1.DeleteRangeResponse,
  ),
  touch: method('/mokv.v1.KV/Touch', mokv.v1.TouchRequest, mokv.v1.TouchResponse),
  increment: method('/mokv.v1.KV/Increment', mokv.v1.IncrementRequest, api.SetResponse),
  txn: method('/mokv.v1.KV/Txn', mokv.v1.TxnRequest, mokv.v1.TxnResponse),
  batch: method('/mokv.v1.KV/Batch', mokv.v1.BatchRequest, mokv.v1.BatchResponse),
  pipeline: bidiStream('/mokv.v1.KV/Pipeline', mokv.v1.PipelineRequest, mokv.v1.PipelineResponse),
  import: clientStream('/mokv.v1.KV/Import', mokv.v1.ImportRequest, mokv.v1.ImportResponse),
  watch: serverStream('/mokv.v1.KV/Watch', mokv.v1.WatchRequest, mokv.v1.WatchResponse),
  outcome: method('/mokv.v1.KV/Outcome', mokv.v1.OutcomeRequest, mokv.v1.OutcomeResponse),
  sessions: method('/mokv.v1.KV/Sessions', mokv.v1.SessionsRequest, mokv.v1.SessionsResponse),
  grantLease: method(
    '/mokv.v1.KV/GrantLease',
    mokv.v1.GrantLeaseRequest,
    mokv.v1.GrantLeaseResponse,
  ),
  keepLease: method('/mokv.v1.KV/KeepLease', mokv.v1.KeepLeaseRequest, mokv.v1.KeepLeaseResponse),
  revokeLease: method(
    '/mokv.v1.KV/RevokeLease',
    mokv.v1.RevokeLeaseRequest,
    mokv.v1.RevokeLeaseResponse,
  ),
  leases: method('/mokv.v1.KV/Leases', mokv.v1.LeasesRequest, mokv.v1.LeasesResponse),
  newChangeset: method(
    '/mokv.v1.KV/NewChangeset',
    mokv.v1.NewChangesetRequest,
    mokv.v1.NewChangesetResponse,
  ),
  versions: serverStream('/mokv.v1.KV/Versions', mokv.v1.VersionsRequest, mokv.v1.VersionsResponse),
  revisionAt: method(
    '/mokv.v1.KV/RevisionAt',
    mokv.v1.RevisionAtRequest,
    mokv.v1.RevisionAtResponse,
  ),
  retention: method('/mokv.v1.KV/Retention', mokv.v1.RetentionRequest, mokv.v1.RetentionResponse),
  setRetention: method(
    '/mokv.v1.KV/SetRetention',
    mokv.v1.SetRetentionRequest,
    mokv.v1.ForgetResponse,
  ),
  purge: method('/mokv.v1.KV/Purge', mokv.v1.PurgeRequest, mokv.v1.ForgetResponse),
  guards: method('/mokv.v1.KV/Guards', mokv.v1.GuardsRequest, mokv.v1.GuardsResponse),
  setGuard: method('/mokv.v1.KV/SetGuard', mokv.v1.SetGuardRequest, mokv.v1.SetGuardResponse),
};

/** RPCs for querying permissions and managing the policy, users, roles and tokens. */
export const accessService = {
  whoAmI: method('/mokv.v1.Access/WhoAmI', mokv.v1.WhoAmIRequest, mokv.v1.WhoAmIResponse),
  explain: method('/mokv.v1.Access/Explain', mokv.v1.ExplainRequest, mokv.v1.ExplainResponse),
  whoCan: method('/mokv.v1.Access/WhoCan', mokv.v1.WhoCanRequest, mokv.v1.WhoCanResponse),
  getPolicy: method(
    '/mokv.v1.Access/GetPolicy',
    mokv.v1.GetPolicyRequest,
    mokv.v1.GetPolicyResponse,
  ),
  setPolicy: method(
    '/mokv.v1.Access/SetPolicy',
    mokv.v1.SetPolicyRequest,
    mokv.v1.SetPolicyResponse,
  ),
  commitPolicy: method(
    '/mokv.v1.Access/CommitPolicy',
    mokv.v1.CommitPolicyRequest,
    mokv.v1.SetPolicyResponse,
  ),
  getRotation: method(
    '/mokv.v1.Access/GetRotation',
    mokv.v1.GetRotationRequest,
    mokv.v1.RotationStatus,
  ),
  advanceRotation: method(
    '/mokv.v1.Access/AdvanceRotation',
    mokv.v1.RotationRequest,
    mokv.v1.RotationResponse,
  ),
  installAuthority: method(
    '/mokv.v1.Access/InstallAuthority',
    mokv.v1.RotationRequest,
    mokv.v1.RotationResponse,
  ),
  listSubjects: method(
    '/mokv.v1.Access/ListSubjects',
    mokv.v1.ListSubjectsRequest,
    mokv.v1.ListSubjectsResponse,
  ),
  changeSubject: method(
    '/mokv.v1.Access/ChangeSubject',
    mokv.v1.ChangeSubjectRequest,
    mokv.v1.SubjectResponse,
  ),
  issueCertificate: method(
    '/mokv.v1.Access/IssueCertificate',
    mokv.v1.IssueCertificateRequest,
    mokv.v1.IssueCertificateResponse,
  ),
  removeSubject: method(
    '/mokv.v1.Access/RemoveSubject',
    mokv.v1.RemoveSubjectRequest,
    mokv.v1.SubjectResponse,
  ),
  removeSubjectKeepingCertificates: method(
    '/mokv.v1.Access/RemoveSubjectKeepingCertificates',
    mokv.v1.RemoveSubjectRequest,
    mokv.v1.SubjectResponse,
  ),
  setTokenAuth: method(
    '/mokv.v1.Access/SetTokenAuth',
    mokv.v1.SetTokenAuthRequest,
    mokv.v1.SetTokenAuthResponse,
  ),
  createToken: method(
    '/mokv.v1.Access/CreateToken',
    mokv.v1.CreateTokenRequest,
    mokv.v1.TokenResponse,
  ),
  revokeCertificates: method(
    '/mokv.v1.Access/RevokeCertificates',
    mokv.v1.RevokeCertificatesRequest,
    mokv.v1.RevokeCertificatesResponse,
  ),
  listRevocations: method(
    '/mokv.v1.Access/ListRevocations',
    mokv.v1.ListRevocationsRequest,
    mokv.v1.ListRevocationsResponse,
  ),
  revokeToken: method(
    '/mokv.v1.Access/RevokeToken',
    mokv.v1.RevokeTokenRequest,
    mokv.v1.TokenResponse,
  ),
};

export const clusterService = {
  events: serverStream(
    '/mokv.v1.Cluster/Events',
    mokv.v1.ClusterEventsRequest,
    mokv.v1.ClusterEvent,
  ),
  stats: serverStream('/mokv.v1.Cluster/Stats', mokv.v1.StatsRequest, mokv.v1.StatsBucket),
  clients: serverStream('/mokv.v1.Cluster/Clients', mokv.v1.ClientsRequest, mokv.v1.ClientsReport),
  hash: method('/mokv.v1.Cluster/Hash', mokv.v1.HashRequest, mokv.v1.HashResponse),
  raftLog: method('/mokv.v1.Cluster/RaftLog', mokv.v1.RaftLogRequest, mokv.v1.RaftLogResponse),
  nodeInfo: method('/mokv.v1.Cluster/NodeInfo', mokv.v1.NodeInfoRequest, mokv.v1.NodeInfoResponse),
  listBackups: method(
    '/mokv.v1.Cluster/ListBackups',
    mokv.v1.ListBackupsRequest,
    mokv.v1.ListBackupsResponse,
  ),
  okToStop: method('/mokv.v1.Cluster/OkToStop', mokv.v1.OkToStopRequest, mokv.v1.OkToStopResponse),
  saveSnapshot: serverStream(
    '/mokv.v1.Cluster/SaveSnapshot',
    mokv.v1.SaveSnapshotRequest,
    mokv.v1.SnapshotPart,
  ),
  restoreSnapshot: clientStream(
    '/mokv.v1.Cluster/RestoreSnapshot',
    mokv.v1.RestoreSnapshotRequest,
    mokv.v1.RestoreSnapshotResponse,
  ),
  compact: method('/mokv.v1.Cluster/Compact', mokv.v1.CompactRequest, mokv.v1.CompactResponse),
  reload: method('/mokv.v1.Cluster/Reload', mokv.v1.ReloadRequest, mokv.v1.ReloadResponse),
  setLogLevel: method(
    '/mokv.v1.Cluster/SetLogLevel',
    mokv.v1.SetLogLevelRequest,
    mokv.v1.SetLogLevelResponse,
  ),
  drain: method('/mokv.v1.Cluster/Drain', mokv.v1.DrainRequest, mokv.v1.DrainResponse),
  status: method('/mokv.v1.Cluster/Status', mokv.v1.StatusRequest, mokv.v1.StatusResponse),
  addMember: method(
    '/mokv.v1.Cluster/AddMember',
    mokv.v1.AddMemberRequest,
    mokv.v1.AddMemberResponse,
  ),
  promoteMember: method(
    '/mokv.v1.Cluster/PromoteMember',
    mokv.v1.PromoteMemberRequest,
    mokv.v1.PromoteMemberResponse,
  ),
  demoteMember: method(
    '/mokv.v1.Cluster/DemoteMember',
    mokv.v1.DemoteMemberRequest,
    mokv.v1.DemoteMemberResponse,
  ),
  removeMember: method(
    '/mokv.v1.Cluster/RemoveMember',
    mokv.v1.RemoveMemberRequest,
    mokv.v1.RemoveMemberResponse,
  ),
  transferLeadership: method(
    '/mokv.v1.Cluster/TransferLeadership',
    mokv.v1.TransferLeadershipRequest,
    mokv.v1.TransferLeadershipResponse,
  ),
  stepDown: method('/mokv.v1.Cluster/StepDown', mokv.v1.StepDownRequest, mokv.v1.StepDownResponse),
  dismissBackups: method(
    '/mokv.v1.Cluster/DismissBackups',
    mokv.v1.DismissBackupsRequest,
    mokv.v1.DismissBackupsResponse,
  ),
};

export const invitationService = {
  create: method(
    '/mokv.v1.Invitations/CreateInvitation',
    mokv.v1.CreateInvitationRequest,
    mokv.v1.InvitationResponse,
  ),
  list: method(
    '/mokv.v1.Invitations/ListInvitations',
    mokv.v1.ListInvitationsRequest,
    mokv.v1.ListInvitationsResponse,
  ),
  revoke: method(
    '/mokv.v1.Invitations/RevokeInvitation',
    mokv.v1.RevokeInvitationRequest,
    mokv.v1.InvitationResponse,
  ),
};

/** RPCs for the Serf gossip pool. */
export const gossipService = {
  members: method('/mokv.v1.Gossip/Members', mokv.v1.MembersRequest, mokv.v1.MembersResponse),
  rtt: method('/mokv.v1.Gossip/Rtt', mokv.v1.RttRequest, mokv.v1.RttResponse),
  events: serverStream('/mokv.v1.Gossip/Events', mokv.v1.EventsRequest, mokv.v1.PoolEvent),
  join: method('/mokv.v1.Gossip/Join', mokv.v1.JoinRequest, mokv.v1.JoinResponse),
  forceLeave: method(
    '/mokv.v1.Gossip/ForceLeave',
    mokv.v1.ForceLeaveRequest,
    mokv.v1.ForceLeaveResponse,
  ),
  leave: method('/mokv.v1.Gossip/Leave', mokv.v1.LeaveRequest, mokv.v1.LeaveResponse),
  keys: method('/mokv.v1.Gossip/Keys', mokv.v1.KeysRequest, mokv.v1.KeysResponse),
  sendEvent: method(
    '/mokv.v1.Gossip/SendEvent',
    mokv.v1.SendEventRequest,
    mokv.v1.SendEventResponse,
  ),
  query: serverStream('/mokv.v1.Gossip/Query', mokv.v1.QueryRequest, mokv.v1.QueryAnswer),
};

/** grpc.health.v1.Health, the standard health protocol. */
export const healthService = {
  check: method(
    '/grpc.health.v1.Health/Check',
    grpc.health.v1.HealthCheckRequest,
    grpc.health.v1.HealthCheckResponse,
  ),
  watch: serverStream(
    '/grpc.health.v1.Health/Watch',
    grpc.health.v1.HealthCheckRequest,
    grpc.health.v1.HealthCheckResponse,
  ),
};

export function method<RequestShape, Request, ResponseShape, Response>(
  path: string,
  request: MessageType<RequestShape, Request>,
  response: MessageType<ResponseShape, Response>,
): Method<RequestShape, Request, ResponseShape, Response> {
  return {
    path,
    requestStream: false,
    responseStream: false,
    requestSerialize: (message) => encode(request, message),
    requestDeserialize: (bytes) => {
      try {
        return request.decode(StrictReader.over(bytes));
      } catch (error) {
        return new MokvError('INVALID_ARGUMENT', `malformed request: ${messageOf(error)}`);
      }
    },
    responseSerialize: (message) => encode(response, message),
    responseDeserialize: (bytes) => response.decode(StrictReader.over(bytes)),
  };
}

function streaming(sides: { requestStream?: true; responseStream?: true }): typeof method {
  return (path, request, response) => ({ ...method(path, request, response), ...sides });
}

/**
 * The last writer, until it is garbage collected. A new one reallocates its buffer twice for a large value, which
 * then takes several times as long to encode.
 */
let idleWriter: WeakRef<Writer> | undefined;

/** Fits the largest value. Steady calls keep the writer alive, with a buffer of twice its largest message. */
const reusedBytesMax = 2 * 1024 * 1024;

function encode<Shape>(type: MessageType<Shape, unknown>, message: Shape): Buffer {
  const known = idleWriter;
  const reused = known?.deref();
  const writer = reused?.reset() ?? protobuf.Writer.create();
  // A writer whose encoder throws is left in the middle of a message, and must not be reused.
  idleWriter = undefined;
  const bytes = type.encode(message, writer).finish();
  if (bytes.length <= reusedBytesMax) idleWriter = reused ? known : new WeakRef(writer);
  return bufferOf(bytes);
}

import {
  decodeClusterIdentity,
  encodeClusterIdentity,
} from '../../../shared/cluster/cluster-identity.ts';
import { invariant } from '../../../shared/invariant.ts';
import { type Codec, decode, encode } from '../../../shared/msgpack/codec.ts';
import { Writer } from '../../../shared/msgpack/writer.ts';
import { noBytes } from '../../raft/entry.ts';
import {
  decodeConfiguration,
  encodeConfiguration,
  findConfigurationError,
  type ServerId,
} from '../../raft/membership/configuration.ts';
import type {
  AppendEntries,
  InstallSnapshot,
  PreVote,
  RaftRequest,
  RequestVote,
} from '../../raft/messages.ts';
import { findEntriesProblem, fromEntryRecord, toEntryRecord } from './entry-codec.ts';
import { encodeErrorResponse, encodeFailedInstall } from './response-codec.ts';
import {
  appendEntriesRecord,
  installSnapshotRecord,
  invalidMessageError,
  names,
  preVoteRecord,
  protocolVersion,
  readIndexRecord,
  requestVoteRecord,
  rpcTypes,
  snapshotVersion,
  timeoutNowRecord,
} from './rpc-records.ts';

const limits = {
  /** The state machine must fit in memory, so a larger snapshot indicates a bug or an attack. */
  snapshotBytesMax: 64 * 1024 ** 3,
  /** The oldest protocol version that hashicorp/raft accepts (raft-wire §3). */
  protocolVersionMin: 2,
} as const;

/** The node that received a request, and the ID used to route the response. */
export interface Receiver {
  readonly rpcId: number;
  readonly id: ServerId;
  readonly address: string;
}

export type DecodedRequest =
  | {
      readonly type: 'accepted';
      readonly message: RaftRequest;
      /** Size of the snapshot data that follows the request. 0 except for InstallSnapshot. */
      readonly bodyBytes: number;
    }
  /** A well-formed request with an unsupported version. Read its body, then send `answer` as the response. */
  | {
      readonly type: 'refused';
      readonly reason: string;
      readonly answer: Buffer;
      readonly bodyBytes: number;
    };

/**
 * Encodes a request as hashicorp/raft 1.7 does: a type byte and a msgpack map. `bodyBytes` is the
 * size of the snapshot that follows an InstallSnapshot. Entries that could crash a Go peer are
 * never sent: they violate an invariant.
 */
export function encodeRequest(request: RaftRequest, bodyBytes = 0): Buffer {
  switch (request.type) {
    case 'appendEntries':
      return encodeAppendEntries(request);
    case 'requestVote':
      return encodeFrame(rpcTypes.requestVote, requestVoteRecord, {
        ...buildCandidateHeader(request),
        Candidate: request.fromAddress,
        LastLogIndex: request.lastLogIndex,
        LastLogTerm: request.lastLogTerm,
        LeadershipTransfer: request.leadershipTransfer,
        Term: request.term,
      });
    case 'preVote':
      return encodeFrame(rpcTypes.preVote, preVoteRecord, {
        ...buildCandidateHeader(request),
        LastLogIndex: request.lastLogIndex,
        LastLogTerm: request.lastLogTerm,
        Term: request.term,
        ToDirectory: request.toDirectory,
      });
    case 'installSnapshot':
      return encodeInstallSnapshot(request, bodyBytes);
    case 'timeoutNow':
      return encodeFrame(rpcTypes.timeoutNow, timeoutNowRecord, {
        ...buildHeader(request),
        Manual: request.isManual ?? false,
        Handovers: request.priorityHandovers ?? 0,
      });
    case 'readIndex':
      return encodeFrame(rpcTypes.readIndex, readIndexRecord, {
        ...buildHeader(request),
        DirectoryID: request.directoryId ?? '',
        MayVote: request.mayVote ?? false,
        Term: request.term,
      });
  }
}

/**
 * Decodes the request in `frame`. The result contains views of `frame`. TimeoutNow has no term on
 * the wire, so its term is 0. Throws if the request is invalid.
 */
export function decodeRequest(frame: Uint8Array, receiver: Receiver): DecodedRequest {
  switch (frame[0]) {
    case rpcTypes.appendEntries:
      return decodeAppendEntries(decode(appendEntriesRecord, frame, 1), receiver);
    case rpcTypes.requestVote: {
      const record = decode(requestVoteRecord, frame, 1);
      return checkVersion(record, {
        ...decodeEnvelope(record, record.Candidate, voterOf(record, receiver)),
        type: 'requestVote',
        term: termOf(record),
        lastLogIndex: record.LastLogIndex,
        lastLogTerm: record.LastLogTerm,
        leadershipTransfer: record.LeadershipTransfer,
      });
    }
    case rpcTypes.preVote: {
      const record = decode(preVoteRecord, frame, 1);
      return checkVersion(record, {
        ...decodeEnvelope(record, '', voterOf(record, receiver)),
        type: 'preVote',
        toDirectory: record.ToDirectory,
        term: termOf(record),
        lastLogIndex: record.LastLogIndex,
        lastLogTerm: record.LastLogTerm,
      });
    }
    case rpcTypes.installSnapshot:
      return decodeInstallSnapshot(decode(installSnapshotRecord, frame, 1), receiver);
    case rpcTypes.timeoutNow: {
      const record = decode(timeoutNowRecord, frame, 1);
      return checkVersion(record, {
        type: 'timeoutNow',
        rpcId: receiver.rpcId,
        from: record.ID,
        fromAddress: record.Addr,
        to: receiver.id,
        toAddress: receiver.address,
        term: 0,
        clusterId: record.ClusterID || undefined,
        isManual: record.Manual || undefined,
        priorityHandovers: record.Handovers || undefined,
      });
    }
    case rpcTypes.readIndex: {
      const record = decode(readIndexRecord, frame, 1);
      return checkVersion(record, {
        ...decodeEnvelope(record, '', receiver),
        type: 'readIndex',
        directoryId: record.DirectoryID || undefined,
        mayVote: record.MayVote || undefined,
        term: termOf(record),
      });
    }
    default:
      throw invalidMessageError(`a request of unknown type ${frame[0]}`);
  }
}

function encodeFrame<T>(type: number, record: Codec<T>, value: T): Buffer {
  const writer = new Writer();
  writer.byte(type);
  record.write(writer, value);
  return writer.finish();
}

type Header = Omit<typeof timeoutNowRecord.zero, 'Manual' | 'Handovers'>;

function buildHeader(request: RaftRequest): Header {
  return {
    Addr: request.fromAddress,
    ClusterID: request.clusterId ?? '',
    ID: request.from,
    ProtocolVersion: protocolVersion,
  };
}

/**
 * Builds the header of a vote request. `ToAddr` is the recipient's address in the candidate's configuration. It lets
 * the recipient detect that it is running at a different address, in which case it must not vote
 * (raft/membership/relocation.ts).
 */
function buildCandidateHeader(request: RequestVote | PreVote) {
  const ToAddr = request.clusterId === undefined ? '' : request.toAddress;
  return { ...buildHeader(request), ToAddr };
}

function encodeAppendEntries(request: AppendEntries): Buffer {
  const { entries, heartbeat, prevLogIndex, prevLogTerm, leaderCommit } = request;
  const problem = findEntriesProblem(entries, request);
  invariant(problem === undefined, `attempted to send ${problem}`);
  invariant(
    leaderCommit <= prevLogIndex + entries.length,
    "the commit index must not exceed the request's last entry, or Go mökv peers would commit stale entries",
  );
  invariant(
    !heartbeat || (entries.length === 0 && prevLogIndex + prevLogTerm + leaderCommit === 0),
    'a heartbeat must not carry entries or log positions',
  );
  return encodeFrame(rpcTypes.appendEntries, appendEntriesRecord, {
    ...buildHeader(request),
    Entries: heartbeat ? null : entries.map(toEntryRecord),
    Leader: request.fromAddress,
    LeaderCommitIndex: leaderCommit,
    PrevLogEntry: prevLogIndex,
    PrevLogTerm: prevLogTerm,
    Term: request.term,
    CommitBound: request.commitBound ?? 0,
    CommitIndex: request.committed?.index ?? 0,
    CommitTerm: request.committed?.term ?? 0,
    PaceMs: request.paceMs ?? 0,
    TimeoutMs: request.electionTimeoutMs ?? 0,
    Handovers: request.priorityHandovers ?? 0,
    ToDirectory: request.toDirectory,
  });
}

function encodeInstallSnapshot(request: InstallSnapshot, bodyBytes: number): Buffer {
  const { index, term, configuration, configurationIndex, cluster, removed, expelled } =
    request.snapshot;
  const fault = findConfigurationError(configuration);
  invariant(
    fault === undefined,
    `attempted to send a snapshot with an invalid configuration: ${fault}`,
  );
  const voters = configuration.servers.filter((server) => server.suffrage === 'voter');
  return encodeFrame(rpcTypes.installSnapshot, installSnapshotRecord, {
    ...buildHeader(request),
    Cluster: cluster === undefined ? noBytes : encodeClusterIdentity(cluster),
    Configuration: encodeConfiguration(configuration),
    ConfigurationIndex: configurationIndex,
    Former: removed === undefined ? noBytes : encode(names, removed),
    Expelled: expelled === undefined ? noBytes : encode(names, expelled),
    LastLogIndex: index,
    LastLogTerm: term,
    Leader: request.fromAddress,
    Peers: encode(
      names,
      voters.map((server) => server.address),
    ),
    Size: bodyBytes,
    SnapshotVersion: snapshotVersion,
    Term: request.term,
  });
}

function decodeAppendEntries(
  record: typeof appendEntriesRecord.zero,
  receiver: Receiver,
): DecodedRequest {
  const entries = (record.Entries ?? []).map(fromEntryRecord);
  const prevLogIndex = record.PrevLogEntry;
  const prevLogTerm = record.PrevLogTerm;
  const leaderCommit = record.LeaderCommitIndex;
  const message: AppendEntries = {
    ...decodeEnvelope(record, record.Leader, receiver),
    type: 'appendEntries',
    term: termOf(record),
    prevLogIndex,
    prevLogTerm,
    entries,
    leaderCommit,
    heartbeat: entries.length === 0 && prevLogIndex + prevLogTerm + leaderCommit === 0,
    commitBound: record.CommitBound || undefined,
    committed: record.CommitIndex
      ? { index: record.CommitIndex, term: record.CommitTerm }
      : undefined,
    paceMs: record.PaceMs || undefined,
    electionTimeoutMs: record.TimeoutMs || undefined,
    priorityHandovers: record.Handovers || undefined,
    toDirectory: record.ToDirectory,
  };
  const problem = findEntriesProblem(entries, message);
  if (problem !== undefined) throw invalidMessageError(problem);
  // hashicorp/raft does not check the version of heartbeats (raft-wire §1).
  if (message.heartbeat) return { type: 'accepted', message, bodyBytes: 0 };
  return checkVersion(record, message);
}

/**
 * Returns the recipient of a vote request. If the request specifies the address that the candidate has for this node
 * (`ToAddr`), that address replaces the local one, so that Raft can detect a mismatch.
 */
function voterOf({ ToAddr }: { readonly ToAddr: string }, receiver: Receiver): Receiver {
  return ToAddr === '' ? receiver : { ...receiver, address: ToAddr };
}

function decodeInstallSnapshot(
  record: typeof installSnapshotRecord.zero,
  receiver: Receiver,
): DecodedRequest {
  const bodyBytes = record.Size;
  if (bodyBytes < 0 || bodyBytes > limits.snapshotBytesMax) {
    throw invalidMessageError(`a snapshot with invalid size ${bodyBytes}`);
  }
  if (record.SnapshotVersion !== snapshotVersion) {
    const reason = `unsupported snapshot version ${record.SnapshotVersion}`;
    return { type: 'refused', reason, answer: encodeFailedInstall(record.Term, reason), bodyBytes };
  }
  const message: InstallSnapshot = {
    ...decodeEnvelope(record, record.Leader, receiver),
    type: 'installSnapshot',
    term: termOf(record),
    snapshot: {
      index: record.LastLogIndex,
      term: record.LastLogTerm,
      configuration: decodeConfiguration(record.Configuration),
      configurationIndex: record.ConfigurationIndex,
      ...(record.Cluster.length === 0 ? {} : { cluster: decodeClusterIdentity(record.Cluster) }),
      ...(record.Former.length === 0 ? {} : { removed: decode(names, record.Former) ?? [] }),
      ...(record.Expelled.length === 0 ? {} : { expelled: decode(names, record.Expelled) ?? [] }),
    },
  };
  const { index, term, configurationIndex } = message.snapshot;
  if (index === 0 || term === 0 || term > message.term || configurationIndex > index) {
    throw invalidMessageError(
      `a snapshot with invalid metadata (index ${index}, term ${term}, configuration index ${configurationIndex})`,
    );
  }
  return { ...checkVersion(record, message), bodyBytes };
}

function checkVersion(record: Header, message: RaftRequest): DecodedRequest {
  const version = record.ProtocolVersion;
  if (version >= limits.protocolVersionMin && version <= protocolVersion) {
    return { type: 'accepted', message, bodyBytes: 0 };
  }
  return {
    type: 'refused',
    reason: `protocol version ${version}`,
    answer: encodeErrorResponse('operation not supported with current protocol version'),
    bodyBytes: 0,
  };
}

/**
 * Extracts a request's sender and recipient. Peers older than hashicorp/raft 1.3.7 send no ID, and put their address in
 * the Leader or Candidate field (`oldAddress`) instead of the header (raft-wire §3).
 */
function decodeEnvelope(header: Header, oldAddress: string, receiver: Receiver) {
  const fromAddress = header.Addr === '' ? oldAddress : header.Addr;
  if (fromAddress === '') throw invalidMessageError('a request without a sender address');
  return {
    rpcId: receiver.rpcId,
    from: header.ID,
    fromAddress,
    to: receiver.id,
    toAddress: receiver.address,
    clusterId: header.ClusterID || undefined,
  };
}

function termOf(record: { readonly Term: number }): number {
  if (record.Term === 0) throw invalidMessageError('term 0');
  return record.Term;
}

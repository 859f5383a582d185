import { type Codec, decode, decodePrefix, encode, text } from '../../../shared/msgpack/codec.ts';
import { Writer } from '../../../shared/msgpack/writer.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { noBytes } from '../../raft/entry.ts';
import type { RaftRequest, RaftResponse } from '../../raft/messages.ts';
import {
  appendEntriesResponseRecord,
  installSnapshotResponseRecord,
  invalidMessageError,
  names,
  preVoteResponseRecord,
  protocolVersion,
  readIndexResponseRecord,
  requestVoteResponseRecord,
  timeoutNowResponseRecord,
} from './rpc-records.ts';

const limits = { errorTextMax: 200 } as const;

export type DecodedResponse =
  | { readonly type: 'answered'; readonly message: RaftResponse }
  /**
   * The peer responded with an error. The request has failed, but the connection can still be used.
   */
  | { readonly type: 'failed'; readonly reason: string };

/** Encodes a response as an empty error string followed by a map. Every field must be present (raft-wire §2). */
export function encodeResponse(response: RaftResponse): Buffer {
  switch (response.type) {
    case 'appendEntriesResponse':
      return encodeWithBody(appendEntriesResponseRecord, {
        ...buildHeader(response),
        LastLog: response.lastLogIndex,
        NoRetryBackoff: response.noRetryBackoff,
        Success: response.success,
        Term: response.term,
        WritingMs: response.writingMs ?? 0,
        LastWriteMs: response.lastWriteMs ?? 0,
        Unapplied: response.unapplied ?? 0,
        Receiving: response.isReceiving ?? false,
        Candidates: response.candidates ? encode(names, response.candidates) : noBytes,
        Drained: response.isDrained ?? false,
        Unfit: response.isUnfit ?? false,
        Priority: response.priority ?? 0,
      });
    case 'requestVoteResponse':
      return encodeWithBody(requestVoteResponseRecord, {
        ...buildHeader(response),
        Granted: response.granted,
        Peers: noBytes,
        Term: response.term,
      });
    case 'preVoteResponse':
      return encodeWithBody(preVoteResponseRecord, {
        ...buildHeader(response),
        Granted: response.granted,
        Term: response.term,
        Leader: response.leader?.id ?? '',
        ConfigurationIndex: response.leader?.configurationIndex ?? 0,
        GossipAddr: response.gossipAddress ?? '',
        ToDirectory: response.toDirectory,
      });
    case 'installSnapshotResponse':
      return encodeWithBody(installSnapshotResponseRecord, {
        ...buildHeader(response),
        Success: response.success,
        Term: response.term,
      });
    case 'timeoutNowResponse':
      return encodeWithBody(timeoutNowResponseRecord, buildHeader(response));
    case 'readIndexResponse':
      return encodeWithBody(readIndexResponseRecord, {
        ...buildHeader(response),
        Index: response.index,
        Term: response.term,
        Time: response.timeMs ?? 0,
      });
  }
}

/** Encodes an error with no body, matching hashicorp/raft's response to an unsupported version. */
export function encodeErrorResponse(reason: string): Buffer {
  const writer = new Writer();
  writer.text(errorText(reason));
  writer.nil();
  return writer.finish();
}

/** Encodes the response to an InstallSnapshot whose snapshot could not be stored. */
export function encodeFailedInstall(term: number, reason: string): Buffer {
  const body = { ...installSnapshotResponseRecord.zero, Term: term };
  return encodeWithBody(installSnapshotResponseRecord, body, errorText(reason));
}

/** Decodes the response to `request`. Throws if the response is invalid. */
export function decodeResponse(frame: Uint8Array, request: RaftRequest): DecodedResponse {
  const { value: reason, end } = decodePrefix(text, frame);
  const message = decodeBody(frame, end, request);
  return reason === '' ? { type: 'answered', message } : { type: 'failed', reason };
}

function decodeBody(frame: Uint8Array, start: number, request: RaftRequest): RaftResponse {
  switch (request.type) {
    case 'appendEntries': {
      const record = decode(appendEntriesResponseRecord, frame, start);
      return {
        ...decodeEnvelope(record, request),
        type: 'appendEntriesResponse',
        lastLogIndex: record.LastLog,
        success: record.Success,
        noRetryBackoff: record.NoRetryBackoff,
        writingMs: record.WritingMs || undefined,
        lastWriteMs: record.LastWriteMs || undefined,
        unapplied: record.Unapplied || undefined,
        isReceiving: record.Receiving || undefined,
        candidates: decodeNames(record.Candidates),
        isDrained: record.Drained || undefined,
        isUnfit: record.Unfit || undefined,
        priority: record.Priority || undefined,
      };
    }
    case 'requestVote': {
      const record = decode(requestVoteResponseRecord, frame, start);
      const granted = record.Granted;
      return { ...decodeEnvelope(record, request), type: 'requestVoteResponse', granted };
    }
    case 'preVote': {
      const record = decode(preVoteResponseRecord, frame, start);
      const { Granted: granted, Leader: id, ConfigurationIndex: configurationIndex } = record;
      return {
        ...decodeEnvelope(record, request),
        type: 'preVoteResponse',
        granted,
        leader: id === '' ? undefined : { id, configurationIndex },
        gossipAddress: record.GossipAddr || undefined,
        toDirectory: record.ToDirectory,
      };
    }
    case 'installSnapshot': {
      const record = decode(installSnapshotResponseRecord, frame, start);
      const success = record.Success;
      return { ...decodeEnvelope(record, request), type: 'installSnapshotResponse', success };
    }
    case 'timeoutNow': {
      const record = decode(timeoutNowResponseRecord, frame, start);
      return { ...decodeEnvelope(record, request), type: 'timeoutNowResponse' };
    }
    case 'readIndex': {
      const record = decode(readIndexResponseRecord, frame, start);
      const index = record.Index;
      return {
        ...decodeEnvelope(record, request),
        type: 'readIndexResponse',
        index,
        timeMs: record.Time || undefined,
      };
    }
  }
}

function encodeWithBody<T>(record: Codec<T>, value: T, error = ''): Buffer {
  const writer = new Writer();
  writer.text(error);
  record.write(writer, value);
  return writer.finish();
}

/** A TimeoutNow response consists of only the common header fields. */
type Header = typeof timeoutNowResponseRecord.zero;

function buildHeader(response: RaftResponse): Header {
  return {
    Addr: response.fromAddress,
    Blank: response.isBlank ?? false,
    ClusterID: response.clusterId ?? '',
    ClusterVersion: response.clusterVersion ?? 0,
    DirectoryID: response.directoryId ?? '',
    Dismissal: response.isRemovalNotice ?? false,
    HoldsVersion: response.holdsVersion ?? false,
    ID: response.from,
    ProtocolVersion: protocolVersion,
    TimeoutMs: response.electionTimeoutMs ?? 0,
  };
}

/**
 * Decodes the fields common to all responses. hashicorp/raft sometimes omits the responder's ID, so the request's
 * recipient is used instead. Throws if the response has a different ID, because one node's acknowledgments would be
 * credited to another.
 */
function decodeEnvelope(header: Header & { readonly Term?: number }, request: RaftRequest) {
  if (header.ID !== '' && header.ID !== request.to) {
    throw invalidMessageError(
      `a response with ID ${quoted(header.ID)} from the address of ${request.to}`,
    );
  }
  return {
    rpcId: request.rpcId,
    term: header.Term ?? 0,
    from: request.to,
    fromAddress: request.toAddress,
    to: request.from,
    toAddress: request.fromAddress,
    clusterId: header.ClusterID || undefined,
    clusterVersion: header.ClusterVersion || undefined,
    holdsVersion: header.HoldsVersion || undefined,
    directoryId: header.DirectoryID || undefined,
    isBlank: header.Blank || undefined,
    isRemovalNotice: header.Dismissal || undefined,
    electionTimeoutMs: header.TimeoutMs || undefined,
  };
}

/** Replaces "%" because hashicorp/raft up to 1.7.3 uses error messages as format strings (raft-wire §8.8). */
function errorText(reason: string): string {
  return reason.replaceAll('%', ' percent').slice(0, limits.errorTextMax);
}

function decodeNames(bytes: Uint8Array): readonly string[] | undefined {
  return bytes.length === 0 ? undefined : (decode(names, bytes) ?? undefined);
}

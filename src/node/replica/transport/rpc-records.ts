import { MokvError } from '../../../shared/errors.ts';
import {
  bool,
  bytes,
  type Codec,
  int,
  list,
  omitEmpty,
  struct,
  text,
  uint,
} from '../../../shared/msgpack/codec.ts';
import { malformed } from '../../../shared/msgpack/layout.ts';
import { noBytes } from '../../raft/entry.ts';
import type { DirectoryRecord } from '../../raft/messages.ts';

/**
 * The msgpack message schemas of hashicorp/raft 1.7 (raft-wire §2, §3). Keys are Go's field names, sorted bytewise.
 * Each message embeds RPCHeader (Addr, ID, ProtocolVersion). Go's fields are always present.
 */
/**
 * The first byte of each request. 0x40 exists only in mokv. Go peers close the connection when they
 * receive it.
 */
export const rpcTypes = {
  appendEntries: 0,
  requestVote: 1,
  installSnapshot: 2,
  timeoutNow: 3,
  preVote: 4,
  readIndex: 0x40,
} as const;

export const protocolVersion = 3;

export const snapshotVersion = 1;

const limits = {
  /** The largest MaxAppendEntries that hashicorp/raft allows. */
  entriesMax: 1024,
  nameBytesMax: 1024,
} as const;

/** An ID or address. Go encodes an empty value as nil. */
const name: Codec<string> = {
  zero: '',
  write: (writer, value) => (value === '' ? writer.nil() : writer.text(value)),
  read(reader) {
    const value = text.read(reader);
    if (value.length > limits.nameBytesMax) throw malformed('a name that is too long');
    return value;
  },
};

/** A Go []byte, where nil and empty are equivalent. */
const blob: Codec<Uint8Array> = {
  zero: noBytes,
  write: (writer, value) => (value.length === 0 ? writer.nil() : writer.bytes(value)),
  read: (reader) => bytes.read(reader) ?? noBytes,
};

/**
 * mokv's extension to every request, encoded after Go's fields: the sender's cluster ID, if any. Other implementations
 * and versions ignore unknown fields.
 */
const requestExtensions = { ClusterID: omitEmpty(name) } as const;

/**
 * Extension fields for vote requests. ToAddr is the voter's address in the candidate's configuration, omitted if there
 * is no cluster ID.
 */
const candidateExtensions = { ...requestExtensions, ToAddr: omitEmpty(name) } as const;

/** Encodes `toDirectory` as a nested map, which is omitted if undefined. */
const directoryFields = struct({ id: name, directoryId: name, address: name, commitIndex: uint });
const directoryRecord: Codec<DirectoryRecord | undefined> = {
  zero: undefined,
  write: (writer, value) => directoryFields.write(writer, value ?? directoryFields.zero),
  read(reader) {
    const value = directoryFields.read(reader);
    return value.directoryId === '' ? undefined : value;
  },
  isOmitted: (value) => value === undefined,
};

/** Extension fields for every response. ClusterVersion is the highest version that the sender supports. */
const responseExtensions = {
  ClusterVersion: omitEmpty(uint),
  ClusterID: omitEmpty(name),
  Dismissal: omitEmpty(bool),
  TimeoutMs: omitEmpty(uint),
  DirectoryID: omitEmpty(name),
  Blank: omitEmpty(bool),
  HoldsVersion: omitEmpty(bool),
} as const;

export const entryRecord = struct({
  AppendedAt: blob,
  Data: blob,
  Extensions: blob,
  Index: uint,
  Term: uint,
  Type: uint,
});

export const appendEntriesRecord = struct({
  Addr: name,
  Entries: list(entryRecord, limits.entriesMax),
  ID: name,
  Leader: name,
  LeaderCommitIndex: uint,
  PrevLogEntry: uint,
  PrevLogTerm: uint,
  ProtocolVersion: int,
  Term: uint,
  ...requestExtensions,
  /**
   * The following mokv extension fields are sent only in heartbeats. A follower uses them to determine whether it is up
   * to date.
   */
  CommitBound: omitEmpty(uint),
  CommitIndex: omitEmpty(uint),
  CommitTerm: omitEmpty(uint),
  PaceMs: omitEmpty(uint),
  TimeoutMs: omitEmpty(uint),
  Handovers: omitEmpty(uint),
  ToDirectory: directoryRecord,
});

export const appendEntriesResponseRecord = struct({
  Addr: name,
  ID: name,
  LastLog: uint,
  NoRetryBackoff: bool,
  ProtocolVersion: int,
  Success: bool,
  Term: uint,
  ...responseExtensions,
  /**
   * The following mokv extension fields are sent only in heartbeat responses. The leader uses them to determine why a
   * follower lags.
   */
  WritingMs: omitEmpty(uint),
  LastWriteMs: omitEmpty(uint),
  Unapplied: omitEmpty(uint),
  Receiving: omitEmpty(bool),
  /** The IDs of the voters that recently requested a pre-vote from the sender, encoded with the `names` codec. */
  Candidates: omitEmpty(blob),
  /** How fit the sender is to lead (raft/ranking.ts). */
  Drained: omitEmpty(bool),
  Unfit: omitEmpty(bool),
  Priority: omitEmpty(uint),
});

export const requestVoteRecord = struct({
  Addr: name,
  Candidate: name,
  ID: name,
  LastLogIndex: uint,
  LastLogTerm: uint,
  LeadershipTransfer: bool,
  ProtocolVersion: int,
  Term: uint,
  ...candidateExtensions,
});

export const requestVoteResponseRecord = struct({
  Addr: name,
  Granted: bool,
  ID: name,
  Peers: blob,
  ProtocolVersion: int,
  Term: uint,
  ...responseExtensions,
});

export const preVoteRecord = struct({
  Addr: name,
  ID: name,
  LastLogIndex: uint,
  LastLogTerm: uint,
  ProtocolVersion: int,
  Term: uint,
  ...candidateExtensions,
  ToDirectory: directoryRecord,
});

export const preVoteResponseRecord = struct({
  Addr: name,
  Granted: bool,
  ID: name,
  ProtocolVersion: int,
  Term: uint,
  ...responseExtensions,
  /**
   * The member that the sender follows or would vote for, and the index of the sender's
   * configuration.
   */
  Leader: omitEmpty(name),
  ConfigurationIndex: omitEmpty(uint),
  GossipAddr: omitEmpty(name),
  ToDirectory: directoryRecord,
});

export const installSnapshotRecord = struct({
  Addr: name,
  Configuration: blob,
  ConfigurationIndex: uint,
  ID: name,
  LastLogIndex: uint,
  LastLogTerm: uint,
  Leader: name,
  Peers: blob,
  ProtocolVersion: int,
  Size: int,
  SnapshotVersion: int,
  Term: uint,
  ...requestExtensions,
  /** The identity of the cluster, encoded as in the log. */
  Cluster: omitEmpty(blob),
  /** The members that were removed before this snapshot. */
  Former: omitEmpty(blob),
  Expelled: omitEmpty(blob),
});

export const installSnapshotResponseRecord = struct({
  Addr: name,
  ID: name,
  ProtocolVersion: int,
  Success: bool,
  Term: uint,
  ...responseExtensions,
});

export const timeoutNowRecord = struct({
  Addr: name,
  ID: name,
  ProtocolVersion: int,
  ...requestExtensions,
  Manual: omitEmpty(bool),
  Handovers: omitEmpty(uint),
});

export const timeoutNowResponseRecord = struct({
  Addr: name,
  ID: name,
  ProtocolVersion: int,
  ...responseExtensions,
});

export const readIndexRecord = struct({
  Addr: name,
  ID: name,
  ProtocolVersion: int,
  Term: uint,
  ...requestExtensions,
  MayVote: omitEmpty(bool),
  DirectoryID: omitEmpty(name),
});

export const readIndexResponseRecord = struct({
  Addr: name,
  ID: name,
  Index: uint,
  ProtocolVersion: int,
  Term: uint,
  ...responseExtensions,
  Time: omitEmpty(uint),
});

/** An array of strings, such as the addresses in the Peers field (read by peers that predate snapshot version 1). */
export const names = list(text, limits.entriesMax);

/**
 * Returns the error for an invalid message. The connection is closed without a response (raft-wire
 * §1).
 */
export function invalidMessageError(what: string): MokvError {
  return new MokvError('INVALID_ARGUMENT', `Raft peer sent ${what}`);
}

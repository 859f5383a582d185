/**
 * Decoded memberlist messages (serf-wire §3). Serf messages are carried inside `user` messages (serf-wire §6.1). Byte
 * fields are read-only views into the received bytes. An empty field also represents nil, and the codec encodes it as
 * nil wherever Go does.
 */
export type MemberlistMessage =
  Ping | IndirectPing | AckResp | NackResp | Suspect | Dead | Alive | User;

/** An IP address in its raw form, 4 or 16 bytes, exactly as the node itself announced it. */
export interface Endpoint {
  readonly address: Uint8Array;
  readonly port: number;
}

export interface Ping {
  readonly type: 'ping';
  /** The sequence number (uint32) that matches an ack to this ping. */
  readonly seqNo: number;
  /** The target node's name. If empty, any node responds. */
  readonly node: string;
  /** Where to send the ack, if specified. */
  readonly source: PingSource | undefined;
}

export interface PingSource extends Endpoint {
  readonly node: string;
}

export interface IndirectPing {
  readonly type: 'indirectPing';
  readonly seqNo: number;
  readonly target: Endpoint;
  readonly node: string;
  /** Whether the sender wants a nack if the target does not respond in time. */
  readonly nack: boolean;
  readonly source: PingSource | undefined;
}

export interface AckResp {
  readonly type: 'ackResp';
  readonly seqNo: number;
  /** An encoded coordinate (serf-wire §6.8), or empty. */
  readonly payload: Uint8Array;
}

export interface NackResp {
  readonly type: 'nackResp';
  readonly seqNo: number;
}

export interface Suspect {
  readonly type: 'suspect';
  /** The suspected node's incarnation number (uint32). */
  readonly incarnation: number;
  readonly node: string;
  readonly from: string;
}

export interface Dead {
  readonly type: 'dead';
  readonly incarnation: number;
  readonly node: string;
  /** The node that reported the failure. Equals `node` if that node left voluntarily. */
  readonly from: string;
}

export interface Alive extends Endpoint {
  readonly type: 'alive';
  readonly incarnation: number;
  readonly node: string;
  readonly meta: Uint8Array;
  /** The minimum, maximum and current protocol versions of memberlist, followed by those of Serf. */
  readonly vsn: Uint8Array;
}

export interface User {
  readonly type: 'user';
  /** An encoded Serf message. */
  readonly payload: Uint8Array;
}

/** One direction of a push/pull exchange (serf-wire §3.2). */
export interface PushPull {
  readonly type: 'pushPull';
  readonly isJoin: boolean;
  readonly nodes: readonly PushPullNode[];
  /** Undefined when the other node has no Serf layer. */
  readonly userState: UserState | undefined;
}

export interface PushPullNode extends Endpoint {
  readonly name: string;
  readonly meta: Uint8Array;
  readonly incarnation: number;
  readonly state: PushPullNodeState;
  readonly vsn: Uint8Array;
}

export type PushPullNodeState = 'alive' | 'suspect' | 'dead' | 'left';

/**
 * A Lamport timestamp. It is a uint64 on the wire, which the codec clamps to `Number.MAX_SAFE_INTEGER`. A clock that is
 * incremented normally never reaches that limit.
 */
export type LTime = number;

/** The payload of a `user` message. Conflict and key messages appear only inside query and response payloads. */
export type SerfMessage =
  | LeaveIntent
  | JoinIntent
  | UserState
  | UserEvent
  | Query
  | QueryResponse
  | ConflictResponse
  | KeyRequest
  | KeyResponse
  | Relay;

export interface LeaveIntent {
  readonly type: 'leaveIntent';
  readonly ltime: LTime;
  readonly node: string;
  readonly prune: boolean;
}

export interface JoinIntent {
  readonly type: 'joinIntent';
  readonly ltime: LTime;
  readonly node: string;
}

/** The part of a push/pull that belongs to Serf. */
export interface UserState {
  readonly type: 'userState';
  readonly ltime: LTime;
  readonly statusLTimes: ReadonlyMap<string, LTime>;
  readonly leftMembers: readonly string[];
  readonly eventLTime: LTime;
  /**
   * Recent user events, grouped by Lamport time. Serf agents also send the empty slots of their event buffer, which are
   * omitted here.
   */
  readonly events: readonly RecentEvents[];
  readonly queryLTime: LTime;
}

export interface RecentEvents {
  readonly ltime: LTime;
  readonly events: readonly { readonly name: string; readonly payload: Uint8Array }[];
}

export interface UserEvent {
  readonly type: 'userEvent';
  readonly ltime: LTime;
  readonly name: string;
  readonly payload: Uint8Array;
  readonly coalesce: boolean;
}

export interface Query extends Endpoint {
  readonly type: 'query';
  readonly ltime: LTime;
  /** The query ID (uint32). */
  readonly id: number;
  readonly sourceNode: string;
  readonly filters: readonly QueryFilter[];
  /** Whether each member should acknowledge the query. */
  readonly wantsAck: boolean;
  /** If true, members do not rebroadcast the query. */
  readonly noBroadcast: boolean;
  readonly relayFactor: number;
  readonly timeoutMs: number;
  readonly name: string;
  readonly payload: Uint8Array;
}

export type QueryFilter =
  | { readonly type: 'nodes'; readonly names: readonly string[] }
  /** `expression` is an unanchored RE2 pattern matched against the tag value. */
  | { readonly type: 'tag'; readonly tag: string; readonly expression: string }
  /** A filter that is malformed or from a newer version. Matches no node. */
  | { readonly type: 'unknown'; readonly bytes: Uint8Array };

export interface QueryResponse {
  readonly type: 'queryResponse';
  readonly ltime: LTime;
  readonly id: number;
  readonly from: string;
  /** Whether this is only an acknowledgment of the query. */
  readonly isAck: boolean;
  readonly payload: Uint8Array;
}

/** The responder's record of the member with the contested name, if any. */
export interface ConflictResponse {
  readonly type: 'conflictResponse';
  readonly member: ConflictMember | undefined;
}

export interface ConflictMember extends Endpoint {
  readonly name: string;
  readonly tags: ReadonlyMap<string, string>;
  /** Serf's member status code: 1 = alive, 2 = leaving, 3 = left, 4 = failed. */
  readonly status: number;
  readonly vsn: Uint8Array;
}

export interface KeyRequest {
  readonly type: 'keyRequest';
  readonly key: Uint8Array;
}

export interface KeyResponse {
  readonly type: 'keyResponse';
  /** Whether the key operation succeeded on the responding node. */
  readonly result: boolean;
  readonly message: string;
  /** The installed keys, base64-encoded. */
  readonly keys: readonly string[];
  readonly primaryKey: string;
}

/** Asks the receiver to forward the enclosed message to the destination as a `user` message. */
export interface Relay {
  readonly type: 'relay';
  readonly destination: Endpoint;
  readonly destinationName: string;
  /** A complete encoded Serf message. */
  readonly message: Uint8Array;
}

/** A Vivaldi network coordinate in seconds (serf-wire §6.8). */
export interface Coordinate {
  readonly vec: readonly number[];
  readonly error: number;
  readonly adjustment: number;
  readonly height: number;
}

/**
 * The protocol for controlling a Go or mokv Raft node: newline-delimited JSON requests on stdin, and responses with
 * matching IDs on stdout. Values are base64.
 */
export interface ControlRequest {
  readonly id: number;
  readonly command: ControlCommand;
  readonly key?: string;
  readonly value?: string;
  readonly server?: string;
  readonly address?: string;
}

export type ControlCommand =
  | 'set'
  | 'delete'
  /** Commits the value as a log entry. */
  | 'append'
  /** Returns Contents, or fails if the state machine has received an unknown command. */
  | 'dump'
  /** Returns NodeState. */
  | 'state'
  | 'add-voter'
  | 'add-nonvoter'
  | 'demote'
  | 'remove'
  | 'transfer';

/** The state machine's keys, with base64 values. */
export type Contents = Readonly<Record<string, string>>;

export interface NodeState {
  readonly role: 'leader' | 'follower' | 'candidate' | 'shutdown';
  readonly term: number;
  /** The leader's ID, or empty if unknown. */
  readonly leader: string;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly lastIndex: number;
  readonly snapshotIndex: number;
  /** The responsive peers for which a mokv leader retains log entries. */
  readonly responsive?: readonly string[];
  readonly servers: readonly ServerState[];
}

export interface ServerState {
  readonly id: string;
  readonly address: string;
  readonly suffrage: 'voter' | 'nonvoter';
}

/**
 * The protocol for controlling a mokv gossip member: newline-delimited JSON requests on stdin, and responses with
 * matching IDs on stdout. Payloads are text, and keys are base64.
 */
export type ControlRequest = { readonly id: number } & ControlCommand;

export type ControlCommand =
  /** Returns MemberState[]. */
  | { readonly command: 'members' }
  /** Returns every `RecordedEvent` since startup. */
  | { readonly command: 'happenings' }
  | { readonly command: 'set-tags'; readonly tags: Tags }
  | { readonly command: 'user-event'; readonly name: string; readonly payload: string }
  /** Returns QueryResult once the query has finished. */
  | { readonly command: 'query'; readonly name: string; readonly payload: string }
  /** Returns `KeyResponses`. */
  | { readonly command: 'keys'; readonly operation: KeyOperation; readonly key: string }
  | { readonly command: 'force-leave'; readonly name: string; readonly prune: boolean }
  /** Returns once the member has left. The process keeps running but is no longer usable. */
  | { readonly command: 'leave' };

export type Tags = Readonly<Record<string, string>>;

export type KeyOperation = 'install' | 'use' | 'remove' | 'list';

export interface MemberState {
  readonly name: string;
  readonly address: string;
  readonly status: string;
  readonly tags: Tags;
}

/** A gossip event recorded for test assertions. */
export type RecordedEvent =
  | { readonly type: 'userEvent'; readonly name: string; readonly payload: string }
  | { readonly type: 'joinFailed'; readonly reason: string }
  | { readonly type: 'nameLost' };

export interface QueryResult {
  readonly acks: readonly string[];
  readonly responses: Tags;
}

/** Keyed by member name. */
export type KeyResponses = Readonly<
  Record<string, { readonly result: boolean; readonly keys: readonly string[] }>
>;

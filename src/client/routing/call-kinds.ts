import type { MokvError } from '../../shared/errors.ts';
import type { FailedCall } from '../connection/call-status.ts';
import type { ReadOptions } from '../kv-api.ts';
import {
  toChangeError,
  toImportError,
  toReadError,
  toSubjectError,
  toWriteError,
} from './call-errors.ts';

/** Which server a call tries first. */
export type PreferredServer =
  | 'leader'
  /** A healthy follower, to offload the leader. */
  | 'follower'
  /** The server with the lowest round-trip time. */
  | 'nearest'
  /** The server that responded most recently. */
  | 'any';

export interface CallKind {
  readonly prefers: PreferredServer;
  /** When to retry a call with an unknown outcome: always, only if it has a request ID, or never. */
  readonly repeat: 'always' | 'by id' | 'never';
  /**
   * Set for watches, which try each server only once per call. Further retries are coordinated across all watches in
   * keys/watch-reconnect.ts.
   */
  readonly isWatch?: true;
  /**
   * Whether the caller can resume this stream on another server, which allows aborting the stream if its server hangs.
   */
  readonly isResumable?: true;
  /** Whether the stream's timeout excludes the time that its consumer takes. */
  readonly isListing?: true;
  /** Whether the call fails once every server has been tried and none has a leader, instead of waiting for one. */
  readonly skipsElections?: true;
  /** Set for lease renewals, which never wait behind other calls. */
  readonly isLease?: true;
  /** Converts the failure of a call that may have been sent. */
  errorOf(error: FailedCall): MokvError;
}

export const callKinds = {
  /** Key reads. */
  read: { prefers: 'follower', repeat: 'always', errorOf: toReadError },
  staleRead: { prefers: 'nearest', repeat: 'always', errorOf: toReadError },
  watch: { prefers: 'follower', repeat: 'always', isWatch: true, errorOf: toReadError },
  /** Key writes. */
  write: { prefers: 'leader', repeat: 'by id', errorOf: toWriteError },
  /** Import requests have no request ID, so they fail over only if nothing was applied. */
  import: { prefers: 'leader', repeat: 'never', errorOf: toImportError },
  /** Other reads, such as node status. */
  query: { prefers: 'any', repeat: 'always', errorOf: toReadError },
  /** A query for any node that has a leader. */
  ledQuery: { prefers: 'any', repeat: 'always', skipsElections: true, errorOf: toReadError },
  leaderQuery: { prefers: 'leader', repeat: 'always', errorOf: toReadError },
  renewal: { prefers: 'leader', repeat: 'always', isLease: true, errorOf: toReadError },
  /** Changes to a node or the cluster. */
  change: { prefers: 'any', repeat: 'never', errorOf: toChangeError },
  leaderChange: { prefers: 'leader', repeat: 'never', errorOf: toChangeError },
  subjectChange: { prefers: 'leader', repeat: 'never', errorOf: toSubjectError },
} as const satisfies Record<string, CallKind>;

export function readKind({ consistency }: Pick<ReadOptions, 'consistency'>): CallKind {
  return consistency === 'stale' ? callKinds.staleRead : callKinds.read;
}

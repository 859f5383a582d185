import type { MokvError } from '../../shared/errors.ts';
import type { FailedCall } from '../connection/call-status.ts';
import type { ReadOptions } from '../kv-api.ts';
import {
  changeErrorOf,
  importErrorOf,
  readErrorOf,
  subjectErrorOf,
  writeErrorOf,
} from './call-errors.ts';

/** Which server a call tries first. */
export type PreferredServer =
  | 'leader'
  /** One of the healthy followers, to spare the leader. */
  | 'follower'
  /** The one with the shortest round trip. */
  | 'nearest'
  /** The one that answered last. */
  | 'any';

export interface CallKind {
  readonly prefers: PreferredServer;
  /** Whether a call whose outcome is unknown is sent again: always, when it carries a request id, or never. */
  readonly repeat: 'always' | 'by id' | 'never';
  /** A watch tries each server once. When it tries again is decided for all watches together (keys/watch-search.ts). */
  readonly isWatch?: true;
  /** The caller resumes this stream at another server, so it may be taken from a silent one after it has begun. */
  readonly isResumable?: true;
  /** The error of a call that may have been sent. */
  errorOf(error: FailedCall): MokvError;
}

export const callKinds = {
  /** Reads of keys. */
  read: { prefers: 'follower', repeat: 'always', errorOf: readErrorOf },
  staleRead: { prefers: 'nearest', repeat: 'always', errorOf: readErrorOf },
  watch: { prefers: 'follower', repeat: 'always', isWatch: true, errorOf: readErrorOf },
  /** Writes of keys. */
  write: { prefers: 'leader', repeat: 'by id', errorOf: writeErrorOf },
  /** A part has no request id. It goes to another server only when nothing of it was applied. */
  import: { prefers: 'leader', repeat: 'never', errorOf: importErrorOf },
  /** Reads of anything else, for instance of the state of a node. */
  query: { prefers: 'any', repeat: 'always', errorOf: readErrorOf },
  leaderQuery: { prefers: 'leader', repeat: 'always', errorOf: readErrorOf },
  /** Changes of a node or of the cluster. */
  change: { prefers: 'any', repeat: 'never', errorOf: changeErrorOf },
  leaderChange: { prefers: 'leader', repeat: 'never', errorOf: changeErrorOf },
  subjectChange: { prefers: 'leader', repeat: 'never', errorOf: subjectErrorOf },
} as const satisfies Record<string, CallKind>;

export function readKind({ consistency }: Pick<ReadOptions, 'consistency'>): CallKind {
  return consistency === 'stale' ? callKinds.staleRead : callKinds.read;
}

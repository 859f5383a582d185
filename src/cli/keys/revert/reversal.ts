import { describeKeyRange } from '../../../client/keys/key-range.ts';
import type { KeyRange } from '../../../client/kv-api.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { commandAtRoot, type FolderContext, keyToPaste } from '../key-to-paste.ts';
import type { RevertStep } from './revert-plan.ts';
import type { Revision } from './revision-log.ts';

/** The keys selected by the user: one key, a prefix or all keys. A revert never writes outside its scope. */
export interface Scope extends FolderContext {
  readonly key?: string;
  readonly range: KeyRange;
}

export interface Warning {
  readonly message: string;
  readonly hint?: string | undefined;
}

/** The state to revert to. */
export interface Destination {
  readonly revision: number;
  /**
   * Timestamp of the revision, or of a neighboring revision (see `relation`). Undefined for changes written by
   * 0.2 and earlier.
   */
  readonly timeMs: number | undefined;
  readonly relation: 'at' | 'before' | 'after';
}

/** Describes a revert: each key's current and target state, as read from the change history. */
export interface Reversal {
  readonly steps: readonly RevertStep[];
  readonly destination: Destination;
  /** Description for messages, e.g. "undo revision 12". */
  readonly description: string;
  /** Flags that repeat this exact revert, such as `--undo 12`. */
  readonly flags: string;
  /** The undone revisions, oldest first; none with --to. */
  readonly undone: readonly Revision[];
  readonly warnings: readonly Warning[];
}

export function isInScope({ key, range }: Scope, other: string): boolean {
  return key === undefined ? other.startsWith(range.prefix ?? '') : other === key;
}

export function describeScope({ key, range }: Scope): string {
  return key === undefined ? `a key ${describeKeyRange(range)}` : quoted(key);
}

/** Builds a suggested command line for a hint. */
export function suggestCommand(command: 'revert' | 'history', scope: Scope, flags = ''): string {
  const {
    key,
    range: { prefix },
  } = scope;
  const keys = key
    ? keyToPaste(scope, key, 'KEY')
    : prefix && `--prefix ${keyToPaste(scope, prefix, 'PREFIX')}`;
  const line = ['mokv', command, keys, flags].filter(Boolean).join(' ');
  return keys ? line : commandAtRoot(scope, line);
}

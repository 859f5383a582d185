import { describeKeyRange } from '../../client/keys/key-range.ts';
import type { KeyRange } from '../../client/kv-api.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { Cluster } from '../context.ts';
import type { RevertStep } from './plan-reversal.ts';
import type { Revision } from './revision-log.ts';

/** The keys selected by the user: one key, a prefix or all keys. A revert never writes outside its scope. */
export interface Scope {
  readonly key?: string;
  readonly range: KeyRange;
}

/** The revision to undo, the last change by default. */
export interface UndoTarget {
  readonly undo?: number | undefined;
  /** Whether to also undo the other revisions written by the same command. */
  readonly whole?: boolean | undefined;
}

export type RevertTarget = UndoTarget & { readonly to?: number };

export interface RevertContext extends Cluster {
  /** Tells the user how to run another revert or to show the history, for use in hints. */
  suggest(action: 'revert' | 'history', scope: Scope, target?: RevertTarget): string;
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
  /** The target that repeats this exact revert. */
  readonly target: RevertTarget;
  /** The undone revisions, oldest first; none for a rewind. */
  readonly undone: readonly Revision[];
  readonly warnings: readonly Warning[];
}

export function isInScope({ key, range }: Scope, other: string): boolean {
  return key === undefined ? other.startsWith(range.prefix ?? '') : other === key;
}

export function describeScope({ key, range }: Scope): string {
  return key === undefined ? `a key ${describeKeyRange(range)}` : quoted(key);
}

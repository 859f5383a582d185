import type { KeyRange } from '../../../client/kv-api.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { rangeText } from '../../arguments/key-argument.ts';
import { keyToPaste, lineAtRoot, type Place } from '../key-to-paste.ts';
import type { StepBack } from './revert-plan.ts';
import type { Revision } from './revision-log.ts';

/** The keys that the user named: one key, a prefix or all keys. A revert writes no others. */
export interface Scope extends Place {
  readonly key?: string;
  readonly range: KeyRange;
}

export interface Warning {
  readonly message: string;
  readonly hint?: string | undefined;
}

/** The state that the keys return to. */
export interface Destination {
  readonly revision: number;
  /** When that revision was written, or else a neighboring one. Changes by older versions have no time. */
  readonly timeMs: number | undefined;
  readonly relation: 'at' | 'before' | 'after';
}

/** What a revert has learned from the history. */
export interface Reversal {
  readonly steps: readonly StepBack[];
  readonly destination: Destination;
  /** For example "undo revision 12". */
  readonly what: string;
  /** The flags that select the same reversal later, such as `--undo 12`. */
  readonly flags: string;
  /** The undone revisions, oldest first; none with --to. */
  readonly undone: readonly Revision[];
  readonly warnings: readonly Warning[];
}

export function includes({ key, range }: Scope, other: string): boolean {
  return key === undefined ? other.startsWith(range.prefix ?? '') : other === key;
}

export function subjectOf({ key, range }: Scope): string {
  return key === undefined ? `a key ${rangeText(range)}` : quoted(key);
}

/** A command line for a hint. */
export function commandFor(command: 'revert' | 'history', scope: Scope, flags = ''): string {
  const {
    key,
    range: { prefix },
  } = scope;
  const keys = key
    ? keyToPaste(scope, key, 'KEY')
    : prefix && `--prefix ${keyToPaste(scope, prefix, 'PREFIX')}`;
  const line = ['mokv', command, keys, flags].filter(Boolean).join(' ');
  return keys ? line : lineAtRoot(scope, line);
}

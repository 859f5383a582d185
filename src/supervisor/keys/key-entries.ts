import { MokvError } from '../../shared/errors.ts';
import { isMarker, type TypedKey } from '../../shared/keys/value-type.ts';
import { quoted } from '../../shared/text/quoted.ts';

/** A value, or a folder marker, which only shapes a template's `data`. */
export interface Entry extends TypedKey {
  /** The key without its prefix. */
  readonly name: string;
  readonly value: Buffer;
  /** A later prefix's key that maps to the same variable, but has a different name and value. */
  readonly overriddenBy?: Entry;
}

/** The contents of one prefix, including keys overridden by a later prefix. */
export interface Section {
  readonly prefix: string;
  readonly entries: readonly Entry[];
  /** Hash of the keys, values and types that were read. */
  readonly digest: string;
  /** How much of the prefix the user can read. */
  readonly access: 'all' | 'some' | 'none';
}

/** The merged keys of all prefixes at one revision, sorted by name. */
export interface Keys {
  readonly revision: number;
  readonly entries: readonly Entry[];
  /** The contents of each prefix before merging. Empty if the keys were loaded from the cache file. */
  readonly sections: readonly Section[];
}

/** The prefixes as they were read, before merging. */
export type Layers = Omit<Keys, 'entries'>;

export function valuesOf(entries: readonly Entry[]): Entry[] {
  return entries.filter((entry) => !isMarker(entry));
}

export function entriesFrom(prefix: string, entries: readonly Entry[]): Entry[] {
  return entries.filter(({ key, name }) => key === prefix + name);
}

/** Throws if a file would get a value that is overridden in the variables. */
export function rejectOverridden({ key, name, overriddenBy: later }: Entry): void {
  if (later === undefined) return;
  const why = `overrides ${quoted(key)} only as an environment variable, not in files or templates`;
  const renamed = later.key.slice(0, -later.name.length) + name;
  throw invalidKeyError(later.key, why, `rename it to ${quoted(renamed)}, or to an unrelated name`);
}

export function invalidKeyError(
  key: string,
  why: string,
  hint = 'rename or delete the key',
): MokvError {
  return new MokvError('INVALID_ARGUMENT', `the key ${quoted(key)} ${why}`, { hint });
}

import { MokvError } from '../../shared/errors.ts';
import { quoted } from '../../shared/text/quoted.ts';

export interface Entry {
  readonly key: string;
  /** The key without its prefix. */
  readonly name: string;
  readonly value: Buffer;
}

/** The contents of one prefix, including keys overridden by a later prefix. */
export interface Section {
  readonly prefix: string;
  readonly entries: readonly Entry[];
  /** Hash of the keys and values that were read. */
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

/** Later sections take precedence. */
export function mergeSections(revision: number, sections: readonly Section[]): Keys {
  const byName = new Map(sections.flatMap(({ entries }) => entries.map((one) => [one.name, one])));
  const entries = [...byName.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  return { revision, entries, sections };
}

export function invalidKeyError(
  key: string,
  why: string,
  hint = 'rename or delete the key',
): MokvError {
  return new MokvError('INVALID_ARGUMENT', `the key ${quoted(key)} ${why}`, { hint });
}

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
  readonly keys: ReadonlySet<string>;
  /** Hash of the keys and values. */
  readonly digest: string;
  /** True if the user can read only part of the prefix. */
  readonly isRestricted: boolean;
}

/** The merged keys of all prefixes at one revision, sorted by name. */
export interface Keys {
  readonly revision: number;
  readonly entries: readonly Entry[];
  /** The contents of each prefix before merging. Empty if the keys were loaded from the cache file. */
  readonly sections: readonly Section[];
}

export function invalidKeyError(
  key: string,
  why: string,
  hint = 'rename or delete the key',
): MokvError {
  return new MokvError('INVALID_ARGUMENT', `the key ${quoted(key)} ${why}`, { hint });
}

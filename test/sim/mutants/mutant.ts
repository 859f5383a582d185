/** An exact text of one file, whose path is relative to the repository, and its replacement. */
export interface Patch {
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

/** A bug that such a program may have, planted into this one. */
export interface Mutant {
  readonly name: string;
  readonly patches: readonly Patch[];
  /** Why the change has no observable effect, if it has none. */
  readonly harmless?: string;
  /** The file in test/scenarios/raft that must find the bug, if random faults seldom reach it. */
  readonly scenario?: string;
}

export function one(
  name: string,
  file: string,
  replacements: Readonly<Record<string, string>>,
  harmless?: string,
): Mutant {
  const patches = Object.entries(replacements).map(([find, replace]) => ({ file, find, replace }));
  return { name, patches, ...(harmless === undefined ? {} : { harmless }) };
}

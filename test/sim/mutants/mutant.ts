/** An exact-match text replacement in one file. The path is relative to the repository root. */
export interface Patch {
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

/** A plausible bug, injected into the source to verify that the simulator detects it. */
export interface Mutant {
  readonly name: string;
  readonly patches: readonly Patch[];
  /** For an equivalent mutant, the reason it has no observable effect. */
  readonly harmless?: string;
  /** The Raft transcript that must detect the bug, for bugs that random faults rarely trigger. */
  readonly scenario?: string;
  /** Like `scenario`, but a unit test file, for such bugs outside the Raft core. */
  readonly unitTest?: string;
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

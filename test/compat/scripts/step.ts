export interface Script {
  /** What other clients write before the next step. */
  nextWrites(store: Store): Write[];
  /** Returns undefined at the end of the script. */
  nextStep(store: Store): Step | undefined;
}

/** One run of the command line. */
export interface Step {
  readonly args: readonly string[];
  readonly stdin?: string;
  /** Input files by their path in the working directory. */
  readonly files?: Readonly<Record<string, string>>;
  /** The prefix that the command writes under. */
  readonly prefix?: string;
  /** The configuration that the command reads, from its path or from stdin. */
  readonly input?: Input;
  /** The maps in the lists of the input. */
  readonly items?: readonly ListItem[];
  /** Whether the output has measurements and IDs, so that only its JSON fields and their types are stable. */
  readonly isReport?: boolean;
  /** Whether the command goes to a second node, which starts empty and saves no backups. */
  readonly isOnScratchNode?: boolean;
}

/** A file, or a directory of files, as a user or another tool would write it. */
export interface Input {
  readonly path: string;
  readonly files: Readonly<Record<string, string>>;
}

export interface ListItem {
  /** The item's keys start with this, as in `app/backends/0/`. */
  readonly folder: string;
  readonly fields: readonly string[];
  /** The field that tells the item from all others. An overlay may omit it. */
  readonly identity: { readonly field: string; readonly value: string };
}

export interface StoredKey {
  readonly value: string;
  readonly expires: boolean;
  readonly version: number;
  readonly revision: number;
}

export interface Store {
  readonly revision: number;
  readonly keys: ReadonlyMap<string, StoredKey>;
}

/** A write by another client. Its JSON is valid input for `mokv txn`. */
export type Write =
  | { readonly op: 'set'; readonly key: string; readonly value: string; readonly ttl?: '1h' }
  | { readonly op: 'delete'; readonly key: string };

export interface Outcome {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** The store afterward. */
  readonly store: Store;
}

/** Returns the writes that turn one store into the other. */
export function writesBetween(before: Store, after: Store): Write[] {
  const deleted = [...before.keys.keys()].filter((key) => !after.keys.has(key));
  const written = [...after.keys].filter(([, { revision }]) => revision > before.revision);
  return [
    ...deleted.map((key): Write => ({ op: 'delete', key })),
    ...written.map(
      ([key, { value, expires }]): Write => ({
        op: 'set',
        key,
        value,
        ...(expires && { ttl: '1h' }),
      }),
    ),
  ];
}

import type { Rng } from '../rng.ts';

const limits = {
  /** The unit of atomic writes. Smaller than a real sector, which would rarely tear a frame. */
  sectorBytes: 32,
} as const;

/** A write of `bytes` at `position`, or a truncation if `bytes` is absent. */
interface FileChange {
  readonly position: number;
  readonly bytes?: Buffer;
}

/** Directory entries changed atomically by one system call. An undefined inode removes the entry. */
type NameChange = readonly (readonly [name: string, inode: Inode | undefined])[];

export type Inode = File | Directory;

/** The effect of a power failure on an unsynced write. */
type WriteOutcome = 'lost' | 'torn' | 'whole';
type Report = (path: string, outcome: WriteOutcome) => void;

/** A simulated file, with separate page cache and on-disk contents. */
export class File {
  /** False once the file has been unlinked. */
  isLinked = true;
  #cached = new Content();
  readonly #durable = new Content();
  readonly #unsynced = new Set<FileChange>();

  static of(bytes: Buffer): File {
    const file = new File();
    file.sync([file.change({ position: 0, bytes })]);
    return file;
  }

  /** A live view of the cached contents, not a copy. */
  get bytes(): Buffer {
    return this.#cached.bytes;
  }

  get unsynced(): readonly FileChange[] {
    return [...this.#unsynced];
  }

  change(change: FileChange): FileChange {
    this.#cached.apply(change);
    this.#unsynced.add(change);
    return change;
  }

  sync(changes: readonly FileChange[]): void {
    for (const change of changes) if (this.#unsynced.delete(change)) this.#durable.apply(change);
  }

  /** After a failed sync, Linux marks the pages clean: they stay readable, but no later sync writes them. */
  failSync(changes: readonly FileChange[]): void {
    for (const change of changes) this.#unsynced.delete(change);
  }

  copy(): File {
    return File.of(this.bytes);
  }

  losePower(rng: Rng, report: Report, path: string): void {
    for (const change of this.#unsynced) {
      const outcome = rng.pick<WriteOutcome>(['lost', 'torn', 'whole']);
      if (outcome === 'whole') this.#durable.apply(change);
      if (outcome === 'torn') for (const part of partsOf(change, rng)) this.#durable.apply(part);
      report(path, outcome);
    }
    this.#unsynced.clear();
    this.#cached = new Content();
    this.#cached.apply({ position: 0, bytes: this.#durable.bytes });
  }
}

/** Returns the parts of a torn write that reach the disk: a prefix or a random subset of sectors. */
function partsOf({ position, bytes }: FileChange, rng: Rng): readonly FileChange[] {
  if (bytes === undefined) return [];
  const part = (from: number, to: number) => ({
    position: position + from,
    bytes: bytes.subarray(from, to),
  });
  // Favor short prefixes, since the end of the write may be only zero padding after the frame.
  if (rng.chance(0.5)) return [part(0, Math.floor(rng.magnitude(1, bytes.length)))];
  const sectors = Math.ceil(bytes.length / limits.sectorBytes);
  return Array.from({ length: sectors }, (_, sector) => sector * limits.sectorBytes)
    .filter(() => rng.chance(0.7))
    .map((from) => part(from, from + limits.sectorBytes));
}

/** A simulated directory. Entries become durable only when the directory is synced. */
export class Directory {
  #cached = new Map<string, Inode>();
  readonly #durable = new Map<string, Inode>();
  readonly #unsynced = new Set<NameChange>();

  get entries(): ReadonlyMap<string, Inode> {
    return this.#cached;
  }

  get unsynced(): readonly NameChange[] {
    return [...this.#unsynced];
  }

  find(path: string): Inode | undefined {
    let inode: Inode | undefined = this;
    for (const name of path.split('/')) {
      if (name !== '') inode = inode instanceof Directory ? inode.#cached.get(name) : undefined;
    }
    return inode;
  }

  change(...change: NameChange): NameChange {
    rename(this.#cached, change);
    this.#unsynced.add(change);
    return change;
  }

  sync(changes: readonly NameChange[]): void {
    for (const change of changes) if (this.#unsynced.delete(change)) rename(this.#durable, change);
  }

  /** Durably replaces or removes an entry from outside any simulated process. */
  replace(name: string, inode: Inode | undefined): void {
    this.sync([this.change([name, inode])]);
  }

  copy(): Directory {
    const copy = new Directory();
    for (const [name, inode] of this.#cached) copy.replace(name, inode.copy());
    return copy;
  }

  losePower(rng: Rng, report: Report, path = ''): void {
    this.sync(this.unsynced.filter(() => rng.chance(0.5)));
    this.#unsynced.clear();
    this.#cached = new Map(this.#durable);
    for (const [name, inode] of this.#cached) inode.losePower(rng, report, `${path}/${name}`);
  }
}

function rename(entries: Map<string, Inode>, change: NameChange): void {
  for (const [name, inode] of change) {
    if (inode === undefined) entries.delete(name);
    else entries.set(name, inode);
  }
}

/** A growable byte buffer. Gaps read as zeros. */
class Content {
  #memory = Buffer.alloc(0);
  #length = 0;

  get bytes(): Buffer {
    return this.#memory.subarray(0, this.#length);
  }

  apply({ position, bytes }: FileChange): void {
    const end = position + (bytes?.length ?? 0);
    if (end > this.#memory.length) {
      const memory = Buffer.allocUnsafe(Math.max(end, 2 * this.#memory.length));
      memory.set(this.bytes);
      this.#memory = memory;
    }
    if (position > this.#length) this.#memory.fill(0, this.#length, position);
    if (bytes !== undefined) this.#memory.set(bytes, position);
    this.#length = bytes === undefined ? position : Math.max(this.#length, end);
  }
}

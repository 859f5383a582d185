import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { MokvError } from '../../shared/errors.ts';
import { syncPath } from '../../shared/files/replace-files.ts';
import { invariant } from '../../shared/invariant.ts';
import type { SnapshotMeta } from '../raft/entry.ts';
import { exists, makePrivateDirectory, type OpenToRead } from './directory.ts';
import { corrupt, diskError, isMissing } from './disk-error.ts';
import { SnapshotFile, SnapshotSink } from './snapshot-file.ts';
import { UnlinkedFile } from './unlinked-file.ts';

/** The index and term in the name of a snapshot file. */
export interface SnapshotName {
  readonly index: number;
  readonly term: number;
}

/** Tracks a snapshot's active readers. If the file is deleted while in use, the last reader frees its disk space. */
interface ActiveRead {
  readers: number;
  readonly removed: UnlinkedFile[];
}

/** Manages a node's snapshot files, named `<index>-<term>.snap` with a `.tmp` suffix while being written. */
export class SnapshotDirectory {
  readonly path: string;
  /** The snapshots on disk, newest first. */
  #names: readonly SnapshotName[];
  #sinks = 0;
  /** The snapshot that Raft may still load or send, which newer files must not displace. */
  indexInUse = 0;
  /** Snapshots currently being read, keyed by path. */
  readonly #readings = new Map<string, ActiveRead>();

  private constructor(path: string, names: readonly SnapshotName[]) {
    this.path = path;
    this.#names = names;
  }

  static async open(path: string): Promise<SnapshotDirectory> {
    await makePrivateDirectory(path);
    return SnapshotDirectory.list(path);
  }

  /** Like `open`, but does not create or change the directory. */
  static async list(path: string): Promise<SnapshotDirectory> {
    const files = (await exists(path)) ? await readdir(path) : [];
    const names = files.flatMap((file) => parseFileName(file) ?? []);
    return new SnapshotDirectory(path, names.sort(newestFirst));
  }

  get names(): readonly SnapshotName[] {
    return this.#names;
  }

  has({ index, term }: SnapshotName): boolean {
    return this.#names.some((name) => name.index === index && name.term === term);
  }

  pathOf({ index, term }: SnapshotName): string {
    return join(this.path, `${index}-${term}.snap`);
  }

  createSink(meta: SnapshotMeta): Promise<SnapshotSink> {
    this.#sinks += 1;
    const final = this.pathOf(meta);
    const temporary = `${final}.${this.#sinks}.tmp`;
    return SnapshotSink.create({ final, temporary }, meta, () => this.#onCommitted(meta));
  }

  /** Yields the payload, even if the snapshot is removed meanwhile. Throws the errors of `openFile`. */
  async *read(name: SnapshotName): AsyncGenerator<Uint8Array, void, undefined> {
    const path = this.pathOf(name);
    const reading = this.#readings.getOrInsertComputed(path, () => ({ readers: 0, removed: [] }));
    reading.readers += 1;
    let file: SnapshotFile | undefined;
    try {
      file = await this.openFile(name);
      yield* file.payload();
    } finally {
      await file?.close();
      reading.readers -= 1;
      if (reading.readers === 0) {
        this.#readings.delete(path);
        for (const removed of reading.removed) await removed.free();
      }
    }
  }

  /** The caller must close the file. Throws NOT_FOUND if a newer snapshot has replaced it, CORRUPT, or DISK. */
  async openFile(name: SnapshotName, openToRead?: OpenToRead): Promise<SnapshotFile> {
    const path = this.pathOf(name);
    const file = await SnapshotFile.open(path, openToRead).catch((error: unknown) => {
      if (!isMissing(error)) throw diskError(path, error);
      throw new MokvError(
        'NOT_FOUND',
        `${path} no longer exists: it was replaced by newer snapshots`,
        {
          cause: error,
        },
      );
    });
    if (file.meta.index === name.index && file.meta.term === name.term) return file;
    await file.close();
    throw corrupt(
      path,
      `file name does not match its contents (snapshot ${file.meta.index}-${file.meta.term})`,
    );
  }

  /** Returns the length of the payload. Throws the errors of `openFile`. */
  async sizeOf(name: SnapshotName): Promise<number> {
    const file = await this.openFile(name);
    await file.close();
    return file.payloadBytes;
  }

  async remove(name: SnapshotName): Promise<void> {
    const path = this.pathOf(name);
    const file = await UnlinkedFile.of(path);
    this.#names = this.#names.filter((kept) => kept !== name);
    const reading = this.#readings.get(path);
    if (reading === undefined) await file.free();
    else reading.removed.push(file);
  }

  /** Removes the snapshots from which a log that starts after `baseIndex` cannot continue. */
  async removeBefore(baseIndex: number): Promise<void> {
    const unused = this.#names.filter(({ index }) => index < baseIndex);
    this.#names = this.#names.filter(({ index }) => index >= baseIndex);
    for (const name of unused) await this.remove(name);
  }

  /** Removes temporary files left by interrupted writes. */
  async removeTemporaryFiles(): Promise<void> {
    for (const file of await readdir(this.path)) {
      if (file.endsWith('.tmp')) await rm(join(this.path, file));
    }
    await syncPath(this.path);
  }

  async #onCommitted({ index, term }: SnapshotMeta): Promise<void> {
    if (!this.has({ index, term })) {
      this.#names = [...this.#names, { index, term }].sort(newestFirst);
    }
    // Newer snapshots may be ones that Raft rejected, because the term changed while they arrived.
    for (const name of this.#names.slice(limits.snapshotsKept))
      if (name.index !== index && name.index !== this.indexInUse) await this.remove(name);
  }
}

const limits = {
  /**
   * Number of snapshots kept, besides the one in use and the last to arrive. The older one is a fallback if the newest
   * is corrupt and the log still goes back far enough.
   */
  snapshotsKept: 2,
} as const;

function parseFileName(file: string): SnapshotName | undefined {
  const [, index, term] = /^(\d{1,16})-(\d{1,16})\.snap$/.exec(file) ?? [];
  if (index === undefined || term === undefined) return undefined;
  return { index: Number(index), term: Number(term) };
}

function newestFirst(a: SnapshotName, b: SnapshotName): number {
  return b.index - a.index || b.term - a.term;
}

export interface SnapshotChoice {
  readonly snapshot: SnapshotMeta | undefined;
  /** Newer snapshots that are corrupt. Their state is rebuilt from the log. */
  readonly corrupt: readonly { readonly name: SnapshotName; readonly error: MokvError }[];
}

/**
 * Verifies and returns the newest intact snapshot. It must cover the compacted entries up to `baseIndex`; otherwise
 * this throws CORRUPT, naming the corrupt or missing file.
 */
export async function chooseSnapshot(
  snapshots: SnapshotDirectory,
  baseIndex: number,
): Promise<SnapshotChoice> {
  const damaged: { name: SnapshotName; error: MokvError }[] = [];
  for (const name of snapshots.names) {
    if (name.index < baseIndex) break;
    try {
      return { snapshot: await verifySnapshot(snapshots, name), corrupt: damaged };
    } catch (error) {
      const translated = diskError(snapshots.pathOf(name), error);
      if (translated.code !== 'CORRUPT') throw translated;
      damaged.push({ name, error: translated });
    }
  }
  if (baseIndex === 0) return { snapshot: undefined, corrupt: damaged };
  throw (
    damaged[0]?.error ??
    corrupt(
      snapshots.path,
      `the log begins after index ${baseIndex}, but no snapshot covers that index`,
    )
  );
}

/** Verifies a snapshot by reading it in full. Throws the same errors as `openFile`. */
export async function verifySnapshot(
  snapshots: SnapshotDirectory,
  name: SnapshotName,
  openToRead?: OpenToRead,
): Promise<SnapshotMeta> {
  const file = await snapshots.openFile(name, openToRead);
  try {
    let bytes = 0;
    for await (const chunk of file.payload()) bytes += chunk.length;
    invariant(bytes === file.payloadBytes, 'a verified snapshot must be complete');
    return file.meta;
  } finally {
    await file.close();
  }
}

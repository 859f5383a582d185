import { type BigIntStats, stat } from 'node:fs';
import { open, readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { MokvError } from '../../shared/errors.ts';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import { diskError, isMissing } from './disk-error.ts';
import type { OpenFiles } from './needed-files.ts';
import { segmentPath } from './segments.ts';

/** Error codes that indicate a failed file system. Others, such as EMFILE, do not imply a problem with the data. */
const diskErrorCodes = ['EIO', 'ESTALE', 'ENOTCONN', 'ENODEV', 'ENXIO'];

/**
 * Matches the LevelDB files to check. LevelDB replaces files during normal operation, but always creates the new file
 * before removing the old one. A file therefore counts as lost only if no file of the same kind remains.
 */
const levelDbFile = /^(CURRENT|LOCK|MANIFEST-\d+|\d+\.(log|ldb))$/;
const openLevelDbFile = /^(LOCK|MANIFEST-\d+|\d+\.log)$/;

interface ExpectedFile {
  readonly path: string;
  /** The minimum expected size. Set only for files that are open for writing. */
  readonly writtenBytes?: number;
}

/**
 * Checks that the files this node writes would still be there after a restart. Writes alone cannot detect this: they
 * succeed on an open file even if it was deleted, or its file system was unmounted or mounted over.
 */
export class FileCheck {
  readonly #files: OpenFiles;
  #directory: BigIntStats | undefined;
  /** The inode of each open file, keyed by path. */
  #inodes = new Map<string, bigint>();
  #levelDbFiles: readonly string[] = [];

  constructor(files: OpenFiles) {
    this.#files = files;
  }

  /** Resolves to an error if files were lost or replaced since the first call. Has no timeout. */
  async run(): Promise<MokvError | undefined> {
    try {
      const problem =
        (await this.#checkDirectory()) ?? (await this.#checkLog()) ?? (await this.#checkFiles());
      // Recheck the directory to report the root cause: if it was moved or unmounted during this check, the first
      // symptom is a problem with one of its files.
      if (problem !== undefined) return lostFileError((await this.#checkDirectory()) ?? problem);
      await (await open(this.#files.paths.highWater, 'r+')).close();
      return undefined;
    } catch (error) {
      const code = errnoCodeOf(error) ?? '';
      if (code === 'EROFS') return readOnlyError(this.#files.paths.dir, error);
      return diskErrorCodes.includes(code) ? diskError(this.#files.paths.dir, error) : undefined;
    }
  }

  async #checkDirectory(): Promise<string | undefined> {
    const { dir } = this.#files.paths;
    const found = await statOf(dir);
    this.#directory ??= found;
    const before = this.#directory;
    if (before !== undefined && before.dev !== (found?.dev ?? (await parentDevice(dir)))) {
      return `the file system containing ${dir} was unmounted or mounted over`;
    }
    if (found === undefined) return `${dir} was deleted or moved`;
    return found.ino === before?.ino ? undefined : `${dir} was replaced by another directory`;
  }

  async #checkLog(): Promise<string | undefined> {
    const log = this.#files.log.path;
    const all = await readdir(log).catch((error: unknown) =>
      isMissing(error) ? undefined : Promise.reject(error),
    );
    if (all === undefined) return `${log} was deleted or moved`;
    const names = all.filter((name) => levelDbFile.test(name));
    const kinds = new Set(names.map(kindOf));
    const missing = this.#levelDbFiles.find((name) => !kinds.has(kindOf(name)));
    if (missing !== undefined) return `${join(log, missing)} was deleted or moved`;
    this.#levelDbFiles = names;
    return undefined;
  }

  async #checkFiles(): Promise<string | undefined> {
    const log = this.#files.log.path;
    const expected = () => expectedFiles(this.#files);
    const levelDbFiles = this.#levelDbFiles
      .filter((name) => openLevelDbFile.test(name))
      .map((name) => ({ path: join(log, name), writtenBytes: 0 }));
    const inodes = new Map<string, bigint>();
    for (const { path, writtenBytes } of [...expected(), ...levelDbFiles]) {
      const found = await statOf(path);
      // The node may have removed the file itself since the list was built.
      const isLost = found === undefined && expected().some((file) => file.path === path);
      if (isLost) return `${path} was deleted or moved`;
      if (found === undefined || writtenBytes === undefined) continue;
      const { ino, size } = found;
      if (ino !== (this.#inodes.get(path) ?? ino)) return `${path} was replaced by another file`;
      if (size < writtenBytes) return `${path} was truncated or overwritten`;
      inodes.set(path, ino);
    }
    this.#inodes = inodes;
    return undefined;
  }
}

/** The files needed for a restart, excluding LevelDB's. */
function expectedFiles({ paths, log, snapshots }: OpenFiles): ExpectedFile[] {
  return [
    { path: paths.node },
    { path: paths.highWater, writtenBytes: 0 },
    { path: snapshots.path },
    ...snapshots.names.slice(0, 1).map((name) => ({ path: snapshots.pathOf(name) })),
    ...log.segments.map(({ number, end }, index, all) => ({
      path: segmentPath(log.path, number),
      ...(index === all.length - 1 && { writtenBytes: end }),
    })),
  ];
}

function kindOf(levelDbName: string): string {
  return levelDbName.replace(/\d+/, '');
}

/** Uses the callback API, because `fs.promises.stat` allocates native buffers for each call. */
function statOf(path: string): Promise<BigIntStats | undefined> {
  return new Promise((resolve, reject) => {
    stat(path, { bigint: true }, (error, found) =>
      error && !isMissing(error) ? reject(error) : resolve(found),
    );
  });
}

async function parentDevice(path: string): Promise<bigint> {
  return (await statOf(dirname(path)))?.dev ?? parentDevice(dirname(path));
}

function lostFileError(problem: string): MokvError {
  return new MokvError('DISK', `${problem} while the node was running`, {
    hint:
      'if the data was only moved or unmounted, move it back or remount it, and restart the node; otherwise restart ' +
      "with an empty data-dir, or run 'mokv data restore' in a single-node cluster; never use a copy of the data-dir",
  });
}

function readOnlyError(dir: string, cause: unknown): MokvError {
  return new MokvError('DISK', `the file system containing ${dir} has become read-only`, {
    hint: 'check the disk and the kernel log, then start the node again',
    cause,
  });
}

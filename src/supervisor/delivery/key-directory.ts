import {
  chmod,
  mkdir,
  mkdtemp,
  open,
  readdir,
  readlink,
  rename,
  rm,
  symlink,
} from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { MokvError } from '../../shared/errors.ts';
import { wrapError } from '../../shared/failures.ts';
import { toFileError } from '../../shared/files/file-error.ts';
import { checkPrivate } from '../../shared/files/private-mode.ts';
import { privateMode, syncPath } from '../../shared/files/replace-files.ts';
import { readSmallFile } from '../../shared/files/small-file.ts';
import { type Entry, invalidKeyError } from '../keys/key-entries.ts';
import { claimPrefix, type DirectoryClaim } from './directory-claim.ts';

const limits = {
  nameBytesMax: 255,
  /** Number of files to fsync concurrently, which lets them share a disk flush. */
  openFilesMax: 64,
} as const;

const directoryHint = 'use a new or empty directory for --dir';

const dataLink = '..data';
const versionPrefix = '..mokv-';

/**
 * Writes one file per key, using the layout of a Kubernetes ConfigMap volume: each entry is a symlink through `..data`,
 * which points to the current version. A single rename then updates all files atomically, even if the directory is a
 * mount point.
 */
export class KeyDirectory {
  readonly #path: string;
  readonly #mode: number;
  /** Mode for directories, which grants access to everyone who can read the files. */
  readonly #directoryMode: number;
  readonly #claim: DirectoryClaim;

  constructor(path: string, claim: DirectoryClaim, mode = privateMode) {
    this.#claim = claim;
    this.#path = resolve(path);
    this.#mode = mode;
    this.#directoryMode = 0o700 | (mode & 0o044) | ((mode & 0o044) >> 2);
  }

  /**
   * Writes the entries as files and makes them visible to readers. `accept` is called first, with the directory that
   * holds the new files and whether they changed, and can throw to cancel the update.
   */
  async update(
    entries: readonly Entry[],
    accept: (directory: string, isChanged: boolean) => Promise<void>,
  ): Promise<void> {
    const directories = requiredDirectories(entries);
    let staged: string | undefined;
    try {
      const links = await this.#ownLinks(entries);
      await this.#claim.take(this.#path, this.#directoryMode);
      const isLinked = entries.every((entry) => links.has(topLevelName(entry)));
      if (isLinked && (await this.#isUpToDate(entries, directories).catch(() => false))) {
        return await accept(`${this.#at(dataLink)}/`, false);
      }
      const version = await mkdtemp(this.#at(versionPrefix));
      staged = version;
      await this.#write(version, entries, directories);
      await accept(version, true);
      staged = undefined;
      await this.#publish(basename(version), new Set(entries.map(topLevelName)), links);
    } catch (error) {
      if (staged) await rm(staged, { recursive: true, force: true });
      const failure = toFileError(error, 'write', this.#path);
      if (failure.code !== 'ALREADY_EXISTS') throw failure;
      throw wrapError(failure, { code: 'USAGE', hint: directoryHint });
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#claim.release();
  }

  #at(...names: readonly string[]): string {
    return join(this.#path, ...names);
  }

  #targetOf(name: string): Promise<string | undefined> {
    return readlink(this.#at(name)).catch(() => undefined);
  }

  /**
   * Returns the symlinks that mokv created. Throws if the directory is non-empty and not managed by mokv, or if a key
   * would overwrite an unmanaged file.
   */
  async #ownLinks(entries: readonly Entry[]): Promise<Set<string>> {
    await mkdir(dirname(this.#path), { recursive: true });
    if (await mkdir(this.#path, { recursive: true })) await chmod(this.#path, this.#directoryMode);
    const names = new Set(await readdir(this.#path));
    const isOurs = [...names].some((name) => name.startsWith(versionPrefix));
    if (!isOurs && [...names].some((name) => name !== 'lost+found')) {
      throw new MokvError('USAGE', `${this.#path} contains files not created by mokv`, {
        hint: directoryHint,
      });
    }
    const links = new Set<string>();
    for (const name of names) {
      if ((await this.#targetOf(name)) === join(dataLink, name)) links.add(name);
    }
    const blocked = entries.find(
      (entry) => names.has(topLevelName(entry)) && !links.has(topLevelName(entry)),
    );
    if (blocked === undefined) return links;
    throw invalidKeyError(
      blocked.key,
      `would overwrite ${this.#at(topLevelName(blocked))}, which mokv did not create`,
      'move the existing file elsewhere',
    );
  }

  async #isUpToDate(entries: readonly Entry[], directories: ReadonlySet<string>): Promise<boolean> {
    const names = await readdir(this.#at(dataLink), { recursive: true });
    if (names.length !== entries.length + directories.size) return false;
    for (const { name, value } of entries) {
      const { bytes, stats } = await readSmallFile(this.#at(dataLink, name), {
        bytesMax: value.length,
        isRegular: true,
      });
      if ((stats.mode & 0o777) !== this.#mode || !value.equals(bytes)) return false;
    }
    return true;
  }

  async #write(
    version: string,
    entries: readonly Entry[],
    directories: ReadonlySet<string>,
  ): Promise<void> {
    for (const directory of directories) await mkdir(join(version, directory));
    for (const { name, value } of entries) {
      await using file = await open(join(version, name), 'wx', privateMode);
      await checkPrivate(file, this.#path, this.#mode);
      await file.writeFile(value);
      await file.chmod(this.#mode);
    }
    for (let first = 0; first < entries.length; first += limits.openFilesMax) {
      const some = entries.slice(first, first + limits.openFilesMax);
      await Promise.all(some.map(({ name }) => syncPath(join(version, name))));
    }
    // Set the version directory's mode last, so it stays private until all of its contents have their final modes.
    for (const directory of [...directories, '.']) {
      await chmod(join(version, directory), this.#directoryMode);
      // Some file systems cannot sync a directory.
      await syncPath(join(version, directory)).catch(() => undefined);
    }
  }

  /**
   * Atomically points the `..data` symlink at the new version directory. Top-level symlinks for added keys are created
   * before the switch, and those for deleted keys are removed after it. Readers see a dangling symlink as a missing
   * file, so all changes appear at the same moment.
   */
  async #publish(
    version: string,
    tops: ReadonlySet<string>,
    links: ReadonlySet<string>,
  ): Promise<void> {
    // Keep the previous version, since a reader may still be using it.
    const kept = [version, await this.#targetOf(dataLink)];
    for (const name of tops)
      if (!links.has(name)) await symlink(join(dataLink, name), this.#at(name));
    await symlink(version, this.#at(`${version}.link`));
    await rename(this.#at(`${version}.link`), this.#at(dataLink));
    for (const name of await readdir(this.#path)) {
      const isOld = name.startsWith(versionPrefix)
        ? !kept.includes(name) && !name.startsWith(claimPrefix)
        : links.has(name) && !tops.has(name);
      // Ignore cleanup errors: the update succeeded, so the program must be notified. The next update retries the
      // cleanup.
      if (isOld) await rm(this.#at(name), { recursive: true }).catch(() => undefined);
    }
  }
}

function topLevelName({ name }: Entry): string {
  return name.replace(/\/.*/s, '');
}

/** Returns the directories to create, parents first. Throws if a key isn't a valid path inside the output directory. */
function requiredDirectories(entries: readonly Entry[]): Set<string> {
  const directories = new Set<string>();
  for (const { key, name } of entries) {
    const parts = name.split('/');
    if (name.startsWith('/') || parts.includes('..'))
      throw invalidKeyError(key, 'would escape the output directory');
    if (name.startsWith('..') || !parts.every(isFileName))
      throw invalidKeyError(key, 'is not a valid file name');
    for (let end = 1; end < parts.length; end += 1) directories.add(parts.slice(0, end).join('/'));
  }
  const both = entries.find(({ name }) => directories.has(name));
  if (both) throw invalidKeyError(both.key, 'would be both a file and a directory');
  return directories;
}

function isFileName(part: string): boolean {
  return !/^\.?$|\p{Cc}/u.test(part) && Buffer.byteLength(part) <= limits.nameBytesMax;
}

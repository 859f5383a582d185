import {
  chmod,
  mkdir,
  mkdtemp,
  readdir,
  readlink,
  rename,
  rm,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { MokvError } from '../../../../shared/errors.ts';
import { fileErrorOf } from '../../../../shared/files/file-error.ts';
import { privateMode, syncPath } from '../../../../shared/files/replace-files.ts';
import { readSmallFile } from '../../../../shared/files/small-file.ts';
import { reworded } from '../../../errors.ts';
import { type Entry, refusedKey } from '../followed-keys.ts';

const limits = {
  nameBytesMax: 255,
  /** Syncs that wait together share a write of the disk. */
  openFilesMax: 64,
} as const;

const directoryHint = 'give --dir a new or empty directory';

const current = '..data';
const versionPrefix = '..mokv-';

/**
 * A file for each key, laid out as Kubernetes lays out a ConfigMap: each name in the directory is a link through
 * `..data`, which is a link to one version. So one rename changes all files, also where the directory is a mount point.
 */
export class KeyDirectory {
  readonly #path: string;
  readonly #mode: number;
  /** Whoever may read the files may enter the folders. */
  readonly #folderMode: number;

  constructor(path: string, mode = privateMode) {
    this.#path = resolve(path);
    this.#mode = mode;
    this.#folderMode = 0o700 | (mode & 0o044) | ((mode & 0o044) >> 2);
  }

  /** Shows these keys, unless `accept` rejects. It gets a folder that has them, and whether they differ from before. */
  async update(
    entries: readonly Entry[],
    accept: (folder: string, isChanged: boolean) => Promise<void>,
  ): Promise<void> {
    const folders = foldersOf(entries);
    let staged: string | undefined;
    try {
      const links = await this.#ownLinks(entries);
      const isLinked = entries.every((entry) => links.has(topOf(entry)));
      if (isLinked && (await this.#holds(entries, folders).catch(() => false))) {
        return await accept(`${this.#at(current)}/`, false);
      }
      const version = await mkdtemp(this.#at(versionPrefix));
      staged = version;
      await this.#write(version, entries, folders);
      await accept(version, true);
      staged = undefined;
      await this.#show(basename(version), new Set(entries.map(topOf)), links);
    } catch (error) {
      if (staged) await rm(staged, { recursive: true, force: true });
      const failure = fileErrorOf(error, 'write', this.#path);
      if (failure.code !== 'ALREADY_EXISTS') throw failure;
      throw reworded(failure, { code: 'USAGE', hint: directoryHint });
    }
  }

  #at(...names: readonly string[]): string {
    return join(this.#path, ...names);
  }

  #targetOf(name: string): Promise<string | undefined> {
    return readlink(this.#at(name)).catch(() => undefined);
  }

  /** Throws if the keys would be put among, or in the place of, the files of somebody else. */
  async #ownLinks(entries: readonly Entry[]): Promise<Set<string>> {
    await mkdir(dirname(this.#path), { recursive: true });
    if (await mkdir(this.#path, { recursive: true })) await chmod(this.#path, this.#folderMode);
    const names = new Set(await readdir(this.#path));
    const isOurs = [...names].some((name) => name.startsWith(versionPrefix));
    if (!isOurs && [...names].some((name) => name !== 'lost+found')) {
      throw new MokvError('USAGE', `${this.#path} has other files`, {
        hint: directoryHint,
      });
    }
    const links = new Set<string>();
    for (const name of names) {
      if ((await this.#targetOf(name)) === join(current, name)) links.add(name);
    }
    const blocked = entries.find((entry) => names.has(topOf(entry)) && !links.has(topOf(entry)));
    if (blocked === undefined) return links;
    throw refusedKey(
      blocked.key,
      `would replace ${this.#at(topOf(blocked))}, which mokv has not made`,
      'move that away',
    );
  }

  async #holds(entries: readonly Entry[], folders: ReadonlySet<string>): Promise<boolean> {
    const names = await readdir(this.#at(current), { recursive: true });
    if (names.length !== entries.length + folders.size) return false;
    for (const { name, value } of entries) {
      const { bytes, stats } = await readSmallFile(this.#at(current, name), {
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
    folders: ReadonlySet<string>,
  ): Promise<void> {
    for (const folder of folders) await mkdir(join(version, folder));
    for (const { name, value } of entries) {
      await writeFile(join(version, name), value, { flag: 'wx' });
      await chmod(join(version, name), this.#mode);
    }
    for (let first = 0; first < entries.length; first += limits.openFilesMax) {
      const some = entries.slice(first, first + limits.openFilesMax);
      await Promise.all(some.map(({ name }) => syncPath(join(version, name))));
    }
    // The version itself is private until all below it has its mode.
    for (const folder of [...folders, '.']) {
      await chmod(join(version, folder), this.#folderMode);
      // Some file systems cannot sync a directory.
      await syncPath(join(version, folder)).catch(() => undefined);
    }
  }

  /** A link that leads nowhere is a missing file to its reader, so new and deleted keys change with the rename too. */
  async #show(
    version: string,
    tops: ReadonlySet<string>,
    links: ReadonlySet<string>,
  ): Promise<void> {
    // A reader may be in the middle of the version before.
    const kept = [version, await this.#targetOf(current)];
    for (const name of tops)
      if (!links.has(name)) await symlink(join(current, name), this.#at(name));
    await symlink(version, this.#at(`${version}.link`));
    await rename(this.#at(`${version}.link`), this.#at(current));
    for (const name of await readdir(this.#path)) {
      const isOld = name.startsWith(versionPrefix)
        ? !kept.includes(name)
        : links.has(name) && !tops.has(name);
      // The change is made, and the program must hear of it. The next one tries again.
      if (isOld) await rm(this.#at(name), { recursive: true }).catch(() => undefined);
    }
  }
}

function topOf({ name }: Entry): string {
  return name.replace(/\/.*/s, '');
}

/** Returns the folders that the files need, parents first. Throws for a key that is no path within the directory. */
function foldersOf(entries: readonly Entry[]): Set<string> {
  const folders = new Set<string>();
  for (const { key, name } of entries) {
    const parts = name.split('/');
    if (name.startsWith('/') || parts.includes('..'))
      throw refusedKey(key, 'would leave the directory');
    if (name.startsWith('..') || !parts.every(isFileName))
      throw refusedKey(key, 'cannot be the name of a file');
    for (let end = 1; end < parts.length; end += 1) folders.add(parts.slice(0, end).join('/'));
  }
  const both = entries.find(({ name }) => folders.has(name));
  if (both) throw refusedKey(both.key, 'would be both a file and a folder');
  return folders;
}

function isFileName(part: string): boolean {
  return !/^\.?$|\p{Cc}/u.test(part) && Buffer.byteLength(part) <= limits.nameBytesMax;
}

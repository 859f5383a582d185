import { constants } from 'node:fs';
import { basename, dirname } from 'node:path';
import { Directory, File, type Inode } from './files.ts';
import type { System } from './system.ts';

/** The subset of `node:fs/promises` that src/node/storage uses. Only syncs take virtual time. */
export const fileCalls = {
  open(system: System, path: string, flags: string | number): Handle {
    const mode = typeof flags === 'number' ? flags : (modes[flags] ?? constants.O_RDONLY);
    const found = system.root.find(path);
    if (found !== undefined && mode & constants.O_EXCL) throw systemError('EEXIST', path);
    if (found === undefined && mode & constants.O_CREAT) link(system, path, new File());
    const handle = new Handle(system, path, (mode & constants.O_DSYNC) !== 0);
    if (mode & constants.O_TRUNC) fileAt(system, path).change({ position: 0 });
    return handle;
  },

  readFile(system: System, path: string, encoding?: BufferEncoding): Buffer | string {
    const { bytes } = fileAt(system, path);
    return encoding === undefined ? Buffer.from(bytes) : bytes.toString(encoding);
  },

  readdir: (system: System, path: string) => [...directoryAt(system, path).entries.keys()],
  stat: (system: System, path: string) => statOf(inodeAt(system, path)),
  lstat: (system: System, path: string) => statOf(inodeAt(system, path)),
  chmod: (system: System, path: string) => void inodeAt(system, path),

  mkdir(system: System, path: string): string | undefined {
    if (system.root.find(path) !== undefined) return undefined;
    link(system, path, new Directory());
    return path;
  },

  mkdtemp(system: System, prefix: string): string {
    let number = 0;
    while (system.root.find(`${prefix}${number}`) !== undefined) number += 1;
    link(system, `${prefix}${number}`, new Directory());
    return `${prefix}${number}`;
  },

  /** Supports only renames within one directory. */
  rename(system: System, from: string, to: string): void {
    const inode = inodeAt(system, from);
    directoryAt(system, dirname(to)).change([basename(from), undefined], [basename(to), inode]);
  },

  rm(system: System, path: string, options?: { readonly force?: boolean }): void {
    const inode = options?.force ? system.root.find(path) : inodeAt(system, path);
    if (inode instanceof File) inode.isLinked = false;
    if (inode !== undefined) link(system, path, undefined);
  },
};

/** Wraps a simulated call in a promise, which never settles if the process is dead. */
export async function call<Result>(
  system: System,
  work: () => Result | Promise<Result>,
): Promise<Result> {
  return system.isAlive ? work() : new Promise(() => {});
}

/** A simulated `FileHandle`. */
export class Handle {
  readonly #system: System;
  readonly #path: string;
  readonly #inode: Inode;
  readonly #syncsWrites: boolean;

  constructor(system: System, path: string, syncsWrites: boolean) {
    this.#system = system;
    this.#path = path;
    this.#inode = inodeAt(system, path);
    this.#syncsWrites = syncsWrites;
  }

  /** The handle doubles as its file descriptor, which is passed to the patched `fs.writev`. */
  get fd(): Handle {
    return this;
  }

  read(into: Buffer, offset: number, length: number, position: number) {
    return call(this.#system, () => ({
      bytesRead: this.#file.bytes.subarray(position, position + length).copy(into, offset),
    }));
  }

  async write(from: Uint8Array, offset: number, length: number, position: number) {
    return { bytesWritten: await this.writev([from.subarray(offset, offset + length)], position) };
  }

  async writeFile(content: string | Uint8Array): Promise<void> {
    const bytes = Buffer.from(content);
    for (let at = 0; at < bytes.length;) at += await this.writev([bytes.subarray(at)], at);
  }

  writev(parts: readonly Uint8Array[], position: number): Promise<number> {
    return call(this.#system, async () => {
      const bytes = Buffer.concat(parts);
      const file = this.#file;
      if (this.#system.isFull(this.#path)) {
        file.change({ position, bytes: bytes.subarray(0, bytes.length >> 1) });
        throw systemError('ENOSPC', this.#path);
      }
      const change = file.change({ position, bytes });
      if (this.#syncsWrites) await this.#syncFile(file, [change]);
      return bytes.length;
    });
  }

  truncate(position: number): Promise<void> {
    return call(this.#system, () => void this.#file.change({ position }));
  }

  /** Syncs only the changes made before this call. */
  sync(): Promise<void> {
    return call(this.#system, () => {
      const inode = this.#inode;
      if (inode instanceof File) return this.#syncFile(inode, inode.unsynced);
      const changes = inode.unsynced;
      return this.#system.sync({
        path: this.#path,
        isDirty: changes.length > 0,
        end: (outcome) => inode.sync(outcome === 'written' ? changes : []),
      });
    });
  }

  datasync(): Promise<void> {
    return this.sync();
  }

  stat() {
    return call(this.#system, () => statOf(this.#inode));
  }

  close(): Promise<void> {
    return call(this.#system, () => {});
  }

  get #file(): File {
    if (this.#inode instanceof Directory) throw systemError('EISDIR', this.#path);
    return this.#inode;
  }

  #syncFile(file: File, changes: File['unsynced']): Promise<void> {
    return this.#system.sync({
      path: this.#path,
      isDirty: changes.length > 0,
      end: (outcome) => (outcome === 'written' ? file.sync(changes) : file.failSync(changes)),
    });
  }
}

export function systemError(code: string, path: string): Error {
  return Object.assign(new Error(`${code}: ${path}`), { code });
}

const modes: Readonly<Record<string, number>> = {
  w: constants.O_CREAT | constants.O_TRUNC,
  wx: constants.O_CREAT | constants.O_EXCL,
};

function link(system: System, path: string, inode: Inode | undefined): void {
  directoryAt(system, dirname(path)).change([basename(path), inode]);
}

function inodeAt({ root }: System, path: string): Inode {
  const inode = root.find(path);
  if (inode === undefined) throw systemError('ENOENT', path);
  return inode;
}

function fileAt(system: System, path: string): File {
  const inode = inodeAt(system, path);
  if (inode instanceof Directory) throw systemError('EISDIR', path);
  return inode;
}

function directoryAt(system: System, path: string): Directory {
  const inode = inodeAt(system, path);
  if (inode instanceof File) throw systemError('ENOTDIR', path);
  return inode;
}

function statOf(inode: Inode) {
  const isFile = inode instanceof File;
  return {
    dev: 1,
    // Inode numbers are only compared for equality, so the object itself will do.
    ino: inode,
    size: isFile ? inode.bytes.length : 0,
    nlink: isFile && !inode.isLinked ? 0 : 1,
    uid: process.getuid?.(),
    isFile: () => isFile,
    isSymbolicLink: () => false,
  };
}

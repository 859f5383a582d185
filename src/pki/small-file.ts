import { constants, type Stats } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { MokvError } from '../shared/errors.ts';
import { fileErrorOf } from '../shared/file-error.ts';
import type { PemSource } from '../shared/pem.ts';

const limits = { pemBytesMax: 1024 * 1024 } as const;

/** Rejects with CONFIG or FILE_PERMISSION. */
export async function readPemFile(path: string): Promise<PemSource> {
  const { bytes } = await readSmallFile(path, limits.pemBytesMax);
  return { name: path, content: bytes };
}

/** Reads a regular file of at most `bytesMax` bytes. Rejects with CONFIG or FILE_PERMISSION. */
export async function readSmallFile(
  path: string,
  bytesMax: number,
): Promise<{ readonly bytes: Buffer; readonly stats: Stats }> {
  let handle: FileHandle | undefined;
  try {
    handle = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const stats = await handle.stat();
    if (!stats.isFile()) throw new MokvError('CONFIG', `${path} is not a file`);
    if (stats.size > bytesMax) {
      throw new MokvError('CONFIG', `${path} is larger than ${bytesMax} bytes`);
    }
    return { bytes: await handle.readFile(), stats };
  } catch (error) {
    throw error instanceof MokvError ? error : fileErrorOf(error, 'read', path);
  } finally {
    await handle?.close();
  }
}

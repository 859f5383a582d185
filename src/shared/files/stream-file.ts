import { open, realpath, stat } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { race } from '../async/abort.ts';
import { MokvError } from '../errors.ts';
import { rethrowFileError } from './file-error.ts';
import { followLinks } from './follow-links.ts';
import { privateMode } from './replace-files.ts';

/**
 * Whether the path is a pipe, a character device or an open descriptor. A stream has no size, can be read only once,
 * and must not be replaced.
 */
export async function isStream(path: string): Promise<boolean> {
  const found = await stat(path).catch(() => undefined);
  if (found?.isFIFO() || found?.isCharacterDevice()) return true;
  return (await descriptorOf(path)) !== undefined;
}

/** Whether an output path is `-`, or another name for stdout such as /dev/stdout. */
export async function isStdout(path: string): Promise<boolean> {
  return path === '-' || (await descriptorOf(path)) === '1';
}

/** `stat` cannot identify a descriptor, because it describes the file that the descriptor was redirected to. */
async function descriptorOf(path: string): Promise<string | undefined> {
  const descriptors = await realpath('/dev/fd').catch(() => undefined);
  const target = await followLinks(path, descriptors);
  return dirname(target) === descriptors ? basename(target) : undefined;
}

/** Opens a stream as the shell's `>>` does, so a FIFO waits for its reader. Errors are converted by `toFileError`. */
export async function writeStream<Result>(
  path: string,
  signal: AbortSignal,
  fill: (put: (data: string | Uint8Array) => Promise<void>) => Promise<Result>,
): Promise<Result> {
  // I/O on a pipe blocks for as long as the other end does, and cannot be canceled.
  const interruptible = async <Value>(io: Promise<Value>): Promise<Value> => {
    await race(io, signal).catch(rethrowFileError('write', path));
    if (signal.aborted) throw new MokvError('CANCELLED', 'interrupted');
    return io;
  };
  const stream = await interruptible(open(path, 'a', privateMode));
  try {
    return await fill((data) => interruptible(stream.writeFile(data)));
  } finally {
    await race(stream.close(), signal);
  }
}

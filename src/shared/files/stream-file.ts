import { constants, lstat, open, readdir, readlink, realpath, stat } from 'node:fs/promises';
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
  await rejectOwnDescriptor(path);
  const stream = await interruptible(open(path, 'a', privateMode));
  try {
    return await fill((data) => interruptible(stream.writeFile(data)));
  } finally {
    await race(stream.close(), signal);
  }
}

/**
 * Without a redirection, as after sudo, /dev/fd/N may be one of Node.js's own descriptors. Linux would open that anew
 * for writing, and the output would be lost. Those are read-only, or pipes whose other end this process reads.
 */
async function rejectOwnDescriptor(path: string): Promise<void> {
  const descriptor = await descriptorOf(path);
  if (descriptor === undefined || process.platform !== 'linux') return;
  const targetOf = (name: string) => readlink(`/dev/fd/${name}`).catch(() => undefined);
  const target = await targetOf(descriptor);
  for (const name of target?.startsWith('pipe:') ? await readdir('/dev/fd') : [descriptor]) {
    // The link's mode shows how the descriptor was opened.
    const link = await lstat(`/dev/fd/${name}`).catch(() => undefined);
    if (link === undefined || link.mode & constants.S_IWUSR || (await targetOf(name)) !== target)
      continue;
    throw new MokvError(
      'USAGE',
      `cannot write ${path}: no file or pipe was passed as that descriptor`,
      {
        hint: `redirect it, as in '${descriptor}>FILE'; sudo closes descriptors, so use - there`,
      },
    );
  }
}

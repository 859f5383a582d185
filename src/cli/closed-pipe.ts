import { constants, fstatSync, openSync, readlinkSync } from 'node:fs';
import { Socket } from 'node:net';

const limits = { pollMs: 1000 } as const;

/** Emits EPIPE on stdout when its reader exits, even if there is nothing to write. */
export function detectClosedPipe(): void {
  const { stdout } = process;
  const stats = fstatSync(stdout.fd);
  if (stats.isFIFO() && process.platform === 'linux') watchPipe();
  // Some shells and most Node.js programs use a socket pair as a pipe. Unlike a pipe, it fails an empty write.
  if (stats.isSocket())
    setInterval(() => stdout.writableLength === 0 && stdout.write(''), limits.pollMs).unref();
}

interface Bindings {
  binding(name: 'tcp_wrap'): { TCP: new (type: number) => { open(fd: number): number } };
}

/**
 * Linux wakes the pollers of a pipe's write end when its last reader exits, and libuv's read then fails with EBADF.
 * Only a TCP handle can poll a write-only descriptor for reading. It needs its own, because libuv is using stdout's.
 */
function watchPipe(): void {
  try {
    // A named pipe can get another reader, as in a loop around `read line < FIFO`.
    if (!readlinkSync('/proc/self/fd/1').startsWith('pipe:')) return;
    const handle = new ((process as unknown as Bindings).binding('tcp_wrap').TCP)(0);
    if (handle.open(openSync('/dev/stdout', constants.O_WRONLY | constants.O_NONBLOCK)) !== 0)
      return;
    const socket = new Socket({ handle } as object).unref();
    socket.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EBADF')
        process.stdout.emit('error', Object.assign(error, { code: 'EPIPE' }));
    });
  } catch {
    // Another user owns the pipe, or /proc is not mounted. The next write detects the closed pipe instead.
  }
}

import { scrypt as scryptInPool } from 'node:crypto';
import { once } from 'node:events';
import { promisify } from 'node:util';
import { Worker } from 'node:worker_threads';
import { serialQueue } from '../../../../shared/async/serial-queue.ts';
import { readLinuxLimits } from '../../../runtime/memory/linux-limits.ts';

/**
 * Changing these parameters invalidates stored hashes (StoredSubject in log.proto). A hash costs 16 MiB and about 40
 * ms.
 */
const cost = { N: 16_384, r: 8, p: 1 } as const;
const hashBytes = 32;

const program = `
  Promise.all([import('node:crypto'), import('node:worker_threads')]).then(([crypto, { parentPort }]) =>
    parentPort.on('message', (request) => parentPort.postMessage(crypto.scryptSync(...request))),
  );
`;

const runSerially = serialQueue();
let thread: Worker | undefined;

/**
 * Runs scrypt on a dedicated, lazily started thread. The allocator retains scrypt's memory per thread, so using Node's
 * four-thread pool would retain 64 MiB. A ulimit would count far more than that for the thread's reserved memory.
 */
export function scrypt(password: string, salt: Uint8Array): Promise<Buffer> {
  return runSerially(async () => {
    if (!thread && readLinuxLimits().some(({ source }) => source === 'ulimit'))
      return promisify<string, Uint8Array, number, object, Buffer>(scryptInPool)(
        password,
        salt,
        hashBytes,
        cost,
      );
    thread ??= new Worker(program, { eval: true, execArgv: [], env: {} });
    const worker = thread;
    worker.ref();
    try {
      // Copy the salt, which may be a slice of a larger buffer.
      worker.postMessage([password, Uint8Array.from(salt), hashBytes, cost]);
      const [hash] = (await once(worker, 'message')) as [Uint8Array];
      return Buffer.from(hash);
    } catch (error) {
      thread = undefined;
      throw error;
    } finally {
      worker.unref();
    }
  });
}

// Setup file. Only a power failure shows whether a file was synced, so in-process tests need not wait for the disk. The
// simulator checks where the syncs are, and the end-to-end tests run the real ones.
import { type FileHandle, open } from 'node:fs/promises';

/** Like a real sync, this uses the thread pool and rejects if the file is closed. */
async function sync(this: FileHandle): Promise<void> {
  await this.stat();
}

const handle = await open(import.meta.filename);
Object.assign(Object.getPrototypeOf(handle), { sync, datasync: sync });
await handle.close();

import { type FileHandle, open } from 'node:fs/promises';
import { onTestFinished, vi } from 'vitest';

/** For the rest of the test, every new file that is open reports mode 777, as on exFAT. */
export async function ignorePermissions(): Promise<void> {
  await using handle = await open(import.meta.filename);
  const prototype: FileHandle = Object.getPrototypeOf(handle);
  const { stat } = prototype;
  const spy = vi.spyOn(prototype, 'stat').mockImplementation(async function (this: FileHandle) {
    const stats = await stat.call(this);
    return stats.size === 0 ? Object.assign(stats, { mode: Number(stats.mode) | 0o777 }) : stats;
  });
  onTestFinished(() => spy.mockRestore());
}

import { mkdir, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { newDataDirectory, removeDataDirectories } from '../../../test/support/data-directory.ts';
import { FailureLatch } from './disk-error.ts';
import { HighWaterMark, type Mark } from './high-water-mark.ts';

afterEach(removeDataDirectories);

function mark(generation: number): Mark {
  return { generation, lastIndex: generation * 10, chain: generation * 1000 };
}

async function newFile(): Promise<string> {
  const dir = await newDataDirectory();
  await mkdir(dir);
  const path = join(dir, 'high-water');
  await HighWaterMark.create(path, mark(1));
  return path;
}

async function openMark(path: string) {
  return HighWaterMark.open(
    path,
    new FailureLatch((error) => {
      throw error;
    }),
  );
}

async function markIn(path: string): Promise<Mark> {
  const opened = await openMark(path);
  await opened.highWaterMark.close();
  return opened.mark;
}

async function zero(path: string, from: number, to: number): Promise<void> {
  const bytes = await readFile(path);
  bytes.fill(0, from, to);
  await writeFile(path, bytes);
}

describe('the high-water mark', () => {
  it('stores its initial value', async () => {
    expect(await markIn(await newFile())).toEqual(mark(1));
  });

  it('holds the last of many marks after it was closed', async () => {
    const path = await newFile();
    const { highWaterMark } = await openMark(path);
    for (let generation = 2; generation <= 500; generation += 1) {
      highWaterMark.advance(mark(generation));
    }
    await highWaterMark.close();
    expect(await markIn(path)).toEqual(mark(500));
  });

  it('leaves no timer when it is closed while marks are being written', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    try {
      const path = await newFile();
      const { highWaterMark } = await openMark(path);
      highWaterMark.advance(mark(2));
      vi.advanceTimersByTime(1000);
      highWaterMark.advance(mark(3));
      await highWaterMark.close();
      expect(vi.getTimerCount()).toBe(0);
      expect(await markIn(path)).toEqual(mark(3));
    } finally {
      vi.useRealTimers();
    }
  });

  it('keeps the mark of the last sync when the write after it was torn', async () => {
    const path = await newFile();
    for (const generation of [2, 3]) {
      const { highWaterMark } = await openMark(path);
      highWaterMark.advance(mark(generation));
      await highWaterMark.close();
    }
    await zero(path, 4, 20);
    expect(await markIn(path)).toEqual(mark(2));
  });

  it('rejects a file that is missing, truncated or corrupt in both slots', async () => {
    const damages = [
      (path: string) => rm(path),
      (path: string) => truncate(path, 0),
      (path: string) => zero(path, 0, 8192),
    ];
    for (const damage of damages) {
      const path = await newFile();
      await damage(path);
      await expect(openMark(path)).rejects.toMatchObject({ code: 'CORRUPT' });
    }
  });
});

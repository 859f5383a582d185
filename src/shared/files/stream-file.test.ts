import { execFileSync } from 'node:child_process';
import { mkdtemp, open, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { isStdout, isStream, writeStream } from './stream-file.ts';

let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mokv-stream-'));
});

afterEach(() => rm(directory, { recursive: true }));

it('tells streams from files, also through links', async () => {
  await using file = await open(join(directory, 'file'), 'w');
  const targets = ['file', 'missing', '.', '/dev/null', `/dev/fd/${file.fd}`, '/dev/stdout'];
  const links = targets.map((_, at) => join(directory, `${at}`));
  for (const [at, target] of targets.entries()) await symlink(target, join(directory, `${at}`));
  expect(await Promise.all(links.map(isStream))).toEqual([false, false, false, true, true, true]);
  expect(await Promise.all(links.map(isStdout))).toEqual([false, false, false, false, false, true]);
});

it('stops writing to a full pipe when it is interrupted', async () => {
  const pipe = join(directory, 'pipe');
  execFileSync('mkfifo', [pipe]);
  const interruption = new AbortController();
  const writing = writeStream(pipe, interruption.signal, (put) => put(Buffer.alloc(4 << 20)));
  await using reader = await open(pipe);
  await reader.read(Buffer.alloc(1));
  interruption.abort();
  await expect(writing).rejects.toMatchObject({ code: 'CANCELLED' });
});

// Verifies that a write is fully synced to disk before it is acknowledged, which kill tests cannot show.

import { spawnSync } from 'node:child_process';
import { mkdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import {
  newDataDirectory,
  readDurableState,
  removeDataDirectories,
} from '../../support/data-directory.ts';
import { canRun } from '../../support/prerequisites.ts';

afterEach(removeDataDirectories);

const writeLog = [
  process.execPath,
  join(import.meta.dirname, '../../support/processes/log-writing-program.ts'),
];

/** Maps strace lines to log operations. The first matching pattern wins. */
const meanings: readonly (readonly [RegExp, string])[] = [
  [/write\(1<.*"(\w+)\\n"/, '$1'],
  [/openat\(.*(\d)\.entries", .*O_DSYNC/, 'open $1 for synced writes'],
  [/pwritev\(.*(\d)\.entries>.*iov_len=262144\}\]/, 'frame with zeros to $1'],
  [/pwritev\(.*(\d)\.entries>/, 'frame to $1'],
  [/f(?:data)?sync\(.*\/log\/\d+\.log>/, 'sync head'],
  [/fsync\(.*\/log>/, 'sync names'],
  [/unlink.*(\d)\.entries"/, 'remove $1'],
];

it('syncs frames, the head and the directory in order before acknowledging a write', async (test) => {
  test.skip(!canRun('strace', 'the tests of system calls', ['strace', 'true']));
  const dir = await newDataDirectory();
  const calls = '-etrace=openat,write,pwritev,fsync,fdatasync,/unlink';
  spawnSync('strace', ['-fy', '--seccomp-bpf', calls, `-o${dir}.trace`, ...writeLog, dir]);
  const steps = (await readFile(`${dir}.trace`, 'utf8')).split('\n').flatMap((line) => {
    const [pattern, meaning = ''] = meanings.find(([each]) => each.test(line)) ?? [];
    return pattern?.exec(line)?.[0].replace(pattern, meaning) ?? [];
  });
  // Segment removal is not awaited, so it may happen before or after the acknowledgment.
  expect(
    steps.slice(steps.indexOf('open 1 for synced writes')).filter((step) => step !== 'compact'),
  ).toEqual([
    ...['open 1 for synced writes', 'sync names', 'frame with zeros to 1'],
    ...['sync head', 'sync names', 'vote'],
    ...['frame to 1', 'append'],
    ...['frame to 1', 'fill'],
    ...['open 2 for synced writes', 'sync names', 'frame with zeros to 2', 'roll'],
    ...['sync head', 'sync names', 'remove 1'],
  ]);
});

it('syncs a data directory that someone else has created into its parents', async (test) => {
  test.skip(!canRun('strace', 'the tests of system calls', ['strace', 'true']));
  const parent = await newDataDirectory();
  const dir = join(parent, 'data');
  await mkdir(dir, { recursive: true });
  spawnSync('strace', ['-fy', '-etrace=fsync', `-o${parent}.trace`, ...writeLog, dir]);
  const trace = await readFile(`${parent}.trace`, 'utf8');
  for (const path of [parent, dirname(parent)]) expect(trace).toContain(`<${path}>`);
});

it('does not acknowledge a partial write', async () => {
  const dir = await newDataDirectory();
  const limited = ['-c', 'ulimit -f 2000; exec "$@"', 'sh', ...writeLog, dir];
  const { stdout, stderr } = spawnSync('sh', limited, { encoding: 'utf8' });
  expect([stdout, stderr]).toEqual(['vote\nappend\n', expect.stringContaining('EFBIG')]);
  expect((await readDurableState(dir)).entries).toHaveLength(2);
});

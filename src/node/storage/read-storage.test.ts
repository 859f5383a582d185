import { execFileSync } from 'node:child_process';
import { appendFile, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import {
  allowSegments,
  entriesBetween,
  entry,
  flipBit,
  hardState,
  newDataDirectory,
  openNode,
  readDurableState,
  removeDataDirectories,
  Writer,
} from '../../../test/support/data-directory.ts';
import {
  releasedCommits,
  releasedSamples,
} from '../../../test/support/processes/released-build.ts';
import { readStorage } from './read-storage.ts';
import { segmentPath } from './segments.ts';

afterEach(removeDataDirectories);

it.each(releasedCommits)(
  'reads the data of %s as startup does, without changes',
  async (commit) => {
    const dir = await newDataDirectory();
    const sample = join(releasedSamples, commit, 'one-node.tar.gz');
    execFileSync('tar', ['-xzf', sample, '-C', dirname(dir)]);
    await expectReadOnly(dir);
  },
);

it('leaves the remains of a crash in place', async () => {
  const dir = await dataDirectory();
  await appendFile(segmentPath(join(dir, 'log'), 1), 'half a frame');
  await writeFile(join(dir, 'snapshots', '2-1.snap.1.tmp'), 'unfinished');
  await writeFile(join(dir, 'snapshots', '2-1.snap'), 'corrupt');
  await expectReadOnly(dir);
});

it('works without a temporary directory, and leaves no copy behind', async () => {
  const dir = await dataDirectory();
  const names = await readdir(dir);
  vi.stubEnv('TMPDIR', join(dir, 'missing'));
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await readStorage(dir, 'n1', async ({ entries }) => entries.length)).toBe(3);
  expect(await readdir(dir)).toEqual(names);
});

it('does not create a missing lock file or snapshot directory', async () => {
  const dir = await dataDirectory();
  for (const name of ['log/LOCK', 'snapshots']) await rm(join(dir, name), { recursive: true });
  await expectReadOnly(dir);
});

it.each([
  ['acknowledged writes were lost', (dir: string) => flipBit(segmentPath(join(dir, 'log'), 1), 40)],
  ['the high-water mark is missing', (dir: string) => rm(join(dir, 'high-water'))],
  ['the Raft log is missing', (dir: string) => rm(join(dir, 'log'), { recursive: true })],
  ['LevelDB cannot open the log', (dir: string) => rm(join(dir, 'log', 'CURRENT'))],
])('reports that %s', async (problem, corrupt) => {
  const dir = await dataDirectory();
  await corrupt(dir);
  await expect(readStorage(dir, 'n1', async () => undefined)).rejects.toMatchObject({
    code: 'CORRUPT',
    message: expect.stringMatching(`^${dir}/.*${problem}`),
  });
});

it('fails if a node that it cannot lock out uses the directory meanwhile', async () => {
  const dir = await dataDirectory();
  await rm(join(dir, 'log', 'LOCK'));
  const reading = readStorage(dir, 'n1', async () => {
    const { storage } = await openNode(dir);
    await new Writer(storage).write({ entries: [entry(4, 1)] });
    await storage.close();
  });
  await expect(reading).rejects.toThrow('another mokv is running on this data directory');
});

async function dataDirectory(): Promise<string> {
  const dir = await newDataDirectory();
  await allowSegments(dir);
  const { storage } = await openNode(dir);
  const writer = new Writer(storage);
  await writer.write({ hardState: hardState(1) });
  await writer.write({ entries: entriesBetween(1, 3, 1) });
  await storage.close();
  return dir;
}

async function expectReadOnly(dir: string): Promise<void> {
  const before = await describeTree(dir);
  const durable = await readStorage(dir, 'n1', async (found) => found);
  expect(await describeTree(dir)).toEqual(before);
  expect(durable).toEqual(await readDurableState(dir));
}

async function describeTree(dir: string): Promise<string[]> {
  const names = ['.', ...(await readdir(dir, { recursive: true }))].sort();
  return Promise.all(
    names.map(async (name) => {
      const found = await stat(join(dir, name), { bigint: true });
      const content = found.isFile() ? await readFile(join(dir, name), 'base64') : '';
      return `${name} ${found.ctimeNs} ${content}`;
    }),
  );
}

import { mkdir, readdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import {
  newDataDirectory,
  openNode,
  readDurableState,
  removeDataDirectories,
} from '../../../test/support/data-directory.ts';
import { finishSettingAside, setAside } from './set-aside.ts';

const cluster = '0123456789abcdef';

afterEach(removeDataDirectories);

describe('setAside', () => {
  it('moves the data to a subdirectory and leaves an empty node', async () => {
    const dir = await nodeInTerm(3);
    await writeFile(join(dir, 'gossip.snapshot'), 'who was there');
    const kept = await setAside(dir, cluster);
    expect((await readDurableState(dir)).hardState.term).toBe(0);
    expect((await readDurableState(kept)).hardState.term).toBe(3);
    expect(await readdir(dir)).toContain('gossip.snapshot');
  });

  it('resumes after a crash', async () => {
    const dir = await nodeInTerm(3);
    const unfinished = join(dir, `aside-${cluster}.tmp`);
    await mkdir(unfinished);
    await rename(join(dir, 'node.json'), join(unfinished, 'node.json'));
    await finishSettingAside(dir, cluster);
    expect((await readDurableState(join(dir, `aside-${cluster}`))).hardState.term).toBe(3);
    expect((await readDurableState(dir)).hardState.term).toBe(0);
  });

  it('does nothing if no move was started', async () => {
    const dir = await nodeInTerm(3);
    await finishSettingAside(dir, cluster);
    expect((await readDurableState(dir)).hardState.term).toBe(3);
  });
});

async function nodeInTerm(term: number): Promise<string> {
  const dir = await newDataDirectory();
  const { storage } = await openNode(dir);
  const hardState = { term, votedFor: '', votedForAddress: '' };
  await storage.write({ sequence: 1, hardState, entries: [] });
  await storage.close();
  return dir;
}

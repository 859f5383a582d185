import { cpSync, existsSync, readdirSync, readlinkSync } from 'node:fs';
import { readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Level } from 'level';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  allowSegments,
  copyOf,
  entriesBetween,
  entry,
  hardState,
  newDataDirectory,
  openNode,
  readDurableState,
  removeDataDirectories,
  snapshotMeta,
  Writer,
} from '../../../test/support/data-directory.ts';
import { seededRandom, testSeed } from '../../../test/support/seeded-random.ts';
import { MokvError } from '../../shared/errors.ts';

/** Files to corrupt. Each pattern selects the largest matching file in the data directory. */
const targets = {
  'LevelDB .log': /^log\/\d+\.log$/,
  'LevelDB .ldb': /^log\/\d+\.ldb$/,
  'LevelDB MANIFEST': /^log\/MANIFEST-/,
  'LevelDB CURRENT': /^log\/CURRENT$/,
  'LevelDB LOG': /^log\/LOG$/,
  'LevelDB LOCK': /^log\/LOCK$/,
  'the segment': /^log\/\d+\.entries$/,
  'high-water': /^high-water$/,
  'node.json': /^node\.json$/,
  'newest snapshot': /^snapshots\/4/,
  'the log': /^log$/,
  'the snapshots': /^snapshots$/,
} as const;

type Target = keyof typeof targets;
type Outcome = 'all data' | 'refused';
type Damage = (path: string) => Promise<void>;

const flips = 6;

const damages: Record<string, Damage> = {
  'cut to half': (path) => rewrite(path, (bytes) => bytes.subarray(0, bytes.length >>> 1)),
  'cut by a byte': (path) => rewrite(path, (bytes) => bytes.subarray(0, -1)),
  emptied: (path) => rewrite(path, () => Buffer.alloc(0)),
  zeroed: (path) => rewrite(path, (bytes) => Buffer.alloc(bytes.length)),
  deleted: (path) => rm(path, { recursive: true }),
  ...Object.fromEntries(
    Array.from({ length: flips }, (_, number) => [
      `flipped bit ${number + 1} of ${flips}`,
      (path: string) => rewrite(path, (bytes) => withFlippedBit(bytes, number)),
    ]),
  ),
};

const withoutSegments = Object.keys(targets).filter((name) => name !== 'the segment');
const withoutSnapshots = withoutSegments.filter((name) => !name.endsWith(' snapshot'));

const states = {
  'in LevelDB log files': { makeState: stateInLogFiles, names: withoutSnapshots },
  'in LevelDB tables': { makeState: stateInTables, names: withoutSnapshots },
  'after a snapshot': { makeState: stateAfterSnapshot, names: withoutSegments },
  'in a segment': {
    makeState: stateInSegment,
    names: ['the segment', 'LevelDB .log', 'LevelDB .ldb'],
  },
} as const;

afterAll(removeDataDirectories);

describe.each(Object.entries(states))('data %s', (_, { makeState, names }) => {
  let dir = '';
  let intact: Awaited<ReturnType<typeof readDurableState>>;
  let paths: string[] = [];

  beforeAll(async () => {
    dir = await newDataDirectory();
    await makeState(dir);
    intact = await readDurableState(await copyOf(dir));
    paths = await largestFirst(dir);
  });

  it.each(names as Target[])('is complete or rejected after corruption of %s', async (name) => {
    const target = paths.find((path) => targets[name].test(path)) ?? 'missing';
    const whole = name === 'the log' || name === 'the snapshots';
    const kinds = whole ? ['deleted'] : Object.keys(damages);
    const outcomes = kinds.map(async (damage) => {
      const copy = await newDataDirectory();
      cpSync(dir, copy, { recursive: true });
      await damages[damage]?.(join(copy, target));
      const outcome = await outcomeOf(copy, intact);
      expect(openFilesIn(copy)).toEqual([]);
      return [damage, outcome] as const;
    });
    for (const [damage, outcome] of await Promise.all(outcomes)) {
      const expected = expectedOutcome(name, damage) ?? outcome;
      expect(`${damage}: ${outcome}`).toBe(`${damage}: ${expected}`);
    }
  });
});

/** Returns undefined if either outcome is valid, depending on the corrupted byte or the state. */
function expectedOutcome(target: Target, damage: string): Outcome | undefined {
  switch (target) {
    case 'LevelDB LOG':
    case 'LevelDB LOCK':
      return 'all data';
    case 'node.json':
    case 'LevelDB .ldb':
    case 'newest snapshot':
    case 'the snapshots':
      return undefined;
    case 'high-water':
      return damage.startsWith('flipped') || damage.startsWith('cut') ? undefined : 'refused';
    case 'the segment':
    case 'LevelDB .log':
    case 'LevelDB MANIFEST':
    case 'LevelDB CURRENT':
    case 'the log':
      return 'refused';
  }
}

async function outcomeOf(dir: string, intact: unknown): Promise<Outcome> {
  try {
    expect(await readDurableState(dir)).toEqual(intact);
    return 'all data';
  } catch (error) {
    if (!(error instanceof MokvError)) throw error;
    expect(['CORRUPT', 'CONFIG', 'DISK']).toContain(error.code);
    expect(error.message).not.toContain('\n');
    return 'refused';
  }
}

/** The files below this path that the process has open. Empty on systems without /proc. */
function openFilesIn(dir: string): string[] {
  const handles = existsSync('/proc/self/fd') ? readdirSync('/proc/self/fd') : [];
  return handles.map(pathOf).filter((path) => path.startsWith(`${dir}/`));
}

/** Empty if the file was closed in the meantime. */
function pathOf(handle: string): string {
  try {
    return readlinkSync(`/proc/self/fd/${handle}`);
  } catch {
    return '';
  }
}

async function stateInLogFiles(dir: string): Promise<void> {
  const { storage } = await openNode(dir);
  const writer = new Writer(storage);
  await writer.write({ hardState: hardState(2, 'n1'), entries: entriesBetween(1, 40, 1) });
  for (let index = 41; index <= 60; index += 1) {
    await writer.write({ entries: entriesBetween(index, index, 2) });
  }
  await storage.close();
}

async function stateInTables(dir: string): Promise<void> {
  await stateInLogFiles(dir);
  await compactLevel(dir);
  const { storage } = await openNode(dir);
  await new Writer(storage).write({ truncateFrom: 55, entries: entriesBetween(55, 58, 2) });
  await storage.close();
}

async function stateAfterSnapshot(dir: string): Promise<void> {
  await stateInLogFiles(dir);
  const { storage } = await openNode(dir);
  const writer = new Writer(storage);
  await writer.saveSnapshot(snapshotMeta(40, 1), Buffer.alloc(70_000, 'forty'));
  await writer.write({ compactTo: 30 });
  await storage.close();
}

async function stateInSegment(dir: string): Promise<void> {
  await stateInLogFiles(dir);
  await allowSegments(dir);
  const { storage } = await openNode(dir);
  const writer = new Writer(storage);
  await writer.write({ truncateFrom: 55, entries: entriesBetween(55, 58, 2) });
  // This entry is large enough to overwrite all the zero padding.
  await writer.write({ entries: [entry(59, 2, 'x'.repeat(300_000))] });
  await storage.close();
}

async function compactLevel(dir: string): Promise<void> {
  const options = { keyEncoding: 'buffer', compression: false };
  const database = new Level<Buffer, Buffer>(join(dir, 'log'), options);
  await database.open();
  if (!('compactRange' in database) || typeof database.compactRange !== 'function') {
    throw new Error('this is not classic-level');
  }
  await database.compactRange(Buffer.from([0]), Buffer.from([255]));
  await database.close();
}

async function largestFirst(dir: string): Promise<string[]> {
  const paths = await readdir(dir, { recursive: true });
  const sized = paths.map(async (path) => ({ path, size: (await stat(join(dir, path))).size }));
  return (await Promise.all(sized)).sort((a, b) => b.size - a.size).map(({ path }) => path);
}

async function rewrite(path: string, change: (bytes: Buffer) => Buffer): Promise<void> {
  await writeFile(path, change(await readFile(path)));
}

function withFlippedBit(bytes: Buffer, number: number): Buffer {
  const random = seededRandom(testSeed + number);
  const slice = bytes.length / flips;
  const byte = Math.min(bytes.length - 1, Math.floor((number + random()) * slice));
  if (byte >= 0) bytes.writeUInt8(bytes.readUInt8(byte) ^ (1 << Math.floor(random() * 8)), byte);
  return bytes;
}

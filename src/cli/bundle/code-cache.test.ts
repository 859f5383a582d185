import {
  chmodSync,
  globSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { CodeCache } from './code-cache.ts';

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'mokv-cache-'));
});

afterEach(() => rmSync(directory, { recursive: true }));

/** One run of a program with one script. */
function run(code: string, cacheDirectory = directory) {
  const cache = new CodeCache(cacheDirectory);
  const script = cache.compile(Buffer.from(code), '/program/a.cjs');
  const result: unknown = script.runInThisContext();
  cache.save();
  return { result, isHit: script.cachedDataRejected === false };
}

function savedFile(): string {
  const files = globSync(join(directory, '*/*'));
  expect(files).toEqual([expect.stringMatching(/\/a\.cjs$/)]);
  return files[0] as string;
}

it('gives the second run the code of the first, from a file that only its owner can change', () => {
  expect(run('1 + 1')).toEqual({ result: 2, isHit: false });
  const { ino, mode } = statSync(savedFile());
  expect(mode & 0o777).toBe(0o600);
  expect(run('1 + 1')).toEqual({ result: 2, isHit: true });
  expect(statSync(savedFile()).ino).toBe(ino);
});

it('does not run the code of another source of the same length', () => {
  run('2 + 2');
  expect(run('2 + 3')).toEqual({ result: 5, isHit: false });
});

it.each([
  ['is empty', () => Buffer.alloc(0)],
  ['is cut short', (saved: Buffer) => saved.subarray(0, -10)],
  ['has other bytes', (saved: Buffer) => saved.fill(1, 60, 70)],
])('replaces a file that %s', (_, damage) => {
  run('3 + 3');
  writeFileSync(savedFile(), damage(readFileSync(savedFile())));
  expect(run('3 + 3')).toEqual({ result: 6, isHit: false });
  expect(run('3 + 3').isHit).toBe(true);
});

it('does not run a file that others may change', () => {
  run('5 + 5');
  chmodSync(savedFile(), 0o666);
  expect(run('5 + 5')).toEqual({ result: 10, isHit: false });
});

it('does without a directory that cannot be made', () => {
  const file = join(directory, 'file');
  writeFileSync(file, '');
  expect(run('4 + 4', file)).toEqual({ result: 8, isHit: false });
});

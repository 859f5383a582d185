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

/** Simulates one run of a single-script program. */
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

it('reuses bytecode from the first run, stored in a file that only its owner can write', () => {
  expect(run('1 + 1')).toEqual({ result: 2, isHit: false });
  const { ino, mode } = statSync(savedFile());
  expect(mode & 0o777).toBe(0o600);
  expect(run('1 + 1')).toEqual({ result: 2, isHit: true });
  expect(statSync(savedFile()).ino).toBe(ino);
});

it('does not run bytecode from a different source of the same length', () => {
  run('2 + 2');
  expect(run('2 + 3')).toEqual({ result: 5, isHit: false });
});

it.each([
  ['is empty', () => Buffer.alloc(0)],
  ['is truncated', (saved: Buffer) => saved.subarray(0, -10)],
  ['has modified contents', (saved: Buffer) => saved.fill(1, 60, 70)],
])('replaces a file that %s', (_, damage) => {
  run('3 + 3');
  writeFileSync(savedFile(), damage(readFileSync(savedFile())));
  expect(run('3 + 3')).toEqual({ result: 6, isHit: false });
  expect(run('3 + 3').isHit).toBe(true);
});

it('does not run a file that other users can write', () => {
  run('5 + 5');
  chmodSync(savedFile(), 0o666);
  expect(run('5 + 5')).toEqual({ result: 10, isHit: false });
});

it('works if the cache directory cannot be created', () => {
  const file = join(directory, 'file');
  writeFileSync(file, '');
  expect(run('4 + 4', file)).toEqual({ result: 8, isHit: false });
});

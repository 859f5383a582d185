import {
  chmodSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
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
  expect(files).toEqual([expect.stringMatching(/-a\.cjs$/)]);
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
  const otherBytecode = readFileSync(savedFile());
  rmSync(savedFile());
  run('2 + 3');
  writeFileSync(savedFile(), otherBytecode);
  expect(run('2 + 3')).toEqual({ result: 5, isHit: false });
});

it('keeps the bytecode of two versions that take turns', () => {
  const hits = ['6 + 1', '6 + 2', '6 + 1', '6 + 2'].map((code) => run(code).isHit);
  expect(hits).toEqual([false, false, true, true]);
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

describe('pruning', () => {
  const uid = process.getuid?.() ?? 0;
  const oldNode = `v20.19.0-x64-1f-${uid}`;

  /** Makes everything in the cache look as if it was last modified `days` earlier. */
  function age(days: number): void {
    for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' })) {
      const path = join(directory, name);
      const time = new Date(statSync(path).mtimeMs - days * 24 * 60 * 60 * 1000);
      utimesSync(path, time, time);
    }
  }

  function create(name: string): string {
    const path = join(directory, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, '');
    return path;
  }

  it('deletes a version that is unused for 30 days, and keeps one that is in use', () => {
    run('"used"');
    run('"unused"');
    age(29);
    run('"used"');
    run('"new"');
    expect(globSync(join(directory, '*/*'))).toHaveLength(3);
    age(2);
    run('"newer"');
    expect([run('"used"').isHit, run('"unused"').isHit]).toEqual([true, false]);
  });

  it("deletes an old Node.js version's directory, but only after a miss", () => {
    run('7 + 1');
    create(`${oldNode}/start.cjs`);
    create(`${oldNode}/4711.tmp`);
    age(31);
    run('7 + 1');
    expect(readdirSync(directory)).toContain(oldNode);
    run('7 + 2');
    expect(readdirSync(directory)).not.toContain(oldNode);
  });

  it('deletes nothing that is not its own, and follows no links', () => {
    const foreign = [
      'a.cjs',
      'project/a.cjs',
      `${oldNode}/notes.txt`,
      `${oldNode}/folder.cjs/a.cjs`,
      `v20.19.0-x64-1f-${uid + 1}/a.cjs`,
    ].map(create);
    const own = create(`${oldNode}/a.cjs`);
    age(31);
    symlinkSync('project', join(directory, `v22.0.0-x64-1f-${uid}`));
    run('8 + 1');
    expect([...foreign, own].filter(existsSync)).toEqual(foreign);
  });
});

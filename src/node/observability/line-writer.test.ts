import { execFileSync } from 'node:child_process';
import { constants } from 'node:fs';
import {
  mkdir,
  mkdtemp,
  open,
  readdir,
  readFile,
  rename,
  rm,
  stat,
  truncate,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { until } from '../../../test/support/poll.ts';
import { DiskReserve } from '../storage/disk-reserve.ts';
import { LineFile } from './line-file.ts';
import { LineWriter } from './line-writer.ts';

let directory: string;
let file: string;
let told: string[];
let writer: LineWriter;

const writerTo = (place: string | number, options = {}): LineWriter =>
  new LineWriter({
    file: new LineFile(place, new DiskReserve(), options),
    onThread: (work) => work(),
    lostLine: (count) => `lost ${count}\n`,
    onLost: () => undefined,
    onFailed: (reason) => told.push(reason.replace(/:.*/, '')),
    onRecovered: () => told.push('works again'),
  });

const written = (path: string, text: string): Promise<true> =>
  until(`${path} to hold ${text}`, async () => {
    const found = await readFile(path, 'utf8').catch(() => undefined);
    return found === text || undefined;
  });

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mokv-lines-'));
  file = join(directory, 'audit.log');
  told = [];
  writer = writerTo(file);
});

afterEach(async () => {
  await writer.close();
  await rm(directory, { recursive: true });
});

it('appends to a private file, after a line that a crash has cut off', async () => {
  writer.write('a\n');
  await writer.close();
  expect((await stat(file)).mode & 0o777).toBe(0o600);
  await writeFile(file, 'b', { flag: 'a' });
  writer = writerTo(file);
  writer.write('c\n');
  expect(await writer.close()).toBe(0);
  expect(await readFile(file, 'utf8')).toBe('a\nb\nc\n');
});

it('reopens a renamed file, and writes from the start of a truncated one', async () => {
  writer.write('a\n');
  await written(file, 'a\n');
  await rename(file, `${file}.1`);
  writer.write('b\n');
  await written(file, 'b\n');
  await truncate(file);
  writer.write('c\n');
  await written(file, 'c\n');
  expect(await readFile(`${file}.1`, 'utf8')).toBe('a\n');
  expect(told).toEqual([]);
});

it('rotates a full file between lines, and keeps one private predecessor', async () => {
  await writeFile(file, 'from an earlier run\n');
  writer = writerTo(file, { rotateBytes: 4 });
  const append = async (line: string): Promise<string[]> => {
    writer.write(line);
    await until(
      'the write',
      async () => (await readFile(file, 'utf8').catch(() => '')).endsWith(line) || undefined,
    );
    return Promise.all([`${file}.1`, file].map((path) => readFile(path, 'utf8')));
  };
  expect(await append('a\n')).toEqual(['from an earlier run\n', 'a\n']);
  expect(await append('bbb\n')).toEqual(['from an earlier run\n', 'a\nbbb\n']);
  expect(await append('c\n')).toEqual(['a\nbbb\n', 'c\n']);
  expect(await readdir(directory)).toEqual(['audit.log', 'audit.log.1']);
  expect((await stat(`${file}.1`)).mode & 0o777).toBe(0o600);
  expect(told).toEqual([]);
});

it('reports a file that cannot be rotated instead of growing it, and then recovers', async () => {
  await writeFile(file, 'full\n');
  await mkdir(`${file}.1`);
  writer = writerTo(file, { rotateBytes: 4 });
  writer.write('a\n');
  expect(await until('the alarm', () => told[0])).toBe('EISDIR');
  await rm(`${file}.1`, { recursive: true });
  await written(file, 'a\n');
  expect(await readFile(`${file}.1`, 'utf8')).toBe('full\n');
});

it('reports a missing directory once, and flushes when it reappears', async () => {
  writer.write('a\n');
  await written(file, 'a\n');
  await rm(directory, { recursive: true });
  writer.write('b\n');
  await until('the alarm', () => told[0]);
  expect(writer.failure).toMatch(/^ENOENT/);
  writer.write('c\n');
  await mkdir(directory);
  await written(file, 'b\nc\n');
  await until('the end of the alarm', () => told[1]);
  expect([told, writer.failure]).toEqual([['ENOENT', 'works again'], undefined]);
});

it('buffers up to a limit on a full disk, then counts dropped lines', async () => {
  writer = writerTo('/dev/full');
  const line = `${'x'.repeat(1024 * 1024 - 1)}\n`;
  writer.write(line);
  await until('the alarm', () => told[0]);
  for (let lines = 0; lines < 18; lines += 1) writer.write(line);
  expect(told).toEqual(['ENOSPC']);
  // One line is being written, 16 lines wait, and two were dropped.
  expect(await writer.close()).toBe(19);
});

it('records the number of dropped lines in the file', async () => {
  await rm(directory, { recursive: true });
  const line = `${'x'.repeat(8 * 1024 * 1024 - 1)}\n`;
  for (let lines = 0; lines < 5; lines += 1) writer.write(line);
  await mkdir(directory);
  const last = await until('a record of lost lines', async () => {
    const text = await readFile(file, 'utf8').catch(() => '');
    return /\nlost \d+\n$/.exec(text)?.[0];
  });
  expect(last).toBe('\nlost 3\n');
});

it('does not interleave lines from two writers on one pipe', async () => {
  execFileSync('mkfifo', [file]);
  const pipe = await open(file, constants.O_RDWR | constants.O_NONBLOCK);
  await using reader = await open(file);
  const read = reader.readFile('utf8');
  const lines = ['a', 'b'].map((letter) => letter.repeat(200_000));
  const closed = lines.map((line) => writerTo(pipe.fd).close(`${line}\n`));
  expect(await Promise.all(closed)).toEqual([0, 0]);
  await pipe.close();
  expect((await read).replaceAll(/(.)\1+/g, '$1')).toBe('a\nb\n');
});

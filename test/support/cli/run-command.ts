import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect } from 'vitest';
import { until } from '../poll.ts';
import { commandsForEachTest } from './command-cluster.ts';

/** A program that appends the variable A to the file `log` at each start. */
export const logging = "sh -c 'printf $A >> ~/log; exec sleep 100'";

/** Gives each test of `mokv run` the key `c/a`, and a directory with the template `in`, which prints that key. */
export function runForEachTest() {
  const cluster = commandsForEachTest();
  let home: string;
  let stop: (() => Promise<unknown>) | undefined;

  beforeEach(() => {
    home = mkdtempSync(join(tmpdir(), 'mokv-run-'));
    save('in', '{{ key.a }}');
    cluster.setKeys({ 'c/a': '1' });
  });

  afterEach(async () => {
    await stop?.();
    rmSync(home, { recursive: true });
  });

  const at = (name: string): string => join(home, name);
  const save = (name: string, text: string | Buffer): void => writeFileSync(at(name), text);
  const read = (name: string): string =>
    existsSync(at(name)) ? readFileSync(at(name), 'utf8') : '';
  const holds = (name: string, text: string) =>
    expect.poll(() => read(name), { timeout: 20_000 }).toBe(text);

  /** Splits a command line on spaces, honoring single quotes. `~` expands to the test directory. */
  function wordsOf(line: string): string[] {
    return [...`run ${line}`.matchAll(/'([^']*)'|\S+/g)].map(([word, text = word]) =>
      text.replaceAll('~', home),
    );
  }

  const run = (line: string) => cluster.run(wordsOf(line));

  /** Starts `mokv run` and returns a function that waits for a message on stderr. */
  function start(line: string): (note: string) => Promise<unknown> {
    const ending = new AbortController();
    let notes = { text: '' };
    const ended = cluster.run(wordsOf(line.includes('--settle') ? line : `--settle 20ms ${line}`), {
      signal: ending.signal,
      started: ({ stderr }) => {
        notes = stderr;
      },
    });
    stop = () => {
      ending.abort('SIGTERM');
      return ended;
    };
    return (note) => until(note, () => notes.text.includes(note) || undefined);
  }

  async function expectRefusal(line: string, exit: number, message: string): Promise<void> {
    expect(await run(line)).toMatchObject({ exit, stderr: expect.stringContaining(message) });
  }

  return { cluster, at, save, read, holds, run, start, stop: () => stop?.(), expectRefusal };
}

import { PassThrough } from 'node:stream';
import { Chalk } from 'chalk';
import { expect, it } from 'vitest';
import { TerminalOutput } from './terminal-output.ts';

it('tracks the last line across stdout and stderr', () => {
  const terminal = new PassThrough();
  const screen = new TerminalOutput(terminal, terminal, new Chalk());
  screen.stdout.write('one\ntwo');
  screen.stderr.write(' three');
  expect(screen.lastLine).toBe('two three');
  screen.stderr.write('\rfour');
  expect(screen.lastLine).toBe('four');
  screen.ensureNewLine();
  screen.ensureNewLine();
  expect(screen.lastLine).toBe('');
  expect(terminal.read(terminal.readableLength).toString()).toBe(
    `one\ntwo three\rfour\n${' '.repeat(80)}\r`,
  );
});

it('keeps only the end of a line that never ends', () => {
  const terminal = new PassThrough().resume();
  const screen = new TerminalOutput(terminal, terminal, new Chalk());
  screen.stdout.write(`${'key\0'.repeat(10_000)}last`);
  expect(screen.lastLine).toMatch(/^.{1,4096}$/s);
  expect(screen.lastLine.endsWith('last')).toBe(true);
});

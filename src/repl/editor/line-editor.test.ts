import { PassThrough } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { LineEditor } from './line-editor.ts';
import { TerminalInput } from './terminal-input.ts';

const cursorUp = (rows: number): string => `\x1b[${rows}A`;

it('redraws a wrapped prompt from its first row, unless it has just printed above it', () => {
  const ignore = (): void => undefined;
  const keyboard = Object.assign(new PassThrough(), { setRawMode: ignore });
  const input = new TerminalInput(keyboard, { paste: ignore, interrupt: ignore });
  const output = Object.assign(new PassThrough({ encoding: 'utf8' }), { isTTY: true, columns: 10 });
  const editor = new LineEditor(input, output, {
    line: ignore,
    interrupt: ignore,
    close: ignore,
    complete: async () => ({ candidates: [], typed: '' }),
    hint: async () => '',
  });
  onTestFinished(() => editor.close());
  editor.promptOver('a prompt of three rows> ');
  expect(output.read()).toContain(cursorUp(2));
  editor.printAbove('note\n');
  expect(output.read().split('note\n')[1]).not.toContain(cursorUp(2));
});

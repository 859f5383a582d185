import { Chalk } from 'chalk';
import * as fc from 'fast-check';
import { expect, it, onTestFinished, vi } from 'vitest';
import { stallProofClockForFile } from '../../../../test/support/stall-proof-clock.ts';
import { FakeTerminal } from '../../../../test/support/tui/example-screen.ts';
import type { LineCompletion } from '../../../terminal/command-shell.ts';
import { insertText } from '../../../terminal/editor/apply-key.ts';
import { newEditor } from '../../../terminal/editor/editor-state.ts';
import { layoutEditor } from '../../../terminal/editor/layout.ts';
import { plain, textOf } from '../../../terminal/styled-text.ts';
import { LineEditor } from './line-editor.ts';
import { PromptScreen } from './prompt-screen.ts';

stallProofClockForFile();

const completion: LineCompletion = {
  typed: 'a',
  common: 'ab',
  isCutOff: false,
  candidates: ['abc', 'abd'].map((label) => ({
    label,
    text: `${label} `,
    tone: 'normal',
    description: '1 B',
  })),
};

function screenOf({ stdout }: FakeTerminal, hasColor = true): PromptScreen {
  return new PromptScreen(stdout, new Chalk({ level: 1 }), hasColor);
}

function open({ complete = async () => completion, hasColor = true, columns = 30 } = {}) {
  const terminal = new FakeTerminal(columns, 8);
  const events: (string | undefined)[] = [];
  const editor = new LineEditor({
    stdin: terminal.stdin as never,
    stdout: terminal.stdout as never,
    screen: screenOf(terminal, hasColor),
    history: { entries: ['get old'] },
    complete,
    suggest: (line) => (line === 'li' ? 'st config/' : ''),
    advise: async (line) => ({
      marks: [{ start: 0, end: 3, tone: 'bad' }],
      hint: line === 'get' ? ' <key>' : '',
    }),
    onLine: (text) => events.push(text),
    onInterrupt: () => events.push('interrupt'),
    onEnd: () => events.push('end'),
  });
  editor.start();
  onTestFinished(() => editor.stop());
  const prompt = () => editor.prompt(plain('> '));
  prompt();
  const shows = (text: string) => expect.poll(() => terminal.text()).toBe(text);
  return { terminal, editor, events, prompt, shows };
}

const paste = (text: string): string => `\x1b[200~${text}\x1b[201~`;

it('keeps keys and pastes for later prompts, one line each', async () => {
  const { terminal, events, prompt, shows } = open();
  terminal.press(`one\rtwo${paste('\rlines\r')}\r\x04`);
  await expect.poll(() => events).toEqual(['one']);
  prompt();
  await expect.poll(() => events).toEqual(['one', 'two\nlines']);
  prompt();
  await expect.poll(() => events).toEqual(['one', 'two\nlines', undefined]);
  await shows('> one\n> two\n... lines\n>');
});

it('drops what was typed ahead of Ctrl-C', async () => {
  const { terminal, events, prompt, shows } = open();
  terminal.press('one\r');
  await expect.poll(() => events).toEqual(['one']);
  terminal.press('two\r\x03three');
  await expect.poll(() => events).toEqual(['one', 'interrupt']);
  prompt();
  await shows('> one\n> three');
});

it('applies the keys after Tab to its completion, and erases the menu at Enter', async () => {
  const { terminal, shows } = open();
  terminal.press('x a\t\t\t');
  await shows('> x abd\n  abc  1 B\n▸ abd  1 B');
  terminal.press('\x1b[Zy\r');
  await shows('> x abc y');
});

it('keeps typing while a completion hangs, and then ignores it', async () => {
  const late = Promise.withResolvers<LineCompletion>();
  const { terminal, shows } = open({ complete: () => late.promise });
  terminal.press('a\tx');
  await shows('> ax');
  late.resolve(completion);
  terminal.press('y');
  await shows('> axy');
});

it('stays in the menu when an Esc turns out to start an arrow key', async () => {
  const { terminal, shows } = open();
  terminal.press('x a\t\t');
  await shows('> x abc\n▸ abc  1 B\n  abd  1 B');
  terminal.press('\x1b');
  await shows('> x ab');
  terminal.press('[B');
  await shows('> x abd\n  abc  1 B\n▸ abd  1 B');
});

it.each([
  ['\x1bOd', 'a Xbb'],
  ['\x1b\x1b[D', 'a Xbb'],
  ['\x1bB', 'a Xbb'],
  ['\x1b[1;2D', 'a bXb'],
  ['\x1b_', 'a bbX'],
  ['\x1b^', 'a bbX'],
  ['\x1bX', 'a bbX'],
])('types on after %j', async (key, line) => {
  const { terminal, events } = open();
  terminal.press(`a bb${key}X\r`);
  await expect.poll(() => events).toEqual([line]);
});

it.each(['\x1b[C', '\x1b[F', '\x06', '\x05'])('accepts a dim suggestion with %j', async (key) => {
  const { terminal, events } = open({ hasColor: false });
  terminal.press('li');
  await expect.poll(() => terminal.styledText()).toBe('> ⟦b:li⟧⟦d:st config/⟧');
  terminal.press(`${key}\r`);
  await expect.poll(() => events).toEqual(['list config/']);
});

it('clips a suggestion to its row, and neither runs it nor accepts it from within the line', async () => {
  const { terminal, events, shows } = open({ columns: 10 });
  terminal.press('li');
  await shows('> list c…');
  terminal.press('\x1b[D\x1b[F\r');
  await expect.poll(() => events).toEqual(['li']);
  await shows('> li');
});

it('offers no history or completion in an answer, and accepts an open quote', async () => {
  const { terminal, editor, events, shows } = open();
  terminal.press('\r');
  await expect.poll(() => events).toEqual(['']);
  terminal.stdout.write('Sure? ');
  editor.ask('Sure? ');
  terminal.press("\x1b[Aa\t'\r");
  await expect.poll(() => events).toEqual(['', "a'"]);
  await shows(">\nSure? a'");
});

it('tells the hint from typed text without color', async () => {
  const { terminal } = open({ hasColor: false });
  terminal.press('get');
  await expect.poll(() => terminal.styledText()).toBe('> ⟦b:get⟧⟦d: <key>⟧');
});

it('echoes a typed character without redrawing the line', async () => {
  const { terminal, shows } = open();
  terminal.press('set key');
  await shows('> set key');
  const write = vi.spyOn(terminal.stdout, 'write');
  terminal.press('s');
  await shows('> set keys');
  expect(write.mock.calls.map(([text]) => text)).toEqual(['\x1b[Js \x1b[11G']);
});

it('scrolls input that is taller than the window', async () => {
  const { terminal, events, shows } = open();
  const lines = Array.from({ length: 1000 }, (_, at) => `${at + 1}`).join('\n');
  terminal.press(paste(lines) + '\x1b[A'.repeat(500));
  await shows('(497 lines above)\n... 498\n... 499\n... 500\n... 501\n... 502\n(498 lines below)');
  terminal.press('\r');
  await expect.poll(() => events).toEqual([lines]);
});

it('prints above a wrapped line, and shows pasted escape sequences as text', async () => {
  const { terminal, editor, shows } = open({ columns: 10 });
  terminal.press(paste('0123456\x1b[2J'));
  await shows('> 0123456\\\nx1b[2J');
  editor.printAbove('note\r\n');
  await shows('note\n> 0123456\\\nx1b[2J');
});

it('shows each layout exactly, whatever was on the screen before', async () => {
  const text = fc.string({
    unit: fc.constantFrom('a', 'b', ' ', '値', '\n'),
    maxLength: 40,
    size: 'max',
  });
  const edits = fc.array(
    fc.tuple(
      fc.nat(),
      fc.nat(8),
      text.map((one) => one.slice(0, 9)),
    ),
    { maxLength: 8 },
  );
  await fc.assert(
    fc.property(fc.integer({ min: 5, max: 12 }), text, edits, async (columns, first, steps) => {
      const terminal = new FakeTerminal(columns, 6);
      const screen = screenOf(terminal);
      let editor = newEditor(first);
      for (const [at, removed, inserted] of steps) {
        const cursor = at % (editor.text.length + 1);
        const rest = editor.text.slice(0, cursor) + editor.text.slice(cursor + removed);
        editor = insertText({ ...editor, text: rest, cursor }, inserted);
        const view = { editor, prompt: plain('> '), marks: [], hint: ' hint' };
        const rows = layoutEditor(view, { columns, rows: 5, charset: 'unicode' });
        screen.draw(rows);
        await new Promise((resolve) => terminal.stdout.write('', resolve));
        expect(rows.flat().filter(({ isCursor }) => isCursor)).toHaveLength(1);
        expect(terminal.text()).toBe(
          rows
            .map((row) => textOf(row).trimEnd())
            .join('\n')
            .trimEnd(),
        );
      }
    }),
    { numRuns: 60 },
  );
});

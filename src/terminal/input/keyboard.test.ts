import { emitKeypressEvents, type Key } from 'node:readline';
import { PassThrough } from 'node:stream';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Input } from './input-decoder.ts';
import { Keyboard } from './keyboard.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Returns what the reads, and the pauses in milliseconds between them, amount to after undoing each false Esc. */
function receive(...steps: readonly (string | Buffer | number)[]): Input[] {
  const stdin = Object.assign(new PassThrough(), { setRawMode: () => stdin });
  const seen: Input[] = [];
  const keyboard = new Keyboard({ stdin, stdout: new PassThrough() } as never, {
    press: (key) => seen.push(key),
    mouse: (event) => seen.push(event),
    paste: (text) => seen.push({ type: 'paste', text }),
    undoEscape: () => seen.splice(seen.lastIndexOf('escape')),
  });
  keyboard.setMouse('on');
  keyboard.start();
  for (const step of steps) {
    if (typeof step === 'number') vi.advanceTimersByTime(step);
    else {
      stdin.push(Buffer.from(step));
      stdin.read();
    }
  }
  keyboard.stop();
  return seen;
}

const click = { type: 'click', column: 9, row: 4 } as const;
const pasted = 'del a\r\n値\x1b[2 b\x1b[20\r';

const samples: readonly (readonly [string, readonly Input[]])[] = [
  ['é値😀', ['é', '値', '😀']],
  ['\r\n\x04\x7f', ['enter', 'ctrl-d', 'backspace']],
  ['\x1b[D', ['left']],
  ['\x1bOB', ['down']],
  ['\x1bOd', ['alt-b']],
  ['\x1b[Z', ['shift-tab']],
  ['\x1b[6~', ['pageDown']],
  ['\x1b[[5~', ['pageUp']],
  ['\x1b[3$', ['delete']],
  ['\x1b[1;5C', ['alt-f']],
  ['\x1b[3;6~', ['ctrl-k']],
  ['\x1b[<0;10;5M', [click]],
  ['\x1b[<65;10;5M', [{ ...click, type: 'wheelDown' }]],
  ['\x1b[M *%', [click]],
  [`\x1b[200~${pasted}\x1b[201~`, [{ type: 'paste', text: pasted }]],
  // Function keys, other mouse events, and replies to an editor's queries.
  ...[
    '\x1bOP',
    '\x1b[[A',
    '\x1b[15~',
    '\x1b[<0;10;5m',
    '\x1b[<2;1;1M',
    '\x1b[I',
    '\x1b[?1;2c',
    '\x1b[>84;0;0c',
    '\x1b[24;80R',
    '\x1b[?2004;1$y',
    '\x1b]11;rgb:0000/0000/0000\x07',
    '\x1b]10;rgb:ffff/ffff/ffff\x1b\\',
    '\x1bP1$r2 q\x1b\\',
    '\x1b_Gi=1;OK\x1b\\',
  ].map((text) => [text, []] as const),
];

describe.each(samples)('%j', (text, inputs) => {
  const bytes = Buffer.from(`a${text}q`);
  const expected = ['a', ...inputs, 'q'];

  it.each([0, 150, 900, 60_000])('survives a pause of %d ms at any byte', (pauseMs) => {
    for (let cut = 1; cut < bytes.length; cut += 1)
      expect(receive(bytes.subarray(0, cut), pauseMs, bytes.subarray(cut))).toEqual(expected);
  });

  it.each([0, 150, 900])('survives a pause of %d ms after every byte', (pauseMs) => {
    expect(receive(...[...bytes].flatMap((byte) => [Buffer.of(byte), pauseMs]))).toEqual(expected);
  });
});

it('decodes any mix of sequences, however it is split', async () => {
  const reads = fc.array(fc.tuple(fc.integer({ min: 1, max: 9 }), fc.nat(900)), { size: 'large' });
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...samples)), reads, (sent, sizes) => {
      let rest = Buffer.from(sent.map(([text]) => text).join(''));
      const steps = sizes.flatMap(([size, pauseMs]) => {
        const read = rest.subarray(0, size);
        rest = rest.subarray(size);
        return [read, pauseMs];
      });
      expect(receive(...steps, rest)).toEqual(sent.flatMap(([, inputs]) => inputs));
    }),
  );
});

it('never takes a paste for keys, however slowly its markers arrive', () => {
  const steps = [...'\x1b[200~del a\r\x1b[201~'].flatMap((one) => [one, 60_000]);
  expect(receive(...steps)).toEqual([{ type: 'paste', text: 'del a\r' }]);
});

it('reports a lone Esc within 60 ms', () => {
  expect(receive('\x1b', 40)).toEqual([]);
  expect(receive('\x1b', 60)).toEqual(['escape']);
  expect(receive('\x1b\x1b', 60, '\x1b[A')).toEqual(['escape', 'escape', 'up']);
  expect(receive('\x1b:\x1bb')).toEqual(['escape', ':', 'alt-b']);
});

it.each(['[', '[[[', '[[j', '[3j', '[2', '[1,2]', ']1', 'OK', 'PUT', '_x', 'b', '\r'])(
  'delivers %j when it is typed after Esc',
  (text) => {
    const keys = [...text].flatMap((one) => [one, 150]);
    expect(receive('\x1b', 150, ...keys, 1000)).toEqual(['escape', ...receive(text)]);
  },
);

it('does not join slowly typed keys to an earlier Esc, or hold them back', () => {
  expect(receive('\x1b', 2000, 'O', 100, 'd')).toEqual(['escape', 'O', 'd']);
  expect(receive('\x1b', 2000, '[', 60)).toEqual(['escape', '[']);
});

it.each([...'[]OPX^_'])('delivers what is typed after Alt-%s', (introducer) => {
  for (const text of ['XY\r', 'set\r', '80\r']) {
    const keys = [...text].flatMap((one) => [100, one]);
    expect(receive(`\x1b${introducer}`, ...keys).slice(-text.length)).toEqual(receive(text));
  }
  expect(receive(`\x1b${introducer}`, 2000, 'D').at(-1)).toBe('D');
});

it('ignores mouse coordinates that are not ASCII', () => {
  expect(receive(Buffer.from('\x1b[M \xffdq', 'latin1'))).toEqual(['q']);
});

it("knows each movement and deletion key that Node's readline decodes", () => {
  const modifiers = ['', ';2', ';3', ';5', ';7', ';9'];
  const letters = [...'ABCDFH'].flatMap((letter) => [
    `O${letter}`,
    `O5${letter}`,
    `[5${letter}`,
    ...modifiers.map((one) => `[${one && `1${one}`}${letter}`),
  ]);
  const numbers = [...'1345678'].flatMap((id) => modifiers.map((one) => `[${id}${one}~`));
  const rxvt = [
    ...[...'abcd'].flatMap((letter) => [`[${letter}`, `O${letter}`]),
    ...[...'35678'].flatMap((id) => [`[${id}$`, `[${id}^`]),
  ];
  const byWord: Record<string, string> = { left: 'alt-b', right: 'alt-f', delete: 'alt-d' };
  const readline = new PassThrough();
  const keys: Key[] = [];
  emitKeypressEvents(readline);
  readline.on('keypress', (_, key) => keys.push(key));
  const texts = [...letters, ...numbers, ...rxvt].map((text) => `\x1b${text}`);
  readline.emit('data', texts.join(''));
  expect(texts.map((text) => [text, `${receive(text)}`.toLowerCase()])).toEqual(
    keys.map(({ sequence, name = '', ctrl, meta }) => [
      sequence,
      ((ctrl || meta) && byWord[name]) || name,
    ]),
  );
});

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { splitTyped, wordsOf } from '../shell-words.ts';
import { applyKey, continueCommand, insertText, pasteCommand } from './apply-key.ts';
import { type Editor, newEditor } from './editor-state.ts';
import { startRecall, startsRecall } from './history-recall.ts';
import { textToComplete, withCompletion } from './menu.ts';

const history = ['get b', 'set a "1\n2"', 'get a', 'get b', 'list'];

/** `|` marks the cursor. */
function parse(marked: string): Editor {
  return { ...newEditor(marked.replace('|', '')), cursor: marked.indexOf('|') };
}

function show({ text, cursor }: Editor): string {
  return `${text.slice(0, cursor)}|${text.slice(cursor)}`;
}

function press(editor: Editor, keys: string): Editor {
  return keys.split(' ').reduce((before, name) => {
    const key = name === 'space' ? ' ' : name;
    const edited = applyKey(before, key) ?? continueCommand(before, key);
    return edited ?? (startsRecall(key) ? startRecall(before, key, history) : before);
  }, editor);
}

it.each([
  ['ab|c', 'x ctrl-b ctrl-b ctrl-d', 'a|xc'],
  ['a👍🏽|e\u0301', 'backspace delete', 'a|'],
  ['|', 'left backspace right delete ctrl-w ctrl-k ctrl-u ctrl-y alt-y', '|'],
  ['get cfg/dé|', 'alt-b', 'get cfg/|dé'],
  ['|get cfg/db', 'alt-f alt-right', 'get cfg|/db'],
  ['get cfg/db |', 'ctrl-w', 'get |'],
  ['get cfg/db|', 'alt-backspace', 'get cfg/|'],
  ['get| cfg/db', 'alt-d', 'get|/db'],
  ['a b c|', 'ctrl-w ctrl-w ctrl-a ctrl-y', 'b c|a '],
  ['a b|', 'ctrl-w left ctrl-w ctrl-y alt-y', 'b| '],
  ['|', 'a b space c d ctrl-_', 'ab|'],
  ['abc|', 'ctrl-u ctrl-_ ctrl-^', '|'],
  ['one\ntw|o\nthree', 'ctrl-a', 'one\n|two\nthree'],
  ['one\ntw|o\nthree', 'ctrl-k ctrl-k', 'one\ntw|three'],
  ['one\ntw|o', 'ctrl-u ctrl-u', 'one|o'],
  ['one\nx\nthre|e', 'up', 'one\nx|\nthree'],
  ['o|ne\n👍', 'down', 'one\n|👍'],
  ['one\ntw|o', 'alt-< x alt->', 'xone\ntwo|'],
  ['get a|', 'enter', 'get a|'],
  ['get a|', 'alt-enter', 'get a\n|'],
  ['set a "b|c', 'enter', 'set a "b\n|c'],
  ['set| a "b', 'enter', 'set a "b\n|'],
  ['set| a \\', 'enter', 'set a \\\n|'],
  ['|', 'up up', 'set a "1\n2"|'],
  ['|', 'up up left up', 's|et a "1\n2"'],
  ['|', 'up up up up up up', 'list|'],
  ['ge|', 'up ctrl-p', 'get a|'],
  ['g|e', 'up up down down', 'g|e'],
  ['|', 'ctrl-r a', 'set |a "1\n2"'],
  ['|', 'ctrl-r a ctrl-r ctrl-r', 'get |a'],
  ['|', 'ctrl-r a ctrl-r ctrl-s', 'set |a "1\n2"'],
  ['|', 'ctrl-r l z', 'list|'],
  ['|', 'ctrl-r l backspace b ctrl-e x', 'get bx|'],
  ['iS|', 'ctrl-r', 'l|ist'],
  ['is|', 'ctrl-r ctrl-g', 'is|'],
])('turns %j with %s into %j', (before, keys, after) => {
  expect(show(press(parse(before), keys))).toBe(after);
});

it.each(["'", '"'])('pastes any text inside %s as that text', async (quote) => {
  const pasted = fc.string({ unit: fc.constantFrom(...'\'"\\\n\t;#| n$&値') });
  await fc.assert(
    fc.property(pasted, (value) => {
      const { text } = pasteCommand(parse(`set k ${quote}|${quote}`), value);
      expect(wordsOf(splitTyped(text).commands)).toEqual([['set', 'k', value]]);
    }),
  );
});

it.each([
  'db:\n  host: x\n  pool: 3\n',
  '# settings\nstatus\n',
  'text: |\n  get a',
  "it's: a\nb: c",
  '{\n  "a": 1\n}',
  '\nstatus',
])('pastes the document %j as one argument', (value) => {
  const { text } = pasteCommand(parse('get a; set k | --ttl 5m'), value.replaceAll('\n', '\r'));
  expect(wordsOf(splitTyped(text).commands)).toEqual([
    ['get', 'a'],
    ['set', 'k', value, '--ttl', '5m'],
  ]);
});

it.each(['---\na: 1', '- a\n- b', '@import a\nb'])('pastes %j as a literal value', (value) => {
  for (const before of ['set k ', 'set -- k ']) {
    const [words = []] = wordsOf(splitTyped(pasteCommand(newEditor(before), value).text).commands);
    expect([words.filter((word) => word === '--'), words.at(-1)]).toEqual([['--'], value]);
  }
});

it.each([
  ['', 'set a 1\nset b 2'],
  ['get a; ', 'set a 1\nset b 2'],
  ['mokv ', 'set a 1\nmokv set b 2'],
  ['set a 1', '\nset b 2'],
  ['set k ', "'one\ntwo'"],
  ['set k ', 'v \\\n --ttl 5m'],
  ['set k ', 'v; get k'],
])('after %j, pastes %j as typed', (before, pasted) => {
  expect(pasteCommand(newEditor(before), `${pasted}\n`).text).toBe(before + pasted);
});

it.each([
  ["get 'a|'", "'a'"],
  ['get a|b', 'ab'],
])('completes the whole word in %j', (line, typed) => {
  expect(textToComplete(parse(`${line}; list`))).toBe(`get ${typed}`);
  const candidates = [{ text: 'abc ', label: '', tone: 'normal' as const, description: '' }];
  const completion = { candidates, typed, common: 'abc ', isCutOff: false };
  expect(show(withCompletion(parse(line), completion))).toBe('get abc |');
});

describe('the menu', () => {
  const open = (names: readonly string[], isCutOff = false): Editor => {
    const candidates = names.map((text) => ({
      text,
      label: text,
      tone: 'normal' as const,
      description: '',
    }));
    return withCompletion(parse('get a| -j'), { candidates, typed: 'a', common: 'ab', isCutOff });
  };
  const names = ['abc ', 'abd/', 'abd2 '];

  it.each([
    ['tab', 'get abc | -j', 'menu'],
    ['tab down tab tab', 'get abc | -j', 'menu'],
    ['shift-tab up', 'get abd/| -j', 'menu'],
    ['pageDown', 'get abd2 | -j', 'menu'],
    ['tab tab enter', 'get abd/| -j', undefined],
    ['tab tab x', 'get abd/x| -j', undefined],
    ['tab escape', 'get ab| -j', undefined],
    ['tab tab enter ctrl-_', 'get ab| -j', undefined],
    ['d tab', 'get abd/| -j', 'menu'],
    ['c', 'get abc| -j', undefined],
    ['z', 'get abz| -j', undefined],
  ])('handles %s', (keys, text, mode) => {
    const editor = press(open(names), keys);
    expect([show(editor), editor.mode?.type]).toEqual([text, mode]);
  });

  it('leaves Enter to its owner while nothing is selected', () => {
    expect(applyKey(open(names), 'enter')).toBeUndefined();
  });

  it('opens for a cut-off list of one name, and never narrows it', () => {
    expect(open(['abc '], true).mode?.type).toBe('menu');
    expect(press(open(names, true), 'd').mode).toBeUndefined();
  });
});

it('keeps whole characters, can undo everything, and caps its state', async () => {
  const keys =
    'left right up down backspace delete ctrl-w ctrl-u ctrl-k ctrl-y alt-y alt-b alt-f alt-d ctrl-r escape enter alt-enter " a space 👍 値 ctrl-^';
  const start = insertText(newEditor(), 'a👍 b\nc');
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...keys.split(' ')), { maxLength: 40 }), (pressed) => {
      const editor = press(start, [...pressed, 'home'].join(' '));
      expect(show(press(start, pressed.join(' '))).isWellFormed()).toBe(true);
      expect(press(editor, Array(64).fill('ctrl-_').join(' ')).text).toBe('');
    }),
  );
  const { undo, kills } = press(start, Array(200).fill('a ctrl-w').join(' '));
  expect([undo.length, kills.length]).toEqual([64, 16]);
});

// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are .env syntax
import { parseEnv } from 'node:util';
import { describe, expect, it } from 'vitest';
import {
  commonValues,
  exportableValues,
  itemsOf,
  readInShell,
  scriptValues,
} from '../../../test/support/env-values.ts';
import { formatEnv, formatShell } from './env-file.ts';
import { readDesired } from './read-desired.ts';

const read = (text: string | Buffer) => readDesired({ name: 'stdin', chunks: [text] }, {});

describe('a .env export', async () => {
  const values = await exportableValues(3000);
  const items = itemsOf(values);
  const text = formatEnv([{ key: `it's="a/`, value: Buffer.of() }, ...items], '');

  it('takes common values', () => {
    expect(values).toEqual(expect.arrayContaining(commonValues));
  });

  it('is read unchanged by Node.js', () => {
    expect(parseEnv(text)).toEqual(Object.fromEntries(values.map((one, at) => [`V${at}`, one])));
  });

  it('is read unchanged by a shell', () => {
    expect(readInShell('sh', `set -a\n${text}`, items)).toEqual(items);
  });

  it('is read unchanged by apply', async () => {
    const content = await read(formatEnv(items, ''));
    expect([...content.values].map(([key, value]) => ({ key, value }))).toEqual(items);
    expect([...content.risks, ...content.warnings()]).toEqual([]);
  });

  it.each([`{"a":"O'Hara"}`, "it's$5", 'C:\\', '\\\\host', '${A}', 'a\r\n', Buffer.of(0xff)])(
    'rejects %j',
    (value) => {
      const hint = expect.stringContaining('-o sh');
      expect(() => formatEnv(itemsOf([value]), '')).toThrow(
        expect.objectContaining({ message: expect.stringContaining('"V0"'), hint }),
      );
    },
  );
});

describe('a shell export', () => {
  it('exports any bytes but NUL', async () => {
    const items = itemsOf(await scriptValues(500));
    expect(readInShell('sh', formatShell(items, ''), items)).toEqual(items);
  });

  it('has no folder markers', () => {
    const marker = { key: 'a\nb/', value: Buffer.of(), valueType: 'list' } as const;
    expect(`${formatShell([marker, ...itemsOf(['1'])], '', { literalKeys: true })}`).toMatch(
      /^export V0=1\n#.*\n$/,
    );
  });

  it.each([
    ['a', '\0', 'NUL'],
    ['a.b', '', 'not a valid variable name'],
    ['a[0]', '', 'not a valid variable name'],
    ['1a', '', 'not a valid variable name'],
    ['a\nb', '', 'cannot convert key'],
    ['OPTIND', 'a[$(true)]', 'only numbers'],
    ['RANDOM', 'V0', 'only numbers'],
  ])('rejects %j with the value %j', (key, value, message) => {
    const items = [{ key, value: Buffer.from(value) }];
    expect(() => formatShell(items, '', { keepNames: true })).toThrow(message);
  });

  it('is rejected by apply, which would turn a CR into a newline', async () => {
    await expect(read(formatShell(itemsOf(['a\rb']), ''))).rejects.toThrow('only for a shell');
  });
});

describe('unquoted Base64 that continues on a second line', () => {
  const first = `KEY=${'aGk/'.repeat(19)}\n`;

  it.each(['KEY=abcd\nabc123==', `${first}aGk=\nB=1`])('is rejected in %j', async (text) => {
    await expect(read(text)).rejects.toThrow(/line 2: .*wrapped Base64/);
  });

  it.each(['SEP==', 'A=1\npwd=', `${first}VERSION=`, `${first}pwd=""`, "A='x\nabc123=='"])(
    'is not suspected in %j',
    async (text) => {
      expect((await read(text)).values.size).toBeGreaterThan(0);
    },
  );
});

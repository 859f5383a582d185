import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { decodeLines, decodeText } from './text.ts';

const utf16 = (text: string) => Buffer.from(text, 'utf16le');
const latin1 = (text: string) => Buffer.from(text, 'latin1');

const encodings: Readonly<Record<string, (text: string) => Buffer>> = {
  'UTF-8': (text) => Buffer.from(text),
  'UTF-8 with a mark': (text) => Buffer.from(`\uFEFF${text}`),
  'UTF-16LE with a mark': (text) => utf16(`\uFEFF${text}`),
  'UTF-16BE with a mark': (text) => utf16(`\uFEFF${text}`).swap16(),
};

async function linesOf(chunks: readonly Buffer[], found: string[] = []): Promise<string[]> {
  const source = { name: 'f', code: 'USAGE', isVerbatim: true } as const;
  for await (const lines of decodeLines(chunks, source)) found.push(...lines);
  return found;
}

it.each(Object.entries(encodings))('reads %s with any chunk boundaries', async (_, encode) => {
  const lines = ['# é\r', 'a: 😀\uFFFD\r\n', '\n', 'b\r', '\r', 'c'];
  const bytes = encode(lines.join(''));
  expect(decodeText(bytes, 'f')).toBe('# é\na: 😀\uFFFD\r\n\nb\n\nc');
  const cuts = fc.array(fc.nat(bytes.length), { maxLength: 30 });
  await fc.assert(
    fc.property(cuts, async (places) => {
      const starts = [0, ...places.toSorted((a, b) => a - b)];
      const chunks = starts.map((start, at) => bytes.subarray(start, starts[at + 1]));
      expect(await linesOf(chunks)).toEqual(lines);
    }),
    { numRuns: 30 },
  );
});

it('strips BOMs from concatenated files, and accepts very short files', () => {
  expect(decodeText(Buffer.from('\uFEFFa\n\uFEFFb\r'), 'f')).toBe('a\nb\n');
  expect(['', 'a'].map((text) => decodeText(Buffer.from(text), 'f'))).toEqual(['', 'a']);
});

const nulBytes = 'the line contains NUL bytes, like UTF-32 or UTF-16 without a byte-order mark';

it.each([
  ['gzip', gzipSync('a'), 'f:1: the input is gzip-compressed'],
  ['Latin-1', latin1('a\r\nb: café\n'), 'f:2: the line is not valid UTF-8'],
  ['truncated UTF-8', Buffer.from('a\né').subarray(0, -1), 'f:2: the line is not valid UTF-8'],
  ['truncated UTF-16', utf16('\uFEFFa\n😀').subarray(0, -2), 'f is not valid UTF-16'],
  ['UTF-16LE without a mark', utf16('a: é\n'), `f:1: ${nulBytes}`],
  ['UTF-16BE without a mark', utf16('a: b\n').swap16(), `f:1: ${nulBytes}`],
  ['UTF-16 after UTF-8', Buffer.concat([Buffer.from('a\n'), utf16('# b\n')]), `f:2: ${nulBytes}`],
  ['UTF-32', utf16('\uFEFF\0a\0b\0'), `f:1: ${nulBytes}`],
])('rejects %s, and names the encoding', (_, bytes, message) => {
  expect(() => decodeText(bytes, 'f')).toThrow(
    expect.objectContaining({ code: 'CONFIG', message }),
  );
});

it('accepts a comment in any encoding, unless it may be part of a value', async () => {
  const bytes = latin1('a\n # café\nb\n');
  expect(decodeText(bytes, 'f')).toBe('a\n # caf\uFFFD\nb\n');
  const before: string[] = [];
  await expect(linesOf([bytes], before)).rejects.toThrow('f:2: the line is not valid UTF-8');
  expect(before).toEqual(['a\n']);
});

it('reports the limit of a line', async () => {
  await expect(linesOf([Buffer.from('a\n'), Buffer.alloc(33 * 2 ** 20, 'x')])).rejects.toThrow(
    'f:2: the line is longer than 33554432 characters',
  );
});

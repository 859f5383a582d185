import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { limits } from '../../../shared/keys/size-limits.ts';
import {
  type InputContext,
  readDocument,
  readLines,
  readValue,
  type ValueInput,
} from './read-input.ts';

const { signal } = new AbortController();

async function linesOf(...chunks: readonly (string | Uint8Array)[]) {
  const found: (readonly [number: number, text: string])[] = [];
  for await (const { number, text } of readLines({ stdin: Readable.from(chunks), signal }, '-')) {
    found.push([number, text]);
  }
  return found;
}

describe('lines', () => {
  it('are numbered, skipping blank lines and comments', async () => {
    expect(await linesOf('a\n\n  # no\n b \n')).toEqual([
      [1, 'a'],
      [4, ' b '],
    ]);
  });

  it('end with CRLF, or with a CR that is not in quotes', async () => {
    const stdin = Readable.from(["# mine\ra\r\nb '\r#'\rc"]);
    const lines = readLines({ stdin, signal }, '-', (text) =>
      text.split("'").length === 2 ? "'" : undefined,
    );
    expect(await Readable.from(lines).toArray()).toEqual([
      { number: 2, text: 'a' },
      { number: 3, text: "b '\r#'" },
      { number: 4, text: 'c' },
    ]);
  });

  it('may be split anywhere, even within a character, and need no final newline', async () => {
    const bytes = Buffer.from('é\nü');
    expect(await linesOf(...Array.from(bytes, (byte) => Buffer.from([byte])))).toEqual([
      [1, 'é'],
      [2, 'ü'],
    ]);
    expect(await linesOf()).toEqual([]);
  });

  it('are rejected if they are not text', async () => {
    await expect(linesOf(Buffer.from([0xff, 0x0a]))).rejects.toThrowError(
      'stdin:1: the line is not valid UTF-8',
    );
    await expect(linesOf(Buffer.from([0xc3]))).rejects.toThrowError(
      'stdin:1: the line is not valid UTF-8',
    );
  });

  it('stop on interrupt', async () => {
    const interruption = new AbortController();
    const lines = readLines({ stdin: new PassThrough(), signal: interruption.signal }, '-');
    const next = lines.next();
    interruption.abort('SIGINT');
    await expect(next).rejects.toMatchObject({ code: 'CANCELLED' });
  });
});

it('reads a document from a terminal only on request', async () => {
  const stdin = Object.assign(Readable.from(['a: 1']), { isTTY: true });
  await expect(readDocument({ stdin, signal }, undefined)).rejects.toMatchObject({
    code: 'USAGE',
    message: 'no input given, and stdin is a terminal',
  });
  expect(await readDocument({ stdin, signal }, '-')).toBe('a: 1');
});

it('reports the name of a missing file', async () => {
  await expect(readDocument({ stdin: Readable.from([]), signal }, '/none')).rejects.toThrowError(
    'cannot read /none: no such file or directory',
  );
});

let directory: string;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mokv-value-'));
  await writeFile(join(directory, 'f'), Buffer.from([0, 255, 10]));
});

afterAll(() => rm(directory, { recursive: true }));

describe('readValue', () => {
  it.each<[string, Partial<ValueInput>, string]>([
    ['the argument itself', { argument: 'v' }, 'v'],
    ['an empty argument', { argument: '' }, ''],
    ['- as stdin', { argument: '-' }, 'in\n'],
    ['no argument as stdin', {}, 'in\n'],
    ['- after -- literally', { argument: '-', isLiteral: true }, '-'],
    ['@x after -- literally', { argument: '@x', isLiteral: true }, '@x'],
    ['@@x as @x', { argument: '@@x' }, '@x'],
    ['Base64', { argument: 'aGk=', isBase64: true }, 'hi'],
    ['unpadded Base64 with line breaks', { argument: 'a\nGk', isBase64: true }, 'hi'],
  ])('accepts %s', async (_what, input, expected) => {
    expect(Buffer.from(await readValue(sourceOf('in\n'), inputOf(input))).toString()).toBe(
      expected,
    );
  });

  it('treats empty stdin as an empty value', async () => {
    expect(await readValue(sourceOf(''), inputOf({}))).toHaveLength(0);
  });

  it('decodes UTF-16 Base64, and leaves other UTF-16 values unchanged', async () => {
    const bytes = Buffer.from('\uFEFFaGk=\r\n', 'utf16le');
    const read = (isBase64: boolean) =>
      readValue({ stdin: Readable.from([bytes]), signal }, inputOf({ isBase64 }));
    expect([await read(true), await read(false)]).toEqual([Buffer.from('hi'), bytes]);
  });

  it('reads the bytes of a file', async () => {
    const value = await readValue(sourceOf(''), inputOf({ argument: `@${join(directory, 'f')}` }));
    expect([...value]).toEqual([0, 255, 10]);
  });

  it.each<[string, Partial<ValueInput>, string]>([
    ['a file that is missing', { argument: '@/no/such/file.txt' }, 'cannot read /no/such/file.txt'],
    ['invalid Base64', { argument: 'a*b', isBase64: true }, 'the value is not valid Base64'],
    ['input that was not valid UTF-8', { argument: 'a\uFFFDb' }, 'the value is not valid UTF-8'],
    ['a long value', { argument: 'x'.repeat(limits.valueBytesMax + 1) }, 'the value is too long'],
  ])('rejects %s', async (_what, input, message) => {
    await expect(readValue(sourceOf(''), inputOf(input))).rejects.toMatchObject({
      code: 'USAGE',
      message: expect.stringContaining(message),
      hint: expect.any(String),
    });
  });

  it('rejects endless stdin without reading all of it', async () => {
    const chunk = Buffer.alloc(limits.valueBytesMax);
    const endless = Readable.from(
      (function* () {
        for (;;) yield chunk;
      })(),
    );
    await expect(readValue({ ...sourceOf(''), stdin: endless }, inputOf({}))).rejects.toMatchObject(
      {
        message: 'the value is too long',
      },
    );
  });

  it('does not wait at a terminal', async () => {
    const stdin = Object.assign(new PassThrough(), { isTTY: true });
    await expect(readValue({ ...sourceOf(''), stdin }, inputOf({}))).rejects.toMatchObject({
      code: 'USAGE',
      message: 'no value given, and stdin is a terminal',
    });
  });

  it('stops waiting for stdin on interrupt', async () => {
    const interruption = new AbortController();
    const source = { stdin: new PassThrough(), signal: interruption.signal };
    const value = readValue(source, inputOf({}));
    interruption.abort();
    await expect(value).rejects.toMatchObject({ code: 'CANCELLED' });
  });
});

function inputOf(input: Partial<ValueInput>): ValueInput {
  return { argument: undefined, isLiteral: false, isBase64: false, ...input };
}

function sourceOf(text: string): InputContext {
  return { stdin: Readable.from([Buffer.from(text)]), signal: new AbortController().signal };
}

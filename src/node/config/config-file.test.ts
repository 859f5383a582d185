import { execFile } from 'node:child_process';
import { chmod, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { asOwnerOf } from '../../../test/support/processes/unprivileged.ts';
import { parseConfigText, readConfigFile } from './config-file.ts';

const run = promisify(execFile);
let directory: string;
let path: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mokv-config-'));
  path = join(directory, 'mokv.yaml');
});

afterEach(() => rm(directory, { recursive: true, force: true }));

describe('readConfigFile', () => {
  it('reads the entries of a file, also through a symbolic link', async () => {
    await writeFile(join(directory, 'real'), 'rpc-port: 8400\n');
    await symlink('real', path);
    expect(await readConfigFile(path)).toEqual([{ key: 'rpc-port', value: '8400', line: 1 }]);
  });

  it('rejects a directory', async () => {
    await expect(readConfigFile(directory)).rejects.toMatchObject({
      code: 'CONFIG',
      message: `${directory} is not a file`,
    });
  });

  it('rejects a missing file', async () => {
    await expect(readConfigFile(path)).rejects.toMatchObject({
      code: 'CONFIG',
      message: `cannot read ${path}: no such file or directory`,
    });
  });

  it('rejects a loop of symbolic links', async () => {
    await symlink(path, path);
    await expect(readConfigFile(path)).rejects.toMatchObject({
      code: 'CONFIG',
      message: `cannot read ${path}: too many levels of symbolic links`,
    });
  });

  it('rejects an unreadable file', async () => {
    await writeFile(path, '');
    await chmod(path, 0);
    await expect(asOwnerOf(directory, () => readConfigFile(path))).rejects.toMatchObject({
      code: 'FILE_PERMISSION',
      message: `cannot read ${path}: permission denied`,
    });
  });

  it('rejects a file of 10 MiB without parsing it', async () => {
    await writeFile(path, `a: ${'x'.repeat(10 * 1024 * 1024)}`);
    await expect(readConfigFile(path)).rejects.toMatchObject({
      code: 'CONFIG',
      message: `${path} is larger than 65536 bytes`,
    });
  });

  it('accepts a file of exactly the maximum size', async () => {
    await writeFile(path, `a: ${'x'.repeat(65_536 - 3)}`);
    expect(await readConfigFile(path)).toHaveLength(1);
  });

  it('reads UTF-16, and lines that end with CR after a comment', async () => {
    await writeFile(path, '\uFEFF# node\rrpc-port: 9999\r', 'utf16le');
    expect(await readConfigFile(path)).toEqual([{ key: 'rpc-port', value: '9999', line: 2 }]);
  });

  it('rejects invalid UTF-8', async () => {
    await writeFile(path, Buffer.from([0x61, 0x3a, 0x20, 0xff, 0xfe]));
    await expect(readConfigFile(path)).rejects.toMatchObject({
      code: 'CONFIG',
      message: `${path}:1: the line is not valid UTF-8`,
    });
  });

  it('does not wait for a writer of a named pipe', async () => {
    await run('mkfifo', [path]);
    await expect(readConfigFile(path)).rejects.toMatchObject({
      code: 'CONFIG',
      message: `${path} is not a file`,
    });
  });
});

describe('parseConfigText', () => {
  it('keeps the text of each value and its line', () => {
    const text = [
      '# a node',
      'node-name: n1   # its name',
      'rpc-port: 0x50',
      'metrics-port: 1e3',
      'bootstrap: yes',
      'data-dir: "~"',
      "log-level: 'null'",
      'start-join-addrs:',
      '  - 127.0.0.1:8401',
      '  - "[::1]:8401"',
    ].join('\n');
    expect(parseConfigText(text, 'f')).toEqual([
      { key: 'node-name', value: 'n1', line: 2 },
      { key: 'rpc-port', value: '0x50', line: 3 },
      { key: 'metrics-port', value: '1e3', line: 4 },
      { key: 'bootstrap', value: 'yes', line: 5 },
      { key: 'data-dir', value: '~', line: 6 },
      { key: 'log-level', value: 'null', line: 7 },
      { key: 'start-join-addrs', value: ['127.0.0.1:8401', '[::1]:8401'], line: 8 },
    ]);
  });

  it('accepts a byte order mark, carriage returns, tabs before a value and flow style', () => {
    expect(parseConfigText('\uFEFFa:\t1\r\nb: [x, y]\r\n', 'f')).toEqual([
      { key: 'a', value: '1', line: 1 },
      { key: 'b', value: ['x', 'y'], line: 2 },
    ]);
  });

  it.each(['', '\n\n', '# only a comment\n', '---\n'])('finds nothing in %j', (text) => {
    expect(parseConfigText(text, 'f')).toEqual([]);
  });

  it.each([
    ['\ta: 1', 'f:1:1: Tabs are not allowed as indentation'],
    ['a: 1\nb: "x', 'f:2:6: Missing closing "quote'],
    ['a: b: c', 'f:1:4: Nested mappings are not allowed in compact mappings'],
    ['a: 1\nb: 2\na: 3', 'f:3:1: "a" is set twice, first on line 1'],
    ['a: 1\n---\nb: 2', 'f:2:1: expected a single document, found a second one'],
    ['a: &x 1', 'f:1:7: anchors are not supported'],
    ['a: 1\nb: *x', 'f:2:4: aliases are not supported'],
    ['a: !!binary aGk=', 'f:1:13: tags are not supported'],
    ['a: !foo x', 'f:1:4: unsupported tag; put a string that begins with ! in quotes'],
    ['just text', 'f:1:1: expected lines of the form key: value'],
    ['[a, b]', 'f:1:1: expected lines of the form key: value'],
    ['? [a]\n: 1', 'f:1:3: the setting name must be a string'],
    ['a:\n  b: 1', 'f:1:1: "a": expected a value, got a map'],
    ['a: [[1]]', 'f:1:1: "a": list items must be plain values, not nested lists or maps'],
    ['a:', 'f:1:1: "a": expected a value, got nothing'],
    ['a: ~', 'f:1:1: "a": expected a value, got nothing'],
    ['a: null', 'f:1:1: "a": expected a value, got nothing'],
    ['a: [x, ~]', 'f:1:1: "a": expected a value, got nothing'],
  ])('rejects %j', (text, message) => {
    expect(() => parseConfigText(text, 'f')).toThrow(
      expect.objectContaining({ code: 'CONFIG', message }),
    );
  });

  it('rejects an alias bomb before it grows', () => {
    const levels = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i'];
    const lines = levels.map((name, at) => {
      const item = at === 0 ? 'lol' : `*${levels[at - 1]}`;
      return `${name}: &${name} [${Array(9).fill(item).join(', ')}]`;
    });
    expect(() => parseConfigText(lines.join('\n'), 'f')).toThrow(
      'f:1:7: anchors are not supported',
    );
  });

  it('rejects brackets nested to any depth', () => {
    expect(() => parseConfigText('['.repeat(60_000), 'f')).toThrow(
      expect.objectContaining({ code: 'CONFIG' }),
    );
  });
});

describe('the parser of the configuration file', () => {
  it('round-trips quoted strings with their line numbers', async () => {
    const keys = fc.uniqueArray(fc.stringMatching(/^[a-z][a-z-]{0,12}$/), { maxLength: 8 });
    const texts = fc.array(fc.string({ maxLength: 20 }), { minLength: 8, maxLength: 8 });
    await fc.assert(
      fc.property(keys, texts, (names, values) => {
        const lines = names.map((key, at) => `"${key}": ${JSON.stringify(values[at])}`);
        expect(parseConfigText(lines.join('\n'), 'f')).toEqual(
          names.map((key, at) => ({ key, value: values[at], line: at + 1 })),
        );
      }),
    );
  });

  it('returns entries or throws CONFIG for any input', async () => {
    const part = fc.constantFrom(
      'a',
      ': ',
      '- ',
      '\n',
      ' ',
      '"',
      '{',
      ']',
      '&x',
      '*x',
      '!t',
      '#',
      '|',
    );
    await fc.assert(
      fc.property(fc.string({ unit: part, maxLength: 30 }), (text) => {
        try {
          expect(parseConfigText(text, 'f')).toBeInstanceOf(Array);
        } catch (error) {
          expect(error).toMatchObject({ code: 'CONFIG' });
        }
      }),
      { numRuns: 500 },
    );
  });
});

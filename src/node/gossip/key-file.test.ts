import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readKeyFile, writeKeyFile } from './key-file.ts';
import { Keyring } from './transport/keyring.ts';

const [one, two] = [Buffer.alloc(16, 1), Buffer.alloc(32, 2)];
let directory = '';
let path = '';

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mokv-key-'));
  path = join(directory, 'gossip.key');
});
afterEach(() => rm(directory, { recursive: true }));

const put = (text: string, mode = 0o600) => writeFile(path, text, { mode });

describe('readKeyFile', () => {
  it('reads the single key that mokv cert generates', async () => {
    await put(`${one.toString('base64')}\n`);
    expect((await readKeyFile(path)).keys).toEqual([one]);
  });

  it("reads Serf's array of keys, the primary first", async () => {
    await put(JSON.stringify([two.toString('base64'), one.toString('base64')]));
    expect((await readKeyFile(path)).keys).toEqual([two, one]);
  });

  it('round-trips keys through a private file', async () => {
    await writeKeyFile(path, new Keyring([two, one]));
    expect((await stat(path)).mode & 0o777).toBe(0o600);
    expect(JSON.parse(await readFile(path, 'utf8'))).toEqual([
      two.toString('base64'),
      one.toString('base64'),
    ]);
    expect((await readKeyFile(path)).keys).toEqual([two, one]);
  });

  it('round-trips arbitrary keys', async () => {
    const key = fc
      .constantFrom(16, 24, 32)
      .chain((length) => fc.uint8Array({ minLength: length, maxLength: length }));
    const keys = fc.array(key, { minLength: 1, maxLength: 16 });
    await fc.assert(
      fc.property(keys, async ([first = one, ...others]) => {
        await writeKeyFile(path, new Keyring([first, ...others]));
        const read = (await readKeyFile(path)).keys;
        expect(read.map((each) => [...each])).toEqual([first, ...others].map((each) => [...each]));
      }),
      { numRuns: 50 },
    );
  });

  it('parses any text into valid keys or rejects it with CONFIG', async () => {
    const base64 = fc
      .uint8Array({ maxLength: 33 })
      .map((raw) => Buffer.from(raw).toString('base64'));
    const texts = fc.oneof(
      fc.string(),
      base64,
      fc.array(base64, { maxLength: 3 }).map((keys) => JSON.stringify(keys)),
      fc.json(),
    );
    await fc.assert(
      fc.property(texts, async (text) => {
        await put(text);
        const outcome = await readKeyFile(path).catch((error: unknown) => error);
        if (!(outcome instanceof Keyring)) {
          expect(outcome).toMatchObject({ code: 'CONFIG' });
          return;
        }
        for (const { length } of outcome.keys) expect([16, 24, 32]).toContain(length);
      }),
      { numRuns: 200 },
    );
  });

  it.each([0o644, 0o604, 0o620])('rejects a file that others may use: %o', async (mode) => {
    await put(`${one.toString('base64')}\n`);
    const { chmod } = await import('node:fs/promises');
    await chmod(path, mode);
    await expect(readKeyFile(path)).rejects.toMatchObject({
      code: 'CONFIG',
      message: expect.stringContaining(`${path} has mode`),
      hint: `chmod 600 ${path}`,
    });
  });

  it.each([
    ['nothing', '', 'no keys found'],
    ['an empty array', '[]', 'no keys found'],
    [
      'a key of the wrong length',
      Buffer.alloc(15).toString('base64'),
      'key size must be 16, 24 or 32',
    ],
    ['text', 'a secret key', 'a key is not valid base64'],
    ['base64 without its padding', one.toString('base64').replaceAll('=', ''), 'not valid base64'],
    ['base64 with spaces', ` A${one.toString('base64url')} b`, 'not valid base64'],
    ['broken JSON', `["${one.toString('base64')}"`, 'expected a JSON array of keys'],
    ['JSON of the wrong shape', '[1]', 'expected a JSON array of keys'],
    ['an oversized file', 'A'.repeat(70_000), 'is larger than'],
  ])('rejects %s and does not quote it', async (_, text, reason) => {
    await put(text);
    const refusal: unknown = await readKeyFile(path).catch((error: unknown) => error);
    expect(refusal).toMatchObject({ code: 'CONFIG', message: expect.stringContaining(reason) });
    if (text.length > 2) expect(String(refusal)).not.toContain(text);
  });

  it('reports the path of a missing file', async () => {
    await expect(readKeyFile(path)).rejects.toMatchObject({
      code: 'CONFIG',
      message: `cannot read ${path}: no such file or directory`,
    });
  });
});

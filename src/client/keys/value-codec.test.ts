import { once } from 'node:events';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';

const node = nodeForEachTest();
const stored = () => node.kv.text().get('a');
const json = () => node.kv.json<Record<string, unknown>>();

describe('a JSON view', () => {
  it('reads and writes every number exactly', async () => {
    const numbers = {
      '1234567890123456789': 1234567890123456789n,
      '-1234567890123456800': -1234567890123456800n,
      '9007199254740992': 2 ** 53,
      '100000000000000000000': 1e20,
      '0.30000000000000004': 0.1 + 0.2,
      '0.1234567890123456789012': JSON.rawJSON('0.1234567890123456789012'),
      '1e999': JSON.rawJSON('1e999'),
      '1e-999': JSON.rawJSON('1e-999'),
    };
    await json().set('a', { n: Object.values(numbers) });
    expect(await stored()).toBe(`{"n":[${Object.keys(numbers)}]}`);
    expect(await json().get('a')).toStrictEqual({ n: Object.values(numbers) });
    await node.kv.set('a', '{"n":[0.10000000000000001,1e3,0e0]}');
    expect(await json().get('a')).toEqual({ n: [0.1, 1000, 0] });
  });

  it('reads a large double back with the value that was written', async () => {
    await json().set('a', { n: 2 ** 60 });
    expect(await json().get('a')).toEqual({ n: 2n ** 60n });
  });

  it.each([
    '1234567890123456789',
    '1234567890123456800',
    '0.1234567890123456789012',
    '1e999',
    '1.0',
    '1E3',
    '-0',
    '{"__proto__":{"x":1.50}}',
  ])('keeps %s when an update changes another field or moves it', async (text) => {
    await node.kv.set('a', `{"kept":${text},"list":[${text}],"seats":1}`);
    await json().update('a', (old = {}) => ({
      ...old,
      list: [7, ...(old.list as unknown[])],
      seats: 2,
    }));
    expect(await stored()).toBe(`{"kept":${text},"list":[7,${text}],"seats":2}`);
  });

  it.each(['{ "x": 1.0, "y": 2 }', '{"x":1,"y":2}', '{"x":0,"x":1,"y":2}'])(
    'writes nothing if the result equals %s',
    async (text) => {
      await node.kv.set('a', text);
      await json().update('a', () => ({ y: 2, x: 1 }));
      expect(await node.kv.get('a')).toMatchObject({ version: 1 });
    },
  );

  it('applies changes made in place, including deletions', async () => {
    await node.kv.set('a', '{"x":1.0,"y":2,"z":{"n":1}}');
    await json().update('a', (old = {}) => {
      delete old.y;
      Object.assign(old.z as object, { n: 2 });
      return old;
    });
    expect(await stored()).toBe('{"x":1.0,"z":{"n":2}}');
  });

  it.each([Buffer.from('{"x":{"y":1,"y":2}}'), Buffer.from('{"x":"\xff"}', 'latin1')])(
    'refuses to update %s',
    async (bytes) => {
      await node.kv.set('a', bytes);
      const updated = json().update('a', (old) => ({ ...old, seats: 2 }));
      await expect(updated).rejects.toMatchObject({ code: 'CORRUPT' });
      expect(await node.kv.get('a')).toMatchObject({ version: 1 });
    },
  );

  it('refuses what JSON would mangle, at any depth and from any realm', async () => {
    const lossy: unknown[] = runInNewContext(`[
      new Set(['secret']), new Map(), new WeakMap(), new Uint8Array(1), new ArrayBuffer(1), NaN, -Infinity,
      Promise.resolve(), () => 1, Symbol('secret'), undefined, /secret/, new Error('secret'), new Date(NaN),
      [1].values(), { toJSON: () => new Set() },
    ]`);
    await node.kv.set('a', '{"x":1.0}');
    const lists = [
      ...[...lossy, Buffer.from('secret')].map((one) => [1, one]),
      Object.assign(Array(2), [1]),
    ];
    const message = expect.stringMatching(
      /^the value at "list\.1" must be JSON-serializable(?!.*secret)/,
    );
    for (const list of lists) {
      await expect(json().set('a', { list })).rejects.toMatchObject({ code: 'USAGE', message });
      await expect(json().update('a', () => ({ list }))).rejects.toMatchObject({ message });
    }
    await json().set('a', runInNewContext('({ at: new Date(0), none: undefined, list: [{}] })'));
    expect(await stored()).toBe('{"at":"1970-01-01T00:00:00.000Z","list":[{}]}');
  });
});

describe('a text view', () => {
  it('keeps a BOM, and refuses what is not UTF-8', async () => {
    const text = node.kv.text();
    await text.set('a', '\ufeffx');
    expect(await text.update('a', (old) => `${old}y`)).toBe('\ufeffxy');
    await expect(text.set('a', '\ud83d')).rejects.toMatchObject({ code: 'USAGE' });
    await node.kv.set('a', Buffer.from([0xff]));
    const error = { code: 'CORRUPT', message: 'the value of "a" is not valid UTF-8' };
    await expect(text.get('a')).rejects.toMatchObject(error);
    await expect(Array.fromAsync(text.entries())).rejects.toMatchObject(error);
    await using map = await text.follow();
    expect(await once(map, 'invalid')).toMatchObject([error]);
  });

  it.each([
    ['string', '2', 'string'],
    ['binary', 'x', 'binary'],
    ['literal', '0.4', 'literal'],
    ['literal', 'some text', undefined],
  ] as const)('updates the type %s with %j to %s', async (valueType, text, expected) => {
    await node.kv.set('a', '1', { valueType });
    await node.kv.text().update('a', () => text);
    expect((await node.kv.get('a')).valueType).toBe(expected);
  });
});

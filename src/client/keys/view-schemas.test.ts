import { once } from 'node:events';
import { inspect } from 'node:util';
import { type } from 'arktype';
import * as v from 'valibot';
import { describe, expect, expectTypeOf, it } from 'vitest';
import { z } from 'zod';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';
import type { KvView } from './kv-view.ts';

const node = nodeForEachTest();
const stored = () => node.kv.text().get('a');

/** Each strips unknown fields, applies a default, and transforms seconds to milliseconds. */
const toMs = (seconds: number): number => seconds * 1000;
const schemas = {
  zod: z.object({
    db: z.object({ port: z.number() }),
    mode: z.string().default('on'),
    wait: z.number().transform(toMs),
  }),
  valibot: v.object({
    db: v.object({ port: v.number() }),
    mode: v.optional(v.string(), 'on'),
    wait: v.pipe(v.number(), v.transform(toMs)),
  }),
  arktype: type({
    '+': 'delete',
    db: { '+': 'delete', port: 'number' },
    mode: "string = 'on'",
    wait: type('number').pipe(toMs),
  }),
};

it('infers the types from the schema', () => {
  type Value = { db: { port: number }; mode: string; wait: number };
  const expectValue = <One, Input>(_: KvView<One, Input>) => expectTypeOf<One>();
  expectValue(node.kv.json('', schemas.zod)).toEqualTypeOf<Value>();
  expectValue(node.kv.json('', schemas.valibot)).toEqualTypeOf<Value>();
  expectValue(node.kv.json('', schemas.arktype)).toEqualTypeOf<Value>();
  const lengths = node.kv.json(
    '',
    z.string().transform((text) => text.length),
  );
  expectTypeOf(lengths).toEqualTypeOf<KvView<number, string>>();
  // @ts-expect-error: a missing schema must not turn validation off.
  expect(() => node.kv.json('', undefined)).toThrow('the schema must be a Standard Schema');
});

describe.each(Object.entries(schemas))('a view with %s', (_, schema) => {
  type Value = z.output<typeof schemas.zod>;
  const view = () => node.kv.json<Value, unknown>('', schema);

  it('stores the input, and returns the output', async () => {
    await view().set('a', { db: { port: 1 }, wait: 2 });
    expect(await stored()).toBe('{"db":{"port":1},"wait":2}');
    expect(await view().get('a')).toEqual({ db: { port: 1 }, mode: 'on', wait: 2000 });
  });

  it('rejects invalid values by their path, without quoting them', async () => {
    const bad = { db: { port: 'hunter2' }, wait: 2 };
    await node.kv.json().set('a', bad);
    const errors = await Promise.all(
      [view().get('a'), view().set('a', bad)].map((call) => call.catch((error) => error)),
    );
    const message = 'the value of "a" does not match the schema at "db.port"';
    expect(errors).toMatchObject([
      { code: 'CORRUPT', message },
      { code: 'USAGE', message },
    ]);
    expect(inspect(errors, { depth: null })).not.toContain('hunter2');
  });

  it('updates only what changed, and never stores the output of a transform', async () => {
    const text = (port: number) =>
      `{"id":1234567890123456789,"db":{"host":"h","port":${port}},"wait":2}`;
    await node.kv.set('a', text(1));
    await view().update('a', (old) => old && { ...old, db: { port: 2 } });
    expect(await stored()).toBe(text(2));
    const longer = () => ({ db: { port: 2 }, mode: 'on', wait: 3000 });
    const message = expect.stringContaining('changed by the schema when it is read at "wait"');
    for (const key of ['a', 'new'])
      await expect(view().update(key, longer)).rejects.toMatchObject({ code: 'USAGE', message });
    expect(await stored()).toBe(text(2));
  });

  it('keeps the last valid value in a live map', async () => {
    await view().set('a', { db: { port: 1 }, wait: 2 });
    await node.kv.set('b', '{}');
    await using map = await view().follow();
    expect(await once(map, 'invalid')).toMatchObject([{ message: expect.stringContaining('"b"') }]);
    await Promise.all([once(map, 'invalid'), node.kv.set('a', '{"db":{"port":"lots"},"wait":2}')]);
    expect([...map]).toMatchObject([['a', { db: { port: 1 } }]]);
  });
});

describe('unknown fields in an array', () => {
  type Items = { n: number }[];
  const update = async (change: (old: Items) => Items) => {
    await node.kv.set('a', '[{"n":1,"x":"a"},{"n":2,"x":"b"}]');
    await node.kv
      .json('', z.array(z.object({ n: z.number() })))
      .update('a', (old = []) => change(old));
    return stored();
  };

  it.each<[(old: Items) => Items, string]>([
    [(old) => old.reverse(), '[{"n":2,"x":"b"},{"n":1,"x":"a"}]'],
    [(old) => old.slice(1), '[{"n":2,"x":"b"}]'],
    [(old) => [...structuredClone(old), { n: 3 }], '[{"n":1,"x":"a"},{"n":2,"x":"b"},{"n":3}]'],
    [(old) => old.map((one) => Object.assign(one, { n: 5 })), '[{"n":5,"x":"a"},{"n":5,"x":"b"}]'],
  ])('stay with their item after %s', async (change, expected) => {
    expect(await update(change)).toBe(expected);
  });

  it('are neither dropped nor given to another item', async () => {
    await expect(update((old) => old.with(1, { n: 3 }))).rejects.toMatchObject({ code: 'USAGE' });
  });
});

it('updates values that a schema decodes, and hides its exceptions', async () => {
  const schema = z.object({
    at: z.coerce.date(),
    tags: z.array(z.string()).transform((tags) => new Set(tags)),
    id: z.string().transform(BigInt),
  });
  const view = node.kv.json('', schema);
  await view.set('a', { at: new Date(0), tags: ['x'], id: '1' });
  await view.update('a', (old) => {
    old?.at.setUTCFullYear(2000);
    return old;
  });
  expect(await stored()).toBe('{"at":"2000-01-01T00:00:00.000Z","tags":["x"],"id":"1"}');
  const error = await view.set('a', { at: 0, tags: [], id: 'hunter2' }).catch((one) => one);
  expect(error).toMatchObject({ code: 'USAGE' });
  expect(inspect(error)).not.toContain('hunter2');
});

it('keeps writes and events in order with an asynchronous schema', async () => {
  let slow = Promise.withResolvers<void>();
  const isPositive = async (n: number) => {
    if (n === 1) await slow.promise;
    return n > 0;
  };
  const schema = v.pipeAsync(v.number(), v.checkAsync(isPositive));
  const view = node.kv.json('', schema);
  const writes = Promise.allSettled([
    view.set('a', 1),
    view.set('a', -1),
    view.set('a', 2),
    view.set('b', 1),
    view.delete('b'),
  ]);
  await view.set('c', 3);
  slow.resolve();
  expect((await writes).filter(({ status }) => status === 'rejected')).toHaveLength(1);
  await using map = await view.follow();
  expect(Object.fromEntries(map)).toEqual({ a: 2, c: 3 });

  slow = Promise.withResolvers();
  const seen: unknown[] = [];
  map.on('change', (_, value) => seen.push(value));
  await node.kv.txn({
    success: [
      { type: 'set', key: 'a', value: '4' },
      { type: 'set', key: 'b', value: '1' },
    ],
  });
  await node.kv.set('a', '5');
  expect(map.get('a')).toBe(2);
  slow.resolve();
  await expect.poll(() => seen).toEqual([4, 1, 5]);
});

it('updates a value whose schema generates a default, and stores that only if it was changed', async () => {
  const meta = z.object({ id: z.number() }).default(() => ({ id: Math.random() + 1 }));
  const view = node.kv.json('', z.object({ n: z.number(), meta }));
  await view.set('a', { n: 1 });
  await view.update('a', (old) => old && { ...old, n: 2 });
  expect(await stored()).toBe('{"n":2}');
  await view.update('a', (old) => old && Object.assign(old.meta, { id: 0 }) && old);
  expect(await stored()).toBe('{"n":2,"meta":{"id":0}}');
});

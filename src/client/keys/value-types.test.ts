import { expect, it } from 'vitest';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';
import { type ValueType, valueTypes } from '../../shared/keys/value-type.ts';

const node = nodeForEachTest();
const typed = { valueType: 'string' } as const;

it.each(valueTypes)('stores the type %s with every kind of write', async (valueType) => {
  const { kv } = node;
  expect(await kv.recordsValueTypes()).toBe(true);
  const set = (key: string) => ({ type: 'set', key, value: '', valueType }) as const;
  await kv.set('a/', '', { valueType });
  await Promise.all(['b/', 'c/', 'd/'].map((key) => kv.set(key, '', { valueType })));
  await kv.batch([set('e/')]);
  await kv.txn({ success: [set('f/')] });
  await kv.import([{ key: 'g/', value: '', valueType }]);
  const entries = await Array.fromAsync(kv.rangeAll({}));
  expect(entries).toMatchObject(Array(7).fill({ valueType }));
});

it('returns the type with every item, and leaves its author intact', async () => {
  const { kv } = node;
  const changeset = await kv.newChangeset();
  const { revision } = await kv.set('pin', '0482', { ...typed, note: 'café', changeset });
  expect(await kv.get('pin')).toMatchObject({ ...typed, author: { note: 'café', changeset } });
  for (const options of [{ keysOnly: true }, { valueBytesMax: 1 }, { authors: true }])
    expect(await Array.fromAsync(kv.rangeAll({}, options))).toMatchObject([typed]);
  expect((await kv.txn({ success: [{ type: 'get', key: 'pin' }] })).results).toMatchObject([typed]);
  expect((await kv.set('pin', '1', { returnPrevious: true })).previous).toMatchObject(typed);
  expect(await kv.get('pin', { revision })).toMatchObject(typed);
  const history = await Array.fromAsync(kv.history({}, { previous: true }));
  expect(history.flatMap((one) => (one.type === 'changes' ? one.events : []))).toMatchObject([
    { item: typed },
    { previous: typed },
  ]);
});

it('keeps the type when the TTL changes, and removes it with a plain write', async () => {
  const { kv } = node;
  await kv.import(['a', 'b', 'c'].map((key) => ({ key, value: '1', ...typed })));
  await kv.touch('a', 60_000);
  await kv.set('b', '1', { keepTtl: true });
  await kv.increment('c');
  expect(await kv.get('a')).toMatchObject(typed);
  expect(await kv.get('b')).not.toHaveProperty('valueType');
  expect(await kv.get('c')).not.toHaveProperty('valueType');
});

it.each([
  ['a', '', 'list', 'INVALID_ARGUMENT'],
  ['a/', 'x', 'map', 'INVALID_ARGUMENT'],
  ['a', '1', 'number' as ValueType, 'USAGE'],
] as const)('rejects %j = %j with the type %s', async (key, value, valueType, code) => {
  const { kv } = node;
  const item = { key, value, valueType };
  await expect(kv.set(key, value, { valueType })).rejects.toMatchObject({ code });
  await expect(kv.txn({ failure: [{ type: 'set', ...item }] })).rejects.toMatchObject({ code });
  await expect(kv.import([item])).rejects.toMatchObject({ code });
});

it('hides folder markers from views', async () => {
  const { kv } = node;
  await kv.set('app/hosts/', '', { valueType: 'list' });
  const view = kv.json('app/');
  await using map = await view.follow();
  const events: unknown[] = [];
  map.on('change', (key, value) => events.push([key, value]));
  map.on('invalid', (error) => events.push(error));
  await kv.set('app/labels/', '', { valueType: 'map' });
  await kv.delete('app/labels/');
  await view.set('port', 80);
  await expect.poll(() => [...map]).toEqual([['port', 80]]);
  expect(events).toEqual([['port', 80]]);
  expect(await Array.fromAsync(view.entries())).toEqual([['port', 80]]);
  expect(await view.get('hosts/')).toBeUndefined();
});

import { describe, expect, it } from 'vitest';
import { clusterForEachTest } from '../../test/support/client/client-cluster.ts';
import type { KvClient } from './kv-client.ts';

const context = clusterForEachTest(1);

/** An untyped client, because JavaScript callers can pass anything. */
type Untyped = Record<string, (...args: unknown[]) => Promise<unknown>>;

const wrong: [name: string, call: (client: Untyped) => unknown, message: string, hint?: string][] =
  [
    [
      'a prefix that is undefined',
      (kv) => kv.deleteRange?.({ prefix: undefined }),
      "the range's prefix is undefined",
      'omit a bound that should not limit the range; {} selects all keys',
    ],
    [
      'one that is null',
      (kv) => kv.deleteRange?.({ prefix: null }),
      'prefix must be a string, got null',
    ],
    [
      'a range that is a string',
      (kv) => kv.deleteRange?.('k'),
      'the range must be an object, got a string',
    ],
    ['no range', (kv) => kv.deleteRange?.(), 'the range must be an object, got undefined'],
    [
      'a misspelt bound',
      (kv) => kv.count?.({ prefx: 'a' }),
      'unknown field "prefx" in the range',
      'did you mean "prefix"?',
    ],
    [
      'a condition where there is none',
      (kv) => kv.deleteRange?.({ prefix: 'k' }, { condition: { type: 'absent' } }),
      'this method does not support the option "condition"',
    ],
    [
      'a condition that is a word',
      (kv) => kv.set?.('k', 'v', { condition: 'absent' }),
      "condition must be { type: 'absent' }, { type: 'exists' }, { type: 'revision', revision } or { type: 'value', value }, got a string",
    ],
    [
      'a condition named after a member of Object',
      (kv) => kv.set?.('k', 'v', { condition: { type: 'constructor' } }),
      "condition must be { type: 'absent' }, { type: 'exists' }, { type: 'revision', revision } or { type: 'value', value }, got an object (Object)",
    ],
    [
      'a condition without its number',
      (kv) => kv.set?.('k', 'v', { condition: { type: 'revision' } }),
      'revision of the condition must be a whole number, got undefined',
    ],
    [
      'an option of another write',
      (kv) => kv.set?.('k', 'v', { ifAbsent: true }),
      'this method does not support the option "ifAbsent"',
    ],
    [
      'a pattern for a watch',
      async (kv) => kv.watch?.({}, { match: 'a*' }),
      'this method does not support the option "match"',
    ],
    [
      'one for follow',
      (kv) => Object(kv.text?.()).follow({ match: 'a*' }),
      'this method does not support the option "match"',
    ],
    [
      'ignoreCase for a get',
      (kv) => kv.get?.('k', { ignoreCase: true }),
      'this method does not support the option "ignoreCase"',
    ],
    [
      'one of a read',
      (kv) => kv.deleteRange?.({ prefix: 'k' }, { limit: 1 }),
      'this method does not support the option "limit"',
      'supported options: requestId, note, changeset, dryRun, timeoutMs, deadline, patienceMs, signal',
    ],
    [
      'an option that holds an operation back',
      (kv) => kv.batch?.([{ type: 'deleteRange', range: { prefix: 'k' }, dryRun: true }]),
      '"dryRun" is not supported in the operation',
    ],
    [
      'an end of a delete that is undefined',
      (kv) => kv.batch?.([{ type: 'deleteRange', range: { start: 'a', end: undefined } }]),
      "the range's end is undefined",
    ],
    [
      'a further field of a delete that has no bound',
      (kv) => kv.deleteRange?.({ key: 'a' }),
      'unknown field "key" in the range',
    ],
    [
      'one of a delete that has no end',
      (kv) => kv.deleteRange?.({ start: 'a', last: 'b' }),
      'unknown field "last" in the range',
    ],
    [
      'a bound of another library',
      (kv) => kv.deleteRange?.({ prefix: 'k', before: 'k' }),
      '"before" is not supported in the range',
    ],
    [
      'dryRun in the range',
      (kv) => kv.deleteRange?.({ prefix: 'k', dryRun: true }),
      '"dryRun" is not supported in the range',
    ],
    [
      'a prefix in the options',
      (kv) => kv.deleteRange?.({}, { prefix: 'a' }),
      'prefix must be specified inside the range',
    ],
    [
      'an end beside a prefix',
      (kv) => kv.batch?.([{ type: 'deleteRange', range: { prefix: 'k' }, end: 'k' }]),
      'end must be specified inside the range',
    ],
    [
      'the end of another library in the options',
      (kv) => kv.deleteRange?.({ start: 'a' }, { before: 'k' }),
      '"before" is not supported in the options',
    ],
    [
      'a dry run in another spelling',
      (kv) => kv.deleteRange?.({ prefix: 'k' }, { dry_run: 'yes' }),
      'unknown field "dry_run" in the options',
      'did you mean "dryRun"?',
    ],
    [
      'a dry run of a call that has none',
      (kv) => kv.delete?.('k', { dryRun: true }),
      'this method does not support the option "dryRun"',
    ],
    [
      'the same in another spelling',
      (kv) => kv.delete?.('k', { dryrun: true }),
      'this method does not support the option "dryrun"',
    ],
    [
      'the same in a range',
      (kv) => kv.deleteRange?.({ prefix: 'k', dry_run: true }),
      '"dry_run" is not supported in the range',
    ],
    [
      'a misspelt condition',
      (kv) => kv.batch?.([{ type: 'delete', key: 'k', conditon: { type: 'absent' } }]),
      'unknown field "conditon" in the operation',
      'did you mean "condition"?',
    ],
    [
      'a condition that an operation does not have',
      (kv) => kv.batch?.([{ type: 'touch', key: 'k', ttlMs: 1, condition: { type: 'absent' } }]),
      '"condition" is not supported in the operation',
    ],
    [
      'another name for a list that is missing',
      (kv) => kv.txn?.({ when: [], success: [{ type: 'delete', key: 'k' }] }),
      'unknown field "when" in the transaction',
    ],
    [
      'a limit that would become none',
      (kv) => kv.range?.({}, { limit: 0.5 }),
      'limit must be a whole number, got 0.5',
    ],
    [
      'a misspelt bound of a view',
      (kv) => Object(kv.text?.()).entries({ strat: 'a' }).next(),
      'unknown field "strat" in the range',
    ],
    [
      'no operations',
      (kv) => kv.batch?.({}),
      'operations must be an array, got an object (Object)',
    ],
    [
      'no items',
      (kv) => kv.import?.({}),
      'items must be an iterable or async iterable, got an object (Object)',
    ],
    [
      'a misspelt time to live',
      (kv) => kv.import?.([{ key: 'k', value: 'v', ttl: 5 }]),
      'unknown field "ttl" in an item',
      'did you mean "ttlMs"?',
    ],
    [
      'a number as value',
      (kv) => kv.set?.('k', 42),
      'the value must be a string, a Buffer or a Uint8Array, got 42',
    ],
    [
      'an object as value',
      (kv) => kv.set?.('k', {}),
      'the value must be a string, a Buffer or a Uint8Array, got an object (Object)',
    ],
    [
      'no value',
      (kv) => kv.set?.('k'),
      'the value must be a string, a Buffer or a Uint8Array, got undefined',
    ],
    ['a number as key', (kv) => kv.set?.(7, 'v'), 'the key must be a string, got 7'],
    ['an unpaired surrogate', (kv) => kv.get?.('\ud83d'), 'the key contains an unpaired surrogate'],
    [
      'an unknown option',
      (kv) => kv.set?.('k', 'v', { ttl: 5 }),
      'unknown field "ttl" in the options',
      'did you mean "ttlMs"?',
    ],
    [
      'a time as text',
      (kv) => kv.set?.('k', 'v', { ttlMs: '5s' }),
      'ttlMs must be a number of milliseconds, got a string',
    ],
    ['no time', (kv) => kv.touch?.('k'), 'ttlMs must be a number of milliseconds, got undefined'],
    [
      'a time that is none',
      (kv) => kv.set?.('k', 'v', { ttlMs: Number.NaN }),
      'ttlMs must be a number of milliseconds, got NaN',
    ],
    [
      'options that are none',
      (kv) => kv.get?.('k', 5000),
      'the options must be an object, got 5000',
    ],
    [
      'an operation named after a member of Object',
      (kv) => kv.batch?.([{ type: 'constructor', key: 'k' }]),
      "the operation type must be 'get', 'set', 'delete', 'deleteRange', 'touch' or 'increment', got a string",
    ],
    [
      'an unknown operation',
      (kv) => kv.batch?.([{ type: 'put', key: 'k' }]),
      "the operation type must be 'get', 'set', 'delete', 'deleteRange', 'touch' or 'increment', got a string",
    ],
    [
      'a misspelt branch',
      (kv) => kv.txn?.({ succes: [] }),
      'unknown field "succes" in the transaction',
      'did you mean "success"?',
    ],
    [
      'a range of an operation',
      (kv) => kv.txn?.({ success: [{ type: 'deleteRange', range: { prefix: undefined } }] }),
      "the range's prefix is undefined",
    ],
    [
      'unknown comparison relation',
      (kv) =>
        kv.txn?.({
          compares: [{ key: 'k', relation: '=', target: { type: 'version', number: 1 } }],
        }),
      "relation must be 'equal', 'notEqual', 'less' or 'greater', got a string",
    ],
    [
      'an item without a value',
      (kv) => kv.import?.([{ key: 'k' }]),
      'the value must be a string, a Buffer or a Uint8Array, got undefined',
    ],
  ];

describe('arguments of the wrong type', () => {
  it.each(wrong)('%s is rejected by name, and nothing is sent', async (_, call, message, hint) => {
    const client = context.client();
    await client.set('k', 'v');
    const { length } = context.server(0).calls;
    const refused = Promise.resolve(call(client as unknown as Untyped));
    await expect(refused).rejects.toMatchObject({
      code: 'USAGE',
      message,
      ...(hint === undefined ? {} : { hint }),
    });
    expect(
      context
        .server(0)
        .calls.slice(length)
        .filter((name) => name !== 'import'),
    ).toEqual([]);
    expect(context.cluster.store.items.size).toBe(1);
  });

  it('are also rejected by admin calls', async () => {
    const { cluster } = context.client();
    const status = cluster.status as (options: object) => Promise<unknown>;
    await expect(status.call(cluster, { timeout: 5 })).rejects.toMatchObject({
      hint: 'did you mean "timeoutMs"?',
    });
  });

  it('rejects a watch and a list before they start', () => {
    const client = context.client();
    const untyped = client as unknown as Record<string, (range: unknown) => unknown>;
    expect(() => untyped.watch?.({ prefix: 7 })).toThrow('prefix must be a string, got 7');
    expect(() => untyped.rangeAll?.('a')).toThrow('the range must be an object');
  });
});

describe('null', () => {
  it('is treated as an omitted bound or option', async () => {
    const client = context.client();
    const kv = client as unknown as Untyped;
    await kv.set?.('a', '1', { ttlMs: null, timeoutMs: null, signal: null });
    await kv.batch?.([{ type: 'set', key: 'b', value: '2', condition: null, requestId: null }]);
    expect(await kv.range?.({ start: null }, { limit: null, match: null })).toMatchObject({
      entries: [
        { key: 'a', expiresAtMs: undefined },
        { key: 'b', expiresAtMs: undefined },
      ],
    });
  });
});

describe('the first page of a view', () => {
  it('accepts an undefined start key', async () => {
    const view = context.client().text('v/');
    await view.set('a', '1');
    const first = await view.entries({ start: undefined, end: undefined }).next();
    expect(first.value).toEqual(['a', '1']);
  });
});

describe('values', () => {
  it.each<[string, string | Uint8Array]>([
    ['a string', 'grün'],
    ['a Buffer', Buffer.from('grün')],
    ['a Uint8Array', new TextEncoder().encode('grün')],
  ])('may be %s', async (_, value) => {
    const client = context.client();
    await client.set('a', value);
    await client.txn({ success: [{ type: 'set', key: 'b', value }] });
    await client.batch([{ type: 'set', key: 'c', value }]);
    await client.import([{ key: 'd', value }]);
    for (const key of ['a', 'b', 'c', 'd']) {
      expect(Buffer.from((await client.get(key)).value).toString()).toBe('grün');
    }
    const condition = { type: 'value', value } as const;
    await client.set('a', 'x', { condition });
  });

  it('are copied at call time', async () => {
    const client = context.client();
    const buffer = Buffer.alloc(1);
    const sets = ['a', 'b'].map((key, index) => {
      buffer[0] = index;
      return client.set(key, buffer);
    });
    const items = function* () {
      for (const [index, key] of ['c', 'd'].entries()) {
        buffer[0] = index;
        yield { key, value: buffer };
      }
    };
    await Promise.all([...sets, client.import(items())]);
    const values = ['a', 'b', 'c', 'd'].map(async (key) => (await client.get(key)).value[0]);
    expect(await Promise.all(values)).toEqual([0, 1, 0, 1]);
  });

  it('accepts undefined options and options meant for other calls', async () => {
    const client: KvClient = context.client();
    const options = { ttlMs: 1000, consistency: 'linearizable', signal: undefined } as const;
    await client.set('a', 'x', options);
    expect(await client.get('a', options)).toMatchObject({ key: 'a' });
  });

  it('deletes all keys for an unbounded range', async () => {
    const client = context.client();
    await client.set('a', 'x');
    expect(await client.deleteRange({})).toMatchObject({ deleted: 1 });
  });
});

import { expect, it, vi } from 'vitest';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';
import { KvClient } from '../../client/kv-client.ts';

const node = nodeForEachTest({ sharesClient: true });
const stored = async () => (await node.run('list --values')).stdout;
const marker = '{"op":"set","key":"m"}';
const other = '{"op":"set","key":"x","value":"1"}';
const fails = 'compares: [{key: none, exists: true}]';

it.each([
  ['batch', marker, 0],
  ['txn', `then: [${marker}]\nelse: [${other}]`, 0],
  ['txn', `${fails}\nthen: [${other}]\nelse: [${marker}]`, 4],
])('%s of %j creates and rewrites a marker, but erases no value', async (command, stdin, exit) => {
  for (const _ of [1, 2]) expect(await node.run(command, { stdin })).toMatchObject({ exit });
  expect(await stored()).toBe('m\t\n');
  await node.kv.set('m', 'full');
  expect(await node.run(command, { stdin })).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining('erase the value of the key "m"'),
  });
  expect(await stored()).toBe('m\tfull\n');
});

it.each([
  ['batch', '{"op":"set","key":"m","request_id":"ID"}'],
  ['txn --request-id ID', `then: [${marker}]`],
])('%s applies a request ID once', async (command, input) => {
  for (const id of ['1', '1', '2', '2', '1']) {
    const { stdout } = await node.run(command.replace('ID', `job-${id}`), {
      stdin: input.replace('ID', `job-${id}`),
    });
    expect(stdout).toBe(`OK rev ${id}\n`);
  }
});

it.each([
  ['then', `then: [${other}, ${marker}]`],
  ['else', `${fails}\nelse: [${other}, ${marker}]`],
])('keeps a value that is written just before a transaction runs its %s', async (_, stdin) => {
  const { txn } = KvClient.prototype;
  using _spy = vi.spyOn(KvClient.prototype, 'txn').mockImplementation(async function (
    this: KvClient,
    ...call
  ) {
    if (call[0].success?.length || call[0].failure?.length) await node.kv.set('m', 'full');
    return txn.apply(this, call);
  });
  expect(await node.run('txn --request-id job', { stdin })).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining('a new request ID'),
  });
  expect(await stored()).toBe('m\tfull\n');
});

it('keeps a value that the same transaction writes, and reports a failed increment as such', async () => {
  for (const first of ['{op: set, key: m, value: v}', '{op: incr, key: m}'])
    expect(await node.run('txn', { stdin: `then: [${first}, ${marker}]` })).toMatchObject({
      exit: 2,
    });
  expect(await node.run('txn', { stdin: `then: [${marker}, {op: incr, key: m}]` })).toMatchObject({
    exit: 4,
    stderr: expect.stringContaining('64-bit integer'),
  });
  expect(await stored()).toBe('');
});

it('rewrites a marker at its revision, but erases no value there', async () => {
  await node.kv.set('m', '');
  await node.kv.set('full', '1');
  const stdin = [
    ['m', 1],
    ['full', 2],
    ['full', 1],
    ['absent', 1],
  ]
    .map(([key, if_rev]) => `${JSON.stringify({ op: 'set', key, if_rev })}\n`)
    .join('');
  const { stdout } = await node.run('batch', { stdin });
  expect(stdout).toMatch(/^OK rev 3\n.*USAGE.*\n(.*CONDITION_FAILED.*\n){2}$/);
  expect(await stored()).toBe('full\t1\nm\t\n');
});

it('keeps the order of a batch', async () => {
  const stdin = `${marker}\n${marker}\nset m 1\ndelete m\n${marker}\nset m 2\n`;
  expect((await node.run('batch', { stdin })).exit).toBe(0);
  expect(await stored()).toBe('m\t2\n');
});

it('checks only markers that would erase a value', async () => {
  await node.kv.set('m', 'full');
  await node.run('txn', { stdin: `${fails}\nthen: [${marker}]\nelse: [${other}]` });
  await node.run('txn', { stdin: `then: [{op: delete_range, prefix: m}, ${marker}]` });
  expect(await stored()).toBe('m\t\nx\t1\n');
});

it('creates a marker that its transaction requires to be absent', async () => {
  const stdin = `compares: [{key: m, exists: false}]\nthen: [${marker}]`;
  expect(await node.run('txn', { stdin })).toMatchObject({ exit: 0 });
  expect(await stored()).toBe('m\t\n');
});

it('names the markers of a transaction if one of them would erase a value', async () => {
  await node.kv.set('m', 'full');
  expect(await node.run('txn', { stdin: `then: [{op: set, key: n}, ${marker}]` })).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining('one of the keys "n", "m"'),
  });
});

it('rejects a value that YAML syntax swallows', async () => {
  for (const value of ['#fff', '&secret', '!secret', '~', 'null'])
    expect(
      (await node.run('txn', { stdin: `then:\n- op: set\n  key: m\n  value: ${value}\n` })).exit,
      value,
    ).toBe(2);
  expect(await stored()).toBe('');
});

it('reports the else branch of a marker as the outcome, and to a retry', async () => {
  const stdin = `${fails}\nelse: [${marker}]`;
  for (const line of ['txn --request-id job', 'outcome job', 'txn --request-id job']) {
    expect((await node.run(line, { stdin })).exit, line).toBe(4);
    await node.kv.set('m', 'full');
  }
});

it.each([
  ['batch', marker],
  ['txn', `then: [${marker}]`],
])('%s creates a marker without read permission, but erases no value', async (command, stdin) => {
  for (const _ of [1, 2])
    expect(await node.runReading([], command, { stdin })).toMatchObject({ exit: 0 });
  await node.kv.set('m', 'full');
  expect((await node.runReading([], command, { stdin })).exit).not.toBe(0);
  expect(await stored()).toBe('m\tfull\n');
});

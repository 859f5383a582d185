import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { FakeNode } from '../../../../test/support/server/fake-node.ts';
import { callerNamed } from '../../../../test/support/server/fake-ports.ts';
import { MokvError } from '../../../shared/errors.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import type { Command } from '../../kv/commands/command.ts';
import { StoreWrites } from './store-writes.ts';

const limits = {
  writesPerUserMax: 2,
  listsPerUserMax: 1,
  watchesPerUserMax: 1,
  watchesMax: 1,
};

const set = (key: string): Command => ({
  type: 'set',
  key: byteStringOfText(key),
  value: Buffer.from('value'),
});

const anyLease = { checkAttach: () => undefined };

describe('StoreWrites', () => {
  let node: FakeNode;

  beforeEach(() => {
    node = new FakeNode();
  });

  afterEach(() => {
    vi.useRealTimers();
  });

  it('enforces the per-user limit on in-flight writes', async () => {
    const decisions: (() => void)[] = [];
    node.proposal = (command) =>
      new Promise((resolve) => {
        decisions.push(() => resolve(node.apply(command)));
      });
    const writes = new StoreWrites(node, limits, anyLease);
    const pending = [
      writes.propose(callerNamed('a'), set('1')),
      writes.propose(callerNamed('a'), set('2')),
    ];
    await expect(writes.propose(callerNamed('a'), set('3'))).rejects.toMatchObject({
      code: 'RESOURCE_EXHAUSTED',
      message: '2 writes by user "a" are already waiting to commit',
    });
    pending.push(writes.propose(callerNamed('b'), set('4')));
    pending.push(writes.propose(callerNamed('a'), { type: 'keepLease', leaseId: 1 }));
    for (const decide of decisions) decide();
    await Promise.all(pending);
    expect(node.commands).toHaveLength(4);
    const last = writes.propose(callerNamed('a'), set('5'));
    decisions.at(-1)?.();
    await last;
    expect(node.commands).toHaveLength(5);
  });

  it('frees the slot of a failed write', async () => {
    node.proposal = () => Promise.reject(new Error('refused'));
    const writes = new StoreWrites(node, { ...limits, writesPerUserMax: 1 }, anyLease);
    for (const key of ['1', '2', '3']) {
      await expect(writes.propose(callerNamed('a'), set(key))).rejects.toThrow('refused');
    }
  });

  it('reports an unknown outcome exactly once when a write times out', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    const decisions: (() => void)[] = [];
    node.proposal = (command) =>
      new Promise((resolve) => {
        decisions.push(() => resolve(node.apply(command)));
      });
    const writes = new StoreWrites(node, limits, anyLease);
    const told: string[] = [];
    const begin = (name: string): void =>
      writes.begin(callerNamed('a'), set(name), {
        applied: () => told.push(`${name} applied`),
        failed: (error) => told.push(`${name} ${error instanceof MokvError ? error.code : error}`),
      });
    begin('first');
    vi.advanceTimersByTime(20_000);
    begin('second');
    vi.advanceTimersByTime(10_000);
    expect(told).toEqual(['first OUTCOME_UNKNOWN']);
    begin('third');
    expect(told).toEqual(['first OUTCOME_UNKNOWN', 'third RESOURCE_EXHAUSTED']);
    for (const decide of decisions) decide();
    await until('the second write', () => told[2]);
    vi.advanceTimersByTime(60_000);
    expect(told.slice(2)).toEqual(['second applied']);
    begin('fourth');
    vi.advanceTimersByTime(30_000);
    expect(told.slice(3)).toEqual(['fourth OUTCOME_UNKNOWN']);
  });

  it('rejects only writes that add data when the store is full, before cluster version 16', async () => {
    node.holdVersion(15);
    node.limitStore(12);
    const writes = new StoreWrites(node, limits, anyLease);
    await writes.propose(callerNamed('a'), set('key 1'));
    await writes.propose(callerNamed('a'), set('key 2'));
    const full = {
      code: 'RESOURCE_EXHAUSTED',
      message: 'the store is full: 20 bytes used, limit is 12',
    };
    const key = byteStringOfText('key 1');
    const txn: Command = { type: 'txn', compares: [], success: [], failure: [] };
    await expect(writes.propose(callerNamed('a'), set('key 1'))).rejects.toMatchObject(full);
    const value = Buffer.from('');
    const writing = { ...txn, failure: [{ type: 'set', key, value } as const] };
    await expect(writes.propose(callerNamed('a'), writing)).rejects.toMatchObject(full);
    const grant: Command = { type: 'grantLease', ttlMs: 1000, owner: key };
    await expect(writes.propose(callerNamed('a'), grant)).rejects.toMatchObject(full);
    const others: Command[] = [
      txn,
      { type: 'touch', key, ttlMs: 1 },
      { type: 'keepLease', leaseId: 1 },
      { type: 'delete', key },
    ];
    for (const command of others) await writes.propose(callerNamed('a'), command);
    await writes.propose(callerNamed('a'), set('key 3'));
  });
});

import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { unlimitedReader } from '../../../../test/support/server/call-memory.ts';
import { FakeNode } from '../../../../test/support/server/fake-node.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { StoreReads } from './store-reads.ts';

describe('StoreReads', () => {
  let node: FakeNode;
  let reads: StoreReads;
  /** One callback per requested barrier; calling it completes that barrier. */
  let confirm: (() => void)[];

  beforeEach(() => {
    node = new FakeNode();
    confirm = [];
    node.readBarrier = () => new Promise((resolve) => confirm.push(resolve));
    reads = new StoreReads(node, () => true);
  });

  afterEach(() => {
    reads.close();
    vi.useRealTimers();
  });

  it('shares a barrier among reads that arrive together, and never one that has begun', async () => {
    const passed: string[] = [];
    const read = (name: string) => reads.barrier().then(() => passed.push(name));
    const first = [read('a'), read('b')];
    await nextTurn();
    const later = read('later');
    await nextTurn();
    confirm[0]?.();
    await Promise.all([...first, nextTurn()]);
    expect(passed).toEqual(['a', 'b']);
    confirm[1]?.();
    await later;
    expect(confirm).toHaveLength(2);
  });

  it('times out a barrier after 30 s', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    const read = reads.get(byteStringOfText('a'), {}, unlimitedReader);
    await nextTurn();
    vi.advanceTimersByTime(30_000);
    await expect(read).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED' });
  });

  it('rejects reads while 65,536 are waiting, then recovers', async () => {
    for (let count = 0; count < 65_536; count += 1) void reads.barrier();
    await expect(reads.barrier()).rejects.toMatchObject({ code: 'RESOURCE_EXHAUSTED' });
    node.readBarrier = async () => undefined;
    confirm[0]?.();
    await nextTurn();
    await reads.barrier();
  });

  it('rereads a large value after waiting for capacity', async () => {
    const value = 'v'.repeat(100_000);
    node.put('a', value);
    const read = reads.getCurrent(byteStringOfText('a'), unlimitedReader);
    node.put('a', 'later');
    const { item, revision } = await read;
    expect([String(item?.value), revision]).toEqual(['later', 2]);
  });
});

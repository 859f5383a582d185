import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { applyBatches, raiseVersion, restartOf } from '../../../../test/support/kv/store-model.ts';
import { until } from '../../../../test/support/poll.ts';
import { FakeNode } from '../../../../test/support/server/fake-node.ts';
import type { MokvError } from '../../../shared/errors.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { Store } from '../../kv/store.ts';
import { internal } from '../actor.ts';
import { namedRange } from '../store/key-access.ts';
import type { EventBatch } from './event-batch.ts';
import type { Watch, WatchEncoder } from './watch.ts';
import { WatchHub } from './watch-hub.ts';

const mebibyte = 'x'.repeat(1024 * 1024);
const from = (first: number, length: number) => Array.from({ length }, (_, at) => first + at);
const set = (key: string, value = '') =>
  ({ type: 'set', key: byteStringOfText(key), value: Buffer.from(value) }) as const;

describe('WatchHub', () => {
  let node: FakeNode;
  let hub: WatchHub;

  beforeEach(() => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    node = new FakeNode();
    hub = new WatchHub(node, 2 ** 29);
  });

  afterEach(() => vi.useRealTimers());

  const look = () => vi.advanceTimersByTime(500);
  const watch = (prefix: string, first = node.revision + 1) => new Reader(hub, prefix, first);

  it('coalesces pending events into one batch, encoded once per range', async () => {
    const readers = [watch('a'), watch('a'), watch('a')];
    for (const key of ['a1', 'b', 'a2']) node.put(key, '');
    for (const reader of readers) expect(await reader.all()).toEqual([1, 3]);
    const batches = readers.flatMap((reader) => reader.batches);
    const encode = vi.fn(() => Buffer.alloc(1));
    for (const batch of batches) batch.encoded(Symbol.for('one'), encode);
    expect([batches.length, encode.mock.calls.length]).toEqual([3, 1]);
    batches[0]?.encoded(Symbol.for('another'), encode);
    expect(encode).toHaveBeenCalledTimes(2);
  });

  it('sends only later events to a watch that joins a group', async () => {
    const early = watch('');
    node.put('a', '');
    const [present, past, future] = [watch(''), watch('', 1), watch('', 3)];
    expect(future.watch.isCaughtUp).toBe(false);
    node.put('a', '');
    node.put('a', '');
    const all = await Promise.all([early, past, present, future].map((reader) => reader.all()));
    expect(all).toEqual([[1, 2, 3], [1, 2, 3], [2, 3], [3]]);
  });

  it('splits a revision into batches, with no other revision in the continuations', async () => {
    const value = 'x'.repeat(25_000);
    const live = watch('');
    node.put('a', value);
    const success = from(0, 4).map((at) => set(`k${at}`, value));
    node.apply({ type: 'txn', compares: [], success, failure: [] });
    node.put('b', '');
    for (const reader of [live, watch('', 1)]) {
      await reader.all();
      expect(reader.batches.map((batch) => [revisionsOf(batch), batch.isPartial])).toEqual([
        [[1, 2], true],
        [[2, 2], true],
        [[2], false],
        [[3], false],
      ]);
    }
  });

  describe('after a delete that is too large for the history', () => {
    const pinnedMebibytes = () => {
      node.views.whenWithinLimit(() => {});
      return Math.round(node.memory.used.pinned / mebibyte.length);
    };
    const deleteAll = () =>
      node.apply({ type: 'deleteRange', start: byteStringOfText('k'), end: undefined });

    beforeEach(() => {
      for (const at of from(0, 70)) node.put(`k${at}`, mebibyte);
    });

    it('counts its keys as pinned until the last watch has sent them or is closed', async () => {
      node.limitPinned(100 * mebibyte.length);
      const [slow, closed] = [watch('k').pause(), watch('k').pause()];
      deleteAll();
      expect(pinnedMebibytes()).toBe(70);
      expect(await slow.resume().all()).toHaveLength(70);
      expect(pinnedMebibytes()).toBe(70);
      closed.watch[Symbol.dispose]();
      expect(pinnedMebibytes()).toBe(0);
    });

    it('terminates a paused watch if the node needs the memory', async () => {
      node.limitPinned(8 * mebibyte.length);
      const slow = watch('k').pause();
      deleteAll();
      expect(await until('its end', () => slow.reason)).toMatchObject({ code: 'COMPACTED' });
    });
  });

  it('queues 4 MiB for a paused reader, and replays the rest from the history', async () => {
    const [slow, fast] = [watch('').pause(), watch('')];
    for (const revision of from(1, 12)) {
      node.put(`k${revision}`, mebibyte);
      await fast.all();
    }
    slow.resume();
    node.put('a', '');
    expect(await slow.all()).toEqual(from(1, 13));
    expect(slow.batches.filter((batch) => fast.batches.includes(batch))).toHaveLength(4);
    node.put('a', '');
    await Promise.all([slow.all(), fast.all()]);
    expect(slow.batches.at(-1)).toBe(fast.batches.at(-1));
  });

  it('queues less per watch when there are many watches', async () => {
    const [slow, fast] = [watch('').pause(), watch('')];
    for (const at of from(0, 400)) watch(`other/${at}`);
    for (const revision of from(1, 6)) node.put(`k${revision}`, mebibyte);
    await fast.all();
    expect(await slow.resume().all()).toEqual(from(1, 6));
    expect(slow.batches.filter((batch) => fast.batches.includes(batch))).toHaveLength(2);
  });

  it('terminates a slow watch, without a gap, once its next events are compacted', async () => {
    const [slow, quiet] = [watch('k').pause(), watch('a').pause()];
    node.put('a', '');
    for (const at of from(0, 8)) node.put(`k${at}`, mebibyte);
    node.apply({ type: 'compact', revision: 9 });
    look();
    expect([await slow.resume().all(), await quiet.resume().all()]).toEqual([[2, 3, 4, 5], [1]]);
    expect([slow.reason, quiet.reason]).toMatchObject([{ code: 'COMPACTED' }, undefined]);
  });

  it('does not let a stalled reader pin events beyond the history', async () => {
    const reader = watch('').pause();
    reader.isStalled = () => true;
    node.put('a', '');
    node.put('a', '');
    look();
    expect(reader.reason).toBeUndefined();
    node.apply({ type: 'compact', revision: 2 });
    look();
    expect(reader.reason).toMatchObject({ code: 'COMPACTED' });
    expect([await reader.resume().all(), node.listeners.size]).toEqual([[], 0]);
  });

  it('continues across a snapshot that includes the history', async () => {
    node.apply({ type: 'firstRevision' });
    const [live, paused] = [watch('a'), watch('a').pause()];
    node.put('a', '');
    const ahead = raiseVersion(new Store());
    applyBatches(ahead, [[{ type: 'firstRevision' }, set('a'), set('b'), set('a')]]);
    node.restore(restartOf(ahead));
    node.put('a', '');
    expect([await live.all(), await paused.resume().all()]).toEqual([
      [2, 4, 5],
      [2, 4, 5],
    ]);
  });

  it('sends live changes while other watches replay a long history', async () => {
    node.putAll(from(0, 20_000).map((at) => [`k${at}`, '']));
    const [replaying, live] = [watch('k', 1), watch('a')];
    let replayed = Number.NaN;
    live.send = () => {
      replayed = replaying.batches.flatMap(revisionsOf).length;
    };
    node.put('a', '');
    expect(await replaying.all()).toHaveLength(20_000);
    expect(replayed).toBeLessThan(20_000);
  });

  it('notifies a watch that its node is stale, but not during an election', () => {
    const reader = watch('');
    node.hasLeader = false;
    node.lagMs = 2000;
    look();
    expect([reader.behind, hub.canReportProgress]).toEqual([undefined, false]);
    node.lagMs = 3500;
    look();
    expect(reader.behind).toMatchObject({ code: 'NO_LEADER', metadata: { reason: 'behind' } });
    node.hasLeader = true;
    look();
    expect(reader.behind).toMatchObject({ code: 'UNAVAILABLE', metadata: { reason: 'behind' } });
    node.lagMs = 0;
    look();
    expect([reader.behind, hub.canReportProgress]).toEqual([undefined, true]);
  });

  it('sends nothing to a closed watch, and releases everything after the last one closes', async () => {
    const [gone, staying] = [watch(''), watch('')];
    node.put('a', '');
    gone.watch[Symbol.dispose]();
    expect([await staying.all(), gone.batches]).toEqual([[1], []]);
    staying.watch[Symbol.dispose]();
    expect([node.listeners.size, vi.getTimerCount()]).toEqual([0, 0]);
  });
});

class Reader implements WatchEncoder {
  readonly watch: Watch;
  readonly batches: EventBatch[] = [];
  behind: MokvError | undefined;
  reason: unknown;
  #room: PromiseWithResolvers<void> | undefined;

  constructor(hub: WatchHub, prefix: string, first: number) {
    this.watch = hub.open({ ...internal, range: namedRange({ prefix }) }, first, this);
  }

  pause(): this {
    this.#room = Promise.withResolvers();
    return this;
  }

  resume(): this {
    this.#room?.resolve();
    this.#room = undefined;
    return this;
  }

  /** Waits until everything is sent, then returns the revisions of all events. */
  async all(): Promise<number[]> {
    await until('the watch to send everything', () => !this.watch.isDue || undefined);
    return this.batches.flatMap(revisionsOf);
  }

  waitForCapacity() {
    return this.#room?.promise;
  }

  isStalled() {
    return false;
  }

  send(batch: EventBatch) {
    if (batch.events.length > 0) this.batches.push(batch);
  }

  poll(behind: MokvError | undefined) {
    this.behind = behind;
  }

  end(reason: unknown) {
    this.reason = reason;
  }
}

function revisionsOf({ events }: EventBatch): number[] {
  return events.map(({ revision }) => revision);
}

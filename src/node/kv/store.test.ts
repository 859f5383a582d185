import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  arbitraryBatches,
  arbitraryCommand,
  arbitraryKeyText,
  type PlainCommand,
} from '../../../test/support/kv/arbitrary-commands.ts';
import {
  arbitraryTimedBatches,
  type TimedBatch,
} from '../../../test/support/kv/arbitrary-timed-batches.ts';
import {
  applyBatches,
  contentOf,
  listed,
  StoreModel,
  withSortedKeys,
} from '../../../test/support/kv/store-model.ts';
import { scaledRuns } from '../../../test/support/run-length.ts';
import { seededRandom, testSeed } from '../../../test/support/seeded-random.ts';
import { InvariantViolation } from '../../shared/invariant.ts';
import { type ByteString, byteStringOf, byteStringOfText } from '../../shared/keys/byte-string.ts';
import { encodeBatch, encodeSingle } from './commands/command-codec.ts';
import { SnapshotReader } from './snapshot/snapshot-reader.ts';
import { encodeSnapshot } from './snapshot/snapshot-writer.ts';
import { Store } from './store.ts';
import type { StoreView } from './store-state.ts';

const key = byteStringOfText('key');
const value = Buffer.from('value');

describe('a store', () => {
  it("matches the model's outcomes, state and events for every command type", async () => {
    await fc.assert(
      fc.property(arbitraryTimedBatches, (batches) => {
        const store = new Store();
        const model = new StoreModel();
        for (const [at, { timeMs, commands }] of batches.entries()) {
          const data = encodeBatch(timeMs, commands);
          const { revision } = model;
          const { outcomes, changes } = store.apply({ index: at + 1, data });
          expect(outcomes).toEqual(model.applyBatch(timeMs, commands));
          expect(changes.map(listed)).toEqual(
            model.changes.filter((change) => change.revision > revision),
          );
        }
        expect([...store.view().entries()]).toEqual(model.entries());
        expect([...store.leases()].map(withSortedKeys)).toEqual(model.leases());
        expect([store.revision, store.keys, store.bytes, store.nextExpiryMs]).toEqual([
          model.revision,
          model.items.size,
          model.bytes(),
          model.nextExpiryMs(),
        ]);
        for (const { request } of batches.flatMap(({ commands }) => commands)) {
          if (request === undefined) continue;
          const { client, sequence } = request;
          expect(store.outcomeOf(request)).toEqual(model.outcomeOf(client, sequence));
        }
      }),
      { numRuns: scaledRuns(500) },
    );
  });

  it('reconstructs every revision since the last restore', async () => {
    await fc.assert(
      fc.property(arbitraryTimedBatches, arbitraryKeyText, (batches, text) => {
        const store = new Store();
        const model = new StoreModel();
        const bound = byteStringOfText(text);
        for (const [at, { timeMs, commands }] of batches.entries()) {
          store.apply({ index: at + 1, data: encodeBatch(timeMs, commands) });
          model.applyBatch(timeMs, commands);
          // Check only every third batch, so that several changes accumulate after a view is cached.
          if (at % 3 === 0) expectThePast(store, model, bound);
        }
        expectThePast(store, model, bound);
        expect(store.history.compactedRevision).toBe(Math.min(...model.past.keys()));
        expect(viewAt(store, store.revision + 1)).toBeUndefined();
        expect(viewAt(store, store.history.compactedRevision - 1)).toBeUndefined();
      }),
      { numRuns: scaledRuns(200) },
    );
  });

  it('rebuilds a past revision incrementally despite concurrent writes', async () => {
    const three = fc.tuple(arbitraryBatches, arbitraryBatches, arbitraryBatches);
    await fc.assert(
      fc.property(three, ([before, after, meanwhile]) => {
        const store = new Store();
        applyBatches(store, before);
        const { revision } = store;
        const expected = [...store.view().entries()];
        applyBatches(store, after);
        const steps = store.stepsToViewAt(revision);
        for (const commands of meanwhile) {
          steps.next();
          applyBatches(store, [commands]);
        }
        // A second reader finishes the work of the first.
        expect([...(viewAt(store, revision)?.entries() ?? [])]).toEqual(expected);
        expect(steps.next().done).toBe(true);
      }),
    );
  });

  it('can replay its history from any revision to the current state', async () => {
    await fc.assert(
      fc.property(arbitraryTimedBatches, fc.nat(20), (batches, back) => {
        const store = new Store();
        applyTimed(store, batches);
        const from = Math.max(store.revision - back, store.history.compactedRevision);
        const items = new Map(viewAt(store, from)?.entries());
        for (const event of [...store.history.since(from + 1)].flatMap(({ events }) => [
          ...events,
        ])) {
          expect(items.get(event.key)).toEqual(event.previous);
          items.delete(event.key);
          if (event.item !== undefined) items.set(event.key, event.item);
        }
        expect([...items].sort(byKey)).toEqual([...store.view().entries()]);
      }),
      { numRuns: scaledRuns(200) },
    );
  });

  it('behaves identically after a restart from a snapshot', async () => {
    await fc.assert(
      fc.property(arbitraryTimedBatches, arbitraryTimedBatches, (before, after) => {
        const store = new Store();
        applyTimed(store, before);
        const reader = new SnapshotReader(store.appliedIndex);
        for (const chunk of encodeSnapshot(store.state())) reader.push(chunk);
        const restarted = reader.finish();
        // Also retries requests that were applied before the snapshot.
        const rest = [...after, ...before];
        expect(applyTimed(restarted, rest)).toEqual(applyTimed(store, rest));
        expect([...encodeSnapshot(restarted.state())]).toEqual([...encodeSnapshot(store.state())]);
        expect(restarted.nextExpiryMs).toBe(store.nextExpiryMs);
        expect([...restarted.leases()].map(withSortedKeys)).toEqual(
          [...store.leases()].map(withSortedKeys),
        );
      }),
      { numRuns: scaledRuns(300) },
    );
  });

  it('is the same whether commands are batched or in mökv entries', async () => {
    await fc.assert(
      fc.property(fc.array(arbitraryCommand), (commands) => {
        const one = new Store();
        const many = new Store();
        const { outcomes } = one.apply({ index: 1, data: encodeBatch(0, commands) });
        const others = commands.map((command, at) => many.apply(plainEntry(command, at + 1)));
        expect(others.flatMap((applied) => applied.outcomes)).toEqual(outcomes);
        expect([...many.view().entries()]).toEqual([...one.view().entries()]);
      }),
    );
  });

  it('counts a revision for each change and none for a delete of an absent key', () => {
    const store = new Store();
    const data = encodeBatch(0, [
      { type: 'set', key, value },
      { type: 'delete', key: byteStringOfText('absent') },
      { type: 'set', key, value: Buffer.alloc(0) },
      { type: 'delete', key },
      { type: 'set', key, value },
    ]);
    expect(store.apply({ index: 1, data }).outcomes).toEqual([
      { type: 'set', revision: 1, created: true },
      { type: 'delete', revision: 1, existed: false },
      { type: 'set', revision: 2, created: false },
      { type: 'delete', revision: 3, existed: true },
      { type: 'set', revision: 4, created: true },
    ]);
    expect(store.get(key)).toEqual({
      value: 'value',
      createRevision: 4,
      modRevision: 4,
      version: 1,
      expiresAtMs: 0,
      leaseId: 0,
    });
  });

  it('accepts arbitrary bytes as an entry, and ignores invalid commands', async () => {
    const store = new Store();
    applyBatches(store, [[{ type: 'set', key, value }]]);
    const anyData = fc.oneof(
      fc.uint8Array({ maxLength: 60 }),
      fc
        .tuple(fc.constantFrom(0, 1, 2), fc.uint8Array())
        .map(([format, bytes]) => [format, ...bytes]),
      fc.tuple(arbitraryBatches, fc.nat(), fc.nat(255)).map(([batches, at, byte]) => {
        const data = encodeBatch(1, batches.flat());
        data[at % data.length] = byte;
        return data;
      }),
    );
    await fc.assert(
      fc.property(anyData, (bytes) => {
        const before = store.revision;
        const { outcomes } = store.apply({
          index: store.appliedIndex + 1,
          data: Uint8Array.from(bytes),
        });
        if (outcomes.every((outcome) => outcome.type === 'rejected')) {
          expect(store.revision).toBe(before);
        }
      }),
      { numRuns: scaledRuns(1000) },
    );
  });

  it('rejects a corrupt batch as a whole', () => {
    const store = new Store();
    const data = encodeBatch(0, [
      { type: 'set', key, value },
      { type: 'delete', key },
    ]);
    expect(store.apply({ index: 1, data: data.subarray(0, -1) }).outcomes).toEqual([
      { type: 'rejected', reason: expect.stringContaining('malformed command') },
    ]);
    expect([store.revision, store.keys, store.bytes, store.appliedIndex]).toEqual([0, 0, 0, 1]);
  });

  it('rejects a gap in the log', () => {
    const store = new Store();
    store.advanceTo(1);
    const data = encodeSingle({ type: 'delete', key });
    expect(() => store.apply({ index: 3, data })).toThrow(InvariantViolation);
    expect(() => store.advanceTo(1)).toThrow(InvariantViolation);
    store.apply({ index: 2, data });
    expect(store.appliedIndex).toBe(2);
  });
});

describe('key order', () => {
  it('is UTF-8 byte order', async () => {
    await fc.assert(
      fc.property(fc.array(arbitraryKeyText), arbitraryKeyText, (texts, start) => {
        const store = new Store();
        applyBatches(store, [
          texts.map((text) => ({ type: 'set', key: byteStringOfText(text), value })),
        ]);
        const sorted = [...new Set(texts)].map((text) => Buffer.from(text)).sort(Buffer.compare);
        const from = Buffer.from(start);
        expect(keysOf(store.view().entries())).toEqual(sorted.map(byteStringOf));
        expect(keysOf(store.view().entries(byteStringOf(from)))).toEqual(
          sorted.filter((bytes) => Buffer.compare(bytes, from) >= 0).map(byteStringOf),
        );
      }),
    );
  });
});

describe('a view', () => {
  it('never sees a later write, not even between two of its keys', async () => {
    await fc.assert(
      fc.property(arbitraryBatches, arbitraryBatches, (before, after) => {
        const store = new Store();
        applyBatches(store, before);
        const view = store.view();
        const expected = contentOf(view);
        const late = after.values();
        const seen = [];
        for (const entry of view.entries()) {
          seen.push(entry);
          const commands = late.next().value;
          if (commands !== undefined) applyBatches(store, [commands]);
        }
        applyBatches(store, [...late]);
        expect({ ...(contentOf(view) as object), entries: seen }).toEqual(expected);
        expect(contentOf(view)).toEqual(expected);
      }),
    );
  });

  it('stays as it was while a tree of three levels grows, splits and shrinks', () => {
    const random = seededRandom(testSeed + 7);
    const store = new Store();
    const held = new Map<ByteString, ByteString>();
    const views: [StoreView, unknown][] = [];
    const deleteShares = [...Array(40).fill(0.1), ...Array(80).fill(0.9)];
    for (const [batch, deleteShare] of deleteShares.entries()) {
      const commands = Array.from({ length: 300 }, (): PlainCommand => {
        const anyKey = byteStringOfText(`key ${Math.floor(random() * 8000)}`);
        return random() < deleteShare
          ? { type: 'delete', key: anyKey }
          : { type: 'set', key: anyKey, value: Buffer.of(batch) };
      });
      applyBatches(store, [commands]);
      for (const command of commands) {
        if (command.type === 'delete') held.delete(command.key);
        else held.set(command.key, byteStringOf(command.value));
      }
      if (batch % 8 === 7) views.push([store.view(), [...held].sort()]);
    }
    for (const [view, entries] of views) {
      const pairs = [...view.entries()].map(([held, item]) => [held, item.value]);
      expect(JSON.stringify(pairs)).toBe(JSON.stringify(entries));
    }
    expect(views.map(([view]) => view.keys > 64 * 64)).toContain(true);
    expect(store.keys).toBeLessThan(1500);
  });
});

describe('the applied hash', () => {
  const entries = [
    encodeSingle({ type: 'set', key, value }),
    encodeSingle({ type: 'delete', key }),
    Buffer.from('no command'),
  ];

  it('is the same for the same log, and counts entries that change nothing', () => {
    const hashes = entries.map((_, at) => hashOf(entries.slice(0, at + 1)));
    expect(hashes).toEqual(entries.map((_, at) => hashOf(entries.slice(0, at + 1))));
    expect(new Set(hashes).size).toBe(entries.length);
  });

  it('differs when entries are reordered or have different indices', () => {
    const [first, second, third] = entries;
    const moved = new Store();
    moved.advanceTo(1);
    for (const [at, data] of entries.entries()) moved.apply({ index: at + 2, data });
    expect(hashOf(entries)).not.toBe(hashOf([second, first, third].filter((data) => data)));
    expect(hashOf(entries)).not.toBe(moved.view().appliedHash);
  });
});

function plainEntry(command: PlainCommand, index: number): { index: number; data: Uint8Array } {
  return { index, data: encodeSingle(command) };
}

function keysOf(entries: Iterable<readonly [unknown, unknown]>): unknown[] {
  return [...entries].map(([held]) => held);
}

function hashOf(log: readonly (Uint8Array | undefined)[]): bigint {
  const store = new Store();
  for (const [at, data] of log.entries()) {
    store.apply({ index: at + 1, data: data ?? Buffer.alloc(0) });
  }
  return store.view().appliedHash;
}

function expectThePast(store: Store, model: StoreModel, bound: ByteString): void {
  for (const [revision, items] of model.past) {
    const entries = model.entries(items);
    const range = { type: 'range', start: bound, end: undefined, revision } as const;
    const outcome = store.query({ type: 'txn', compares: [], success: [range], failure: [] });
    const [read] = outcome.type === 'txn' ? outcome.results : [];
    // Revision 0 means the current revision.
    if (revision > 0) {
      expect(read?.type === 'range' && [...read.entries()]).toEqual(
        entries.filter(([key]) => key >= bound),
      );
    }
    const view = viewAt(store, revision);
    expect(view?.revision).toBe(revision);
    expect(view?.keys).toBe(entries.length);
    expect([...(view?.entries() ?? [])]).toEqual(entries);
    expect([...(view?.entries(bound) ?? [])]).toEqual(entries.filter(([key]) => key >= bound));
    expect([...(view?.entries().reversed() ?? [])]).toEqual(entries.toReversed());
    expect([...(view?.entries(undefined, bound).reversed() ?? [])]).toEqual(
      entries.filter(([key]) => key < bound).toReversed(),
    );
    for (const key of model.items.keys()) expect(view?.get(key)).toEqual(items.get(key));
    for (const [key, item] of entries) expect(view?.get(key)).toEqual(item);
  }
}

function applyTimed(store: Store, batches: readonly TimedBatch[]) {
  return batches.map(({ timeMs, commands }) => {
    const applied = store.apply({
      index: store.appliedIndex + 1,
      data: encodeBatch(timeMs, commands),
    });
    return { ...applied, changes: applied.changes.map(listed) };
  });
}

function byKey([one]: readonly [string, unknown], [other]: readonly [string, unknown]): number {
  return one < other ? -1 : 1;
}

function viewAt(store: Store, revision: number): StoreView | undefined {
  const steps = store.stepsToViewAt(revision);
  let step = steps.next();
  while (!step.done) step = steps.next();
  return step.value;
}

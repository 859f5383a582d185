import { expect, it } from 'vitest';
import { applyBatches, raiseVersion, restartOf } from '../../../test/support/kv/store-model.ts';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';
import { Store } from './store.ts';
import type { Item } from './tree/items.ts';

const key = byteStringOfText('key');
const request = { client: byteStringOfText('client'), sequence: 1, firstOpen: 1 };
/** Node would allocate a Buffer of this size from its shared pool. */
const [first, second] = [Buffer.alloc(3000, 0xfe), Buffer.alloc(3000, 0xff)];

it.each([
  ['the log', (store: Store) => store],
  ['a snapshot', restartOf],
])('stores a large value from %s once, in its own off-heap buffer', (_, started) => {
  const written = raiseVersion(new Store());
  applyBatches(written, [
    [
      { type: 'set', key, value: first },
      { type: 'set', key, value: second, returnPrevious: true, request },
      { type: 'stageRestore', restoreId: key, keys: [{ key, value: first, expiresAtMs: 0 }] },
    ],
  ]);
  const store = started(written);
  const [created, replaced] = [...store.history.since(1)].flatMap(({ events }) => [...events]);
  expect(memoryOf(store.get(key), second)).toBe(memoryOf(replaced?.item, second));
  expect(memoryOf(created?.item, first)).toBe(memoryOf(replaced?.previous, first));
  memoryOf(store.state().staged.items.get(key), first);
  const answer = store.outcomeOf(request);
  memoryOf(answer?.type === 'set' ? answer.previous : undefined, first);
});

it('caches a value without pinning its long key', () => {
  const store = raiseVersion(new Store());
  const set = { type: 'set', key: byteStringOfText('k'.repeat(4096)), value: first } as const;
  applyBatches(store, [[set, { ...set, condition: { absent: true }, request }]]);
  const answer = store.outcomeOf(request);
  memoryOf(answer?.type === 'conditionFailed' ? answer.current : undefined, first);
});

/** Expects that the item has this value, and keeps little else in memory. */
function memoryOf(item: Item | undefined, value: Buffer): ArrayBufferLike {
  if (!Buffer.isBuffer(item?.value)) return expect.unreachable('the value is on the heap');
  expect(item.value).toEqual(value);
  expect(item.value.buffer.byteLength).toBeLessThan(value.length + 32);
  return item.value.buffer;
}

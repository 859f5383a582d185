import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { itemsOf } from '../../../../test/support/kv/any-items.ts';
import { scaledRuns } from '../../../../test/support/run-length.ts';
import type { mokv } from '../../../api/gen/messages.js';
import { prefixBytes } from '../../../api/message-frame.ts';
import { keysService } from '../../../api/services.ts';
import type { ByteString } from '../../../shared/keys/byte-string.ts';
import { sum } from '../../../shared/sum.ts';
import { rangeOfKey } from '../../kv/key-range.ts';
import { Store } from '../../kv/store.ts';
import { readsOf, type StoreView } from '../../kv/store-state.ts';
import { noItem } from '../../kv/tree/packed-item.ts';
import { Pacer } from '../../runtime/pacer/pacer.ts';
import { internal } from '../actor.ts';
import { namedRange } from '../store/key-access.ts';
import type { Listing } from '../store/listing.ts';
import { rangeKeys } from './range-keys.ts';

const value = Buffer.from('value');
const item = { ...noItem, value, createRevision: 1, modRevision: 1, version: 1 };

function viewWith(keys: readonly ByteString[], retained: readonly ByteString[]): StoreView {
  const view = { ...new Store().view(), ...readsOf(itemsOf(keys.map((key) => [key, item]))) };
  const end = { end: 'deleted', endRevision: 999, endStamp: undefined, dropAtMs: 0 } as const;
  for (const [at, key] of retained.entries())
    view.retention.kept.put({ key, item: { ...item, modRevision: at + 1 }, ...end });
  return view;
}

async function read(
  view: StoreView,
  request: mokv.v1.IRangeRequest,
  rules: Pick<Listing['permission'], 'allowsAll' | 'allows' | 'covers'>,
): Promise<mokv.v1.RangeResponse[]> {
  const messages: mokv.v1.RangeResponse[] = [];
  const write = (frame: Buffer): boolean =>
    messages.push(keysService.range.responseDeserialize(frame.subarray(prefixBytes))) > 0;
  const permission = { ...internal, range: namedRange(request.range ?? {}), ...rules };
  await rangeKeys(
    { view, age: {}, permission, pacer: new Pacer() },
    { delimiter: '/', sizes: true, retainedSizes: true, ...request },
    { timeMs: 0 },
    { cancelled: false, write, waitForCapacity: () => undefined, drained: async () => undefined },
  );
  return messages;
}

it('measures the keys and retained versions that the permission and pattern select', async () => {
  const unit = fc.constantFrom('a', 'b', '/', '\0');
  const anyKey = fc.string({ unit, minLength: 1, maxLength: 4 }) as fc.Arbitrary<ByteString>;
  const inputs = fc.record({
    keys: fc.uniqueArray(anyKey, { maxLength: 100, size: 'max' }),
    retained: fc.array(anyKey, { maxLength: 100, size: 'max' }),
    prefix: fc.constantFrom('', 'a/'),
    forbidden: fc.constantFrom(undefined, 'a/a', 'b'),
    match: fc.constantFrom(null, '*a'),
    limit: fc.nat(3),
    reverse: fc.boolean(),
    countOnly: fc.boolean(),
  });
  const property = fc.asyncProperty(inputs, async (input) => {
    const { keys, retained, prefix, forbidden, ...request } = input;
    const view = viewWith(keys, retained);
    const allows = (key: string): boolean => !(forbidden && key.startsWith(forbidden));
    const covers = ({ start }: { start: string }): boolean =>
      allows(start) && !forbidden?.startsWith(start);
    const isWanted = (key: string): boolean =>
      key.startsWith(prefix) && allows(key) && (!request.match || key.endsWith('a'));
    const [current, past] = [keys.filter(isWanted), [...new Set(retained)].filter(isWanted)];
    const sizesOf = (start: string) => {
      const isIn = (key: string): boolean => key.startsWith(start);
      return {
        keys: current.filter(isIn).length,
        bytes: sum(current.filter(isIn), (key) => key.length + value.length),
        retainedBytes: sum(past.filter(isIn), (key) =>
          view.retention.kept.bytesIn(rangeOfKey(key)),
        ),
      };
    };
    const folderOf = (key: string): string => key.slice(0, key.indexOf('/', prefix.length) + 1);
    const names = [...current.map((key) => folderOf(key) || key), ...past.map(folderOf)];
    const all = [...new Set(names)].filter(Boolean).sort();
    const listed = (request.reverse ? all.toReversed() : all).slice(0, request.limit || undefined);
    const rules = { allowsAll: !forbidden, allows, covers };
    const messages = await read(view, { ...request, range: { prefix } }, rules);
    expect(messages.flatMap(({ groups }) => groups.map((group) => ({ ...group })))).toEqual(
      listed.filter(folderOf).map((name) => ({ prefix: name, ...sizesOf(name) })),
    );
    expect(messages.flatMap(({ items }) => items.map(({ key }) => key))).toEqual(
      request.countOnly ? [] : listed.filter((name) => !folderOf(name)),
    );
    const { keys: count, ...total } = sizesOf(prefix);
    const more = listed.length < all.length;
    expect(messages.at(-1)).toMatchObject(more ? { more } : { more, count, ...total });
  });
  await fc.assert(property, { numRuns: scaledRuns(300) });
});

const folder = Array.from({ length: 500 }, (_, at) => `a/${at}` as ByteString);

it('does not scan a folder that the user may read in full', async () => {
  let visited = 0;
  const rules = { allowsAll: false, allows: () => ++visited > 0, covers: () => true };
  const [message] = await read(viewWith(folder, folder), {}, rules);
  expect(message?.groups).toMatchObject([{ prefix: 'a/', keys: 500 }]);
  expect(visited).toBe(2);
});

it('counts each key once if access is granted in the middle of a folder', async () => {
  let checks = 0;
  const rules = { allowsAll: false, allows: () => true, covers: () => ++checks > 1 };
  const [message] = await read(viewWith([...folder, 'b/1' as ByteString], []), {}, rules);
  expect(message?.groups).toMatchObject([{ keys: 500 }, { keys: 1 }]);
});

it('rejects a search in the values of retained versions', async () => {
  const rules = { allowsAll: true, allows: () => true, covers: () => true };
  await expect(read(viewWith([], []), { valueContains: 'a' }, rules)).rejects.toMatchObject({
    code: 'INVALID_ARGUMENT',
  });
});

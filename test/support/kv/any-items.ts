import * as fc from 'fast-check';
import type { Stamp } from '../../../src/node/kv/stamp.ts';
import type { ItemEntry } from '../../../src/node/kv/tree/item-range.ts';
import { Items } from '../../../src/node/kv/tree/items.ts';
import { pack } from '../../../src/node/kv/tree/packed-item.ts';
import {
  type ByteString,
  byteStringOf,
  byteStringOfText,
} from '../../../src/shared/keys/byte-string.ts';

export function itemsOf(entries: Iterable<ItemEntry>): Items {
  const items = new Items();
  for (const [key, item] of entries) items.write(key, pack(key, item));
  return items;
}

/** Byte strings of varying length, some too large for a page. */
const bytes = fc
  .tuple(fc.uint8Array({ minLength: 1, maxLength: 8 }), fc.constantFrom(1, 1, 10, 30, 500))
  .map(([some, times]) => byteStringOf(some).repeat(times) as ByteString);
const number = fc.oneof(
  fc.integer({ min: 1, max: 200 }),
  fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }),
);
const key = fc.oneof(
  bytes,
  fc.string({ minLength: 1 }).map(byteStringOfText),
  fc.string({ unit: 'grapheme', minLength: 1 }).map(byteStringOfText),
);
const item = fc
  .tuple(
    fc.record({
      value: fc.oneof(bytes, bytes, fc.constant('' as ByteString)),
      stamp: fc.constantFrom(undefined, '\0\0\0\0\0\x09\x04root' as Stamp),
      createRevision: number,
      modRevision: fc.oneof(number, fc.constant(0)),
      version: number,
      expiresAtMs: fc.constantFrom(0, 0, 9000),
    }),
    fc.constantFrom({}, {}, {}, { leaseId: 7 }, { leaseId: 8, leaseAlias: '-5' }),
  )
  .map(([fields, lease]) => ({ ...fields, leaseId: 0, ...lease }));

/** Generates a few items in every representation the tree stores, including restored items. */
export const anyItems: fc.Arbitrary<Items> = fc
  .array(fc.tuple(key, item))
  .map((entries) => itemsOf(entries).restoredAt(300));

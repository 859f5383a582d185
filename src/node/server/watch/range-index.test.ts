import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { contains, type KeyRange } from '../../kv/key-range.ts';
import { RangeIndex } from './range-index.ts';

const key = fc.string({ unit: fc.constantFrom('a', 'b', 'c'), maxLength: 3 }).map(byteStringOfText);
const member = fc.record({
  range: fc.record({ start: key, end: fc.option(key, { nil: undefined }) }),
});

it('finds exactly the ranges that contain a key, after any additions and removals', async () => {
  await fc.assert(
    fc.property(
      fc.array(member, { maxLength: 40 }),
      fc.array(fc.nat(39), { maxLength: 30 }),
      fc.array(key, { minLength: 1, maxLength: 10 }),
      (added, removed, keys) => {
        const index = new RangeIndex<{ readonly range: KeyRange }>();
        const present = new Set<{ readonly range: KeyRange }>();
        for (const one of added) {
          index.add(one);
          present.add(one);
        }
        for (const position of removed) {
          const one = added[position];
          if (one === undefined) continue;
          index.remove(one);
          present.delete(one);
        }
        for (const one of keys) {
          const found = index.containing(one);
          expect(found.length).toBe(new Set(found).size);
          expect(new Set(found)).toEqual(
            new Set([...present].filter(({ range }) => contains(range, one))),
          );
        }
      },
    ),
  );
});

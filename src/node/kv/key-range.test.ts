import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type ByteString, byteStringOf, byteStringOfText } from '../../shared/keys/byte-string.ts';
import {
  contains,
  covers,
  intersection,
  rangeOfKey,
  rangeOfPrefix,
  resolveRangeSpec,
} from './key-range.ts';

const key = fc
  .uint8Array({ maxLength: 4 })
  .map((bytes) => byteStringOf(bytes.map((byte) => [0, 1, 97, 254, 255][byte % 5] ?? 0)));
const bounds = fc.record({ start: key, end: fc.option(key, { nil: undefined }) });

describe('key ranges', () => {
  it.each([
    [{}, '', undefined],
    [{ prefix: 'a/' }, 'a/', 'a0'],
    [{ prefix: 'é' }, 'é', 'ê'],
    [{ start: 'b', end: 'd' }, 'b', 'd'],
    [{ prefix: 'a/', start: 'a/m' }, 'a/m', 'a0'],
    [{ prefix: 'a/', start: 'A', end: 'b' }, 'a/', 'a0'],
    [{ prefix: 'a/', end: 'a/m' }, 'a/', 'a/m'],
    [{ start: 'd', end: 'b' }, 'd', 'b'],
  ])('of %j are from %j up to %j', (range, start, end) => {
    expect(resolveRangeSpec(range)).toEqual({
      start: byteStringOfText(start),
      end: end === undefined ? undefined : byteStringOfText(end),
    });
  });

  it('of a prefix hold exactly the keys that start with it', async () => {
    await fc.assert(
      fc.property(key, key, (prefix, one) => {
        expect(contains(rangeOfPrefix(prefix), one)).toBe(one.startsWith(prefix));
      }),
    );
  });

  it('of a key hold that key alone', async () => {
    await fc.assert(
      fc.property(key, key, (known, one) => {
        expect(contains(rangeOfKey(known), one)).toBe(one === known);
      }),
    );
  });

  it('intersect in the keys that are in both', async () => {
    await fc.assert(
      fc.property(bounds, bounds, key, (a, b, one) => {
        const common = intersection(a, b);
        const isInBoth = contains(a, one) && contains(b, one);
        expect(common !== undefined && contains(common, one)).toBe(isInBoth);
      }),
    );
  });

  it('cover another range only if they contain all its keys', async () => {
    await fc.assert(
      fc.property(bounds, bounds, key, (outer, inner, one: ByteString) => {
        // A precondition makes fast-check keep generating until it has 100 matching cases; otherwise it might find
        // none.
        fc.pre(covers(outer, inner) && contains(inner, one));
        expect(contains(outer, one)).toBe(true);
      }),
      { maxSkipsPerRun: 1000 },
    );
  });
});

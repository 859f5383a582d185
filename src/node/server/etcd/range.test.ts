import { expect, it } from 'vitest';
import { byteStringOfText } from '../../../shared/byte-string.ts';
import type { ItemEntry } from '../../kv/tree/items.ts';
import { Pacer } from '../../pacer/pacer.ts';
import { select } from './range.ts';

it.each([
  [{ limit: 2 }, { visits: 2, keys: ['1', '2'], more: true }],
  [
    { limit: 1, minModRevision: 7 },
    { visits: 8, keys: ['7'], more: true },
  ],
  [
    { limit: 1, minModRevision: 100 },
    { visits: 100, keys: ['100'], more: false },
  ],
  [{ countOnly: true }, { visits: 0, keys: [], more: false }],
])('looks at no more keys than %j needs', async (request, expected) => {
  let visits = 0;
  function* all(): Iterable<ItemEntry> {
    while (visits < 100) {
      visits += 1;
      const key = byteStringOfText(`${visits}`);
      yield [
        key,
        {
          value: key,
          createRevision: 1,
          modRevision: visits,
          version: 1,
          expiresAtMs: 0,
          leaseId: 0,
        },
      ];
    }
  }
  const range = { type: 'range', revision: 100, entries: all(), count: () => 100 } as const;
  const { entries, more, count } = await select(
    request,
    range,
    new Pacer().slices('call'),
    () => {},
  );
  expect({ keys: [...entries].map(([key]) => key), visits, more, count }).toEqual({
    ...expected,
    count: 100,
  });
});

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { itemsOf } from '../../../../test/support/kv/any-items.ts';
import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import type { ItemEntry } from '../../kv/tree/item-range.ts';
import { noItem } from '../../kv/tree/packed-item.ts';
import { Pacer } from '../../runtime/pacer/pacer.ts';
import { select } from './range.ts';

it('matches a naive filter, sort and limit', async () => {
  const all = Array.from({ length: 1200 }, (_, at): ItemEntry => {
    const numbers = {
      version: 1 + (at % 3),
      createRevision: 1 + (at % 7),
      modRevision: 1 + (at % 11),
    };
    return [
      byteStringOfText(`${1000 + at}`),
      { ...noItem, ...numbers, value: byteStringOfText(`${at % 5}`) },
    ];
  });
  const range = itemsOf(all).entries();
  const requests = fc.record({
    sortTarget: fc.nat(4),
    sortOrder: fc.nat(2),
    limit: fc.constantFrom(0, 1, 70, 1200),
    minModRevision: fc.constantFrom(0, 5, 12),
  });
  await fc.assert(
    fc.property(requests, async (request) => {
      const sign = request.sortOrder === pb.RangeRequest.SortOrder.DESCEND ? -1 : 1;
      const targetOf = ([key, item]: ItemEntry): number =>
        Number(
          [key, item.version, item.createRevision, item.modRevision, item.value][
            request.sortTarget
          ],
        );
      const passed = all
        .filter(([, item]) => item.modRevision >= request.minModRevision)
        .sort((one, other) => sign * (targetOf(one) - targetOf(other)));
      const keys = passed.slice(0, request.limit || undefined).map(([key]) => key);
      const { entries, ...rest } = await select(
        request,
        range,
        new Pacer().slices('call'),
        () => undefined,
      );
      expect([...entries].map(([key]) => key).join()).toBe(keys.join());
      expect(rest).toEqual({ more: passed.length > keys.length, count: all.length });
    }),
  );
});

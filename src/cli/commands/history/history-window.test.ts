import { expect, it } from 'vitest';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { findWindow } from './history-window.ts';

/** A store at revision `head`, in which each of these revisions changed one key of the range. */
function storeWith(revisions: readonly number[], head: number) {
  const sent = { count: 0 };
  const client = {
    range: async () => ({ entries: [], revision: head }),
    revisionAt: () => Promise.reject(new MokvError('COMPACTED', 'gone')),
    async *history(_: unknown, { fromRevision }: { fromRevision: number }) {
      for (const revision of revisions.filter((one) => one >= fromRevision)) {
        sent.count += 1;
        yield { type: 'changes', revision, events: [{ type: 'delete', key: 'a', revision }] };
      }
    },
  };
  return { client: client as unknown as KvClient, sent };
}

const query = { range: {}, isSelected: () => true, since: undefined, limit: 3 };

it.each([100_000, 100_300, 5_000_000])(
  'finds the last of 100,000 changes at revision %d without reading them all',
  async (head) => {
    const revisions = Array.from({ length: 100_000 }, (_, at) => at + 1);
    const { client, sent } = storeWith(revisions, head);
    expect(await findWindow(client, query, {})).toMatchObject({ from: 99_998, skip: 0 });
    expect(sent.count).toBeLessThan(10_000);
  },
);

it('collects changes that are far apart, and stops at --since', async () => {
  const { client } = storeWith([5, 70, 9000, 99_999], 100_000);
  expect(await findWindow(client, query, {})).toMatchObject({ from: 70 });
  expect(await findWindow(client, { ...query, since: 71 }, {})).toMatchObject({ from: 71 });
});

it('filters by timestamp if the --since time has been compacted', async () => {
  const { client } = storeWith([], 1);
  const { includes } = await findWindow(client, { ...query, since: { timeMs: 50 } }, {});
  const at = (timeMs: number) =>
    includes({ type: 'delete', key: 'a', revision: 1, author: { user: '', note: '', timeMs } });
  expect([at(49), at(51)]).toEqual([false, true]);
});

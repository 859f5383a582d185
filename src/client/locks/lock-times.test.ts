import { expect, it } from 'vitest';
import type { HistoryMessage, Item, LeasedSpans } from '../kv-api.ts';
import { findAcquisitions } from './lock-times.ts';

const authorAt = (revision: number) => ({ user: 'app', note: '', timeMs: revision * 1000 });

function item(createRevision: number, modRevision = createRevision): Item {
  return {
    ...{
      key: `job/${createRevision}`,
      value: new Uint8Array(),
      leaseId: 1,
      expiresAtMs: undefined,
    },
    ...{ createRevision, modRevision, version: modRevision === createRevision ? 1 : 2 },
    author: authorAt(modRevision),
  };
}

const joined = (revision: number): HistoryMessage => ({
  type: 'changes',
  revision,
  events: [{ type: 'set', item: item(revision), previous: undefined }],
});

function left(created: number, revision: number): HistoryMessage {
  const previous = item(created);
  const event = {
    key: previous.key,
    revision,
    previous,
    expired: false,
    author: authorAt(revision),
  };
  return { type: 'changes', revision, events: [{ type: 'delete', ...event }] };
}

const start = (leased?: LeasedSpans): HistoryMessage => ({
  ...{ type: 'start', revision: 99, completeFrom: 10, cutKeys: [] },
  ...(leased && { leased }),
});
const waited = {
  completeFrom: 1,
  spans: [{ key: 'job/5', createRevision: 5, deleteRevision: 20 }],
};

it.each([
  ['at once', item(10), [start(), joined(10)], { atMs: 10_000, isExact: true }],
  [
    'at once, and its value changed later',
    item(10, 50),
    [start(), joined(10)],
    { atMs: 10_000, isExact: true },
  ],
  [
    'after two others',
    item(10),
    [start(), joined(10), left(5, 20), left(6, 30)],
    { atMs: 30_000, isExact: true },
  ],
  [
    'before a later contender gave up',
    item(10),
    [start(), joined(10), joined(12), left(12, 40)],
    { atMs: 10_000, isExact: true },
  ],
  [
    'at once, long ago',
    item(10),
    [start({ completeFrom: 1, spans: [] })],
    { atMs: 10_000, isExact: true },
  ],
  [
    'recently, after a long wait',
    item(10),
    [start(waited), left(6, 30)],
    { atMs: 30_000, isExact: true },
  ],
  [
    'at once, after an earlier turn',
    item(10),
    [start(), left(5, 8), joined(10)],
    { atMs: 10_000, isExact: true },
  ],
  [
    'long ago, while another lock had a waiter',
    item(10),
    [start({ ...waited, spans: [{ key: 'jobs/5', createRevision: 5, deleteRevision: 20 }] })],
    { atMs: 10_000, isExact: true },
  ],
  ['long ago, after a wait', item(10), [start(waited)], { atMs: 10_000, isExact: false }],
  [
    'before any record',
    item(10),
    [start({ completeFrom: 50, spans: [] })],
    { atMs: 10_000, isExact: false },
  ],
])('dates a lock that was acquired %s', async (_, holder, history, since) => {
  const messages = (async function* () {
    yield* history;
  })();
  const found = await findAcquisitions(new Map([['job/', holder]]), messages);
  expect(found.get('job/')?.since).toEqual(since);
});

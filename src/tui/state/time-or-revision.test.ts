import { beforeAll, expect, it } from 'vitest';
import { exampleDashboard, exampleNowMs } from '../../../test/support/tui/example-dashboard.ts';
import { parseTimeOrRevision, resolveStart, revisionTimeLookup } from './time-or-revision.ts';

// The fixture's time is 12:04:00, with ten revisions per second up to revision 48,213.
const state = exampleDashboard({ size: { columns: 80, rows: 24 } });

beforeAll(() => {
  process.env.TZ = 'UTC';
});

it.each([
  ['5m', { type: 'ago', ms: 300_000 }],
  ['12:03', { type: 'ago', ms: 60_000 }],
  ['12:03:50', { type: 'ago', ms: 10_000 }],
  ['13:04', { type: 'ago', ms: 23 * 3_600_000 }],
  ['48000', { type: 'revision', revision: 48_000 }],
  ['25:00', undefined],
  ['soon', undefined],
  ['', undefined],
])('%j is the moment %j', (text, moment) => {
  expect(parseTimeOrRevision(text, exampleNowMs)).toEqual(moment);
});

it("starts after the nodes' revision at that time, regardless of the local clock", () => {
  for (const nowMs of [exampleNowMs, exampleNowMs + 3_600_000]) {
    expect(resolveStart({ ...state, nowMs }, { type: 'ago', ms: 60_000 }).fromRevision).toBe(
      47_614,
    );
  }
});

it('includes all changes when the time is too far back', () => {
  expect(resolveStart(state, { type: 'ago', ms: 3_600_000 })).toEqual({
    fromRevision: 1,
    since: 'all retained history',
  });
});

it("maps revisions to times as far back as the nodes' data goes", () => {
  const timeOf = revisionTimeLookup(state);
  expect([48_213, 48_204, 48_203, 1].map(timeOf)).toEqual([
    exampleNowMs,
    exampleNowMs,
    exampleNowMs - 1000,
    undefined,
  ]);
});

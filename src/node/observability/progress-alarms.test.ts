import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { CapturedLog } from '../../../test/support/captured-log.ts';
import { leaderStatus } from '../../../test/support/raft/leader-status.ts';
import type { RaftStatus } from '../raft/status.ts';
import { Alarms, pollAlarms } from './alarms.ts';
import { Journal } from './journal.ts';
import { diagnose } from './progress-alarms.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('logs a flapping alarm once, and leaves other alarms alone', () => {
  const log = new CapturedLog();
  const alarms = new Alarms(log, new Journal(Date.now));
  alarms.raise({ kind: 'damaged-file', message: 'damaged', remedy: 'mend it' });
  let unreachedMs = 0;
  const stop = pollAlarms(alarms, () =>
    diagnose(leaderStatus('n1', ['n1', 'n2'], { n2: { unreachedMs } })),
  );
  for (unreachedMs of [3000, 0, 3000, 0]) vi.advanceTimersByTime(2000);
  expect(alarms.raised.at(-1)?.message).toBe('n2 receives heartbeats but no log entries');
  vi.advanceTimersByTime(10_000);
  stop();
  expect(alarms.raised.map(({ kind }) => kind)).toEqual(['damaged-file']);
  expect(log.lines.slice(1).map(({ message }) => message)).toEqual(['alarm raised', 'alarm ended']);
});

it('reports a missing commit only while it prevents an election', () => {
  const lagging = { ...leaderStatus('n1', ['n1', 'n2']), missingCommit: 12 };
  expect(diagnose(lagging)).toEqual([]);
  expect(diagnose({ ...lagging, leader: undefined })).toMatchObject([
    { kind: 'commit-missing', message: expect.stringContaining('entry 12 was committed') },
  ]);
});

it.each([
  ['leader', 'behind: it has not applied what was committed 20 s ago'],
  ['follower', 'behind the leader: it has not applied what was committed 20 s ago'],
] as const)('after an outage, a %s is behind only if it does not catch up', (role, message) => {
  const alarms = new Alarms(new CapturedLog(), new Journal(Date.now));
  const current = { ...leaderStatus('n1', ['n1', 'n2']), role };
  const justElected = { ...current, lagMs: 20_000, isCurrent: false };
  const leaderless = { ...justElected, leader: undefined };
  let status: RaftStatus;
  const stop = pollAlarms(alarms, () => diagnose(status));
  for (status of [leaderless, justElected, leaderless, justElected, justElected, current]) {
    vi.advanceTimersByTime(1000);
    expect(alarms.raised).toEqual([]);
  }
  status = justElected;
  vi.advanceTimersByTime(2500);
  stop();
  expect(alarms.raised).toMatchObject([{ kind: 'behind', message }]);
});

it('never shows store-nearly-full next to store-full', () => {
  const alarms = new Alarms(new CapturedLog(), new Journal(Date.now));
  let kind: 'store-nearly-full' | 'store-full';
  const stop = pollAlarms(alarms, () => [{ kind, message: kind, remedy: '' }]);
  const shownAfter = (next: typeof kind, ms: number) => {
    kind = next;
    vi.advanceTimersByTime(ms);
    return alarms.raised.map((alarm) => alarm.kind);
  };
  expect(shownAfter('store-nearly-full', 1000)).toEqual(['store-nearly-full']);
  expect(shownAfter('store-full', 1000)).toEqual(['store-full']);
  expect(shownAfter('store-nearly-full', 1000)).toEqual(['store-full']);
  expect(shownAfter('store-nearly-full', 6000)).toEqual(['store-nearly-full']);
  stop();
});

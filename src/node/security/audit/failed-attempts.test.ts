import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { AuditedAction, AuditObject } from '../../server/audit.ts';
import { FailedAttempts } from './failed-attempts.ts';

let written: AuditedAction[];
let attempts: FailedAttempts;

beforeEach(() => {
  vi.useFakeTimers();
  written = [];
  attempts = new FailedAttempts((one) => written.push(one));
});
afterEach(() => vi.useRealTimers());

function fail(object: AuditObject, peer = '10.0.0.1:1'): void {
  const caller = { user: undefined, peer, auth: {} };
  attempts.add({ kind: 'auth', caller, method: 'm', object, outcome: 'UNAUTHENTICATED' });
}

const revoked = { reason: 'revoked-certificate', user: 'sam', serial: '0A' };

it('records the first attempts of a reconnecting client, and counts the rest at the end of the minute', () => {
  for (let port = 0; port < 100; port++) fail(revoked, `10.0.0.1:${port}`);
  expect(written).toHaveLength(5);
  vi.advanceTimersByTime(60_000);
  fail(revoked);
  expect(written.slice(5).map(({ object }) => object)).toEqual([
    { ...revoked, suppressed: 95 },
    revoked,
  ]);
});

it('tracks a bounded number of sources, without hiding other kinds of attempts', () => {
  for (let id = 0; id < 1000; id++) fail({ reason: 'invalid-token', token: `${id}` });
  fail(revoked);
  attempts.flush();
  expect(written.slice(20).map(({ caller, object }) => [caller.peer, object])).toEqual([
    ['10.0.0.1:1', revoked],
    ['*', { reason: 'invalid-token', suppressed: 980 }],
  ]);
});

import { expect, it } from 'vitest';
import { mokv } from '../../../api/gen/messages.js';
import { assess } from '../assess.ts';

const at = (day: number): number => (1000 + day) * 86_400_000;
const token = (from: number, to: number, note = '') => ({
  createdMs: at(from),
  expiresMs: at(to),
  note,
});
const file = (from: number, to: number) => ({ issuedMs: at(from), expiresMs: at(to) });

/** Today is day 0. */
function findingsFor(user: mokv.v1.ISubject, acceptsTokens = true): string {
  const view = { status: new mokv.v1.StatusResponse(), pool: undefined, nodes: new Map() };
  const tokenAuth = new Map([['n1', acceptsTokens]]);
  return assess({ ...view, now: at(0), users: [user], tokenAuth })
    .findings.filter(({ code }) => code.includes('-expir'))
    .map(({ severity, code }) => `${severity} ${code}`)
    .join();
}

it.each<[string, mokv.v1.ISubject, string]>([
  ['15 days left', { certificates: [file(-350, 15)] }, ''],
  ['13 days left', { certificates: [file(-352, 13)] }, 'warning access-file-expiring'],
  ['over a fifth left', { tokens: [token(-23, 7)] }, ''],
  ['under a fifth left', { tokens: [token(-25, 5)] }, 'warning token-expiring'],
  ['no expiry', { tokens: [{ createdMs: at(-5), expiresMs: 0 }] }, ''],
  ['a recent expiry', { tokens: [token(-36, -6)] }, 'warning token-expired'],
  ['an old expiry', { tokens: [token(-38, -8)] }, ''],
  ['a short life', { certificates: [file(-8, -1)] }, 'notice access-file-expired'],
  ['a replacement', { certificates: [file(-360, 5), file(0, 365)] }, ''],
  ['a token instead', { certificates: [file(-360, 5)], tokens: [token(0, 30)] }, ''],
  ['a stopgap', { tokens: [token(-31, -1), token(0, 1)] }, 'warning token-expired'],
  ['an older sibling', { tokens: [token(-90, 90), token(-29, 1)] }, 'warning token-expiring'],
  ['another job', { tokens: [token(-29, 1, 'a'), token(0, 30, 'b')] }, 'warning token-expiring'],
  ['a forgotten note', { tokens: [token(-29, 1, 'a'), token(0, 30)] }, ''],
  [
    'no issue time, of an old user',
    { createdMs: at(-360), certificates: [{ expiresMs: at(5) }] },
    'warning access-file-expiring',
  ],
  [
    'no issue time, and a short-lived successor',
    { createdMs: at(-360), certificates: [{ expiresMs: at(-1) }, file(0, 1)] },
    '',
  ],
  [
    'no issue time, and a user too new for a long lifetime',
    { createdMs: at(-5), certificates: [{ expiresMs: at(0.5) }] },
    'notice access-file-expiring',
  ],
  [
    'no issue time, possibly renewed for 90 days',
    { createdMs: at(-170.3), certificates: [{ expiresMs: at(5) }] },
    'warning access-file-expiring',
  ],
  ['no issue time, of a new user', { createdMs: at(0), certificates: [{ expiresMs: at(1) }] }, ''],
])('assesses a credential with %s', (_name, user, expected) => {
  expect(findingsFor(user)).toBe(expected);
});

it('ignores tokens while they are disabled', () => {
  const user = { certificates: [file(-360, 5)], tokens: [token(-29, 1, 'a'), token(0, 30)] };
  expect(findingsFor(user, false)).toBe('warning access-file-expiring');
});

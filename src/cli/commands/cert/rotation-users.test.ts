import { expect, it } from 'vitest';
import {
  formatCredentials,
  groupCredentials,
  outdatedUsers,
  workingCredentials,
} from './rotation-users.ts';

it('names each valid old credential, even if its user has a new one', () => {
  const subjects = [
    {
      name: 'ann',
      certificates: [
        { serial: 'A1', issuer: 'old' },
        { serial: 'A2', issuer: 'new' },
        { serial: 'A3', issuer: 'canceled' },
        { serial: 'A4', issuer: 'old', expiresMs: 19 },
      ],
    },
    { name: 'bob', certificates: [{ serial: 'B1' }], tokens: [{ id: 'b2', createdMs: 10 }] },
    {
      name: 'ci',
      tokens: [
        { id: 'c1', createdMs: 9, note: 'nightly' },
        { id: 'c2', createdMs: 11 },
      ],
    },
  ];
  const cutoff = { issuers: ['old', 'new'], newIssuer: 'new', trustedMs: 10, nowMs: 20 };
  const credentials = groupCredentials(subjects, cutoff);
  expect(formatCredentials(credentials.old)).toBe(
    'ann (certificate A1), bob (certificate B1), ci (token c1 "nightly")',
  );
  expect(outdatedUsers(credentials)).toEqual(['bob']);
});

it('does not count a user as at risk whose only certificate has already stopped working', () => {
  const dead = { user: 'ann', type: 'certificate', id: '0A', note: '' } as const;
  const credentials = { old: [{ ...dead, user: 'bob' }], new: [], untrusted: [dead] };
  expect(outdatedUsers(credentials)).toEqual(['ann', 'bob']);
  expect(outdatedUsers(workingCredentials(credentials))).toEqual(['bob']);
});

import { expect, it } from 'vitest';
import { pendingReason } from './rotation-progress.ts';

it.each([
  [{ tlsFiles: [{ use: 'peer', authorities: ['x'] }] }, 'trusts no CA of this directory'],
  [{ tlsFiles: [{ refusal: 'empty' }] }, 'refuses its files: empty'],
  [{ tlsFiles: [{}], revocations: { refusal: 'empty' } }, 'refuses its files: empty'],
  [
    {
      tlsFiles: [
        { authorities: ['x'], issuer: 'x' },
        { authorities: ['a', 'b'], issuer: 'b' },
      ],
    },
    null,
  ],
])('determines the progress of a node that reports %j', (status, lack) => {
  expect(pendingReason(status, { step: 'issue', old: 'a', new: 'b' })).toBe(lack);
});

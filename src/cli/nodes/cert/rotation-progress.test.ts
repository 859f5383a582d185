import { expect, it } from 'vitest';
import { lackOf } from './rotation-progress.ts';

it.each([
  [{}, 'runs an older mokv that does not report its trusted CAs'],
  [{ tlsFiles: [{ use: 'peer', authorities: ['x'] }] }, 'does not trust any CA in this directory'],
  [{ tlsFiles: [{ refusal: 'empty' }] }, 'rejected its TLS files: empty'],
  [{ tlsFiles: [{}], revocations: { refusal: 'empty' } }, 'rejected its TLS files: empty'],
  [
    {
      tlsFiles: [
        { authorities: ['x'], issuer: 'x' },
        { authorities: ['a', 'b'], issuer: 'b' },
      ],
    },
    null,
  ],
])('judges a node that says %j', (status, lack) => {
  expect(lackOf(status, { step: 'issue', old: 'a', new: 'b' })).toBe(lack);
});

import { expect, it } from 'vitest';
import { expiryFindings } from './token-findings.ts';

const dayMs = 86_400_000;

it.each([
  [365, 300, 0],
  [365, 360, 1],
  [4, 1, 0],
  [4, 3.5, 1],
  [4, 5, 0],
  [0, 5, 0],
])('a token of %d days has, on day %d, %d findings', (days, day, findings) => {
  expect(expiryFindings({ createdMs: 0, expiresMs: days * dayMs }, day * dayMs)).toHaveLength(
    findings,
  );
});

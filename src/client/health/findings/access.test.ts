import { expect, it } from 'vitest';
import { mokv } from '../../../api/gen/messages.js';
import { assess } from '../assess.ts';

const dayMs = 86_400_000;

it.each([
  [365, 300, 0],
  [365, 360, 1],
  [4, 1, 0],
  [4, 3.5, 1],
  [4, 5, 0],
  [0, 5, 0],
])('a %d-day token on day %d has %d findings', (days, day, findings) => {
  const tokens = [{ createdMs: 0, expiresMs: days * dayMs }];
  const view = { status: new mokv.v1.StatusResponse(), pool: undefined, nodes: new Map() };
  const found = assess({ ...view, now: day * dayMs, tokens }).findings;
  expect(found.filter(({ code }) => code === 'token-expiring')).toHaveLength(findings);
});

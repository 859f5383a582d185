import { expect, it } from 'vitest';
import { type ErrorCode, MokvError } from '../shared/errors.ts';
import { restartsMax, runWithRestarts } from './run-with-restarts.ts';

it.each<[string, ErrorCode, boolean, number]>([
  ['starts over a limited number of times', 'UNAVAILABLE', true, restartsMax + 1],
  ['does not start over when no server has served it', 'UNAVAILABLE', false, 1],
  ['does not start over after an unknown outcome', 'OUTCOME_UNKNOWN', true, 1],
])('a transfer %s', async (_, code, isServed, expected) => {
  let attempts = 0;
  const transfer = runWithRestarts(async (begun) => {
    attempts += 1;
    if (isServed) begun();
    throw new MokvError(code, 'failed');
  });
  await expect(transfer).rejects.toMatchObject({ code });
  expect(attempts).toBe(expected);
});

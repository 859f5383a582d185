import { expect, it } from 'vitest';
import { mokv } from '../../api/gen/messages.js';
import { MokvError } from '../../shared/errors.ts';
import { findRevisionAt } from './revision-at.ts';

/** Queries a simulated 0.3.0 server that wrote one revision per hour. */
function askOldServer(aheadMs: number): Promise<number> {
  const startMs = Date.now() - 10.5 * 3_600_000;
  return findRevisionAt({ timeMs: Date.now() - 60_000 }, async ({ timeMs, agoMs }) => {
    const trueMs = timeMs ? timeMs - aheadMs : Date.now() - (agoMs ?? 0);
    if (trueMs > Date.now() + 60_000) throw new MokvError('INVALID_ARGUMENT', 'in the future');
    return new mokv.v1.RevisionAtResponse({ revision: Math.floor((trueMs - startMs) / 3_600_000) });
  });
}

it('trusts a 0.3.0 server unless its timestamps are shifted', async () => {
  expect(await askOldServer(0)).toBe(10);
  await expect(askOldServer(7_200_000)).rejects.toMatchObject({ metadata: { revisions: '8,10' } });
});

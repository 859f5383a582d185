import { setImmediate as nextTurn } from 'node:timers/promises';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { byteStringOfText } from '../../../../shared/keys/byte-string.ts';
import { KeyOrder } from './key-order.ts';
import { PendingWrite, type Submission, WriteOrder } from './pending-write.ts';

/** Each key starts a write, and each number completes the pending write at that index. */
async function answersTo(all: readonly (string | number)[]): Promise<number[]> {
  const keys = new KeyOrder();
  const order = new WriteOrder(keys);
  const answered: number[] = [];
  const submission: Submission = {
    operations: [],
    clock: { timeMs: 0 },
    order,
    failed: () => ({}),
    respond: (position) => answered.push(position),
  };
  const open: PendingWrite[] = [];
  for (const [position, step] of all.entries()) {
    if (step === 'pause') await nextTurn();
    else if (typeof step === 'number') open.splice(step, 1)[0]?.failed(undefined);
    else {
      const command = { type: 'delete', key: byteStringOfText(step) } as const;
      const write = new PendingWrite(command, position, submission);
      expect(order.add(write)).toBeUndefined();
      open.push(write);
    }
  }
  for (const write of open) write.failed(undefined);
  await nextTurn();
  expect(keys.isEmpty).toBe(true);
  return answered;
}

describe('write ordering', () => {
  it('delivers results in per-key order, regardless of completion order', async () => {
    const steps = fc.array(fc.oneof(fc.constantFrom('a', 'b', 'pause'), fc.nat(2)), {
      maxLength: 30,
    });
    await fc.assert(
      fc.property(steps, async (all) => {
        const answered = await answersTo(all);
        for (const key of ['a', 'b']) {
          const isOfKey = (position: number) => all[position] === key;
          expect(answered.filter(isOfKey)).toEqual([...all.keys()].filter(isOfKey));
        }
      }),
    );
  });
});

it('records a transaction as applied when its response is too large', () => {
  const order = new WriteOrder(new KeyOrder());
  const answers: unknown[] = [];
  const write = new PendingWrite({ type: 'txn', compares: [], success: [], failure: [] }, 0, {
    operations: [{ txn: {} }],
    clock: { timeMs: 0 },
    order,
    failed: () => ({ failure: { code: 'OUTCOME_UNKNOWN' } }),
    respond: (_, result, done) => answers.push(result, done),
  });
  const numbers = { createRevision: 1, modRevision: 1, version: 1, expiresAtMs: 0, leaseId: 0 };
  const item = { ...numbers, value: byteStringOfText('x'.repeat(6 * 1024 * 1024)) };
  void order.add(write);
  write.applied({ type: 'txn', revision: 7, succeeded: true, results: [{ type: 'get', item }] });
  expect(answers).toEqual([
    { failure: { code: 'OUTCOME_UNKNOWN' } },
    { txn: { succeeded: true, revision: 7 } },
  ]);
});

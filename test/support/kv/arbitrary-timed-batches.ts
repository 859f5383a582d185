import * as fc from 'fast-check';
import type { Command, TransactionOperation } from '../../../src/node/kv/commands/command.ts';
import { byteStringOfText } from '../../../src/shared/keys/byte-string.ts';
import { arbitraryAnyCommand } from './arbitrary-commands.ts';

/** The payload of one log entry. */
export interface TimedBatch {
  readonly timeMs: number;
  readonly commands: readonly Command[];
}

const restoreId = fc.constantFrom('r1', 'r2').map(byteStringOfText);
const fewKeys = fc.constantFrom('a', 'b', 'c').map(byteStringOfText);
const value = fc.uint8Array({ maxLength: 3 });
const owner = byteStringOfText('root');

const restore = fc
  .tuple(
    restoreId,
    fc.uniqueArray(fc.record({ key: fewKeys, value, expiresAtMs: fc.nat(1000) }), {
      selector: ({ key }) => key,
    }),
    fc.nat(100),
  )
  .map(([id, keys, revision]): Command[] => [
    { type: 'stageRestore', restoreId: id, keys },
    { type: 'finishRestore', restoreId: id, keys: keys.length, revision },
  ]);

const leaseWithKeys = fc
  .tuple(fc.integer({ min: 1, max: 60_000 }), fc.integer({ min: 1, max: 4 }), fewKeys, fewKeys)
  .map(([ttlMs, leaseId, one, other]): Command[] => [
    { type: 'grantLease', ttlMs, owner },
    { type: 'set', key: one, value: Buffer.from('1'), leaseId },
    { type: 'set', key: other, value: Buffer.from('2'), leaseId, ttlMs },
  ]);

const operation: fc.Arbitrary<TransactionOperation> = fc.oneof(
  fc.record({ type: fc.constant('set' as const), key: fewKeys, value }),
  fc.record({ type: fc.constantFrom('delete' as const, 'get' as const), key: fewKeys }),
  fc.record({ type: fc.constant('touch' as const), key: fewKeys, ttlMs: fc.nat(60_000) }),
);

/** A transaction over very few keys, so that its operations see each other's effects. */
const overlappingTransaction = fc
  .array(operation, { maxLength: 8 })
  .map((success): Command[] => [{ type: 'txn', compares: [], success, failure: [] }]);

const condition = fc.oneof(
  fc.constantFrom({ absent: true }, { exists: true }),
  fc.record({ revision: fc.integer({ min: 1, max: 9 }) }),
  fc.record({ value }),
);
const overlappingWrite: fc.Arbitrary<Command> = fc.oneof(
  fc.record(
    {
      type: fc.constant('set' as const),
      key: fewKeys,
      value,
      valueType: fc.integer({ min: 1, max: 5 }),
      condition,
      ttlMs: fc.integer({ min: 1, max: 60_000 }),
      keepTtl: fc.constant(true),
      returnPrevious: fc.constant(true),
    },
    { requiredKeys: ['type', 'key', 'value'] },
  ),
  fc.record(
    {
      type: fc.constant('delete' as const),
      key: fewKeys,
      condition,
      returnPrevious: fc.constant(true),
    },
    { requiredKeys: ['type', 'key'] },
  ),
  fc.record(
    { type: fc.constant('touch' as const), key: fewKeys, condition, ttlMs: fc.nat(60_000) },
    { requiredKeys: ['type', 'key', 'ttlMs'] },
  ),
);

const commands = fc
  .array(
    fc.oneof(
      { weight: 12, arbitrary: arbitraryAnyCommand.map((command) => [command]) },
      { weight: 8, arbitrary: overlappingWrite.map((command) => [command]) },
      { weight: 3, arbitrary: overlappingTransaction },
      { weight: 2, arbitrary: leaseWithKeys },
      { weight: 1, arbitrary: restore },
    ),
    { maxLength: 6 },
  )
  .map((groups) => groups.flat());

/** Generates batches with every kind of command. Timestamps may repeat or go backward. */
export const arbitraryTimedBatches: fc.Arbitrary<TimedBatch[]> = fc
  .array(fc.record({ stepMs: fc.integer({ min: -5000, max: 60_000 }), commands }), {
    maxLength: 10,
  })
  .map((steps) => {
    let timeMs = 0;
    return steps.map((step) => {
      timeMs = Math.max(0, timeMs + step.stepMs);
      return { timeMs, commands: step.commands };
    });
  });

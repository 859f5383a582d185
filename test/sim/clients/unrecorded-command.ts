import { mokv } from '../../../src/api/gen/messages.js';
import type { Command, TransactionOperation } from '../../../src/node/kv/commands/command.ts';
import type { ByteString } from '../../../src/shared/byte-string.ts';
import type { Dice } from '../dice.ts';
import { unrecordedPrefix } from '../history.ts';
import { keyOf } from './answers.ts';

const { EQUAL, LESS, GREATER } = mokv.v1.Compare.Relation;

const limits = { keysMax: 5, operationsMax: 4 } as const;

/**
 * Transactions, range deletes and touches, on a few keys of their own. No history covers them. All
 * nodes, snapshots and watchers must agree with the log, and each command must be applied once.
 */
export function unrecordedCommand(dice: Dice, value: string): Command {
  if (dice.chance(0.2)) return deleteRange(dice);
  if (dice.chance(0.2)) return { type: 'touch', key: nextKey(dice), ttlMs: 0 };
  const version = dice.integer(0, 3);
  return {
    type: 'txn',
    compares: [{ key: nextKey(dice), relation: dice.pick([EQUAL, LESS, GREATER]), version }],
    success: operations(dice, `${value}a`),
    failure: operations(dice, `${value}b`),
  };
}

function operations(dice: Dice, value: string): readonly TransactionOperation[] {
  const count = dice.integer(0, limits.operationsMax);
  return Array.from({ length: count }, (_, position) => operation(dice, `${value}${position}`));
}

function operation(dice: Dice, value: string): TransactionOperation {
  const key = nextKey(dice);
  switch (dice.pick(['set', 'set', 'get', 'delete', 'deleteRange'] as const)) {
    case 'set':
      return { type: 'set', key, value: Buffer.from(value, 'latin1'), returnPrevious: true };
    case 'get':
      return { type: 'get', key };
    case 'delete':
      return { type: 'delete', key };
    case 'deleteRange':
      return deleteRange(dice);
  }
}

function deleteRange(dice: Dice): TransactionOperation & { type: 'deleteRange' } {
  const start = nextKey(dice);
  return {
    type: 'deleteRange',
    start,
    end: dice.chance(0.5) ? nextKey(dice) : (`${start}~` as ByteString),
  };
}

function nextKey(dice: Dice): ByteString {
  return keyOf(`${unrecordedPrefix}${dice.integer(0, limits.keysMax - 1)}`);
}

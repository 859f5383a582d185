import { mokv } from '../../../src/api/gen/messages.js';
import type { Command, TransactionOperation } from '../../../src/node/kv/commands/command.ts';
import { rangeOfKey, rangeOfPrefix } from '../../../src/node/kv/key-range.ts';
import type { ByteString } from '../../../src/shared/keys/byte-string.ts';
import type { Dice } from '../dice.ts';
import { unrecordedPrefix } from '../history.ts';
import { keyOf } from './answers.ts';

const { EQUAL, LESS, GREATER } = mokv.v1.Compare.Relation;

const limits = { keysMax: 5, operationsMax: 4 } as const;

/**
 * Generates transactions, range deletes, touches and increments on a few dedicated keys. They are not recorded in the
 * history, but nodes, snapshots and watchers must still agree with the log, and each must be applied once.
 */
export function unrecordedCommand(dice: Dice, value: string): Command {
  if (dice.chance(0.3)) {
    const increment = BigInt(dice.integer(-5, 9));
    return { type: 'set', key: keyOf(`${unrecordedPrefix}n`), value: Buffer.alloc(0), increment };
  }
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

/** Generates a command that sets or removes a retention rule, or purges retained versions. */
export function retentionCommand(dice: Dice): Command {
  const prefix = keyOf(dice.pick(['k', 'k1', 't', `${unrecordedPrefix}1`, `${unrecordedPrefix}n`]));
  if (dice.chance(0.1)) return { type: 'purge', ...dice.pick([rangeOfKey, rangeOfPrefix])(prefix) };
  // Versions age out soon after the last write, so the cluster is idle when the run ends.
  return {
    type: 'setRetention',
    prefix,
    versions: dice.integer(0, 4),
    deletedMs: dice.integer(1, 500),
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

import { mokv } from '../../../src/api/gen/messages.js';
import type { Command, TransactionOperation } from '../../../src/node/kv/commands/command.ts';
import { rangeOfKey, rangeOfPrefix } from '../../../src/node/kv/key-range.ts';
import type { ByteString } from '../../../src/shared/keys/byte-string.ts';
import { unrecordedPrefix } from '../history.ts';
import type { Rng } from '../rng.ts';
import { keyOf } from './answers.ts';

const { EQUAL, LESS, GREATER } = mokv.v1.Compare.Relation;

const limits = { keysMax: 5, operationsMax: 4 } as const;

/**
 * Generates transactions, range deletes, touches and increments on a few dedicated keys. They are not recorded in the
 * history, but nodes, snapshots and watchers must still agree with the log, and each must be applied once.
 */
export function unrecordedCommand(rng: Rng, value: string): Command {
  if (rng.chance(0.3)) {
    const increment = BigInt(rng.integer(-5, 9));
    return { type: 'set', key: keyOf(`${unrecordedPrefix}n`), value: Buffer.alloc(0), increment };
  }
  if (rng.chance(0.2)) return deleteRange(rng);
  if (rng.chance(0.2)) return { type: 'touch', key: nextKey(rng), ttlMs: 0 };
  const version = rng.integer(0, 3);
  return {
    type: 'txn',
    compares: [{ key: nextKey(rng), relation: rng.pick([EQUAL, LESS, GREATER]), version }],
    success: operations(rng, `${value}a`),
    failure: operations(rng, `${value}b`),
  };
}

/** Generates a command that sets or removes a retention rule, or purges retained versions. */
export function retentionCommand(rng: Rng): Command {
  const prefix = keyOf(rng.pick(['k', 'k1', 't', `${unrecordedPrefix}1`, `${unrecordedPrefix}n`]));
  if (rng.chance(0.3)) return { type: 'purge', ...rng.pick([rangeOfKey, rangeOfPrefix])(prefix) };
  // Versions age out soon after the last write, so the cluster is idle when the run ends.
  return {
    type: 'setRetention',
    prefix,
    versions: rng.integer(0, 4),
    deletedMs: rng.integer(1, 500),
  };
}

/** Gives most values a type that is derived from their text. */
export function typeOf(value: string): { readonly valueType?: number } {
  const valueType = Buffer.from(value).reduce((sum, byte) => sum + byte, 0) % 4;
  return valueType === 0 ? {} : { valueType };
}

function operations(rng: Rng, value: string): readonly TransactionOperation[] {
  const count = rng.integer(0, limits.operationsMax);
  return Array.from({ length: count }, (_, position) => operation(rng, `${value}${position}`));
}

function operation(rng: Rng, value: string): TransactionOperation {
  const key = nextKey(rng);
  switch (rng.pick(['set', 'set', 'get', 'delete', 'deleteRange'] as const)) {
    case 'set':
      return {
        type: 'set',
        key,
        value: Buffer.from(value, 'latin1'),
        returnPrevious: true,
        ...typeOf(value),
      };
    case 'get':
      return { type: 'get', key };
    case 'delete':
      return { type: 'delete', key };
    case 'deleteRange':
      return deleteRange(rng);
  }
}

function deleteRange(rng: Rng): TransactionOperation & { type: 'deleteRange' } {
  const start = nextKey(rng);
  return {
    type: 'deleteRange',
    start,
    end: rng.chance(0.5) ? nextKey(rng) : (`${start}~` as ByteString),
  };
}

function nextKey(rng: Rng): ByteString {
  return keyOf(`${unrecordedPrefix}${rng.integer(0, limits.keysMax - 1)}`);
}

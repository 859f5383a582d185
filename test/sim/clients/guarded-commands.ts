import { mokv } from '../../../src/api/gen/messages.js';
import type {
  Command,
  SetWrite,
  Transaction,
  TransactionOperation,
} from '../../../src/node/kv/commands/command.ts';
import { rangeOfPrefix } from '../../../src/node/kv/key-range.ts';
import type { TrustChange } from '../../../src/node/kv/trust.ts';
import { noRules } from '../../../src/shared/guards/guard.ts';
import type { ByteString } from '../../../src/shared/keys/byte-string.ts';
import { guardedPrefix, schemas } from '../checkers/guards.ts';
import type { Rng } from '../rng.ts';
import { keyOf } from './answers.ts';

const { EQUAL, GREATER } = mokv.v1.Compare.Relation;

const limits = {
  valueBytesMax: 100,
  /** Short enough that all keys expire soon after the last write, so the cluster is idle when the run ends. */
  ttlMsMax: 600,
  operationsMax: 3,
} as const;

const prefixes = ['', 'a/', 'a/b/', 'c/'].map((name) => `${guardedPrefix}${name}`);
const patterns = ['*/0', 'a/b/2'].map((name) => `${guardedPrefix}${name}`);
const counter = keyOf(`${guardedPrefix}a/n`);
const keys = ['a/0', 'a/1', 'a/b/2', 'a/b/3', 'c/0', 'c/1'].map((name) =>
  keyOf(`${guardedPrefix}${name}`),
);

/** Sets or removes a guard. A quota is near the usage, above or below it. */
export function guardChange(rng: Rng, usageOf: (prefix: string) => number): TrustChange {
  const isPrefix = rng.chance(0.8);
  const name = rng.pick(isPrefix ? prefixes : patterns);
  if (rng.chance(isPrefix ? 0.25 : 0.5)) return { removeGuards: [name] };
  const quotaBytes = isPrefix ? Math.max(usageOf(name) + rng.integer(-60, 180), 1) : 0;
  const schema = !isPrefix || rng.chance(0.15) ? rng.pick([...schemas.keys()]) : '';
  return { guards: [{ ...noRules, name, quotaBytes, schema }] };
}

/** Generates the writes of one sequence, which often go to the same key. */
export function guardedCommands(rng: Rng): Command[] {
  const shared = rng.pick(keys);
  return Array.from({ length: rng.pick([1, 1, 2, 3, 5]) }, () =>
    command(rng, rng.chance(0.6) ? shared : rng.pick(keys)),
  );
}

function command(rng: Rng, key: ByteString): Command {
  if (rng.chance(0.03)) return { type: 'touch', key, ttlMs: rng.integer(1, limits.ttlMsMax) };
  if (rng.chance(0.05)) return { ...set(rng, key), condition: { absent: true } };
  if (rng.chance(0.1)) {
    const success = [removal(rng, key), set(rng, rng.pick(keys))];
    return { type: 'txn', compares: [], success, failure: [] };
  }
  // As in the APIs, a transaction has nested transactions or increments, but not both.
  if (rng.chance(0.25)) return transaction(rng, rng.pick([0, 0, 1, 2]));
  return rng.chance(0.12) ? increment(rng) : write(rng, key);
}

/** `depth` is how many levels of transactions may be nested in this one. */
function transaction(rng: Rng, depth: number, mayIncrement = depth === 0): Transaction {
  const operation = (): TransactionOperation => {
    if (depth > 0 && rng.chance(0.4)) return transaction(rng, depth - 1, false);
    return mayIncrement && rng.chance(0.15) ? increment(rng) : write(rng, rng.pick(keys));
  };
  const branch = (): TransactionOperation[] =>
    Array.from({ length: rng.integer(0, limits.operationsMax) }, operation);
  const compares = [{ key: rng.pick(keys), relation: rng.pick([EQUAL, GREATER]), version: 0 }];
  return { type: 'txn', compares, success: branch(), failure: branch() };
}

function write(rng: Rng, key: ByteString): Command & TransactionOperation {
  return rng.chance(0.25) ? removal(rng, key) : set(rng, key);
}

function removal(rng: Rng, key: ByteString): Command & TransactionOperation {
  if (rng.chance(0.7)) return { type: 'delete', key };
  if (rng.chance(0.5)) return { type: 'deleteRange', ...rangeOfPrefix(keyOf(rng.pick(prefixes))) };
  return { type: 'deleteRange', start: key, end: keyOf(`${key}~`) };
}

function set(rng: Rng, key: ByteString): SetWrite {
  // Equal sizes make overwrites that add nothing.
  const bytes = rng.chance(0.4) ? 30 : rng.integer(0, limits.valueBytesMax);
  const value = Buffer.alloc(bytes, rng.chance(0.8) ? 'a' : 'b');
  return { type: 'set', key, value, ...ttl(rng) };
}

function increment(rng: Rng): SetWrite {
  const by = BigInt(Math.round(rng.magnitude(1, 1e9))) * rng.pick([1n, -1n]);
  return { type: 'set', key: counter, value: Buffer.alloc(0), increment: by, ...ttl(rng) };
}

function ttl(rng: Rng): Pick<SetWrite, 'ttlMs'> {
  return rng.chance(0.25) ? { ttlMs: Math.round(rng.magnitude(5, limits.ttlMsMax)) } : {};
}

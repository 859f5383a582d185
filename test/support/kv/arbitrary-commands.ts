import * as fc from 'fast-check';
import { mokv } from '../../../src/api/gen/messages.js';
import type {
  Command,
  TransactionOperation,
  Write,
} from '../../../src/node/kv/commands/command.ts';
import type { Compare, Condition } from '../../../src/node/kv/commands/condition.ts';
import { type ByteString, byteStringOfText } from '../../../src/shared/keys/byte-string.ts';
import { setUser, someTrust } from './subjects.ts';

/** Edge-case keys. The set is small so that keys are often overwritten and deleted. */
const awkwardKeys = [
  '__proto__',
  'constructor',
  'a',
  'a\u0000',
  'é',
  '\uffff',
  '\u{10000}',
  '💾/ä',
  '10',
  '9',
];

export const arbitraryKeyText: fc.Arbitrary<string> = fc.oneof(
  { weight: 3, arbitrary: fc.constantFrom(...awkwardKeys) },
  { weight: 1, arbitrary: fc.string({ unit: 'binary', minLength: 1, maxLength: 12 }) },
);

const key = arbitraryKeyText.map(byteStringOfText);

/** The commands that mökv also supports. */
export type PlainCommand =
  | { readonly type: 'set'; readonly key: ByteString; readonly value: Uint8Array }
  | { readonly type: 'delete'; readonly key: ByteString };

export const arbitraryCommand: fc.Arbitrary<PlainCommand> = fc.oneof(
  {
    weight: 2,
    arbitrary: fc.record({
      type: fc.constant('set' as const),
      key,
      value: fc.uint8Array({ maxLength: 40 }),
    }),
  },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('delete' as const), key }) },
);

export const arbitraryBatches: fc.Arbitrary<PlainCommand[][]> = fc.array(
  fc.array(arbitraryCommand, { maxLength: 8 }),
  { maxLength: 12 },
);

const { EQUAL, NOT_EQUAL, LESS, GREATER } = mokv.v1.Compare.Relation;

const value = fc.uint8Array({ maxLength: 20 });
const number = fc.integer({ min: 0, max: 30 });
const ttlMs = fc.integer({ min: 1, max: 100_000 });

const condition: fc.Arbitrary<Condition> = fc.oneof(
  fc.constant({ absent: true }),
  fc.constant({ exists: true }),
  fc.record({ revision: number }),
  fc.record({ value }),
);

const set = {
  type: fc.constant('set' as const),
  key,
  value,
  valueType: fc.integer({ min: 1, max: 5 }),
  ttlMs,
  keepTtl: fc.constant(true),
  leaseId: fc.integer({ min: 1, max: 4 }),
  returnPrevious: fc.constant(true),
};
const remove = { type: fc.constant('delete' as const), key, returnPrevious: fc.constant(true) };
const touch = { type: fc.constant('touch' as const), key, ttlMs: fc.nat({ max: 100_000 }) };
const deleteRange = fc.record({
  type: fc.constant('deleteRange' as const),
  start: key,
  end: fc.option(key, { nil: undefined }),
});

const unconditionalWrite: fc.Arbitrary<Write> = fc.oneof(
  fc.record(set, { requiredKeys: ['type', 'key', 'value'] }),
  fc.record(remove, { requiredKeys: ['type', 'key'] }),
  fc.record(touch),
  deleteRange,
);

const write: fc.Arbitrary<Write> = fc.oneof(
  fc.record({ ...set, condition }, { requiredKeys: ['type', 'key', 'value'] }),
  fc.record({ ...remove, condition }, { requiredKeys: ['type', 'key'] }),
  fc.record({ ...touch, condition }, { requiredKeys: ['type', 'key', 'ttlMs'] }),
  deleteRange,
);

const operation: fc.Arbitrary<TransactionOperation> = fc.oneof(
  unconditionalWrite,
  fc.record({ type: fc.constant('get' as const), key }),
);

const compare: fc.Arbitrary<Compare> = fc
  .record({
    key,
    relation: fc.constantFrom(EQUAL, NOT_EQUAL, LESS, GREATER),
    target: fc.oneof(
      fc.record({ modRevision: number }),
      fc.record({ createRevision: number }),
      fc.record({ version: number }),
      fc.record({ value }),
    ),
  })
  .map(({ target, ...compared }) => ({ ...compared, ...target }));

const operations = fc.array(operation, { maxLength: 4 });

const change: fc.Arbitrary<Command> = fc.oneof(
  { weight: 6, arbitrary: write },
  {
    weight: 3,
    arbitrary: fc.record({
      type: fc.constant('txn' as const),
      compares: fc.array(compare, { maxLength: 3 }),
      success: operations,
      failure: operations,
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      type: fc.constant('grantLease' as const),
      ttlMs,
      owner: fc.constantFrom('root', 'ops').map(byteStringOfText),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      type: fc.constantFrom('keepLease' as const, 'revokeLease' as const),
      leaseId: fc.integer({ min: 1, max: 4 }),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      type: fc.constant('expire' as const),
      keysMax: fc.integer({ min: 1, max: 5 }),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      type: fc.constant('stageRestore' as const),
      restoreId: fc.constantFrom('r1', 'r2').map(byteStringOfText),
      keys: fc.array(fc.record({ key, value, expiresAtMs: number }), { maxLength: 4 }),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      type: fc.constant('finishRestore' as const),
      restoreId: fc.constantFrom('r1', 'r2').map(byteStringOfText),
      keys: fc.integer({ min: 0, max: 4 }),
      revision: number,
    }),
  },
);

const request = fc.record({
  client: fc.constantFrom('root\0a', 'root\0b').map(byteStringOfText),
  sequence: fc.integer({ min: 1, max: 6 }),
  firstOpen: fc.integer({ min: 0, max: 4 }),
});

const requested = fc
  .tuple(change, fc.option(request, { nil: undefined, freq: 2 }))
  .map(([command, asked]) => (asked === undefined ? command : { ...command, request: asked }));

export const arbitrarySetSubject = fc
  .tuple(fc.nat(2), fc.constantFrom('ann', 'bob'), fc.boolean(), fc.boolean())
  .map(([version, name, removes, changesTrust]) => ({
    ...setUser(version, name),
    ...(removes && { subject: undefined }),
    ...(changesTrust && { trust: someTrust }),
  }));

/** Generates every kind of command, using few keys, leases and clients so that commands interact. */
export const arbitraryAnyCommand: fc.Arbitrary<Command> = fc.oneof(
  { weight: 12, arbitrary: requested },
  arbitrarySetSubject,
);

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { kvService } from '../../../api/services.ts';
import {
  type ByteString,
  byteStringOf,
  byteStringOfText,
} from '../../../shared/keys/byte-string.ts';
import { limits } from '../../../shared/keys/size-limits.ts';
import { sliceStored } from '../../../shared/keys/stored-bytes.ts';
import { addValueType, encodeStamp, type Stamp, stampBytesMax } from '../../kv/stamp.ts';
import type { Found } from '../store/store-reads.ts';
import { encodeGetResponse } from './get-response.ts';
import { toGetResponse } from './responses.ts';

const clock = { timeMs: 1000 };
const number = fc.oneof(fc.nat(200), fc.integer({ min: 0, max: Number.MAX_SAFE_INTEGER }));
const optional = <Value>(value: fc.Arbitrary<Value>) => fc.option(value, { nil: undefined });
const text = fc.string({ unit: 'grapheme', size: 'medium' });
const bytes = text.map(byteStringOfText);
const stamp = fc
  .tuple(
    number,
    fc.record({ user: optional(bytes), note: optional(bytes), changeset: bytes }),
    fc.nat(5),
  )
  .map(([timeMs, author, type]) =>
    type ? addValueType(encodeStamp(timeMs, author), type) : encodeStamp(timeMs, author),
  );
const value = fc
  .tuple(fc.uint8Array({ maxLength: 8 }), fc.constantFrom(1, 30, 3000))
  .map(([some, times]) => Buffer.from(byteStringOf(some).repeat(times), 'latin1'))
  .map((all) => sliceStored(all, 0, all.length));
const item = fc.record({
  value,
  stamp: optional(stamp),
  createRevision: number,
  modRevision: number,
  version: number,
  expiresAtMs: fc.oneof(fc.constant(0), number),
  leaseId: fc.oneof(fc.constant(0), number),
});

function expectGeneratedMessage(key: string, read: Omit<Found, 'key'>): void {
  const found = { ...read, key: byteStringOfText(key) };
  const { responseSerialize, responseDeserialize } = kvService.get;
  const encoded = Buffer.concat(encodeGetResponse(found, clock));
  // Encoding again puts the fields in the generated order.
  expect(responseSerialize(responseDeserialize(encoded)).toString('hex')).toBe(
    responseSerialize(toGetResponse({ key }, found, clock)).toString('hex'),
  );
}

it('encodes the same message as the generated code', async () => {
  const found = fc.record(
    { item, revision: number, ageMs: number },
    { requiredKeys: ['item', 'revision'] },
  );
  await fc.assert(fc.property(text, found, expectGeneratedMessage));
});

it.each([
  ['no author', undefined],
  ['an author with only a timestamp', '\xfe'.repeat(6)],
  ['an author that is not valid UTF-8', '\xfe'.repeat(stampBytesMax)],
  ['every author field', `${'\xfe'.repeat(200)}\0${'\xfe'.repeat(200)}\xff${'\xfe'.repeat(70)}`],
])('fits the largest key and numbers with %s', (_, stamp) => {
  const max = Number.MAX_SAFE_INTEGER;
  const numbers = { createRevision: max, modRevision: max, version: max, leaseId: max };
  for (const value of ['v'.repeat(2047) as ByteString, Buffer.alloc(limits.valueBytesMax)]) {
    const item = { ...numbers, value, expiresAtMs: max, stamp: stamp as Stamp | undefined };
    expectGeneratedMessage('k'.repeat(limits.keyBytesMax), { item, revision: max, ageMs: max });
  }
});

it('does not copy a long value', () => {
  const value = Buffer.alloc(4096);
  const numbers = { createRevision: 1, modRevision: 1, version: 1, expiresAtMs: 0, leaseId: 0 };
  const found = { key: 'k' as ByteString, item: { ...numbers, value }, revision: 1 };
  expect(encodeGetResponse(found, clock).at(-1)).toBe(value);
});

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ObjectSplitter } from './object-splitter.ts';

it('finds objects regardless of chunk boundaries', async () => {
  const text = fc.string({ unit: fc.constantFrom(...'{}[]",\\ö ') });
  const object = fc
    .dictionary(text, fc.oneof(text, fc.jsonValue()))
    .map((one) => JSON.stringify(one));
  const gap = fc.constantFrom('', '\r\n', ' \t');
  await fc.assert(
    fc.property(
      fc.array(object),
      gap,
      fc.integer({ min: 1, max: 99 }),
      (objects, between, size) => {
        const bytes = Buffer.from(objects.join(between) + between);
        const splitter = new ObjectSplitter();
        const found: Buffer[] = [];
        for (let at = 0; at < bytes.length; at += size) {
          splitter.push(bytes.subarray(at, at + size));
          for (let one = splitter.take(); one !== undefined; one = splitter.take()) found.push(one);
        }
        expect(found.map(String)).toEqual(objects);
        expect(splitter.bufferedBytes).toBe(0);
      },
    ),
  );
});

it('accepts the most strings that a valid object can have, and stops scanning beyond them', () => {
  const splitter = new ObjectSplitter();
  const largest = `{${Array(100_001).fill('"a":"b"')}}`;
  splitter.push(Buffer.from(`${largest}${largest}{${'""'.repeat(200_003)}`));
  expect([splitter.take()?.length, splitter.take()?.length]).toEqual([
    largest.length,
    largest.length,
  ]);
  expect(() => splitter.take()).toThrow('invalid JSON');
});

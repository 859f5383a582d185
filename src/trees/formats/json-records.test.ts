import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { readJsonRecords, splitJsonRecords } from './json-records.ts';

it('finds the same objects in every layout', async () => {
  const text = fc.string({ unit: fc.constantFrom(...'"\\{}[],#\na') });
  const records = fc.array(
    fc.record({ key: text, more: fc.array(fc.record({ kvs: fc.array(text) })) }),
  );
  await fc.assert(
    fc.property(records, fc.constantFrom(0, 2), (all, indent) => {
      const write = (value: unknown) => JSON.stringify(value, undefined, indent);
      const read = (json: string) => [...splitJsonRecords(json)].map((one) => JSON.parse(one.text));
      expect(read(all.map(write).join('\n'))).toEqual(all);
      expect(read(write(all))).toEqual(all);
      expect(read(write({ header: {}, kvs: all, count: 1 }))).toEqual([
        ...all,
        { header: {}, kvs: [], count: 1 },
      ]);
    }),
  );
});

it('reads a line beyond the usual length limit and counts it as one line', async () => {
  const record = JSON.stringify({ key: `${'\uFEFF'.repeat(70_000)}${'x'.repeat(1_000_000)}\\"` });
  const bytes = Buffer.from(`[${Array(33).fill(record).join(',')}]\n{}`);
  const size = 65_537;
  const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) =>
    bytes.subarray(at * size, (at + 1) * size),
  );
  const found: [number, boolean][] = [];
  for await (const records of readJsonRecords({ name: 'stdin', chunks }))
    for (const { number, text } of records) found.push([number, text === record]);
  expect(found).toEqual([...Array(33).fill([1, true]), [2, false]]);
});

it.each([
  [
    '\n[\n{"a":1},\n',
    'line 2: the array that starts here is not closed before the end of the file',
  ],
  [
    '{"kvs":[{"a":1}]',
    'line 1: the object that starts here is not closed before the end of the file',
  ],
  [
    '{}\n{"a":1\n{"b":2}\n',
    'line 2: the object that starts here is not closed before the end of the file',
  ],
  ['{}\n{"a":"1}\n{"b":"2"}\n', 'line 2: unterminated string'],
])('rejects %j', (text, message) => {
  expect(() => [...splitJsonRecords(text)]).toThrow(message);
});

it('rejects an endlessly nested object', () => {
  expect(() => [...splitJsonRecords(`{"a":${'{'.repeat(1_000_001)}`)]).toThrow(
    'within 1000000 lines and tokens',
  );
});

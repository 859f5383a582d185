import { expect, it } from 'vitest';
import { parseGoBatchKeys } from './go-batch.ts';

const batch = Buffer.from('\x02\0\0\0' + '\0\x01\0\0\0a\x02\0\0\0xy' + '\0\x02\0\0\0bc\0\0\0\0');

it('reads the keys of a batch', () => {
  expect(parseGoBatchKeys(batch)?.map(String)).toEqual(['a', 'bc']);
});

it('rejects a truncated batch and trailing bytes', () => {
  for (const end of batch.keys()) expect(parseGoBatchKeys(batch.subarray(0, end))).toBeUndefined();
  expect(parseGoBatchKeys(Buffer.concat([batch, Buffer.of(0)]))).toBeUndefined();
});

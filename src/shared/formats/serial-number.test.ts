import { expect, it } from 'vitest';
import { parseSerial } from './serial-number.ts';

it.each(['0ABC', 'abc', '0xABC', '00:0a:bc', '0a-bc', '0a bc', 'serial=0ABC', '0ABC,'])(
  'parses the serial number %s',
  (text) => {
    expect(parseSerial(text)).toBe('0ABC');
  },
);

it.each(['', '0x', 'alice', 'dead-beef', '0ABC...'])('rejects %j', (text) => {
  expect(parseSerial(text)).toBeUndefined();
});

import { isUtf8 } from 'node:buffer';
import protobuf from 'protobufjs/minimal.js';
import { bufferOf } from '../shared/keys/byte-string.ts';

type Uint64 = ReturnType<protobuf.Reader['uint64']>;

/**
 * A protobuf reader that refuses what protobufjs accepts: strings that are not UTF-8 (it would
 * replace the bytes, and two different keys would become one), lengths past the end, and integers
 * that a number cannot hold.
 */
export class StrictReader extends protobuf.BufferReader {
  static over(bytes: Buffer): StrictReader {
    return new StrictReader(bytes);
  }

  override string(): string {
    const length = this.uint32();
    const start = this.pos;
    this.skip(length);
    const bytes = bufferOf(this.buf);
    const text = bytes.toString('utf8', start, this.pos);
    if (text.includes('\ufffd') && !isUtf8(bytes.subarray(start, this.pos)))
      throw new RangeError('a string is not valid UTF-8');
    return text;
  }

  override uint64(): Uint64 {
    return asNumber(super.uint64());
  }

  override fixed64(): Uint64 {
    return asNumber(super.fixed64());
  }
}

/**
 * A 64-bit field as a number, as messages.d.ts declares it. When another dependency has installed the package `long`,
 * protobufjs gives a Long.
 */
function asNumber(value: Uint64 | number): Uint64 {
  const number =
    typeof value === 'number' ? value : (value.high >>> 0) * 2 ** 32 + (value.low >>> 0);
  if (number > Number.MAX_SAFE_INTEGER) throw new RangeError('an integer is above 2^53 - 1');
  return number as Uint64 & number;
}

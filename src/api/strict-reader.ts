import { isUtf8 } from 'node:buffer';
import protobuf from 'protobufjs/minimal.js';
import { bufferOf } from '../shared/keys/byte-string.ts';

type Uint64 = ReturnType<protobuf.Reader['uint64']>;

/** A protobuf reader that returns 64-bit fields as numbers, and rejects those that are too large. */
export class StrictReader extends protobuf.BufferReader {
  static over(bytes: Buffer): StrictReader {
    return new StrictReader(bytes);
  }

  /** Returns a flat string. protobufjs concatenates short strings from pieces, which take more memory. */
  override stringVerify(): string {
    const length = this.size();
    const start = this.pos;
    this.skip(length);
    const bytes = bufferOf(this.buf);
    const text = bytes.toString('utf8', start, this.pos);
    // Replacing invalid bytes could make two distinct keys collide.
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
 * Converts a 64-bit field to a number, as declared in messages.d.ts. protobufjs returns a Long if another dependency
 * has installed the `long` package.
 */
function asNumber(value: Uint64 | number): Uint64 {
  const number =
    typeof value === 'number' ? value : (value.high >>> 0) * 2 ** 32 + (value.low >>> 0);
  if (number > Number.MAX_SAFE_INTEGER) throw new RangeError('integer exceeds 2^53 - 1');
  return number as Uint64 & number;
}

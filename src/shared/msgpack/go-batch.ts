/** mökv puts at most this many writes into a batch. */
const writesMax = 1000;

/**
 * The keys of a log entry in the batch form that mökv wrote from February to November 2025; undefined for any other
 * bytes. It has a count, and for each write a type byte, a key and a value. Count and lengths are 32 bits,
 * little-endian. No other entry looks like this: its second byte would be the tag of protobuf's field 0.
 */
export function keysOfGoBatch(data: Uint8Array): Buffer[] | undefined {
  const entry = Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  const numberAt = (at: number) => (at + 4 <= entry.length ? entry.readUInt32LE(at) : Number.NaN);
  const count = numberAt(0);
  if (!(count >= 1 && count <= writesMax)) return undefined;
  const keys: Buffer[] = [];
  let at = 4;
  while (keys.length < count) {
    const keyEnd = at + 5 + numberAt(at + 1);
    keys.push(entry.subarray(at + 5, keyEnd));
    at = keyEnd + 4 + numberAt(keyEnd);
  }
  return at === entry.length ? keys : undefined;
}

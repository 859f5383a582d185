/** Maximum number of writes in a Go mökv batch. */
const writesMax = 1000;

/**
 * Extracts the keys from a log entry in the batch format that Go mökv used from February to November 2025. Returns
 * undefined for other entries. A batch is a write count followed by a type byte, key and value for each write. The
 * count and lengths are 32-bit little-endian.
 *
 * A regular entry cannot be mistaken for a batch: its second byte is a protobuf tag, which is at least 8, whereas the
 * second byte of a valid write count is at most 3.
 */
export function parseGoBatchKeys(data: Uint8Array): Buffer[] | undefined {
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

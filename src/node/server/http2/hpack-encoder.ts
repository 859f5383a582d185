import { staticTable } from './header-field.ts';

/** Static table indexes by name, and by name and value. For duplicate names, the first index wins. */
const nameIndexes = new Map(
  [...staticTable.entries()].reverse().map(([at, { name }]) => [name, at + 1]),
);
const fieldIndexes = new Map(
  [...staticTable.entries()].map(([at, { name, value }]) => [`${name}\n${value}`, at + 1]),
);

/**
 * A prefix for a connection's first header block. Sets the dynamic table size to 0, so no further size update is
 * needed, whatever limit the peer sets (RFC 7541 §4.2, §6.3).
 */
export const noDynamicTable: Buffer = Buffer.of(0x20);

/**
 * Encodes a header block that is valid on every connection: it neither uses nor changes the peer's
 * dynamic table (RFC 7541 §6.2.2). Constant blocks are therefore encoded once. Names must be in
 * lower case, and values in latin1.
 */
export function encodeHeaderBlock(
  fields: readonly (readonly [name: string, value: string])[],
): Buffer {
  return Buffer.concat(fields.map(([name, value]) => encodeField(name, value)));
}

function encodeField(name: string, value: string): Buffer {
  const index = fieldIndexes.get(`${name}\n${value}`);
  if (index !== undefined) return encodeInteger(index, 0x80, 0x7f);
  const nameIndex = nameIndexes.get(name);
  return nameIndex === undefined
    ? Buffer.concat([Buffer.of(0), encodeString(name), encodeString(value)])
    : Buffer.concat([encodeInteger(nameIndex, 0, 0x0f), encodeString(value)]);
}

function encodeString(text: string): Buffer {
  const bytes = Buffer.from(text, 'latin1');
  return Buffer.concat([encodeInteger(bytes.length, 0, 0x7f), bytes]);
}

/** Encodes an integer (RFC 7541 §5.1). */
function encodeInteger(value: number, pattern: number, prefixMask: number): Buffer {
  if (value < prefixMask) return Buffer.of(pattern | value);
  const bytes = [pattern | prefixMask];
  let rest = value - prefixMask;
  for (; rest >= 128; rest >>>= 7) bytes.push((rest & 127) | 128);
  bytes.push(rest);
  return Buffer.from(bytes);
}

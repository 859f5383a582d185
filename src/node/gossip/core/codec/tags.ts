import { MokvError } from '../../../../shared/errors.ts';
import { bytes, decode, encode, map, text } from '../../../../shared/msgpack/codec.ts';
import { limits } from './memberlist-codec.ts';

/** Leading byte that marks a node's Meta as encoded tags. Without it, the whole Meta is the value of the "role" tag. */
const magic = 0xff;

const written = map(text, limits.metaBytesMax);
const read = map(bytes, limits.metaBytesMax);

/** Encodes tags as a node's Meta (serf-wire §6.5). Throws INVALID_ARGUMENT if the result exceeds 512 bytes. */
export function encodeTags(tags: ReadonlyMap<string, string>): Buffer {
  const meta = Buffer.concat([Buffer.of(magic), encode(written, tags)]);
  if (meta.length <= limits.metaBytesMax) return meta;
  throw new MokvError(
    'INVALID_ARGUMENT',
    `gossip tags are too large: ${meta.length} bytes (limit ${limits.metaBytesMax})`,
  );
}

/** Decodes the tags in a node's Meta. Returns an empty map if the Meta is malformed. */
export function decodeTags(meta: Uint8Array): ReadonlyMap<string, string> {
  if (meta.length === 0) return new Map();
  if (meta[0] !== magic) return new Map([['role', decodeUtf8(meta)]]);
  try {
    const pairs = decode(read, meta.subarray(1)) ?? new Map<string, Uint8Array | null>();
    return new Map([...pairs].map(([tag, value]) => [tag, decodeUtf8(value ?? Buffer.alloc(0))]));
  } catch (error) {
    if (error instanceof MokvError) return new Map();
    throw error;
  }
}

function decodeUtf8(raw: Uint8Array): string {
  return Buffer.from(raw).toString('utf8');
}

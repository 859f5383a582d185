import { type ByteString, byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { FieldWriter, lengthDelimitedBytes, varintBytes } from '../../kv/protobuf-fields.ts';
import { decodeAuthor, type Stamp, valueTypeOf } from '../../kv/stamp.ts';
import type { MessageParts } from '../grpc/message-frames.ts';
import type { StoreClock } from '../local-node.ts';
import type { Found } from '../store/store-reads.ts';
import { remainingMsOf } from './responses.ts';

/** Protobuf tags of api.GetResponse. */
const tags = {
  key: 0x0a,
  value: 0x12,
  createRevision: 16 << 3,
  modRevision: 17 << 3,
  version: 18 << 3,
  expiresAtMs: 19 << 3,
  leaseId: 20 << 3,
  remainingMs: 21 << 3,
  author: (22 << 3) | 2,
  valueType: 23 << 3,
  ageMs: 48 << 3,
  revision: 49 << 3,
} as const;

/** Protobuf tags of api.Author. */
const authorTags = { user: 0x0a, timeMs: 0x10, note: 0x1a, changeset: 0x22 } as const;

/** Enough for eight numeric fields of up to 10 bytes, and the tags and lengths of the key and value. */
const overheadBytes = 96;

/**
 * Encodes the message that `toGetResponse` builds. The generated encoder copies the value and allocates an object per
 * field. Avoiding that saves about 7% of a Get's CPU time for a 128 B value, and 13% for a 4 KiB value.
 */
export function encodeGetResponse(
  { key, item, revision, ageMs }: Found,
  clock: StoreClock,
): MessageParts {
  const { value, expiresAtMs, leaseId, stamp } = item;
  const isShort = typeof value === 'string';
  const copiedBytes = key.length + (isShort ? value.length : 0);
  const writer = new FieldWriter(copiedBytes + overheadBytes + authorBytesMax(stamp));
  writer.byteString(tags.key, key);
  if (isShort) writer.byteString(tags.value, value);
  writer.number(tags.createRevision, item.createRevision);
  writer.number(tags.modRevision, item.modRevision);
  writer.number(tags.version, item.version);
  if (expiresAtMs !== 0) writer.number(tags.expiresAtMs, expiresAtMs);
  if (leaseId !== 0) writer.number(tags.leaseId, leaseId);
  if (expiresAtMs !== 0) writer.number(tags.remainingMs, remainingMsOf(expiresAtMs, clock));
  if (stamp !== undefined) writeAuthor(writer, stamp);
  const valueType = valueTypeOf(stamp);
  if (valueType !== 0) writer.number(tags.valueType, valueType);
  if (ageMs !== undefined) writer.number(tags.ageMs, ageMs);
  writer.number(tags.revision, revision);
  if (isShort) return [writer.finish()];
  // Protobuf allows fields in any order, so a long value goes last and is sent from the store's immutable buffer.
  writer.number(tags.value, value.length);
  return [writer.finish(), value];
}

/** An invalid UTF-8 byte grows to the three bytes of U+FFFD. The constant covers the tags and lengths. */
function authorBytesMax(stamp: Stamp | undefined): number {
  return stamp === undefined ? 0 : 3 * stamp.length + 8;
}

function writeAuthor(writer: FieldWriter, stamp: Stamp): void {
  const author = decodeAuthor(stamp);
  const user = byteStringOfText(author.user);
  const note = author.note === undefined ? undefined : byteStringOfText(author.note);
  const changeset = author.changeset === undefined ? undefined : byteStringOfText(author.changeset);
  const textBytes = fieldBytes(user) + fieldBytes(note) + fieldBytes(changeset);
  writer.number(tags.author, textBytes + 1 + varintBytes(author.timeMs));
  writer.byteString(authorTags.user, user);
  writer.number(authorTags.timeMs, author.timeMs);
  if (note !== undefined) writer.byteString(authorTags.note, note);
  if (changeset !== undefined) writer.byteString(authorTags.changeset, changeset);
}

function fieldBytes(text: ByteString | undefined): number {
  return text === undefined ? 0 : lengthDelimitedBytes(text.length);
}

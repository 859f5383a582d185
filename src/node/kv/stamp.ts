import { type ByteString, byteStringOf, bytesOf, textOf } from '../../shared/keys/byte-string.ts';
import { changesetBytesMax } from '../../shared/keys/changeset.ts';
import { limits as sizes } from '../../shared/keys/size-limits.ts';
import {
  stampTimeBytes as timeBytes,
  typeByteBase,
  typeInStamp,
} from '../../shared/keys/value-type.ts';

/**
 * Encoded author metadata: a 6-byte timestamp, the user, a NUL and the note, then a marker byte and the changeset.
 * An item's stamp also has its value type, if any, as one last byte, so that a key without a type costs nothing more.
 *
 * Each item holds its own stamp, so snapshots and backups include it. A table of user names would save space, but would
 * need a size limit, garbage collection and remapping on every restore.
 */
export type Stamp = ByteString & { readonly __stamp: unique symbol };

export interface Author {
  /** The user who made the change. Empty if the change was a key expiring. */
  readonly user: string;
  /** Unix milliseconds on the leader's wall clock (time/timeline.ts). */
  readonly timeMs: number;
  readonly note?: string;
  readonly changeset?: string;
}

/** A command's author fields. The timestamp comes from its batch. */
export interface AuthorFields {
  readonly user?: ByteString | undefined;
  readonly note?: ByteString | undefined;
  readonly changeset?: ByteString | undefined;
}

/** Longer user names are truncated. */
const userBytesMax = 256;
/**
 * Separates the note from the changeset ID in encoded author metadata. User names and notes are UTF-8, which never
 * contains this byte.
 */
const changesetMarker = '\xff';
/**
 * Maximum size of encoded author metadata. Raising it needs a new cluster version, because a restore drops longer
 * metadata. The changeset ID therefore has no space of its own and counts toward `userBytesMax`.
 */
export const stampBytesMax = timeBytes + userBytesMax + 1 + sizes.noteBytesMax;

const scratch = Buffer.allocUnsafeSlow(stampBytesMax);

export function encodeStamp(timeMs: number, { user, note, changeset }: AuthorFields): Stamp {
  let end = scratch.writeUIntBE(Math.min(timeMs, 256 ** timeBytes - 1), 0, timeBytes);
  const userBytes = changeset ? userBytesMax - 1 - changesetBytesMax : userBytesMax;
  if (user) end += scratch.write(user, end, userBytes, 'latin1');
  if (note) end += scratch.write(`\0${note}`, end, 1 + sizes.noteBytesMax, 'latin1');
  if (changeset)
    end += scratch.write(changesetMarker + changeset, end, 1 + changesetBytesMax, 'latin1');
  return scratch.toString('latin1', 0, end) as Stamp;
}

export function timeOf(stamp: Stamp): number {
  let timeMs = 0;
  for (let at = 0; at < timeBytes; at += 1) timeMs = timeMs * 256 + stamp.charCodeAt(at);
  return timeMs;
}

export function stripAuthor(stamp: Stamp | undefined): Stamp | undefined {
  return stamp?.slice(0, timeBytes) as Stamp | undefined;
}

/** Returns the number of the item's value type, or 0. */
export function valueTypeOf(stamp: Stamp | undefined): number {
  return stamp === undefined ? 0 : typeInStamp(stamp.length, stamp.charCodeAt(stamp.length - 1));
}

/** Adds a value type to a stamp that has none. In a full stamp, it takes the last byte of the user. */
export function addValueType(stamp: Stamp, valueType: number): Stamp {
  const noteStart = stamp.length < stampBytesMax ? 0 : stamp.indexOf('\0', timeBytes);
  const author = noteStart ? stamp.slice(0, noteStart - 1) + stamp.slice(noteStart) : stamp;
  return (author + String.fromCharCode(typeByteBase + valueType)) as Stamp;
}

export function decodeAuthor(stamp: Stamp): Author {
  if (valueTypeOf(stamp)) return decodeAuthor(stamp.slice(0, -1) as Stamp);
  const marker = stamp.indexOf(changesetMarker, timeBytes);
  if (marker !== -1)
    return { ...decodeAuthor(stamp.slice(0, marker) as Stamp), changeset: stamp.slice(marker + 1) };
  const text = textOf(stamp.slice(timeBytes) as ByteString);
  const timeMs = timeOf(stamp);
  const userEnd = text.indexOf('\0');
  return userEnd === -1
    ? { user: text, timeMs }
    : { user: text.slice(0, userEnd), timeMs, note: text.slice(userEnd + 1) };
}

export function isStampSize(bytes: number): boolean {
  return bytes >= timeBytes && bytes <= stampBytesMax;
}

/** Reads a `Stamp` from a message field. Returns undefined if the field is empty or has an invalid length. */
export function readStamp(field: Uint8Array | null | undefined): Stamp | undefined {
  return field && isStampSize(field.length) ? (byteStringOf(field) as Stamp) : undefined;
}

export function stampField(stamp: Stamp | undefined): Buffer | null {
  return stamp === undefined ? null : bytesOf(stamp);
}

/** Caches the last `Stamp`, since most commands in a batch have the same author. */
export class Stamper {
  #last: AuthorFields & { readonly timeMs: number; readonly stamp?: Stamp } = { timeMs: -1 };

  encodeStamp(timeMs: number, { user, note, changeset }: AuthorFields): Stamp {
    const last = this.#last;
    const isSame =
      last.timeMs === timeMs &&
      last.user === user &&
      last.note === note &&
      last.changeset === changeset;
    if (isSame && last.stamp) return last.stamp;
    const stamp = encodeStamp(timeMs, { user, note, changeset });
    this.#last = { timeMs, user, note, changeset, stamp };
    return stamp;
  }
}

/** The changeset ID is not recorded before cluster version 10, so that replaying a stored log gives the same state. */
export function withoutChangeset({ user, note }: AuthorFields): AuthorFields {
  return { user, note };
}

import { isAscii, isUtf8 } from 'node:buffer';

const limits = {
  /** Strings up to this length are checked for ASCII character by character. */
  shortMax: 64,
} as const;

/**
 * Bytes as a string with one code unit (0-255) for each byte. Keys and short values are stored in this form, because it
 * compares in byte order, takes one byte per character, and gives the garbage collector nothing to trace. A Buffer
 * allocates three objects, and a slice of one keeps its whole network buffer alive.
 */
export type ByteString = string & { readonly __bytes: unique symbol };

export function byteStringOf(bytes: Uint8Array): ByteString {
  return bufferOf(bytes).toString('latin1') as ByteString;
}

/** Returns a Buffer view of the bytes without copying. */
export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes)
    ? bytes
    : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/**
 * Returns the bytes in memory of their own, copying them if they are part of a larger buffer. Some Node versions read
 * all TLS sockets into shared 64 KiB buffers, so a small message that is kept, such as a log entry or a watch's key,
 * would keep a whole buffer alive.
 */
export function unshared(chunk: Buffer): Buffer {
  if (chunk.length === chunk.buffer.byteLength) return chunk;
  const copy = Buffer.allocUnsafeSlow(chunk.length);
  copy.set(chunk);
  return copy;
}

export function byteStringOfText(text: string): ByteString {
  if (isShortAscii(text)) return text as ByteString;
  const bytes = Buffer.from(text, 'utf8');
  return (isAscii(bytes) ? text : bytes.toString('latin1')) as ByteString;
}

/** Compares keys as the store does, by their UTF-8 bytes. `<` compares UTF-16 code units instead. */
export function sortsBefore(key: string, other: string): boolean {
  return byteStringOfText(key) < byteStringOfText(other);
}

/** Converts a byte string to a Buffer. A Buffer is returned unchanged. */
export function bytesOf(bytes: ByteString | Buffer): Buffer {
  return typeof bytes === 'string' ? Buffer.from(bytes, 'latin1') : bytes;
}

/** Copies a substring, because a V8 slice keeps its whole parent string alive. */
export function copyOf(part: ByteString): ByteString {
  return byteStringOf(bytesOf(part));
}

export function isText(byteString: ByteString): boolean {
  return isShortAscii(byteString) || isUtf8(bytesOf(byteString));
}

/** Decodes UTF-8, replacing invalid bytes with U+FFFD. */
export function textOf(byteString: ByteString): string {
  if (isShortAscii(byteString)) return byteString;
  const bytes = bytesOf(byteString);
  return isAscii(bytes) ? byteString : bytes.toString('utf8');
}

/** For most keys, checking each character is faster than creating a buffer. */
function isShortAscii(text: string): boolean {
  if (text.length > limits.shortMax) return false;
  for (let at = 0; at < text.length; at += 1) {
    if (text.charCodeAt(at) > 127) return false;
  }
  return true;
}

/**
 * Whether `textOf` may have replaced invalid UTF-8 in this key. If so, the text sorts differently from the raw key and
 * cannot be used as a pagination cursor.
 */
export function mayBeInexact(text: string): boolean {
  return text.includes('\ufffd');
}

import { isUtf8 } from 'node:buffer';
import { TextDecoder } from 'node:util';
import { type ErrorCode, MokvError } from '../errors.ts';

export const limits = {
  /** Maximum line length. The limit is high because a whole JSON document may be on one line. */
  lineCharsMax: 32 * 1024 * 1024,
  pieceChars: 1024 * 1024,
} as const;

export interface TextSource {
  /** The name to use in errors: a path, or `stdin`. */
  readonly name: string;
  readonly code: 'CONFIG' | 'USAGE';
  /** Treats lines that start with # as data. By default they are comments, which may be in any encoding. */
  readonly isVerbatim?: boolean;
  /** Yields long lines in pieces instead of limiting their length. */
  readonly isInPieces?: boolean;
}

/**
 * Decodes a config file in UTF-8, or in UTF-16 with a BOM, and with any line endings.
 * @throws CONFIG with the line number for invalid encoding.
 */
export function decodeText(bytes: Uint8Array, name: string): string {
  return withLineFeeds([...new LineDecoder({ name, code: 'CONFIG' }).lines(bytes, true)].join(''));
}

/**
 * Converts bare CRs to LF. The parsers recognize only LF and CRLF, so in a file with CR line endings, a # comment would
 * extend to the end of the file.
 */
export function withLineFeeds(text: string): string {
  return text.replace(/\r(?!\n)/g, '\n');
}

/**
 * Yields the complete lines in each chunk, keeping their line endings, which may be part of a quoted value. Accepts the
 * same encodings as `decodeText`. Lines before an invalid one are yielded before the error is thrown.
 */
export async function* decodeLines(
  chunks: AsyncIterable<string | Uint8Array> | Iterable<string | Uint8Array>,
  source: TextSource,
): AsyncGenerator<readonly string[], void, void> {
  const decoder = new LineDecoder(source);
  for await (const chunk of chunks) {
    yield* batchLines(decoder.lines(typeof chunk === 'string' ? Buffer.from(chunk) : chunk, false));
  }
  yield* batchLines(decoder.lines(new Uint8Array(0), true));
}

function* batchLines(lines: Iterable<string>): Generator<readonly string[], void, void> {
  const taken: string[] = [];
  try {
    for (const line of lines) taken.push(line);
  } catch (error) {
    yield taken;
    throw error;
  }
  yield taken;
}

/**
 * Matches complete lines. A CR at the very end of the text does not count as a line ending yet, because it may be the
 * first half of a CRLF that is split across chunks.
 */
const wholeLines = /[^\r\n]*(?:\r?\n|\r(?!$))/gy;

class LineDecoder {
  readonly #source: TextSource;
  /** The start of a character or BOM that may continue in the next chunk. */
  #held: Uint8Array = new Uint8Array(0);
  #decoder: TextDecoder | undefined;
  /** Tells a U+FFFD that replaces invalid bytes from one that is in the input. */
  #hasInvalidBytes = false;
  #rest = '';
  #number = 1;
  #isWithinLine = false;

  constructor(source: TextSource) {
    this.#source = source;
  }

  *lines(chunk: Uint8Array, isLast: boolean): Generator<string, void, void> {
    const text = this.#decode(chunk, isLast);
    this.#rest += text;
    // Avoid rescanning a long line on every chunk.
    const lines = isLast || /[\r\n]/.test(text) ? this.#rest.match(wholeLines) : null;
    for (const line of lines ?? []) {
      this.#rest = this.#rest.slice(line.length);
      yield this.#checked(line);
    }
    if (this.#rest.length > limits.lineCharsMax) {
      throw this.#lineError(`the line is longer than ${limits.lineCharsMax} characters`);
    }
    const isPiece = this.#source.isInPieces && this.#rest.length > limits.pieceChars;
    if (isLast ? this.#rest === '' : !isPiece || this.#rest.endsWith('\r')) return;
    yield this.#checked(this.#rest);
    this.#rest = '';
  }

  #decode(chunk: Uint8Array, isLast: boolean): string {
    const all = Buffer.concat([this.#held, chunk]);
    const lead = all.subarray(-3).findLast((byte) => byte >= 0xc0);
    const bytes = isLast || lead === undefined ? all : all.subarray(0, all.lastIndexOf(lead));
    this.#held = all.subarray(bytes.length);
    if (this.#decoder === undefined) {
      if (bytes.length === 0) return '';
      if (all[0] === 0x1f && all[1] === 0x8b)
        throw this.#lineError(
          'the input is gzip-compressed',
          "decompress it with 'gunzip' or 'zcat'",
        );
      rejectEtcdDatabase(all, this.#source);
      const encoding = encodingOf(all);
      // Invalid UTF-8 is rejected line by line, because a comment may have it.
      this.#decoder = new TextDecoder(encoding, { fatal: encoding !== 'utf-8' });
    }
    this.#hasInvalidBytes ||= !this.#decoder.fatal && !isUtf8(bytes);
    try {
      return this.#decoder.decode(bytes, { stream: !isLast });
    } catch (cause) {
      const { name, code } = this.#source;
      throw new MokvError(code, `${name} is not valid UTF-16`, { hint: encodingHint, cause });
    }
  }

  #checked(text: string): string {
    // Concatenated files can have a BOM at the start of any line.
    const line = text.startsWith('\uFEFF') && !this.#isWithinLine ? text.slice(1) : text;
    // UTF-16 without a BOM can be valid UTF-8. Windows PowerShell's >> appends it to a file of any encoding.
    if (/^[^\0]?\0[^\0]?\0/.test(line)) {
      const what = 'the line contains NUL bytes, like UTF-32 or UTF-16 without a byte-order mark';
      throw this.#lineError(what, "save it as UTF-8, as with 'iconv -f UTF-16LE -t UTF-8'");
    }
    const isInvalid = this.#hasInvalidBytes && line.includes('\uFFFD');
    if (isInvalid && (this.#source.isVerbatim || !/^\s*#/.test(line))) {
      throw this.#lineError('the line is not valid UTF-8', encodingHint);
    }
    this.#isWithinLine = !line.endsWith('\n') && !line.endsWith('\r');
    if (!this.#isWithinLine) this.#number += 1;
    return line;
  }

  #lineError(what: string, hint?: string): MokvError {
    const { name, code } = this.#source;
    return new MokvError(code, `${name}:${this.#number}: ${what}`, { hint });
  }
}

/** BoltDB's magic number, which follows the first page header. */
const boltMagic = { offset: 16, bytes: Buffer.from([0xed, 0xda, 0x0c, 0xed]) } as const;

/** Throws if `head` is the start of an etcd database (`etcdctl snapshot save` output or `member/snap/db`). */
export function rejectEtcdDatabase(
  head: Uint8Array,
  { name, code }: { readonly name: string; readonly code: ErrorCode },
): void {
  const { offset, bytes } = boltMagic;
  if (!bytes.equals(head.subarray(offset, offset + bytes.length))) return;
  throw new MokvError(
    code,
    `${name} is an etcd snapshot or other BoltDB file, which mokv cannot read`,
    {
      hint: 'restore it into a running etcd, then copy the keys with: mokv from-etcd HOST:2379',
    },
  );
}

const encodingHint =
  "save the file as UTF-8; use 'file' to detect its encoding and 'iconv' to convert it";

/** Returns the encoding that the BOM names, or UTF-8. */
export function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
}

/**
 * Returns an error message if the string has an unpaired surrogate, e.g. from a truncated emoji in JSON or YAML.
 * Encoding it as UTF-8 would silently store U+FFFD.
 */
export function describeUnpairedSurrogate(text: string): string | undefined {
  if (text.isWellFormed()) return undefined;
  const half = /\p{Surrogate}/u.exec(text)?.[0].charCodeAt(0).toString(16);
  return `\\u${half} is an unpaired surrogate; the text may have been truncated mid-character`;
}

/** A 1-based line and column. */
export interface TextPosition {
  readonly line: number;
  readonly col: number;
}

export function positionAt(text: string, offset: number): TextPosition {
  let line = 1;
  let start = 0;
  for (let at = text.indexOf('\n'); at !== -1 && at < offset; at = text.indexOf('\n', start)) {
    line += 1;
    start = at + 1;
  }
  return { line, col: offset - start + 1 };
}

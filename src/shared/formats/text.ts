import { TextDecoder } from 'node:util';
import { type ErrorCode, MokvError } from '../errors.ts';

const limits = {
  /** A whole document of JSON may be one line. */
  lineCharsMax: 32 * 1024 * 1024,
  pieceChars: 1024 * 1024,
} as const;

export interface TextSource {
  /** What errors call it: a path, or `stdin`. */
  readonly name: string;
  readonly code: 'CONFIG' | 'USAGE';
  /** A line that begins with # may be part of a value. Otherwise it is a comment, which may be in any encoding. */
  readonly isVerbatim?: boolean;
  /** A long line comes in several pieces, and so has no limit. */
  readonly isInPieces?: boolean;
}

/**
 * The text of a file of settings, as editors save it: UTF-8 or UTF-16, with or without a byte-order mark, with any line
 * ends. @throws CONFIG with the line that is in another encoding.
 */
export function decodeText(bytes: Uint8Array, name: string): string {
  return withLineFeeds([...new LineDecoder({ name, code: 'CONFIG' }).lines(bytes, true)].join(''));
}

/** Replaces each CR that ends a line by itself. Parsers know LF and CRLF; after a #, they would skip all the rest. */
export function withLineFeeds(text: string): string {
  return text.replace(/\r(?!\n)/g, '\n');
}

/**
 * Yields the lines that each chunk completes, each with its own line end, which may be part of a quoted value. It takes
 * what `decodeText` takes. The lines before a wrong one are yielded before the error.
 */
export async function* decodeLines(
  chunks: AsyncIterable<string | Uint8Array> | Iterable<string | Uint8Array>,
  source: TextSource,
): AsyncGenerator<readonly string[], void, void> {
  const decoder = new LineDecoder(source);
  for await (const chunk of chunks) {
    yield* together(decoder.lines(typeof chunk === 'string' ? Buffer.from(chunk) : chunk, false));
  }
  yield* together(decoder.lines(new Uint8Array(0), true));
}

function* together(lines: Iterable<string>): Generator<readonly string[], void, void> {
  const taken: string[] = [];
  try {
    for (const line of lines) taken.push(line);
  } catch (error) {
    yield taken;
    throw error;
  }
  yield taken;
}

/** A CR at the very end waits for the next chunk, which may begin with its LF. */
const wholeLines = /[^\r\n]*(?:\r?\n|\r(?!$))/gy;

class LineDecoder {
  readonly #source: TextSource;
  /** The first byte, until the second one tells the encoding. */
  #head: Uint8Array = new Uint8Array(0);
  /** The lenient one gives the text, with U+FFFD for wrong bytes; the strict one tells whether there were any. */
  #decoders: Readonly<Record<'lenient' | 'strict', TextDecoder>> | undefined;
  #hasWrongBytes = false;
  #rest = '';
  #number = 1;
  #isWithinLine = false;

  constructor(source: TextSource) {
    this.#source = source;
  }

  *lines(chunk: Uint8Array, isLast: boolean): Generator<string, void, void> {
    const text = this.#decode(chunk, isLast);
    this.#rest += text;
    // A long line is not searched again for each of its chunks.
    const lines = isLast || /[\r\n]/.test(text) ? this.#rest.match(wholeLines) : null;
    for (const line of lines ?? []) {
      this.#rest = this.#rest.slice(line.length);
      yield this.#checked(line);
    }
    if (this.#rest.length > limits.lineCharsMax) {
      throw this.#wrong(`the line is longer than ${limits.lineCharsMax} characters`);
    }
    const isPiece = this.#source.isInPieces && this.#rest.length > limits.pieceChars;
    if (isLast ? this.#rest === '' : !isPiece || this.#rest.endsWith('\r')) return;
    yield this.#checked(this.#rest);
    this.#rest = '';
  }

  #decode(chunk: Uint8Array, isLast: boolean): string {
    let bytes = chunk;
    if (this.#decoders === undefined) {
      bytes = Buffer.concat([this.#head, chunk]);
      if (bytes.length < 2 && !isLast) {
        this.#head = bytes;
        return '';
      }
      if (bytes[0] === 0x1f && bytes[1] === 0x8b) {
        throw this.#wrong('this is compressed with gzip', "unpack it with 'gunzip' or 'zcat'");
      }
      refuseDatabaseOfEtcd(bytes, this.#source);
      const encoding = encodingOf(bytes);
      const strict = new TextDecoder(encoding, { fatal: true });
      this.#decoders = { lenient: new TextDecoder(encoding), strict };
    }
    try {
      this.#decoders.strict.decode(bytes, { stream: !isLast });
    } catch {
      this.#hasWrongBytes = true;
    }
    return this.#decoders.lenient.decode(bytes, { stream: !isLast });
  }

  #checked(text: string): string {
    // Each of several files that were joined may begin with a byte-order mark.
    const line = text.startsWith('\uFEFF') && !this.#isWithinLine ? text.slice(1) : text;
    const encoding = this.#decoders?.strict.encoding === 'utf-8' ? 'UTF-8' : 'UTF-16';
    const isWrong = this.#hasWrongBytes && line.includes('\uFFFD');
    if (isWrong && (this.#source.isVerbatim || !/^\s*#/.test(line))) {
      throw this.#wrong(`the line is not valid ${encoding}`, encodingHint);
    }
    // The >> of Windows PowerShell appends UTF-16 to any file.
    if (/^[^\0]?\0[^\0]?\0/.test(line)) {
      throw this.#wrong(`the line has zero bytes, and is no text in ${encoding}`, encodingHint);
    }
    this.#isWithinLine = !line.endsWith('\n') && !line.endsWith('\r');
    if (!this.#isWithinLine) this.#number += 1;
    return line;
  }

  #wrong(what: string, hint?: string): MokvError {
    const { name, code } = this.#source;
    return new MokvError(code, `${name}:${this.#number}: ${what}`, { hint });
  }
}

/** The magic number of BoltDB, after the header of its first page. */
const boltMagic = { offset: 16, bytes: Buffer.from([0xed, 0xda, 0x0c, 0xed]) } as const;

/** Throws if these are the first bytes of what `etcdctl snapshot save` writes, or of `member/snap/db`. */
export function refuseDatabaseOfEtcd(
  head: Uint8Array,
  { name, code }: { readonly name: string; readonly code: ErrorCode },
): void {
  const { offset, bytes } = boltMagic;
  if (!bytes.equals(head.subarray(offset, offset + bytes.length))) return;
  throw new MokvError(
    code,
    `${name} is a snapshot of etcd, or another BoltDB file, which mokv does not read`,
    {
      hint: 'take the keys from an etcd that runs on it: mokv from-etcd HOST:2379',
    },
  );
}

const encodingHint = "save it as UTF-8; 'file' tells what it is now, and 'iconv' converts it";

/** By the byte-order mark or, without one, by the zero byte of a first character in ASCII (YAML 1.2 §5.2). */
export function encodingOf([first, second]: Uint8Array): string {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || first === 0) return 'utf-16be';
  return 'utf-8';
}

/**
 * Says why a string that JSON or YAML has spelled with \u is none; undefined if it is. A program that cuts a string in the
 * middle of an emoji leaves such a half, and UTF-8 would store U+FFFD in its place.
 */
export function halfCharacterIn(text: string): string | undefined {
  if (text.isWellFormed()) return undefined;
  const half = /\p{Surrogate}/u.exec(text)?.[0].charCodeAt(0).toString(16);
  return `\\u${half} is half of a character, so the text was cut in the middle of one`;
}

/** Both from 1. */
export interface TextPlace {
  readonly line: number;
  readonly col: number;
}

export function placeIn(text: string, offset: number): TextPlace {
  let line = 1;
  let start = 0;
  for (let at = text.indexOf('\n'); at !== -1 && at < offset; at = text.indexOf('\n', start)) {
    line += 1;
    start = at + 1;
  }
  return { line, col: offset - start + 1 };
}

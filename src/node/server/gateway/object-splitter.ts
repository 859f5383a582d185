import { MokvError } from '../../../shared/errors.ts';
import { JsonScanner } from '../../../shared/formats/json-scanner.ts';

export const limits = {
  /** Maximum size of one JSON request. The largest valid etcd request is 2 MiB when base64-encoded. */
  objectBytesMax: 4 * 1024 * 1024,
  /**
   * Limits on a JSON object's field and element count and nesting depth. They bound how long parsing blocks the event
   * loop. They must admit a transaction with three full lists, whose entries have about five each.
   */
  partsMax: 100_000,
  depthMax: 512,
  /** Bytes are scanned as text in chunks of this size, so a large body is never held twice. */
  chunkBytes: 4096,
} as const;

export const { objectBytesMax } = limits;

const openBrace = 0x7b;
const whitespace: ReadonlySet<number | undefined> = new Set(Buffer.from(' \t\r\n'));

/** Splits a byte stream into JSON objects. Only finds object boundaries; it does not validate the JSON. */
export class ObjectSplitter {
  #bytes = Buffer.alloc(0);
  #start = 0;
  #scanned = 0;
  #end = 0;
  #depth = 0;
  #parts = 0;
  #strings = 0;
  #openString = '';

  /** Bytes received but not yet consumed. */
  get bufferedBytes(): number {
    return this.#end - this.#start;
  }

  push(piece: Buffer): void {
    if (this.#end + piece.length > this.#bytes.length) {
      const grown = Buffer.allocUnsafe(2 * this.bufferedBytes + piece.length);
      this.#end = this.#bytes.subarray(this.#start, this.#end).copy(grown);
      this.#scanned -= this.#start;
      this.#start = 0;
      this.#bytes = grown;
    }
    this.#end += piece.copy(this.#bytes, this.#end);
  }

  /**
   * Returns the next complete object, if any.
   * @throws INVALID_ARGUMENT
   */
  take(): Buffer | undefined {
    while (this.#scanned < this.#end) {
      if (this.#depth === 0) this.#betweenObjects();
      else if (this.#scanChunk()) return this.#cut();
    }
    return undefined;
  }

  /** Returns all buffered bytes without parsing them. */
  takeRaw(): Buffer {
    this.#scanned = this.#end;
    return this.#cut();
  }

  /** @throws INVALID_ARGUMENT when an object is incomplete. */
  end(): void {
    if (this.#depth > 0) throw malformed('unexpected end of JSON input');
  }

  /** Scans the next chunk of buffered bytes. Returns true if it reaches the end of the current JSON object. */
  #scanChunk(): boolean {
    const end = Math.min(this.#scanned + limits.chunkBytes, this.#end);
    const text = this.#openString + this.#bytes.toString('latin1', this.#scanned, end);
    const scanner = new JsonScanner(text, /["{}[\],]/g);
    if (this.#openString) scanner.next(); // skip the string continued from the previous chunk, already counted
    while (this.#depth > 0 && scanner.next()) this.#count(scanner.mark);
    this.#openString = scanner.openString;
    this.#scanned = this.#depth > 0 ? end : end - text.length + scanner.end;
    return this.#depth === 0;
  }

  #betweenObjects(): void {
    const byte = this.#bytes[this.#scanned];
    this.#scanned += 1;
    if (whitespace.has(byte)) this.#start = this.#scanned;
    else if (byte === openBrace) this.#depth = 1;
    else throw malformed('expected a JSON object');
  }

  #count(mark: string): void {
    const opens = mark === '{' || mark === '[';
    if (opens) this.#depth += 1;
    if (opens || mark === ',') this.#parts += 1;
    if (mark === '}' || mark === ']') this.#depth -= 1;
    if (this.#parts > limits.partsMax)
      throw malformed(`more than ${limits.partsMax} fields and elements`);
    if (mark === '"') this.#strings += 1;
    // Limit the number of strings, because malformed input with millions of strings and no commas would bypass
    // `partsMax` and block the event loop. Valid JSON has at most two strings per field (name and value).
    if (this.#strings > 2 * (limits.partsMax + 1)) throw malformed('invalid JSON');
    if (this.#depth > limits.depthMax)
      throw malformed(`nested more than ${limits.depthMax} levels deep`);
  }

  #cut(): Buffer {
    const object = this.#bytes.subarray(this.#start, this.#scanned);
    this.#start = this.#scanned;
    this.#parts = 0;
    this.#strings = 0;
    if (this.bufferedBytes === 0) this.#bytes = Buffer.alloc(0); // free the buffer: streams can idle for days
    return object;
  }
}

export function malformed(reason: string): MokvError {
  return new MokvError('INVALID_ARGUMENT', `malformed request: ${reason}`);
}

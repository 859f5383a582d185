import { MokvError } from '../../../shared/errors.ts';
import { JsonScanner } from '../../../shared/formats/json-scanner.ts';

const limits = {
  /** The largest request of etcd's API has 2 MiB in base64. */
  objectBytesMax: 4 * 1024 * 1024,
  /** Fields and elements of one object. With these two, parsing it holds up nobody for long. */
  partsMax: 50_000,
  depthMax: 512,
  /** Bytes are scanned as text in chunks of this size, so a large body is never held twice. */
  chunkBytes: 4096,
} as const;

export const { objectBytesMax } = limits;

const openBrace = 0x7b;
const whitespace: ReadonlySet<number | undefined> = new Set(Buffer.from(' \t\r\n'));

/** Cuts bytes that arrive in pieces of any size into JSON objects. It finds their ends, and does not check the rest. */
export class ObjectSplitter {
  #bytes = Buffer.alloc(0);
  #start = 0;
  #scanned = 0;
  #end = 0;
  #depth = 0;
  #parts = 0;
  #strings = 0;
  #openString = '';

  /** How many bytes have arrived and were not taken. */
  get heldBytes(): number {
    return this.#end - this.#start;
  }

  push(piece: Buffer): void {
    if (this.#end + piece.length > this.#bytes.length) {
      const grown = Buffer.allocUnsafe(2 * this.heldBytes + piece.length);
      this.#end = this.#bytes.subarray(this.#start, this.#end).copy(grown);
      this.#scanned -= this.#start;
      this.#start = 0;
      this.#bytes = grown;
    }
    this.#end += piece.copy(this.#bytes, this.#end);
  }

  /** The next object, when it is complete. @throws INVALID_ARGUMENT */
  take(): Buffer | undefined {
    while (this.#scanned < this.#end) {
      if (this.#depth === 0) this.#betweenObjects();
      else if (this.#scanChunk()) return this.#cut();
    }
    return undefined;
  }

  /** All that is held, whatever it is. */
  takeRaw(): Buffer {
    this.#scanned = this.#end;
    return this.#cut();
  }

  /** @throws INVALID_ARGUMENT when an object is incomplete. */
  end(): void {
    if (this.#depth > 0) throw malformed('its JSON ends early');
  }

  /** Returns whether the object ends in the next chunk. */
  #scanChunk(): boolean {
    const end = Math.min(this.#scanned + limits.chunkBytes, this.#end);
    const text = this.#openString + this.#bytes.toString('latin1', this.#scanned, end);
    const scanner = new JsonScanner(text, /["{}[\],]/g);
    if (this.#openString) scanner.next(); // it was counted with an earlier chunk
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
    else throw malformed('it is no JSON object');
  }

  #count(mark: string): void {
    const opens = mark === '{' || mark === '[';
    if (opens) this.#depth += 1;
    if (opens || mark === ',') this.#parts += 1;
    if (mark === '}' || mark === ']') this.#depth -= 1;
    if (this.#parts > limits.partsMax) throw malformed(`it has more than ${limits.partsMax} parts`);
    if (mark === '"') this.#strings += 1;
    // A part has at most two strings. Millions of them in a row would block the event loop.
    if (this.#strings > 2 * (limits.partsMax + 1)) throw malformed('it is not JSON');
    if (this.#depth > limits.depthMax)
      throw malformed(`it has more than ${limits.depthMax} levels`);
  }

  #cut(): Buffer {
    const object = this.#bytes.subarray(this.#start, this.#scanned);
    this.#start = this.#scanned;
    this.#parts = 0;
    this.#strings = 0;
    if (this.heldBytes === 0) this.#bytes = Buffer.alloc(0); // a stream may be idle for days
    return object;
  }
}

export function malformed(reason: string, cause?: unknown): MokvError {
  return new MokvError('INVALID_ARGUMENT', `malformed request: ${reason}`, { cause });
}

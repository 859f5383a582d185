import { MokvError } from '../../../shared/errors.ts';

const limits = {
  /** The largest request of etcd's API has 2 MiB in base64. */
  objectBytesMax: 4 * 1024 * 1024,
  /** Fields and elements of one object. With these two, parsing it holds up nobody for long. */
  partsMax: 50_000,
  depthMax: 512,
} as const;

export const { objectBytesMax } = limits;

const [quote, backslash, comma, openBrace, closeBrace, openBracket, closeBracket] =
  Buffer.from('"\\,{}[]');
const whitespace: ReadonlySet<number | undefined> = new Set(Buffer.from(' \t\r\n'));

/** Cuts bytes that arrive in pieces of any size into JSON objects. It finds their ends, and does not check the rest. */
export class ObjectSplitter {
  #bytes = Buffer.alloc(0);
  #start = 0;
  #scanned = 0;
  #end = 0;
  #depth = 0;
  #parts = 0;
  #isInString = false;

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
      const byte = this.#bytes[this.#scanned];
      this.#scanned += 1;
      if (this.#isInString) this.#inString(byte);
      else if (this.#depth === 0) this.#betweenObjects(byte);
      else if (this.#endsObject(byte)) return this.#cut();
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

  #inString(byte: number | undefined): void {
    if (byte === backslash) this.#scanned += 1;
    else if (byte === quote) this.#isInString = false;
  }

  #betweenObjects(byte: number | undefined): void {
    if (whitespace.has(byte)) this.#start = this.#scanned;
    else if (byte === openBrace) this.#depth = 1;
    else throw malformed('it is no JSON object');
  }

  #endsObject(byte: number | undefined): boolean {
    const opens = byte === openBrace || byte === openBracket;
    if (opens) this.#depth += 1;
    if (opens || byte === comma) this.#parts += 1;
    if (byte === closeBrace || byte === closeBracket) this.#depth -= 1;
    this.#isInString = byte === quote;
    if (this.#parts > limits.partsMax) throw malformed(`it has more than ${limits.partsMax} parts`);
    if (this.#depth > limits.depthMax)
      throw malformed(`it has more than ${limits.depthMax} levels`);
    return this.#depth === 0;
  }

  #cut(): Buffer {
    const object = this.#bytes.subarray(this.#start, this.#scanned);
    this.#start = this.#scanned;
    this.#parts = 0;
    if (this.heldBytes === 0) this.#bytes = Buffer.alloc(0); // a stream may be idle for days
    return object;
  }
}

export function malformed(reason: string, cause?: unknown): MokvError {
  return new MokvError('INVALID_ARGUMENT', `malformed request: ${reason}`, { cause });
}

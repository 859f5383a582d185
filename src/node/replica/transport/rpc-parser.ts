import { unshared } from '../../../shared/keys/byte-string.ts';
import { ValueScanner } from '../../../shared/msgpack/value-scanner.ts';
import { ByteQueue } from './byte-queue.ts';
import { invalidMessageError, rpcTypes } from './rpc-records.ts';

export const limits = {
  /** Enough for 64 entries (hashicorp/raft's default batch), each with the largest value that mokv accepts. */
  requestBytesMax: 72 * 1024 * 1024,
  /**
   * Maximum msgpack values per request. 1024 entries with six fields each need about 13,000; the rest is headroom for
   * future fields.
   */
  requestValuesMax: 32_768,
  responseBytesMax: 64 * 1024,
  responseValuesMax: 256,
} as const;

/**
 * Splits a stream into requests, each a type byte and a msgpack map. Throws on the first invalid byte, after which the
 * parser is unusable because it cannot find the start of the next request (raft-wire §1).
 */
export class RequestParser {
  readonly #queue = new ByteQueue();
  readonly #scanner = new ValueScanner(limits.requestBytesMax, limits.requestValuesMax);
  #scanned = 0;

  push(chunk: Uint8Array): void {
    this.#queue.push(chunk);
  }

  /** Whether part of a request, or of the snapshot that follows it, is buffered. */
  get isInsideRequest(): boolean {
    return this.#queue.length > 0;
  }

  /** Returns the next request, or undefined if it is not complete yet. */
  next(): Buffer | undefined {
    if (this.#queue.length === 0) return undefined;
    const bytes = this.#queue.view();
    if (this.#scanned === 0) {
      checkTypeByte(bytes);
      this.#scanned = 1;
    }
    checkMapTag(bytes);
    const end = this.#scanner.scan(bytes, this.#scanned);
    if (end === undefined) {
      this.#scanned = bytes.length;
      return undefined;
    }
    this.#scanned = 0;
    // The log keeps views of a request's entries.
    return unshared(this.#queue.take(end));
  }

  /** Returns up to `count` bytes of the snapshot that follows the last request. */
  takeRaw(count: number): Buffer {
    return this.#queue.take(Math.min(count, this.#queue.length));
  }
}

/** Splits a stream into responses, each two msgpack values: an error string and a map. */
export class ResponseParser {
  readonly #queue = new ByteQueue();
  readonly #scanner = new ValueScanner(limits.responseBytesMax, limits.responseValuesMax);
  #scanned = 0;
  #hasErrorText = false;

  push(chunk: Uint8Array): void {
    this.#queue.push(chunk);
  }

  /** Returns the next response, or undefined if it is not complete yet. */
  next(): Buffer | undefined {
    if (this.#queue.length === 0) return undefined;
    const bytes = this.#queue.view();
    while (this.#scanned < bytes.length) {
      const end = this.#scanner.scan(bytes, this.#scanned);
      this.#scanned = end ?? bytes.length;
      if (end === undefined) return undefined;
      this.#hasErrorText = !this.#hasErrorText;
      if (this.#hasErrorText) continue;
      this.#scanned = 0;
      return this.#queue.take(end);
    }
    return undefined;
  }
}

const knownTypes: ReadonlySet<number> = new Set(Object.values(rpcTypes));

function checkTypeByte(bytes: Buffer): void {
  const type = bytes[0];
  if (type === undefined || !knownTypes.has(type))
    throw invalidMessageError(`a request of unknown type ${type}`);
}

function checkMapTag(bytes: Buffer): void {
  const tag = bytes[1];
  if (tag === undefined) return;
  const isMap = (tag >= 0x80 && tag <= 0x8f) || tag === 0xde || tag === 0xdf;
  if (!isMap) throw invalidMessageError('a request that is not a map');
}

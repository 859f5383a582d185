import { isUtf8 } from 'node:buffer';
import { type Liquid, toValue } from 'liquidjs';
import { MokvError } from '../../shared/errors.ts';
import { type Entry, invalidKeyError, rejectOverridden } from '../keys/key-entries.ts';
import { WrappedValue, wrapFilters } from './wrap-liquid.ts';

// Liquid's output is a string, so a binary byte passes through it as an unpaired surrogate, as in Python's
// `surrogateescape`. All other unpaired surrogates are rejected.
const escapedByte = /([\udc80-\udcff]+)/u;

export function decodeValue(entry: Entry): string {
  rejectOverridden(entry);
  if (isUtf8(entry.value)) return entry.value.toString();
  const hint = 'deliver it with --dir, or store it as Base64 and print it with base64_decode';
  throw invalidKeyError(entry.key, 'has a value that is not UTF-8', hint);
}

/** Makes `base64_decode` keep binary data, and the other filters reject it. */
export function protectBytes(liquid: Liquid): void {
  wrapFilters(liquid, ['base64_decode'], (run, [encoded]) => {
    const text = run();
    const bytes = Buffer.from(`${toValue(encoded) ?? ''}`, 'base64');
    return isUtf8(bytes) ? text : new Binary(bytes);
  });
  wrapFilters(liquid, Object.keys(liquid.filters), (run, operands) => {
    if (operands.some((one) => typeof one === 'string' && !one.isWellFormed())) rejectAsText();
    return run();
  });
}

/**
 * Prints scalars unescaped and rejects objects. Liquid would print "[object Object]" for a folder, or for
 * consul-template's {{ key "a" }} syntax.
 */
export function printValue(value: unknown): string {
  if (value instanceof Binary) return value.escape();
  if (value instanceof WrappedValue || (typeof value !== 'object' && value !== undefined))
    return `${value}`.isWellFormed() ? `${value}` : rejectAsText();
  throw new MokvError('CONFIG', '{{ }} can only print text, a number or a boolean', {
    hint: 'print a list or map with | json or | join; for a single key, use {{ key["NAME"] }} or {{ data.NAME }}',
  });
}

export function encodeOutput(output: string): Buffer {
  // The odd parts are the escaped bytes, and `latin1` keeps the low byte of each.
  const parts = output.split(escapedByte);
  return Buffer.concat(
    parts.map((part, index) => Buffer.from(part, index % 2 ? 'latin1' : 'utf8')),
  );
}

class Binary extends WrappedValue {
  readonly #bytes: Buffer;

  constructor(bytes: Buffer) {
    super();
    this.#bytes = bytes;
  }

  override valueOf(): never {
    return rejectAsText();
  }

  escape(): string {
    const toSurrogate = (byte: string) => String.fromCharCode(0xdc00 + byte.charCodeAt(0));
    return this.#bytes.toString('latin1').replace(/[\x80-\xff]/g, toSurrogate);
  }
}

function rejectAsText(): never {
  throw new MokvError('CONFIG', 'binary data or half of a character cannot be used as text', {
    hint: 'print binary data directly, with base64_decode as the last filter; cut text with slice',
  });
}

import { MokvError } from '../shared/errors.ts';

/** One value in DER. `whole` includes its tag and length. */
export interface DerValue {
  readonly tag: number;
  readonly content: Buffer;
  readonly whole: Buffer;
}

export const derTags = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  objectIdentifier: 0x06,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  /** The context-specific tag [0], which contains another value. */
  numbered0: 0xa0,
  numbered2: 0xa2,
} as const;

/** Splits bytes into consecutive DER values. @throws CONFIG if the bytes are not DER. */
export function derValues(bytes: Buffer): DerValue[] {
  const values: DerValue[] = [];
  for (let at = 0; at < bytes.length;) {
    const value = derValueAt(bytes, at);
    values.push(value);
    at += value.whole.length;
  }
  return values;
}

function derValueAt(bytes: Buffer, at: number): DerValue {
  const tag = bytes[at];
  const first = bytes[at + 1];
  if (tag === undefined || first === undefined) throw malformedError();
  const lengthBytes = first < 0x80 ? 0 : first - 0x80;
  const start = at + 2 + lengthBytes;
  // Reject the indefinite length form (0x80), which DER forbids, and length fields over four bytes (4 GiB or more).
  if (first === 0x80 || lengthBytes > 4 || start > bytes.length) throw malformedError();
  const end = start + (lengthBytes === 0 ? first : bytes.readUIntBE(at + 2, lengthBytes));
  if (end > bytes.length) throw malformedError();
  return { tag, content: bytes.subarray(start, end), whole: bytes.subarray(at, end) };
}

/** Returns a value's content. @throws CONFIG if its tag does not match. */
export function contentOf(value: DerValue | undefined, tag: number): Buffer {
  if (value?.tag !== tag) throw malformedError();
  return value.content;
}

/** Decodes an OID to dotted form, e.g. `2.5.29.20`. */
export function decodeOid(value: DerValue | undefined): string {
  const numbers = [0];
  for (const byte of contentOf(value, derTags.objectIdentifier)) {
    const last = (numbers.pop() ?? 0) * 128 + (byte & 0x7f);
    numbers.push(last);
    if (byte < 0x80) numbers.push(0);
  }
  const [both = 0, ...rest] = numbers.slice(0, -1);
  const root = Math.min(Math.floor(both / 40), 2);
  return [root, both - root * 40, ...rest].join('.');
}

export function decodeTime(value: DerValue): Date {
  const text = value.content.toString('latin1');
  // Two-digit years cover 1950 to 2049 (RFC 5280 §4.1.2.5.1).
  const century = text < '50' ? '20' : '19';
  const digits = value.tag === derTags.utcTime ? `${century}${text}` : text;
  const form = /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)Z$/;
  const time = new Date(digits.replace(form, '$1-$2-$3T$4:$5:$6Z'));
  if (Number.isNaN(time.getTime())) throw malformedError();
  return time;
}

function malformedError(): MokvError {
  return new MokvError('CONFIG', 'malformed DER encoding');
}

const timeBytes = 6;
const hourMs = 60 * 60 * 1000;
const dayMs = 24 * hourMs;

/** How far 0.3 and earlier, whose serial numbers are entirely random, backdate certificates. */
const backdateMaxMs = 5 * 60 * 1000;

/**
 * Generates 110 random bits followed by the current time (see `issueTimeOf`). RFC 5280 §4.1.2.2 requires a positive
 * number of at most 20 bytes.
 */
export function newSerial(randomBytes: (size: number) => Buffer, nowMs: number): string {
  const serial = randomBytes(20);
  serial[0] = ((serial[0] ?? 0) & 0x7f) | 0x40;
  serial.writeUIntBE(nowMs, serial.length - timeBytes, timeBytes);
  return serial.toString('hex');
}

/**
 * Returns when a certificate was issued, in Unix milliseconds. The start of its validity is backdated and rounded, so it
 * cannot tell a certificate issued just before a revocation from its replacement, and is only the fallback.
 */
export function issueTimeOf(serial: string, notBeforeMs: number, notAfterMs: number): number {
  const embeddedMs = Number.parseInt(serial.slice(-2 * timeBytes), 16);
  if (embeddedMs >= notBeforeMs && embeddedMs < notBeforeMs + dayMs) return embeddedMs;
  // Backdating shows as an excess over a lifetime of whole hours. Assuming more would let a certificate escape revocation.
  const excessMs = (notAfterMs - notBeforeMs) % hourMs;
  return notBeforeMs + (excessMs <= backdateMaxMs ? excessMs : 0) + 999;
}

/** Formats a serial number as Node.js and OpenSSL do: uppercase, whole bytes, no leading zero bytes. */
export function normalizeSerial(hex: string): string {
  const bytes = hex.length % 2 === 0 ? hex : `0${hex}`;
  return bytes.toUpperCase().replace(/^(00)+(?=.)/, '');
}

/**
 * Parses a hexadecimal serial number as mokv, OpenSSL, Vault or a certificate viewer prints it, including the comma that
 * follows it in `mokv user show`.
 */
export function parseSerial(text: string): string | undefined {
  const digits = text.trim().replace(/^(serial=)?(0x)?|,$/gi, '');
  const isSerial = /^([0-9a-f]+(:[0-9a-f]+)*|[0-9a-f]{2}([ -][0-9a-f]{2})+)$/i.test(digits);
  return isSerial ? normalizeSerial(digits.replace(/[: -]/g, '')) : undefined;
}

import { randomBytes } from 'node:crypto';

const timeBytes = 6;
const dayMs = 24 * 60 * 60 * 1000;

/** How far cfssl, and releases whose serial numbers are entirely random, backdate certificates. */
const assumedBackdateMs = 5 * 60 * 1000;

/**
 * Generates 110 random bits followed by the current time (see `issueTimeOf`). RFC 5280 §4.1.2.2 requires a positive
 * number of at most 20 bytes.
 */
export function newSerial(): string {
  const serial = randomBytes(20);
  serial[0] = ((serial[0] ?? 0) & 0x7f) | 0x40;
  serial.writeUIntBE(Date.now(), serial.length - timeBytes, timeBytes);
  return serial.toString('hex');
}

/**
 * Returns when a certificate was issued, in Unix milliseconds. The start of its validity is backdated and rounded, so it
 * cannot tell a certificate issued just before a revocation from its replacement, and is only the fallback.
 */
export function issueTimeOf(serial: string, notBeforeMs: number): number {
  const embeddedMs = Number.parseInt(serial.slice(-2 * timeBytes), 16);
  const isPlausible = embeddedMs >= notBeforeMs && embeddedMs < notBeforeMs + dayMs;
  return isPlausible ? embeddedMs : notBeforeMs + assumedBackdateMs + 999;
}

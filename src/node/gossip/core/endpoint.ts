import { malformed } from './codec/fields.ts';
import type { Endpoint } from './messages.ts';

/** Compares byte by byte, as Serf does: 127.0.0.1 and its IPv6-mapped form differ (serf-wire §7.1). */
export function isSameEndpoint(a: Endpoint, b: Endpoint): boolean {
  return a.port === b.port && isSameBytes(a.address, b.address);
}

export function isSameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, index) => byte === b[index]);
}

export function copyEndpoint({ address, port }: Endpoint): Endpoint {
  return { address: copyBytes(address), port };
}

/**
 * Copies bytes for long-term storage. A view would pin the whole packet in memory, and Buffer.from would pin 64 KiB of
 * Node's shared pool.
 */
export function copyBytes(bytes: Uint8Array): Uint8Array {
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  copy.set(bytes);
  return copy;
}

/**
 * Validates an address and port from a message. The address must be raw IPv4 or IPv6 (serf-wire §3), and neither
 * unspecified nor multicast. It is not normalized, because nodes compare addresses byte by byte (serf-wire §7.1).
 * Throws CORRUPT.
 */
export function parseEndpoint(address: Uint8Array, port: number): Endpoint {
  const endpoint = { address, port };
  if (!isReachable(endpoint)) throw malformed('invalid unicast address or port');
  return endpoint;
}

export function isReachable({ address, port }: Endpoint): boolean {
  return port >= 1 && port <= 0xffff && isUnicast(address);
}

function isUnicast(address: Uint8Array): boolean {
  if (address.length === 4) return isUnicast4(address);
  if (address.length !== 16) return false;
  const isMapped = isZero(address.subarray(0, 10)) && address[10] === 0xff && address[11] === 0xff;
  if (isMapped) return isUnicast4(address.subarray(12));
  return address[0] !== 0xff && !isZero(address);
}

/** Excludes 0.0.0.0/8 and the multicast, reserved and broadcast ranges (224.0.0.0 and above). */
function isUnicast4([first = 0]: Uint8Array): boolean {
  return first !== 0 && first < 224;
}

function isZero(bytes: Uint8Array): boolean {
  return bytes.every((byte) => byte === 0);
}

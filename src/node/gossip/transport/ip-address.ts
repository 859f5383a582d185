import { isIPv4, isIPv6 } from 'node:net';
import { canonicalIpv6, formatHostPort } from '../../../shared/net/host-port.ts';
import type { Endpoint } from '../core/messages.ts';

/** Formats a raw IP address. An IPv4-mapped address is formatted as plain IPv4. */
export function formatIp(address: Uint8Array): string {
  if (address.length === 4) return address.join('.');
  if (isMapped(address)) return address.subarray(12).join('.');
  const groups = Array.from({ length: 8 }, (_, index) => {
    const high = address[index * 2] ?? 0;
    return (high * 256 + (address[index * 2 + 1] ?? 0)).toString(16);
  });
  return canonicalIpv6(groups.join(':'));
}

/** `ip:port`, for the log and the snapshot file. */
export function formatEndpoint({ address, port }: Endpoint): string {
  return formatHostPort({ host: formatIp(address), port });
}

/** Parses an IP address into 4 or 16 bytes. Returns undefined if it is invalid. */
export function parseIp(text: string): Uint8Array | undefined {
  if (isIPv4(text)) return Buffer.from(text.split('.').map(Number));
  const [unscoped = ''] = text.split('%');
  return isIPv6(unscoped) ? parseIpv6(unscoped) : undefined;
}

function isMapped(address: Uint8Array): boolean {
  const isZero = address.subarray(0, 10).every((byte) => byte === 0);
  return isZero && address[10] === 0xff && address[11] === 0xff;
}

function parseIpv6(text: string): Buffer {
  const [head = '', tail] = text.split('::');
  const before = parseGroups(head);
  const after = parseGroups(tail ?? '');
  return Buffer.concat([before, Buffer.alloc(16 - before.length - after.length), after]);
}

function parseGroups(text: string): Buffer {
  if (text === '') return Buffer.alloc(0);
  return Buffer.concat(
    text.split(':').map((group) => {
      if (isIPv4(group)) return Buffer.from(group.split('.').map(Number));
      const value = Number.parseInt(group, 16);
      return Buffer.of(value >> 8, value & 0xff);
    }),
  );
}

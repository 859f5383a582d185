import type { X509Certificate } from 'node:crypto';
import { isIP, isIPv6 } from 'node:net';
import { checkNodeName, isNodeName, isUserName, userNameRule } from '../shared/cluster/names.ts';
import { MokvError } from '../shared/errors.ts';
import { canonicalIpv6 } from '../shared/net/host-port.ts';
import { quoted } from '../shared/text/quoted.ts';

const peerUriPrefix = 'mokv://peer/';

/** Validates a user name, which becomes a client certificate's CN and part of its file name. */
export function validateUserName(name: string): string {
  if (isUserName(name)) return name;
  throw new MokvError('INVALID_ARGUMENT', `invalid user name ${quoted(name)}`, {
    hint: `use ${userNameRule}`,
  });
}

/** The URI that identifies a node in its certificate. */
export function peerUri(nodeId: string): string {
  checkNodeName(nodeId);
  return `${peerUriPrefix}${nodeId}`;
}

/** Extracts the node ID from a peer URI. Returns undefined for any other URI. */
export function nodeIdOfPeerUri(uri: string): string | undefined {
  if (!uri.startsWith(peerUriPrefix)) return undefined;
  const nodeId = uri.slice(peerUriPrefix.length);
  return isNodeName(nodeId) ? nodeId : undefined;
}

/**
 * Extracts the node ID from a certificate's single `mokv://peer/<node>` URI. Returns undefined for server, client and
 * Go mökv certificates. The caller must have verified the chain and key usage.
 */
export function nodeIdOfCertificate(certificate: X509Certificate): string | undefined {
  const names = parseSubjectAltNames(certificate.subjectAltName ?? '');
  const uris = names.filter(({ type }) => type === 'uri');
  const named = uris.flatMap(({ value }) => nodeIdOfPeerUri(value) ?? []);
  return named.length === 1 ? named[0] : undefined;
}

/** A subject alternative name (RFC 5280 §4.2.1.6), limited to the three types that mokv uses. */
export interface SubjectAltName {
  readonly type: 'dns' | 'ip' | 'uri';
  readonly value: string;
}

const hostNameBytesMax = 253;
const hostNamePattern =
  /^(\*\.)?[A-Za-z0-9_]([A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?(\.[A-Za-z0-9_]([A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?)*$/;
const uriPattern = /^[a-z][a-z0-9+.-]*:\/\/[\x21-\x7e]+$/;

export function isHostName(name: string): boolean {
  return name.length <= hostNameBytesMax && hostNamePattern.test(name);
}

/** Classifies a host as an IP address (IPv6 without brackets), a DNS name or a URI. */
export function toSubjectAltName(host: string): SubjectAltName {
  if (isIP(host) !== 0) return { type: 'ip', value: canonicalAddress(host) };
  if (uriPattern.test(host)) return { type: 'uri', value: host };
  if (isHostName(host)) return { type: 'dns', value: host };
  throw new MokvError(
    'INVALID_ARGUMENT',
    `invalid host ${quoted(host)}: expected a DNS name or an IP address`,
    {
      hint: 'use a DNS name such as node1.example.com or an address such as 10.0.0.1 or ::1, without a port',
    },
  );
}

const typeOfLabel: Readonly<Record<string, SubjectAltName['type']>> = {
  DNS: 'dns',
  'IP Address': 'ip',
  URI: 'uri',
};

/**
 * Parses node:crypto's `subjectAltName`, e.g. `DNS:localhost, IP Address:0:0:0:0:0:0:0:1`, in which values with special
 * characters are JSON-quoted. Skips unsupported name types.
 */
export function parseSubjectAltNames(text: string): SubjectAltName[] {
  const entries = text.matchAll(/(?:^|, )([A-Za-z ]+):("(?:[^"\\]|\\.)*"|[^,]*)/g);
  return [...entries].flatMap(([, label = '', raw = '']): SubjectAltName[] => {
    const type = typeOfLabel[label];
    if (type === undefined) return [];
    const value = raw.startsWith('"') ? String(JSON.parse(raw)) : raw;
    return [{ type, value: type === 'ip' ? canonicalAddress(value) : value }];
  });
}

function canonicalAddress(address: string): string {
  return isIPv6(address) ? canonicalIpv6(address) : address;
}

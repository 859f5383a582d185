import type { X509Certificate } from 'node:crypto';
import { isIP, isIPv6 } from 'node:net';
import { checkNodeName, isNodeName, isUserName, userNameRule } from '../shared/cluster/names.ts';
import { MokvError } from '../shared/errors.ts';
import { canonicalIpv6 } from '../shared/net/host-port.ts';
import { quoted } from '../shared/text/quoted.ts';

const peerUriPrefix = 'mokv://peer/';

/** Checks a user name, which becomes the CN of a client certificate and a part of its file name. */
export function checkedUserName(name: string): string {
  if (isUserName(name)) return name;
  throw new MokvError('INVALID_ARGUMENT', `user name ${quoted(name)} is not allowed`, {
    hint: `use ${userNameRule}`,
  });
}

/** The URI that identifies a node in its certificate. */
export function peerUri(nodeId: string): string {
  checkNodeName(nodeId);
  return `${peerUriPrefix}${nodeId}`;
}

/** The node that a peer URI names, or undefined for any other URI. */
export function nodeIdOfPeerUri(uri: string): string | undefined {
  if (!uri.startsWith(peerUriPrefix)) return undefined;
  const nodeId = uri.slice(peerUriPrefix.length);
  return isNodeName(nodeId) ? nodeId : undefined;
}

/**
 * The node that a certificate identifies by its one URI `mokv://peer/<node>`; undefined for the certificate of a
 * server, a client or a mökv node. Callers must have checked the chain and the purpose of the certificate.
 */
export function nodeIdOfCertificate(certificate: X509Certificate): string | undefined {
  const names = parseSubjectAltNames(certificate.subjectAltName ?? '');
  const uris = names.filter(({ type }) => type === 'uri');
  const named = uris.flatMap(({ value }) => nodeIdOfPeerUri(value) ?? []);
  return named.length === 1 ? named[0] : undefined;
}

/** An alternative name in a certificate (RFC 5280 §4.2.1.6), of the three kinds that mokv uses. */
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

/** A host as people write it: an IP address (IPv6 without brackets), a DNS name or a URI. */
export function subjectAltNameOf(host: string): SubjectAltName {
  if (isIP(host) !== 0) return { type: 'ip', value: canonicalAddress(host) };
  if (uriPattern.test(host)) return { type: 'uri', value: host };
  if (isHostName(host)) return { type: 'dns', value: host };
  throw new MokvError('INVALID_ARGUMENT', `host ${quoted(host)} is neither a name nor an address`, {
    hint: 'give a DNS name such as node1.example.com or an address such as 10.0.0.1 or ::1, without a port',
  });
}

const typeOfLabel: Readonly<Record<string, SubjectAltName['type']>> = {
  DNS: 'dns',
  'IP Address': 'ip',
  URI: 'uri',
};

/**
 * Parses `subjectAltName` of node:crypto, e.g. `DNS:localhost, IP Address:0:0:0:0:0:0:0:1`. Values with special
 * characters are in JSON quotes there. Other kinds of names are skipped.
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

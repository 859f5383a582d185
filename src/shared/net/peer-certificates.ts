import { X509Certificate } from 'node:crypto';
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';

// Before Node 24.24 and 26.9, `getPeerX509Certificate` never frees the CA certificates that the peer sent, about 5 kB
// each. Node 24.21 and 26.8 started to call it for every accepted connection.
const leakingReleases = [
  { major: 24, firstMinor: 21, fixedMinor: 24 },
  { major: 26, firstMinor: 8, fixedMinor: 9 },
] as const;

/** If this Node.js version leaks memory for every TLS client, whatever mokv does, returns the first version with a fix. */
export function versionWithoutTlsLeak(nodeVersion: string): string | undefined {
  const [major, minor] = parseVersion(nodeVersion);
  const leaking = leakingReleases.find(
    (one) => one.major === major && minor >= one.firstMinor && minor < one.fixedMinor,
  );
  return leaking && `${leaking.major}.${leaking.fixedMinor}`;
}

/** Whether `sentCertificates` leaks memory that Node would not leak anyway. */
export function isLeakAvoidable(nodeVersion: string): boolean {
  const [major, minor] = parseVersion(nodeVersion);
  const release = leakingReleases.find((one) => one.major === major);
  return release === undefined ? major < 26 : minor < release.firstMinor;
}

function parseVersion(nodeVersion: string): [major: number, minor: number] {
  const [major = 0, minor = 0] = nodeVersion.slice(1).split('.').map(Number);
  return [major, minor];
}

/** Returns the peer's own certificate, or undefined if it sent none. Never leaks. */
export function peerCertificateOf(socket: TLSSocket): X509Certificate | undefined {
  const raw: Buffer | undefined = socket.getPeerCertificate()?.raw;
  return raw && new X509Certificate(raw);
}

/**
 * Returns every certificate that the peer sent, starting with its own. Where this call leaks, it also empties the
 * socket's list, so only the first call has the CAs.
 */
export function sentCertificates(socket: TLSSocket): X509Certificate[] {
  const sent = [];
  for (let one = socket.getPeerX509Certificate(); one; one = one.issuerCertificate) sent.push(one);
  return sent;
}

/**
 * Returns the peer's certificate, followed by the issuers that Node finds by name. Never leaks, but is slower than
 * `sentCertificates`, and can miss a CA that was sent out of order or after an older copy.
 */
export function linkedCertificates(socket: TLSSocket): DetailedPeerCertificate[] {
  const linked: DetailedPeerCertificate[] = [];
  let one: DetailedPeerCertificate | undefined = socket.getPeerCertificate(true);
  // A root is its own issuer, and a missing certificate is an empty object.
  for (; one?.raw && !linked.includes(one); one = one.issuerCertificate) linked.push(one);
  return linked;
}

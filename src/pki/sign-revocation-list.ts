import { KeyObject, sign } from 'node:crypto';
import { formatPem } from '../shared/formats/pem.ts';
import { derTags } from './der.ts';
import type { Revocation } from './revocation-list.ts';
import type { Signer } from './sign-certificate.ts';

export interface RevocationListContent {
  /** The CRL number, which increases with each new CRL. */
  readonly number: bigint;
  readonly thisUpdate: Date;
  readonly nextUpdate: Date;
  readonly revoked: readonly Revocation[];
}

/** Returns a CRL (RFC 5280 §5) in PEM, signed with SHA-256. */
export function signRevocationList(
  { name, keyId, key }: Signer,
  { number, thisUpdate, nextUpdate, revoked }: RevocationListContent,
): string {
  const signer = KeyObject.from(key);
  const algorithm = signer.asymmetricKeyType === 'rsa' ? algorithms.rsa : algorithms.ecdsa;
  const entries = revoked.map(({ der }) => der);
  const signed = sequence(
    integer(1n), // version 2, which has extensions
    algorithm,
    Buffer.from(name.toArrayBuffer()),
    ...[thisUpdate, nextUpdate].map(time),
    ...(entries.length === 0 ? [] : [sequence(...entries)]),
    encodeDer(
      derTags.numbered0,
      sequence(
        extension(identifiers.authorityKey, sequence(encodeDer(0x80, Buffer.from(keyId, 'hex')))),
        extension(identifiers.number, integer(number)),
      ),
    ),
  );
  const unusedBits = Buffer.of(0);
  const signature = encodeDer(derTags.bitString, unusedBits, sign('sha256', signed, signer));
  return revocationListPem(sequence(signed, algorithm, signature));
}

export function revocationListPem(der: Buffer): string {
  return formatPem('X509 CRL', der);
}

export function revocation(serial: string, revokedAt: Date): Revocation {
  return { revokedAt, der: sequence(integer(BigInt(`0x${serial}`)), time(revokedAt)) };
}

/** The algorithm identifiers sha256WithRSAEncryption and ecdsa-with-SHA256 in DER. */
const algorithms = {
  rsa: Buffer.from('300d06092a864886f70d01010b0500', 'hex'),
  ecdsa: Buffer.from('300a06082a8648ce3d040302', 'hex'),
} as const;

/** The object identifiers 2.5.29.35 and 2.5.29.20 in DER. */
const identifiers = {
  authorityKey: Buffer.from('0603551d23', 'hex'),
  number: Buffer.from('0603551d14', 'hex'),
} as const;

function extension(identifier: Buffer, value: Buffer): Buffer {
  return sequence(identifier, encodeDer(derTags.octetString, value));
}

function sequence(...parts: readonly Buffer[]): Buffer {
  return encodeDer(derTags.sequence, ...parts);
}

function integer(value: bigint): Buffer {
  const digits = value.toString(16);
  // Prepend a zero byte if the high bit is set, or DER would read the number as negative.
  const padded = digits.length % 2 === 1 ? `0${digits}` : digits;
  return encodeDer(
    derTags.integer,
    Buffer.from(/^[89a-f]/.test(padded) ? `00${padded}` : padded, 'hex'),
  );
}

function time(at: Date): Buffer {
  const digits = `${at.toISOString().replace(/\.\d+Z|[-:T]/g, '')}Z`;
  // Years up to 2049 are written with two digits (RFC 5280 §5.1.2.4).
  return at.getUTCFullYear() < 2050
    ? encodeDer(derTags.utcTime, Buffer.from(digits.slice(2)))
    : encodeDer(derTags.generalizedTime, Buffer.from(digits));
}

function encodeDer(tag: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  if (content.length < 0x80) return Buffer.concat([Buffer.of(tag, content.length), content]);
  const length = Buffer.alloc(4);
  length.writeUInt32BE(content.length);
  const digits = length.subarray(length.findIndex((byte) => byte !== 0));
  return Buffer.concat([Buffer.of(tag, 0x80 + digits.length), digits, content]);
}

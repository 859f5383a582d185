import { constants, type KeyObject, verify, type X509Certificate } from 'node:crypto';
import { MokvError, messageOf } from '../shared/errors.ts';
import { readSmallFile } from '../shared/files/small-file.ts';
import { decodePemBlock, isDer, type PemBlock, parsePem } from '../shared/formats/pem.ts';
import { normalizeSerial } from '../shared/formats/serial-number.ts';
import { contentOf, type DerValue, decodeOid, decodeTime, derTags, derValues } from './der.ts';

/** Name of the CRL file in a certificate directory. */
export const crlName = 'crl.pem';

const limits = {
  /** Maximum CRL file size. For comparison, a CRL with 100,000 entries is 6 MiB. */
  bytesMax: 16 * 1024 * 1024,
} as const;

/**
 * Reads a CRL file and verifies each CRL against `authorities`. Accepts one DER CRL, or any number in PEM with
 * surrounding text, as written by `openssl crl -text`. Rejects with CONFIG or FILE_PERMISSION and the file's path.
 */
export async function readRevocationFile(
  path: string,
  authorities: readonly X509Certificate[],
): Promise<readonly RevocationList[]> {
  const { bytes } = await readSmallFile(path, { bytesMax: limits.bytesMax, isRegular: true });
  const lists = revocationListsIn(bytes, path);
  if (lists.length === 0) {
    throw new MokvError('CONFIG', `${path} contains no CRL`, {
      hint: 'a PEM CRL starts with -----BEGIN X509 CRL-----',
    });
  }
  return lists.map((der, at) => {
    try {
      return readRevocationList(der, authorities);
    } catch (error) {
      const place = lists.length === 1 ? path : `${path}, CRL ${at + 1}`;
      throw crlFileError(place, error);
    }
  });
}

function crlFileError(place: string, cause: unknown): MokvError {
  return new MokvError('CONFIG', `${place}: ${messageOf(cause)}`, { cause });
}

/** Extracts the DER-encoded CRLs from a PEM or DER file. */
function revocationListsIn(content: Buffer, name: string): readonly Buffer[] {
  if (isDer(content)) return [content];
  return parsePem({ name, content }).filter(isRevocationList).map(decodePemBlock);
}

export function isRevocationList({ label }: PemBlock): boolean {
  return label === 'X509 CRL' || label === 'CRL';
}

/** A certificate revocation list (RFC 5280 §5) with a verified signature. */
export interface RevocationList {
  readonly authority: X509Certificate;
  /** The complete encoded CRL. */
  readonly der: Buffer;
  readonly thisUpdate: Date;
  /** When the CA will publish the next list. */
  readonly nextUpdate: Date | undefined;
  /** The CRL number, which increases with each new CRL. */
  readonly number: bigint | undefined;
  /** Revocations by certificate serial number in uppercase hex. */
  readonly revoked: ReadonlyMap<string, Revocation>;
}

export interface Revocation {
  readonly revokedAt: Date;
  /** The complete DER-encoded entry. */
  readonly der: Buffer;
}

/**
 * Parses one DER-encoded CRL. Does not use @peculiar/x509, which fails on a CRL with 10,000 entries and takes a third
 * of a second to parse 1,000. Blocking the event loop that long could make a leader lose leadership.
 * @throws CONFIG. The caller prefixes the message with the file name.
 */
function readRevocationList(der: Buffer, authorities: readonly X509Certificate[]): RevocationList {
  const [list, ...more] = derValues(der);
  if (more.length > 0) throw invalidCrlError('trailing data after the CRL');
  const [signed, algorithm, signature] = derValues(contentOf(list, derTags.sequence));
  const fields = derValues(contentOf(signed, derTags.sequence));
  // Reject a certificate passed as a CRL. It has the same outer structure, but its first field has the tag [0].
  if (signed === undefined || fields[0]?.tag === derTags.numbered0) {
    throw invalidCrlError('not a CRL');
  }
  // The signature algorithm follows the optional version and must match its copy outside the signed part.
  if (!fields.slice(0, 2).some(({ whole }) => algorithm?.whole.equals(whole))) {
    throw invalidCrlError('malformed CRL');
  }
  const isSignedBy = signatureCheck(signed.whole, algorithm, signature);
  const authority = authorities.find(({ publicKey }) => isSignedBy(publicKey));
  if (authority === undefined) throw invalidCrlError('the CRL is not signed by a trusted CA');
  return { authority, der, ...parseContents(fields) };
}

/** Whether the CRL was issued by the certificate's CA and lists the certificate. */
export function isRevokedBy({ authority, revoked }: RevocationList, one: X509Certificate): boolean {
  // Serial numbers are only unique within a CA, so also check the issuer. Verify the signature instead of comparing
  // issuer names, because two CAs can have the same name.
  return revoked.has(normalizeSerial(one.serialNumber)) && one.verify(authority.publicKey);
}

function parseContents(fields: readonly DerValue[]): Omit<RevocationList, 'authority' | 'der'> {
  const hasVersion = fields[0]?.tag === derTags.integer;
  const [, , made, ...rest] = hasVersion ? fields.slice(1) : fields;
  if (made === undefined) throw invalidCrlError('the CRL has no issue date');
  const next = isTime(rest[0]) ? rest.shift() : undefined;
  const entries = rest[0]?.tag === derTags.sequence ? rest.shift() : undefined;
  const [extensions] = rest[0] === undefined ? [] : derValues(rest[0].content);
  return {
    thisUpdate: decodeTime(made),
    nextUpdate: next && decodeTime(next),
    number: parseCrlNumber(parseExtensions(extensions)),
    revoked: new Map(entries === undefined ? [] : derValues(entries.content).flatMap(parseEntry)),
  };
}

function isTime(value: DerValue | undefined): boolean {
  return value?.tag === derTags.utcTime || value?.tag === derTags.generalizedTime;
}

function parseEntry(entry: DerValue): [serial: string, Revocation][] {
  const [serial, time, extensions] = derValues(contentOf(entry, derTags.sequence));
  if (time === undefined) throw invalidCrlError('malformed CRL');
  for (const { id, isCritical, value } of parseExtensions(extensions)) {
    if (id === extensionIds.reason) {
      // Skip entries with the reason removeFromCRL: the certificate was on hold and is valid again.
      if (value.at(-1) === removeFromCrl) return [];
    } else if (id === extensionIds.certificateIssuer) {
      throw invalidCrlError('indirect CRLs are not supported');
    } else if (isCritical) throw unknownExtensionError(id);
  }
  const number = contentOf(serial, derTags.integer).toString('hex');
  return [[normalizeSerial(number), { revokedAt: decodeTime(time), der: entry.whole }]];
}

const extensionIds = {
  number: '2.5.29.20',
  reason: '2.5.29.21',
  delta: '2.5.29.27',
  /**
   * The issuingDistributionPoint extension, which limits the CRL's scope. It is safe to ignore, because every listed
   * certificate is revoked regardless of scope.
   */
  scope: '2.5.29.28',
  certificateIssuer: '2.5.29.29',
} as const;

const removeFromCrl = 8;

interface Extension {
  readonly id: string;
  readonly isCritical: boolean;
  readonly value: Buffer;
}

function parseExtensions(list: DerValue | undefined): Extension[] {
  if (list === undefined) return [];
  return derValues(contentOf(list, derTags.sequence)).map((extension) => {
    const parts = derValues(contentOf(extension, derTags.sequence));
    return {
      id: decodeOid(parts[0]),
      isCritical: parts[1]?.tag === derTags.boolean && parts[1].content[0] !== 0,
      value: contentOf(parts.at(-1), derTags.octetString),
    };
  });
}

function parseCrlNumber(extensions: readonly Extension[]): bigint | undefined {
  let number: bigint | undefined;
  for (const { id, isCritical, value } of extensions) {
    if (id === extensionIds.number) {
      const digits = contentOf(derValues(value)[0], derTags.integer).toString('hex');
      number = BigInt(`0x${digits}`);
    } else if (id === extensionIds.delta) {
      throw invalidCrlError('delta CRLs are not supported: use the full CRL');
    } else if (isCritical && id !== extensionIds.scope) throw unknownExtensionError(id);
  }
  return number;
}

/** Hash by signature algorithm OID. Null for Ed25519 and Ed448, which have a built-in hash. */
const hashOfSignature: Readonly<Record<string, string | null>> = {
  '1.2.840.113549.1.1.5': 'sha1',
  '1.2.840.113549.1.1.11': 'sha256',
  '1.2.840.113549.1.1.12': 'sha384',
  '1.2.840.113549.1.1.13': 'sha512',
  '1.2.840.10045.4.3.2': 'sha256',
  '1.2.840.10045.4.3.3': 'sha384',
  '1.2.840.10045.4.3.4': 'sha512',
  '1.3.101.112': null,
  '1.3.101.113': null,
};

/** RSA-PSS specifies its hash in the algorithm parameters (RFC 4055 §3.1). */
const rsaPss = '1.2.840.113549.1.1.10';

const hashes: Readonly<Record<string, string>> = {
  '2.16.840.1.101.3.4.2.1': 'sha256',
  '2.16.840.1.101.3.4.2.2': 'sha384',
  '2.16.840.1.101.3.4.2.3': 'sha512',
};

interface SignatureScheme {
  readonly hash: string | null;
  readonly padding?: number;
  readonly saltLength?: number;
}

function parseScheme(algorithm: DerValue | undefined): SignatureScheme {
  const [name, parameters] = derValues(contentOf(algorithm, derTags.sequence));
  const id = decodeOid(name);
  if (id !== rsaPss) return { hash: lookUpAlgorithm(hashOfSignature, id) };
  const fields = derValues(contentOf(parameters, derTags.sequence));
  const [hash, salt] = [derTags.numbered0, derTags.numbered2].map(
    (tag) => fields.filter((one) => one.tag === tag).flatMap((one) => derValues(one.content))[0],
  );
  const hashId = hash && decodeOid(derValues(contentOf(hash, derTags.sequence))[0]);
  return {
    // The defaults are SHA-1 and a 20-byte salt.
    hash: hashId === undefined ? 'sha1' : lookUpAlgorithm(hashes, hashId),
    saltLength: salt ? Number.parseInt(contentOf(salt, derTags.integer).toString('hex'), 16) : 20,
    padding: constants.RSA_PKCS1_PSS_PADDING,
  };
}

function lookUpAlgorithm<Value>(byId: Readonly<Record<string, Value>>, id: string): Value {
  const value = byId[id];
  if (value === undefined) throw invalidCrlError(`unsupported signature algorithm (${id})`);
  return value;
}

function signatureCheck(
  signed: Buffer,
  algorithm: DerValue | undefined,
  signature: DerValue | undefined,
): (key: KeyObject) => boolean {
  const { hash, ...options } = parseScheme(algorithm);
  // In a DER BIT STRING, the first byte is the number of unused trailing bits.
  const [unused, ...bits] = contentOf(signature, derTags.bitString);
  if (unused !== 0) throw invalidCrlError('malformed CRL');
  return (key) => {
    try {
      return verify(hash, signed, { key, ...options }, Buffer.from(bits));
    } catch {
      return false; // key type mismatch
    }
  };
}

function unknownExtensionError(id: string): MokvError {
  return invalidCrlError(`unsupported critical extension (${id})`);
}

function invalidCrlError(reason: string): MokvError {
  return new MokvError('CONFIG', reason);
}

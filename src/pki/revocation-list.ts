import { constants, type KeyObject, verify, type X509Certificate } from 'node:crypto';
import { MokvError, messageOf } from '../shared/errors.ts';
import { readSmallFile } from '../shared/files/small-file.ts';
import { derOf, isDer, type PemBlock, parsePem } from '../shared/formats/pem.ts';
import { contentOf, type DerValue, derTags, derValues, objectIdentifierOf, timeOf } from './der.ts';

const limits = {
  /** A list of 100,000 certificates takes 6 MiB. */
  bytesMax: 16 * 1024 * 1024,
} as const;

/**
 * Reads the revocation lists of a file, each signed by one of the CAs. The file contains one list in DER, or any
 * number in PEM with other text around them, as `openssl crl -text` writes it. Rejects with CONFIG or FILE_PERMISSION
 * naming the file.
 */
export async function readRevocationFile(
  path: string,
  authorities: readonly X509Certificate[],
): Promise<readonly RevocationList[]> {
  const { bytes } = await readSmallFile(path, { bytesMax: limits.bytesMax, isRegular: true });
  const lists = revocationListsIn(bytes, path);
  if (lists.length === 0) {
    throw new MokvError('CONFIG', `${path} holds no revocation list`, {
      hint: 'it has lines of the form -----BEGIN X509 CRL-----',
    });
  }
  return lists.map((der, at) => {
    try {
      return readRevocationList(der, authorities);
    } catch (error) {
      const place = lists.length === 1 ? path : `${path}, list ${at + 1}`;
      throw unusableFile(place, error);
    }
  });
}

function unusableFile(place: string, cause: unknown): MokvError {
  return new MokvError('CONFIG', `${place}: ${messageOf(cause)}`, { cause });
}

/** Returns each list in DER. */
function revocationListsIn(content: Buffer, name: string): readonly Buffer[] {
  if (isDer(content)) return [content];
  return parsePem({ name, content }).filter(isRevocationList).map(derOf);
}

export function isRevocationList({ label }: PemBlock): boolean {
  return label === 'X509 CRL' || label === 'CRL';
}

/** The certificates that a CA has revoked (a CRL of RFC 5280 §5). The signature of the list has been checked. */
export interface RevocationList {
  readonly authority: X509Certificate;
  /** The whole list. */
  readonly der: Buffer;
  readonly madeAt: Date;
  /** When the CA will publish the next list. */
  readonly nextAt: Date | undefined;
  /** The number of the list, which increases with every new list. */
  readonly number: bigint | undefined;
  /** Revocations by the serial number of the certificate, in upper-case hex. */
  readonly revoked: ReadonlyMap<string, Revocation>;
}

export interface Revocation {
  readonly revokedAt: Date;
  /** The whole entry of the list in DER. */
  readonly der: Buffer;
}

/**
 * Reads one list in DER. @peculiar/x509 takes a third of a second for 1,000 entries and refuses 10,000, and a leader
 * that blocks for so long loses its leadership. @throws CONFIG with a message about "it", which follows the name of
 * the file.
 */
function readRevocationList(der: Buffer, authorities: readonly X509Certificate[]): RevocationList {
  const [list, ...more] = derValues(der);
  if (more.length > 0) throw unusable('something follows it');
  const [signed, algorithm, signature] = derValues(contentOf(list, derTags.sequence));
  const fields = derValues(contentOf(signed, derTags.sequence));
  // A certificate has the same outer structure, but starts with the tag [0].
  if (signed === undefined || fields[0]?.tag === derTags.numbered0) {
    throw unusable('it is no revocation list');
  }
  // The signature algorithm stands after the optional version, and is repeated outside of the signed part.
  if (!fields.slice(0, 2).some(({ whole }) => algorithm?.whole.equals(whole))) {
    throw unusable('it is damaged');
  }
  const isSignedBy = signatureCheck(signed.whole, algorithm, signature);
  const authority = authorities.find(({ publicKey }) => isSignedBy(publicKey));
  if (authority === undefined) throw unusable('it is signed by none of the CAs that are trusted');
  return { authority, der, ...contentsOf(fields) };
}

/** Whether the list comes from the CA of this certificate and contains the certificate. */
export function isRevokedBy({ authority, revoked }: RevocationList, one: X509Certificate): boolean {
  // Serial numbers are only unique within a CA. The CA is recognized by its key, because two CAs can have the same
  // name.
  return revoked.has(normalSerial(one.serialNumber)) && one.verify(authority.publicKey);
}

/** Writes a serial number like Node.js and OpenSSL: in whole bytes and upper case, without leading zero bytes. */
export function normalSerial(hex: string): string {
  const bytes = hex.length % 2 === 0 ? hex : `0${hex}`;
  return bytes.toUpperCase().replace(/^(00)+(?=.)/, '');
}

function contentsOf(fields: readonly DerValue[]): Omit<RevocationList, 'authority' | 'der'> {
  const hasVersion = fields[0]?.tag === derTags.integer;
  const [, , made, ...rest] = hasVersion ? fields.slice(1) : fields;
  if (made === undefined) throw unusable('it does not say when it was made');
  const next = isTime(rest[0]) ? rest.shift() : undefined;
  const entries = rest[0]?.tag === derTags.sequence ? rest.shift() : undefined;
  const [extensions] = rest[0] === undefined ? [] : derValues(rest[0].content);
  return {
    madeAt: timeOf(made),
    nextAt: next && timeOf(next),
    number: numberIn(extensionsOf(extensions)),
    revoked: new Map(entries === undefined ? [] : derValues(entries.content).flatMap(entryOf)),
  };
}

function isTime(value: DerValue | undefined): boolean {
  return value?.tag === derTags.utcTime || value?.tag === derTags.generalizedTime;
}

function entryOf(entry: DerValue): [serial: string, Revocation][] {
  const [serial, time, extensions] = derValues(contentOf(entry, derTags.sequence));
  if (time === undefined) throw unusable('it is damaged');
  for (const { id, isCritical, value } of extensionsOf(extensions)) {
    if (id === extensionIds.reason) {
      // The certificate was on hold, and is valid again.
      if (value.at(-1) === removeFromCrl) return [];
    } else if (id === extensionIds.certificateIssuer) {
      throw unusable('it speaks for other CAs, too (an indirect CRL)');
    } else if (isCritical) throw unknownExtension(id);
  }
  const number = contentOf(serial, derTags.integer).toString('hex');
  return [[normalSerial(number), { revokedAt: timeOf(time), der: entry.whole }]];
}

const extensionIds = {
  number: '2.5.29.20',
  reason: '2.5.29.21',
  delta: '2.5.29.27',
  /** Limits the certificates that the list covers. It can be ignored, because every listed certificate is revoked. */
  scope: '2.5.29.28',
  certificateIssuer: '2.5.29.29',
} as const;

const removeFromCrl = 8;

interface Extension {
  readonly id: string;
  readonly isCritical: boolean;
  readonly value: Buffer;
}

function extensionsOf(list: DerValue | undefined): Extension[] {
  if (list === undefined) return [];
  return derValues(contentOf(list, derTags.sequence)).map((extension) => {
    const parts = derValues(contentOf(extension, derTags.sequence));
    return {
      id: objectIdentifierOf(parts[0]),
      isCritical: parts[1]?.tag === derTags.boolean && parts[1].content[0] !== 0,
      value: contentOf(parts.at(-1), derTags.octetString),
    };
  });
}

function numberIn(extensions: readonly Extension[]): bigint | undefined {
  let number: bigint | undefined;
  for (const { id, isCritical, value } of extensions) {
    if (id === extensionIds.number) {
      const digits = contentOf(derValues(value)[0], derTags.integer).toString('hex');
      number = BigInt(`0x${digits}`);
    } else if (id === extensionIds.delta) {
      throw unusable(
        'it has only what changed since another list (a delta CRL): give the whole one',
      );
    } else if (isCritical && id !== extensionIds.scope) throw unknownExtension(id);
  }
  return number;
}

/** The hash of each signature algorithm by its identifier; null for Ed25519 and Ed448, which define their own. */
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

/** RSA-PSS names its hash in parameters (RFC 4055 §3.1). */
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

function schemeOf(algorithm: DerValue | undefined): SignatureScheme {
  const [name, parameters] = derValues(contentOf(algorithm, derTags.sequence));
  const id = objectIdentifierOf(name);
  if (id !== rsaPss) return { hash: known(hashOfSignature, id) };
  const fields = derValues(contentOf(parameters, derTags.sequence));
  const [hash, salt] = [derTags.numbered0, derTags.numbered2].map(
    (tag) => fields.filter((one) => one.tag === tag).flatMap((one) => derValues(one.content))[0],
  );
  const hashId = hash && objectIdentifierOf(derValues(contentOf(hash, derTags.sequence))[0]);
  return {
    // Without these fields, they are SHA-1 and its length.
    hash: hashId === undefined ? 'sha1' : known(hashes, hashId),
    saltLength: salt ? Number.parseInt(contentOf(salt, derTags.integer).toString('hex'), 16) : 20,
    padding: constants.RSA_PKCS1_PSS_PADDING,
  };
}

function known<Value>(byId: Readonly<Record<string, Value>>, id: string): Value {
  const value = byId[id];
  if (value === undefined) throw unusable(`its signature is of a kind that is not known (${id})`);
  return value;
}

function signatureCheck(
  signed: Buffer,
  algorithm: DerValue | undefined,
  signature: DerValue | undefined,
): (key: KeyObject) => boolean {
  const { hash, ...options } = schemeOf(algorithm);
  // The first byte is the number of unused bits in the last byte.
  const [unused, ...bits] = contentOf(signature, derTags.bitString);
  if (unused !== 0) throw unusable('it is damaged');
  return (key) => {
    try {
      return verify(hash, signed, { key, ...options }, Buffer.from(bits));
    } catch {
      return false; // the key is of another kind
    }
  };
}

function unknownExtension(id: string): MokvError {
  return unusable(`it has an extension that must be understood and is not known (${id})`);
}

function unusable(reason: string): MokvError {
  return new MokvError('CONFIG', reason);
}

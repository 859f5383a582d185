import { generateKeyPairSync, randomBytes, sign, X509Certificate } from 'node:crypto';
import { contentOf, derTags, derValues } from '../../../src/pki/der.ts';
import { newSerial } from '../../../src/shared/formats/serial-number.ts';

/** Positions in a TBSCertificate (RFC 5280 §4.1). */
const field = { serial: 1, validity: 4, publicKey: 6 } as const;

/**
 * Signs a copy of a leaf certificate, with a new key, a new serial number and the given validity in Unix milliseconds.
 * This is much faster than the X.509 library. The copy keeps the subject key identifier, which TLS ignores in a leaf.
 */
export function reissueCertificate(
  certificatePem: string,
  caKeyPem: string,
  validity: readonly [startMs: number, endMs: number],
): { cert: string; key: string } {
  const { publicKey, privateKey } = generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    publicKeyEncoding: { type: 'spki', format: 'der' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  const [certificate] = derValues(new X509Certificate(certificatePem).raw);
  const [body, algorithm] = derValues(contentOf(certificate, derTags.sequence));
  const serial = Buffer.from(newSerial(randomBytes, Date.now()), 'hex');
  const fields = derValues(contentOf(body, derTags.sequence))
    .map(({ whole }) => whole)
    .with(field.publicKey, publicKey)
    .with(field.serial, encode(derTags.integer, serial))
    .with(field.validity, encode(derTags.sequence, ...validity.map(encodeTime)));
  const signed = encode(derTags.sequence, ...fields);
  const der = encode(
    derTags.sequence,
    signed,
    encode(derTags.sequence, contentOf(algorithm, derTags.sequence)),
    encode(derTags.bitString, Buffer.of(0), sign('sha256', signed, caKeyPem)),
  );
  return { cert: new X509Certificate(der).toString(), key: privateKey };
}

function encodeTime(timeMs: number): Buffer {
  const digits = new Date(timeMs).toISOString().replaceAll(/[-:T]|\.\d+/g, '');
  return digits < '2050'
    ? encode(derTags.utcTime, Buffer.from(digits.slice(2)))
    : encode(derTags.generalizedTime, Buffer.from(digits));
}

/** Encodes a DER value of less than 64 KiB. */
function encode(tag: number, ...parts: Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const lengthBytes = length < 0x100 ? [length] : [length >> 8, length & 0xff];
  const longForm = length < 0x80 ? [] : [0x80 + lengthBytes.length];
  return Buffer.concat([Buffer.of(tag, ...longForm, ...lengthBytes), content]);
}

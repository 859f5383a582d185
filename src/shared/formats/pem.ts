import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';
import { MokvError, messageOf } from '../errors.ts';
import { shellWord } from '../text/shell-word.ts';
import { defaultAuthorities } from './default-authorities.ts';

/** PEM content and the name to use for it in errors. */
export interface PemSource {
  readonly name: string;
  readonly content: string | Buffer;
}

export interface PemBlock {
  /** The text after BEGIN, e.g. `CERTIFICATE`. */
  readonly label: string;
  /** The text between the BEGIN and END lines. */
  readonly body: string;
  /** 1-based line number of the BEGIN line. */
  readonly line: number;
}

/**
 * Parses PEM blocks, ignoring surrounding text (RFC 7468 §2) and lines that start with #.
 * @throws CONFIG for an incomplete block, since skipping it would silently drop a certificate.
 */
export function parsePem({ name, content }: PemSource): readonly PemBlock[] {
  const text = splitLines(content)
    .map((line) => (/^\s*#/.test(line) ? '' : line))
    .join('\n');
  // Split on the markers instead of on lines, because concatenating files without a trailing newline puts END and BEGIN
  // on the same line.
  const parts = text.split(/-----(BEGIN|END) ([A-Z0-9 ]+)-----/);
  const blocks: PemBlock[] = [];
  let line = 1;
  const syntaxError = (what: string) => new MokvError('CONFIG', `${name}:${line}: ${what}`);
  for (let at = 0; at + 1 < parts.length; at += 6) {
    const [before = '', begin, label = '', body = '', end, endLabel] = parts.slice(at, at + 6);
    const linesBefore = before.split('\n');
    line += linesBefore.length - 1;
    if (begin !== 'BEGIN') throw syntaxError(`the ${label} block has no BEGIN line`);
    if (end !== 'END' || endLabel !== label)
      throw syntaxError(`the ${label} block has no END line`);
    // Reject text before BEGIN on the same line, because it may be a marker such as `//` that was meant to
    // comment out the block.
    if (linesBefore.at(-1)?.replace(escapedLineEnds, '').trim()) {
      throw syntaxError(`unexpected text before BEGIN ${label}`);
    }
    blocks.push({ label, body, line });
    line += body.split('\n').length - 1;
  }
  return blocks;
}

const escapedLineEnds = /\\[rn]/g;

/**
 * Splits PEM content into lines. PEM contains only ASCII characters, so stripping NUL bytes is enough to decode UTF-16,
 * even in a file with mixed encodings.
 */
function splitLines(content: string | Buffer): string[] {
  const text = typeof content === 'string' ? content : content.toString('latin1');
  return text
    .replaceAll('\0', '')
    .split(/\r\n?|\n/)
    .map((line) => line.replace(/^(?:\uFEFF|\xEF\xBB\xBF|\xFF\xFE|\xFE\xFF)/, ''));
}

/** Decodes a block. Accepts spaces (from shell variables) or literal `\n` (from JSON) in place of line breaks. */
export function decodePemBlock({ body }: PemBlock): Buffer {
  return Buffer.from(body.replace(escapedLineEnds, ''), 'base64');
}

/** Formats a block as strict PEM, the only form that OpenSSL accepts. */
export function formatPem(label: string, der: Uint8Array): string {
  const lines = Buffer.from(der)
    .toString('base64')
    .replace(/.{1,64}/g, '$&\n');
  return `-----BEGIN ${label}-----\n${lines}-----END ${label}-----\n`;
}

/** Detects DER by its leading SEQUENCE with a long-form length, which cannot start a text file. */
export function isDer(content: string | Buffer): content is Buffer {
  return typeof content !== 'string' && content[0] === 0x30 && (content[1] ?? 0) > 0x80;
}

export interface PemCertificate {
  readonly certificate: X509Certificate;
  /** The PEM to pass to TLS. Preserves the trust settings of a TRUSTED CERTIFICATE. */
  readonly pem: string;
  readonly line: number;
}

type Certificates = readonly [PemCertificate, ...PemCertificate[]];

/** Parses the certificates in a PEM or DER file. @throws CONFIG if one is malformed or there are none. */
export function parseCertificates(source: PemSource): Certificates {
  const { name, content } = source;
  const blocks = parsePem(source);
  const [first, ...others] = blocks
    .filter(({ label }) => /^(?:TRUSTED |X509 )?CERTIFICATE$/.test(label))
    .map((block) => {
      const pem = formatPem(block.label, decodePemBlock(block));
      const malformed = `${name}:${block.line}: malformed certificate`;
      return {
        certificate: parseOrThrow(() => new X509Certificate(pem), malformed),
        pem,
        line: block.line,
      };
    });
  if (first !== undefined) return [first, ...others];
  if (!isDer(content)) throw missingBlockError('certificate', source, blocks);
  const certificate = parseOrThrow(
    () => new X509Certificate(content),
    ...notPem('certificate', name),
  );
  return [{ certificate, pem: certificate.toString(), line: 1 }];
}

/** Parses the first private key in a PEM file. @throws CONFIG if it is missing, malformed or encrypted. */
export function parsePrivateKey(source: PemSource): KeyObject {
  const { name, content } = source;
  const blocks = parsePem(source);
  const block = blocks.find(isPrivateKey);
  if (block === undefined && isDer(content)) {
    const [message, hint] = notPem('private key', name);
    throw new MokvError('CONFIG', message, { hint });
  }
  if (block === undefined || block.label === 'OPENSSH PRIVATE KEY') {
    throw missingBlockError('private key', source, blocks);
  }
  if (block.label === 'ENCRYPTED PRIVATE KEY' || /Proc-Type:.*ENCRYPTED/.test(block.body)) {
    throw new MokvError(
      'CONFIG',
      `${name} is encrypted; passphrase-protected keys are not supported`,
      {
        hint: `decrypt it with: openssl pkey -in ${shellWord(name)} -out new-key.pem`,
      },
    );
  }
  const malformed = `${name}:${block.line}: malformed private key`;
  return parseOrThrow(
    () => createPrivateKey(formatPem(block.label, decodePemBlock(block))),
    malformed,
  );
}

export function isPrivateKey({ label }: PemBlock): boolean {
  return label.endsWith('PRIVATE KEY');
}

export interface KeyPair {
  /** The certificate that matches the key, followed by the others in the file. */
  readonly chain: Certificates;
  readonly key: KeyObject;
}

/** Parses a certificate and its key, which may share a file. @throws CONFIG if they don't match. */
export function parseKeyPair(certificates: PemSource, privateKey: PemSource): KeyPair {
  const all = parseCertificates(certificates);
  const key = parsePrivateKey(privateKey);
  const own = all.find(({ certificate }) => certificate.checkPrivateKey(key));
  if (own !== undefined) return { chain: [own, ...all.filter((one) => one !== own)], key };
  throw new MokvError(
    'CONFIG',
    `key ${privateKey.name} does not match certificate ${certificates.name}`,
    {
      hint: 'use the private key that was generated with this certificate',
      metadata: { reason: 'key-mismatch' },
    },
  );
}

/** Builds the TLS `cert` and `key` options. See ca-bundle.ts for `ca`. */
export function tlsPemsOf({ chain, key }: KeyPair): Readonly<Record<'cert' | 'key', Buffer>> {
  return {
    cert: Buffer.from(chain.map(({ pem }) => pem).join('')),
    key: Buffer.from(key.export({ type: 'pkcs8', format: 'pem' })),
  };
}

/** @throws CONFIG if OpenSSL rejects the credentials, e.g. because the key is too short. */
export function buildSecureContext(options: SecureContextOptions, certFile: string): SecureContext {
  try {
    const ca = options.ca ?? defaultAuthorities();
    // NODE_OPTIONS can lower the default version.
    return createSecureContext({ minVersion: 'TLSv1.2', ...options, ca });
  } catch (error) {
    throw configError(`TLS cannot use ${certFile}: ${messageOf(error)}`, error);
  }
}

function parseOrThrow<Parsed>(parse: () => Parsed, message: string, hint?: string): Parsed {
  try {
    return parse();
  } catch (error) {
    throw configError(message, error, hint);
  }
}

function configError(message: string, cause: unknown, hint?: string): MokvError {
  return new MokvError('CONFIG', message, { hint, cause });
}

function notPem(what: string, name: string): [message: string, hint: string] {
  return [
    `${name} contains no PEM ${what}: the file is binary, possibly PKCS #12 or a DER key`,
    `convert it: openssl pkcs12 -noenc -in ${shellWord(name)}, or openssl pkey -inform der -in ${shellWord(name)}`,
  ];
}

/**
 * Creates the error for a file without the expected PEM block. Describes the kind of content found, but never quotes
 * it, since it may be a secret.
 */
function missingBlockError(
  what: 'certificate' | 'private key',
  { name, content }: PemSource,
  blocks: readonly PemBlock[],
): MokvError {
  const text = splitLines(content).join('').trim();
  const labels = [...new Set(blocks.map(({ label }) => label))].join(' and ');
  const missing = (why: string, hint = `expected a -----BEGIN ${what.toUpperCase()}----- line`) =>
    new MokvError('CONFIG', `${name} contains no ${what}${why}`, { hint });
  if (text === '') return missing(': the file is empty');
  if (text.startsWith(btoa('-----BEGIN').slice(0, 12))) {
    return missing(
      ': the PEM is base64-encoded, as in a Kubernetes Secret',
      'decode it: base64 -d',
    );
  }
  if (labels === 'PKCS7') return missing(', only PKCS7', 'convert it: openssl pkcs7 -print_certs');
  return missing(labels === '' ? '' : `, only ${labels}`);
}

import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';
import { MokvError, messageOf } from '../errors.ts';

/** The content of a PEM file, and what errors call it. */
export interface PemSource {
  readonly name: string;
  readonly content: string | Buffer;
}

export interface PemBlock {
  /** The text after BEGIN, e.g. `CERTIFICATE`. */
  readonly label: string;
  /** What stands between the BEGIN and END lines. */
  readonly body: string;
  /** The number of the BEGIN line, from 1. */
  readonly line: number;
}

/**
 * Finds the blocks of a PEM file. Other text may stand around them (RFC 7468 §2), and lines that begin with # do not
 * count. @throws CONFIG for half of a block: to skip it would drop a certificate without a word.
 */
export function parsePem({ name, content }: PemSource): readonly PemBlock[] {
  const text = linesOf(content)
    .map((line) => (/^\s*#/.test(line) ? '' : line))
    .join('\n');
  // Files that are joined without a line end have END and BEGIN on one line.
  const parts = text.split(/-----(BEGIN|END) ([A-Z0-9 ]+)-----/);
  const blocks: PemBlock[] = [];
  let line = 1;
  const wrong = (what: string) => new MokvError('CONFIG', `${name}:${line}: ${what}`);
  for (let at = 0; at + 1 < parts.length; at += 6) {
    const [before = '', begin, label = '', body = '', end, endLabel] = parts.slice(at, at + 6);
    const linesBefore = before.split('\n');
    line += linesBefore.length - 1;
    if (begin !== 'BEGIN') throw wrong(`the ${label} block has no beginning`);
    if (end !== 'END' || endLabel !== label) throw wrong(`the ${label} block has no end`);
    // Somebody may have meant to turn it off, with // for instance.
    if (linesBefore.at(-1)?.replace(escapedLineEnds, '').trim()) {
      throw wrong(`other text stands before BEGIN ${label} on its line`);
    }
    blocks.push({ label, body, line });
    line += body.split('\n').length - 1;
  }
  return blocks;
}

const escapedLineEnds = /\\[rn]/g;

/** PEM is ASCII. So without its zero bytes UTF-16 reads the same, also where it was appended to another encoding. */
function linesOf(content: string | Buffer): string[] {
  const text = typeof content === 'string' ? content : content.toString('latin1');
  return text
    .replaceAll('\0', '')
    .split(/\r\n?|\n/)
    .map((line) => line.replace(/^(?:\uFEFF|\xEF\xBB\xBF|\xFF\xFE|\xFE\xFF)/, ''));
}

/** The bytes of a block. Its line breaks may be spaces, as in a variable of a shell, or `\n`, as in JSON. */
export function derOf({ body }: PemBlock): Buffer {
  return Buffer.from(body.replace(escapedLineEnds, ''), 'base64');
}

/** A block in the strict form, which is the only one that OpenSSL reads. */
export function formatPem(label: string, der: Uint8Array): string {
  const lines = Buffer.from(der)
    .toString('base64')
    .replace(/.{1,64}/g, '$&\n');
  return `-----BEGIN ${label}-----\n${lines}-----END ${label}-----\n`;
}

/** Whether it begins as every DER file does, and no text: with a SEQUENCE of a length in the long form. */
export function isDer(content: string | Buffer): content is Buffer {
  return typeof content !== 'string' && content[0] === 0x30 && (content[1] ?? 0) > 0x80;
}

export interface PemCertificate {
  readonly certificate: X509Certificate;
  /** For TLS. It keeps what a TRUSTED CERTIFICATE says about its uses. */
  readonly pem: string;
  readonly line: number;
}

type Certificates = readonly [PemCertificate, ...PemCertificate[]];

/** The certificates of a PEM file, or the one of a DER file. @throws CONFIG if one is damaged, or there is none. */
export function certificatesIn(source: PemSource): Certificates {
  const { name, content } = source;
  const blocks = parsePem(source);
  const [first, ...others] = blocks
    .filter(({ label }) => /^(?:TRUSTED |X509 )?CERTIFICATE$/.test(label))
    .map((block) => {
      const pem = formatPem(block.label, derOf(block));
      const damaged = `${name}:${block.line}: the certificate is damaged`;
      return {
        certificate: parsed(() => new X509Certificate(pem), damaged),
        pem,
        line: block.line,
      };
    });
  if (first !== undefined) return [first, ...others];
  if (!isDer(content)) throw holdsNo('certificate', source, blocks);
  const certificate = parsed(() => new X509Certificate(content), ...notPem('certificate', name));
  return [{ certificate, pem: certificate.toString(), line: 1 }];
}

/** The first private key of a PEM file. @throws CONFIG if it is damaged or encrypted, or there is none. */
export function privateKeyIn(source: PemSource): KeyObject {
  const { name, content } = source;
  const blocks = parsePem(source);
  const block = blocks.find(isPrivateKey);
  if (block === undefined && isDer(content)) {
    const [message, hint] = notPem('private key', name);
    throw new MokvError('CONFIG', message, { hint });
  }
  if (block === undefined || block.label === 'OPENSSH PRIVATE KEY') {
    throw holdsNo('private key', source, blocks);
  }
  if (block.label === 'ENCRYPTED PRIVATE KEY' || /Proc-Type:.*ENCRYPTED/.test(block.body)) {
    throw new MokvError('CONFIG', `${name} is encrypted, and mokv asks for no passphrase`, {
      hint: `decrypt it with: openssl pkey -in ${name} -out new-key.pem`,
    });
  }
  const damaged = `${name}:${block.line}: the private key is damaged`;
  return parsed(() => createPrivateKey(formatPem(block.label, derOf(block))), damaged);
}

export function isPrivateKey({ label }: PemBlock): boolean {
  return label.endsWith('PRIVATE KEY');
}

export interface KeyPair {
  /** The certificate of the key, wherever it stands in its file, and then the others. */
  readonly chain: Certificates;
  readonly key: KeyObject;
}

/** Reads a certificate and its key, which may be in one file. @throws CONFIG if they do not belong together. */
export function keyPairIn(certificates: PemSource, privateKey: PemSource): KeyPair {
  const all = certificatesIn(certificates);
  const key = privateKeyIn(privateKey);
  const own = all.find(({ certificate }) => certificate.checkPrivateKey(key));
  if (own !== undefined) return { chain: [own, ...all.filter((one) => one !== own)], key };
  throw new MokvError('CONFIG', `${privateKey.name} is not the key of ${certificates.name}`, {
    hint: 'give the two files that were made together',
  });
}

/** The options `cert` and `key` of TLS. trusted-authorities.ts makes `ca`. */
export function tlsPemsOf({ chain, key }: KeyPair): Readonly<Record<'cert' | 'key', Buffer>> {
  return {
    cert: Buffer.from(chain.map(({ pem }) => pem).join('')),
    key: Buffer.from(key.export({ type: 'pkcs8', format: 'pem' })),
  };
}

/** @throws CONFIG if OpenSSL refuses what it is given, such as a key that is too short. */
export function secureContextOf(options: SecureContextOptions, certFile: string): SecureContext {
  try {
    return createSecureContext(options);
  } catch (error) {
    throw unusable(`TLS cannot use ${certFile}: ${messageOf(error)}`, error);
  }
}

function parsed<Parsed>(parse: () => Parsed, message: string, hint?: string): Parsed {
  try {
    return parse();
  } catch (error) {
    throw unusable(message, error, hint);
  }
}

function unusable(message: string, cause: unknown, hint?: string): MokvError {
  return new MokvError('CONFIG', message, { hint, cause });
}

function notPem(what: string, name: string): [message: string, hint: string] {
  return [
    `${name} holds no ${what} in PEM: it is binary, such as PKCS #12 or a key in DER`,
    `convert it: openssl pkcs12 -noenc -in ${name}, or openssl pkey -inform der -in ${name}`,
  ];
}

/** Says what the file holds instead, but quotes nothing of it: it may be a secret. */
function holdsNo(
  what: 'certificate' | 'private key',
  { name, content }: PemSource,
  blocks: readonly PemBlock[],
): MokvError {
  const text = linesOf(content).join('').trim();
  const labels = [...new Set(blocks.map(({ label }) => label))].join(' and ');
  const missing = (
    why: string,
    hint = `it must have a line -----BEGIN ${what.toUpperCase()}-----`,
  ) => new MokvError('CONFIG', `${name} holds no ${what}${why}`, { hint });
  if (text === '') return missing(': it is empty');
  if (text.startsWith(btoa('-----BEGIN').slice(0, 12))) {
    return missing(': it is PEM in Base64, as in a Secret of Kubernetes', 'decode it: base64 -d');
  }
  if (labels === 'PKCS7') return missing(', only PKCS7', 'convert it: openssl pkcs7 -print_certs');
  return missing(labels === '' ? '' : `, only ${labels}`);
}

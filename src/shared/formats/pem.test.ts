import { createPrivateKey, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { describe, expect, it } from 'vitest';
import { createAuthority, issueIdentity } from '../../pki/authority.ts';
import { builtInProfiles } from '../../pki/profiles.ts';
import { buildCaBundle } from '../net/ca-bundle.ts';
import { parseCertificates, parseKeyPair, parsePrivateKey, tlsPemsOf } from './pem.ts';

const now = new Date();
const ca = await createAuthority(builtInProfiles.ca, now);
const user = await issueIdentity(
  ca.authority,
  { type: 'client', user: 'alice' },
  { profile: builtInProfiles.client, now },
);
const chain = user.certificatePem + ca.certificatePem;
const key = createPrivateKey(user.keyPem);
const file = (content: string | Buffer) => ({ name: 'f', content });
const pemsIn = (content: string | Buffer) => parseCertificates(file(content)).map(({ pem }) => pem);
const utf16 = (text: string) => Buffer.from(text, 'utf16le');

describe('a certificate, its CA and its key', () => {
  it.each<[string, (pem: string) => string | Buffer]>([
    ['as mokv writes them', (pem) => pem],
    ['after byte-order marks', (pem) => Buffer.from(pem.replaceAll('-----BEGIN', '\uFEFF$&'))],
    ['in UTF-16LE', (pem) => utf16(`\uFEFF${pem}`)],
    ['in UTF-16BE', (pem) => utf16(`\uFEFF${pem}`).swap16()],
    ['with CRLF', (pem) => pem.replaceAll('\n', '\r\n')],
    ['with CR, after a comment', (pem) => `# mine\n${pem}`.replaceAll('\n', '\r')],
    ['between text', (pem) => Buffer.from(`Bag Attributes\n  name: café\n${pem}end`, 'latin1')],
    ['joined without line breaks', (pem) => pem.replaceAll('\n-----BEGIN', '-----BEGIN')],
    ['indented', (pem) => pem.replace(/^/gm, '    ')],
    ['on one line', (pem) => pem.replaceAll('\n', ' ')],
    ['with JSON-escaped line breaks', (pem) => pem.replaceAll('\n', '\\n')],
  ])('are read from one file %s', (_, written) => {
    const source = file(written(chain + user.keyPem));
    const trusted = buildCaBundle(parseCertificates(source).slice(1), Date.now());
    const pems = { ...tlsPemsOf(parseKeyPair(source, source)), ca: trusted };
    expect([pems.cert, pems.key, pems.ca].map(String)).toEqual([
      ...[chain, user.keyPem, ca.certificatePem],
    ]);
    createSecureContext(pems);
  });

  it('are found in any order', () => {
    const pair = parseKeyPair(file(ca.certificatePem + user.certificatePem), file(user.keyPem));
    expect(pair.chain.map(({ pem }) => pem).join('')).toBe(chain);
  });

  it('must belong together', () => {
    expect(() =>
      parseKeyPair(file(user.certificatePem), { name: 'k', content: ca.keyPem }),
    ).toThrow('key k does not match certificate f');
  });
});

describe('certificates', () => {
  it('are read in DER, and in UTF-16 after ASCII', () => {
    expect(pemsIn(new X509Certificate(ca.certificatePem).raw)).toEqual([ca.certificatePem]);
    const appended = Buffer.concat([Buffer.from(user.certificatePem), utf16(ca.certificatePem)]);
    expect(pemsIn(appended).join('')).toBe(chain);
  });

  it('are ignored in a comment', () => {
    const off = ca.certificatePem.replace(/^/gm, '# ');
    expect(pemsIn(`${off}\n${user.certificatePem}`)).toEqual([user.certificatePem]);
  });

  const block = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';

  it.each([
    ['f contains no certificate: the file is empty', '\n'],
    ['f contains no certificate', 'hello'],
    ['f contains no certificate, only PRIVATE KEY', user.keyPem],
    ['f contains no certificate, only PKCS7', block.replaceAll('CERTIFICATE', 'PKCS7')],
    [
      'f contains no certificate: the PEM is base64-encoded, as in a Kubernetes Secret',
      btoa(chain),
    ],
    ['f:2: malformed certificate', `\n${block}${chain}`],
    ['f:1: the CERTIFICATE block has no END line', chain.slice(0, 100)],
    ['f:1: the CERTIFICATE block has no END line', `-----BEGIN CERTIFICATE-----\n${chain}`],
    ['f:3: the CERTIFICATE block has no BEGIN line', block.slice(1) + chain],
    ['f:1: unexpected text before BEGIN CERTIFICATE', chain.replace(/^/gm, '// ')],
  ])('are rejected with: %s', (message, content) => {
    expect(() => pemsIn(content)).toThrow(expect.objectContaining({ code: 'CONFIG', message }));
  });
});

const encrypted = { format: 'pem', cipher: 'aes-128-cbc', passphrase: 'secret' } as const;

it.each([
  ['f is encrypted', key.export({ type: 'pkcs8', ...encrypted })],
  ['f is encrypted', key.export({ type: 'sec1', ...encrypted })],
  [
    'f contains no PEM private key: the file is binary',
    key.export({ type: 'pkcs8', format: 'der' }),
  ],
  ['f contains no private key, only CERTIFICATE', chain],
  ['f:1: malformed private key', user.keyPem.replace(/\n.{8}/, '\n')],
])('a key is rejected with: %s', (message, content) => {
  expect(() => parsePrivateKey(file(content))).toThrow(message);
});

import { X509Certificate } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { createAuthority, issueCertificate } from './authority.ts';
import {
  nodeIdOfCertificate,
  parseSubjectAltNames,
  toSubjectAltName,
} from './certificate-names.ts';
import { builtInProfiles } from './profiles.ts';

async function certificateWith(...uris: readonly string[]): Promise<X509Certificate> {
  const now = new Date();
  const { authority } = await createAuthority(builtInProfiles.ca, now);
  const names = uris.map((value) => ({ type: 'uri', value }) as const);
  const { certificatePem } = await issueCertificate(authority, {
    subject: [{ field: 'CN', value: 'x' }],
    role: { type: 'leaf', purposes: ['clientAuth'], names },
    validityMs: 60_000,
    now,
  });
  return new X509Certificate(certificatePem);
}

describe('nodeIdOfCertificate', () => {
  it('finds the one node that is named', async () => {
    const certificate = await certificateWith('https://example.com/', 'mokv://peer/Node_1');
    expect(nodeIdOfCertificate(certificate)).toBe('Node_1');
  });

  it.each([
    [[]],
    [['mokv://peer/']],
    [['mokv://peer/a/b']],
    [['mokv://peer/a%2e']],
    [['mokv://client/a']],
    [['mokv://peer/a', 'mokv://peer/b']],
  ])('finds no node name in %j', async (uris) => {
    expect(nodeIdOfCertificate(await certificateWith(...uris))).toBeUndefined();
  });
});

describe('toSubjectAltName', () => {
  it('tells names, addresses and URIs apart', () => {
    const hosts = ['node-1.example.com', '*.example.com', '10.0.0.1', '0:0::1', 'mokv://peer/N1'];
    expect(hosts.map(toSubjectAltName)).toEqual([
      { type: 'dns', value: 'node-1.example.com' },
      { type: 'dns', value: '*.example.com' },
      { type: 'ip', value: '10.0.0.1' },
      { type: 'ip', value: '::1' },
      { type: 'uri', value: 'mokv://peer/N1' },
    ]);
  });

  it.each(['', 'a b', 'host:8400', '[::1]', 'a,DNS:b', 'é.example', '.', 'x'.repeat(254), 'a\nb'])(
    'refuses %j',
    (host) => {
      expect(() => toSubjectAltName(host)).toThrow(
        expect.objectContaining({ code: 'INVALID_ARGUMENT' }),
      );
    },
  );
});

describe('parseSubjectAltNames', () => {
  it('does not parse a quoted value as several names', () => {
    const text =
      'DNS:"a, DNS:root.example", IP Address:0:0:0:0:0:0:0:1, email:a@b, URI:mokv://peer/n1';
    expect(parseSubjectAltNames(text)).toEqual([
      { type: 'dns', value: 'a, DNS:root.example' },
      { type: 'ip', value: '::1' },
      { type: 'uri', value: 'mokv://peer/n1' },
    ]);
  });

  it('returns no names for empty input', () => {
    expect(parseSubjectAltNames('')).toEqual([]);
  });
});

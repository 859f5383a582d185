import type { X509Certificate } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { OpensslAuthority } from '../../test/support/openssl-authority.ts';
import { readRevocationFile } from './revocation-list.ts';

let authority: OpensslAuthority;
let certificate: X509Certificate;
let list: string;

beforeAll(async () => {
  authority = await OpensslAuthority.create('rsa:2048');
  certificate = await authority.certificate();
  list = await authority.crl([{ serial: '01' }, { serial: 'C0FFEE', reason: 'keyCompromise' }]);
});

afterAll(() => authority.remove());

async function read(content: string | Buffer, authorities = [certificate]) {
  const path = join(authority.directory, 'read.pem');
  await writeFile(path, content);
  return readRevocationFile(path, authorities);
}

const derOf = (pem: string): Buffer => Buffer.from(pem.replace(/-----.*-----/g, ''), 'base64');

describe('readRevocationFile', () => {
  it.each<[form: string, written: (pem: string) => string | Buffer]>([
    ['as openssl writes it', (pem) => pem],
    ['in DER', derOf],
    ['with Windows line endings', (pem) => pem.replaceAll('\n', '\r\n')],
    ['after a byte order mark', (pem) => `\uFEFF${pem}`],
    [
      'after leading text',
      (pem) => `Certificate Revocation List (CRL):\n  Version 2 (0x1)\n${pem}`,
    ],
    ['without a trailing newline', (pem) => pem.trimEnd()],
  ])('reads a CRL %s', async (_, written) => {
    const [only, ...more] = await read(written(list));
    expect(more).toEqual([]);
    expect([...(only?.revoked.keys() ?? [])]).toEqual(['01', 'C0FFEE']);
    expect(only?.revoked.get('01')?.revokedAt).toEqual(new Date('2026-01-01T00:00:00Z'));
    expect(only?.number).toBe(10n);
    const days =
      ((only?.nextUpdate?.getTime() ?? 0) - (only?.thisUpdate.getTime() ?? 0)) / 86_400_000;
    expect(days).toBe(30);
  });

  it.each([['ec', '-pkeyopt', 'ec_paramgen_curve:P-384'], ['ed25519']])(
    'reads CRLs from several CAs, including with key type %s',
    async (...key) => {
      const other = await OpensslAuthority.create(...key);
      try {
        const lists = await read(list + (await other.crl([])), [
          await other.certificate(),
          certificate,
        ]);
        expect(lists.map(({ revoked }) => revoked.size)).toEqual([2, 0]);
      } finally {
        await other.remove();
      }
    },
  );

  it.each([
    ['sha256', 'digest'],
    ['sha512', 'max'],
    ['sha1', '20'],
  ])('reads and verifies a CRL signed with RSA-PSS and %s', async (hash, salt) => {
    const options = ['rsa_padding_mode:pss', `rsa_pss_saltlen:${salt}`];
    const signing = ['-md', hash, ...options.flatMap((option) => ['-sigopt', option])];
    const der = derOf(await authority.crl([{ serial: 'C0FFEE' }], { signing }));
    expect([...((await read(der))[0]?.revoked.keys() ?? [])]).toEqual(['C0FFEE']);
    der.writeUInt8(0xef, der.indexOf('c0ffee', 0, 'hex') + 2);
    await expect(read(der)).rejects.toThrow('not signed by a trusted CA');
  });

  it('treats removeFromCRL entries as not revoked', async () => {
    const released = await authority.crl([
      { serial: '01', reason: 'removeFromCRL' },
      { serial: '02', reason: 'certificateHold' },
    ]);
    const [only] = await read(released);
    expect([...(only?.revoked.keys() ?? [])]).toEqual(['02']);
  });

  it.each([
    ['2.5.29.27 = critical, DER:02:01:01', 'delta CRLs are not supported'],
    ['1.2.3.4 = critical, DER:05:00', 'unsupported critical extension (1.2.3.4)'],
  ])('rejects a list with the extension %s', async (extension, reason) => {
    const refused = await authority.crl([], { extension });
    await expect(read(refused)).rejects.toMatchObject({
      code: 'CONFIG',
      message: expect.stringContaining(reason),
    });
  });

  it('rejects a CRL from an untrusted CA and reports its position', async () => {
    await expect(read(list + list, [])).rejects.toMatchObject({
      code: 'CONFIG',
      message: expect.stringMatching(/read\.pem, CRL 1: the CRL is not signed by a trusted CA/),
    });
  });

  it('rejects a certificate', async () => {
    await expect(read(certificate.toString())).rejects.toMatchObject({
      code: 'CONFIG',
      message: expect.stringContaining('contains no CRL'),
    });
    await expect(read(certificate.raw)).rejects.toMatchObject({ code: 'CONFIG' });
  });

  it('rejects corruption at any offset', async () => {
    const der = derOf(list);
    for (let at = 0; at < der.length; at += 1) {
      const flipped = Buffer.from(der);
      flipped[at] = (der[at] ?? 0) ^ 0x41;
      for (const bytes of [flipped, der.subarray(0, at)]) {
        await expect(read(bytes)).rejects.toMatchObject({ code: 'CONFIG' });
      }
    }
  });
});

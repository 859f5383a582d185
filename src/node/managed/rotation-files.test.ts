import { X509Certificate } from 'node:crypto';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { CertificateWithKey } from '../../pki/authority.ts';
import { readUserAuthority } from '../../pki/ca-directory.ts';
import { readAuthority, writeCertificateAndKey } from '../../pki/certificate-files.ts';
import { beginRotation, createNextAuthority, dropOldAuthority } from '../../pki/rotation.ts';
import { deleteKeysSetAside, installAuthority } from './rotation-files.ts';

const create = () => createNextAuthority(new Date());
const [old, next, other] = await Promise.all([create(), create(), create()]);
let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mokv-rotation-'));
  await writeCertificateAndKey({ directory, base: 'ca' }, old, 'refuse');
});

afterEach(() => rm(directory, { recursive: true }));

const trusted = () => readFile(join(directory, 'ca.pem'), 'utf8');

function install(step: string, { certificatePem: certificate }: CertificateWithKey, key = '') {
  return installAuthority(directory, { step, certificate, trustedMs: 0, oldFingerprint: '' }, key);
}

it.each([
  ['distribute', old, old],
  ['trust', next, old],
  ['issue', next, next],
])('switches users to the new CA before nodes: %s', async (step, forUsers, forNodes) => {
  await install(step, next, next.keyPem);
  expect(`${(await readUserAuthority(directory)).certificate}`).toBe(forUsers.certificatePem);
  expect(`${(await readAuthority(directory)).certificate}`).toBe(forNodes.certificatePem);
});

it('replaces the CA of an abandoned attempt, but only given the right key', async () => {
  await install('distribute', other, other.keyPem);
  await expect(install('distribute', next)).rejects.toThrow('has not been installed');
  for (const key of [other.keyPem, 'text'])
    await expect(install('distribute', next, key)).rejects.toThrow('does not belong');
  expect(await trusted()).toBe(old.certificatePem + other.certificatePem);
  await install('distribute', next, next.keyPem);
  expect(await trusted()).toBe(old.certificatePem + next.certificatePem);
});

it('resumes after a crash before the new CA was saved or trusted', async () => {
  await beginRotation(directory, next);
  await rm(join(directory, 'rotation/new.pem'));
  await install('distribute', next, next.keyPem);
  await writeFile(join(directory, 'ca.pem'), old.certificatePem);
  await install('trust', next);
  expect(await trusted()).toBe(old.certificatePem + next.certificatePem);
});

it('resumes an interrupted drop without trusting the old CA again, and leaves no copy of a key', async () => {
  await install('issue', next, next.keyPem);
  await writeFile(join(directory, '.ca-key.pem.0123abcd.tmp'), old.keyPem);
  await writeFile(join(directory, 'ca.pem'), next.certificatePem);
  await rm(join(directory, 'rotation/new-key.pem'));
  expect(await install('drop', next)).toMatchObject({ step: 'issue' });
  expect(await trusted()).toBe(next.certificatePem);
  await dropOldAuthority(directory, { old: new X509Certificate(old.certificatePem) }, new Date());
  expect((await readdir(directory)).sort()).toEqual(['ca-key.pem', 'ca.pem']);
});

it.each([
  ['the dropped CA', ['ca.pem'], old],
  ['another cluster', ['ca-key.pem', 'ca.pem'], other],
])('of the files set aside for %s, keeps %j', async (_, kept, pair) => {
  const aside = join(directory, 'aside-1-certs');
  await mkdir(aside);
  await writeCertificateAndKey({ directory: aside, base: 'ca' }, pair, 'refuse');
  await deleteKeysSetAside(directory, new X509Certificate(old.certificatePem).fingerprint256);
  expect((await readdir(aside)).sort()).toEqual(kept);
});

it('leaves a later offline rotation alone', async () => {
  await beginRotation(directory, next);
  expect(await install('drop', old)).toBeUndefined();
  expect(await readdir(join(directory, 'rotation'))).toContain('new-key.pem');
});

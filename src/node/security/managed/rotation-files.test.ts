import { X509Certificate } from 'node:crypto';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { CertificateWithKey } from '../../../pki/authority.ts';
import { readUserAuthority } from '../../../pki/ca-directory.ts';
import { readAuthority, writeCertificateAndKey } from '../../../pki/certificate-files.ts';
import { beginRotation, createNextAuthority } from '../../../pki/rotation.ts';
import type { ClusterRotation } from '../../kv/trust.ts';
import { nextRotationAction } from './rotation-action.ts';
import { performRotationAction, readLocalAuthorities } from './rotation-files.ts';

const idOf = (pair: CertificateWithKey) => new X509Certificate(pair.certificatePem).fingerprint256;
const create = (after = '') => createNextAuthority(after, new Date());
const [old, foreign] = await Promise.all([create(), create()]);
const [next, other] = await Promise.all([create(idOf(old)), create(idOf(old))]);
const later = await create(idOf(next));
let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mokv-rotation-'));
  await writeCertificateAndKey({ directory, base: 'ca' }, old, 'refuse');
});

afterEach(() => rm(directory, { recursive: true }));

const bundleOf = (...pairs: CertificateWithKey[]) =>
  pairs.map((one) => one.certificatePem).join('');
const trusted = () => readFile(join(directory, 'ca.pem'), 'utf8');
const names = async () => (await readdir(directory)).sort();

function at(step: string, pair = next, more: Partial<ClusterRotation> = {}): ClusterRotation {
  return {
    step,
    certificate: pair.certificatePem,
    trustedMs: 0,
    oldFingerprint: idOf(old),
    ...more,
  };
}

/** Performs each action twice, as a crash may make a node do. */
async function converge(rotation: ClusterRotation, key = ''): Promise<string[]> {
  const action = nextRotationAction(rotation, await readLocalAuthorities(directory));
  if (action === undefined) return [];
  await performRotationAction(directory, action, rotation, key);
  await performRotationAction(directory, action, rotation, key);
  return [action.type, ...(await converge(rotation, key))];
}

it.each([
  ['distribute', old, old],
  ['trust', next, old],
  ['issue', next, next],
])('switches users to the new CA before nodes: %s', async (step, forUsers, forNodes) => {
  await converge(at(step), next.keyPem);
  expect(`${(await readUserAuthority(directory)).certificate}`).toBe(forUsers.certificatePem);
  expect(`${(await readAuthority(directory)).certificate}`).toBe(forNodes.certificatePem);
});

it.each(['trust', 'issue', 'drop'])('trusts the new CA without its key: %s', async (step) => {
  await expect(converge(at(step))).rejects.toThrow('has not been installed');
  expect(await trusted()).toBe(bundleOf(old, next));
  expect(await names()).toEqual(['ca-key.pem', 'ca.pem']);
});

it.each(['issue', 'drop'])(
  'has certificates from the old CA reissued before it finishes %s',
  (step) => {
    const local = {
      signer: idOf(next),
      trusted: [idOf(old), idOf(next)],
      issuers: [idOf(next), idOf(old)],
      rotation: undefined,
      keysSetAside: [],
    };
    expect(nextRotationAction(at(step), local)).toEqual({ type: 'reissue' });
  },
);

it('replaces the CA of an unlisted attempt, but only given the right key', async () => {
  await converge(at('distribute', other), other.keyPem);
  await expect(converge(at('distribute'))).rejects.toThrow('has not been installed');
  for (const key of [other.keyPem, 'text'])
    await expect(converge(at('distribute'), key)).rejects.toThrow('does not belong');
  expect(await trusted()).toBe(bundleOf(old, other));
  await converge(at('distribute'), next.keyPem);
  expect(await trusted()).toBe(bundleOf(old, next));
});

it.each([
  ['its cancellation', at('cancel', next, { abandoned: [idOf(next)] })],
  ['two cancellations', at('cancel', other, { abandoned: [idOf(next), idOf(other)] })],
])('forgets a CA after %s', async (_, rotation) => {
  await converge(at('trust'), next.keyPem);
  expect(await converge(rotation)).toEqual(['distrust', 'delete-rotation']);
  expect([await trusted(), await names()]).toEqual([bundleOf(old), ['ca-key.pem', 'ca.pem']]);
});

it('forgets a canceled CA when another rotation has begun', async () => {
  await converge(at('trust'), next.keyPem);
  await expect(converge(at('trust', other, { abandoned: [idOf(next)] }))).rejects.toThrow('key');
  expect([await trusted(), await names()]).toEqual([
    bundleOf(old, other),
    ['ca-key.pem', 'ca.pem'],
  ]);
});

it('finishes a missed drop when another rotation has begun', async () => {
  await converge(at('issue'), next.keyPem);
  await expect(converge(at('trust', later, { oldFingerprint: idOf(next) }))).rejects.toThrow('key');
  expect([await trusted(), await names()]).toEqual([
    bundleOf(next, later),
    ['ca-key.pem', 'ca.pem'],
  ]);
});

it('deletes the keys that a crash left in a partial rotation directory', async () => {
  await beginRotation(directory, next);
  await rm(join(directory, 'rotation/new.pem'));
  await converge(at('cancel', next, { abandoned: [idOf(next)] }));
  expect(await names()).toEqual(['ca-key.pem', 'ca.pem']);
});

it('resumes an interrupted drop without trusting the old CA again, and leaves no copy of a key', async () => {
  await converge(at('issue'), next.keyPem);
  await writeFile(join(directory, '.ca-key.pem.0123abcd.tmp'), old.keyPem);
  await writeFile(join(directory, 'ca.pem'), next.certificatePem);
  await rm(join(directory, 'rotation/new-key.pem'));
  expect(await converge(at('drop'))).toEqual(['delete-rotation']);
  expect(await names()).toEqual(['ca-key.pem', 'ca.pem']);
});

it.each([
  ['old', old, other],
  ['new', next, later],
])('drops both CAs of files restored with the %s key, but no other CA', async (_, signer, last) => {
  await writeFile(join(directory, 'ca.pem'), bundleOf(foreign, old, next));
  await writeFile(join(directory, 'ca-key.pem'), signer.keyPem);
  await converge(at('drop', last, { oldFingerprint: idOf(signer) }), last.keyPem);
  expect(await trusted()).toBe(bundleOf(foreign, last));
});

it.each([
  ['the dropped CA', ['ca.pem'], old],
  ['another cluster', ['ca-key.pem', 'ca.pem'], foreign],
])('of the files set aside for %s, keeps %j', async (_, kept, pair) => {
  const aside = join(directory, 'aside-1-certs');
  await mkdir(aside);
  await writeCertificateAndKey({ directory: aside, base: 'ca' }, pair, 'refuse');
  await converge(at('drop'), next.keyPem);
  expect((await readdir(aside)).sort()).toEqual(kept);
});

it.each([
  at('drop', old, { oldFingerprint: idOf(foreign) }),
  at('cancel', other, { abandoned: [idOf(other)] }),
])('leaves a later offline rotation alone after $step', async (rotation) => {
  await beginRotation(directory, next);
  expect(await converge(rotation)).toEqual([]);
});

import { chmod, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { issued } from '../../../test/support/issued-certificate.ts';
import { asOwnerOf } from '../../../test/support/processes/unprivileged.ts';
import { createIdentities } from '../../../test/support/server/fake-server.ts';
import { issueIdentity } from '../../pki/authority.ts';
import { readAuthority, writeCertificateAndKey } from '../../pki/certificate-files.ts';
import { builtInProfiles } from '../../pki/profiles.ts';
import { type CredentialFiles, readCredentials } from './credentials.ts';

let home: string;

beforeAll(async () => {
  home = await createIdentities();
  await writeFile(file('empty.pem'), '');
  await writeFile(file('text.pem'), 'not PEM');
});

afterAll(() => rm(home, { recursive: true }));

it('creates a new context when an issuing CA expires, because OpenSSL ignores its dates', async () => {
  const office = await issued('office', await issued('company'), { isCa: true, days: 1 });
  await writeFile(file('office.pem'), office.pem);
  const { secureContext } = await readCredentials(identity({ cacert: 'office.pem' }));
  const first = secureContext();
  expect(secureContext()).toBe(first);
  vi.setSystemTime(Date.now() + 2 * 86_400_000);
  onTestFinished(() => void vi.useRealTimers());
  expect(secureContext()).not.toBe(first);
});

it('reads an identity', async () => {
  await expect(readCredentials(identity({}), 'kv')).resolves.toMatchObject({
    files: identity({}),
    serverName: 'kv',
  });
});

it.each([
  [
    'a CA that is missing',
    { cacert: 'none.pem' },
    'cannot read $/none.pem: no such file or directory',
  ],
  [
    'a key that is missing',
    { key: 'none.pem' },
    'cannot read $/none.pem: no such file or directory',
  ],
  ['a directory', { cert: '.' }, 'cannot read $: it is a directory'],
  [
    'an empty CA file',
    { cacert: 'empty.pem' },
    '$/empty.pem contains no certificate: the file is empty',
  ],
  ['a CA file that is not PEM', { cacert: 'text.pem' }, '$/text.pem contains no certificate'],
  [
    'a key in place of the certificate',
    { cert: 'ca-key.pem' },
    '$/ca-key.pem contains no certificate, only PRIVATE KEY',
  ],
  ['a key that is not PEM', { key: 'text.pem' }, '$/text.pem contains no private key'],
  [
    'a key that does not match the certificate',
    { key: 'server-key.pem' },
    'key $/server-key.pem does not match certificate $/root-client.pem',
  ],
])('rejects %s, naming the file', async (_what, files, message) => {
  await expect(readCredentials(identity(files))).rejects.toMatchObject({
    code: 'CONFIG',
    message: message.replaceAll('$', join(home, '.mokv')),
    hint: expect.any(String),
  });
});

it('does not echo a key passed instead of a path', async () => {
  const key = await readFile(file('root-client-key.pem'), 'utf8');
  await expect(readCredentials({ ...identity({}), key })).rejects.toMatchObject({
    message: 'expected a file path, got PEM text',
  });
});

it('explains why a certificate will be rejected or no server will be trusted', async () => {
  const files = identity({ cacert: 'peer.pem', cert: 'server.pem', key: 'server-key.pem' });
  const { findProblem, caProblem } = await readCredentials(files);
  expect(findProblem()).toBe('it is not a client certificate (missing the clientAuth key usage)');
  expect(caProblem()).toBe(`${files.cacert} does not contain a CA certificate`);
});

it('reports an unreadable file', async () => {
  await chmod(file('text.pem'), 0o000);
  await expect(
    asOwnerOf(home, () => readCredentials(identity({ key: 'text.pem' }))),
  ).rejects.toMatchObject({
    code: 'FILE_PERMISSION',
  });
});

it('keeps a certificate that is valid when the new one is not valid yet', async () => {
  const directory = join(home, '.mokv');
  const install = async (now: Date) => {
    const who = { type: 'client', user: 'alice' } as const;
    const issued = await issueIdentity(await readAuthority(directory), who, {
      profile: builtInProfiles.client,
      now,
    });
    await writeCertificateAndKey({ directory, base: 'alice' }, issued, 'replace');
  };
  await install(new Date());
  const credentials = await readCredentials(identity({ cert: 'alice.pem', key: 'alice-key.pem' }));
  const first = credentials.secureContext();
  await install(new Date(Date.now() + 2 * 3_600_000));
  expect(credentials.secureContext()).toBe(first);
  const early = await readCredentials(credentials.files);
  expect(early.findProblem()).toMatch(/^the certificate for "alice" is not valid before/);
  await install(new Date());
  expect(credentials.secureContext()).not.toBe(first);
});

function identity(changes: Partial<CredentialFiles>): CredentialFiles {
  const names = {
    cacert: 'ca.pem',
    cert: 'root-client.pem',
    key: 'root-client-key.pem',
    ...changes,
  };
  return { cacert: file(names.cacert), cert: file(names.cert), key: file(names.key) };
}

function file(name: string): string {
  return join(home, '.mokv', name);
}

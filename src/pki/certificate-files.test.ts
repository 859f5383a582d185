import { promises } from 'node:fs';
import { copyFile, readFile } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { expect, it, onTestFinished, vi } from 'vitest';
import { managedHomeForEachTest } from '../../test/support/managed-home.ts';
import { writeCertificateAndKey } from './certificate-files.ts';

const home = managedHomeForEachTest();

const readPair = (suffix = '') =>
  Promise.all(
    ['peer.pem', 'peer-key.pem'].map((name) => readFile(home.path(name + suffix), 'utf8')),
  );

function replacePair(certificatePem: string) {
  const location = { directory: home.path(''), base: 'peer' };
  return writeCertificateAndKey(location, { keyPem: 'key', certificatePem }, 'replace');
}

/** Fails after the key has been written, as when the disk has room for only one file. */
const failToReplacePair = () => expect(replacePair(0 as unknown as string)).rejects.toThrow();

it('keeps the old key if the certificate cannot be written', async () => {
  await home.start();
  const before = await readPair();
  await failToReplacePair();
  expect(await readPair()).toEqual(before);
});

it('recovers the old pair after a crash between the two renames, even if the next write fails', async () => {
  await home.start();
  const before = await readPair();
  await copyFile(home.path('peer-key.pem'), home.path('peer-key.pem.old'));
  await copyFile(home.path('server-key.pem'), home.path('peer-key.pem'));
  await failToReplacePair();
  expect(await readPair()).toEqual(before);
  await replacePair('certificate');
  expect([await readPair(), await readPair('.old')]).toEqual([['certificate', 'key'], before]);
});

it('leaves a matching pair if another writer gets between its two renames', async () => {
  await home.start();
  const { rename } = promises;
  const other = { keyPem: 'other key', certificatePem: 'other certificate' };
  const spy = vi.spyOn(promises, 'rename').mockImplementationOnce(async (from, to) => {
    await rename(from, to);
    await writeCertificateAndKey({ directory: home.path(''), base: 'peer' }, other, 'replace');
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
  await replacePair('certificate');
  expect(await readPair()).toEqual(['certificate', 'key']);
});

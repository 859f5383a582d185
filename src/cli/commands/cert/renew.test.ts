import { createPrivateKey, type X509Certificate } from 'node:crypto';
import {
  chmod,
  chown,
  copyFile,
  cp,
  mkdtemp,
  readdir,
  readFile,
  rm,
  stat,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { runCommand } from '../../../../test/support/cli/command-run.ts';
import { readCertificates } from '../../../pki/inspect-certificate.ts';
import { renewCertificates } from '../../../pki/renewal.ts';
import { readRevocationFile } from '../../../pki/revocation-list.ts';

const dayMs = 86_400_000;
let original: string;
let directory: string;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mokv-cert-'));
  original = directory;
  await cert('node', 'n1', '--host', '10.0.0.1', '--days', '30');
  await cert('client', 'alice', '--days', '90');
  return () => rm(original, { recursive: true });
});

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mokv-cert-'));
  await cp(original, directory, { recursive: true });
});

afterEach(() => rm(directory, { recursive: true, force: true }));

const path = (name: string): string => join(directory, name);
const cert = (...words: string[]) => runCommand(['cert', ...words, '--dir', directory], {});
const read = async (name: string) => (await readCertificates(path(name)))[0];
const daysOf = ({ validToDate }: X509Certificate) =>
  Math.round((validToDate.getTime() - Date.now()) / dayMs);

async function isPair(base: string): Promise<boolean> {
  const key = createPrivateKey(await readFile(path(`${base}-key.pem`)));
  return (await read(`${base}.pem`)).checkPrivateKey(key);
}

async function statesAfter(days: number): Promise<Record<string, string>> {
  const now = new Date(Date.now() + days * dayMs);
  const renewals = await renewCertificates({
    directory,
    files: [],
    isForced: false,
    validityMs: undefined,
    now,
  });
  return Object.fromEntries(
    renewals.map((one) => [one.path.slice(directory.length + 1), one.state]),
  );
}

describe('mokv cert renew', () => {
  it('renews only certificates in the last third of their lifetime', async () => {
    expect((await cert('renew')).stdout).toContain('nothing is due');
    expect(Object.values(await statesAfter(19))).not.toContain('renewed');
    expect(await statesAfter(21)).toEqual({
      'alice-client.pem': 'not due',
      'root-client.pem': 'not due',
      'nodes/n1/peer.pem': 'renewed',
      'nodes/n1/server.pem': 'renewed',
    });
    expect(daysOf(await read('nodes/n1/peer.pem'))).toBe(21 + 30);
  });

  it('finds a certificate that follows its CA in a UTF-16 file', async () => {
    const bundle = `\uFEFF${await read('ca.pem')}${await read('alice-client.pem')}`;
    await writeFile(path('alice-client.pem'), bundle, 'utf16le');
    expect(await statesAfter(80)).toMatchObject({ 'alice-client.pem': 'renewed' });
    expect(await isPair('alice-client')).toBe(true);
  });

  it('keeps subject, names and purposes, and changes the key', async () => {
    const old = await read('nodes/n1/peer.pem');
    await cert('renew', '--force', path('nodes/n1/peer.pem'), '--days', '7');
    const renewed = await read('nodes/n1/peer.pem');
    const { subject, subjectAltName, keyUsage } = old;
    expect(renewed).toMatchObject({ subject, subjectAltName, keyUsage });
    expect([daysOf(renewed), renewed.publicKey.equals(old.publicKey)]).toEqual([7, false]);
    expect(await isPair('nodes/n1/peer')).toBe(true);
    expect(daysOf(await read('nodes/n1/server.pem'))).toBe(30);
  });

  it('completes a renewal interrupted between writing the key and the certificate', async () => {
    await cert('renew', '--force');
    await copyFile(path('alice-client.pem.old'), path('alice-client.pem'));
    expect(await statesAfter(0)).toMatchObject({ 'alice-client.pem': 'renewed' });
    expect(await isPair('alice-client')).toBe(true);
  });

  it('renews a revoked certificate only if it is named explicitly', async () => {
    await cert('revoke', '--offline', path('alice-client.pem'));
    expect(await statesAfter(80)).toMatchObject({ 'alice-client.pem': 'revoked' });
    expect((await cert('renew', '--force')).stdout).toMatch(/alice-client.pem, .*: revoked/);
    expect((await cert('renew', '--force', path('alice-client.pem'))).stdout).toMatch(/^renewed/);
  });

  it('also revokes the certificate that a renewal replaced', async () => {
    const held = await read('alice-client.pem');
    await cert('renew', '--force');
    const { stdout } = await cert('revoke', '--offline', path('alice-client.pem'), '-o', 'json');
    const renewed = await read('alice-client.pem');
    expect(JSON.parse(stdout).revoked).toEqual([renewed.serialNumber, held.serialNumber]);
  });

  it('does not renew past the expiry of the CA', async () => {
    expect(await statesAfter(3640)).toMatchObject({ 'alice-client.pem': 'renewed' });
    expect(await statesAfter(3649)).toMatchObject({ 'alice-client.pem': 'ends with its CA' });
  });

  it('does not renew certificates from another CA', async () => {
    await runCommand(['cert', 'init', '--dir', path('other')], {});
    const files = [path('alice-client.pem'), path('other/root-client.pem')];
    const { exit, stderr } = await cert('renew', '--force', ...files);
    expect([exit, stderr]).toEqual([2, expect.stringContaining('was issued by a different CA')]);
    expect(await readdir(directory)).not.toContain('alice-client.pem.old');
  });

  it('keeps a key readable by the service user when root renews it', async ({ skip }) => {
    skip(process.geteuid?.() !== 0, 'only root can give a file to another group');
    await chown(path('alice-client-key.pem'), 0, 4321);
    await chmod(path('alice-client-key.pem'), 0o640);
    await cert('renew', '--force');
    const { gid, mode } = await stat(path('alice-client-key.pem'));
    expect([gid, mode & 0o777]).toEqual([4321, 0o640]);
  });
});

describe('mokv cert rotate-ca', () => {
  const rotate = (step: string) => cert('rotate-ca', step, '--force');
  const trusted = () => readCertificates(path('nodes/n1/ca.pem'));

  it('rejects out-of-order steps', async () => {
    const refused = (next: string) => ({
      exit: 2,
      stderr: expect.stringContaining(`hint: mokv cert rotate-ca ${next}`),
    });
    expect(await rotate('issue')).toMatchObject(refused('trust'));
    await rotate('trust');
    expect(await rotate('drop')).toMatchObject(refused('issue'));
    await rotate('issue');
    expect(await rotate('trust')).toMatchObject(refused('drop'));
  });

  it('can repeat a step, and completes one that was interrupted', async () => {
    const old = await readFile(path('ca.pem'));
    await rotate('trust');
    await writeFile(path('nodes/n1/ca.pem'), old);
    expect((await rotate('trust')).stdout).toMatch(/^made .*nodes\/n1\/ca.pem\nnext:/);
    expect(await trusted()).toHaveLength(2);
    await rotate('issue');
    await copyFile(path('alice-client.pem.old'), path('alice-client.pem'));
    expect((await rotate('drop')).stderr).toContain(
      'alice-client.pem is still signed by the old CA',
    );
    expect((await rotate('issue')).stdout).toMatch(/^made .*alice-client.pem\nnext:/);
    await rotate('drop');
    const [ca, ...others] = await trusted();
    expect([others, (await read('alice-client.pem')).verify(ca.publicKey)]).toEqual([[], true]);
    expect(await readdir(directory)).not.toContain('rotation');
  });

  it('can be canceled before issue', async () => {
    const [before, names] = [await trusted(), await readdir(directory)];
    expect(await rotate('cancel')).toMatchObject({ exit: 2 });
    await rotate('trust');
    expect(await rotate('cancel')).toMatchObject({ exit: 0 });
    expect([`${await trusted()}`, await readdir(directory)]).toEqual([`${before}`, names]);
    for (const step of ['trust', 'issue']) await rotate(step);
    expect((await rotate('cancel')).stderr).toContain('the last step was issue');
  });

  it('works without the old CA key on request', async () => {
    await rm(path('ca-key.pem'));
    expect((await cert('rotate-ca', 'trust')).stderr).toContain('not a CA directory');
    for (const step of ['trust', 'issue', 'drop'])
      expect(await rotate(step)).toMatchObject({ exit: 0 });
    const [ca] = await trusted();
    expect((await read('nodes/n1/peer.pem')).verify(ca.publicKey)).toBe(true);
  });

  it('revokes under both CAs during a rotation, and does not reissue revoked certificates', async () => {
    const revoked = async () => {
      const lists = await readRevocationFile(path('nodes/n1/crl.pem'), await trusted());
      return lists.flatMap((list) => [...list.revoked.keys()]);
    };
    const serialOf = async (name: string) => (await read(name)).serialNumber;
    await cert('revoke', '--offline', path('alice-client.pem'));
    const alice = await serialOf('alice-client.pem');
    await rotate('trust');
    await rotate('issue');
    expect(await serialOf('alice-client.pem')).toBe(alice);
    await cert('revoke', '--offline', path('root-client.pem'));
    const [root, oldRoot] = [
      await serialOf('root-client.pem'),
      await serialOf('root-client.pem.old'),
    ];
    expect(await revoked()).toEqual([root, alice, oldRoot]);
    expect(await rotate('drop')).toMatchObject({ exit: 0 });
    expect(await revoked()).toEqual([root]);
  });
});

import { chmod, mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { checkKeyPermissions, denialHint, readSecretFile } from './secret-file.ts';

const root = { uid: 0, gid: 0 };
const service = { uid: 999, gid: 998 };
const key = (uid: number, gid: number, mode: number) => ({
  path: 'key.pem',
  isMountedSecret: false,
  hasFsGroup: false,
  uid,
  gid,
  mode,
});

it.each([
  ['a file owned by the current user', key(999, 998, 0o600), service],
  ['a Secret with fsGroup', key(0, 998, 0o440), service],
  ['a Secret with fsGroup, as root', key(0, 2000, 0o440), root],
  ["Debian's ssl-cert", key(0, 110, 0o640), service],
  ['a systemd credential, whose ACL appears as a group permission', key(0, 0, 0o440), service],
  ['a root-owned file seen from a user namespace', key(65534, 998, 0o640), service],
])('accepts %s', (_, file, reader) => {
  expect(() => checkKeyPermissions(file, reader)).not.toThrow();
});

it.each([
  [key(999, 998, 0o640), service, 'chmod 600 key.pem'],
  [key(0, 0, 0o644), root, 'chmod 600 key.pem'],
  [key(0, 998, 0o660), service, 'as root: chmod 640 key.pem'],
  [key(0, 0, 0o644), service, 'as root: chgrp 998 key.pem && chmod 640 key.pem'],
])('rejects %o with advice that leaves it readable', (file, reader, hint) => {
  expect(() => checkKeyPermissions(file, reader)).toThrow(expect.objectContaining({ hint }));
});

it.each([
  [key(0, 0, 0o600), 'as root: chgrp 998 key.pem && chmod 640 key.pem'],
  [key(0, 110, 0o640), expect.stringContaining('add user 999 to group 110')],
  [{ ...key(0, 0, 0o440), isMountedSecret: true }, expect.stringContaining('fsGroup')],
])('suggests how to get read access to %o', (file, hint) => {
  expect(denialHint(file, service)).toEqual(hint);
});

it('does not advise chmod for a mounted Secret', async () => {
  const volume = await mkdtemp(join(tmpdir(), 'mokv-secret-'));
  onTestFinished(() => rm(volume, { recursive: true }));
  await mkdir(join(volume, '..2026_01_31_12_00_00.1'));
  await symlink('..2026_01_31_12_00_00.1', join(volume, '..data'));
  await writeFile(join(volume, '..data/tls.key'), 'key', { mode: 0o644 });
  await symlink('..data/tls.key', join(volume, 'tls.key'));
  await expect(readSecretFile(join(volume, 'tls.key'), 100)).rejects.toMatchObject({
    code: 'CONFIG',
    hint: expect.stringContaining('defaultMode: 0440'),
  });
});

it('accepts group write access only on an fsGroup volume', async () => {
  const volume = await mkdtemp(join(tmpdir(), 'mokv-volume-'));
  onTestFinished(() => rm(volume, { recursive: true }));
  const path = join(volume, 'gossip.key');
  await writeFile(path, 'key');
  await chmod(path, 0o660);
  await expect(readSecretFile(path, 100)).rejects.toMatchObject({ code: 'CONFIG' });
  await chmod(volume, 0o2770);
  expect(`${await readSecretFile(path, 100)}`).toBe('key');
});

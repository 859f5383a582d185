import { copyFile, rm } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { runCommand } from '../../../../test/support/cli/command-run.ts';
import { managedHomeForEachTest } from '../../../../test/support/managed-home.ts';
import { issueIdentity } from '../../../pki/authority.ts';
import { readAuthority, writeCertificateAndKey } from '../../../pki/certificate-files.ts';
import { builtInProfiles } from '../../../pki/profiles.ts';
import type { MokvError } from '../../../shared/errors.ts';

const home = managedHomeForEachTest();

async function changedBy(action: () => Promise<unknown>): Promise<string[]> {
  const before = await home.files();
  await action();
  const after = await home.files();
  return Object.keys(after)
    .filter((name) => after[name] !== before[name] && !/-key|\.old$/.test(name))
    .sort();
}

async function installServerCertificate(caDirectory: string, hosts: string[]): Promise<void> {
  const options = { profile: builtInProfiles.server, now: new Date() };
  const issued = await issueIdentity(
    await readAuthority(caDirectory),
    { type: 'server', hosts },
    options,
  );
  await writeCertificateAndKey({ directory: home.path(''), base: 'server' }, issued, 'replace');
}

it.each([250, 400])(
  'renews only its three pairs after %i days, without counting as a new node',
  async (days) => {
    await home.start();
    home.passDays(days);
    expect(await changedBy(async () => expect((await home.check()).due).toHaveLength(3))).toEqual(
      [],
    );
    expect(await changedBy(async () => expect(await home.start()).toEqual([]))).toEqual([
      'peer.pem',
      'root-client.pem',
      'server.pem',
    ]);
    expect(await changedBy(home.start)).toEqual([]);
  },
);

it('renews certificates that were issued while the clock was ahead', async () => {
  await home.start();
  home.passDays(400);
  await home.start();
  home.passDays(-400);
  expect(await changedBy(home.start)).toHaveLength(3);
});

it.each([-30, 4000])("signs nothing at day %i, outside the CA's validity", async (days) => {
  await home.start();
  home.passDays(days);
  const failure = { hint: expect.stringContaining('check the system clock') };
  expect(await changedBy(() => expect(home.start()).rejects.toMatchObject(failure))).toEqual([]);
});

it.each(['managed', 'unmanaged'])(
  'gives a %s node a repair for a CA from a fast clock',
  async (kind) => {
    home.passDays(1);
    await home.start();
    if (kind === 'unmanaged') await rm(home.path('managed.yaml'));
    home.passDays(-1);
    const { hint } = await home.start().then(
      () => expect.unreachable(),
      (error: MokvError) => error,
    );
    const [, steps = '', command = ''] =
      /clock was ahead.* in (.*); do mokv (.*); done/.exec(hint ?? '') ?? [];
    for (const step of steps.split(' '))
      await runCommand(command.replace('$step', step).split(' '));
    await home.start();
    expect(home.warnings).toEqual([]);
  },
);

it('does not keep renewing certificates that expire with the CA', async () => {
  await home.start();
  home.passDays(3600);
  await home.start();
  home.passDays(45);
  expect(await changedBy(home.start)).toEqual([]);
});

it('repairs pairs after a crash between the key and the certificate', async () => {
  await home.start();
  await copyFile(home.path('nobody-client-key.pem'), home.path('server-key.pem'));
  await rm(home.path('peer.pem'));
  await home.check();
  expect(await changedBy(home.start)).toEqual(['peer.pem', 'server.pem']);
});

it('resumes a first start that was interrupted after any file', async () => {
  const paths = await home.start();
  for (let written = 0; written < paths.length; written++) {
    for (const path of paths.slice(written)) await rm(path);
    await home.start();
    expect(await home.check()).toEqual({ missing: [], due: [] });
  }
});

it('warns that an unmanaged node ignores tls-hosts', async () => {
  await home.start({ 'tls-hosts': 'a.example' });
  expect(home.warnings).toEqual([]);
  await rm(home.path('managed.yaml'));
  await home.start({ 'tls-hosts': 'b.example' });
  expect(home.warnings).toEqual([expect.stringContaining('tls-hosts has no effect')]);
});

it("follows its addresses and tls-hosts, but keeps the operator's names", async () => {
  await home.init();
  await installServerCertificate(home.path(''), ['lb.example']);
  await home.start({ 'advertise-client-addr': '192.0.2.1', 'tls-hosts': 'old.example' });
  expect(await home.serverNames()).toMatch(/lb\.example.*192\.0\.2\.1.*old\.example/);
  await home.start({ 'tls-hosts': 'new.example' });
  expect(await home.serverNames()).toMatch(/internal, DNS:lb\.example, DNS:n1, DNS:new\.example$/);
});

it('never replaces a certificate from another CA', async () => {
  await home.start();
  await home.start({ 'cert-dir': 'other' });
  await installServerCertificate(home.path('../other'), []);
  home.passDays(300);
  expect(await changedBy(home.start)).toEqual(['peer.pem', 'root-client.pem']);
});

it('changes nothing when started under the wrong name', async () => {
  await home.start();
  expect(
    await changedBy(() =>
      expect(home.start({ 'node-name': 'n2' })).rejects.toThrow('issued for node n1'),
    ),
  ).toEqual([]);
});

it.each([
  ['managed.yaml', {}],
  ['ca-key.pem', {}],
  ['nothing', { 'start-join-addrs': '127.0.0.1:9401' }],
  ['nothing', { 'server-tls-ca-file': '.mokv/ca.pem' }],
])('leaves an unmanaged directory byte-identical (removed %s, %j)', async (removed, flags) => {
  await home.start();
  await rm(home.path(removed), { force: true });
  const before = await home.files();
  home.passDays(300);
  await home.start(flags);
  expect([await home.files(), home.warnings]).toEqual([before, []]);
});

it('warns an unmanaged node about a localhost certificate, but not about one with other names', async () => {
  const opened = { 'advertise-client-addr': '192.0.2.1' };
  await home.start();
  await rm(home.path('managed.yaml'));
  await installServerCertificate(home.path(''), ['n1.example']);
  await home.start(opened);
  expect(home.warnings).toEqual([]);
  await installServerCertificate(home.path(''), []);
  await home.start(opened);
  expect(home.warnings).toEqual([expect.stringContaining('--host 192.0.2.1 --force')]);
});

import { X509Certificate } from 'node:crypto';
import { mkdir, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type CommandResult, runCommand } from '../../../../test/support/cli/command-run.ts';
import { freePorts } from '../../../../test/support/free-port.ts';
import { readRevocationFile } from '../../../pki/revocation-list.ts';

let home: string;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-cert-'));
});

afterEach(() => rm(home, { recursive: true, force: true }));

function cert(argv: readonly string[], environment = { home }): Promise<CommandResult> {
  return runCommand(['cert', ...argv], { environment });
}

const inHome = (name: string): string => join(home, '.mokv', name);

async function inspected(name: string) {
  const { stdout } = await cert(['inspect', inHome(name), '-o', 'ndjson']);
  return JSON.parse(stdout);
}

const ofAllServers = { type: 'dns', value: 'server.mokv.internal' };

it('mokv cert client names --dir when the directory has no CA', async () => {
  expect(await cert(['client', 'shop'])).toMatchObject({
    exit: 2,
    stderr: expect.stringMatching(/ca\.pem does not exist\nhint: .*--dir/),
  });
});

it("mokv cert client keeps a user name's colon out of the file name", async () => {
  await cert(['ca']);
  await cert(['client', 'system:node']);
  expect((await inspected('system+node-client.pem')).common_names).toEqual(['system:node']);
});

describe('mokv cert init', () => {
  it("creates mökv's files, a peer identity and a gossip key, and keeps them on a rerun", async () => {
    const names = [
      ...['ca-key.pem', 'ca.pem', 'server-key.pem', 'server.pem', 'peer-key.pem', 'peer.pem'],
      ...['root-client-key.pem', 'root-client.pem', 'nobody-client-key.pem', 'nobody-client.pem'],
      ...['model.conf', 'policy.csv', 'gossip.key'],
    ];
    const first = await cert(['init', '--node-name', 'n1']);
    const made = names.map((name) => `made ${inHome(name)}\n`).join('');
    expect(first).toEqual({ exit: 0, stdout: made, stderr: '' });
    const second = await cert(['init', '-o', 'json']);
    const { made: madeAgain, kept } = JSON.parse(second.stdout);
    expect(madeAgain).toEqual([]);
    expect(kept.sort()).toEqual(names.map(inHome).sort());
  });

  it('adds the hosts to the node certificates', async () => {
    await cert(['init', '--node-name', 'n1', '--host', 'node1.example.com, 10.0.0.1']);
    const hosts = [
      { type: 'dns', value: 'localhost' },
      { type: 'ip', value: '127.0.0.1' },
      { type: 'ip', value: '::1' },
      { type: 'dns', value: 'node1.example.com' },
      { type: 'ip', value: '10.0.0.1' },
    ];
    const server = await inspected('server.pem');
    expect(server).toMatchObject({ kind: 'server', names: hosts.toSpliced(3, 0, ofAllServers) });
    expect(await inspected('peer.pem')).toMatchObject({
      kind: 'peer',
      names: [{ type: 'uri', value: 'mokv://peer/n1' }, ...hosts],
    });
  });

  it('reads names and expiry from cfssl files', async () => {
    const profiles = await mkdtemp(join(tmpdir(), 'mokv-profiles-'));
    const csr = (CN: string) => JSON.stringify({ CN, hosts: ['my-node'], names: [{ O: 'Org' }] });
    const config = { signing: { default: { expiry: '48h' } } };
    await writeFile(join(profiles, 'ca-config.json'), JSON.stringify(config));
    for (const kind of ['ca', 'server', 'peer', 'client']) {
      await writeFile(join(profiles, `${kind}-csr.json`), csr(`my ${kind}`));
    }
    await cert(['init', '--profiles', profiles]);
    await rm(profiles, { recursive: true });
    expect(await inspected('server.pem')).toMatchObject({
      common_names: ['my server'],
      names: [{ type: 'dns', value: 'my-node' }, ofAllServers],
      issuer: 'O=Org, CN=my ca',
      days_left: 1,
    });
  });
});

describe('mokv cert ca, server, peer and client', () => {
  beforeEach(() => cert(['init', '--node-name', 'n1']));

  it('issues a client certificate whose key only its owner can read', async () => {
    const { stdout } = await cert(['client', 'alice']);
    expect(stdout).toBe(
      `made ${inHome('alice-client-key.pem')}\nmade ${inHome('alice-client.pem')}\n`,
    );
    expect((await stat(inHome('alice-client-key.pem'))).mode & 0o777).toBe(0o600);
    expect(await inspected('alice-client.pem')).toMatchObject({
      kind: 'client',
      common_names: ['alice'],
      purposes: ['clientAuth'],
      days_left: 364,
    });
  });

  it('issues a peer certificate for another node', async () => {
    await cert(['peer', 'n2', '--host', '10.0.0.2']);
    expect(await inspected('n2-peer.pem')).toMatchObject({ kind: 'peer', common_names: ['n2'] });
  });

  it('replaces a certificate only on request', async () => {
    const before = await readFile(inHome('server.pem'), 'utf8');
    expect(await cert(['server', '--host', 'a'])).toEqual({
      exit: 4,
      stdout: '',
      stderr: `mokv: ${inHome('server-key.pem')} already exists\nhint: pass --force to replace it\n`,
    });
    expect(await readFile(inHome('server.pem'), 'utf8')).toBe(before);
    expect((await cert(['server', '--host', 'a', '--force', '--quiet'])).stdout).toBe('');
    expect(await readFile(inHome('server.pem'), 'utf8')).not.toBe(before);
    expect(await readFile(inHome('server.pem.old'), 'utf8')).toBe(before);
  });

  it.each([
    ['server', ['server']],
    ['peer', ['peer', 'n1', '--name', 'peer']],
  ])('renews a %s certificate with the same hosts', async (name, words) => {
    await cert([...words, '--host', '10.0.0.1,node1.example.com', '--force']);
    const before = await inspected(`${name}.pem`);
    expect(await cert([...words, '--force'])).toMatchObject({ exit: 0 });
    const after = await inspected(`${name}.pem`);
    expect(after).toMatchObject({ names: before.names, common_names: before.common_names });
    expect(after.serial).not.toBe(before.serial);
  });

  it('replaces a corrupt certificate', async () => {
    await writeFile(inHome('server.pem'), 'x');
    expect(await cert(['server', '--force'])).toMatchObject({ exit: 0 });
    expect(await inspected('server.pem')).toMatchObject({ kind: 'server' });
  });

  it('does not suggest replacing the CA', async () => {
    expect(await cert(['ca'])).toMatchObject({
      exit: 4,
      stderr: expect.stringContaining('hint: use a different --dir: '),
    });
  });

  it('writes under another name and in another directory', async () => {
    const directory = join(home, 'other');
    await cert(['ca', '--dir', directory]);
    const { stdout } = await cert(['server', '--dir', directory, '--name', 'n2-server', '-j']);
    expect(JSON.parse(stdout)).toEqual({
      made: [join(directory, 'n2-server-key.pem'), join(directory, 'n2-server.pem')],
      kept: [],
    });
  });

  it.each([
    [['client', '../root'], 'invalid user name "../root"'],
    [['client', 'a', '--name', '../x'], 'invalid --name "../x": not a valid file name'],
    [['peer', 'a/b'], 'invalid node name "a/b"'],
    [
      ['server', '--force', '--host', 'h:80'],
      'invalid host "h:80": expected a DNS name or an IP address',
    ],
    [['server', '--force', '--host', ''], 'invalid host "": expected a DNS name or an IP address'],
    [['client'], "missing required argument 'user'"],
    [['clint', 'a'], 'unknown command "cert clint"'],
    [['client', 'a', '--hots', 'b'], "unknown option '--hots'"],
    [['server', '--host', 'a', '--host', 'b'], "option '--host <names>' cannot be repeated"],
    [
      [],
      'cert requires a subcommand: init, node, kubernetes, ca, server, peer, client, inspect, expiry, renew, revoke, revocations, rotate-ca',
    ],
  ])('rejects %j', async (argv, message) => {
    const { exit, stdout, stderr } = await cert(argv);
    expect([exit, stdout, stderr.split('\n')[0]]).toEqual([2, '', `mokv: ${message}`]);
  });
});

describe('mokv cert inspect', () => {
  it('shows what a certificate is for and how long it is valid', async () => {
    await cert(['init', '--node-name', 'n1']);
    const { stdout } = await cert(['inspect', inHome('peer.pem')]);
    const { serial, fingerprint, not_before, not_after } = (await inspected('peer.pem')) as Record<
      string,
      string
    >;
    expect(stdout.split('\n')).toEqual([
      inHome('peer.pem'),
      '  kind      peer',
      '  subject   n1',
      '  names     mokv://peer/n1, localhost, 127.0.0.1, ::1',
      '  purposes  serverAuth, clientAuth',
      '  issuer    CN=mokv CA',
      `  valid     ${not_before?.slice(0, 10)} to ${not_after?.slice(0, 10)}, 364 days left`,
      `  serial    ${serial}`,
      `  sha-256   ${fingerprint}`,
      '',
    ]);
  });

  it('shows all certificates of the directory by default', async () => {
    await cert(['init']);
    const { stdout } = await cert(['inspect', '-j']);
    const { certificates } = JSON.parse(stdout) as { certificates: { kind: string }[] };
    expect(certificates.map(({ kind }) => kind)).toEqual([
      'ca',
      'client',
      'peer',
      'client',
      'server',
    ]);
  });

  it('prints a hint when there is nothing to inspect', async () => {
    expect(await cert(['inspect', '--dir', home])).toEqual({
      exit: 3,
      stdout: '',
      stderr: `mokv: no certificates found in ${home}\nhint: pass certificate files, or specify their directory with --dir\n`,
    });
  });

  it('rejects a file that is not a certificate', async () => {
    const file = join(home, 'x.pem');
    await writeFile(file, '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n');
    expect((await cert(['inspect', file])).stderr).toBe(`mokv: ${file}:1: malformed certificate\n`);
  });

  it('requires a directory when HOME is not set', async () => {
    expect(await runCommand(['cert', 'inspect'])).toEqual({
      exit: 2,
      stdout: '',
      stderr:
        'mokv: cannot locate ~/.mokv: HOME is not set\nhint: specify the directory with --dir\n',
    });
  });
});

describe('mokv cert revoke', () => {
  const directoryOption = (): string[] => ['--dir', join(home, '.mokv')];

  beforeEach(async () => {
    await cert(['init']);
    await cert(['client', 'alice']);
  });

  it('changes nothing if the cluster is down, and names --offline', async () => {
    const [dead] = await freePorts(1);
    const words = ['revoke', inHome('alice-client.pem'), '-e', `127.0.0.1:${dead}`];
    expect(await cert(words)).toMatchObject({
      exit: 6,
      stdout: '',
      stderr: expect.stringMatching(/connection refused\nhint: .*--offline\n$/),
    });
    await expect(stat(inHome('crl.pem'))).rejects.toThrow('ENOENT');
  });

  it('adds certificates to the CRL by file and by serial number', async () => {
    const { serial } = await inspected('alice-client.pem');
    expect(await cert(['revoke', '--offline', inHome('alice-client.pem')])).toMatchObject({
      exit: 0,
      stdout: expect.stringContaining(
        `added ${serial} to the CRL\nmade ${inHome('crl.pem')}: list 1 with`,
      ),
    });
    const again = await cert([
      'revoke',
      '--offline',
      '0A:bc',
      inHome('alice-client.pem'),
      '--days',
      '7',
      '-j',
    ]);
    const record = JSON.parse(again.stdout);
    expect(record).toMatchObject({ number: 2, revoked: ['0ABC'], serials: [serial, '0ABC'] });
    const days = (Date.parse(record.next_update) - Date.now()) / 86_400_000;
    expect(Math.round(days)).toBe(7);
    const ca = new X509Certificate(await readFile(inHome('ca.pem')));
    const [list] = await readRevocationFile(inHome('crl.pem'), [ca]);
    expect([list?.number, [...(list?.revoked.keys() ?? [])]]).toEqual([2n, [serial, '0ABC']]);
  });

  it('keeps every revocation of concurrent commands, also in node directories', async () => {
    await mkdir(inHome('nodes/n1'), { recursive: true });
    const serials = ['0A', '0B', '0C', '0D'];
    await Promise.all(serials.map((serial) => cert(['revoke', '--offline', serial])));
    const ca = new X509Certificate(await readFile(inHome('ca.pem')));
    for (const name of ['crl.pem', 'nodes/n1/crl.pem']) {
      const [list] = await readRevocationFile(inHome(name), [ca]);
      expect([...(list?.revoked.keys() ?? [])].sort()).toEqual(serials);
    }
  });

  it('creates an empty CRL that can be extended later and does not affect inspect', async () => {
    expect(await cert(['revoke', '-j'])).toMatchObject({ exit: 0 });
    expect(await cert(['inspect', ...directoryOption()])).toMatchObject({ exit: 0 });
    expect(JSON.parse((await cert(['revoke', '--offline', '01', '-j'])).stdout)).toMatchObject({
      number: 2,
    });
  });

  it('rejects the CA itself and certificates from another CA, without changes', async () => {
    await cert(['ca', '--dir', join(home, 'other')]);
    const { serial } = await inspected('ca.pem');
    for (const [word, reason] of [
      [inHome('ca.pem'), 'is the CA itself'],
      [serial, 'is the CA itself'],
      [join(home, 'other', 'ca.pem'), 'was not issued by the CA'],
      ['--user=alice', 'a CRL cannot revoke'],
      ['alice', 'is neither a file nor a serial number'],
    ]) {
      expect(await cert(['revoke', '--offline', '01', `${word}`])).toMatchObject({
        exit: 2,
        stderr: expect.stringContaining(`${reason}`),
      });
    }
    await expect(stat(inHome('crl.pem'))).rejects.toThrow('ENOENT');
  });
});

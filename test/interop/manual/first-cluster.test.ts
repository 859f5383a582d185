// Follows docs/first-cluster.md on separate machines. Each test continues with the cluster that the previous one left.
import { createPrivateKey } from 'node:crypto';
import { copyFile, mkdir, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { GuideMachine } from '../../support/manual/machine.ts';
import { runSamples } from '../../support/manual/reader.ts';
import { MarkedSamples } from '../../support/manual/samples.ts';
import { NetworkLab } from '../../support/processes/network-lab.ts';
import {
  canShiftClock,
  type ShiftedClock,
  shiftClock,
} from '../../support/processes/shifted-clock.ts';
import { buildMs, etcdProgram, hasEtcdPrograms } from '../etcd/programs.ts';

const what = 'the first-cluster guide';
const canFollow =
  hasEtcdPrograms(what) && canShiftClock(what) && (await NetworkLab.isAvailable(what));

describe.runIf(canFollow)(what, { timeout: 240_000 }, () => {
  const samples = new MarkedSamples('machines');
  const env = { PATH: [resolve('bin'), dirname(process.execPath), process.env.PATH].join(':') };
  const machines = new Map<string, GuideMachine>();
  const on = (name: string) => machines.get(name) ?? expect.unreachable(`no machine "${name}"`);
  const survivors = () => ['n2', 'n3', 'n4'].map(on);
  let lab: NetworkLab;
  let root: string;
  let etcdctl: string;
  let token = '';
  let clock: ShiftedClock | undefined;

  beforeAll(async () => {
    etcdctl = await etcdProgram('etcdctl');
    lab = await NetworkLab.create();
    root = await mkdtemp(join(tmpdir(), 'mokv-guide-'));
    for (const [index, name] of ['n1', 'n2', 'n3', 'n4', 'laptop'].entries()) {
      await mkdir(join(root, name));
      const network = await lab.machine(`10.9.0.${index + 1}`);
      machines.set(name, new GuideMachine(name, join(root, name), network, env));
    }
  }, buildMs);

  afterAll(async () => {
    for (const machine of machines.values()) await machine.stop('SIGKILL');
    clock?.[Symbol.dispose]();
    await lab.close();
    await rm(root, { recursive: true, force: true });
  });

  /** Runs a section, and does the copying and pasting that it asks of the reader. */
  async function follow(heading: string): Promise<void> {
    for (const sample of samples.under('docs/first-cluster.md', heading)) {
      const machine = on(`${sample.marks.on}`);
      if ('background' in sample.marks) {
        await machine.serve(sample.code.replace('TOKEN', token));
        continue;
      }
      if (machine.name === 'laptop')
        await copyFile(join(on('n2').home, 'sam.mokv'), join(machine.home, 'sam.mokv'));
      const mismatches = await runSamples([sample], async (script) => {
        const result = await machine.bash(script);
        token = result.stdout.match(/MOKV_JOIN=(\S+)/)?.[1] ?? token;
        return result;
      });
      expect(mismatches).toEqual([]);
    }
  }

  async function expectVoters(...names: string[]): Promise<void> {
    await on('n2').run(`mokv wait --nodes ${names.length}`);
    const { members } = JSON.parse(await on('n2').run('mokv member list -o json'));
    expect(members.filter(({ raft }: { raft: unknown }) => raft)).toMatchObject(
      names.map((id) => ({ id, raft: expect.stringMatching(/^(leader|voter)$/) })),
    );
  }

  const tls = '--cacert .mokv/ca.pem --cert .mokv/root-client.pem --key .mokv/root-client-key.pem';
  const curl = (host: string) => `curl -fsS ${tls} https://${host}:8400/v1/keys/greeting`;

  it('grows a node that has data into three voters', async () => {
    await follow('One node');
    await follow('Three machines');
    await expectVoters('n1', 'n2', 'n3');
  });

  it.for(['n1', 'n3'])('serves curl and etcdctl at the address and name of %s', async (name) => {
    const { address } = on(name).network;
    const commands = [
      curl(address),
      `${curl(name)} --resolve ${name}:8400:${address}`,
      `${etcdctl} ${tls} --endpoints https://${address}:8400 get greeting --print-value-only`,
    ];
    for (const command of commands) expect(await on('n2').run(command)).toBe('hello');
  });

  it('connects a laptop', () => follow('Connect from your laptop'));

  it('replaces the first machine after it is lost for good', async () => {
    await on('n1').network.ip('link set eth0 down');
    await on('n1').stop('SIGKILL');
    await on('laptop').run('mokv set survived yes --timeout 30s');
    await follow('Replace a lost machine');
    await expectVoters('n2', 'n3', 'n4');
    await on('n4').run('mokv doctor');
    expect(samples.left).toEqual([]);
  });

  it('starts with a plain "mokv serve" after 400 days switched off', async () => {
    await Promise.all(survivors().map((machine) => machine.stop('SIGKILL')));
    clock = await shiftClock(400 * 86_400);
    Object.assign(env, clock.env);
    const expired = await on('n2').bash('openssl x509 -checkend 0 -in .mokv/server.pem');
    expect(expired.stdout).toContain('will expire');

    await Promise.all(survivors().map((machine) => machine.serve('mokv serve')));
    await expectVoters('n2', 'n3', 'n4');
    await on('n3').run('mokv set later yes');
    expect(await on('n4').run('mokv get survived')).toBe('yes');
    expect(await on('n2').run(curl(on('n4').network.address))).toBe('hello');
    expect((await on('laptop').bash('mokv get later')).stderr).toMatch(/expired.*user issue sam/s);
  });

  it('keeps the CA key out of logs, snapshots and backups', async () => {
    await on('n4').run('mokv raft compact --all && mokv snapshot save backup.snap');
    await Promise.all(survivors().map((machine) => machine.stop('SIGTERM')));
    const pem = await readFile(join(on('n1').home, '.mokv/ca-key.pem'), 'utf8');
    const secret = Buffer.from(`${createPrivateKey(pem).export({ format: 'jwk' }).d}`, 'base64url');
    const forms = [secret, secret.toString('hex'), `${pem.split('\n')[2]}`];
    const hasKey = (bytes: Buffer) => forms.some((form) => bytes.includes(form));

    const holders = [];
    for (const entry of await readdir(root, { recursive: true, withFileTypes: true })) {
      const path = join(entry.parentPath, entry.name);
      if (entry.isFile() && hasKey(await readFile(path))) holders.push(path);
    }
    const members = [on('n1'), ...survivors()];
    expect(holders.sort()).toEqual(members.map(({ home }) => join(home, '.mokv/ca-key.pem')));
    expect(members.filter(({ log }) => hasKey(Buffer.from(log)))).toEqual([]);
  });
});

import { chmod, cp, mkdir, mkdtemp, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePorts } from '../../support/free-port.ts';
import { mokv, NodeProcess } from '../../support/processes/mokv-process.ts';
import { withoutPrivileges } from '../../support/processes/unprivileged.ts';

let root: string;
/** The cert-dir, including the data-dir, of a node that has run once. */
let used: string;

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'mokv-check-config-'));
  used = join(root, '.mokv');
  const node = await NodeProcess.create(root, ['--node-name', 'n1']);
  await node.start();
  await node.end('SIGTERM');
  // A managed node would repair its certificates.
  await rm(join(used, 'managed.yaml'));
});

afterAll(() => rm(root, { recursive: true }));

type BreakFiles = (path: (name: string) => string) => Promise<unknown>;

const writing =
  (name: string, text: string): BreakFiles =>
  (path) =>
    writeFile(path(name), text);
const removing =
  (name: string): BreakFiles =>
  (path) =>
    rm(path(name), { recursive: true });
const withMode =
  (name: string, mode: number): BreakFiles =>
  (path) =>
    chmod(path(name), mode);
const copying =
  (from: string, to: string): BreakFiles =>
  (path) =>
    cp(path(from), path(to));

interface FailureCase {
  readonly keys?: Readonly<Record<string, string>>;
  readonly spoil?: BreakFiles;
  /** The setting whose line the error must point to. */
  readonly blames: string;
  readonly says: string;
  readonly code?: number;
}

const failureCases: readonly FailureCase[] = [
  {
    keys: { founders: 'n1,n2,n3' },
    spoil: removing('server.pem'),
    blames: 'cert-dir',
    says: "'mokv cert node n1 n2 n3'",
  },
  {
    keys: { 'peer-tls-cert-file': 'peer.pem', 'peer-tls-key-file': 'open-key.pem' },
    spoil: (path) =>
      copying('peer-key.pem', 'open-key.pem')(path).then(() => chmod(path('open-key.pem'), 0o644)),
    blames: 'peer-tls-key-file',
    says: 'has mode 0644',
  },
  {
    spoil: copying('ca-key.pem', 'server-key.pem'),
    blames: 'cert-dir',
    says: 'does not match certificate',
  },
  { spoil: writing('gossip.key', 'short'), blames: 'cert-dir', says: 'invalid gossip key file' },
  { spoil: writing('model.conf', ''), blames: 'cert-dir', says: 'model.conf' },
  {
    keys: { 'acl-policy-file': 'policy.csv' },
    spoil: writing('policy.csv', '# nothing\n'),
    blames: 'acl-policy-file',
    says: 'all access would be denied\nhint: the last active policy is saved in',
  },
  {
    // The model's path starts with the policy's.
    keys: { 'acl-model-file': 'policy.csv.model', 'acl-policy-file': 'policy.csv' },
    spoil: writing('policy.csv.model', ''),
    blames: 'acl-model-file',
    says: 'is missing\nhint: start from the model.conf',
  },
  { keys: { 'tls-crl-file': 'ca.pem' }, blames: 'tls-crl-file', says: 'contains no CRL' },
  { keys: { 'audit-file': 'no/audit.log' }, blames: 'audit-file', says: 'no such file' },
  { keys: { 'backup-dir': 'ca.pem/backups' }, blames: 'backup-dir', says: 'is not a directory' },
  { keys: { 'node-name': 'n2' }, blames: 'data-dir', says: 'the data belongs to node "n1"' },
  {
    spoil: withMode('data/high-water', 0o400),
    blames: 'data-dir',
    says: 'permission denied',
    code: 77,
  },
  { spoil: removing('data/log'), blames: 'data-dir', says: 'the Raft log is missing', code: 74 },
  {
    keys: { 'bind-addr': '192.0.2.1:8401' },
    blames: 'bind-addr',
    says: 'address not available on this machine',
  },
  {
    keys: { 'metrics-addr': '192.0.2.1' },
    blames: 'metrics-addr',
    says: 'address not available on this machine',
  },
];

describe('serve --check-config fails like serve and changes nothing', () => {
  it.for(failureCases)('$blames (%#)', async (refusal) => {
    const directory = await mkdtemp(join(root, 'case-'));
    await cp(used, directory, { recursive: true });
    await refusal.spoil?.((name) => join(directory, name));
    const [rpc, gossip, metrics] = await freePorts(3);
    const keys = {
      ...{ 'cert-dir': '.', 'data-dir': 'data', 'node-name': 'n1' },
      ...{ 'bind-addr': `127.0.0.1:${gossip}`, 'rpc-port': rpc, 'metrics-port': metrics },
      ...refusal.keys,
    };
    const file = join(directory, 'mokv.yaml');
    await writeFile(
      file,
      Object.entries(keys).map(([key, value]) => `${key}: ${value}\n`),
    );
    const run = (...flags: string[]) =>
      mokv(['serve', '--config-file', file, ...flags], {
        env: { HOME: root },
        prefix: withoutPrivileges,
      });

    const before = await stateOf(directory);
    const checked = await run('--check-config', '--quiet');
    expect(await stateOf(directory)).toEqual(before);
    const line = Object.keys(keys).indexOf(refusal.blames) + 1;
    expect(checked.stderr).toContain(`mokv: ${file}:${line}: ${refusal.blames}: `);
    expect(checked.stderr).toContain(refusal.says);
    expect(checked.code).toBe(refusal.code ?? 78);
    expect(await run()).toEqual(checked);
  });
});

describe('serve --check-config passes', () => {
  it('before the first start without creating files, unless a key pair is incomplete', async () => {
    const home = await mkdtemp(join(root, 'first-'));
    const check = () => mokv(['serve', '--check-config', '-q'], { env: { HOME: home } });
    expect(await check()).toEqual({ code: 0, stdout: '', stderr: '' });
    expect(await readdir(home)).not.toContain('.mokv');
    await mkdir(join(home, '.mokv'));
    await cp(join(used, 'server.pem'), join(home, '.mokv', 'server.pem'));
    expect(await check()).toMatchObject({
      code: 78,
      stderr: expect.stringContaining('is missing'),
    });
  });

  it('with a warning if the backup volume is not writable', async () => {
    const home = await mkdtemp(join(root, 'backups-'));
    await mkdir(join(home, 'mount'), { mode: 0o500 });
    const check = ['serve', '--check-config', '-q', '--backup-dir', join(home, 'mount')];
    expect(await mokv(check, { env: { HOME: home }, prefix: withoutPrivileges })).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/backup-dir cannot be used.*permission denied/),
    });
  });

  it('while the node is running', async () => {
    const node = await NodeProcess.create(root, ['--node-name', 'n1']);
    await node.start();
    const check = node.with('--check-config').spawn();
    const code = await new Promise((resolve) => check.once('close', resolve));
    await node.end('SIGTERM');
    expect(code).toBe(0);
  });
});

async function stateOf(directory: string): Promise<unknown> {
  const names = ['.', ...(await readdir(directory, { recursive: true }))].sort();
  return Promise.all(
    names.map(async (name) => [name, (await stat(join(directory, name))).ctimeMs]),
  );
}

describe('an empty variable or flag', () => {
  const run = async (words: readonly string[], env: Record<string, string>, home?: string) => {
    const HOME = home ?? (await mkdtemp(join(root, 'empty-')));
    const ports = (await freePorts(2)).map(String);
    const flags = [
      `--rpc-port=${ports[0]}`,
      `--bind-addr=127.0.0.1:${ports[1]}`,
      '--metrics-port=0',
    ];
    return mokv([...words, '--node-name=n1', ...flags], { env: { HOME, ...env } });
  };
  const check = ['serve', '--check-config'];

  it.each([
    [['init'], { MOKV_FOUNDERS: '' }, 'MOKV_FOUNDERS is'],
    [['serve', '--repl'], { MOKV_FOUNDERS: '' }, 'MOKV_FOUNDERS is'],
    [
      [...check, '--founders='],
      { MOKV_START_JOIN_ADDRS: '' },
      'MOKV_START_JOIN_ADDRS, --founders are',
    ],
  ])('stops %j', async (words, env, subject) => {
    expect(await run(words, env)).toMatchObject({
      code: words[0] === 'init' ? 2 : 78,
      stderr: expect.stringContaining(`${subject} empty, so this node would create a new cluster`),
    });
  });

  it.each([[['init']], [['serve']], [['serve', '--repl']], [check]])(
    'stops %j if it is MOKV_JOIN',
    async (words) => {
      expect(await run(words, { MOKV_JOIN: '' })).toMatchObject({
        code: words[0] === 'init' ? 2 : 78,
        stderr: expect.stringContaining('MOKV_JOIN is empty'),
      });
    },
  );

  it('is ignored if the node has data or does not bootstrap', async () => {
    const env = { MOKV_JOIN: '' };
    expect(await run(check, env, root)).toMatchObject({ code: 0, stderr: '' });
    const joiner = await run([...check, '--insecure', '--start-join-addrs=127.0.0.1:1'], env);
    expect(joiner).toMatchObject({ code: 0, stderr: expect.not.stringContaining('MOKV_JOIN') });
  });
});

import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { newDataDirectory, removeDataDirectories } from '../../support/data-directory.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';

/** Kills the process whenever a file appears in ~/.mokv, so that each run gets one step further than the last. */
const killAfterNewFile = `
const fs = require('node:fs');
const { rename } = fs.promises;
fs.promises.rename = async (from, to) => {
  const isNew = require('node:path').dirname(to).endsWith('.mokv') && !fs.existsSync(to);
  // The leader has committed the redemption, but its response is not on disk yet.
  const marker = process.env.HOME + '/response-lost';
  if (fs.readFileSync(from, 'utf8').includes('"installation"') && !fs.existsSync(marker)) {
    fs.writeFileSync(marker, '');
    process.kill(process.pid, 'SIGKILL');
  }
  await rename(from, to);
  if (isNew) process.kill(process.pid, 'SIGKILL');
};
require('node:module').syncBuiltinESMExports();
`;

const started: NodeProcess[] = [];
const tokens: string[] = [];
const auditedPrefixes = ['secret/', 'a, b', ' "ü\\ #: \u2028\ufeff😀$HOME '];
let first: NodeProcess;
let second: NodeProcess;

async function newNode(name: string): Promise<NodeProcess> {
  return NodeProcess.create(dirname(await newDataDirectory()), [
    '--node-name',
    name,
    '--log-level',
    'debug',
  ]);
}

async function start(node: NodeProcess): Promise<NodeProcess> {
  started.push(node);
  await node.start();
  return node;
}

async function invite(via: NodeProcess, ...flags: string[]): Promise<string> {
  const result = await via.run(['invite', '-q', '--address', via.endpoint, ...flags]);
  expect(result).toEqual({
    code: 0,
    stdout: expect.stringMatching(/^mokv-join-1\.\S+\n$/),
    stderr: '',
  });
  tokens.push(result.stdout.trim());
  return result.stdout.trim();
}

beforeAll(async () => {
  const node = await newNode('n1');
  const config = join(node.home, 'mokv.yaml');
  await writeFile(config, `audit-reads: ${JSON.stringify(auditedPrefixes)}\naudit-writes: "*"\n`);
  const backups = ['--backup-dir', join(node.home, 'backups'), '--backup-command', 'true hunter2'];
  await node.run(['init', '--node-name', 'n1']);
  first = await start(node.with('--config-file', config, ...backups));
  await first.run(['set', 'greeting', 'hello']);
});

afterAll(async () => {
  await Promise.all(started.map((node) => node.end('SIGKILL')));
  await removeDataDirectories();
});

it('joins although the process is killed after each step', async () => {
  const node = await newNode('n2');
  const preload = join(node.home, 'kill.cjs');
  await writeFile(preload, killAfterNewFile);
  const env = { MOKV_JOIN: await invite(first), NODE_OPTIONS: `--require ${preload}` };
  const { rpc, gossip } = node.ports;
  const flags =
    `--node-name n2 --rpc-port ${rpc} --bind-addr 127.0.0.1:${gossip} --metrics-port 0`.split(' ');
  const init = () => node.run(['init', ...flags], { env });
  let result = await init();
  expect(await node.run(['serve', ...flags])).toMatchObject({
    code: 78,
    stderr: expect.stringContaining('interrupted while joining'),
  });
  let kills = 0;
  for (; result.code === null; kills += 1) result = await init();
  expect(result).toMatchObject({ code: 0 });
  expect(kills).toBeGreaterThan(10);
  second = node;
});

it('starts with the policy and gossip key that the cluster changed to after init', async () => {
  const read = (node: NodeProcess, name: string) =>
    readFile(join(node.home, '.mokv', name), 'utf8');
  const [file, policy] = [
    join(first.home, 'new.csv'),
    `${await read(first, 'policy.csv')}p, late, *, read\n`,
  ];
  await writeFile(file, policy);
  expect(await first.run(['acl', 'policy', 'set', file])).toMatchObject({ code: 0 });
  const key = Buffer.alloc(32, 1).toString('base64');
  for (const step of ['install', 'use'])
    expect(await first.run(['gossip', 'keys', step, key])).toMatchObject({ code: 0 });
  await start(second);
  // Once the cluster has adopted its policy, the node installs it from the log, after it has started.
  await expect.poll(() => read(second, 'policy.csv')).toBe(policy);
  expect(await read(second, 'gossip.key')).toBe(await read(first, 'gossip.key'));
  await expect.poll(() => read(second, 'managed.yaml')).not.toContain('invited-by');
  expect((await second.run(['get', 'greeting'])).stdout).toContain('hello');
});

it('copies the audited prefixes, and names the backup settings that it does not copy', async () => {
  for (const prefix of auditedPrefixes) await second.run(['get', `${prefix}key`]);
  const log = join(second.home, '.mokv', 'data', 'audit.log');
  await expect
    .poll(async () => (await readFile(log, 'utf8')).match(/"operation":"get"/g))
    .toHaveLength(3);
  expect((await first.run(['doctor'])).stdout).not.toContain('audit');
  const { stderr } = await second.run(['invite', '--address', second.endpoint]);
  expect(stderr).toContain('the backup settings of n1: backup-dir, backup-command\n');
  expect(await readFile(join(second.home, '.mokv', 'managed.yaml'), 'utf8')).not.toContain(
    'backup',
  );
});

it('keeps the second node from voting, and explains why', async () => {
  const note = 'n2 will vote once a third node joins';
  const [wait, doctor] = await Promise.all([
    second.run(['wait', '--nodes', '2']),
    first.run(['doctor']),
  ]);
  expect(wait).toMatchObject({ code: 0, stderr: expect.stringContaining(note) });
  expect(doctor.stdout).toContain(`notice: ${note}`);
  expect(doctor.stdout).not.toContain('member promote');
});

it('joins through a follower, and invites a stopped or removed member again', async () => {
  const node = await newNode('n3');
  const dataDir = join(node.home, '.mokv', 'data');
  const hasDataAside = async () =>
    (await readdir(dataDir)).some((name) => name.startsWith('aside-'));
  const joinAndStop = async (...flags: string[]) => {
    const running = await start(node.with('--join', await invite(second, ...flags)));
    expect((await running.run(['get', 'greeting'])).stdout).toContain('hello');
    await running.end('SIGTERM');
  };
  await joinAndStop();
  await rm(join(node.home, '.mokv', 'ca.pem'));
  await joinAndStop('--replace', 'n3');
  expect(await hasDataAside()).toBe(false);
  expect(await first.run(['member', 'remove', 'n3', '-y'])).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('wipe its cert-dir'),
  });
  await joinAndStop('--replace', 'n3');
  expect(await hasDataAside()).toBe(true);
});

it('keeps the CA key and the tokens out of logs, events, audit records, data and backups', async () => {
  const dataDir = join(first.home, '.mokv', 'data');
  expect(await first.run(['snapshot', 'save', join(dataDir, 'backup.snap')])).toMatchObject({
    code: 0,
  });
  const texts = [(await first.run(['events'])).stdout, ...started.map(({ log }) => log)];
  for (const file of await readdir(dataDir, { recursive: true, withFileTypes: true })) {
    if (file.isFile()) texts.push(await readFile(join(file.parentPath, file.name), 'latin1'));
  }
  const pem = await readFile(join(first.home, '.mokv', 'ca-key.pem'), 'utf8');
  const [, , line = ''] = pem.split('\n');
  const secrets = [
    line,
    atob(line).slice(0, 20),
    btoa(pem),
    ...tokens.map((token) => token.slice(-60)),
  ];
  expect(texts[0]).toContain('RedeemInvitation');
  expect(secrets.filter((secret) => texts.some((text) => text.includes(secret)))).toEqual([]);
});

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Environment } from '../../../src/cli/framework/environment.ts';
import { type CommandResult, runCommand } from '../../support/cli/command-run.ts';
import { until } from '../../support/poll.ts';
import { CommandProcess, type NodeProcess } from '../../support/processes/mokv-process.ts';
import {
  createGossipCluster,
  untilReady,
  untilVoters,
} from '../../support/processes/node-clusters.ts';

// The tests run in order on three nodes without a CRL.
let home: string;
let nodes: readonly [NodeProcess, NodeProcess, NodeProcess];
/** An administrator without the CA key. */
let laptop: Partial<Environment>;

const revoked = { exit: 5, stderr: expect.stringContaining('has been revoked') };
const asRoot = (): Partial<Environment> => ({ home, endpoints: nodes[1].endpoint });

function run(line: string, environment = asRoot()): Promise<CommandResult> {
  return runCommand(line.replaceAll('~', home).split(' '), { environment });
}

async function must(line: string, environment = asRoot()): Promise<string> {
  const result = await run(line, environment);
  expect(result, result.stderr).toMatchObject({ exit: 0 });
  return result.stdout;
}

async function issue(line: string): Promise<{ access: string }> {
  return { access: await must(`user ${line} --out -`) };
}

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-cluster-revocation-'));
  nodes = await createGossipCluster(home);
  for (const node of nodes) node.spawn();
  await untilReady(nodes);
  await untilVoters(nodes[0], ['n1', 'n2', 'n3']);
  await must('set a 1');
  await must('token enable');
  laptop = await issue('add boss --admin');
});

afterAll(async () => {
  await Promise.all(nodes.map((node) => node.end('SIGKILL')));
  await rm(home, { recursive: true });
});

it('inspects and revokes access files without the CA key, even in UTF-16', async () => {
  const [lost, token] = [
    await issue('add sam --read * --write *'),
    await issue('issue sam --credential token'),
  ];
  await writeFile(join(home, 'lost.mokv'), `\uFEFF${lost.access}`, 'utf16le');
  await writeFile(join(home, 'token.mokv'), token.access);
  const { serial } = JSON.parse(await must('cert inspect ~/lost.mokv -o ndjson'));
  expect(await must('cert inspect ~/token.mokv')).toMatch(/kind +token\n +user +sam/);
  expect(await run(`cert revoke ${serial.slice(2)}`, laptop)).toMatchObject({
    exit: 3,
    stdout: '',
  });
  expect(JSON.parse(await must('cert revoke ~/lost.mokv ~/token.mokv -j', laptop))).toMatchObject({
    enforced: true,
    revocations: [{ serial, user: 'sam' }],
  });
  expect(await run('get a', lost)).toMatchObject(revoked);
  expect(await run('get a', token)).toMatchObject({ exit: 5 });
  expect(await must('cert revocations -o name')).toBe(`${serial}\n`);
});

it.each([
  ['cert inspect ~/lost.mokv', 0, 'mokv cert revocations'],
  ['cert renew ~/lost.mokv', 2, 'mokv user issue sam --out FILE'],
  ['user revoke sam', 2, 'mokv cert revoke --user'],
])('%s names the command for the job', async (line, exit, command) => {
  expect(await run(line)).toMatchObject({ exit, stderr: expect.stringContaining(command) });
});

it('removing a user revokes its file, and mentions its leases before and after', async () => {
  const sam = await issue('issue sam');
  const lease = (await must('lease grant 1h', sam)).trim();
  await must(`set b 1 --lease ${lease}`, sam);
  const declined = await runCommand(['user', 'remove', 'sam'], {
    environment: laptop,
    typed: 'n\n',
  });
  expect(declined.stderr).toContain('sam owns 1 lease with 1 key');
  expect(await run('user remove sam', laptop)).toMatchObject({
    stdout: 'OK removed sam\n',
    stderr: expect.stringContaining(`'mokv lease revoke ${lease}'`),
  });
  await must('get a', await issue('add sam --read * --write *'));
  expect(await run(`lease keep-alive ${lease}`, sam)).toMatchObject(revoked);
  expect(await must(`lease revoke ${lease}`, laptop)).toContain('1 key deleted');
});

it('keeps the certificates of a user who is added again only on request, and warns otherwise', async () => {
  const app = await issue('add app --read a');
  await must('user remove app --keep-certificates -q');
  expect(await run('get a', app)).toMatchObject({ exit: 5 });
  expect(await run('user add app --read a -q')).toMatchObject({ exit: 0, stderr: '' });
  await must('get a', app);
  await must('user remove app -q');
  expect(await run('user add app --read a -q')).toMatchObject({
    exit: 0,
    stderr: expect.stringContaining('--keep-certificates'),
  });
  expect(await run('get a', app)).toMatchObject(revoked);
});

it.each([
  ['0123', 3, 'has no record'],
  ['~/.mokv/n3-peer.pem', 2, 'only a CRL'],
  ['~/.mokv/server.pem', 2, 'only a CRL'],
])('needs --offline for %s, which only the CRL can list', async (word, exit, reason) => {
  expect(await run(`cert revoke ${word}`)).toMatchObject({
    exit,
    stdout: '',
    stderr: expect.stringMatching(`${reason}[^]*--offline`),
  });
  expect(JSON.parse(await must(`cert revoke ${word} --offline -j`)).enforced).toBe(false);
});

it('rejects a certificate of root on every node, even after a crash without a quorum', async () => {
  await must('cert client root --name spare');
  const flags = '--cert ~/.mokv/spare.pem --key ~/.mokv/spare-key.pem';
  const words = `watch a ${flags} -e ${nodes[2].endpoint}`.replaceAll('~', home).split(' ');
  const watch = new CommandProcess(words, { HOME: home });
  await watch.printed('watching');
  const { serial } = JSON.parse(await must('cert inspect ~/.mokv/spare.pem -o ndjson'));
  expect((await run(`cert revoke ${serial}`)).stderr).toContain(
    'now rejects 1 certificate of root',
  );
  expect(await watch.end()).toMatchObject({ code: 5, stderr: revoked.stderr });
  for (const { endpoint } of nodes)
    expect(await run(`get a ${flags} -e ${endpoint}`)).toMatchObject(revoked);

  await Promise.all(nodes.map((node) => node.end('SIGKILL')));
  nodes[1].spawn();
  await until('the restart', async () => (await run('acl whoami')).exit === 0 || undefined);
  expect(await run(`acl whoami ${flags}`)).toMatchObject(revoked);
});

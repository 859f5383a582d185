import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { limits } from '../../../src/shared/keys/size-limits.ts';
import { type CommandRun, runCommand } from '../../support/cli/command-run.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';

let staging: NodeProcess;
let prod: NodeProcess;

function run(line: string, options?: CommandRun) {
  return runCommand(line.split(' '), { ...options, environment: { home: staging.home } });
}

async function startCluster(...flags: readonly string[]): Promise<NodeProcess> {
  const node = await NodeProcess.create(await mkdtemp(join(tmpdir(), 'mokv-trees-')), flags);
  await node.start();
  return node;
}

beforeAll(async () => {
  [staging, prod] = await Promise.all([startCluster(), startCluster('--insecure')]);
  await run(`context add staging -e ${staging.endpoint}`);
  await run(`context add prod -e ${prod.endpoint} --insecure --production`);
  await run('context use staging');
});

afterAll(async () => {
  for (const node of [staging, prod]) {
    await node.end('SIGTERM');
    await rm(node.home, { recursive: true });
  }
});

it('copies to the same prefix in another cluster regardless of -e, but not within one cluster', async () => {
  await run('set a/x 1');
  await run(`copy -r a a --to-context prod -e ${staging.endpoint}`);
  expect((await run('get a/x -c prod')).stdout).toBe('1');
  expect((await run('rename -r a a --to-context staging -y')).stderr).toContain('overlap');
});

it('moves a tree out of production only after its name was typed', async () => {
  await run('set b/x 1 -c prod');
  const line = 'rename -r b b --from-context prod -j';
  expect((await run(line, { typed: 'y\n' })).exit).toBe(9);
  expect((await run('get b/x')).exit).toBe(3);
  expect(JSON.parse((await run(line, { typed: 'prod\n' })).stdout).revisions).toBe(2);
  expect((await run('get b/x')).stdout).toBe('1');
  expect((await run('get b/x -c prod')).exit).toBe(3);
  expect((await run('revert b/x -y')).stderr).toContain('[partial-rename]');
});

it('applies up to the transaction limit in one revision, and warns beyond it', async () => {
  const stdin = JSON.stringify({ 'c/list': Array.from({ length: limits.txnListMax }, () => 'v') });
  const { rev } = JSON.parse((await run('set c/more v -j')).stdout);
  expect(await run('apply -', { stdin })).toMatchObject({
    stdout: expect.stringContaining(`rev ${rev + 1}\n`),
    stderr: '',
  });
  expect(await run('copy -r c d')).toMatchObject({
    stdout: expect.stringContaining(`rev ${rev + 3}\n`),
    stderr: expect.stringContaining('this change needs 2 revisions'),
  });
});

it('does not treat an unreadable key as absent', async () => {
  await run('apply -', { stdin: '{e: {open: 1, secret: 2}, f: {secret: 3}}' });
  await run('cert client ann');
  const path = join(staging.home, 'policy.csv');
  const rules = 'p, ann, *, produce\np, ann, e/open, consume\np, ann, f/*, consume\n';
  await writeFile(path, (await run('acl policy get')).stdout + rules);
  await run(`acl policy set ${path}`);
  const { MOKV_CERT, MOKV_KEY } = staging.credentials('ann');
  for (const [line, exit] of [
    ['copy -r e f --prune -y', 5],
    ['rename -r e f -y', 5],
    ['copy -r e f --allow-partial', 0],
  ]) {
    expect(await run(`${line} --cert ${MOKV_CERT} --key ${MOKV_KEY}`)).toMatchObject({
      exit,
      stderr: expect.stringContaining('read only some of the keys under "e/"'),
    });
  }
  expect((await run('export f/ -o yaml')).stdout).toBe('open: 1\nsecret: 3\n');
});

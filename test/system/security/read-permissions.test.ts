import { appendFile, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { connect } from '../../../src/client/connect.ts';
import { runCommand } from '../../support/cli/command-run.ts';
import type { NodeProcess } from '../../support/processes/mokv-process.ts';
import { createThreeNodes } from '../../support/processes/node-clusters.ts';

let home: string;
let node: NodeProcess;

const accessOf = (user: string): Promise<string> => readFile(join(home, user), 'utf8');

async function run(line: string, user?: string) {
  const identity = user ? { access: await accessOf(user) } : { home, endpoints: node.endpoint };
  const words = line.split(' ').map((word) => word.replace('~', home));
  return runCommand(words, { environment: { timeout: '20s', ...identity } });
}

async function must(line: string, user?: string): Promise<string> {
  const { exit, stdout, stderr } = await run(line, user);
  expect(exit, stderr).toBe(0);
  return stdout;
}

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-privacy-'));
  const [first] = await createThreeNodes(home);
  node = first.with('--audit-reads', 'merger/', '--audit-file', join(home, 'audit'));
  await node.start();
  for (const key of ['merger/pay', 'merger/plan', 'open']) await must(`set ${key} 1`);
  await must('user add ops --observe --out ~/ops');
  await must('user add pay --observe --read merger/pay --out ~/pay');
  await must('user add boss --admin --out ~/boss');
});

afterAll(async () => {
  await node.end('SIGKILL');
  await rm(home, { recursive: true });
});

it('checks and audits get --at as a read of the named keys', async () => {
  const at = `--at ${new Date().toISOString()}`;
  await must(`get open ${at}`);
  await must(`get merger/pay open ${at}`);
  expect((await run(`get merger/plan ${at}`, 'ops')).stderr).toMatch(/--read merger\/plan\n$/);
  const reads = async () =>
    (await readFile(join(home, 'audit'), 'utf8'))
      .split('\n')
      .filter((line) => line.includes('"kind":"read"'))
      .map((line) => JSON.parse(line))
      .map(({ operation, object, outcome }) => `${operation} ${object.key} ${outcome}`);
  await expect
    .poll(reads)
    .toEqual(['get merger/pay OK', 'get merger/pay OK', 'get merger/plan PERMISSION_DENIED']);
});

it('reports who can read part of a prefix', async () => {
  expect(await must('acl who-can read merger/')).toBe('pay\nroot\n');
  expect(await must('acl who-can read merger/plan')).toBe('root\n');
  expect(await must('acl who-can read mer* -o table')).toMatch(
    /^pay +cluster +only merger\/pay\nroot +file +all$/m,
  );
  expect(JSON.parse(await must('acl who-can read merger/ -j')).users).toEqual([
    { user: 'pay', origin: 'cluster', partial: { allowed: ['merger/pay'], denied: [] } },
    { user: 'root', origin: 'file' },
  ]);
  expect(await run('acl test pay read merger/')).toMatchObject({
    exit: 4,
    stderr: expect.stringContaining('may read only part of'),
  });
  expect(JSON.parse(await must('acl explain pay read merger/ -j'))).toMatchObject({
    partial_rules: ['p, pay, merger/pay, consume'],
    grant: 'p, pay, merger/*, consume',
    grant_command: "mokv user grant pay --read 'merger/*'",
  });
});

async function clientOf(user: string) {
  vi.stubEnv('MOKV_ACCESS', await accessOf(user));
  return connect().finally(() => vi.unstubAllEnvs());
}

it('shows observers only the key names that they can read', async () => {
  await must('retention set merger/ --versions 3');
  for (const key of ['merger/plan', 'merger/pay']) await must(`retention purge ${key} -y`);
  await must('set merger/lock 1 --ttl 1h');
  const policy = join(home, '.mokv', 'policy.csv');
  await appendFile(policy, 'p, x, merger/, read\n');
  await node.logged('matches a single key');
  await appendFile(policy, 'p, x, merger/*, raed\n');
  await node.logged('access control not reloaded');
  await run('node reload');
  const viewsOf = async (user: string): Promise<string[]> => {
    await using kv = await clientOf(user);
    const { log, configuration } = await kv.cluster.nodeInfo(500);
    const responses = [log, configuration, await kv.cluster.status(), await kv.retention.list()];
    return [await must('events -j', user), ...responses.map((one) => JSON.stringify(one))];
  };
  for (const view of await viewsOf('boss')) expect(view).toContain('merger');
  for (const view of await viewsOf('ops')) expect(view).not.toContain('merger');
  for (const line of ['raft log tail -j', 'lease list -j', 'top --once -o json'])
    expect(await must(line, 'ops')).not.toContain('merger');
  const events = await must('events -j', 'pay');
  expect(events).toContain('merger/pay');
  expect(events).not.toContain('merger/plan');
});

import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { type ContextOptions, connect } from '../../../src/client/connect.ts';
import { type CommandRun, runCommand } from '../../support/cli/command-run.ts';
import type { NodeProcess } from '../../support/processes/mokv-process.ts';
import { createThreeNodes, formCluster } from '../../support/processes/node-clusters.ts';

// The tests run in order. Every access file and context lists n1, n2 and n3, in that order.
let home: string;
let nodes: readonly [NodeProcess, NodeProcess, NodeProcess];
let certificate: string;
let token: string;
let originalId: string | undefined;
let running: Awaited<ReturnType<typeof connect>>;

const addresses = (): string => nodes.map(({ endpoint }) => endpoint).join();
const root = () => ({ home, endpoints: nodes[2].endpoint });
const laptop = () => ({ home: join(home, 'laptop') });
const warning =
  /^mokv: .* expects cluster \w+; using cluster \w+, .*\nhint: to stop this warning, .*\n$/;

function run(line: string, environment: CommandRun['environment'] = root()) {
  const words = line.split(' ').map((word) => word.replace('~', home));
  return runCommand(words, { environment: { timeout: '20s', ...environment } });
}

async function must(line: string, environment?: CommandRun['environment']) {
  const result = await run(line, environment);
  expect(result.exit, result.stderr).toBe(0);
  return result;
}

async function issue(line: string): Promise<string> {
  await rm(join(home, 'file'), { force: true });
  await must(`${line} --address ${addresses()} --out ~/file`);
  return readFile(join(home, 'file'), 'utf8');
}

async function library(options?: ContextOptions) {
  vi.stubEnv('MOKV_ACCESS', certificate);
  return connect(options).finally(() => vi.unstubAllEnvs());
}

/** Runs a `mokv data` command on n3, while it is stopped. */
async function offline(command: string): Promise<string> {
  await nodes[2].end('SIGKILL');
  if (command.startsWith('restore')) await rm(join(home, 'n3'), { recursive: true });
  const { stderr } = await must(`data ${command} --data-dir ~/n3 --node-name n3`);
  await nodes[2].start();
  await must('get app/a');
  return stderr;
}

async function expectAccess(): Promise<void> {
  for (const environment of [{ access: certificate }, { access: token }, laptop()]) {
    expect(await run('get app/a', environment)).toEqual({
      exit: 0,
      stdout: '1',
      stderr: expect.stringMatching(warning),
    });
  }
}

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-recovered-'));
  const [a, b, c] = await createThreeNodes(home);
  const flags = ['--client-auth', 'certificate,token'];
  nodes = [a.with(...flags), b.with(...flags), c.with(...flags)];
  await formCluster(home, nodes);
  await must('set app/a 1');
  token = await issue('user add ci --read app/ --credential token');
  certificate = await issue('user add sam --read app/ --write app/');
  await must('context import ~/file', laptop());
  await must(`context add admin -e ${addresses()}`);
  await must('context test admin --pin');
  await must('snapshot save ~/backup');
  running = await library();
  await running.get('app/a');
  originalId = running.clusterId;
});

afterAll(async () => {
  running?.close();
  await Promise.all(nodes.map((node) => node.end('SIGKILL')));
  await rm(home, { recursive: true });
});

it('ignores a copy while the original cluster has a leader', async () => {
  expect(await offline('recover -y')).toContain('access files');
  await must(`context add copy -e ${nodes[2].endpoint},${nodes[0].endpoint}`);
  await must(`context test copy --pin -e ${nodes[0].endpoint}`);
  expect((await must('set original 1 -c copy')).stderr).toBe('');
  expect(await run('get original')).toMatchObject({ exit: 3 });
});

it('follows two recoveries, past an old node that has no quorum', async () => {
  await Promise.all([nodes[0].end('SIGKILL'), nodes[1].end('SIGKILL')]);
  nodes[0].spawn();
  await offline('recover -y');
  await expect
    .poll(async () => (await run(`status -e ${nodes[0].endpoint}`)).stdout, { timeout: 30_000 })
    .toContain(originalId);
  await expectAccess();
  expect((await must('set b 1 -c admin')).stderr).toMatch(warning);
});

it('stops warning once a context is pinned again, which needs no permission', async () => {
  for (const [name, environment] of [
    ['sam', laptop()],
    ['admin', root()],
  ] as const) {
    const { stderr } = await must(`get app/a -c ${name}`, environment);
    await must(/: mokv (context .*)/.exec(stderr)?.[1] ?? expect.fail(stderr), environment);
    expect((await must(`get app/a -c ${name}`, environment)).stderr).toBe('');
  }
  await must('context import ~/file --force', laptop());
});

it('follows in a new library client, whatever its first call is', async () => {
  const onRecovered = vi.fn();
  await using writer = await library({ onRecovered });
  await Promise.all(Array.from({ length: 20 }, (_, at) => writer.set(`app/${at}`, '')));
  expect(onRecovered.mock.calls).toEqual([[writer.clusterId]]);
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  await using direct = await library();
  const at = { host: '127.0.0.1', port: nodes[2].ports.rpc };
  expect(await direct.access.whoAmI({ at })).toMatchObject({ user: 'sam' });
  expect(warn).toHaveBeenCalledOnce();
});

it('does not follow in a running client, or with an explicit cluster ID', async () => {
  await using strict = await library({ clusterId: originalId });
  const at = { host: '127.0.0.1', port: nodes[2].ports.rpc };
  for (const [client, fix] of [
    [running, 'restart'],
    [strict, '"clusterId"'],
  ] as const) {
    await expect(client.access.whoAmI({ at })).rejects.toMatchObject({
      hint: expect.stringContaining(fix),
    });
    await expect(client.set('app/a', '2', { timeoutMs: 500 })).rejects.toThrow();
    expect(client.clusterId).toBe(originalId);
  }
});

it('follows a restore only if it includes the users', async () => {
  await nodes[0].end('SIGKILL');
  await offline('restore ~/backup');
  expect(await run('get app/a --timeout 2s', { access: certificate })).toMatchObject({
    exit: 6,
    stderr: expect.stringMatching(/hint: .*MOKV_ACCESS.*mokv user issue/),
  });
  expect((await must('snapshot restore ~/backup --with-users -y')).stderr).toContain(
    'access files',
  );
  await expectAccess();
  await offline('restore ~/backup --with-users');
  await expectAccess();
});

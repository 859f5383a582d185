import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { type CommandRun, runCommand } from '../../support/cli/command-run.ts';
import { until } from '../../support/poll.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';
import { untilReady } from '../../support/processes/node-clusters.ts';

// The tests run in order against one managed node.
let home: string;
let node: NodeProcess;

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-expiry-'));
  node = await NodeProcess.create(home, ['--audit-file', join(home, 'audit')]);
  node.spawn();
  await untilReady([node]);
  await must('set a 1');
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});
afterAll(async () => {
  await node.end('SIGKILL');
  await rm(home, { recursive: true });
});

function run(line: string, { environment, ...options }: CommandRun = {}) {
  return runCommand(line.replaceAll('~', home).split(' '), {
    ...options,
    environment: { timeout: '20s', ...(environment ?? { home, endpoints: node.endpoint }) },
  });
}

async function must(line: string, options?: CommandRun): Promise<string> {
  const { exit, stdout, stderr } = await run(line, options);
  expect(exit, stderr).toBe(0);
  return stdout;
}

const laptop = (): CommandRun => ({ environment: { home: join(home, 'laptop') } });

async function withToken(ttl: string): Promise<CommandRun> {
  const token = await must(`token create ann --ttl ${ttl}`);
  return { environment: { home, endpoints: node.endpoint, token } };
}

/** Advances the clock of the commands, but not of the node. */
function passDays(days: number): void {
  const { now } = Date;
  vi.spyOn(Date, 'now').mockImplementation(() => now() + days * 86_400_000);
}

async function startWatch(options: CommandRun) {
  let output = { text: '' };
  const started: CommandRun['started'] = ({ stderr }) => {
    output = stderr;
  };
  const ended = run('watch a -v', { ...options, started });
  await until('the watch to begin', () => output.text.includes(': OK') || undefined);
  return { ended, output };
}

it('the cluster signs for a laptop that has an unrelated CA', async () => {
  await must('user add ann --admin --read * --ttl 100d --out ~/ann.mokv');
  await must('cert init', laptop());
  await must('context import ~/ann.mokv --name prod --use', laptop());
  const cas = ['.mokv/ca.pem', 'laptop/.mokv/ca.pem'].map((one) => readFile(join(home, one)));
  await writeFile(join(home, 'both.pem'), await Promise.all(cas));
  const access = await must('user add bob --read a --cacert ~/both.pem --out -', laptop());
  expect(await must('get a', { environment: { access } })).toBe('1');
  const [{ serial }] = JSON.parse(await must('user show bob -j')).certificates;
  await until('the audit record', async () =>
    (await readFile(join(home, 'audit'), 'utf8'))
      .split('\n')
      .find((line) => line.includes('IssueCertificate') && line.includes(serial)),
  );
  expect((await run('user issue root --out -', laptop())).exit).toBe(3);
});

it('warns about an access file until the advised commands replace it', async () => {
  passDays(90);
  const { stdout, stderr } = await run('get a', laptop());
  expect(stdout).toBe('1');
  expect(stderr).toContain('your certificate for ann expires in 9d');
  const script = await run('repl', { ...laptop(), stdin: 'get a\nget a\nuser show bob\n' });
  expect(script.stderr).toBe(stderr);
  expect((await run('get a -j', laptop())).stderr).toBe(stderr);
  expect(JSON.parse((await run('get b -j', laptop())).stderr)).toMatchObject({
    error: { exit: 3 },
  });
  expect((await run('doctor')).stdout).toContain('warning: an access file for ann expires soon');
  expect((await run('user list')).stderr).toContain('an access file for ann expires soon');
  for (const [, advice = ''] of stderr.matchAll(/mokv ([^'\n]+)/g))
    await must(advice.replace('FILE', '~/new.mokv'), laptop());
  expect((await run('get a', laptop())).stderr).toBe('');
  expect((await run('doctor')).stdout).not.toContain('access file');
});

it('reports an expired access file until it is revoked', async () => {
  await must('user add guest --ttl 1h --out -');
  passDays(1);
  const [, advice = ''] =
    /guest has expired.*mokv (cert revoke \w+)/s.exec(await must('doctor')) ?? [];
  await must(advice, laptop());
  expect(await must('doctor')).not.toContain('guest');
});

it('enables tokens without a restart, and keeps them enabled after a crash', async () => {
  const job = await withToken('30d');
  expect((await run('get a', job)).stderr).toMatch(/cannot connect.*\n.*mokv token enable/);
  await must('token enable -j');
  expect(await run('get a', job)).toEqual({ exit: 0, stdout: '1', stderr: '' });
  await node.end('SIGKILL');
  node.spawn();
  await untilReady([node]);
  expect(await must('token status -j')).toContain('"enabled":true');
  passDays(25);
  expect((await run('get a', job)).stderr).toMatch(/token for ann expires in 4d.*\n.*MOKV_TOKEN/);
});

it('tells the holder of an expired token how to replace it', async () => {
  const access = await must('token create ann --ttl 1s --out -');
  const { stderr } = await until('the expiry', async () => {
    const result = await run('get a', { environment: { access } });
    return result.exit === 5 ? result : undefined;
  });
  expect(stderr).toMatch(/expired.*\n.*mokv token create ann --out FILE.*MOKV_ACCESS/);
  expect(await must('doctor')).toContain('notice: a token for ann has expired');
});

it('warns a watch whose token starts to expire while it runs', async () => {
  const [job, stop] = [await withToken('30d'), new AbortController()];
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const { ended, output } = await startWatch({ ...job, signal: stop.signal });
  expect(output.text).not.toContain('expires');
  passDays(25);
  vi.advanceTimersByTime(20_000);
  expect(output.text.match(/expires in/g)).toHaveLength(1);
  stop.abort();
  await ended;
});

it('disabling tokens closes their watches, and needs --force from a token holder', async () => {
  const [job, stop] = [await withToken('30d'), new AbortController()];
  const { ended, output } = await startWatch({ ...job, signal: stop.signal });
  expect(await run('token disable', job)).toMatchObject({
    exit: 4,
    stderr: expect.stringContaining('would lock out'),
  });
  await must('token disable --force', job);
  expect(await must('events', { isTerminal: true, columns: 200 })).toContain('ann disabled tokens');
  await until('the watch to close', () => output.text.includes('tokens are disabled') || undefined);
  stop.abort();
  await ended;
  expect((await run('get a', job)).stderr).toMatch(/cannot connect.*\n.*mokv token enable/);
});

// Real processes whose wall clocks jump, and locks that wait through an outage.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { until } from '../../support/poll.ts';
import { CommandProcess, NodeProcess } from '../../support/processes/mokv-process.ts';

let home: string;
let node: NodeProcess;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-clocks-'));
  node = await NodeProcess.create(home, ['--insecure', '--bootstrap']);
});

afterEach(async () => {
  await node.end('SIGKILL');
  await rm(home, { recursive: true });
});

/** Returns a command prefix under which the wall clock steps by this much five times a second. */
async function stepping(stepMs: number): Promise<string[]> {
  const file = join(home, `step${stepMs}.cjs`);
  const code = `const now = Date.now; Date.now = () => now() + Math.floor(performance.now() / 200) * ${stepMs};`;
  await writeFile(file, code);
  return ['env', `NODE_OPTIONS=--require ${file}`];
}

function start(args: readonly string[], prefix: readonly string[] = []): CommandProcess {
  const env = { HOME: home, MOKV_ENDPOINTS: node.endpoint, MOKV_INSECURE: 'true' };
  const command = new CommandProcess(args, env, { prefix });
  onTestFinished(async () => void (await command.end('SIGKILL')));
  return command;
}

it('keeps a lock, and serves calls, while every clock steps forward', async () => {
  const prefix = await stepping(60_000);
  node.prefix = prefix;
  await node.start();
  const job = start(['lock', 'job', '--ttl', '3s', '--', 'sleep', '4'], prefix).end();
  const calls = [['set', 'a', '1'], ['get', 'a'], ['list'], ['wait', '--leader'], ['status']];
  for (const call of calls) expect(await start(call, prefix).end()).toMatchObject({ code: 0 });
  expect(await job).toMatchObject({ code: 0, stderr: '' });
});

it('gives up a lock and a call while the clock steps back and the node is frozen', async () => {
  const prefix = await stepping(-60_000);
  await node.start();
  const job = start(['lock', 'job', '--ttl', '2s', '--', 'sh', '-c', 'echo on; sleep 600'], prefix);
  await job.printed('on');
  node.signal('SIGSTOP');
  const call = start(['get', 'a', '--timeout', '1s'], prefix);
  expect(await job.end()).toMatchObject({ code: 1, stderr: expect.stringContaining('was lost') });
  expect((await call.end()).code).not.toBe(0);
});

it('keeps a standby in its place through an outage that is longer than its TTL', async () => {
  await node.start();
  const holder = start(['elect', 'primary', 'one', '--ttl', '1m']);
  await holder.printed('one');
  const standby = start(['lock', 'primary', '--ttl', '2s', '--', 'printenv', 'MOKV_LOCK_KEY']);
  await until('the standby to queue', async () => {
    const { stdout } = await start(['count', 'primary/']).end();
    return stdout === '2\n' || undefined;
  });
  await node.end('SIGKILL');
  // This call gives up only after the standby's TTL.
  await start(['wait', '--leader', '--timeout', '3s']).end();
  await node.start();
  await holder.end('SIGTERM');
  expect(await standby.end()).toMatchObject({ code: 0, stdout: 'primary/2\n' });
});

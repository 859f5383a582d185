import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { freePorts } from '../../support/free-port.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';
import { runProgram, startProgram } from '../../support/processes/source-program.ts';

let home: string;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-examples-'));
});

afterEach(() => rm(home, { recursive: true }));

describe('the examples', () => {
  it('use grpc-js stubs on a mokv channel', async () => {
    const node = await NodeProcess.create(home);
    await node.start();
    try {
      expect(await runProgram('example/grpc-js.ts', [node.endpoint, join(home, '.mokv')])).toEqual({
        code: 0,
        stdout: 'hello\n',
      });
    } finally {
      await node.end('SIGTERM');
    }
  });

  it('test a service against an in-process node', async () => {
    expect(await runProgram('example/service-tests.ts', [])).toMatchObject({ code: 0 });
  });
});

/** These programs discover the cluster the same way as the CLI. */
describe('the small programs', () => {
  let directory: string;
  let node: NodeProcess;
  let env: Record<string, string>;

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'mokv-examples-'));
    node = await NodeProcess.create(directory);
    await node.start();
    env = { HOME: directory, MOKV_ENDPOINTS: node.endpoint };
  });
  afterAll(async () => {
    await node.end('SIGTERM');
    await rm(directory, { recursive: true });
  });

  it.each([
    ['config.ts', 'hello, Ada\ngood morning, Ada\n'],
    ['cache.ts', 'counting\n8200000000\n8200000000\n'],
    ['cron.ts', 'waiting for leadership\nreport 1\nreport 2\nreport 3\n'],
    ['lock.ts', 'the disk is full\nmigrated\n'],
    ['rate-limit.ts', '3 of 5 requests are allowed\n'],
    ['queue.ts', 'done once each: a.png b.png c.png d.png\n'],
    ['sessions.ts', "{ user: 'ada', visits: 1 } { user: 'ada', visits: 2 }\nundefined\n"],
  ])('%s prints the expected output and exits', async (name, stdout) => {
    expect(await runProgram(`example/${name}`, [], { env })).toEqual({ code: 0, stdout });
  });

  it('load.ts loads lines', async () => {
    const stdin = 'apple,1.20\nbread,3\n\n';
    const loaded = await runProgram('example/load.ts', [], { env, stdin });
    expect(loaded).toEqual({ code: 0, stdout: '2 prices\n' });
  });

  it('health.ts reports cluster availability to a load balancer', async () => {
    const [port = 0] = await freePorts(1);
    const child = startProgram('example/health.ts', [`${port}`], { env });
    const ready = async (): Promise<number> =>
      (await fetch(`http://127.0.0.1:${port}/ready`).catch(() => undefined))?.status ?? 0;
    try {
      await expect.poll(ready).toBe(200);
      await node.end('SIGTERM');
      await expect.poll(ready).toBe(503);
      await node.start();
      await expect.poll(ready).toBe(200);
    } finally {
      child.kill('SIGTERM');
      await once(child, 'close');
    }
  });
});

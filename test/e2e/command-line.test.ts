import { once } from 'node:events';
import { globSync, statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { until } from '../support/poll.ts';
import { CommandProcess, mokv, NodeProcess } from '../support/processes/mokv-process.ts';
import { createIdentities, FakeServer } from '../support/server/fake-server.ts';

let home: string;
let server: FakeServer;
let env: Record<string, string>;

beforeAll(async () => {
  home = await createIdentities();
  server = await new FakeServer({ home }).start();
  server.isMoekv = true;
  server.store.putAll(
    Array.from({ length: 20_000 }, (_, index) => [`key-${index}`, Buffer.from('v')]),
  );
  env = { HOME: home, MOKV_ENDPOINTS: server.endpoint };
});

afterAll(async () => {
  server.stop();
  await rm(home, { recursive: true });
});

it('passes binary data through stdin and stdout unchanged', async () => {
  const value = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
  expect(await mokv(['set', 'bytes'], { env, stdin: value })).toEqual({
    code: 0,
    stdout: 'OK\n',
    stderr: '',
  });
  expect(await mokv(['get', 'bytes'], { env })).toEqual({
    code: 0,
    stdout: value.toString('latin1'),
    stderr: '',
  });
});

it('reuses the compile cache on the second run', async () => {
  const cache = join(home, 'cache');
  const filesAfterRun = async () => {
    const { code } = await mokv(['get', 'key-1'], { env: { ...env, NODE_COMPILE_CACHE: cache } });
    expect(code).toBe(0);
    return globSync(join(cache, 'mokv/*/*')).map((file) => `${file} ${statSync(file).mtimeMs}`);
  };
  const saved = await filesAfterRun();
  expect(saved).not.toEqual([]);
  expect(await filesAfterRun()).toEqual(saved);
});

it("reuses the compile cache on a node's second start", async () => {
  const cache = join(home, 'cache-of-node');
  const node = await NodeProcess.create(join(home, 'node'));
  node.prefix = ['env', `NODE_COMPILE_CACHE=${cache}`];
  onTestFinished(async () => void (await node.end('SIGKILL')));
  const filesAfterStart = async () => {
    await node.start();
    server.isMoekv = true;
    await node.end('SIGKILL');
    const files = globSync(join(cache, 'mokv/*/*-serve-*'));
    return files.map((file) => `${file} ${statSync(file).mtimeMs}`);
  };
  const saved = await filesAfterStart();
  expect(saved).not.toEqual([]);
  expect(await filesAfterStart()).toEqual(saved);
});

it('exits quietly when stdout is closed', async () => {
  const { child } = new CommandProcess(['list'], env);
  let stderr = '';
  child.stderr.on('data', (chunk: Buffer) => {
    stderr += chunk.toString();
  });
  child.stdout.once('data', () => child.stdout.destroy());
  const [code] = await once(child, 'close');
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
});

it.each([
  ['SIGINT', 130],
  ['SIGTERM', 143],
] as const)('exits with the conventional code for %s', async (signal, code) => {
  server.behavior = () => 'hang';
  const calls = server.calls.length;
  const { child } = new CommandProcess(['get', 'a'], env);
  await until('the call to arrive', () => (server.calls.length > calls ? true : undefined));
  child.kill(signal);
  expect(await once(child, 'close')).toEqual([code, null]);
  server.behavior = () => 'respond';
});

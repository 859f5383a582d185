import { mkdtemp, rm } from 'node:fs/promises';
import { connect } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { connect as connectClient } from '../../../src/client/index.ts';
import { hasProgram } from '../../support/prerequisites.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';

it('accepts the 1,000 clients of etcdctl check perf from one address', async () => {
  expect(await acceptedOf(1000, await startNode([]))).toBe(1000);
});

it.runIf(hasProgram('prlimit', 'tests with few open files', '--version'))(
  'reserves file descriptors for storage and logs a warning',
  async () => {
    const node = await startNode(['prlimit', '--nofile=256:256']);
    expect(await acceptedOf(300, node)).toBe(180);
    await node.logged('too few open files for connections-max');
    expect(await node.isReady()).toBe(true);
  },
);

it('reports which limit a client has hit', async () => {
  const node = await startNode([], ['--connections-per-addr-max', '32']);
  expect(await acceptedOf(33, node)).toBe(32);
  const words =
    'too many connections from this address: 32 are open, the maximum allowed by connections-per-addr-max';
  const answer = await fetch(`http://${node.endpoint}/v3/kv/range`, {
    method: 'POST',
    body: '{"key":"YQ=="}',
  });
  expect([answer.status, await answer.text()]).toEqual([503, expect.stringContaining(words)]);
  const own = await fetch(`http://${node.endpoint}/v1/keys/a`);
  expect([own.status, await own.text()]).toEqual([429, expect.stringContaining(words)]);
  await using client = await connectClient(node.endpoint, { tls: false });
  await expect(client.set('a', 'b', { timeoutMs: 1000 })).rejects.toThrow(words);
});

async function startNode(
  prefix: readonly string[],
  flags: readonly string[] = [],
): Promise<NodeProcess> {
  const home = await mkdtemp(join(tmpdir(), 'mokv-connections-'));
  const node = await NodeProcess.create(home, ['--insecure', ...flags]);
  onTestFinished(async () => {
    await node.end('SIGKILL');
    await rm(home, { recursive: true });
  });
  node.prefix = prefix;
  await node.start();
  return node;
}

/** Opens `count` connections sequentially and returns how many were served. */
async function acceptedOf(count: number, node: NodeProcess): Promise<number> {
  let served = 0;
  for (let opened = 0; opened < count; opened += 1) {
    const session = connect(`http://${node.endpoint}`).on('error', () => {}); // handled by the request's listeners
    onTestFinished(() => session.destroy());
    const status = await new Promise((settle) => {
      const request = session.request({ ':path': '/version' }).resume();
      request
        .on('response', (headers) => settle(headers[':status']))
        .on('error', settle)
        .on('close', () => settle(0));
    });
    if (status === 200) served += 1;
  }
  return served;
}

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { connect } from '../../../src/client/connect.ts';
import type { KvClient } from '../../../src/client/kv-client.ts';
import type { AttemptTrace } from '../../../src/client/routing/routing-options.ts';
import { until } from '../../support/poll.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';
import { PortForward } from '../../support/processes/port-forward.ts';

let home: string;
let forward: PortForward | undefined;
let client: KvClient | undefined;
const nodes: NodeProcess[] = [];

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-moved-'));
});

afterEach(async () => {
  client?.close();
  forward?.close();
  for (const node of nodes.splice(0)) await node.end('SIGKILL');
  await rm(home, { recursive: true });
});

it('a client rediscovers a moved server through its endpoint and verifies its certificate', async () => {
  const created = await NodeProcess.create(home, ['--node-name', 'n1']);
  const { rpc, gossip } = created.ports;
  const startAt = async (host: string): Promise<NodeProcess> => {
    const node = created.with('--bind-addr', `${host}:${gossip}`);
    nodes.push(node);
    await node.start();
    return node;
  };
  const before = await startAt('127.0.0.2');
  const entrance = await PortForward.to({ host: '127.0.0.2', port: rpc });
  forward = entrance;
  const file = (name: string): string => join(home, '.mokv', name);
  const attempts: AttemptTrace[] = [];
  const caller = await connect(entrance.endpoint, {
    ...{ ca: file('ca.pem'), cert: file('root-client.pem'), key: file('root-client-key.pem') },
    trace: (attempt) => attempts.push(attempt),
  });
  client = caller;
  /** Waits until the client has discovered the leader at `host` and stopped using the port forward. */
  const untilCalledAt = (host: string) =>
    until(`calls at ${host}`, async () => {
      await caller.set('k', Buffer.from(host));
      return attempts.at(-1)?.server === `${host}:${rpc}` || undefined;
    });
  await untilCalledAt('127.0.0.2');

  await before.end('SIGTERM');
  const after = await startAt('127.0.0.3');
  entrance.target = { host: '127.0.0.3', port: rpc };
  expect((await caller.get('k')).value).toEqual(Buffer.from('127.0.0.2'));
  await untilCalledAt('127.0.0.3');
  const there = ['-e', `127.0.0.3:${rpc}`];
  expect(await after.run([...there, 'get', 'k'])).toMatchObject({ code: 0, stdout: '127.0.0.3' });
});

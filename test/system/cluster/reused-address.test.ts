import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { connect } from '../../../src/client/connect.ts';
import type { ClientOptions, KvClient } from '../../../src/client/kv-client.ts';
import type { AttemptTrace } from '../../../src/client/routing/routing-options.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import { parseEndpoint } from '../../../src/shared/net/host-port.ts';
import { until } from '../../support/poll.ts';
import { mokv, NodeProcess } from '../../support/processes/mokv-process.ts';
import {
  createGossipCluster,
  untilReady,
  untilVoters,
} from '../../support/processes/node-clusters.ts';

const refusal = {
  code: 'UNAVAILABLE',
  message: expect.stringMatching(/belongs to cluster [0-9a-f]{16}, but the client expects cluster/),
  metadata: { reason: 'other-cluster' },
};

describe('an address reassigned to a node in another cluster', () => {
  let home: string;
  const nodes: NodeProcess[] = [];
  const clients: KvClient[] = [];

  beforeEach(async () => {
    home = await mkdtemp(join(tmpdir(), 'mokv-taken-'));
  });

  afterEach(async () => {
    for (const client of clients.splice(0)) await client.close();
    for (const node of nodes.splice(0)) await node.end('SIGKILL');
    await rm(home, { recursive: true });
  });

  it('serves no reads or writes, while the remaining members keep working', async () => {
    const members = await createGossipCluster(home);
    nodes.push(...members);
    for (const node of members) node.spawn();
    await untilReady(members);
    await untilVoters(members[0], ['n1', 'n2', 'n3']);
    const taken = members[2];
    const attempts: AttemptTrace[] = [];
    const client = await clientOf(members, {
      // Requests that any node can serve go to this address first.
      home: parseEndpoint(taken.endpoint),
      trace: (attempt) => attempts.push(attempt),
    });
    await client.set('k', Buffer.from('ours'));
    await taken.end('SIGKILL');
    const other = await founderAt(taken, 'x1');
    await other.start();
    expect(await other.run(['set', 'k', 'theirs'])).toMatchObject({ code: 0 });

    attempts.length = 0;
    for (const key of ['a', 'b', 'c']) {
      await client.set(key, Buffer.from('1'));
      expect((await client.get('k')).value).toEqual(Buffer.from('ours'));
      expect((await client.get('k', { consistency: 'stale' })).value).toEqual(Buffer.from('ours'));
    }
    expect(attempts).toContainEqual(expect.objectContaining({ server: taken.endpoint }));
    for (const { server, failure } of attempts) {
      if (server === taken.endpoint) expect(failure).toMatchObject(refusal);
    }
    expect(await members[0].run(['member', 'add', 'x1', other.endpoint])).toMatchObject({
      code: 4,
      stderr: expect.stringMatching(/^mokv: x1 belongs to cluster [0-9a-f]{16}, not to /),
    });
    expect(await keysOf(other)).toEqual(['k']);
    expect(await keysOf(members[0])).toEqual(['a', 'b', 'c', 'k']);
  });

  it('fails fast if it is the only known address, as soon as the other cluster starts', async () => {
    await mokv(['cert', 'init', '--node-name', 'n1'], { env: { HOME: home } });
    const first = await NodeProcess.create(home, ['--node-name', 'n1', ...dataDir('first')]);
    nodes.push(first);
    await first.start();
    const client = await clientOf([first]);
    await client.set('k', Buffer.from('1'));
    const own = { env: { HOME: home } };
    await mokv(['context', 'add', 'own', '-e', first.endpoint], own);
    expect(await mokv(['context', 'test', '--pin'], own)).toMatchObject({ code: 0 });
    expect(await mokv(['get', 'k'], own)).toMatchObject({ code: 0, stdout: '1' });
    await first.end('SIGKILL');

    const second = await founderAt(first, 'n1');
    second.spawn();
    const failure = await until('the refusal', async () => {
      const answer = await client
        .set('lost', Buffer.from('1'), { deadline: Date.now() + 200 })
        .catch((error: unknown) => error);
      if (!(answer instanceof MokvError)) throw new Error('the other cluster took a write');
      return answer.metadata.reason === 'other-cluster' ? answer : undefined;
    });
    expect(failure).toMatchObject(refusal);
    const long = { deadline: Date.now() + 600_000 };
    await expect(client.get('k', long)).rejects.toMatchObject(refusal);
    await expect(client.watch({ prefix: 'k' }).next()).rejects.toMatchObject(refusal);
    const together = ['a', 'b', 'c'].map((key) => client.set(key, Buffer.from('1'), long));
    for (const result of await Promise.allSettled(together)) {
      expect(result).toMatchObject({ status: 'rejected', reason: refusal });
    }
    expect(await keysOf(second)).toEqual([]);

    expect(await mokv(['set', 'k', '2'], own)).toMatchObject({
      code: 6,
      stderr: expect.stringMatching(
        /^mokv: n1 belongs to .*\nhint: .*: mokv context test own --pin\n$/,
      ),
    });
    expect(await mokv(['context', 'test', 'own', '--pin'], own)).toMatchObject({ code: 0 });
    expect(await mokv(['get', 'k'], own)).toMatchObject({ code: 3 });
  });

  /**
   * Creates a new cluster's first node on the same RPC port. It shares the CA, so TLS cannot distinguish the clusters.
   */
  async function founderAt({ ports }: NodeProcess, name: string): Promise<NodeProcess> {
    const made = await mokv(['cert', 'peer', name, '--force'], { env: { HOME: home } });
    expect(made).toMatchObject({ code: 0 });
    const file = (ending: string): string => join(home, '.mokv', `${name}-peer${ending}.pem`);
    const identity = ['--peer-tls-cert-file', file(''), '--peer-tls-key-file', file('-key')];
    const flags = ['--node-name', name, ...dataDir('other'), ...identity];
    const founder = await NodeProcess.create(home, flags, { rpc: ports.rpc });
    nodes.push(founder);
    return founder;
  }

  async function clientOf(
    servers: readonly NodeProcess[],
    options: ClientOptions = {},
  ): Promise<KvClient> {
    const file = (name: string): string => join(home, '.mokv', name);
    const client = await connect(servers.map(({ endpoint }) => endpoint).join(','), {
      ca: file('ca.pem'),
      cert: file('root-client.pem'),
      key: file('root-client-key.pem'),
      ...options,
    });
    clients.push(client);
    return client;
  }

  function dataDir(name: string): readonly string[] {
    return ['--data-dir', join(home, name)];
  }
});

async function keysOf(node: NodeProcess): Promise<readonly string[]> {
  const { code, stdout, stderr } = await node.run(['list']);
  if (code !== 0) throw new Error(stderr);
  return stdout.split('\n').filter((line) => line !== '');
}

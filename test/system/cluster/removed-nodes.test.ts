import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { api } from '../../../src/api/gen/messages.js';
import { kvService } from '../../../src/api/services.ts';
import { until } from '../../support/poll.ts';
import type { NodeProcess } from '../../support/processes/mokv-process.ts';
import {
  createGossipCluster,
  createJoiner,
  rolesOf,
  startThreeNodes,
  untilVoters,
} from '../../support/processes/node-clusters.ts';
import { RawClient } from '../../support/raw-client.ts';

describe('a removed node', () => {
  let home: string;
  let nodes: readonly NodeProcess[];

  beforeAll(async () => {
    home = await mkdtemp(join(tmpdir(), 'mokv-removed-'));
    nodes = await startThreeNodes(home);
  });

  afterAll(async () => {
    for (const node of nodes) await node.end('SIGKILL');
    await rm(home, { recursive: true });
  });

  it('rejects reads after a restart if it was removed while down', async () => {
    const [n1, , n3] = nodes as [NodeProcess, NodeProcess, NodeProcess];
    await n1.run(['set', 'k', 'old']);
    await n3.end('SIGKILL');
    expect(await n1.run(['member', 'remove', 'n3', '-y'])).toMatchObject({ code: 0 });
    await n1.run(['set', 'k', 'new']);
    n3.spawn();
    await untilRefused(n3, 'n3');
    const client = new RawClient(n3.endpoint, home);
    await expect(
      client.unary(kvService.get, { key: 'k' }).finally(() => client.close()),
    ).rejects.toThrow('n3 has no leader because it was removed');
  });

  it('rejects reads if it was removed while running', async () => {
    const [n1, n2] = nodes as [NodeProcess, NodeProcess];
    expect(await n1.run(['member', 'remove', 'n2', '-y'])).toMatchObject({ code: 0 });
    await untilRefused(n2, 'n2');
  });

  /** Waits until the node rejects even stale reads, which need no leader. */
  async function untilRefused({ endpoint }: NodeProcess, id: string): Promise<void> {
    const client = new RawClient(endpoint, home);
    const stale = { key: 'k', consistency: api.Consistency.CONSISTENCY_STALE };
    await until(`the refusal of ${id}`, async () => {
      const outcome = await client.unary(kvService.get, stale).catch((error: unknown) => error);
      return `${outcome}`.includes(`${id} was removed from the cluster`) || undefined;
    });
    client.close();
  }
});

describe('a removed node without its data', () => {
  let home: string;
  let nodes: readonly [NodeProcess, NodeProcess, NodeProcess];

  beforeEach(async () => {
    home = await mkdtemp(join(tmpdir(), 'mokv-expelled-'));
    nodes = await createGossipCluster(home);
  });

  afterEach(async () => {
    for (const node of nodes) await node.end('SIGKILL');
    await rm(home, { recursive: true });
  });

  it('rejoins only when added explicitly', async () => {
    const [n1, n2, n3] = nodes;
    for (const node of nodes) node.spawn();
    await untilVoters(n1, ['n1', 'n2', 'n3']);
    expect(await n1.run(['member', 'remove', 'n3', '-y'])).toMatchObject({ code: 0, stderr: '' });
    await n3.end('SIGKILL');
    await rm(join(home, 'n3'), { recursive: true });
    n3.spawn();
    const asks = 'a node that was removed asks to join again';
    await until('its wish', () => [n1, n2].some(({ log }) => log.includes(asks)) || undefined);
    expect(Object.keys(await rolesOf(n1)).sort()).toEqual(['n1', 'n2']);
    expect(await n1.run(['member', 'add', 'n3', n3.endpoint])).toMatchObject({
      code: 0,
      stderr: '',
    });
    await untilVoters(n1, ['n1', 'n2', 'n3']);
  });
});

describe('the leader', () => {
  const flags = ['--remove-dead-after', '10s'];

  let home: string;
  const nodes: NodeProcess[] = [];

  beforeEach(async () => {
    home = await mkdtemp(join(tmpdir(), 'mokv-dead-'));
    nodes.push(...(await createGossipCluster(home, flags)));
    nodes.push(await createJoiner(home, 'n4', nodes.slice(0, 1), flags));
  });

  afterEach(async () => {
    for (const node of nodes.splice(0)) await node.end('SIGKILL');
    await rm(home, { recursive: true });
  });

  it('removes the fourth voter when it has been dead for long enough', async () => {
    const [n1, , n3, n4] = nodes;
    if (n1 === undefined || n3 === undefined || n4 === undefined) throw new Error('no such node');
    for (const node of nodes) node.spawn();
    await untilVoters(n1, ['n1', 'n2', 'n3', 'n4']);
    await n4.end('SIGKILL');
    await untilVoters(n1, ['n1', 'n2', 'n3']);
    const reason =
      'without n4 3 of 4 voters would be up and caught up; a quorum needs 3; 3 voters remain';
    // Log output is written asynchronously.
    await until(
      'the reason in a log',
      () => nodes.some(({ log }) => log.includes(reason)) || undefined,
    );
    expect(await n3.run(['set', 'k', 'v'])).toMatchObject({ code: 0 });
  });
});

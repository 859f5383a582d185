import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { connect } from '../../../src/client/connect.ts';
import type { NodeProcess } from '../../support/processes/mokv-process.ts';
import { startThreeNodes, untilReady } from '../../support/processes/node-clusters.ts';

const patient = { patienceMs: 30_000 };
const keys = Array.from({ length: 3000 }, (_, index) => `${index}`.padStart(4, '0'));
const value = 'v'.repeat(100);

let home: string;
let nodes: readonly NodeProcess[];
let client: Awaited<ReturnType<typeof connect>>;

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-maintenance-'));
  nodes = await startThreeNodes(home);
  const file = (name: string): string => join(home, '.mokv', name);
  client = await connect(nodes.map(({ endpoint }) => endpoint).join(), {
    ca: file('ca.pem'),
    cert: file('root-client.pem'),
    key: file('root-client-key.pem'),
    timeoutMs: 30_000,
  });
  await client.import(keys.map((key) => ({ key: `base/${key}`, value })));
});

afterAll(async () => {
  client.close();
  await Promise.all(nodes.map((node) => node.end('SIGKILL')));
  await rm(home, { recursive: true });
});

it('restores a snapshot when leadership moves in the middle', async () => {
  const parts = await collect(client.cluster.saveSnapshot());
  const data = parts.flatMap((part) => (part.data?.length ? [part.data] : []));
  await client.set('later', value);
  let reads = 0;
  async function* read(): AsyncIterable<Uint8Array> {
    reads += 1;
    const isFirst = reads === 1;
    yield* data.slice(0, -1);
    if (isFirst) await client.cluster.transferLeadership(undefined, patient);
    yield* data.slice(-1);
  }
  const { keys: restored } = await client.cluster.restoreSnapshot({ read }, patient);
  expect(restored).toBe(parts[0]?.summary?.keys);
  expect(reads).toBeGreaterThan(1);
  expect(await client.find('later')).toBeUndefined();
});

it('stops an import at the first key that a guard refuses', async () => {
  await client.guards.set('guarded/', { schema: { type: 'string', pattern: '^v' } });
  const items = keys.map((key) => ({ key: `guarded/${key}`, value: key === '0300' ? 'x' : value }));
  await expect(client.import(items)).rejects.toMatchObject({
    metadata: { reason: 'schema', written: '300' },
  });
  expect(await itemsOf('guarded/')).toHaveLength(300);
});

it('imports, lists and saves through leader transfers and a rolling restart', async () => {
  await duringMaintenance(
    async (round) => {
      const prefix = `twice/${round}/`;
      const items = keys.flatMap((key) =>
        ['first', 'second'].map((value) => ({ key: `${prefix}${key}`, value, ttlMs: 600_000 })),
      );
      const { written, skipped } = await client.import(items, { ...patient, ifAbsent: true });
      expect({ written, skipped }).toEqual({ written: keys.length, skipped: keys.length });
      const stored = await itemsOf(prefix);
      expect(stored.filter((item) => `${item.value}` === 'first')).toHaveLength(keys.length);
    },
    async (round) => {
      const prefix = `once/${round}/`;
      const items = keys.map((key) => ({ key: `${prefix}${key}`, value }));
      expect(await client.import(items, patient)).toMatchObject({ written: keys.length });
      const stored = await itemsOf(prefix);
      const revisions = stored.map(({ modRevision }) => modRevision);
      expect(stored.filter(({ version }) => version === 1)).toHaveLength(keys.length);
      expect(revisions).toEqual(revisions.toSorted((one, other) => one - other));
    },
    async () => {
      const endpoints = nodes.map(({ endpoint }) => endpoint).join();
      const save = ['snapshot', 'save', '--force', join(home, 'backup'), '-e', endpoints];
      expect(await nodes[0]?.run(save)).toMatchObject({ code: 0 });
    },
  );
});

/** Repeats each operation until leadership has moved three times and every node has restarted. */
async function duringMaintenance(...operations: ((round: number) => Promise<void>)[]) {
  let isOver = false;
  const maintain = async (): Promise<void> => {
    for (const node of nodes) {
      await client.cluster.transferLeadership(undefined, patient);
      expect(await node.end('SIGTERM')).toBe(0);
      node.spawn();
      await untilReady(nodes);
    }
    isOver = true;
  };
  const repeated = operations.map(async (operation) => {
    for (let round = 0; !isOver; round += 1) await operation(round);
  });
  await Promise.all([maintain(), ...repeated]).finally(() => {
    isOver = true;
  });
}

async function itemsOf(prefix: string) {
  const entries = await collect(client.rangeAll({ prefix }, patient));
  return entries.filter((entry) => entry.type === 'item');
}

async function collect<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const all: Item[] = [];
  for await (const item of items) all.push(item);
  return all;
}

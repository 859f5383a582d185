import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runAgainst } from '../../../test/support/cli/command-node.ts';
import type { mokv } from '../../api/gen/messages.js';
import { startNode } from '../../node/embed.ts';

type Kind = Exclude<keyof mokv.v1.IOperationResult, 'get' | 'kind' | `$${string}`>;
type Write = readonly [line: string, exit: number, record: object, stdin?: string];

/** Adding a result kind is a compile error until it has a test case here. */
const writes: Record<Kind, readonly Write[]> = {
  set: [
    ['lease grant 1h', 0, { lease_id: '1', granted_ttl_ms: 3_600_000 }],
    ['set a x --lease 1', 0, { created: true }],
    ['incr n 5', 0, { value: '5' }],
  ],
  touch: [['ttl n --set 1h', 0, { rev: 3 }]],
  txn: [
    ['txn', 0, { succeeded: true, rev: 4 }, 'then: [{op: incr, key: t}]'],
    [
      'txn',
      4,
      { succeeded: false, rev: 5 },
      'compares: [{key: t, rev: 0}]\nelse: [{op: incr, key: t}]',
    ],
  ],
  failure: [
    ['set a y --if-absent', 4, {}],
    ['incr a', 4, {}],
    ['ttl none --clear', 3, {}],
    ['lease revoke 99', 3, {}],
  ],
  delete: [['delete n', 0, { deleted: 1 }]],
  deleteRange: [
    ['delete --prefix t -y', 0, { deleted: 1 }],
    ['lease revoke 1', 0, { deleted: 1 }],
  ],
};

it('reports every kind of write, also after a snapshot and a restart', async () => {
  const dataDir = await mkdtemp(join(tmpdir(), 'mokv-outcome-'));
  let node = await startNode({ dataDir });
  onTestFinished(() => node.stop().then(() => rm(dataDir, { recursive: true })));
  const all = Object.values(writes).flat();
  for (const [id, [line, exit, , stdin = '']] of all.entries())
    expect(await runAgainst(node, `${line} --request-id w${id}`, { stdin }), line).toMatchObject({
      exit,
    });
  const check = async (): Promise<void> => {
    for (const [id, [line, exit, record]] of all.entries()) {
      const found = await runAgainst(node, `outcome w${id} -j`);
      expect([found.exit, JSON.parse(found.stdout || '{}')], line).toMatchObject([exit, record]);
      expect(found.stderr).not.toContain('no write');
    }
  };
  await check();
  expect(await runAgainst(node, 'raft compact')).toMatchObject({ exit: 0 });
  await node.stop();
  node = await startNode({ dataDir });
  await check();
});

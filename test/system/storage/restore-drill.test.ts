import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { NodeProcess } from '../../support/processes/mokv-process.ts';
import { saveOnceRecorded } from '../../support/processes/recorded-backups.ts';

const root = await mkdtemp(join(tmpdir(), 'mokv-drill-'));
const file = join(root, 'nightly.snap');
const nodes: NodeProcess[] = [];
let production: NodeProcess;

beforeAll(async () => {
  production = await createNode('--backup-dir', join(root, 'backups'));
  await production.start();
  await mustRun(production, 'set', 'a', '1');
  await saveOnceRecorded(production, file);
  await production.end('SIGTERM');
});

afterAll(async () => {
  await Promise.all(nodes.map((node) => node.end('SIGKILL')));
  await rm(root, { recursive: true });
});

it('passes `check` on a new node, with a notice that can be dismissed', async () => {
  const scratch = await createNode();
  await scratch.start();
  await mustRun(scratch, 'snapshot', 'restore', file, '-y');
  await mustRun(scratch, 'check');
  expect(await backupSeverity(scratch)).toBe('notice');
  await mustRun(scratch, 'snapshot', 'dismiss');
  expect(await backupSeverity(scratch)).toBeUndefined();
});

it('passes `check` after an offline restore', async () => {
  const scratch = await createNode();
  const env = { MOKV_RPC_PORT: `${scratch.ports.rpc}` };
  expect(await scratch.run(['data', 'restore', file], { env })).toMatchObject({ code: 0 });
  await scratch.start();
  await mustRun(scratch, 'check');
  expect(await backupSeverity(scratch)).toBe('notice');
});

it('does not hide that the backups of the cluster itself have stopped', async () => {
  const bare = production.without('--backup-');
  nodes.push(bare);
  await bare.start();
  await mustRun(bare, 'snapshot', 'restore', file, '-y');
  expect(await bare.run(['check', '--timeout', '60s'])).toMatchObject({ code: 8 });
  expect(await backupSeverity(bare)).toBe('warning');
});

async function createNode(...flags: string[]): Promise<NodeProcess> {
  const node = await NodeProcess.create(await mkdtemp(join(root, 'home-')), flags);
  nodes.push(node);
  return node;
}

async function mustRun(node: NodeProcess, ...args: string[]): Promise<void> {
  expect(await node.run([...args, '--timeout', '60s'])).toMatchObject({ code: 0 });
}

async function backupSeverity(node: NodeProcess): Promise<string | undefined> {
  const { stdout } = await node.run(['doctor', '-j', '--timeout', '60s']);
  const findings: { code: string; severity: string }[] = JSON.parse(stdout).findings;
  return findings.find(({ code }) => code === 'backup-stopped')?.severity;
}

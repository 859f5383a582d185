import { fork } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { kvMethods } from '../../../src/node/server/etcd/kv-service.ts';
import { messageOf } from '../../../src/shared/errors.ts';
import { until } from '../../support/poll.ts';
import { keyAt } from '../load/key-source.ts';
import { cpuSecondsOf, residentBytesOf, untilQuiet } from '../load/process-cpu.ts';
import type { System } from '../systems/system.ts';
import { etcdOperations, withEtcdApi } from './etcd-operations.ts';
import { mokvOperations } from './mokv-operations.ts';
import type { Operation, OperationName, Store } from './operation.ts';
import type { Waits } from './probe.ts';

const limits = {
  idleMs: 3000,
  warmUpMs: 300,
  /** The waits count from so long before an operation that begins by itself. */
  earlyMs: 100,
  /** What the nodes do after they have answered belongs to the operation, for so long at most. */
  aftermathMs: 8000,
  /** Millions of keys take their time to load. */
  restartMs: 300_000,
} as const;

/** One operation on one system. */
export interface Row {
  readonly operation: OperationName;
  readonly system: System['name'];
  /** Until the operation was answered. */
  seconds?: number;
  /** Of one node, the mean. */
  cpuSeconds?: number;
  /** Of the largest node, afterwards. */
  residentBytes?: number;
  /** Of the other client. */
  waits?: Waits;
  readonly remarks: string[];
}

type Size = Omit<Store, 'leader'>;

/** The operations that the system has of these. One that fails gets a remark, and the others follow. */
export async function* measureSteadiness(
  system: System,
  size: Size,
  names: readonly OperationName[],
): AsyncGenerator<Row> {
  const idle: Operation = (_, measured) => measured(() => delay(limits.idleMs));
  const operations = { idle, ...(system.name === 'etcd' ? etcdOperations : mokvOperations) };
  let hasKeys = false;
  for (const name of names) {
    const operation = operations[name];
    if (operation === undefined && name !== 'restart') continue;
    const row: Row = { operation: name, system: system.name, remarks: [] };
    try {
      for (const program of system.programs) program.assertRunning();
      const store = { ...size, leader: await system.leader() };
      if (!hasKeys && name !== 'import') {
        await operations.import(store, async (work) => void (await work()));
        await untilQuiet(pidsOf(system), limits.aftermathMs);
      }
      hasKeys = !name.endsWith('delete');
      if (operation === undefined) await restart(system, store, row);
      else await operation(store, (work, beginMs) => beside(system, row, work, beginMs));
      row.residentBytes = Math.max(...pidsOf(system).map((pid) => residentBytesOf([pid])));
    } catch (error) {
      row.remarks.push(`failed: ${messageOf(error).split('\n')[0]}`);
    }
    yield row;
  }
}

/** Does the work while the other client calls the leader. */
async function beside(
  system: System,
  row: Row,
  work: () => Promise<unknown>,
  beginMs = 0,
): Promise<void> {
  const target = await system.leader();
  const plan = JSON.stringify({ system: system.name, target });
  const probe = fork(new URL('./probe.ts', import.meta.url), [plan]);
  const ended = once(probe, 'exit').then(() => Promise.reject(new Error('the other client ended')));
  ended.catch(() => undefined);
  const waits = async (): Promise<Waits> => {
    probe.send('waits', () => undefined);
    return (await Promise.race([once(probe, 'message'), ended]))[0];
  };
  try {
    await waits();
    await delay(Math.max(limits.warmUpMs, beginMs - Date.now() - limits.earlyMs));
    await waits();
    const pids = pidsOf(system);
    const cpuSeconds = cpuSecondsOf(pids);
    const startedMs = performance.now();
    await work().catch((error) => row.remarks.push(`failed: ${messageOf(error)}`));
    row.seconds = (performance.now() - startedMs) / 1000;
    await untilQuiet(pids, limits.aftermathMs);
    row.waits = await waits();
    row.cpuSeconds = (cpuSecondsOf(pids) - cpuSeconds) / pids.length;
    if (row.waits.failures > 0)
      row.remarks.push(`${row.waits.failures} calls of the other client failed`);
    if ((await system.leader()).port !== target.port) row.remarks.push('the leader changed');
  } finally {
    probe.kill();
  }
}

/** All nodes at once, from the start of their processes until a linearizable read is answered. */
async function restart(system: System, { leader, keys }: Store, row: Row): Promise<void> {
  await Promise.all(system.programs.map((program) => program.stop('SIGTERM')));
  const startedMs = performance.now();
  for (const program of system.programs) program.startAgain();
  const key = Buffer.from(keyAt(keys - 1));
  const read = () => {
    for (const program of system.programs) program.assertRunning();
    return withEtcdApi(leader, (ask) => ask(kvMethods.range, { key })).catch(() => undefined);
  };
  const { kvs } = await until('a linearizable read', read, limits.restartMs);
  row.seconds = (performance.now() - startedMs) / 1000;
  if (kvs.length !== 1) throw new Error('a key is missing after the restart');
  await untilQuiet(pidsOf(system), limits.aftermathMs);
  row.cpuSeconds = cpuSecondsOf(pidsOf(system)) / system.nodes;
}

function pidsOf({ programs }: System): number[] {
  return programs.map(({ pid }) => pid);
}

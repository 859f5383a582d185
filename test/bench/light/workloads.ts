import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { maintenanceMethods } from '../../../src/node/server/etcd/maintenance-service.ts';
import { WorkloadDriver } from '../clientv3/workload-driver.ts';
import { computeCost } from '../compare/costs.ts';
import { LoadGenerator } from '../load/load-generator.ts';
import { percentOfCore } from '../load/process-cpu.ts';
import { withEtcdApi } from '../systems/etcd-api.ts';
import { pidsOf, type System } from '../systems/system.ts';
import { RenewingClients } from './renewing-clients.ts';

const limits = {
  /** Lets the compilation and garbage collection after startup finish. */
  settleMs: 20_000,
  watchMs: 20_000,
  warmUpMs: 5000,
  measuredMs: 4000,
  coldWrites: 10_000,
  coldMsMax: 120_000,
} as const;

export interface Subject {
  readonly system: System;
  /** mokv.js. The client library is taken from the same folder. */
  readonly program: string;
}

/** Results by their title, which includes the unit. */
export type Figures = Readonly<Record<string, number>>;

export interface Workload {
  readonly name: string;
  /** Whether the systems use so little CPU that they can run at the same time. */
  readonly isMostlyIdle: boolean;
  measure(subject: Subject): Promise<Figures>;
}

/** Each workload starts on a new cluster. */
export const workloads: readonly Workload[] = [
  { name: 'occasional', isMostlyIdle: true, measure: measureOccasionalCalls },
  { name: 'sequential', isMostlyIdle: false, measure: measureSequentialSets },
  { name: 'client', isMostlyIdle: false, measure: measureClient },
];

const loneSets = { scenario: 'set', inFlight: 1, valueBytes: 128, keys: limits.coldWrites };

async function measureOccasionalCalls({ system }: Subject): Promise<Figures> {
  using generator = new LoadGenerator(system);
  await delay(limits.settleMs);
  const sets = await generator.measure({ ...loneSets, pauseMs: 500 }, 0, limits.watchMs);
  const setsPercent = (computeCost(sets) * sets.operations) / sets.seconds / 1e4;
  using clients = await RenewingClients.start(system, { clients: 100, intervalMs: 5000 });
  await delay(2 * limits.warmUpMs);
  const firstIndex = await logIndexOf(system);
  const renewalsPercent = await percentOfCore(pidsOf(system), limits.watchMs);
  const entries = (await logIndexOf(system)) - firstIndex;
  clients.assertRenewing();
  return {
    '2 sets per second, nodes (% of a core)': setsPercent,
    '20 lease renewals per second, nodes (% of a core)': renewalsPercent,
    '20 lease renewals per second, log entries per second': (1000 * entries) / limits.watchMs,
  };
}

async function logIndexOf(system: System): Promise<number> {
  const target = await system.leader();
  return (await withEtcdApi(target, (ask) => ask(maintenanceMethods.status, {}))).raftIndex;
}

async function measureSequentialSets({ system }: Subject): Promise<Figures> {
  using generator = new LoadGenerator(system);
  const cold = await generator.measure({ ...loneSets, isEveryKeyOnce: true }, 0, limits.coldMsMax);
  const warm = await generator.measure(loneSets, limits.warmUpMs, limits.measuredMs);
  return {
    'Sequential sets, the first 10,000, nodes (µs each)': computeCost(cold),
    'Sequential sets, warmed up, nodes (µs each)': computeCost(warm),
  };
}

async function measureClient(subject: Subject): Promise<Figures> {
  const measure = subject.system.name === 'etcd' ? measureClientv3 : measureLibrary;
  return {
    'Sequential sets, client library (µs each)': await measure(subject, 'put'),
    'Sequential gets, client library (µs each)': await measure(subject, 'get'),
  };
}

async function measureClientv3({ system }: Subject, operation: string): Promise<number> {
  const driver = await WorkloadDriver.start(system);
  try {
    const workload = { title: operation, operation, callers: 1 };
    await driver.measure(workload, limits.warmUpMs);
    return (await driver.measure(workload, limits.measuredMs)).clientCpuMicros;
  } finally {
    await driver.kill();
  }
}

async function measureLibrary({ system, program }: Subject, operation: string): Promise<number> {
  const { port, tls } = await system.leader();
  const { warmUpMs, measuredMs } = limits;
  const library = join(program, '../client.js');
  const plan = { library, endpoint: `127.0.0.1:${port}`, tls, operation, warmUpMs, measuredMs };
  const script = join(import.meta.dirname, '../library-process.ts');
  const { stdout } = await promisify(execFile)(process.execPath, [script, JSON.stringify(plan)]);
  return Number(stdout);
}

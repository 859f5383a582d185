import { existsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { kvMethods } from '../../../src/node/server/etcd/kv-service.ts';
import { messageOf } from '../../../src/shared/errors.ts';
import { keyAt } from '../load/key-source.ts';
import { LoadGenerator } from '../load/load-generator.ts';
import { longMs } from '../load/meter.ts';
import type { Measured, Target } from '../load/plan.ts';
import { cpuSecondsOf, machineBusy, residentBytesOf, untilQuiet } from '../load/process-cpu.ts';
import { withEtcdApi } from '../systems/etcd-api.ts';
import { pidsOf, type System, untilFound } from '../systems/system.ts';
import { DiskProbe } from './disk-probe.ts';
import { etcdOperations } from './etcd-operations.ts';
import { longestTurnMs, mokvOperations } from './mokv-operations.ts';
import {
  type Expiry,
  type Operation,
  type OperationName,
  type Store,
  valueBytes,
} from './operation.ts';

const limits = {
  /** The idle baseline runs about as long as the import, so it sees a similar number of background stalls. */
  idleMsPerKey: 0.06,
  warmUpMs: 300,
  /** How early to start measuring before a timer-triggered operation such as expiry. */
  earlyMs: 100,
  /** Maximum time to keep measuring background work after the operation has returned. */
  aftermathMs: 8000,
  /** Loading millions of keys is slow. */
  restartMs: 300_000,
} as const;

/** The latency probe. It pauses between calls to keep its own load low. */
const probeLoad = {
  scenario: 'set-and-get',
  inFlight: 1,
  keys: 1,
  valueBytes,
  pauseMs: 4,
} as const;

/** One operation on one system. */
export interface Row {
  readonly operation: OperationName;
  readonly system: System['name'];
  many: number;
  /** Time until the operation returned. */
  seconds?: number;
  /** Restarts only: time until a single restarted follower served a read. */
  followerSeconds?: number;
  /** Mean per node. */
  cpuSeconds?: number;
  /** Maximum across nodes after the operation. */
  residentBytes?: number;
  /** The probe client's latency. */
  waits?: Measured['latencyMs'];
  /** The probe's maximum latency, excluding disk stalls. */
  longestWithoutDiskMs?: number;
  /** The longest event loop delay on any node (mokv only). */
  longestTurnMs?: number;
  /** The machine's CPU utilization, from 0 to 1. */
  busy?: number;
  readonly remarks: string[];
}

type Size = Omit<Store, 'leader'>;

/** Runs the given operations that the system supports. A failure is recorded as a remark and does not stop the run. */
export async function* measureSteadiness(
  system: System,
  size: Size,
  names: readonly OperationName[],
): AsyncGenerator<Row> {
  const idle: Operation = (_, measured) => measured(() => delay(limits.idleMsPerKey * size.keys));
  const operations = { idle, ...(system.name === 'etcd' ? etcdOperations : mokvOperations) };
  using other = new LoadGenerator(system);
  await using disk = new DiskProbe(`${size.backupFile}.probe`);
  let hasKeys = false;
  for (const name of names) {
    const operation = operations[name];
    if (operation === undefined && name !== 'restart') continue;
    const row: Row = { operation: name, system: system.name, many: size.many, remarks: [] };
    try {
      const store = { ...size, leader: await system.leader() };
      if (!hasKeys && needsKeys(name, size)) {
        await operations.import(store, async (work) => void (await work()));
        await untilQuiet(pidsOf(system), limits.aftermathMs);
      }
      hasKeys = !name.endsWith('delete');
      if (operation === undefined) await restart(system, store, row);
      else
        await operation(store, (work, expiry) => measureDuring({ other, disk }, row, work, expiry));
      row.residentBytes = Math.max(...pidsOf(system).map((pid) => residentBytesOf([pid])));
    } catch (error) {
      row.remarks.push(`failed: ${messageOf(error).split('\n')[0]}`);
    }
    yield row;
  }
}

/** A restore needs no import if a backup already exists, since it brings back the previously deleted keys. */
function needsKeys(name: OperationName, { backupFile }: Size): boolean {
  return name === 'restore' ? !existsSync(backupFile) : name !== 'import';
}

/** Runs `work` while the probe client measures latency on the leader. */
async function measureDuring(
  { other, disk }: { readonly other: LoadGenerator; readonly disk: DiskProbe },
  row: Row,
  work: () => Promise<unknown>,
  expiry?: Expiry,
): Promise<void> {
  const { system } = other;
  row.many = expiry?.many ?? row.many;
  const { port } = await system.leader();
  const warmUpMs = Math.max(limits.warmUpMs, (expiry?.atMs ?? 0) - Date.now() - limits.earlyMs);
  let sinceMs = 0;
  const { latencyMs, longWaits, failures, serverCpuSeconds } = await other.measure(
    probeLoad,
    warmUpMs,
    async () => {
      sinceMs = Date.now();
      const startedMs = performance.now();
      const busySince = machineBusy();
      await work().catch((error) => row.remarks.push(`failed: ${messageOf(error)}`));
      row.seconds = (performance.now() - startedMs) / 1000;
      await untilQuiet(pidsOf(system), limits.aftermathMs);
      row.busy = busySince();
    },
  );
  if (system.name === 'mokv') row.longestTurnMs = await longestTurnMs(system, sinceMs);
  row.waits = latencyMs;
  const left = longWaits.map((wait) => disk.excludeStalls(wait));
  row.longestWithoutDiskMs = Math.max(Math.min(latencyMs.longest, longMs), ...left);
  row.cpuSeconds = serverCpuSeconds / system.nodes;
  if (failures > 0) row.remarks.push(`${failures} probe calls failed`);
  if ((await system.leader()).port !== port) row.remarks.push('the leader changed');
}

/** Restarts one follower, as in an upgrade, and then all nodes simultaneously. */
async function restart(system: System, { leader, keys }: Store, row: Row): Promise<void> {
  const place = system.ports.findIndex((port) => port !== leader.port);
  const [follower, port] = [system.programs[place], system.ports[place]];
  if (follower !== undefined && port !== undefined) {
    row.followerSeconds = await secondsToRestart([follower], { ...leader, port }, keys);
    await untilQuiet(pidsOf(system), limits.aftermathMs);
  }
  row.seconds = await secondsToRestart(system.programs, leader, keys);
  await untilQuiet(pidsOf(system), limits.aftermathMs);
  row.cpuSeconds = cpuSecondsOf(pidsOf(system)) / system.nodes;
}

/** Measures from process start until the target serves a linearizable read. */
async function secondsToRestart(
  programs: System['programs'],
  target: Target,
  keys: number,
): Promise<number> {
  await Promise.all(programs.map((program) => program.stop('SIGTERM')));
  const startedMs = performance.now();
  for (const program of programs) program.startAgain();
  const key = Buffer.from(keyAt(keys - 1));
  const read = () => withEtcdApi(target, (ask) => ask(kvMethods.range, { key }));
  const { kvs } = await untilFound(programs, 'a linearizable read', read, limits.restartMs);
  if (kvs.length !== 1) throw new Error('a key is missing after the restart');
  return (performance.now() - startedMs) / 1000;
}

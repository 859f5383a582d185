// etcd's API on three nodes of mokv and of etcd, which take turns under the same requests. Go builds etcd.
//   npm run bench:etcd-api -- [--rounds 3] [--plain]
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { etcdProgram, hasEtcdPrograms } from '../interop/etcd/programs.ts';
import type { Measured } from './load/plan.ts';
import { startLoad } from './load/start-load.ts';
import { setEveryKey } from './measure/load-on.ts';
import { describeMachine } from './measure/machine.ts';
import { type LoadResult, labelOf, summarised } from './measure/results.ts';
import { scenarioOf } from './scenarios/scenarios.ts';
import { roundsOf } from './settings.ts';
import { etcdVersion, startEtcd } from './systems/etcd-system.ts';
import { startMokv } from './systems/mokv-system.ts';
import type { System } from './systems/system.ts';

interface Load {
  readonly scenario: string;
  readonly through: 'leader' | 'follower';
  readonly inFlight: number;
}

// The most in flight come first, so that the code is compiled when single calls are timed.
const loads: readonly Load[] = [
  ...loadsOf('etcd-put', 'leader', [128, 16, 1]),
  ...loadsOf('etcd-put', 'follower', [128, 16, 1]),
  ...loadsOf('etcd-range', 'leader', [128, 16]),
  ...loadsOf('etcd-txn', 'leader', [128, 16]),
];
const nodes = 3;
const contents = { keys: 100_000, valueBytes: 128 };
const until = { type: 'time', warmUpMs: 1000, measuredMs: 2000 } as const;

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '3' }, plain: { type: 'boolean' } },
});
const rounds = roundsOf(values.rounds);
const security = values.plain ? 'plain' : 'TLS';
if (!hasEtcdPrograms('The measurements')) process.exit(1);
const commands = { etcd: await etcdProgram('etcd'), etcdctl: await etcdProgram('etcdctl') };

const directory = await mkdtemp(join(tmpdir(), 'mokv-etcd-api-'));
const systems: System[] = [];
try {
  const shape = { nodes, security, profileDirectory: undefined } as const;
  systems.push(await startMokv({ ...shape, directory: join(directory, 'mokv') }));
  systems.push(await startEtcd({ ...shape, directory: join(directory, 'etcd') }, commands));
  for (const system of systems) await setEveryKey(system, contents);
  printHead();
  for (const load of loads) printRow(load, await inTurns(load));
} finally {
  for (const system of systems) await system.stop();
  await rm(directory, { recursive: true });
}

function loadsOf(scenario: string, through: Load['through'], counts: readonly number[]): Load[] {
  return counts.map((inFlight) => ({ scenario, through, inFlight }));
}

async function inTurns(load: Load): Promise<LoadResult[]> {
  const measured = new Map(systems.map((system): [System, Measured[]] => [system, []]));
  for (let round = 0; round < rounds; round += 1) {
    for (const [system, results] of measured) results.push(await measure(system, load));
  }
  return [...measured].map(([system, results]) =>
    summarised({ ...load, ...contents, nodes, system: labelOf(system) }, results),
  );
}

async function measure(system: System, { through, ...load }: Load): Promise<Measured> {
  const leader = await system.leader();
  const follower = { ...leader, port: system.ports.find((port) => port !== leader.port) ?? 0 };
  const target = { leader, follower }[through];
  return startLoad({ ...load, ...contents, until, target, system: system.name, pids: system.pids });
}

function printHead(): void {
  const { mokv, node, cores, cpu } = describeMachine(false);
  process.stdout.write(`mokv ${mokv} on Node ${node}, etcd ${etcdVersion(commands.etcd)}, ${cores} cores of ${cpu}.
${nodes} nodes, ${security}, ${contents.keys} keys of ${contents.valueBytes} B, medians of ${rounds} rounds. Pairs are mokv / etcd.

| call | through | in flight | ratio | calls/s | p50 ms | p99 ms | CPU µs a call | failed |
| --- | --- | --: | --: | --: | --: | --: | --: | --: |
`);
}

function printRow({ scenario, through, inFlight }: Load, results: readonly LoadResult[]): void {
  const pair = (figure: Exclude<keyof LoadResult, 'scenario' | 'system'>, digits = 0): string =>
    results.map((result) => result[figure].toFixed(digits)).join(' / ');
  const [mokv = 0, etcd = 0] = results.map((result) => result.operationsPerSecond);
  const cells = [
    ...[scenarioOf(scenario).title, through, inFlight, (mokv / etcd).toFixed(2)],
    ...[pair('operationsPerSecond'), pair('p50Ms', 2), pair('p99Ms', 1)],
    ...[pair('serverCpuMicrosPerOperation'), pair('failures')],
  ];
  process.stdout.write(`| ${cells.join(' | ')} |\n`);
  if (results.some(({ failures }) => failures > 0)) process.exitCode = 1;
}

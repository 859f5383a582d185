// Throughput and latency of mokv and etcd with etcd's own Go client: npm run bench:clientv3 -- --help
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { orUsageError } from '../support/usage-error.ts';
import {
  type Round,
  type Workload,
  WorkloadDriver,
  workloads,
} from './clientv3/workload-driver.ts';
import { untilQuiet } from './load/process-cpu.ts';
import { describeMachine, scratchDirectory } from './measure/machine.ts';
import { median } from './measure/results.ts';
import { contendersOf } from './measure/start-systems.ts';
import { countText, table } from './report/words.ts';
import { parseChoices, parseCount } from './settings.ts';
import { pidsOf, stopSystem } from './systems/system.ts';

const operations = [...new Set(workloads.map(({ operation }) => operation))];
const systemNames = ['mokv', 'etcd'] as const;

const usage = `Runs the same workloads on three mokv nodes and three etcd nodes, using clientv3 with all endpoints, TLS and
default options. Exits 1 if a request fails or a response is wrong.
  --only NAMES     comma-separated: ${operations.join(', ')}
  --rounds N       rounds per workload and system; the median is reported (3)
  --warm-up N      seconds per workload and system before the first round (2)
  --systems NAMES  comma-separated: ${systemNames.join(', ')}
  --program FILE   mokv build to run (dist/mokv.js)
`;

const limits = {
  roundMs: 1500,
  /** Maximum wait for a system to finish its background work before the other system's turn. */
  settleMs: 1500,
  settlePollMs: 100,
} as const;

const settings = orUsageError(() => {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({
    options: {
      only: text,
      rounds: text,
      'warm-up': text,
      systems: text,
      program: text,
      help: { type: 'boolean' },
    },
  });
  return {
    ...values,
    only: parseChoices('--only', values.only, operations),
    rounds: parseCount('--rounds', values.rounds ?? '3'),
    warmUpMs: 1000 * parseCount('--warm-up', values['warm-up'] ?? '2'),
    systems: parseChoices('--systems', values.systems, systemNames),
  };
});
process.stdout.write(settings.help ? usage : await measure());

async function measure(): Promise<string> {
  const directory = await scratchDirectory();
  const remarks: string[] = [];
  const progress = (line: string): unknown => process.stderr.write(`${line}\n`);
  const contenders = await contendersOf({ settings, remarks, progress }, settings.systems);
  await using cleanup = new AsyncDisposableStack();
  const drivers: WorkloadDriver[] = [];
  for (const { name, description, start } of contenders) {
    remarks.push(`**${name}**: ${description}`);
    const system = await start({ nodes: 3, security: 'TLS', directory: join(directory, name) });
    cleanup.defer(() => stopSystem(system));
    drivers.push(cleanup.adopt(await WorkloadDriver.start(system), (driver) => driver.kill()));
  }
  const selected = workloads.filter(({ operation }) => settings.only.includes(operation));
  progress('warming up');
  for (const workload of selected) await takeTurns(drivers, workload, settings.warmUpMs);
  const rows: string[][] = [];
  for (const workload of selected) {
    progress(`${workload.title}, ${workload.callers} in flight`);
    const rounds: Map<string, Round>[] = [];
    while (rounds.length < settings.rounds)
      rounds.push(await takeTurns(drivers, workload, limits.roundMs));
    const [mokv, etcd] = systemNames.map((name) =>
      medianOf(rounds.flatMap((round) => round.get(name) ?? [])),
    );
    rows.push([workload.title, `${workload.callers}`, ...cellsOf(mokv, etcd)]);
  }
  const sections = [
    `${describeMachine()}. Rounds: ${settings.rounds}. Requests per second (p99 latency in ms), and CPU time of all nodes per request.`,
    table(['Workload', 'Callers', 'mokv', 'etcd', 'Ratio', 'mokv CPU (µs)', 'etcd CPU (µs)'], rows),
    remarks.map((remark) => `- ${remark}`).join('\n'),
  ];
  return `${sections.join('\n\n')}\n`;
}

/** Runs one round on each system, and returns the results by system name. */
async function takeTurns(
  drivers: readonly WorkloadDriver[],
  workload: Workload,
  ms: number,
): Promise<Map<string, Round>> {
  const results = new Map<string, Round>();
  for (const driver of drivers) {
    results.set(driver.system.name, await driver.measure(workload, ms));
    await untilQuiet(pidsOf(driver.system), limits.settleMs, limits.settlePollMs);
  }
  return results;
}

function medianOf(rounds: readonly Round[]): Round | undefined {
  if (rounds.length === 0) return undefined;
  const of = (figure: keyof Round): number => median(rounds.map((round) => round[figure]));
  return {
    operationsPerSecond: of('operationsPerSecond'),
    p99Ms: of('p99Ms'),
    cpuMicros: of('cpuMicros'),
    clientCpuMicros: of('clientCpuMicros'),
  };
}

function cellsOf(mokv: Round | undefined, etcd: Round | undefined): string[] {
  return [
    ...[mokv, etcd].map((one) =>
      one ? `${countText(one.operationsPerSecond)} (${one.p99Ms.toFixed(1)})` : '',
    ),
    mokv && etcd ? (mokv.operationsPerSecond / etcd.operationsPerSecond).toFixed(2) : '',
    ...[mokv, etcd].map((one) => (one ? countText(one.cpuMicros) : '')),
  ];
}

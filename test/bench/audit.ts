// The overhead of the audit log: node scripts/build.ts && node test/bench/audit.ts --help
import { join } from 'node:path';
import { LoadGenerator, type SystemLoad } from './load/load-generator.ts';
import type { Measured } from './load/plan.ts';
import { scratchDirectory } from './measure/machine.ts';
import { summarised } from './measure/results.ts';
import { parseCounts } from './settings.ts';
import { startMokv } from './systems/mokv-system.ts';

const usage = `Alternates the same load between a node that audits every write and one that audits none.
  --rounds N  rounds per measurement; the median is reported (15)
`;

const settings = parseCounts(usage, { rounds: 15 });
const contents = { keys: 10_000, valueBytes: 128 };

const directory = await scratchDirectory();
const generators = new Map<string, LoadGenerator>();
for (const [name, configuration] of [
  ['none', ''],
  ['all writes', "audit-writes: '*'\n"],
] as const) {
  const request = {
    nodes: 1,
    security: 'TLS',
    directory: join(directory, name),
    configuration,
  } as const;
  generators.set(name, new LoadGenerator(await startMokv(request)));
}
await compare({ ...contents, scenario: 'set', inFlight: 128 });
await compare({ ...contents, scenario: 'pipeline', inFlight: 8 });
process.exit();

async function compare(load: SystemLoad): Promise<void> {
  const measured = new Map([...generators.keys()].map((name): [string, Measured[]] => [name, []]));
  for (let round = 0; round < settings.rounds; round += 1) {
    for (const [name, generator] of generators) {
      measured.get(name)?.push(await generator.measure(load, 500, 1500));
    }
  }
  for (const [audited, rounds] of measured) {
    const { operationsPerSecond, serverCpuMicrosPerOperation } = summarised(rounds);
    const rate = `${operationsPerSecond.toFixed(0)}/s`;
    const cpu = `CPU ${serverCpuMicrosPerOperation.toFixed(2)} us`;
    process.stdout.write(`${load.scenario.padEnd(10)} ${audited.padEnd(11)} ${rate} ${cpu}\n`);
  }
}

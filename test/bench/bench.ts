// Benchmarks mokv against etcd, NATS and Redis. Run `npm run bench`, or pass options (see --help):
//   node test/bench/bench.ts --only set --systems mokv,etcd
// Throughput is only comparable within a single run; see docs/benchmarks.

import { orUsageError } from '../support/usage-error.ts';
import { describeMachine, scratchDirectory } from './measure/machine.ts';
import { measureCommands } from './measure/measure-commands.ts';
import { measureIdle } from './measure/measure-idle.ts';
import { measureLoads } from './measure/measure-loads.ts';
import type { CommandResult, IdleResult, Results } from './measure/results.ts';
import { type BenchRun, contendersOf, tryOrRemark } from './measure/start-systems.ts';
import { profileReport } from './profile/profile-report.ts';
import { markdownOf } from './report/markdown.ts';
import { writeReport } from './report/write-report.ts';
import { type BenchSettings, parseBenchSettings, usage } from './settings.ts';

const chosen = orUsageError(() => parseBenchSettings(process.argv.slice(2)));
if (chosen === undefined) process.stdout.write(usage);
else await bench(chosen);

async function bench(settings: BenchSettings): Promise<void> {
  const { outDirectory, profileDirectory } = settings;
  const progress = (line: string): void => {
    const minutes = (performance.now() / 60_000).toFixed(1);
    process.stderr.write(`${minutes.padStart(5)} min  ${line}\n`);
  };
  const results = await measure({
    settings,
    directory: await scratchDirectory(),
    remarks: [],
    progress,
  });
  process.stdout.write(markdownOf(results));
  if (outDirectory !== undefined) await writeReport(outDirectory, results);
  if (profileDirectory !== undefined) process.stdout.write(await profileReport(profileDirectory));
}

async function measure(run: Required<BenchRun>): Promise<Results> {
  const { rounds, measuredMs, commandRuns, idleMs } = run.settings;
  const contenders = await contendersOf(run, run.settings.systems);
  const systems = contenders.map(({ name, description }) => ({ name, description }));
  const cells = await measureLoads(run, contenders);
  const commands: CommandResult[] = [];
  await tryOrRemark(run, 'skipped the CLI benchmarks', async () => {
    if (commandRuns > 0) commands.push(...(await measureCommands(run, commandRuns, contenders)));
  });
  const idle: IdleResult[] = [];
  await tryOrRemark(run, 'skipped the idle benchmarks', async () => {
    if (idleMs > 0) idle.push(...(await measureIdle(run, contenders)));
  });
  return {
    machine: describeMachine(),
    rounds,
    measuredMs,
    systems,
    remarks: run.remarks,
    cells,
    commands,
    idle,
  };
}

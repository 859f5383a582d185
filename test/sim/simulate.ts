import { parseArgs } from 'node:util';
import { orUsageError } from '../support/usage-error.ts';
import type { ScheduledFault } from './faults/fault.ts';
import { markNames } from './marks.ts';
import { runMutants } from './mutants/run-mutants.ts';
import { profileOf, scheduleOf } from './profile.ts';
import { explain, Summary } from './report.ts';
import { type RunResult, run } from './run.ts';
import { runSeeds, seedsFrom } from './run-seeds.ts';
import { shrink } from './shrink.ts';

const usage = `Runs deterministic cluster simulations, one per seed.

  npm run simulate -- [options]

  --seed S       first seed (default: 1)
  --seeds N      number of seeds (default: 100)
  --minutes M    virtual minutes of fault injection per seed (default: 1)
  --jobs J       number of worker processes (default: 1)
  --faults LIST  replay the first seed with only these faults, by number, or 'none'
  --no-shrink    report a failure without minimizing its faults
  --marks        print counts of rare events, and fail if any never occurred
  --mutants      run mutation tests; each injected bug must be detected within --seeds
  --only TEXT    with --mutants, run only mutants whose name contains TEXT
`;

const { values } = orUsageError(() =>
  parseArgs({
    options: {
      seed: { type: 'string', default: '1' },
      seeds: { type: 'string', default: '100' },
      minutes: { type: 'string', default: '1' },
      jobs: { type: 'string', default: '1' },
      faults: { type: 'string' },
      shrink: { type: 'boolean', default: true },
      marks: { type: 'boolean', default: false },
      mutants: { type: 'boolean', default: false },
      only: { type: 'string', default: '' },
      help: { type: 'boolean', default: false },
    },
    allowNegative: true,
  }),
);

const firstSeed = orUsageError(() => numberOf('seed', values.seed));
const range = orUsageError(() => ({
  seeds: seedsFrom(firstSeed, numberOf('seeds', values.seeds)),
  minutes: numberOf('minutes', values.minutes),
  jobs: numberOf('jobs', values.jobs),
}));

if (values.help) print(usage);
else if (values.mutants)
  process.exitCode = await runMutants({ ...range, only: values.only, print });
else if (values.faults !== undefined) process.exitCode = await replay(values.faults);
else process.exitCode = await simulate();

async function simulate(): Promise<number> {
  const started = performance.now();
  const summary = new Summary();
  let first: RunResult | undefined;
  await runSeeds(range, (result) => {
    summary.add(result);
    if (result.violation === undefined) return 'continue';
    first = result;
    return 'enough';
  });
  print(summary.describe(performance.now() - started, process.cpuUsage().user / 1000));
  if (first !== undefined) return report(first);
  return values.marks ? reportMarks(summary) : 0;
}

async function report(result: RunResult): Promise<number> {
  const profile = profileOf(result.seed, range.minutes);
  const atMs = result.violation?.atMs ?? 0;
  const struck = scheduleOf(profile).filter(
    ({ trial, timeMs }) => (trial === undefined ? timeMs : profile.safetyMs) <= atMs,
  );
  const { invariant } = result.violation ?? { invariant: '' };
  const faults = values.shrink ? await shrink(profile, struck, invariant) : struck;
  print(explain(await run(profile, faults), profile, faults));
  return 1;
}

async function replay(list: string): Promise<number> {
  const profile = profileOf(firstSeed, range.minutes);
  const ids = new Set(list === 'none' ? [] : list.split(',').map(Number));
  const faults: readonly ScheduledFault[] = scheduleOf(profile).filter(({ id }) => ids.has(id));
  const result = await run(profile, faults);
  print(`trace ${result.hash}, ${result.events} events`);
  print(explain(result, profile, faults));
  return result.violation === undefined ? 0 : 1;
}

function reportMarks({ marks }: Summary): number {
  for (const name of markNames)
    print(`${String(marks.counts.get(name) ?? 0).padStart(10)}  ${name}`);
  const missing = marks.missing();
  if (missing.length > 0) print(`never happened: ${missing.join(', ')}`);
  return missing.length > 0 ? 1 : 0;
}

function numberOf(name: string, text: string): number {
  const value = Number(text);
  if (!(value > 0)) throw new RangeError(`--${name} ${text}: expected a number above 0`);
  return value;
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { orUsageError } from '../support/usage-error.ts';
import { type SystemName, systemNames } from './load/plan.ts';
import { type Cell, cells } from './measure/cells.ts';
import type { MokvOptions } from './systems/mokv-system.ts';

export interface BenchSettings extends MokvOptions {
  readonly cells: readonly Cell[];
  readonly systems: readonly SystemName[];
  readonly rounds: number;
  readonly warmUpMs: number;
  readonly measuredMs: number;
  /** Size of the key space. All keys are written before the first round. */
  readonly keys: number;
  /** Size of the key space for values of 1 KiB or more. */
  readonly largeKeys: number;
  /** Runs per CLI command, or 0 to skip the CLI benchmarks. */
  readonly commandRuns: number;
  /** Both the settle time and the measurement time for idle nodes, or 0 to skip the idle benchmarks. */
  readonly idleMs: number;
  /** Directory for the JSON results and the chart. If undefined, no files are written. */
  readonly outDirectory: string | undefined;
}

const parts = [...new Set(cells.map(({ scenario }) => scenario)), 'commands', 'idle'];

export const usage = `Runs the same workloads on mokv and on each other system that is installed or can be built.
  --only NAMES      comma-separated: ${parts.join(', ')}
  --in-flight N,N   only these concurrency levels
  --nodes N         only this cluster size: 1 or 3
  --security WHICH  only TLS or plain
  --systems NAMES   comma-separated: ${systemNames.join(', ')}
  --rounds N        rounds per measurement; the median is reported (3)
  --quick           one short round with few keys, as a smoke test
  --program FILE    mokv build to run (dist/mokv.js)
  --profile         save and summarize a CPU profile of each mokv node
  --out DIR         directory for the JSON results and chart (docs/benchmarks if no options are given)
`;

const full = {
  rounds: 3,
  warmUpMs: 300,
  measuredMs: 1200,
  keys: 100_000,
  largeKeys: 10_000,
  commandRuns: 21,
  idleMs: 20_000,
};
const quick = {
  rounds: 1,
  warmUpMs: 50,
  measuredMs: 200,
  keys: 2000,
  largeKeys: 200,
  commandRuns: 3,
  idleMs: 500,
};

/** Returns undefined for `--help`. */
export function parseBenchSettings(args: readonly string[]): BenchSettings | undefined {
  const text = { type: 'string' } as const;
  const flag = { type: 'boolean' } as const;
  const { values } = parseArgs({
    args: [...args],
    options: {
      only: text,
      'in-flight': text,
      nodes: text,
      security: text,
      systems: text,
      rounds: text,
      quick: flag,
      program: text,
      profile: flag,
      out: text,
      help: flag,
    },
  });
  if (values.help) return undefined;
  const base = values.quick ? quick : full;
  const only = parseChoices('--only', values.only, parts);
  const all = <Field extends keyof Cell>(field: Field) => [
    ...new Set(cells.map((cell) => cell[field])),
  ];
  const loads = parseChoices('--in-flight', values['in-flight'], all('inFlight'));
  const sizes = parseChoices('--nodes', values.nodes, all('nodes'));
  const securities = parseChoices('--security', values.security, all('security'));
  return {
    ...base,
    cells: cells
      .filter(({ scenario, inFlight }) => only.includes(scenario) && loads.includes(inFlight))
      .filter(({ nodes, security }) => sizes.includes(nodes) && securities.includes(security)),
    systems: parseChoices('--systems', values.systems, systemNames),
    rounds: values.rounds === undefined ? base.rounds : parseCount('--rounds', values.rounds),
    commandRuns: only.includes('commands') ? base.commandRuns : 0,
    idleMs: only.includes('idle') ? base.idleMs : 0,
    program: values.program,
    profileDirectory: values.profile ? mkdtempSync(join(tmpdir(), 'mokv-profiles-')) : undefined,
    outDirectory: values.out ?? (args.length === 0 ? 'docs/benchmarks' : undefined),
  };
}

/** Parses a comma-separated option into choices, in the order of `all`. Defaults to all choices. */
export function parseChoices<Choice>(
  option: string,
  text: string | undefined,
  all: readonly Choice[],
): Choice[] {
  const names = text?.split(',') ?? all.map(String);
  const unknown = names.find((name) => !all.map(String).includes(name));
  if (unknown !== undefined)
    throw new Error(`${option}: unknown value "${unknown}" (expected ${all.join(', ')})`);
  return all.filter((choice) => names.includes(String(choice)));
}

export function parseCount(option: string, text: string): number {
  const value = Number(text);
  if (Number.isInteger(value) && value > 0) return value;
  throw new Error(`${option} must be a positive integer, got "${text}"`);
}

/** Parses the command line of a benchmark whose options are all counts. Exits on `--help` or invalid input. */
export function parseCounts<Name extends string>(
  usage: string,
  defaults: Readonly<Record<Name, number>>,
): Record<Name, number> {
  if (process.argv.includes('--help')) {
    process.stdout.write(usage);
    process.exit();
  }
  return orUsageError(() => {
    const options = Object.fromEntries(
      Object.keys(defaults).map((name) => [name, { type: 'string' } as const]),
    );
    const given = Object.entries(parseArgs({ options }).values);
    const counts = given.map(([name, text]) => [name, parseCount(`--${name}`, `${text}`)]);
    return { ...defaults, ...Object.fromEntries(counts) };
  });
}

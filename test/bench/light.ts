// CPU time of mokv and etcd under light load: npm run bench:light -- --help
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { buildReleased } from '../support/processes/released-build.ts';
import { orUsageError } from '../support/usage-error.ts';
import { type Figures, type Subject, type Workload, workloads } from './light/workloads.ts';
import { describeMachine, scratchDirectory } from './measure/machine.ts';
import { median } from './measure/results.ts';
import { contendersOf } from './measure/start-systems.ts';
import { countText, table } from './report/words.ts';
import { parseChoices, parseCount } from './settings.ts';
import { mokvBinary, mokvContender } from './systems/mokv-system.ts';
import { type Contender, stopSystem } from './systems/system.ts';

const workloadNames = workloads.map(({ name }) => name);

const usage = `Measures the CPU time of mokv and etcd under light load, on three nodes with TLS. Exits 1 if a request fails.
  --only NAMES       comma-separated: ${workloadNames.join(', ')}
  --rounds N         new clusters per workload and system; the median is reported (3)
  --systems NAMES    comma-separated: mokv, etcd
  --baseline COMMIT  also measure this commit of mokv
`;

interface Column {
  readonly title: string;
  readonly contender: Contender;
  /** The mokv.js of the build. Its client library is in the same folder. */
  readonly program: string;
}

const settings = orUsageError(() => {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({
    options: { only: text, rounds: text, systems: text, baseline: text, help: { type: 'boolean' } },
  });
  return {
    ...values,
    only: parseChoices('--only', values.only, workloadNames),
    rounds: parseCount('--rounds', values.rounds ?? '3'),
    systems: parseChoices('--systems', values.systems, ['mokv', 'etcd'] as const),
  };
});
process.stdout.write(settings.help ? usage : await measure());

async function measure(): Promise<string> {
  const directory = await scratchDirectory();
  const remarks: string[] = [];
  const columns = await findColumns(directory, remarks);
  const rows: string[][] = [];
  for (const workload of workloads.filter(({ name }) => settings.only.includes(name))) {
    const rounds: Figures[][] = [];
    while (rounds.length < settings.rounds) {
      progress(`${workload.name}, round ${rounds.length + 1}`);
      const folder = join(directory, `${workload.name}-${rounds.length}`);
      rounds.push(await runRound(workload, columns, folder));
    }
    rows.push(...rowsOf(rounds));
  }
  const titles = columns.map(({ title }) => title);
  const ratios = titles.slice(1).map((title) => `${titles[0]} / ${title}`);
  const sections = [
    `${describeMachine()}. Rounds: ${settings.rounds}.`,
    table(['Measurement', ...titles, ...ratios], rows),
    remarks.map((remark) => `- ${remark}`).join('\n'),
  ];
  return `${sections.join('\n\n')}\n`;
}

async function findColumns(directory: string, remarks: string[]): Promise<Column[]> {
  const contenders = await contendersOf({ settings: {}, remarks, progress }, settings.systems);
  remarks.push(...contenders.map(({ name, description }) => `**${name}**: ${description}`));
  const columns = contenders.map((contender) => ({
    title: `${contender.name}`,
    contender,
    program: mokvBinary,
  }));
  const { baseline } = settings;
  if (baseline === undefined) return columns;
  progress(`building ${baseline}`);
  const { path: program } = await buildReleased(baseline, { parent: directory });
  return [...columns, { title: baseline, contender: mokvContender({ program }), program }];
}

/** Runs the workload on a new cluster of each system. */
async function runRound(
  workload: Workload,
  columns: readonly Column[],
  folder: string,
): Promise<Figures[]> {
  const run = async ({ contender, program }: Column, at: number): Promise<Figures> => {
    const directory = join(folder, `${at}`);
    const system = await contender.start({ nodes: 3, security: 'TLS', directory });
    try {
      return await workload.measure({ system, program } satisfies Subject);
    } finally {
      await stopSystem(system);
    }
  };
  if (workload.isMostlyIdle) return Promise.all(columns.map(run));
  const figures: Figures[] = [];
  for (const [at, column] of columns.entries()) figures.push(await run(column, at));
  return figures;
}

/** Each round holds the figures of every column. Ratios are taken per round, when the machine was in the same state. */
function rowsOf(rounds: readonly (readonly Figures[])[]): string[][] {
  const [columns = []] = rounds;
  return Object.keys(columns[0] ?? {}).map((title) => {
    const values = rounds.map((round) => round.map((figures) => figures[title] ?? 0));
    const cells = columns.map((_, at) => median(values.map((round) => round[at] ?? 0)));
    const ratios = columns.map((_, at) =>
      median(values.map((round) => (round[0] ?? 0) / (round[at] ?? 0))),
    );
    return [
      title,
      ...cells.map((value) => (value < 100 ? value.toFixed(1) : countText(value))),
      ...ratios.slice(1).map((ratio) => (Number.isFinite(ratio) ? ratio.toFixed(2) : '')),
    ];
  });
}

function progress(line: string): void {
  process.stderr.write(`${line}\n`);
}

// How the cost of each command grows with the size of its job: npm run bench:growth -- --help
import { parseArgs } from 'node:util';
import { messageOf } from '../../src/shared/errors.ts';
import { orUsageError } from '../support/usage-error.ts';
import { type Group, groups } from './growth/jobs.ts';
import { Lab, type Mode } from './growth/lab.ts';
import { isTooSteep, type Result, ratioMax, report } from './growth/report.ts';
import { describeMachine, scratchDirectory } from './measure/machine.ts';
import { parseChoices } from './settings.ts';

const usage = `Runs each job at its usual size and at ten times that, in a pipe and at a terminal. Exits 1 if a job fails,
or if the CPU time of the client or the node grows over ${ratioMax} times. Needs Linux, GNU time and script.
  --only NAMES  comma-separated groups or jobs
  --quick       only check that the jobs work, at one small size

${groups.map(({ name, jobs }) => `${name}: ${Object.keys(jobs).join(', ')}`).join('\n')}
`;

const settings = orUsageError(() => {
  const flag = { type: 'boolean' } as const;
  const { values } = parseArgs({ options: { only: { type: 'string' }, quick: flag, help: flag } });
  const names = groups.flatMap(({ name, jobs }) => [name, ...Object.keys(jobs)]);
  return { ...values, only: parseChoices('--only', values.only, names) };
});
process.stdout.write(settings.help ? usage : await measureAll());

async function measureAll(): Promise<string> {
  const directory = await scratchDirectory();
  const results: Result[] = [];
  for (const group of groups) {
    const chosen = Object.entries(group.jobs)
      .filter(([name]) => settings.only.includes(name) || settings.only.includes(group.name))
      .flatMap(([name, job]) => {
        const modes: Mode[] = job.only ? [job.only] : ['pipe', 'terminal'];
        return modes.map((mode) => ({ name, mode, job, size: group.usualSize }));
      });
    const first = await measure(group, chosen, directory);
    // Noise rarely hits the same job twice.
    const suspects = first.filter(isTooSteep);
    for (const { name, mode } of suspects) process.stderr.write(`again: ${name} (${mode})\n`);
    const second = await measure(group, suspects, directory);
    results.push(...first.filter((result) => !isTooSteep(result)), ...second);
  }
  if (results.some((result) => result.failure || isTooSteep(result))) process.exitCode = 1;
  return `${describeMachine()}.\n\n${report(results)}\n`;
}

/** Runs the jobs on a new node for each size. The cost at size 1 is that of starting up. */
async function measure(
  { name: groupName, usualSize, prepare }: Group,
  chosen: readonly Omit<Result, 'costs'>[],
  directory: string,
): Promise<Result[]> {
  const results = chosen.map((one): Result => ({ ...one, costs: [] }));
  if (results.length === 0) return [];
  for (const size of settings.quick ? [10] : [1, usualSize, 10 * usualSize]) {
    process.stderr.write(`${groupName}, size ${size}\n`);
    await using lab = await Lab.start(directory, size);
    await prepare(lab);
    for (const result of results.filter(({ failure }) => failure === undefined)) {
      try {
        result.costs.push(await lab.measure(result.job, result.mode));
      } catch (error) {
        result.failure = `at size ${size}: ${messageOf(error)}`;
      }
    }
  }
  return results;
}

// Prints the final summary for .ci/run, and exits with 1 if anything failed.
//   node scripts/ci-summary.ts DIRECTORY
// DIRECTORY/steps has one "NAME EXIT_CODE SECONDS" line per step. NAME.log is the output and NAME.json the report.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Step, summarize } from './ci/summary.ts';

const [directory = '.'] = process.argv.slice(2);
const steps = readFileSync(join(directory, 'steps'), 'utf8').trim().split('\n').map(readStep);
const { lines, hasPassed } = summarize(steps, process.env);
process.stdout.write(`\n${lines.join('\n')}\n`);
process.exitCode = hasPassed ? 0 : 1;

function readStep(line: string): Step {
  const [name = '', exitCode, seconds] = line.split(' ');
  const output = readIfPresent(`${name}.log`);
  const report = readIfPresent(`${name}.json`);
  const files = report === '' ? [] : JSON.parse(report).testResults;
  return { name, exitCode: Number(exitCode), seconds: Number(seconds), output, files };
}

function readIfPresent(name: string): string {
  const path = join(directory, name);
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}

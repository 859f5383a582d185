import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parse } from 'yaml';
import { hasProgram } from '../../support/prerequisites.ts';
import type { Recording } from './recording.ts';

const program = 'promtool';

export function hasPromtool(): boolean {
  return hasProgram(program, 'the tests of the alerts', '--version');
}

export const rulesFile = resolve('deploy/prometheus/rules.yaml');

interface Rule {
  readonly alert?: string;
  readonly expr: string;
  readonly annotations?: { readonly runbook?: string };
}

const { groups } = parse(readFileSync(rulesFile, 'utf8')) as { groups: { rules: Rule[] }[] };
export const rules = groups.flatMap((group) => group.rules);

/** Returns the node metrics mentioned in `text`, excluding recording rules. */
export function metricsIn(text: string): string[] {
  return [...new Set(text.match(/(?<![\w:])(?:mokv|nodejs|process)_\w+/g))];
}

/** A query and the label sets that it must return at the given minute, each with the value 1. */
export interface Expectation {
  readonly query: string;
  readonly minute: number;
  readonly labels: readonly string[];
}

export function promtool(
  words: readonly string[],
  input = '',
): Promise<{ readonly succeeded: boolean; readonly output: string }> {
  return new Promise((done) => {
    const child = execFile(program, words, (error, stdout, stderr) =>
      done({ succeeded: error === null, output: stdout + stderr }),
    );
    child.stdin?.end(input);
  });
}

/** Evaluates the rules over all recordings together. Returns promtool's failures, or an empty string on success. */
export async function checkExpectations(
  recordings: readonly Recording[],
  expectations: readonly Expectation[],
): Promise<string> {
  const queries = [...rules.map(({ expr }) => expr), ...expectations.map(({ query }) => query)];
  const names = new Set(['up', ...metricsIn(queries.join(' '))]);
  const test = {
    interval: '1m',
    input_series: recordings.flatMap((recording) => recording.inputSeries(names)),
    promql_expr_test: expectations.map(({ query, minute, labels }) => ({
      expr: query,
      eval_time: `${minute}m`,
      exp_samples: labels.map((one) => ({ labels: one, value: 1 })),
    })),
  };
  const directory = await mkdtemp(join(tmpdir(), 'mokv-promtool-'));
  try {
    const file = join(directory, 'test.json');
    const content = { rule_files: [rulesFile], evaluation_interval: '1m', tests: [test] };
    await writeFile(file, JSON.stringify(content));
    const { succeeded, output } = await promtool(['test', 'rules', file]);
    return succeeded ? '' : output;
  } finally {
    await rm(directory, { recursive: true });
  }
}

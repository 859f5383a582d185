import { relative } from 'node:path';
import type { JsonAssertionResult, JsonTestResult } from 'vitest/node';

/** The result of one step in .ci/run. */
export interface Step {
  readonly name: string;
  readonly exitCode: number;
  readonly seconds: number;
  readonly output: string;
  /**
   * Per-file test results from Vitest's JSON report. Empty if the step runs no tests or crashed before writing the
   * report.
   */
  readonly files: readonly JsonTestResult[];
}

export interface Summary {
  readonly lines: readonly string[];
  readonly hasPassed: boolean;
}

const limits = { messageCharacters: 4000 } as const;

/**
 * Builds the summary of a CI run. Lists every skipped and failed test again just before the totals, because often only
 * the end of a CI log is kept.
 */
export function summarize(steps: readonly Step[], env: NodeJS.ProcessEnv): Summary {
  const tests = steps.flatMap(({ files }) => files).flatMap((file) => file.assertionResults);
  const passed = tests.filter((test) => test.status === 'passed' && !wasRetried(test));
  const skipped = tests.filter(({ status }) => status !== 'passed' && status !== 'failed');
  const failures = steps.flatMap(listStepFailures);
  const lines = [
    ...skipped.map(({ fullName }) => `SKIPPED ${fullName}`),
    ...failures,
    ...listRepeatCommands(steps, env),
    steps.map(({ name, seconds }) => `${name} ${seconds} s`).join(', '),
    `${passed.length} passed, ${failures.length} failed, ${skipped.length} skipped`,
  ];
  return { lines, hasPassed: failures.length === 0 };
}

/**
 * Lists a CI step's failures. A step can fail without a failed test, for example with a lint error or an unhandled
 * rejection.
 */
function listStepFailures({ name, exitCode, output, files }: Step): string[] {
  const lastOutput = output.trimEnd().slice(-limits.messageCharacters);
  const failures = files.flatMap((file) => listFileFailures(file, lastOutput));
  if (failures.length > 0 || exitCode === 0) return failures;
  return [`FAILED step "${name}" with exit code ${exitCode}\n${lastOutput}`];
}

/**
 * Lists a test file's failures. A file can fail during import or in a hook, even if none of its tests failed. The report
 * has no message if the hook is inside `describe` or the worker died; Vitest then prints the cause only in `lastOutput`.
 */
function listFileFailures(file: JsonTestResult, lastOutput: string): string[] {
  const { name, status, message, assertionResults } = file;
  const failures = assertionResults
    .filter((test) => test.status === 'failed' || wasRetried(test))
    .map((test) => {
      const label = wasRetried(test) ? 'RETRIED' : 'FAILED';
      return `${label} ${name} > ${test.fullName}\n${shorten(test.failureMessages ?? [])}`;
    });
  if (failures.length > 0 || status !== 'failed') return failures;
  return [`FAILED ${name}\n${shorten([message || lastOutput])}`];
}

/** Lists a command for each failed file, with the variables that select the run's seeds and cases. */
function listRepeatCommands(steps: readonly Step[], env: NodeJS.ProcessEnv): string[] {
  const settings = ['MOKV_TEST_SEED', 'MOKV_TEST_FULL'].flatMap((name) =>
    env[name] === undefined ? [] : [`${name}=${env[name]}`],
  );
  const failed = steps
    .flatMap(({ files }) => files)
    .filter((file) => listFileFailures(file, '').length > 0)
    .map(({ name }) => relative('.', name));
  return [...new Set(failed)].map((file) =>
    ['REPEAT', ...settings, 'npm run test:all --', file].join(' '),
  );
}

/** Detects retries: Vitest keeps the errors from earlier attempts when a test finally passes. */
function wasRetried({ status, failureMessages }: JsonAssertionResult): boolean {
  return status === 'passed' && (failureMessages?.length ?? 0) > 0;
}

function shorten(messages: readonly string[]): string {
  const ownFrames = messages.join('\n').replace(/\n +at .*(node_modules|node:).*/g, '');
  return ownFrames.slice(0, limits.messageCharacters);
}

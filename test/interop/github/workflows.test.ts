import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { hasProgram } from '../../support/prerequisites.ts';

interface Workflow {
  readonly permissions?: unknown;
  readonly jobs: Readonly<Record<string, Job>>;
}

interface Job {
  readonly permissions?: unknown;
  readonly steps: readonly { readonly run?: string }[];
}

const files = globSync('.github/workflows/*.yml').sort();
const jobs = files.flatMap((file) => {
  const { permissions, jobs }: Workflow = parse(readFileSync(file, 'utf8'));
  return Object.entries(jobs).map(([name, job]) => ({
    permissions,
    ...job,
    id: `${basename(file, '.yml')}/${name}`,
  }));
});

const what = 'the checks of the workflows';
// Without ShellCheck, actionlint silently skips the shell commands.
const hasLinters = ['actionlint', 'shellcheck'].every((name) =>
  hasProgram(name, what, '--version'),
);

it.runIf(hasLinters)('passes actionlint', () => {
  expect(spawnSync('actionlint', files, { encoding: 'utf8' })).toMatchObject({
    status: 0,
    stdout: '',
  });
});

it('gives write access only to the job that creates the draft', () => {
  expect(jobs.map(({ id }) => id)).toContain('release/draft');
  for (const { id, permissions } of jobs) {
    expect(permissions, id).toEqual({ contents: id === 'release/draft' ? 'write' : 'read' });
  }
});

it('uses no secrets, and expands no expression into a shell command', () => {
  expect(files.filter((file) => /\bsecrets\b/.test(readFileSync(file, 'utf8')))).toEqual([]);
  const commands = jobs.flatMap(({ steps }) => steps.flatMap(({ run }) => run ?? []));
  expect(commands.filter((command) => command.includes('${{'))).toEqual([]);
});

import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { isFullRun } from '../../support/run-length.ts';
import { lockMutants } from './lock-mutants.ts';

/** Runs in a subprocess, because the simulation patches Node.js built-ins. */
function simulate(...flags: string[]): Promise<string> {
  const script = fileURLToPath(new URL('./simulate-locks.ts', import.meta.url));
  return new Promise((resolve) => {
    execFile(process.execPath, [script, ...flags], (_, stdout, stderr) => resolve(stdout + stderr));
  });
}

it('finds no violation, and reaches every outcome', async () => {
  const seeds = isFullRun ? 3000 : 150;
  const output = await simulate('--seeds', `${seeds}`);
  expect(output).not.toContain('violates');
  const totals = JSON.parse(output);
  expect(totals.seeds).toBe(seeds);
  for (const outcome of [
    'acquired',
    'released',
    'lost',
    'queued again',
    'gave up',
    'found it held',
  ])
    expect(totals[outcome], outcome).toBeGreaterThan(seeds);
  expect(totals['saw a rollback']).toBeGreaterThan(seeds / 2);
});

it('is deterministic', async () => {
  const [first, second] = await Promise.all([1, 2].map(() => simulate('--seeds', '10')));
  expect(first).toBe(second);
});

it.each(lockMutants)('finds the bug that $name', async ({ name, faults, breaks }) => {
  const output = await simulate('--mutant', name, '--faults', faults);
  expect(output).toContain(`violates ${breaks}`);
});

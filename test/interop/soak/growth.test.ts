// The quick form of `npm run bench:growth`, which measures no growth.
import { expect, it } from 'vitest';
import { runProgram } from '../../support/processes/source-program.ts';

it('every job of the growth benchmark works', { timeout: 900_000 }, async () => {
  const { code, stdout } = await runProgram('test/bench/growth.ts', ['--quick']);
  expect(code, stdout).toBe(0);
  expect(stdout).toMatch(/^\| list \| terminal \|/m);
});

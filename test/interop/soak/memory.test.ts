// The short form of `npm run bench:memory`: nodes of 512 MiB with a full store.
import { expect, it } from 'vitest';
import { runProgram } from '../../support/processes/source-program.ts';

it('full nodes stay within their memory, and serve healthy clients', {
  timeout: 900_000,
}, async () => {
  const { code, stdout } = await runProgram('test/bench/memory.ts', ['--short']);
  expect(code, stdout).toBe(0);
  expect(stdout).toMatch(/^\| small \|.* \d+ keys, \d+ MiB/m);
});

import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { findProcess, listWithPs } from './process-table.ts';

it('reads the same process details from ps as from /proc', ({ skip }) => {
  if (!existsSync('/bin/ps')) skip('there is no /bin/ps');
  const own = listWithPs()?.find(({ pid }) => pid === process.pid);
  const { group } = findProcess(process.pid) ?? {};
  expect(own).toMatchObject({ parent: process.ppid, group, state: 'running' });
  expect(own?.startTime).toBeGreaterThan(0);
});

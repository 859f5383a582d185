import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { nodeForFile } from '../../../../test/support/cli/command-node.ts';
import { until } from '../../../../test/support/poll.ts';

const node = nodeForFile();
let time: string;

const waitPast = (timeMs: number) => until('a later time', () => Date.now() > timeMs || undefined);

// The clocks go back by about a second, so that one local time occurs both before and after a write.
beforeAll(async () => {
  for (const key of ['c/same', 'c/changed']) await node.kv.set(key, 'first');
  const earlierMs = Date.now() + 1;
  await waitPast(earlierMs);
  await node.kv.set('c/changed', 'second');
  const shiftMs = Math.ceil((Date.now() + 1 - earlierMs) / 1000) * 1000;
  const later = new Date(earlierMs + shiftMs);
  await waitPast(later.getTime());
  for (const key of ['c/same', 'c/changed']) await node.kv.set(key, 'third');
  const clock = (timeMs: number) => new Date(timeMs).toISOString().slice(11, 19);
  const end = new Date(later.getTime() + shiftMs);
  const day = Math.floor((end.getTime() - Date.UTC(end.getUTCFullYear())) / 86_400_000);
  vi.stubEnv('TZ', `AAA0BBB-${clock(shiftMs)},${(day + 300) % 365},${day}/${clock(end.getTime())}`);
  time = later.toISOString().replace('Z', '');
});

afterAll(() => void vi.unstubAllEnvs());

it.each([
  'get c/changed --at',
  'get c/same c/changed --at',
  'get --prefix c/ --at',
  'export c/ --at',
  'revert c/changed -y --to',
])('refuses %s a repeated time, because the two readings differ', async (words) => {
  const { exit, stderr } = await node.run(`${words} ${time}`);
  expect([exit, stderr]).toEqual([2, expect.stringContaining('[ambiguous-time]')]);
});

it.each([
  ['get c/same --at', 'first'],
  ['revert c/same --dry-run --to', '1 to update'],
  ['history c/changed --since', 'second'],
  ['events --since', ''],
])('accepts %s a repeated time', async (words, output) => {
  const { exit, stdout } = await node.run(`${words} ${time} --strict`);
  expect([exit, stdout]).toEqual([0, expect.stringContaining(output)]);
});

import { appendFile, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Journal } from '../../observability/journal.ts';
import { AdminEvents } from './admin-events.ts';

let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mokv-events-'));
});

afterEach(() => rm(directory, { recursive: true }));

/** Records these events during one run of a node, and returns the whole journal. */
const run = async (texts: readonly string[]): Promise<readonly string[]> => {
  const kept = await AdminEvents.open(directory);
  const journal = new Journal(Date.now, kept.past);
  journal.follow((event) => kept.append(event));
  journal.record({ code: 'stopping', node: 'n1' });
  for (const method of texts)
    journal.record({ code: 'admin', method, outcome: 'OK', actor: 'n1', object: {} });
  await kept.close();
  return journal.after(0).map(({ cursor, text }) => `${cursor} ${text}`);
};

it('persists admin events across restarts, ahead of new events', async () => {
  await run(['a', 'b']);
  expect(await run(['c'])).toEqual(['1 a', '2 b', '3 n1 stops', '4 c']);
  expect(await run([])).toEqual(['1 a', '2 b', '3 c', '4 n1 stops']);
});

it('keeps the newest 1,000 events in a file of bounded size', async () => {
  const numbers = Array.from({ length: 700 }, (_, number) => `${number}`);
  for (let runs = 0; runs < 4; runs += 1) await run(numbers);
  const events = await run([]);
  expect([events.length, events[0], events.at(-2)]).toEqual([1001, '1 400', '1000 699']);
  const lines = (await readFile(join(directory, 'admin-events'), 'utf8')).split('\n');
  expect(lines.length).toBeLessThanOrEqual(2001);
});

it('skips a line truncated by a crash', async () => {
  await run(['a']);
  await appendFile(join(directory, 'admin-events'), '{"timeMs":1,"ty');
  await run(['b']);
  expect(await run([])).toEqual(['1 a', '2 b', '3 n1 stops']);
});

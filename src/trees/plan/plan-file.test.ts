import { expect, it, onTestFinished } from 'vitest';
import { startNode } from '../../node/embed.ts';
import type { Reporter } from '../context.ts';
import { readDesired } from '../formats/read-desired.ts';
import { splitPlan } from './plan.ts';
import { planFile } from './plan-file.ts';
import { writeParts } from './write-plan.ts';

it('plans and applies a file with only a client and a reporter', async () => {
  const node = await startNode();
  const client = await node.connect();
  onTestFinished(async () => {
    client.close();
    await node.stop();
  });
  for (const key of ['app/host', 'app/old', 'other']) await client.set(key, 'x');
  const reports: (string | number)[] = [];
  const reporter: Reporter = {
    note: async (message) => void reports.push(message),
    restricted: (_, consequence) => reports.push(consequence),
    progress: () => ({ add: (keys) => reports.push(keys), end: () => reports.push('end') }),
  };
  const context = { client, call: { signal: new AbortController().signal }, reporter };

  const input = { name: 'app.yaml', chunks: ['host:\nports: [80]\n'] };
  const file = await readDesired(input, { prefix: 'app/' });
  const { changes, risks } = await planFile(context, file, { prune: true });
  expect(changes.map(({ action, key }) => `${action} ${key}`)).toEqual([
    'update app/host',
    'create app/ports/0',
    'delete app/old',
  ]);

  const parts = splitPlan(changes, 2);
  const operation = { total: changes.length, done: 0, retryHint: 'plan again' };
  expect(await writeParts(context, parts, operation)).toBe(5);
  const stored: Record<string, string> = {};
  for await (const [key, value] of client.text().entries()) stored[key] = value;
  expect(stored).toEqual({ 'app/host': '', 'app/ports/0': '80', other: 'x' });
  expect(reports).toEqual([2, 1, 'end']);
  expect(risks).toMatchObject([{ check: 'empty-input' }]);
  await expect(writeParts(context, parts, operation)).rejects.toMatchObject({
    code: 'CONDITION_FAILED',
    hint: 'plan again',
  });
});

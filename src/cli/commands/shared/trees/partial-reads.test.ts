import { beforeEach, expect, it } from 'vitest';
import { nodeForEachTest } from '../../../../../test/support/cli/command-node.ts';

const node = nodeForEachTest({ sharesClient: true });
const run = (line: string, stdin = 'web/port: 80') =>
  node.runReading(['app/web/', 'app/u/0/name', 'qa/'], line, { stdin });
const revision = async () => (await node.kv.count({})).revision;

beforeEach(async () => {
  for (const key of ['app/web/port', 'app/db/url', 'qa/db/url', 'qa/new/web/x'])
    await node.kv.set(key, '80');
});

it.each([
  ['diff - --prefix app/ --prune', 0],
  ['apply - --prefix app/ --prune -yq', 0],
  ['diff -r app/ qa/', 4],
  ['diff -r qa/ app/', 4],
  ['copy -r app/ qa/', 0],
  ['copy -r qa/new/ app/ --prune -y', 0],
  ['rename -r app/ qa/ -y', 0],
])('%s accepts a partly readable tree only with --allow-partial', async (line, exit) => {
  const stderr = expect.stringMatching(/only some of the keys under "app\/"/);
  expect(await run(line)).toEqual({ exit: 5, stdout: '', stderr });
  expect(await revision()).toBe(4);
  expect(await run(`${line} --allow-partial`)).toMatchObject({ exit, stderr });
  expect(await node.kv.find('app/db/url')).toBeDefined();
});

it.each(['--prune', '--replace-lists'])('copy -r %s needs the whole source', async (flag) => {
  expect((await run(`copy -r app/ qa/ -y --allow-partial ${flag}`)).exit).toBe(5);
  expect(await revision()).toBe(4);
});

it('copies into a partly readable tree, unless a list could keep hidden fields', async () => {
  expect(await run('copy -r qa/new/ app/')).toMatchObject({ exit: 0, stderr: '' });
  await node.kv.set('qa/new/u/0/name', 'bob');
  const stderr = expect.stringContaining('under "app/u/"');
  expect(await run('copy -r qa/new/ app/')).toMatchObject({ exit: 5, stderr });
  expect((await run('copy -r qa/new/ app/ --merge-lists')).exit).toBe(0);
});

it.each(['copy -r qa/db/ app/', 'apply - --prefix app/ --prune --allow-partial'])(
  '%s --dry-run fails on an unreadable destination key, as the write would',
  async (line) => {
    expect((await run(`${line} --dry-run`, 'db/url: 1')).exit).toBe(5);
  },
);

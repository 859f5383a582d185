import { afterAll, beforeAll, expect, it } from 'vitest';
import { readAll, TestServer } from '../../../../test/support/server/test-server.ts';
import { keysService } from '../../../api/services.ts';

let server: TestServer;

beforeAll(async () => {
  server = await TestServer.start({ policy: 'p, root, *, consume\np, app, q/*, consume\n' });
  for (const key of ['other', 'q/c', 'q/a', 'secret', 'q/d', 'q/b', 'q/c'])
    server.node.putAll([[key, '']]);
});

afterAll(() => server.stop());

it.each([
  ['root', 'q/', 1, []],
  ['root', 'q/', 2, ['q/c']],
  ['root', 'q/', 3, ['q/a', 'q/c']],
  ['root', 'q/', 5, ['q/a', 'q/d']],
  ['root', 'q/', 7, ['q/b', 'q/d']],
  ['root', '', 5, ['q/d', 'secret']],
  ['app', '', 5, ['q/a', 'q/d']],
])('%s reads %j with predecessor_of %d as %j', async (user, prefix, predecessorOf, keys) => {
  const request = { range: { prefix }, predecessorOf };
  const { response } = await readAll(await server.connectAs(user), keysService.range, request);
  expect(response?.flatMap(({ items }) => items.map(({ key }) => key))).toEqual(keys);
});

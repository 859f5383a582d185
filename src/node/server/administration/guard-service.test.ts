import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import type { mokv } from '../../../api/gen/messages.js';
import { keysService } from '../../../api/services.ts';
import { builtInGuards, guardLimits, isBuiltIn, noRules } from '../../../shared/guards/guard.ts';

const policy = `p, root, *, produce
p, root, *, consume
p, root, cluster, admin
p, writer, shop/*, produce
`;
const integer = '{"type":"integer"}';

let server: TestServer;
let root: Awaited<ReturnType<TestServer['connectAs']>>;

beforeEach(async () => {
  server = await TestServer.start({ policy });
  root = await server.connectAs('root');
});
afterEach(() => server.stop());

const set = (request: mokv.v1.ISetGuardRequest) => call(root, keysService.setGuard, request);
const list = async (request = {}, client = root) =>
  (await call(client, keysService.guards, request)).response?.guards ?? [];
const names = async (request = {}, client = root) =>
  (await list(request, client)).map(({ guard }) => guard?.name ?? '');
const stored = () => [...server.node.subjects.trust.guards.values()];

describe('SetGuard', () => {
  it('changes only the given rules, and removes a guard that has none left', async () => {
    await set({ name: 'pay/', quotaBytes: 10 });
    await set({ name: 'pay/', secret: true });
    expect(stored()).toEqual([{ ...noRules, name: 'pay/', quotaBytes: 10, secret: true }]);
    await set({ name: 'pay/', quotaBytes: 0, secret: false });
    expect(stored()).toEqual([]);
  });

  it('removes a built-in guard, and brings it back', async () => {
    await set({ name: '*token*', secret: false });
    expect(await names()).toHaveLength(builtInGuards.length - 1);
    await set({ name: '*token*', secret: true });
    expect(await names()).toContain('*token*');
  });

  it.each([
    [{ name: '', secret: true }, 'must have 1 to'],
    [{ name: 'pay', quotaBytes: 1 }, 'needs a prefix'],
    [{ name: 'a/*/', quotaBytes: 1 }, 'needs a prefix'],
    [{ name: 'a/*/', secret: true }, 'both a prefix and a pattern'],
    [{ name: 'a', format: 'json' }, 'needs a schema'],
    [{ name: 'a', schema: '{' }, 'schema'],
  ])('rejects %j', async (request, text) => {
    const details = expect.stringContaining(text);
    expect(await set(request)).toMatchObject({ code: 'INVALID_ARGUMENT', details });
    expect(stored()).toEqual([]);
  });

  it('needs force if existing keys fail the schema or exceed the quota', async () => {
    server.node.putAll([
      ['a/port', 'banana'],
      ['b/port', '80'],
      ['b/name', 'x'],
    ]);
    const schema = { name: '*/port', schema: integer };
    for (const request of [schema, { name: 'a/', quotaBytes: 11 }])
      expect((await set(request)).code).toBe('FAILED_PRECONDITION');
    const found = { invalidKeys: 1, failures: [{ key: 'a/port' }] };
    expect((await set({ ...schema, dryRun: true })).response).toMatchObject(found);
    expect(stored()).toEqual([]);
    expect((await set({ ...schema, force: true })).response).toMatchObject(found);
    expect(stored()).toHaveLength(1);
  });

  it('reports a key that was written while it checked the others', async () => {
    server.node.proposal = async (command) => {
      server.node.put('late/port', 'banana');
      return server.node.apply(command);
    };
    const { response } = await set({ name: '*/port', schema: integer });
    expect(response?.failures).toMatchObject([{ key: 'late/port' }]);
  });

  it('limits the number of guards, but still changes one', async () => {
    const guards = Array.from({ length: guardLimits.guardsMax }, (_, at) => ({
      ...noRules,
      name: `${at}/`,
      secret: true,
    }));
    server.node.apply({
      type: 'setSubject',
      version: 0,
      name: '',
      subject: undefined,
      loginKey: '',
      trust: { guards },
    });
    expect((await set({ name: 'more/', secret: true })).code).toBe('RESOURCE_EXHAUSTED');
    expect((await set({ name: '1/', quotaBytes: 5 })).code).toBe('OK');
  });
});

describe('Guards', () => {
  beforeEach(async () => {
    server.node.put('shop/a', '1234');
    await set({ name: 'pay/', secret: true });
    await set({ name: 'shop/', quotaBytes: 100 });
    await set({ name: '*/port', schema: integer });
  });

  it('lists those of keys that the user may use, with the usage of quotas', async () => {
    const listed = await list({}, await server.connectAs('writer'));
    expect(listed.filter(({ guard }) => !isBuiltIn(guard?.name ?? ''))).toMatchObject([
      { guard: { name: '*/port', schema: integer } },
      { guard: { name: 'shop/' }, usedBytes: 10 },
    ]);
  });

  it('lists the secrets without a leader', async () => {
    server.node.hasLeader = false;
    expect(await names({ secretsOnly: true })).toEqual([
      'pay/',
      ...builtInGuards.map(({ name }) => name),
    ]);
  });
});

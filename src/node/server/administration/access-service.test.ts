import { promises } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import { accessService, kvService } from '../../../api/services.ts';
import { modelText } from '../../../pki/default-acl.ts';

const policy = `p, root, cluster, admin
p, ops, app/*, produce
p, writer, app/db/*, produce
g, alice, ops
`;

const modelWithRoles = modelText
  .replace('\n[policy_effect]', '\n[role_definition]\ng = _, _\n\n[policy_effect]')
  .replace('m = r.sub == p.sub', 'm = g(r.sub, p.sub)');

const denyOverride = 'some(where (p.eft == allow)) && !some(where (p.eft == deny))';

describe('mokv.v1.Access', () => {
  let server: TestServer;
  beforeAll(async () => {
    server = await TestServer.start({ policy, model: modelWithRoles });
  });
  afterAll(() => server.stop());

  const asRoot = async () => server.connectAs('root');

  it("reports the caller's name, roles and permissions", async () => {
    const { response } = await call(await server.connectAs('alice'), accessService.whoAmI, {});
    expect(response).toMatchObject({
      user: 'alice',
      roles: ['ops'],
      rules: ['p, ops, app/*, produce'],
      nodeId: 'n1',
    });
  });

  it('explains a grant by the rules that match', async () => {
    const question = { user: 'alice', action: 'produce', object: 'app/x' };
    const { response } = await call(await asRoot(), accessService.explain, question);
    expect(response).toMatchObject({
      allowed: true,
      roles: ['ops'],
      rules: ['p, ops, app/*, produce'],
      nearest: '',
    });
  });

  it('explains a denial by the nearest rule and the line that would grant it', async () => {
    const question = { user: 'writer', action: 'produce', object: 'app/cfg' };
    const { response } = await call(await asRoot(), accessService.explain, question);
    expect(response).toMatchObject({
      allowed: false,
      rules: [],
      nearest: 'p, writer, app/db/*, produce',
      grant: 'p, writer, app/cfg, produce',
    });
  });

  it('lists all users with a permission, directly or through a role', async () => {
    const question = { action: 'produce', object: 'app/db/1' };
    const { response } = await call(await asRoot(), accessService.whoCan, question);
    expect(response?.users).toEqual(['alice', 'writer']);
  });

  it.each([
    [{ user: 'a', action: 'fly', object: 'k' }, 'unknown action "fly"'],
    [{ user: 'a', action: 'produce', object: '' }, 'a key is required for the produce action'],
    [{ user: 'a', action: 'admin', object: 'k' }, 'the object for admin must be "cluster"'],
    [{ user: '', action: 'produce', object: 'k' }, 'a user name is required'],
  ])('rejects an invalid query: %j', async (question, message) => {
    const answer = await call(await asRoot(), accessService.explain, question);
    expect([answer.code, answer.details]).toEqual([
      'INVALID_ARGUMENT',
      expect.stringContaining(message),
    ]);
  });

  it('writes the policy file and activates it immediately', async () => {
    const client = await asRoot();
    const next = `${policy}p, alice, b/*, produce\n`;
    const { response: before } = await call(client, accessService.getPolicy, {});
    const request = { policy: next, expectedDigest: before?.digest ?? '' };
    expect((await call(client, accessService.setPolicy, request)).code).toBe('OK');
    expect(await promises.readFile(server.policyFile, 'utf8')).toBe(next);
    const alice = await server.connectAs('alice');
    expect((await call(alice, kvService.set, { key: 'b/1' })).code).toBe('OK');

    const late = await call(client, accessService.setPolicy, request);
    expect([late.code, late.details]).toEqual([
      'FAILED_PRECONDITION',
      'the policy was modified concurrently',
    ]);
    expect((await call(client, accessService.setPolicy, { policy })).code).toBe('OK');
  });

  it('also replaces the model, and reports that', async () => {
    const client = await asRoot();
    const denies = modelWithRoles
      .replace('\np = sub, obj, act', '\np = sub, obj, act, eft')
      .replace('some(where (p.eft == allow))\n', `${denyOverride}\n`);
    const next = { policy: 'p, root, cluster, admin, allow\n', model: denies };
    const { response } = await call(client, accessService.setPolicy, next);
    expect(response).toMatchObject({ modelTaken: true });
    expect(await promises.readFile(server.modelFile, 'utf8')).toBe(denies);
    const back = { policy, model: modelWithRoles };
    expect((await call(client, accessService.setPolicy, back)).code).toBe('OK');
  });

  it.each([
    ['an unparsable line', 'p, root', 'INVALID_ARGUMENT'],
    ['a policy that locks out its author', 'p, other, cluster, admin', 'FAILED_PRECONDITION'],
  ])('changes nothing for %s', async (_, text, code) => {
    const client = await asRoot();
    expect((await call(client, accessService.setPolicy, { policy: text })).code).toBe(code);
    expect(await promises.readFile(server.policyFile, 'utf8')).toBe(policy);
  });

  it('only validates on a dry run', async () => {
    const request = { policy: 'p, root, cluster, admin\n', validateOnly: true };
    expect((await call(await asRoot(), accessService.setPolicy, request)).code).toBe('OK');
    expect(await promises.readFile(server.policyFile, 'utf8')).toBe(policy);
  });
});

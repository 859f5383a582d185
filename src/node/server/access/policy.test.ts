import { Enforcer, newEnforcer, newModelFromString } from 'casbin';
import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { scaledRuns } from '../../../../test/support/run-length.ts';
import { modelText, policyText } from '../../../pki/default-acl.ts';
import { parseAclModel } from './acl-model.ts';
import { compilePolicy, type Policy } from './policy.ts';

const fullModel = `[request_definition]
r = sub, obj, act
[policy_definition]
p = sub, obj, act, eft
[role_definition]
g = _, _
[policy_effect]
e = some(where (p.eft == allow)) && !some(where (p.eft == deny))
[matchers]
m = g(r.sub, p.sub) && keyMatch(r.obj, p.obj) && r.act == p.act
`;

describe('Policy', () => {
  it("reads mökv's own policy per key", async () => {
    const policy = compile('p, root, *, produce\np, root, *, consume\n');
    expect(policy.allowsKey('root', 'produce', 'any/key')).toBe(true);
    expect(policy.allowsKey('root', 'consume', '*')).toBe(true);
    expect(policy.allowsKey('nobody', 'consume', 'any/key')).toBe(false);
    expect(policy.allowsCluster('root', 'admin')).toBe(false);
  });

  it('grants root key and cluster access in the default policy, but not peer access', async () => {
    const policy = compile(policyText);
    const actions = ['admin', 'observe', 'peer'] as const;
    expect(actions.map((action) => policy.allowsCluster('root', action))).toEqual([
      true,
      true,
      false,
    ]);
  });

  it('denies all access when empty', async () => {
    const policy = compile('');
    expect(policy.allowsKey('root', 'consume', 'a')).toBe(false);
    expect(policy.hasGrant('root')).toBe(false);
  });

  it('matches keys literally, with no case folding, path or regex semantics', async () => {
    const policy = compile('p, a, x/y, consume\np, a, (a+)+$, consume\np, a, pre/*, consume');
    const allowed = (key: string) => policy.allowsKey('a', 'consume', key);
    expect(['x/y', '(a+)+$', 'pre/', 'pre/../x', 'pre/*'].filter(allowed)).toHaveLength(5);
    expect(['x/y/', 'X/y', 'x/./y', 'aaa', 'pre', 'x/', ''].filter(allowed)).toEqual([]);
    expect(policy.allowsKey('A', 'consume', 'x/y')).toBe(false);
    expect(policy.allowsKey('__proto__', 'consume', 'x/y')).toBe(false);
  });

  it('never confuses a key named cluster with the cluster object', async () => {
    const policy = compile('p, a, cluster, consume\np, b, cluster, observe');
    expect(policy.allowsCluster('a', 'observe')).toBe(false);
    expect(policy.allowsKey('b', 'consume', 'cluster')).toBe(false);
  });

  it('reports whether a user has any grant, including through roles', async () => {
    const text = 'p, staff, app/*, consume, allow\np, eve, *, consume, deny\ng, alice, staff';
    const policy = compile(text, fullModel);
    expect(['alice', 'staff', 'eve', 'nobody'].map((user) => policy.hasGrant(user))).toEqual([
      true,
      true,
      false,
      false,
    ]);
    expect(policy.allowsAnyKey('alice', 'consume')).toBe(true);
    expect(policy.allowsAnyKey('alice', 'produce')).toBe(false);
  });

  it('decides exactly as Casbin does over its whole policy', async () => {
    const name = fc.constantFrom('a', 'b', 'c', 'role1', 'role2');
    const key = fc.string({ unit: fc.constantFrom('x', 'y', '/'), minLength: 1, maxLength: 4 });
    const object = fc.oneof(
      key,
      key.map((prefix) => `${prefix}*`),
      fc.constant('*'),
    );
    const rule = fc.tuple(
      name,
      object,
      fc.constantFrom('produce', 'consume'),
      fc.constantFrom('allow', 'deny'),
    );
    const grouping = fc.tuple(fc.constantFrom('a', 'b', 'c'), fc.constantFrom('role1', 'role2'));
    await fc.assert(
      fc.property(
        fc.uniqueArray(rule, { maxLength: 12, selector: String }),
        fc.uniqueArray(grouping, { maxLength: 4, selector: String }),
        fc.array(fc.tuple(name, fc.constantFrom('produce', 'consume'), key), { minLength: 30 }),
        async (rules, groupings, questions) => {
          const model = newModelFromString(parseAclModel(fullModel, 'm').text);
          model.addPolicies('p', 'p', rules);
          model.addPolicies('g', 'g', groupings);
          const enforcer = await newEnforcer(model);
          await enforcer.buildRoleLinks();
          const lines = [
            ...rules.map((fields) => ['p', ...fields].join()),
            ...groupings.map((fields) => ['g', ...fields].join()),
          ];
          const policy = compile(lines.join('\n'), fullModel);
          for (const [user, action, asked] of questions) {
            const expected = await enforcer.enforce(user, asked, action);
            expect(policy.allowsKey(user, action as 'produce' | 'consume', asked)).toBe(expected);
          }
        },
      ),
      { numRuns: scaledRuns(100) },
    );
  });

  it('gives Casbin only the matching rule out of 10,000, and caches the decision', async () => {
    const rules = Array.from({ length: 10_000 }, (_, index) => `p, one, key/${index}/*, consume`);
    const policy = compile(rules.join('\n'));
    using enforce = vi.spyOn(Enforcer.prototype, 'enforceSync');
    for (const key of ['key/7/a', 'key/7/b']) {
      expect(policy.allowsKey('one', 'consume', key)).toBe(true);
    }
    expect(enforce).toHaveBeenCalledOnce();
    const enforcer = enforce.mock.contexts[0] as Enforcer;
    expect(await enforcer.getPolicy()).toEqual([['one', 'key/7/*', 'consume']]);
  });

  it('reads no unrelated rule to decide, whether or not the user is cached', async () => {
    const rules = Array.from({ length: 100 }, (_, index) => [
      `p, one, key/${index}, consume`,
      `p, one, key/${index}/*, consume`,
    ]);
    const policy = compile([...rules.flat(), 'p, two, own, consume'].join('\n'));
    policy.allowsKey('one', 'consume', 'builds the index');
    const objectsRead = new Set<string>();
    for (const rule of policy.file.rules) {
      const { object } = rule;
      for (const [field, value] of Object.entries(rule)) {
        Object.defineProperty(rule, field, { get: () => objectsRead.add(object) && value });
      }
    }
    expect([
      policy.allowsKey('one', 'consume', 'key/7'),
      policy.allowsKey('one', 'consume', 'key/8/a'),
      policy.allowsKey('two', 'consume', 'own'),
      policy.allowsKey('unknown', 'consume', 'key/9'),
    ]).toEqual([true, true, true, false]);
    expect([...objectsRead]).toEqual(['key/7', 'key/8/*', 'own']);
  });
});

function compile(policy: string, model = modelText): Policy {
  return compilePolicy({ modelFile: 'model.conf', model, policyFile: 'policy.csv', policy });
}

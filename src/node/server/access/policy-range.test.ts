import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { modelText } from '../../../pki/default-acl.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { contains } from '../../kv/key-range.ts';
import { namedRange } from '../store/key-access.ts';
import { compilePolicy, type Policy } from './policy.ts';

const denyModel = `[request_definition]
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

const policyText = `p, all, *, produce, allow
p, app, app/*, produce, allow
p, app, lib/a, produce, allow
p, app, lib/b, produce, allow
p, careful, app/*, produce, allow
p, careful, app/secret/*, produce, deny
p, careful, app/x, produce, deny
p, parts, app/a*, produce, allow
p, parts, app/b*, produce, allow
p, never, app/*, produce, allow
p, never, *, produce, deny
g, member, app
`;

describe('range permission', () => {
  it.each([
    ['all', {}, true, true],
    ['all', { prefix: 'x' }, true, true],
    ['all', { start: 'b', end: 'd' }, true, true],
    ['app', {}, false, true],
    ['app', { prefix: 'app/' }, true, true],
    ['app', { prefix: 'app/x' }, true, true],
    ['app', { prefix: 'app' }, false, true],
    ['app', { start: 'app/a', end: 'app/b' }, true, true],
    ['app', { start: 'app/a' }, false, true],
    ['app', { start: 'app/a', end: 'app0' }, true, true],
    ['app', { start: 'app/a', end: 'app1' }, false, true],
    ['app', { start: 'lib/a', end: 'lib/a\0' }, true, true],
    ['app', { start: 'lib/a', end: 'lib/c' }, false, true],
    ['app', { prefix: 'b' }, false, false],
    ['member', { prefix: 'app/' }, true, true],
    ['careful', { prefix: 'app/' }, false, true],
    ['careful', { prefix: 'app/a' }, true, true],
    ['careful', { prefix: 'app/secret/' }, false, false],
    ['careful', { prefix: 'app/s' }, false, true],
    ['careful', { prefix: 'app/x' }, false, true],
    ['careful', { start: 'app/x', end: 'app/x\0' }, false, false],
    ['careful', { prefix: 'app/x/' }, true, true],
    ['parts', { prefix: 'app/' }, false, true],
    ['parts', { start: 'app/a', end: 'app/c' }, false, true],
    ['never', { prefix: 'app/' }, false, false],
    ['nobody', {}, false, false],
  ])('for %s on %j: all keys %s, some keys %s', async (user, range, all, some) => {
    const policy = compile(policyText, denyModel);
    expect(policy.allowsRange(user, 'produce', namedRange(range))).toBe(all);
    expect(policy.allowsAnyInRange(user, 'produce', namedRange(range))).toBe(some);
    expect(policy.allowsRange(user, 'consume', namedRange(range))).toBe(false);
  });

  it('agrees with the per-key permissions', async () => {
    const text = fc.string({ unit: fc.constantFrom('a', 'b', '/', 'é'), maxLength: 3 });
    const object = fc.oneof(
      text.filter((one) => one !== ''),
      text.map((one) => `${one}*`),
    );
    const rule = fc.tuple(object, fc.constantFrom('allow', 'deny'));
    const range = fc.record({ prefix: text, start: text, end: text });
    await fc.assert(
      fc.property(
        fc.uniqueArray(rule, { maxLength: 6, selector: String }),
        range,
        fc.array(
          text.filter((one) => one !== ''),
          { minLength: 10 },
        ),
        async (rules, asked, keys) => {
          const lines = rules.map(([of, effect]) => `p, u, ${of}, consume, ${effect}`);
          const policy = compile(lines.join('\n'), denyModel);
          const bounds = namedRange(asked);
          const inside = keys.filter((one) => contains(bounds, byteStringOfText(one)));
          const allowed = inside.filter((one) => policy.allowsKey('u', 'consume', one));
          if (policy.allowsRange('u', 'consume', bounds)) expect(allowed).toEqual(inside);
          if (!policy.allowsAnyInRange('u', 'consume', bounds)) expect(allowed).toEqual([]);
        },
      ),
    );
  });

  it('works with a model that has no deny effect', async () => {
    const policy = compile('p, root, *, produce', modelText);
    expect(policy.allowsRange('root', 'produce', namedRange({}))).toBe(true);
  });
});

function compile(policy: string, model: string): Policy {
  return compilePolicy({ modelFile: 'model.conf', model, policyFile: 'policy.csv', policy });
}

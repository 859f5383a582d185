import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { AclModel } from './acl-model.ts';
import { parsePolicy } from './policy-file.ts';

const plain: AclModel = { roles: false, denies: false, text: '' };
const full: AclModel = { roles: true, denies: true, text: '' };
const withRoles: AclModel = { roles: true, denies: false, text: '' };

describe('parsePolicy', () => {
  it('parses rules, comments, blank lines, and LF and CRLF line endings', () => {
    const text =
      '# rights\r\n\r\np, root, *, produce\r\n  p,alice,app/*,consume\np, op, cluster, admin';
    expect(parsePolicy(text, 'p', plain)).toEqual({
      rules: [
        { subject: 'root', object: '*', action: 'produce', effect: 'allow' },
        { subject: 'alice', object: 'app/*', action: 'consume', effect: 'allow' },
        { subject: 'op', object: 'cluster', action: 'admin', effect: 'allow' },
      ],
      roles: new Map(),
      warnings: [],
    });
  });

  it('reads quoted fields: a key may hold commas, quotes and spaces at its ends', () => {
    const { rules } = parsePolicy('p, "alice", " a, ""b"" ", consume', 'p', plain);
    expect(rules).toEqual([
      { subject: 'alice', object: ' a, "b" ', action: 'consume', effect: 'allow' },
    ]);
  });

  it('treats a key named cluster as an ordinary key', () => {
    const { rules } = parsePolicy('p, alice, cluster, consume', 'p', plain);
    expect(rules).toMatchObject([{ object: 'cluster', action: 'consume' }]);
  });

  it('reads denies and roles where the model has them', () => {
    const text = 'p, staff, *, consume, allow\np, alice, secret/*, consume, deny\ng, alice, staff';
    const { rules, roles } = parsePolicy(text, 'p', full);
    expect(rules.map(({ effect }) => effect)).toEqual(['allow', 'deny']);
    expect([...roles]).toEqual([['alice', ['staff']]]);
  });

  it('accepts read and write, and warns about a prefix without a star', () => {
    const { rules, warnings } = parsePolicy(
      'p, a, x/, read, allow\np, a, x/*, write, allow',
      'f',
      full,
    );
    expect(rules.map(({ action }) => action)).toEqual(['consume', 'produce']);
    expect(warnings).toEqual(['f:1: "x/" matches a single key; use "x/*" to match the prefix']);
  });

  it('warns about a duplicate rule and keeps one copy', () => {
    const { rules, warnings } = parsePolicy('p, a, k, consume\n\np,a,k,consume', 'p.csv', plain);
    expect(rules).toHaveLength(1);
    expect(warnings).toEqual(['p.csv:3: duplicate of the rule on line 1']);
  });

  it.each([
    ['p, root', '1 fields after "p", expected 3'],
    ['p, root, *, produce, allow', '4 fields after "p", expected 3'],
    ['p', '0 fields after "p", expected 3'],
    ['p, root, , produce', 'field 3 is empty'],
    ['p, root, "", produce', 'field 3 is empty'],
    ['p, root, *, produce,', 'field 5 is empty'],
    ['p, root, *, change', 'unknown action'],
    ['p, root, *, *', 'unknown action'],
    ['p2, root, *, produce', 'a rule must start with p or g'],
    ['p;root;*;produce', 'fields must be separated by commas'],
    ['g, alice, staff', 'the model has no [role_definition]'],
    ['p, root, a*b, produce', '"*" is only allowed once, at the end of the object'],
    ['p, root, **, produce', '"*" is only allowed once, at the end of the object'],
    ['p, *, a, produce', 'a user or role may not contain "*"'],
    ['p, root, *, admin', 'the object for admin must be "cluster"'],
    ['p, root, "a, produce', 'unexpected quote'],
    ['p, ro"ot, a, produce', 'unexpected quote'],
    [`p, root, ${'k'.repeat(4097)}, produce`, 'a field is too long'],
  ])('rejects the whole file for the line %.40j', (line, reason) => {
    const text = `p, good, a, consume\n${line}\np, good, b, consume`;
    expect(() => parsePolicy(text, 'policy.csv', plain)).toThrow(`policy.csv:2: ${reason}`);
  });

  it('accepts any line endings and empty rows, and warns about lookalike names', () => {
    const text = '# mine\rp, a, k\u00A0l, consume\r\n,,,\ng, b, a # new\ng, e\u0301, a';
    expect(parsePolicy(text, 'p', withRoles)).toMatchObject({
      rules: [{ subject: 'a', object: 'k\u00A0l' }],
      warnings: [
        'p:2: a name contains the invisible character U+00A0',
        'p:4: the role name was parsed as "a # new": comments must be on their own line',
        'p:5: a name contains a combining accent and will not match its precomposed (NFC) form',
      ],
    });
  });

  it('rejects an effect other than allow or deny', () => {
    expect(() => parsePolicy('p, a, k, consume, perhaps', 'p', full)).toThrow(
      'p:1: the effect must be allow or deny',
    );
  });

  it('rejects a role cycle and shows it', () => {
    expect(() => parsePolicy('g, a, b\ng, b, c\ng, c, a', 'p', withRoles)).toThrow(
      'p: role cycle: "a" -> "b" -> "c" -> "a"',
    );
    expect(() => parsePolicy('g, a, a', 'p', withRoles)).toThrow('role cycle');
  });

  it('rejects role chains deeper than Casbin resolves, in any order', () => {
    const chain = Array.from({ length: 10 }, (_, index) => `g, r${index}, r${index + 1}`);
    const deep = '10 roles deep';
    expect(() => parsePolicy(chain.join('\n'), 'p', withRoles)).toThrow(deep);
    expect(() => parsePolicy(chain.toReversed().join('\n'), 'p', withRoles)).toThrow(deep);
    expect(parsePolicy(chain.slice(1).join('\n'), 'p', withRoles).roles.size).toBe(9);
  });

  it('rejects malicious lines without quadratic backtracking', () => {
    // At a megabyte, quadratic work would far exceed the test timeout.
    for (const line of [`p,${' '.repeat(1_000_000)}"`, `p,"${'""'.repeat(500_000)}`]) {
      expect(() => parsePolicy(line, 'p', plain)).toThrow('unexpected quote');
    }
  });
});

describe('the policy parser', () => {
  const model = { roles: true, denies: true, text: '' };

  it('round-trips rules with arbitrary fields', async () => {
    const field = fc
      .string({ minLength: 1, maxLength: 20 })
      .filter((text) => !/[*\r\n]/.test(text) && text.trim() !== '');
    const rule = fc.record({
      subject: field,
      object: field,
      action: fc.constantFrom('produce' as const, 'consume' as const),
      effect: fc.constantFrom('allow' as const, 'deny' as const),
    });
    const selector = (one: object): string => JSON.stringify(one);
    const quote = (text: string): string => `"${text.replaceAll('"', '""')}"`;
    await fc.assert(
      fc.property(fc.uniqueArray(rule, { selector, maxLength: 10 }), (rules) => {
        const lines = rules.map(({ subject, object, action, effect }) =>
          ['p', quote(subject), quote(object), action, effect].join(', '),
        );
        expect(parsePolicy(lines.join('\n'), 'f', model).rules).toEqual(rules);
      }),
    );
  });

  it('returns rules or throws CONFIG for any input', async () => {
    const part = fc.constantFrom('p', 'g', ', ', '"', 'a', '*', 'admin', 'cluster', 'allow', '\n');
    await fc.assert(
      fc.property(fc.string({ unit: part, maxLength: 40 }), (text) => {
        try {
          expect(parsePolicy(text, 'f', model).rules).toBeInstanceOf(Array);
        } catch (error) {
          expect(error).toMatchObject({ code: 'CONFIG' });
        }
      }),
      { numRuns: 500 },
    );
  });
});

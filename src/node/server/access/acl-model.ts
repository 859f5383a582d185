import { MokvError } from '../../../shared/errors.ts';
import { ownValue } from '../../../shared/own-value.ts';

const limits = { matcherCharsMax: 1000, nestingMax: 8 } as const;

/** The options that a Casbin model file can set. The rest of mokv's access control model is fixed. */
export interface AclModel {
  /** Whether the matcher calls g(r.sub, p.sub), so that `g` lines of the policy grant roles. */
  readonly roles: boolean;
  /** Whether policy lines end with allow or deny. A matching deny wins. */
  readonly denies: boolean;
  /** The model in canonical form, as passed to Casbin. */
  readonly text: string;
}

interface Definition {
  readonly value: string;
  readonly line: number;
}

type Definitions = ReadonlyMap<string, Definition>;

/** Maps each model section to the name of its single definition. */
const sections: Readonly<Record<string, string>> = {
  request_definition: 'r',
  policy_definition: 'p',
  role_definition: 'g',
  policy_effect: 'e',
  matchers: 'm',
};

const allowOverride = 'some(where (p.eft == allow))';
const denyOverride = 'some(where (p.eft == allow)) && !some(where (p.eft == deny))';

/**
 * Parses a Casbin model. Supports the request (sub, obj, act), the effects "some allow" and "some allow, no deny", and
 * a matcher that compares user, object and action, joined by &&.
 *
 * `r.obj == p.obj`, used by Go mökv, is treated as `keyMatch(r.obj, p.obj)`: a rule's object is a key or a prefix
 * ending in `*`. Other Casbin functions (regexMatch, eval, ...) are rejected because they can run for seconds or match
 * more than intended.
 * @throws CONFIG with the file and line.
 */
export function parseAclModel(text: string, file: string): AclModel {
  const definitions = parseSections(text, file);
  expectValue(definitions, file, 'r', ['sub, obj, act']);
  const policy = expectValue(definitions, file, 'p', ['sub, obj, act', 'sub, obj, act, eft']);
  const effect = expectValue(definitions, file, 'e', [allowOverride, denyOverride]);
  const declaresRoles = definitions.has('g');
  if (declaresRoles) expectValue(definitions, file, 'g', ['_, _']);
  const denies = policy === 'sub, obj, act, eft';
  if (denies !== (effect === denyOverride)) {
    throw modelError(
      file,
      definitions.get('e'),
      `deny rules require both "p = sub, obj, act, eft" and "e = ${denyOverride}"`,
    );
  }
  const roles = parseMatcher(definitions, file);
  if (roles !== declaresRoles) {
    throw modelError(
      file,
      definitions.get('m'),
      'roles need both "g = _, _" under [role_definition] and g(r.sub, p.sub) in the matcher',
    );
  }
  return { roles, denies, text: canonicalModel(roles, denies) };
}

function parseSections(text: string, file: string): Definitions {
  const definitions = new Map<string, Definition>();
  let expected: string | undefined;
  for (const [index, raw] of text.split(/\r\n?|\n/).entries()) {
    const at = { value: raw.replace(/[#;].*$/, '').trim(), line: index + 1 };
    if (at.value === '') continue;
    if (at.value.startsWith('[')) {
      expected = sectionName(at, file);
    } else {
      const [name, value] = parseDefinition(at, file, expected);
      if (definitions.has(name)) throw modelError(file, at, `"${name}" is defined twice`);
      definitions.set(name, { value, line: at.line });
    }
  }
  return definitions;
}

function sectionName(at: Definition, file: string): string {
  const section = /^\[(\w+)\]$/.exec(at.value)?.[1] ?? '';
  const name = ownValue(sections, section);
  if (name === undefined) throw modelError(file, at, 'unknown section');
  return name;
}

function parseDefinition(
  at: Definition,
  file: string,
  expected: string | undefined,
): [name: string, value: string] {
  if (expected === undefined) throw modelError(file, at, 'expected a [section]');
  const [, name, value] = /^(\w+)\s*=\s*(.+)$/.exec(at.value) ?? [];
  if (name !== expected || value === undefined) {
    throw modelError(file, at, `expected "${expected} = ..."`);
  }
  return [name, value];
}

function expectValue(
  definitions: Definitions,
  file: string,
  name: string,
  allowed: readonly string[],
): string {
  const definition = required(definitions, file, name);
  const value = allowed.find(
    (candidate) => stripWhitespace(candidate) === stripWhitespace(definition.value),
  );
  if (value === undefined) {
    throw modelError(
      file,
      definition,
      `"${name}" must be ${allowed.map((text) => `"${text}"`).join(' or ')}`,
    );
  }
  return value;
}

/** @returns whether the matcher uses roles. */
function parseMatcher(definitions: Definitions, file: string): boolean {
  const definition = required(definitions, file, 'm');
  if (definition.value.length > limits.matcherCharsMax) {
    throw modelError(
      file,
      definition,
      `the matcher is longer than ${limits.matcherCharsMax} characters`,
    );
  }
  const compared = new Map<string, string>();
  for (const [at, clause] of splitClauses(stripWhitespace(definition.value), 0).entries()) {
    const field = comparedField(clause);
    if (field === undefined)
      throw modelError(file, definition, `condition ${at + 1} of the matcher is not supported`);
    if (compared.has(field))
      throw modelError(file, definition, `the matcher compares ${field} twice`);
    compared.set(field, clause);
  }
  for (const field of ['sub', 'obj', 'act']) {
    if (!compared.has(field))
      throw modelError(file, definition, `the matcher must include a condition on r.${field}`);
  }
  return compared.get('sub') === 'g(r.sub,p.sub)';
}

function comparedField(clause: string): string | undefined {
  if (clause === 'g(r.sub,p.sub)') return 'sub';
  if (clause === 'keyMatch(r.obj,p.obj)') return 'obj';
  const [, left, right] = /^r\.(\w+)==p\.(\w+)$/.exec(clause) ?? [];
  return left === right ? left : undefined;
}

/** Splits an && expression into its clauses, removing redundant parentheses. */
function splitClauses(text: string, depth: number): string[] {
  const parts = splitAtTopLevel(text);
  if (parts.length > 1) return parts.flatMap((part) => splitClauses(part, depth));
  const inner = text.startsWith('(') && text.endsWith(')') ? text.slice(1, -1) : undefined;
  return inner === undefined || depth >= limits.nestingMax
    ? [text]
    : splitClauses(inner, depth + 1);
}

/** Splits at each && outside parentheses. */
function splitAtTopLevel(text: string): string[] {
  const parts: string[] = [];
  let depth = 0;
  let start = 0;
  for (let at = 0; at < text.length; at += 1) {
    if (text[at] === '(') depth += 1;
    if (text[at] === ')') depth -= 1;
    if (depth === 0 && text.startsWith('&&', at)) {
      parts.push(text.slice(start, at));
      start = at + 2;
    }
  }
  return [...parts, text.slice(start)];
}

function canonicalModel(roles: boolean, denies: boolean): string {
  return [
    '[request_definition]',
    'r = sub, obj, act',
    '[policy_definition]',
    denies ? 'p = sub, obj, act, eft' : 'p = sub, obj, act',
    ...(roles ? ['[role_definition]', 'g = _, _'] : []),
    '[policy_effect]',
    `e = ${denies ? denyOverride : allowOverride}`,
    '[matchers]',
    `m = ${roles ? 'g(r.sub, p.sub)' : 'r.sub == p.sub'} && keyMatch(r.obj, p.obj) && r.act == p.act`,
  ].join('\n');
}

function required(definitions: Definitions, file: string, name: string): Definition {
  const definition = definitions.get(name);
  if (definition === undefined) throw modelError(file, undefined, `"${name} = ..." is missing`);
  return definition;
}

function stripWhitespace(text: string): string {
  return text.replace(/\s+/g, '');
}

function modelError(
  file: string,
  at: { readonly line: number } | undefined,
  reason: string,
): MokvError {
  return new MokvError('CONFIG', `${file}${at === undefined ? '' : `:${at.line}`}: ${reason}`, {
    hint: 'start from the model.conf shipped with mokv, which documents the supported syntax',
  });
}

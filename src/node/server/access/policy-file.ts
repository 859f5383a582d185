import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { redactSecrets } from '../../../shared/text/secret-text.ts';
import type { AuditObject } from '../audit.ts';
import type { AclModel } from './acl-model.ts';

const limits = {
  rulesMax: 100_000,
  fieldCharsMax: 4096,
  roleDepthMax: 10,
  /** Maximum number of added rules, and of removed rules, listed in one audit record. */
  linesMax: 100,
  lineCharsMax: 500,
} as const;

/** `produce` allows setting and deleting keys; `consume` allows getting and listing them. */
const keyActions = ['produce', 'consume'] as const;
/** `admin` allows changing the node and cluster, `observe` inspecting them, and `peer` sending Raft messages. */
export const clusterActions = ['admin', 'observe', 'peer'] as const;
export const actions = [...keyActions, ...clusterActions] as const;
/** The only valid object for cluster actions. */
export const clusterObject = 'cluster';

export type KeyAction = (typeof keyActions)[number];
export type ClusterAction = (typeof clusterActions)[number];
export type Action = KeyAction | ClusterAction;

/** Parses an action name. Also accepts the aliases `read` and `write`. */
export function parseAction(word: string): Action | undefined {
  return actions.find((action) => action === word || formatAction(action) === word);
}

/** Returns the action's name as shown by `mokv user`. */
export function formatAction(action: Action): string {
  if (action === 'consume') return 'read';
  return action === 'produce' ? 'write' : action;
}

export interface Rule {
  /** A user, or a role assigned by `g` lines. */
  readonly subject: string;
  /** A key, or a prefix of keys followed by one `*`; `cluster` for a cluster action. */
  readonly object: string;
  readonly action: Action;
  readonly effect: 'allow' | 'deny';
  /** Set if the rule is stored in the cluster rather than in the policy file. */
  readonly isClusterRule?: true;
}

export interface PolicyFile {
  readonly rules: readonly Rule[];
  /** The direct roles of each user or role. They contain no cycles. */
  readonly roles: ReadonlyMap<string, readonly string[]>;
  /** Non-fatal problems in the file, one line each. */
  readonly warnings: readonly string[];
}

interface Line {
  readonly file: string;
  readonly number: number;
  readonly text: string;
}

/**
 * Parses a Casbin policy: `p, user, object, action` (plus allow or deny if the model has `eft`), and `g, user, role` if
 * the model has roles. Fields may be quoted as in CSV. One invalid line rejects the whole file, because a partial
 * policy could grant or deny unintended access.
 * @throws CONFIG with the file and line.
 */
export function parsePolicy(text: string, file: string, model: AclModel): PolicyFile {
  const rules: Rule[] = [];
  const roles = new Map<string, string[]>();
  const warnings: string[] = [];
  const seen = new Map<string, number>();
  for (const [index, raw] of text.split(/\r\n?|\n/).entries()) {
    const line: Line = { file, number: index + 1, text: raw.trim() };
    // Skip comma-only lines too, which is how spreadsheets export empty rows.
    if (/^,*$/.test(line.text) || line.text.startsWith('#')) continue;
    const fields = parseFields(line);
    const known = seen.get(fields.join('\0'));
    if (known !== undefined) {
      warnings.push(`${file}:${line.number}: duplicate of the rule on line ${known}`);
      continue;
    }
    seen.set(fields.join('\0'), line.number);
    if (seen.size > limits.rulesMax) throw policyError(line, `more than ${limits.rulesMax} rules`);
    const [section, ...rest] = fields;
    if (section === 'p') rules.push(parseRule(line, rest, model));
    else if (section === 'g') addRole(roles, line, rest, model);
    else throw policyError(line, describeBadSection(fields));
    warnings.push(...lintRule(fields).map((warning) => `${file}:${line.number}: ${warning}`));
  }
  checkRoles(roles, file);
  return { rules, roles, warnings };
}

function describeBadSection([section = '', ...rest]: readonly string[]): string {
  return rest.length === 0 && /^[pg]\W/.test(section)
    ? 'fields must be separated by commas'
    : 'a rule must start with p or g';
}

/** Returns warnings for names that are probably mistakes. Names are always matched literally. */
export function lintRule(fields: readonly string[]): string[] {
  const [section, , name = ''] = fields;
  if (section === 'p' && name.endsWith('/')) {
    return [`${quoted(name)} matches a single key; use ${quoted(`${name}*`)} to match the prefix`];
  }
  if (section === 'g' && /\s#/.test(name)) {
    return [`the role name was parsed as ${quoted(name)}: comments must be on their own line`];
  }
  if (fields.some((field) => field !== field.normalize())) {
    return ['a name contains a combining accent and will not match its precomposed (NFC) form'];
  }
  const hidden = /[\u00A0\u200B\uFEFF]/.exec(fields.join())?.[0];
  if (hidden === undefined) return [];
  const code = hidden.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
  return [`a name contains the invisible character U+${code}`];
}

const expectedForm =
  'expected "p, user, key or prefix*, read|write" or "p, user, cluster, admin|observe|peer"';

function parseRule(line: Line, fields: readonly string[], model: AclModel): Rule {
  const expected = model.denies ? 4 : 3;
  if (fields.length !== expected) {
    throw policyError(line, `${fields.length} fields after "p", expected ${expected}`);
  }
  const [subject = '', object = '', action = '', effect = 'allow'] = fields;
  checkSubject(line, subject);
  const known = parseAction(action);
  if (known === undefined) throw policyError(line, 'unknown action');
  const problem = validateRuleObject(object, known);
  if (problem !== undefined) throw policyError(line, problem);
  if (effect !== 'allow' && effect !== 'deny')
    throw policyError(line, 'the effect must be allow or deny');
  return { subject, object, action: known, effect };
}

function checkSubject(line: Line, subject: string): void {
  if (subject.includes('*')) throw policyError(line, 'a user or role may not contain "*"');
}

export function validateRuleObject(object: string, action: Action): string | undefined {
  if (clusterActions.some((candidate) => candidate === action)) {
    return object === clusterObject
      ? undefined
      : `the object for ${action} must be "${clusterObject}"`;
  }
  return object.slice(0, -1).includes('*')
    ? '"*" is only allowed once, at the end of the object'
    : undefined;
}

function addRole(
  roles: Map<string, string[]>,
  line: Line,
  fields: readonly string[],
  model: AclModel,
): void {
  if (!model.roles) throw policyError(line, 'the model has no [role_definition]');
  if (fields.length !== 2) throw policyError(line, `${fields.length} fields after "g", expected 2`);
  const [member = '', role = ''] = fields;
  checkSubject(line, member);
  checkSubject(line, role);
  roles.getOrInsert(member, []).push(role);
}

/** Rejects role cycles, and role chains deeper than Casbin resolves. */
function checkRoles(roles: ReadonlyMap<string, readonly string[]>, file: string): void {
  const heights = new Map<string, number>();
  const height = (subject: string, path: readonly string[]): number => {
    const known = heights.get(subject);
    if (known !== undefined) return known;
    const chain = [...path, subject];
    if (path.includes(subject) || chain.length > limits.roleDepthMax) {
      const what = path.includes(subject)
        ? 'role cycle'
        : `more than ${limits.roleDepthMax} roles deep`;
      throw new MokvError('CONFIG', `${file}: ${what}: ${chain.map(quoted).join(' -> ')}`, {
        hint: 'remove one of these role assignments ("g" lines)',
      });
    }
    const above = (roles.get(subject) ?? []).map((role) => height(role, chain));
    const found = 1 + Math.max(0, ...above);
    heights.set(subject, found);
    return found;
  };
  for (const member of roles.keys()) {
    if (height(member, []) > limits.roleDepthMax) {
      throw new MokvError(
        'CONFIG',
        `${file}: ${quoted(member)} is more than ${limits.roleDepthMax} roles deep`,
      );
    }
  }
}

/** Splits a CSV line. A quoted field may contain commas, and "" escapes a quote. */
function parseFields(line: Line): string[] {
  const fields: string[] = [];
  const pattern = /(?:\s*"((?:[^"]|"")*)"\s*|([^",]*))(,|$)/y;
  for (let separator = ','; separator === ',';) {
    const match = pattern.exec(line.text);
    if (match === null) throw policyError(line, 'unexpected quote');
    const field = match[1]?.replaceAll('""', '"') ?? match[2]?.trim() ?? '';
    if (field === '') throw policyError(line, `field ${fields.length + 1} is empty`);
    if (field.length > limits.fieldCharsMax) throw policyError(line, 'a field is too long');
    fields.push(field);
    separator = match[3] ?? '';
  }
  return fields;
}

function policyError(line: Line, reason: string): MokvError {
  return new MokvError('CONFIG', `${line.file}:${line.number}: ${reason}`, {
    hint: expectedForm,
  });
}

/** The limit on a policy and model together, in a request or a log entry. Larger files can only be copied by hand. */
export const policyBytesMax = 3 * 1024 * 1024;

export function fitsInRequest(policy: string, model = ''): boolean {
  return Buffer.byteLength(policy) + Buffer.byteLength(model) <= policyBytesMax;
}

/** The rules that were added and removed between two policies, for the audit log. */
export function policyChange(before: string, after: string): AuditObject {
  const [old, current] = [rulesIn(before), rulesIn(after)];
  const added = [...current].filter((rule) => !old.has(rule));
  const removed = [...old].filter((rule) => !current.has(rule));
  return {
    ...listedRules('added', added),
    ...listedRules('removed', removed),
  };
}

export function listedRules(name: string, rules: readonly string[]): AuditObject {
  if (rules.length === 0) return {};
  const left = rules.length - limits.linesMax;
  return {
    [name]: rules
      .slice(0, limits.linesMax)
      .map((rule) => redactSecrets(rule).slice(0, limits.lineCharsMax)),
    ...(left > 0 ? { [`${name}_left_out`]: left } : {}),
  };
}

function rulesIn(policy: string): ReadonlySet<string> {
  const lines = policy.split(/[\r\n]/).map((line) => line.trim());
  return new Set(lines.filter((line) => line !== '' && !line.startsWith('#')));
}

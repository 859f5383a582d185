import { mokv } from '../../../../api/gen/messages.js';
import { MokvError } from '../../../../shared/errors.ts';
import { formatTime } from '../../../../shared/text/quantity.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import { unixTimeMs } from '../../../../shared/time/unix-time.ts';
import { withClient } from '../../../framework/arguments/connection-options.ts';
import type { LocalRun, Run } from '../../../framework/command-context.ts';
import { fieldLines, printWarning } from '../../../framework/output/output.ts';
import type { SchemaParts } from '../../../framework/output/schema-parts.ts';

export type Kind = 'user' | 'role';

export type SubjectRecord = ReturnType<typeof subjectRecord>;

/** Returns all users or roles, or only the one called `name`. Rejects with NOT_FOUND if it doesn't exist. */
export async function readSubjects(run: Run, kind: Kind, name?: string): Promise<SubjectRecord[]> {
  const { subjects } = await withClient(run, ({ access }, call) => access.listSubjects(call));
  const all = subjects
    .filter(({ isRole }) => (isRole ? 'role' : 'user') === kind)
    .map(subjectRecord);
  if (name === undefined) return all;
  const found = all.filter((one) => one.name === name);
  if (found.length > 0) return found;
  throw new MokvError('NOT_FOUND', `${kind} ${quoted(name)} not found in the cluster`, {
    hint: `run 'mokv ${kind} list', or 'mokv acl policy get' for ${kind}s defined in the policy file`,
  });
}

export function subjectRecord(given: mokv.v1.ISubject | null | undefined) {
  const subject = new mokv.v1.Subject(given ?? {});
  return {
    name: subject.name,
    rules: subject.rules.map(({ action, object }) => ({
      action: action ?? '',
      object: object ?? '',
    })),
    roles: subject.roles,
    password: subject.hasPassword,
    tokens: subject.tokens.map(tokenRecord),
    certificates: subject.certificates.map(({ serial, expiresMs }) => ({
      serial: serial ?? '',
      expires_ms: expiresMs ?? 0,
    })),
    file_rules: subject.fileRules,
    created_ms: subject.createdMs,
  };
}

export function subjectSchema(parts: SchemaParts) {
  const { z } = parts;
  return z.object({
    name: z.string(),
    rules: z.array(z.object({ action: z.string(), object: z.string() })),
    roles: z.array(z.string()),
    password: z.boolean().describe('whether a password is set'),
    tokens: z.array(tokenSchema(parts)),
    certificates: z.array(z.object({ serial: z.string(), expires_ms: z.int() })),
    file_rules: z.array(z.string()).describe('policy file lines that refer to this name'),
    created_ms: z.int(),
  });
}

export function tokenRecord(token: mokv.v1.IToken | null | undefined) {
  const { id, user, createdMs, expiresMs, note } = new mokv.v1.Token(token ?? {});
  return { id, user, created_ms: createdMs, expires_ms: expiresMs || null, note };
}

export function tokenSchema({ z }: SchemaParts) {
  return z.object({
    id: z.string(),
    user: z.string(),
    created_ms: z.int(),
    expires_ms: z.int().nullable().describe('null if the token never expires'),
    note: z.string(),
  });
}

export function formatPermissions({ rules, roles }: SubjectRecord): string[] {
  return [
    ...rules.map(({ action, object }) =>
      /^(read|write)$/.test(action) ? `${action} ${object}` : action,
    ),
    ...roles.map((role) => `role ${role}`),
  ];
}

export function subjectLines(kind: Kind, subject: SubjectRecord): string[] {
  const permissions = formatPermissions(subject);
  return fieldLines({
    [kind]: subject.name,
    right: permissions.length > 0 ? permissions : 'none',
    'policy file': subject.file_rules,
    password: subject.password ? 'set' : [],
    token: subject.tokens.map(({ id, expires_ms, note }) =>
      [id, expiryText(expires_ms), note].filter(Boolean).join(', '),
    ),
    certificate: subject.certificates.map(
      ({ serial, expires_ms }) => `${serial}, ${expiryText(expires_ms)}`,
    ),
  });
}

export function expiryText(expiresMs: number | null): string {
  if (expiresMs === null) return 'never expires';
  return `${expiresMs > unixTimeMs() ? 'expires' : 'expired'} ${formatTime(expiresMs)}`;
}

export async function printWarnings(run: LocalRun, warnings: readonly string[]): Promise<void> {
  for (const warning of warnings) await printWarning(run, warning);
}

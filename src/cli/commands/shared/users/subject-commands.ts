import type { SubjectChange } from '../../../../client/administration/access-client.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { count } from '../../../../shared/text/quantity.ts';
import { rejectSecret } from '../../../../shared/text/secret-text.ts';
import { unixTimeMs } from '../../../../shared/time/unix-time.ts';
import { confirmFlags } from '../../../framework/arguments/confirm.ts';
import { withClient } from '../../../framework/arguments/connection-options.ts';
import { argument, flag, type OptionsOf, repeatable } from '../../../framework/arguments/flags.ts';
import { defineCommand, type Run } from '../../../framework/command-context.ts';
import {
  listFormats,
  printData,
  printListing,
  printResult,
} from '../../../framework/output/output.ts';
import { noteDueCredentials } from './due-credentials.ts';
import { removeSubject } from './remove-subject.ts';
import {
  formatPermissions,
  type Kind,
  printWarnings,
  readSubjects,
  type SubjectRecord,
  subjectLines,
  subjectRecord,
  subjectSchema,
} from './subject-output.ts';

export function permissionFlags(kind: Kind) {
  return [
    flag('--read <keys>', 'get, list and watch these keys', repeatable),
    flag('--write <keys>', 'set and delete these keys', repeatable),
    flag('--observe', 'view cluster state, but not keys'),
    flag('--admin', 'manage the cluster and its users'),
    ...(kind === 'role' ? [] : [flag('--role <role>', 'all permissions of this role', repeatable)]),
  ];
}
type PermissionOptions = OptionsOf<ReturnType<typeof permissionFlags>>;

/** The subcommands that `mokv user` and `mokv role` share. */
export function subjectCommands(kind: Kind, example: string) {
  const isRole = kind === 'role';
  const named = { arguments: [argument(`<${kind}>`, `${kind} name`)], schema: subjectSchema };
  const change = {
    ...named,
    exitCodes: [0, 2, 3, 4, 5, 6, 7],
    notes: `<keys> is a key, a prefix that ends in / or *, or '*' for all keys.\nPermission flags can be repeated. --write does not imply --read.`,
    flags: permissionFlags(kind),
  } as const;
  return {
    add: defineCommand({
      ...change,
      sentence: `Add a ${kind} with the given permissions.`,
      examples: [`mokv ${kind} add ${example} --read config/prod/ --write jobs/`],
      action: (run, name: string) =>
        changeSubject(run, { name, isRole, add: true, ...buildGrant(run.options) }),
    }),
    list: defineCommand({
      sentence: `List the ${kind}s stored in the cluster (not those in the policy file).`,
      examples: [`mokv ${kind} list`, `mokv ${kind} list -o name`],
      exitCodes: [0, 2, 5, 6],
      formats: listFormats,
      schema: (parts) => parts.listSchemas(`${kind}s`, subjectSchema(parts)),
      action: (run) => listSubjects(run, kind),
    }),
    show: defineCommand({
      ...named,
      sentence: `Show a ${kind}'s permissions${isRole ? '' : ' and credentials'}.`,
      examples: [`mokv ${kind} show ${example}`],
      exitCodes: [0, 2, 3, 5, 6],
      action: (run, name: string) => showSubject(run, kind, name),
    }),
    remove: defineCommand({
      ...named,
      sentence: isRole
        ? 'Remove a role that is not assigned to any user.'
        : 'Remove a user, revoke its certificates and tokens, and close its connections.',
      examples: [`mokv ${kind} remove ${example}`],
      exitCodes: change.exitCodes,
      flags: confirmFlags,
      action: (run, name: string) => removeSubject(run, kind, name),
    }),
    grant: defineCommand({
      ...change,
      sentence: `Grant permissions to a ${kind}.`,
      examples: [`mokv ${kind} grant ${example} --read jobs/ --read motd`],
      action: (run, name: string) =>
        changeSubject(run, { name, isRole, ...buildGrant(requirePermissionFlag(run.options)) }),
    }),
    revoke: defineCommand({
      ...change,
      sentence: `Revoke permissions from a ${kind}; specify them exactly as granted.`,
      examples: [`mokv ${kind} revoke ${example} --write jobs/`],
      action: (run, name: string) => revokePermissions(run, kind, name),
    }),
  };
}

export function buildGrant({
  read = [],
  write = [],
  admin,
  observe,
  role = [],
}: PermissionOptions) {
  rejectSecret([...read, ...write].join(' '), 'a rule');
  const onKeys = (action: string) => (keys: string) => ({
    action,
    object: keys.endsWith('/') ? `${keys}*` : keys,
  });
  const onCluster = Object.entries({ observe, admin }).flatMap(([action, isGiven]) =>
    isGiven ? { action, object: 'cluster' } : [],
  );
  return {
    grant: [...read.map(onKeys('read')), ...write.map(onKeys('write')), ...onCluster],
    grantRoles: role,
  };
}

function requirePermissionFlag(options: PermissionOptions, alternative = ''): PermissionOptions {
  const { read, write, admin, observe, role } = options;
  if (read || write || admin || observe || role) return options;
  throw new MokvError('USAGE', 'no permissions specified', {
    hint: `specify at least one, such as --read config/ or --observe${alternative}`,
  });
}

async function revokePermissions(
  run: Run<PermissionOptions>,
  kind: Kind,
  name: string,
): Promise<void> {
  const alternative =
    kind === 'user' ? '; to revoke certificates instead: mokv cert revoke --user NAME' : '';
  const { grant, grantRoles } = buildGrant(requirePermissionFlag(run.options, alternative));
  const [subject] = await readSubjects(run, kind, name);
  // Find the stored rule for each permission to revoke. The CLI expands the argument `a/` to `a/*`, but a rule created
  // through the API may be for the literal key `a/`. Revoke that rule if there is none for `a/*`.
  const revoke = grant.map((rule) => {
    const find = (object: string) =>
      subject?.rules.find((one) => one.action === rule.action && one.object === object);
    return find(rule.object) ?? find(rule.object.replace(/\/\*$/, '/')) ?? rule;
  });
  await changeSubject(run, { name, isRole: kind === 'role', revoke, revokeRoles: grantRoles });
}

export async function changeSubject(run: Run, change: SubjectChange): Promise<void> {
  const { subject, warnings } = await withClient(run, ({ access }, call) =>
    access.changeSubject(change, call),
  );
  const record = subjectRecord(subject);
  await printResult(run, {
    lines: [change.password === undefined ? formatPermissionsLine(record) : 'OK'],
    record,
  });
  await printWarnings(run, warnings);
}

export function formatPermissionsLine(subject: SubjectRecord): string {
  return `OK ${subject.name}: ${formatPermissions(subject).join(', ') || 'no rights'}`;
}

async function listSubjects(run: Run, kind: Kind): Promise<void> {
  const isUser = kind === 'user';
  await printListing(run, {
    items: await readSubjects(run, kind),
    columns: isUser ? ['USER', 'CREDENTIALS', 'RIGHTS'] : ['ROLE', 'RIGHTS'],
    cells: (one) => [
      one.name,
      ...(isUser ? [credentialsText(one)] : []),
      formatPermissions(one).join(', ') || '-',
    ],
    document: (records) => ({ [`${kind}s`]: records }),
  });
  if (isUser) await noteDueCredentials(run);
}

function isValid({ expires_ms }: { readonly expires_ms: number | null }): boolean {
  return expires_ms === null || expires_ms > unixTimeMs();
}

function credentialsText({ certificates, tokens, password }: SubjectRecord): string {
  const counts = Object.entries({
    certificate: certificates.filter(isValid),
    token: tokens.filter(isValid),
  }).flatMap(([noun, { length }]) => (length > 0 ? count(length, noun) : []));
  return [...counts, ...(password ? ['password'] : [])].join(', ') || '-';
}

async function showSubject(run: Run, kind: Kind, name: string): Promise<void> {
  for (const record of await readSubjects(run, kind, name)) {
    await printData(run, { lines: subjectLines(kind, record), record });
  }
}

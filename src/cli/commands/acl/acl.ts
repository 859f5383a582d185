import type { mokv } from '../../../api/gen/messages.js';
import { resolveConnection } from '../../../client/contexts/resolve-connection.ts';
import { unsupportedServerError } from '../../../client/unsupported-server.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { redactSecrets } from '../../../shared/text/secret-text.ts';
import { withClient } from '../../framework/arguments/connection-options.ts';
import { argument } from '../../framework/arguments/flags.ts';
import { defineCommand, type GroupDeclaration, type Run } from '../../framework/command-context.ts';
import {
  fieldLines,
  isJson,
  listFormats,
  printListing,
  printNote,
  printResult,
  printWarning,
} from '../../framework/output/output.ts';
import { policyCommand } from './policy.ts';

const userArgument = argument('<who>', 'user name');
const accessArguments = [
  argument('<action>', 'read (or consume), write (or produce), admin, observe or peer'),
  argument('[key]', 'key, or prefix ending in / or *; omit for admin, observe and peer'),
];

export const command: GroupDeclaration = {
  sentence: 'Inspect and manage access rules.',
  examples: [
    'mokv acl whoami',
    'mokv acl explain alice write cfg/a',
    'mokv acl who-can admin',
    'mokv acl policy get > policy.csv',
  ],
  subcommands: {
    whoami: defineCommand({
      sentence: 'Show your identity, roles and access rules.',
      examples: ['mokv acl whoami', 'mokv acl whoami --cert alice.pem --key alice-key.pem'],
      exitCodes: [0, 2, 5, 6],
      schema: ({ z }) =>
        z.object({
          user: z.string(),
          roles: z.array(z.string()),
          rules: z.array(z.string()).describe('matching policy lines'),
          node: z.string().describe('the node that responded'),
          credential: z.enum(['certificate', 'token', 'none']),
          token_id: z.string().nullable(),
        }),
      action: printWhoAmI,
    }),
    test: defineCommand({
      sentence: 'Check whether a user is allowed to perform an action; exit 4 if not.',
      examples: ['mokv acl test alice write cfg/a', 'mokv acl test ops admin -q && echo yes'],
      exitCodes: [0, 2, 4, 5, 6],
      arguments: [userArgument, ...accessArguments],
      schema: ({ z }) =>
        z.object({
          allowed: z.boolean(),
          rules: z.array(z.string()).describe('matching policy lines'),
        }),
      action: testAccess,
    }),
    explain: defineCommand({
      sentence: 'Explain why a user is allowed or denied an action.',
      examples: ['mokv acl explain alice write cfg/a', 'mokv acl explain ops admin -j'],
      exitCodes: [0, 2, 5, 6],
      arguments: [userArgument, ...accessArguments],
      schema: ({ z }) =>
        z.object({
          allowed: z.boolean(),
          roles: z.array(z.string()),
          rules: z.array(z.string()).describe('matching rules'),
          origins: z.array(z.string()).describe('where each rule is defined: "file" or "cluster"'),
          grant_command: z
            .string()
            .nullable()
            .describe('command that grants access, for a user or role stored in the cluster'),
          nearest: z.string().nullable().describe('the closest rule, if none matches'),
          grant: z
            .string()
            .nullable()
            .describe('policy line that would grant access; null if already allowed'),
          partial_rules: z
            .array(z.string())
            .optional()
            .describe('the rules that apply, if the user has access to only part of the prefix'),
        }),
      action: explainAccess,
    }),
    'who-can': defineCommand({
      sentence: 'List the users who are allowed to perform an action.',
      examples: [
        'mokv acl who-can write cfg/a',
        'mokv acl who-can read hr/',
        'mokv acl who-can admin',
      ],
      exitCodes: [0, 2, 5, 6],
      arguments: accessArguments,
      formats: listFormats,
      schema: ({ z, listSchemas }) =>
        listSchemas(
          'users',
          z.object({
            user: z.string(),
            origin: z
              .string()
              .describe('where the matching rules are defined: "file", "cluster" or "both"'),
            partial: z
              .object({ allowed: z.array(z.string()), denied: z.array(z.string()) })
              .optional()
              .describe('the keys and prefixes, if the user has access to only part of the prefix'),
          }),
        ),
      action: listWhoCan,
    }),
    policy: policyCommand,
  },
};

interface AccessQuery {
  readonly user: string;
  readonly action: string;
  /** The key, or empty for cluster-wide permissions. */
  readonly object: string;
}

async function printWhoAmI(run: Run): Promise<void> {
  const { user, roles, rules, nodeId, tokenId } = await withClient(run, ({ access }, call) =>
    access.whoAmI(call),
  );
  const { security } = await resolveConnection(run.environment, run.options);
  const credential = tokenId ? 'token' : security.type === 'insecure' ? 'none' : 'certificate';
  // When piped, the first line contains only the user name, because scripts parse it.
  const head =
    run.stdout.isTTY && security.type !== 'insecure'
      ? `${user}, authenticated by ${credential} ${tokenId}`.trimEnd()
      : user;
  const lines = [head, ...roles.map((role) => `role ${role}`), ...rules];
  await printResult(run, {
    lines,
    record: { user, roles, rules, node: nodeId, credential, token_id: tokenId || null },
  });
}

/**
 * Implements `mokv acl test`. Throws CONDITION_FAILED if `user` is not allowed to perform the action. PERMISSION_DENIED
 * means that the caller is not allowed to run the check itself.
 */
async function testAccess(run: Run, user: string, action: string, object = ''): Promise<void> {
  const query = { user, action, object };
  const { allowed, rules, partialRules } = await withClient(run, ({ access }, call) =>
    access.explain(query, call),
  );
  const hint = "run 'mokv acl explain' with the same arguments to see why";
  if (allowed || isJson(run.options.output)) {
    await printResult(run, { text: 'allowed', record: { allowed, rules } });
  }
  if (allowed && partialRules.length > 0)
    await printWarning(run, formatPartialVerdict(query), hint);
  if (allowed) return;
  const verdict =
    partialRules.length > 0 ? formatPartialVerdict(query) : formatVerdict(query, 'may not');
  throw new MokvError('CONDITION_FAILED', verdict, { hint });
}

async function explainAccess(run: Run, user: string, action: string, object = ''): Promise<void> {
  const query = { user, action, object };
  const response = await withClient(run, ({ access }, call) => access.explain(query, call));
  const { allowed, roles, rules, origins, nearest, grant, grantCommand, partialRules } = response;
  const isPartial = partialRules.length > 0;
  const verdict = isPartial
    ? formatPartialVerdict(query)
    : formatVerdict(query, allowed ? 'may' : 'may not');
  // When piped, rules from the policy file are printed verbatim, without their origin.
  const rule = rules.map((line, index) =>
    run.stdout.isTTY || origins[index] !== 'file' ? `${line}  (${origins[index]})` : line,
  );
  const rolesSuffix = roles.length === 0 ? '' : `, with the roles ${roles.join(', ')}`;
  await printResult(run, {
    lines: [
      `${verdict}${rolesSuffix}`,
      ...fieldLines({
        rule,
        ...(isPartial ? { partial: partialRules } : { nearest: nearest || [] }),
        grant: allowed ? [] : grantCommand || grant,
      }),
    ],
    record: {
      allowed,
      roles,
      rules,
      nearest: nearest || null,
      grant: allowed ? null : grant,
      origins,
      grant_command: (!allowed && grantCommand) || null,
      ...(isPartial && { partial_rules: partialRules }),
    },
  });
}

interface AllowedUser {
  readonly user: string;
  readonly origin: string;
  readonly partial?: { readonly allowed: readonly string[]; readonly denied: readonly string[] };
}

async function listWhoCan(run: Run, action: string, object = ''): Promise<void> {
  const response = await withClient(run, ({ access }, call) =>
    access.whoCanAndWhy({ action, object }, call),
  );
  if (/[/*]$/.test(object) && !response.isPrefix) throw unsupportedServerError();
  const items = allowedUsers(response);
  const partial = items.filter((one) => one.partial).map(({ user }) => user);
  const columns = ['USER', 'RULES IN', ...(partial.length > 0 ? ['KEYS'] : [])];
  // When piped, print only the user names.
  const isTable = (run.options.output ?? (run.stdout.isTTY && 'table')) === 'table';
  await printListing(run, {
    items,
    columns,
    cells: (one) =>
      [one.user, one.origin, describeKeys(one)].slice(0, isTable ? columns.length : 1),
    document: (records) => ({ users: records }),
  });
  if (!isTable && partial.length > 0) {
    const note = formatPartialVerdict({ user: partial.join(', '), action, object });
    await printNote(run, note, 'add -o table to see which keys');
  }
}

function allowedUsers({ users, origins, partial }: mokv.v1.WhoCanResponse): AllowedUser[] {
  const all: AllowedUser[] = [
    ...users.map((user, index) => ({ user, origin: origins[index] ?? 'file' })),
    ...partial.map(({ user, origin, allowed, denied }) => ({
      user: user ?? '',
      origin: origin ?? '',
      partial: { allowed: allowed ?? [], denied: denied ?? [] },
    })),
  ];
  const byName = new Map(all.map((one) => [one.user, one]));
  return [...byName.values()].sort((a, b) => (a.user < b.user ? -1 : 1));
}

function describeKeys({ partial }: AllowedUser): string {
  if (partial === undefined) return 'all';
  const allowed = partial.allowed.join(', ');
  return partial.denied.length > 0
    ? `${allowed} except ${partial.denied.join(', ')}`
    : `only ${allowed}`;
}

function formatPartialVerdict({ user, action, object }: AccessQuery): string {
  return `${redactSecrets(user)} may ${action} only part of ${quoted(object)}`;
}

function formatVerdict({ user, action, object }: AccessQuery, may: string): string {
  return `${redactSecrets(user)} ${may} ${action} ${object === '' ? 'the cluster' : quoted(object)}`;
}

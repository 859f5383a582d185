import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import { withClient } from '../../arguments/connection-options.ts';
import { argument } from '../../arguments/flags.ts';
import type { GroupDeclaration, Run } from '../../command-context.ts';
import { fieldLines, isJson, listFormats, printListing, printResult } from '../../output/output.ts';
import { policyCommand } from './policy.ts';

const userArgument = argument('<who>', 'CN of a certificate');
const accessArguments = [
  argument('<action>', 'produce (set, delete), consume (get, list), admin, observe or peer'),
  argument(
    '[key]',
    'the key in question; not for admin, observe and peer, which are about the cluster',
  ),
];

export const command: GroupDeclaration = {
  sentence: 'Tell who may do what, and change it.',
  examples: [
    'mokv acl whoami',
    'mokv acl explain alice produce cfg/a',
    'mokv acl who-can admin',
    'mokv acl policy get > policy.csv',
  ],
  subcommands: {
    whoami: {
      sentence: 'Show who your certificate says that you are, and what the rules say about you.',
      examples: ['mokv acl whoami', 'mokv acl whoami --cert alice.pem --key alice-key.pem'],
      exitCodes: [0, 2, 5, 6],
      schema: ({ z }) =>
        z.object({
          user: z.string(),
          roles: z.array(z.string()),
          rules: z.array(z.string()).describe('lines of the policy'),
          node: z.string().describe('who answers'),
        }),
      action: printWhoAmI,
    },
    test: {
      sentence: 'Tell whether a user may do something; exit code 4 when not.',
      examples: ['mokv acl test alice produce cfg/a', 'mokv acl test ops admin -q && echo yes'],
      exitCodes: [0, 2, 4, 5, 6],
      arguments: [userArgument, ...accessArguments],
      schema: ({ z }) =>
        z.object({
          allowed: z.boolean(),
          rules: z.array(z.string()).describe('lines of the policy'),
        }),
      action: testAccess,
    },
    explain: {
      sentence: 'Tell which rules let a user do something, or which one would.',
      examples: ['mokv acl explain alice produce cfg/a', 'mokv acl explain ops admin -j'],
      exitCodes: [0, 2, 5, 6],
      arguments: [userArgument, ...accessArguments],
      schema: ({ z }) =>
        z.object({
          allowed: z.boolean(),
          roles: z.array(z.string()),
          rules: z.array(z.string()).describe('that match'),
          nearest: z.string().nullable().describe('the rule that comes nearest when none matches'),
          grant: z
            .string()
            .nullable()
            .describe('the line that would grant it; null: it is granted'),
        }),
      action: explainAccess,
    },
    'who-can': {
      sentence: 'List every user of the policy who may do something.',
      examples: ['mokv acl who-can produce cfg/a', 'mokv acl who-can admin'],
      exitCodes: [0, 2, 5, 6],
      arguments: accessArguments,
      formats: listFormats,
      schema: ({ z, listSchemas }) => listSchemas('users', z.object({ user: z.string() })),
      action: listWhoCan,
    },
    policy: policyCommand,
  },
};

interface AccessQuery {
  readonly user: string;
  readonly action: string;
  /** The key; empty for rights on the cluster. */
  readonly object: string;
}

async function printWhoAmI(run: Run): Promise<void> {
  const { user, roles, rules, nodeId } = await withClient(run, ({ access }, call) =>
    access.whoAmI(call),
  );
  const lines = [user, ...roles.map((role) => `role ${role}`), ...rules];
  await printResult(run, { lines, record: { user, roles, rules, node: nodeId } });
}

/**
 * Throws CONDITION_FAILED when the user may not; PERMISSION_DENIED would mean that the caller may
 * not ask.
 */
async function testAccess(run: Run, user: string, action: string, object = ''): Promise<void> {
  const question = { user, action, object };
  const { allowed, rules } = await withClient(run, ({ access }, call) =>
    access.explain(question, call),
  );
  if (allowed || isJson(run.options.output)) {
    await printResult(run, { text: 'allowed', record: { allowed, rules } });
  }
  if (allowed) return;
  throw new MokvError('CONDITION_FAILED', sentence(question, 'may not'), {
    hint: "'mokv acl explain' with the same words tells why",
  });
}

async function explainAccess(run: Run, user: string, action: string, object = ''): Promise<void> {
  const question = { user, action, object };
  const answer = await withClient(run, ({ access }, call) => access.explain(question, call));
  const { allowed, roles, rules, nearest, grant } = answer;
  const through = roles.length === 0 ? '' : `, with the roles ${roles.join(', ')}`;
  await printResult(run, {
    lines: [
      `${sentence(question, allowed ? 'may' : 'may not')}${through}`,
      ...fieldLines({ rule: rules, nearest: nearest || [], grant: allowed ? [] : grant }),
    ],
    record: { allowed, roles, rules, nearest: nearest || null, grant: allowed ? null : grant },
  });
}

async function listWhoCan(run: Run, action: string, object = ''): Promise<void> {
  const users = await withClient(run, ({ access }, call) =>
    access.whoCan({ action, object }, call),
  );
  await printListing(run, {
    items: users,
    columns: ['USER'],
    cells: (user) => [user],
    name: (user) => user,
    record: (user) => ({ user }),
    document: (records) => ({ users: records }),
  });
}

function sentence({ user, action, object }: AccessQuery, may: string): string {
  return `${user} ${may} ${action} ${object === '' ? 'the cluster' : quoted(object)}`;
}

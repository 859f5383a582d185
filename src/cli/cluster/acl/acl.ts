import type { Command } from 'commander';
import type { mokv } from '../../../api/gen/messages.js';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import {
  addConnectionOptions,
  type ClientCommandOptions,
  withClient,
} from '../../arguments/connection-options.ts';
import {
  addSubcommand,
  createGroup,
  refuseUnknownSubcommand,
} from '../../arguments/subcommands.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import type { HelpTopic } from '../../help/command-help.ts';
import { isJson, listFormats, printListing, printResult } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import { policySchemas, registerPolicy } from './policy.ts';

const actionText = 'produce (set, delete), consume (get, list), admin, observe or peer';
const objectText = 'what about; not for admin, observe and peer, which are about the cluster';

/** `mokv acl`: shows and changes who may do what. */
export function register(program: Command, context: CommandContext): void {
  const acl = createGroup(program, 'acl', {
    sentence: 'Tell who may do what, and change it.',
    examples: [
      'mokv acl whoami',
      'mokv acl explain alice produce cfg/a',
      'mokv acl who-can admin',
      'mokv acl policy get > policy.csv',
    ],
    exitCodes: [0, 2, 4, 5, 6, 7],
  });
  registerWhoAmI(acl, context);
  registerTest(acl, context);
  registerExplain(acl, context);
  registerWhoCan(acl, context);
  registerPolicy(acl, context);
  refuseUnknownSubcommand(acl);
}

export const schemas: SchemasOf = (parts) => {
  const { z } = parts;
  const lines = z.array(z.string()).describe('lines of the policy');
  const user = z.object({ user: z.string() });

  return {
    'acl whoami': {
      json: user.extend({
        roles: z.array(z.string()),
        rules: lines,
        node: z.string().describe('who answers'),
      }),
    },
    'acl test': { json: z.object({ allowed: z.boolean(), rules: lines }) },
    'acl explain': {
      json: z.object({
        allowed: z.boolean(),
        roles: z.array(z.string()),
        rules: lines.describe('that match'),
        nearest: z.string().nullable().describe('the rule that comes nearest when none matches'),
        grant: z.string().nullable().describe('the line that would grant it; null: it is granted'),
      }),
    },
    'acl who-can': { json: z.object({ users: z.array(user) }), ndjson: user },
    ...policySchemas(parts),
  };
};

function registerWhoAmI(acl: Command, context: CommandContext): void {
  const command = addSubcommand(acl, 'whoami', {
    sentence: 'Show who your certificate says that you are, and what the rules say about you.',
    examples: ['mokv acl whoami', 'mokv acl whoami --cert alice.pem --key alice-key.pem'],
    exitCodes: [0, 2, 5, 6],
  });
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((options: ClientCommandOptions) => printWhoAmI(context, options));
}

function registerTest(acl: Command, context: CommandContext): void {
  const command = addQueryCommand(acl, 'test', {
    sentence: 'Tell whether a user may do something; exit code 4 when not.',
    examples: ['mokv acl test alice produce cfg/a', 'mokv acl test ops admin -q && echo yes'],
    exitCodes: [0, 2, 4, 5, 6],
  });
  command.action(
    (user: string, action: string, object: string | undefined, options: ClientCommandOptions) =>
      testAccess(context, { user, action, object: object ?? '' }, options),
  );
}

function registerExplain(acl: Command, context: CommandContext): void {
  const command = addQueryCommand(acl, 'explain', {
    sentence: 'Tell which rules let a user do something, or which one would.',
    examples: ['mokv acl explain alice produce cfg/a', 'mokv acl explain ops admin -j'],
    exitCodes: [0, 2, 5, 6],
  });
  command.action(
    (user: string, action: string, object: string | undefined, options: ClientCommandOptions) =>
      explainAccess(context, { user, action, object: object ?? '' }, options),
  );
}

function addQueryCommand(acl: Command, name: string, topic: HelpTopic): Command {
  const command = addSubcommand(acl, name, topic);
  command.argument('<who>', 'CN of a certificate');
  command.argument('<action>', actionText);
  command.argument('[key]', objectText);
  addOutputOptions(command);
  return addConnectionOptions(command);
}

function registerWhoCan(acl: Command, context: CommandContext): void {
  const command = addSubcommand(acl, 'who-can', {
    sentence: 'List every user of the policy who may do something.',
    examples: ['mokv acl who-can produce cfg/a', 'mokv acl who-can admin'],
    exitCodes: [0, 2, 5, 6],
  });
  command.argument('<action>', actionText);
  command.argument('[key]', objectText);
  addOutputOptions(command, listFormats);
  addConnectionOptions(command);
  command.action((action: string, object: string | undefined, options: ClientCommandOptions) =>
    listWhoCan(context, { action, object: object ?? '' }, options),
  );
}

interface AccessQuery {
  readonly user: string;
  readonly action: string;
  /** The key; empty for rights on the cluster. */
  readonly object: string;
}

async function printWhoAmI(context: CommandContext, options: ClientCommandOptions): Promise<void> {
  const { user, roles, rules, nodeId } = await withClient(context, options, ({ access }, call) =>
    access.whoAmI(call),
  );
  const lines = [user, ...roles.map((role) => `role ${role}`), ...rules];
  await printResult(context, options, {
    text: lines.map(escapeLine).join('\n'),
    record: { user, roles, rules, node: nodeId },
  });
}

/**
 * Throws CONDITION_FAILED when the user may not; PERMISSION_DENIED would mean that the caller may
 * not ask.
 */
async function testAccess(
  context: CommandContext,
  question: AccessQuery,
  options: ClientCommandOptions,
): Promise<void> {
  const { allowed, rules } = await explanation(context, question, options);
  if (allowed || isJson(options.output)) {
    await printResult(context, options, { text: 'allowed', record: { allowed, rules } });
  }
  if (allowed) return;
  throw new MokvError('CONDITION_FAILED', sentence(question, 'may not'), {
    hint: "'mokv acl explain' with the same words tells why",
  });
}

async function explainAccess(
  context: CommandContext,
  question: AccessQuery,
  options: ClientCommandOptions,
): Promise<void> {
  const answer = await explanation(context, question, options);
  const { allowed, roles, rules, nearest, grant } = answer;
  await printResult(context, options, {
    text: explanationLines(question, answer).map(escapeLine).join('\n'),
    record: {
      ...{ allowed, roles, rules, nearest: nearest || null },
      grant: allowed ? null : grant,
    },
  });
}

async function listWhoCan(
  context: CommandContext,
  question: Omit<AccessQuery, 'user'>,
  options: ClientCommandOptions,
): Promise<void> {
  const users = await withClient(context, options, ({ access }, call) =>
    access.whoCan(question, call),
  );
  await printListing(context, options, {
    items: users,
    columns: ['USER'],
    cells: (user) => [user],
    name: (user) => user,
    record: (user) => ({ user }),
    document: (records) => ({ users: records }),
  });
}

function explanation(
  context: CommandContext,
  question: AccessQuery,
  options: ClientCommandOptions,
): Promise<mokv.v1.ExplainResponse> {
  return withClient(context, options, ({ access }, call) => access.explain(question, call));
}

function explanationLines(
  question: AccessQuery,
  { allowed, roles, rules, nearest, grant }: mokv.v1.ExplainResponse,
): string[] {
  const through = roles.length === 0 ? '' : `, with the roles ${roles.join(', ')}`;
  return [
    `${sentence(question, allowed ? 'may' : 'may not')}${through}`,
    ...rules.map((rule) => `rule:    ${rule}`),
    ...(nearest === '' ? [] : [`nearest: ${nearest}`]),
    ...(allowed ? [] : [`grant:   ${grant}`]),
  ];
}

function sentence({ user, action, object }: AccessQuery, may: string): string {
  return `${user} ${may} ${action} ${object === '' ? 'the cluster' : quoted(object)}`;
}

import type { Command } from 'commander';
import { MokvError } from '../../../shared/errors.ts';
import { jsonText } from '../../../shared/quoted.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { addConfirmOptions } from '../../arguments/confirm.ts';
import {
  addConnectionOptions,
  type ClientCommandOptions,
  withClient,
} from '../../arguments/connection-options.ts';
import { everyNode, nodeNamed } from '../../arguments/node-targets.ts';
import { readDocument } from '../../arguments/read-input.ts';
import {
  addSubcommand,
  createGroup,
  refuseUnknownSubcommand,
} from '../../arguments/subcommands.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { lineDifferences } from '../../keys/files/line-differences.ts';
import { isJson, write } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import { answersOf, callEach, printOutcomes, throwFailure } from '../call-nodes.ts';
import {
  differenceText,
  readPolicies,
  refusalLines,
  type SilenceOptions,
  setOnEach,
  validateOnEach,
} from './node-policies.ts';
import { type SyncPolicyOptions, syncPolicy } from './sync-policy.ts';

const limits = {
  /** What a node takes in one message. */
  policyBytesMax: 4 * 1024 * 1024 + 64 * 1024,
} as const;

export function registerPolicy(acl: Command, context: CommandContext): void {
  const policy = createGroup(acl, 'policy', {
    sentence: 'Show and change the rules; each node has a file of its own.',
    examples: [
      'mokv acl policy get > policy.csv',
      'mokv acl policy diff policy.csv',
      'mokv acl policy set policy.csv',
      'mokv acl policy sync --from n1',
    ],
    exitCodes: [0, 1, 2, 3, 4, 5, 6, 7, 9],
  }).summary('Show and change the rules.');
  registerPolicyGet(policy, context);
  registerPolicySet(policy, context);
  registerPolicyValidate(policy, context);
  registerPolicyDiff(policy, context);
  registerPolicySync(policy, context);
  refuseUnknownSubcommand(policy);
}

export const policySchemas: SchemasOf = ({ z, nodesSchemas }) => {
  const digest = z.string().describe('SHA-256 of the policy');
  const differing = z.object({
    id: z.string(),
    differs: z.boolean(),
    lines: z.array(z.string()).describe('- in front of what the node has, + of what the file has'),
  });
  return {
    'acl policy get': {
      json: z.object({ policy: z.string(), model: z.string(), digest, file: z.string() }),
    },
    'acl policy set': nodesSchemas({
      changed: z.boolean().optional(),
      digest: digest.optional(),
      warnings: z.array(z.string()).optional(),
    }),
    'acl policy validate': nodesSchemas({
      digest: digest.optional(),
      warnings: z.array(z.string()).optional(),
    }),
    'acl policy sync': nodesSchemas({
      from: z.string().optional().describe('whose rules they are'),
      changed: z.boolean().optional(),
      lines: z
        .array(z.string())
        .optional()
        .describe(
          '- in front of what the node loses, + of what it gets; none when it has the same',
        ),
      dry_run: z.literal(true).optional(),
    }),
    'acl policy diff': { json: z.object({ nodes: z.array(differing) }) },
  };
};

function registerPolicyGet(policy: Command, context: CommandContext): void {
  const command = addSubcommand(policy, 'get', {
    sentence: 'Print the policy of a node as its file has it, or that in force if the file is bad.',
    examples: ['mokv acl policy get > policy.csv', 'mokv acl policy get --node n2 -j'],
    exitCodes: [0, 2, 3, 5, 6],
  });
  command.option('--node <node>', 'name of the node (by default the one that answers)');
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((options: GetPolicyOptions) => printPolicy(context, options));
}

function registerPolicySet(policy: Command, context: CommandContext): void {
  const command = addSubcommand(policy, 'set', {
    sentence: 'Write a policy to every node, after every node has found it right.',
    examples: [
      'mokv acl policy diff policy.csv; mokv acl policy set policy.csv',
      'generate-policy | mokv acl policy set -',
    ],
    exitCodes: [0, 2, 4, 5, 6, 7],
  });
  command.argument('<file>', 'the policy; - reads it from stdin');
  command.option('--skip-silent', 'leave out nodes that do not answer; set it there later');
  addOutputOptions(command);
  addConnectionOptions(command, '15s');
  command.action((file: string, options: SetPolicyOptions) => setPolicy(context, file, options));
}

function registerPolicyValidate(policy: Command, context: CommandContext): void {
  const command = addSubcommand(policy, 'validate', {
    sentence: 'Have every node check a policy, and change nothing.',
    examples: ['mokv acl policy validate policy.csv'],
    exitCodes: [0, 2, 4, 5, 6],
  });
  command.argument('<file>', 'the policy; - reads it from stdin');
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((file: string, options: ClientCommandOptions) =>
    validatePolicy(context, file, options),
  );
}

function registerPolicyDiff(policy: Command, context: CommandContext): void {
  const command = addSubcommand(policy, 'diff', {
    sentence: 'Show how a file differs from the policy of each node; exit code 4 when it does.',
    examples: ['mokv acl policy diff policy.csv', 'mokv acl policy get | mokv acl policy diff -'],
    exitCodes: [0, 2, 4, 5, 6],
  });
  command.argument('<file>', 'the policy; - reads it from stdin');
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((file: string, options: ClientCommandOptions) =>
    diffPolicy(context, file, options),
  );
}

function registerPolicySync(policy: Command, context: CommandContext): void {
  const command = addSubcommand(policy, 'sync', {
    sentence: 'Give every node the rules of one, after every node has found them right.',
    examples: [
      'mokv acl policy sync --dry-run',
      'mokv acl policy sync',
      'mokv acl policy sync --from n1',
    ],
    exitCodes: [0, 1, 2, 3, 4, 5, 6, 7, 9],
  });
  command.option(
    '--from <node>',
    'whose rules are right (by default it offers those of most nodes)',
  );
  command.option('--dry-run', 'only show what the others would lose and get');
  command.option('--skip-silent', 'leave out nodes that do not answer; run it again later');
  addConfirmOptions(command);
  addOutputOptions(command);
  addConnectionOptions(command, '15s');
  command.action((options: SyncPolicyOptions) => syncPolicy(context, options));
}

interface GetPolicyOptions extends ClientCommandOptions {
  readonly node?: string;
}

type SetPolicyOptions = ClientCommandOptions & SilenceOptions;

async function printPolicy(context: CommandContext, options: GetPolicyOptions): Promise<void> {
  const found = await withClient(context, options, async ({ cluster, access }, call) => {
    const { node } = options;
    const at = node === undefined ? undefined : (await nodeNamed(cluster, node, call)).at;
    return access.getPolicy({ ...call, at });
  });
  const { policy, model, digest, file, refusal } = found;
  const json = `${jsonText({ policy, model, digest, file })}\n`;
  await write(context.stdout, isJson(options.output) ? json : policy);
  if (refusal === '' || options.quiet) return;
  const note = `this is the policy in force; when the node last read its files: ${refusal}`;
  await write(context.stderr, `${escapeLine(note)}\n`);
}

async function validatePolicy(
  context: CommandContext,
  file: string,
  options: ClientCommandOptions,
): Promise<void> {
  const policy = await policyIn(context, file);
  const outcomes = await withClient(context, options, async (client, call) => {
    const targets = await everyNode(client.cluster, call);
    const changes = targets.map((target) => ({ target, wanted: { policy } }));
    return validateOnEach(client, changes, call);
  });
  await printOutcomes(context, options, outcomes, {
    text: ({ warnings }) => ['valid', ...warnings].join('; '),
    record: ({ digest, warnings }) => ({ digest, warnings }),
  });
}

/**
 * Writes nothing before every node has reported its policy and accepted the new one. A node refuses
 * the change when somebody else has changed its policy in between.
 */
async function setPolicy(
  context: CommandContext,
  file: string,
  options: SetPolicyOptions,
): Promise<void> {
  const policy = await policyIn(context, file);
  const outcomes = await withClient(context, options, async (client, call) => {
    const nodes = await readPolicies(context, client, options, call);
    const changes = nodes.map((node) => ({ ...node, wanted: { policy } }));
    throwFailure(await validateOnEach(client, changes, call));
    return setOnEach(client, changes, call);
  });
  await printOutcomes(context, options, outcomes, {
    text: ({ changed, warnings }) => [changed ? 'set' : 'unchanged', ...warnings].join('; '),
    record: ({ changed, digest, warnings }) => ({ changed, digest, warnings }),
  });
}

/**
 * Throws UNAVAILABLE when a node does not answer, and CONDITION_FAILED when a policy differs from
 * the file.
 */
async function diffPolicy(
  context: CommandContext,
  file: string,
  options: ClientCommandOptions,
): Promise<void> {
  const wanted = await policyIn(context, file);
  const outcomes = await withClient(context, options, async ({ cluster, access }, call) =>
    callEach(await everyNode(cluster, call), ({ at }) => access.getPolicy({ ...call, at })),
  );
  const differences = answersOf(outcomes).map(({ id, answer }) => ({
    id,
    lines: [...refusalLines(answer), ...lineDifferences(answer.policy, wanted)],
  }));
  if (isJson(options.output)) {
    const records = differences.map(({ id, lines }) => ({ id, differs: lines.length > 0, lines }));
    await write(context.stdout, `${jsonText({ nodes: records })}\n`);
  } else {
    await write(context.stdout, differenceText(differences));
  }
  throwFailure(outcomes);
  const differing = differences.filter(({ lines }) => lines.length > 0).map(({ id }) => id);
  if (differing.length === 0) return;
  throw new MokvError('CONDITION_FAILED', `${file} differs from ${differing.join(', ')}`, {
    hint: `'mokv acl policy set ${file}' would put it there`,
  });
}

async function policyIn(context: CommandContext, file: string): Promise<string> {
  const policy = await readDocument(context, file, { isVerbatim: false });
  const sizeBytes = Buffer.byteLength(policy);
  if (sizeBytes <= limits.policyBytesMax) return policy;
  throw new MokvError(
    'RESOURCE_EXHAUSTED',
    `the policy has ${sizeBytes} bytes, more than a call carries`,
    {
      hint: 'copy it to the policy file of each node',
    },
  );
}

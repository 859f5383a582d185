import { MokvError } from '../../../shared/errors.ts';
import { diffLines } from '../../../shared/text/diff-lines.ts';
import { advice, sh } from '../../../shared/text/hint.ts';
import { jsonText } from '../../../shared/text/quoted.ts';
import { withDeadline } from '../../framework/arguments/connection-options.ts';
import { argument, flag } from '../../framework/arguments/flags.ts';
import { readDocument } from '../../framework/arguments/read-input.ts';
import {
  type CommandContext,
  defineCommand,
  type GroupDeclaration,
  type Run,
} from '../../framework/command-context.ts';
import {
  isJson,
  printData,
  printWarning,
  write,
  writeLines,
} from '../../framework/output/output.ts';
import type { SchemaParts } from '../../framework/output/schema-parts.ts';
import {
  callEach,
  callEveryNode,
  callNode,
  printOutcomes,
  successesOf,
  throwFailure,
} from '../shared/call-nodes.ts';
import {
  commitPolicy,
  differenceLines,
  digestToValidate,
  loadErrorLines,
  readPolicies,
  setNodePolicy,
  writeSequentially,
} from './node-policies.ts';
import { syncFlags, syncPolicy } from './sync-policy.ts';

const limits = {
  /** The largest message that a node accepts. */
  policyBytesMax: 4 * 1024 * 1024 + 64 * 1024,
} as const;

const fileArgument = argument('<file>', 'policy file, or - for stdin');

const getFlags = [flag('--node <node>', 'node to query (defaults to the node that responds)')];

const setFlags = [flag('--skip-silent', 'skip unreachable nodes')];

export const policyCommand: GroupDeclaration = {
  sentence: 'Manage the policy file on each node.',
  examples: [
    'mokv acl policy get > policy.csv',
    'mokv acl policy diff policy.csv',
    'mokv acl policy set policy.csv',
    'mokv acl policy sync --from n1',
  ],
  subcommands: {
    get: defineCommand({
      sentence: "Print a node's policy file, or its active policy if the file is invalid.",
      examples: ['mokv acl policy get > policy.csv', 'mokv acl policy get --node n2 -j'],
      exitCodes: [0, 2, 3, 5, 6],
      flags: getFlags,
      schema: (parts) => {
        const { z } = parts;
        return z.object({
          policy: z.string(),
          model: z.string(),
          digest: digestSchema(parts),
          file: z.string(),
        });
      },
      action: printPolicy,
    }),
    set: defineCommand({
      sentence: 'Validate a policy on all nodes, then write it to each of them.',
      examples: [
        'mokv acl policy diff policy.csv; mokv acl policy set policy.csv',
        'generate-policy | mokv acl policy set -',
      ],
      exitCodes: [0, 2, 4, 5, 6, 7],
      arguments: [fileArgument],
      flags: setFlags,
      timeout: '15s',
      schema: (parts) =>
        parts.nodesSchemas({ changed: parts.z.boolean().optional(), ...verdictShape(parts) }),
      action: setPolicy,
    }),
    validate: defineCommand({
      sentence: 'Validate a policy on all nodes without applying it.',
      examples: ['mokv acl policy validate policy.csv'],
      exitCodes: [0, 2, 4, 5, 6],
      arguments: [fileArgument],
      schema: (parts) => parts.nodesSchemas(verdictShape(parts)),
      action: validatePolicy,
    }),
    diff: defineCommand({
      sentence: "Compare a file with each node's policy; exit 4 if they differ.",
      examples: ['mokv acl policy diff policy.csv', 'mokv acl policy get | mokv acl policy diff -'],
      exitCodes: [0, 2, 4, 5, 6],
      arguments: [fileArgument],
      schema: ({ z }) => {
        const differing = z.object({
          id: z.string(),
          differs: z.boolean(),
          lines: z.array(z.string()).describe('diff lines: - only on the node, + only in the file'),
        });
        return z.object({ nodes: z.array(differing) });
      },
      action: diffPolicy,
    }),
    sync: defineCommand({
      sentence: "Validate one node's policy and copy it to all nodes.",
      examples: [
        'mokv acl policy sync --dry-run',
        'mokv acl policy sync',
        'mokv acl policy sync --from n1',
      ],
      exitCodes: [0, 1, 2, 3, 4, 5, 6, 7, 9],
      flags: syncFlags,
      timeout: '15s',
      schema: syncSchema,
      action: syncPolicy,
    }),
  },
};

async function printPolicy(run: Run<typeof getFlags>): Promise<void> {
  const found = await callNode(run, run.options.node, ({ access }, call) => access.getPolicy(call));
  const { policy, model, digest, file, refusal } = found;
  const json = `${jsonText({ policy, model, digest, file })}\n`;
  await write(run.stdout, isJson(run.options.output) ? json : policy);
  if (found.membersDiffer)
    await printWarning(run, "other members have different rules; 'mokv doctor' shows which");
  if (refusal === '' || run.options.quiet) return;
  const note = `showing the active policy because the node's files are not in use: ${refusal}`;
  await writeLines(run.stderr, [note]);
}

async function validatePolicy(run: Run, file: string): Promise<void> {
  const policy = await readPolicyFile(run, file);
  const outcomes = await callEveryNode(run, async ({ access }, call) => {
    const { digest, warnings } = await access.setPolicy({ policy, validateOnly: true }, call);
    return { text: ['valid', ...warnings].join('; '), record: { digest, warnings } };
  });
  await printOutcomes(run, outcomes);
}

/**
 * Writes nothing until every node has returned its current policy and validated the new one. A node rejects the write
 * if its policy was modified in the meantime.
 */
async function setPolicy(run: Run<typeof setFlags>, file: string): Promise<void> {
  const policy = await readPolicyFile(run, file);
  const outcomes = await withDeadline(run, async (client, call) => {
    const nodes = await readPolicies(run, client, call);
    const { access } = client;
    const wanted = { policy };
    const checks = await callEach(nodes, async (node) => {
      const request = { policy, expectedDigest: digestToValidate(node), validateOnly: true };
      const { warnings } = await access.setPolicy(request, { ...call, at: node.at });
      return { ...node, wanted, warnings };
    });
    throwFailure(checks);
    const replacedVersion = await commitPolicy(run, access, { nodes, wanted }, call);
    const changes = successesOf(checks).map(({ answer }) => answer);
    return writeSequentially(changes, async (change) => {
      const result = await setNodePolicy(access, change, replacedVersion, call);
      const record = {
        ...result,
        warnings: [...new Set([...change.warnings, ...result.warnings])],
      };
      const state = record.changed ? 'set' : 'unchanged';
      return { text: [state, ...record.warnings].join('; '), record };
    });
  });
  await printOutcomes(run, outcomes);
}

/** Throws UNAVAILABLE if a node is unreachable, and CONDITION_FAILED if a policy differs from the file. */
async function diffPolicy(run: Run, file: string): Promise<void> {
  const wanted = await readPolicyFile(run, file);
  const outcomes = await callEveryNode(run, ({ access }, call) => access.getPolicy(call));
  const differences = successesOf(outcomes).map(({ id, answer }) => ({
    id,
    lines: [...loadErrorLines(answer), ...diffLines(answer.policy, wanted)],
  }));
  const nodes = differences.map(({ id, lines }) => ({ id, differs: lines.length > 0, lines }));
  await printData(run, { lines: differenceLines(differences), record: { nodes } });
  throwFailure(outcomes);
  const differing = nodes.filter(({ differs }) => differs).map(({ id }) => id);
  if (differing.length === 0) return;
  throw new MokvError('CONDITION_FAILED', `${file} differs from ${differing.join(', ')}`, {
    hint: advice`run '${sh`mokv acl policy set ${file}`}' to apply it`,
  });
}

async function readPolicyFile(context: CommandContext, file: string): Promise<string> {
  const policy = await readDocument(context, file, { isVerbatim: false });
  const sizeBytes = Buffer.byteLength(policy);
  if (sizeBytes <= limits.policyBytesMax) return policy;
  throw new MokvError(
    'RESOURCE_EXHAUSTED',
    `the policy is too large for one request (${sizeBytes} bytes)`,
    {
      hint: "copy it directly to each node's policy file",
    },
  );
}

function verdictShape(parts: SchemaParts) {
  const { z } = parts;
  return { digest: digestSchema(parts).optional(), warnings: z.array(z.string()).optional() };
}

function digestSchema({ z }: SchemaParts) {
  return z.string().describe('SHA-256 of the policy');
}

function syncSchema({ z, nodesSchemas }: SchemaParts) {
  return nodesSchemas({
    from: z.string().optional().describe('the source node'),
    changed: z.boolean().optional(),
    lines: z
      .array(z.string())
      .optional()
      .describe('diff lines: - removed from the node, + added; empty if the rules already match'),
    dry_run: z.literal(true).optional(),
  });
}

import type { CallLimits } from '../../../client/connection/call-limits.ts';
import { computeAgreement } from '../../../client/health/agreement.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { unsupportedServerError } from '../../../client/unsupported-server.ts';
import { MokvError } from '../../../shared/errors.ts';
import { diffLines } from '../../../shared/text/diff-lines.ts';
import { confirm, confirmFlags, requireConfirmable } from '../../framework/arguments/confirm.ts';
import { withDeadline } from '../../framework/arguments/connection-options.ts';
import { flag } from '../../framework/arguments/flags.ts';
import type { Run } from '../../framework/command-context.ts';
import { isJson, printWarning, writeLines } from '../../framework/output/output.ts';
import { callEach, printOutcomes, requireMember, throwFailure } from '../shared/call-nodes.ts';
import {
  commitPolicy,
  differenceLines,
  digestToValidate,
  loadErrorLines,
  type NodePolicy,
  type PolicyChange,
  readPolicies,
  setNodePolicy,
  versionOf,
  writeSequentially,
} from './node-policies.ts';

export const syncFlags = [
  flag(
    '--from <node>',
    "node to copy the rules from (if omitted, prompts to use the majority's rules)",
  ),
  flag('--dry-run', 'show the changes without applying them'),
  flag('--skip-silent', 'skip unreachable nodes'),
  ...confirmFlags,
];

/**
 * Copies one node's rules to every node whose rules differ. Without --from, proposes the majority's rules and prompts
 * for confirmation, because the majority may be wrong.
 */
export async function syncPolicy(run: Run<typeof syncFlags>): Promise<void> {
  const { options } = run;
  const { from, dryRun = false } = options;
  const usesMajority = from === undefined && !dryRun;
  if (usesMajority) requireConfirmable(run, "using the majority's policy");
  const { source, steps } = await withDeadline(run, (client, call) => planSync(run, client, call));
  const preview = differenceLines(steps);
  if (dryRun && !isJson(options.output)) {
    if (!options.quiet) await writeLines(run.stdout, preview);
    return;
  }
  const differing = steps.filter(differs);
  if (usesMajority && !options.yes && differing.length > 0) {
    await writeLines(run.stderr, preview);
    const names = differing.map(({ id }) => id).join(', ');
    await confirm(run, `Copy the policy from ${source.id} to ${names}?`);
  }
  // Start a new deadline, because the user may have spent a long time at the prompt.
  const outcomes = await withDeadline(run, async ({ access }, call) => {
    const wanted = { policy: source.has.policy, model: source.has.model };
    const replacedVersion = dryRun
      ? undefined
      : await commitPolicy(run, access, { nodes: steps, wanted }, call);
    return writeSequentially(steps, async (step) => {
      const changed = differs(step) && !dryRun;
      const result = changed ? await setNodePolicy(access, step, replacedVersion, call) : undefined;
      for (const warning of result?.warnings ?? [])
        await printWarning(run, `${step.id}: ${warning}`);
      return {
        text: changed ? `set as on ${source.id}` : 'unchanged',
        record: { from: source.id, changed, lines: step.lines, dry_run: dryRun || undefined },
      };
    });
  });
  await printOutcomes(run, outcomes);
}

/** The planned change for one node. */
interface Step extends PolicyChange {
  /** The diff to apply. Empty if the node's rules are already equivalent. */
  readonly lines: readonly string[];
}

/** Plans the change for each node. Rejects if any node fails to validate its new policy. */
async function planSync(
  run: Run<typeof syncFlags>,
  client: KvClient,
  call: CallLimits,
): Promise<{ readonly source: NodePolicy; readonly steps: readonly Step[] }> {
  const nodes = await readPolicies(run, client, call);
  const source = await chooseSource(run, nodes, run.options.from);
  const steps = nodes.map((node) => planStep(node, source));
  const outcomes = await callEach(steps, async (step) => {
    const expectedDigest = differs(step) ? digestToValidate(step) : '';
    const request = { ...step.wanted, expectedDigest, validateOnly: true };
    const { modelTaken } = await client.access.setPolicy(request, { ...call, at: step.at });
    if (request.model !== undefined && !modelTaken) throw unsupportedServerError();
  });
  throwFailure(outcomes);
  return { source, steps };
}

async function chooseSource(
  run: Run,
  nodes: readonly NodePolicy[],
  from: string | undefined,
): Promise<NodePolicy> {
  const newest = Math.max(...nodes.map((node) => versionOf(node) ?? 0));
  const upToDate = nodes.filter((node) => (versionOf(node) ?? newest) === newest);
  if (from !== undefined) {
    const named = requireMember(from, nodes);
    if (!upToDate.includes(named))
      await printWarning(run, `${from} has not installed the cluster's latest policy`);
    return named;
  }
  const rules = upToDate.map(({ id, has }) => [id, normalizePolicy(has)] as const);
  const { groups, majority } = computeAgreement(new Map(rules));
  const source = nodes.find(({ id }) => id === groups[0]?.ids[0]);
  if (source !== undefined && majority !== undefined) return source;
  if (source !== undefined) {
    const steps = nodes.map((node) => planStep(node, source));
    await writeLines(run.stderr, differenceLines(steps));
  }
  const ids = groups.map((group) => group.ids.join(', ')).join(' and ');
  throw new MokvError('USAGE', `no policy is shared by a majority of nodes: ${ids} differ`, {
    hint: "choose the source node: 'mokv acl policy sync --from NODE'",
  });
}

function planStep(node: NodePolicy, source: NodePolicy): Step {
  const [has, wanted] = [node.has, source.has];
  const isOtherModel = normalizeRules(has.model) !== normalizeRules(wanted.model);
  const isOtherPolicy = normalizeRules(has.policy) !== normalizeRules(wanted.policy);
  return {
    ...node,
    wanted: {
      policy: wanted.policy,
      model: isOtherModel || has.refusal ? wanted.model : undefined,
    },
    lines: [
      ...loadErrorLines(has),
      ...(isOtherPolicy ? diffLines(has.policy, wanted.policy) : []),
      ...(isOtherModel ? diffLines(has.model, wanted.model) : []),
    ],
  };
}

function normalizePolicy({ policy, model }: NodePolicy['has']): string {
  return `${normalizeRules(model)}\n\n${normalizeRules(policy)}`;
}

/** Normalizes a file's rules: sorts them and removes comments, whitespace and duplicates. */
function normalizeRules(text: string): string {
  const lines = text.split('\n').map((line) => line.replace(/^\s*[#;].*/, '').trim());
  // Strip whitespace around commas, except in lines with quotes, where it may be part of a quoted key.
  const bare = lines.map((line) => (line.includes('"') ? line : line.replace(/\s*,\s*/g, ',')));
  return [...new Set(bare)].filter(Boolean).sort().join('\n');
}

function differs({ lines }: Step): boolean {
  return lines.length > 0;
}

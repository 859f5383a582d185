import { agreementOf } from '../../../client/administration/agreement.ts';
import { memberNotFound } from '../../../client/administration/member-records.ts';
import type { CallLimits } from '../../../client/connection/call-limits.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { type ConfirmOptions, confirm, requireAnswer } from '../../arguments/confirm.ts';
import { type ClientCommandOptions, withClient } from '../../arguments/connection-options.ts';
import type { CommandContext } from '../../command-context.ts';
import { lineDifferences } from '../../keys/files/line-differences.ts';
import { isJson, write } from '../../output/output.ts';
import { answersOf, type NodeOutcome, printOutcomes, throwFailure } from '../call-nodes.ts';
import {
  differenceText,
  type NodePolicy,
  type PolicyChange,
  readPolicies,
  refusalLines,
  type SilenceOptions,
  setOnEach,
  validateOnEach,
} from './node-policies.ts';

export interface SyncPolicyOptions extends ClientCommandOptions, SilenceOptions, ConfirmOptions {
  readonly from?: string;
  readonly dryRun?: boolean;
}

/**
 * Copies the rules of one node to all nodes with different ones. Without --from it proposes the
 * rules of the majority and asks, because these may be the wrong ones.
 */
export async function syncPolicy(
  context: CommandContext,
  options: SyncPolicyOptions,
): Promise<void> {
  const { from, dryRun = false } = options;
  const isGuess = from === undefined && !dryRun;
  if (isGuess) requireAnswer(context, options, 'taking the policy that most nodes have');
  const { source, steps } = await withClient(context, options, (client, call) =>
    planOf(context, client, options, call),
  );
  const preview = differenceText(steps);
  if (dryRun && !isJson(options.output)) {
    if (!options.quiet) await write(context.stdout, preview);
    return;
  }
  const differing = steps.filter(differs);
  if (isGuess && !options.yes && differing.length > 0) {
    await write(context.stderr, preview);
    const names = differing.map(({ id }) => id).join(', ');
    await confirm(context, options, `Put the policy of ${source} on ${names}?`);
  }
  const outcomes = dryRun ? steps.map(unchangedOutcome) : await carryOut(context, steps, options);
  await printOutcomes(context, options, outcomes, {
    text: ({ changed }) => (changed ? `set as on ${source}` : 'unchanged'),
    record: (answer) => ({ from: source, ...answer, ...(dryRun ? { dry_run: true } : {}) }),
  });
}

/** What the command does on one node. */
interface Step extends Pick<PolicyChange, 'wanted'>, NodePolicy {
  readonly id: string;
  /** The lines that the node loses and gets. Empty: its rules already mean the same. */
  readonly lines: readonly string[];
}

interface Synced {
  readonly changed: boolean;
  readonly lines: readonly string[];
}

/** Rejects unless every node accepts its new policy. */
async function planOf(
  context: CommandContext,
  client: KvClient,
  options: SyncPolicyOptions,
  call: CallLimits,
): Promise<{ readonly source: string; readonly steps: readonly Step[] }> {
  const nodes = await readPolicies(context, client, options, call);
  const source = await sourceOf(context, nodes, options.from);
  const steps = nodes.map((node) => stepOf(node, source));
  const outcomes = await validateOnEach(
    client,
    steps.map((step) => (differs(step) ? step : { ...step, has: undefined })),
    call,
  );
  throwFailure(outcomes);
  const old = answersOf(outcomes).find(
    ({ answer }, index) => steps[index]?.wanted.model !== undefined && !answer.modelTaken,
  );
  if (old !== undefined) {
    throw new MokvError(
      'UNIMPLEMENTED',
      `${old.id} has another model, and its program takes none`,
      {
        hint: `copy the model file of ${source.target.id} there, or start the newer release on it first`,
      },
    );
  }
  return { source: source.target.id, steps };
}

async function sourceOf(
  { stderr }: CommandContext,
  nodes: readonly NodePolicy[],
  from: string | undefined,
): Promise<NodePolicy> {
  const named = (id: string | undefined) => nodes.find(({ target }) => target.id === id);
  if (from !== undefined) {
    const source = named(from);
    if (source !== undefined) return source;
    throw memberNotFound(
      from,
      nodes.map(({ target }) => target),
    );
  }
  const rules = nodes.map(({ target, has }) => [target.id, meaningOf(has)] as const);
  const { groups, majority } = agreementOf(new Map(rules));
  const source = named((majority ?? groups[0])?.ids[0]);
  if (source !== undefined && majority !== undefined) return source;
  if (source !== undefined) {
    const steps = nodes.map((node) => stepOf(node, source));
    await write(stderr, differenceText(steps));
  }
  const ids = groups.map((group) => group.ids.join(', ')).join(' and ');
  throw new MokvError('USAGE', `most nodes have no rules in common: ${ids} differ`, {
    hint: "name the node that is right: 'mokv acl policy sync --from NODE'",
  });
}

function stepOf(node: NodePolicy, source: NodePolicy): Step {
  const [has, wanted] = [node.has, source.has];
  const isOtherModel = rulesIn(has.model) !== rulesIn(wanted.model);
  const isOtherPolicy = rulesIn(has.policy) !== rulesIn(wanted.policy);
  return {
    ...node,
    id: node.target.id,
    wanted: {
      policy: wanted.policy,
      model: isOtherModel || has.refusal ? wanted.model : undefined,
    },
    lines: [
      ...refusalLines(has),
      ...(isOtherPolicy ? lineDifferences(has.policy, wanted.policy) : []),
      ...(isOtherModel ? lineDifferences(has.model, wanted.model) : []),
    ],
  };
}

function meaningOf({ policy, model }: NodePolicy['has']): string {
  return `${rulesIn(model)}\n\n${rulesIn(policy)}`;
}

/** The rules of a file, sorted and without comments, blanks and duplicates. */
function rulesIn(text: string): string {
  const lines = text.split('\n').map((line) => line.replace(/^\s*[#;].*/, '').trim());
  // Inside quotes, a blank after a comma is part of a key.
  const bare = lines.map((line) => (line.includes('"') ? line : line.replace(/\s*,\s*/g, ',')));
  return [...new Set(bare)].filter(Boolean).sort().join('\n');
}

async function carryOut(
  context: CommandContext,
  steps: readonly Step[],
  options: SyncPolicyOptions,
): Promise<NodeOutcome<Synced>[]> {
  // Has a deadline of its own, because the user may have thought about the question for long.
  const set = await withClient(context, options, (client, call) =>
    setOnEach(client, steps.filter(differs), call),
  );
  return steps.map((step) => {
    const outcome = set.find(({ id }) => id === step.id);
    if (outcome === undefined || outcome.type === 'failure')
      return outcome ?? unchangedOutcome(step);
    return { ...outcome, answer: { changed: true, lines: step.lines } };
  });
}

function unchangedOutcome({ id, lines }: Step): NodeOutcome<Synced> {
  return { type: 'answer', id, answer: { changed: false, lines } };
}

function differs({ lines }: Step): boolean {
  return lines.length > 0;
}

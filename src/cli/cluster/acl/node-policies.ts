import type { mokv } from '../../../api/gen/messages.js';
import type { AccessClient } from '../../../client/administration/access-client.ts';
import type { CallLimits } from '../../../client/connection/call-limits.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { sha256Of } from '../../../shared/sha256.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { everyNode, type NodeTarget } from '../../arguments/node-targets.ts';
import type { CommandContext } from '../../command-context.ts';
import { write } from '../../output/output.ts';
import {
  answersOf,
  callEach,
  failuresOf,
  type NodeOutcome,
  outcomeOf,
  throwFailure,
} from '../call-nodes.ts';

export interface SilenceOptions {
  readonly skipSilent?: boolean;
}

/** The policy and the model that a node has now. */
export interface NodePolicy {
  readonly target: NodeTarget;
  readonly has: mokv.v1.GetPolicyResponse;
}

/** The policy that a node should get. */
export interface PolicyChange {
  readonly target: NodeTarget;
  readonly wanted: {
    readonly policy: string;
    /** Undefined: the node keeps its model. */
    readonly model?: string | undefined;
  };
  /** Undefined if the policy is only to be checked, and will not be written. */
  readonly has?: NodePolicy['has'] | undefined;
}

/**
 * Reads the policy of every node. Rejects unless all nodes answer, or --skip-silent leaves out
 * those that do not.
 */
export async function readPolicies(
  context: CommandContext,
  { cluster, access }: KvClient,
  { skipSilent }: SilenceOptions,
  call: CallLimits,
): Promise<NodePolicy[]> {
  const targets = await everyNode(cluster, call);
  const known = await callEach(targets, ({ at }) => access.getPolicy({ ...call, at }));
  const counted = skipSilent ? known.filter((outcome) => !isSilent(outcome)) : known;
  refuseSilent(counted);
  throwFailure(counted);
  for (const { id, failure } of failuresOf(known)) {
    await write(context.stderr, `${escapeLine(`${id} is left out: ${failure.message}`)}\n`);
  }
  const answers = new Map(answersOf(counted).map(({ id, answer }) => [id, answer]));
  return targets.flatMap((target) => {
    const has = answers.get(target.id);
    return has === undefined ? [] : [{ target, has }];
  });
}

function refuseSilent(outcomes: readonly NodeOutcome<unknown>[]): void {
  const [silent] = failuresOf(outcomes.filter(isSilent));
  if (silent === undefined) return;
  const { id, failure } = silent;
  throw new MokvError(failure.code, `${id}: ${failure.message}; nothing was changed`, {
    hint: 'start the node first, or leave it out with --skip-silent',
    cause: failure,
  });
}

function isSilent(outcome: NodeOutcome<unknown>): boolean {
  if (outcome.type === 'answer') return false;
  const { code } = outcome.failure;
  return code === 'UNAVAILABLE' || code === 'DEADLINE_EXCEEDED';
}

interface Change {
  readonly changed: boolean;
  readonly digest: string;
  readonly warnings: readonly string[];
}

/**
 * Writes one node after the other, because nodes on one machine may share a file. A node refuses
 * when its policy has changed since it was read.
 */
export async function setOnEach(
  { access }: KvClient,
  changes: readonly (PolicyChange & NodePolicy)[],
  call: CallLimits,
): Promise<NodeOutcome<Change>[]> {
  const outcomes: NodeOutcome<Change>[] = [];
  for (const change of changes) {
    outcomes.push(await outcomeOf(change.target, () => setAt(access, change, call)));
  }
  return outcomes;
}

/**
 * Also writes when another node has already changed a shared file, so that this node reads it at
 * once.
 */
async function setAt(
  access: AccessClient,
  { target: { at }, has: { digest, refusal }, wanted }: PolicyChange & NodePolicy,
  call: CallLimits,
): Promise<Change> {
  const set = (expectedDigest: string) =>
    access.setPolicy({ ...wanted, expectedDigest }, { ...call, at });
  const next = sha256Of(wanted.policy);
  try {
    const { warnings } = await set(digest);
    return { changed: digest !== next || refusal !== '', digest: next, warnings };
  } catch (error) {
    if (!(error instanceof MokvError) || error.code !== 'CONDITION_FAILED') throw error;
    const now = await access.getPolicy({ ...call, at });
    if (now.digest !== next) throw error;
    const { warnings } = await set(next);
    return { changed: true, digest: next, warnings };
  }
}

/** Asks each node to check its new policy, and that it could write it, without a change. */
export function validateOnEach(
  { access }: KvClient,
  changes: readonly PolicyChange[],
  call: CallLimits,
): Promise<NodeOutcome<mokv.v1.SetPolicyResponse>[]> {
  const outcomes = changes.map(({ target, wanted, has }) =>
    outcomeOf(target, ({ at }) =>
      access.setPolicy(
        { ...wanted, expectedDigest: has?.digest ?? '', validateOnly: true },
        { ...call, at },
      ),
    ),
  );
  return Promise.all(outcomes);
}

/** A node whose files are unusable differs, even if the rules that it keeps in force do not: it could not start. */
export function refusalLines({ refusal }: NodePolicy['has']): string[] {
  return refusal === '' ? [] : [`! ${refusal}`];
}

/** Prints equal differences only once, with the names of all nodes that have them. */
export function differenceText(
  differences: readonly { readonly id: string; readonly lines: readonly string[] }[],
): string {
  const groups = Map.groupBy(differences, ({ lines }) => lines.join('\n'));
  const texts = [...groups].map(([text, nodes]) => {
    const names = nodes.map(({ id }) => id).join(', ');
    const lines = text === '' ? [`${names}: the same`] : [`${names}:`, ...text.split('\n')];
    return lines.map((line) => `${escapeLine(line)}\n`).join('');
  });
  return texts.join('');
}

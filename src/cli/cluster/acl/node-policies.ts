import type { mokv } from '../../../api/gen/messages.js';
import type { AccessClient } from '../../../client/administration/access-client.ts';
import type { CallLimits } from '../../../client/connection/call-limits.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { sha256Of } from '../../../shared/sha256.ts';
import type { Run } from '../../command-context.ts';
import { orFailure } from '../../errors.ts';
import { writeLines } from '../../output/output.ts';
import {
  answersOf,
  callEach,
  everyNode,
  failuresOf,
  type NodeOutcome,
  type NodeReport,
  type NodeTarget,
  outcomeOf,
  throwFailure,
} from '../call-nodes.ts';

/** The policy and the model that a node has now. */
export interface NodePolicy extends NodeTarget {
  readonly has: mokv.v1.GetPolicyResponse;
}

/** The policy that a node should get. */
export interface PolicyChange extends NodePolicy {
  /** Without a model, the node keeps its own. */
  readonly wanted: { readonly policy: string; readonly model?: string | undefined };
}

/**
 * Reads the policy of every node. Rejects unless all nodes answer, or --skip-silent leaves out
 * those that do not.
 */
export async function readPolicies(
  run: Run<{ readonly skipSilent: boolean | undefined }>,
  { cluster, access }: KvClient,
  call: CallLimits,
): Promise<NodePolicy[]> {
  const outcomes = await callEach(await everyNode(cluster, call), async ({ id, at }) => ({
    id,
    at,
    has: await access.getPolicy({ ...call, at }),
  }));
  const failures = failuresOf(outcomes);
  const silent = failures.filter(
    ({ failure: { code } }) => code === 'UNAVAILABLE' || code === 'DEADLINE_EXCEEDED',
  );
  if (silent[0] !== undefined && !run.options.skipSilent) {
    const { id, failure } = silent[0];
    throw new MokvError(failure.code, `${id}: ${failure.message}; nothing was changed`, {
      hint: 'start the node first, or leave it out with --skip-silent',
      cause: failure,
    });
  }
  throwFailure(failures.filter((one) => !silent.includes(one)));
  const notes = silent.map(({ id, failure }) => `${id} is left out: ${failure.message}`);
  await writeLines(run.stderr, notes);
  return answersOf(outcomes).map(({ answer }) => answer);
}

/** Writes one node after the other, because nodes on one machine may share a file. */
export async function writeInTurn<Change extends PolicyChange>(
  changes: readonly Change[],
  writeOne: (change: Change) => Promise<NodeReport>,
): Promise<NodeOutcome<NodeReport>[]> {
  const outcomes = [];
  for (const change of changes) outcomes.push(await outcomeOf(change.id, writeOne(change)));
  return outcomes;
}

/**
 * The node refuses when its policy has changed since it was read. If another node has just put the same into a shared
 * file, this writes again, so that the node reads it at once.
 */
export async function setAt(
  access: AccessClient,
  { at, has, wanted }: PolicyChange,
  call: CallLimits,
) {
  const set = (expectedDigest: string) =>
    access.setPolicy({ ...wanted, expectedDigest }, { ...call, at });
  const digest = sha256Of(wanted.policy);
  const first = await orFailure(set(has.digest), ['CONDITION_FAILED']);
  if (first instanceof MokvError) {
    if ((await access.getPolicy({ ...call, at })).digest !== digest) throw first;
    return { changed: true, digest, warnings: (await set(digest)).warnings };
  }
  return { changed: has.digest !== digest || has.refusal !== '', digest, warnings: first.warnings };
}

/** A node whose files are unusable differs, even if the rules that it keeps in force do not: it could not start. */
export function refusalLines({ refusal }: NodePolicy['has']): string[] {
  return refusal === '' ? [] : [`! ${refusal}`];
}

/** Shows equal differences only once, with the names of all nodes that have them. */
export function differenceLines(
  differences: readonly { readonly id: string; readonly lines: readonly string[] }[],
): string[] {
  const groups = Map.groupBy(differences, ({ lines }) => lines.join('\n'));
  return [...groups].flatMap(([text, nodes]) => {
    const names = nodes.map(({ id }) => id).join(', ');
    return text === '' ? [`${names}: the same`] : [`${names}:`, ...text.split('\n')];
  });
}

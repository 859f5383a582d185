import type { mokv } from '../../../api/gen/messages.js';
import type { AccessClient } from '../../../client/administration/access-client.ts';
import type { CallLimits } from '../../../client/connection/call-limits.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';
import { sha256Of } from '../../../shared/sha256.ts';
import type { Run } from '../../framework/command-context.ts';
import { printNote, printWarning, writeLines } from '../../framework/output/output.ts';
import {
  callEach,
  failuresOf,
  listNodes,
  type NodeOutcome,
  type NodeReport,
  type NodeTarget,
  settleNodeCall,
  successesOf,
  throwFailure,
} from '../shared/call-nodes.ts';

/** A node's current policy and model. */
export interface NodePolicy extends NodeTarget {
  readonly has: mokv.v1.GetPolicyResponse;
}

/** A policy to be written to a node. */
export interface PolicyChange extends NodePolicy {
  /** If `model` is omitted, the node keeps its current model. */
  readonly wanted: { readonly policy: string; readonly model?: string | undefined };
}

/** Reads every node's policy. Rejects if any node is unreachable, unless --skip-silent is set. */
export async function readPolicies(
  run: Run<{ readonly skipSilent: boolean | undefined }>,
  { cluster, access }: KvClient,
  call: CallLimits,
): Promise<NodePolicy[]> {
  const outcomes = await callEach(await listNodes(cluster, call), async ({ id, at }) => ({
    id,
    at,
    has: await access.getPolicy({ ...call, at }),
  }));
  const failures = failuresOf(outcomes);
  const policies = successesOf(outcomes).map(({ answer }) => answer);
  // A member that has missed a CA rotation rejects this client. It must not keep the others from withdrawing a rule.
  const isManaged = policies.some((node) => versionOf(node) !== undefined);
  const skippable = ['UNAVAILABLE', 'DEADLINE_EXCEEDED', ...(isManaged ? ['UNAUTHENTICATED'] : [])];
  const unreachable = failures.filter(({ failure }) => skippable.includes(failure.code));
  if (unreachable[0] !== undefined && !run.options.skipSilent) {
    const { id, failure } = unreachable[0];
    throw new MokvError(failure.code, `${id}: ${failure.message}; nothing was changed`, {
      hint: 'start the node first, or skip it with --skip-silent',
      cause: failure,
    });
  }
  throwFailure(failures.filter((one) => !unreachable.includes(one)));
  const notes = unreachable.map(({ id, failure }) => `skipping ${id}: ${failure.message}`);
  await writeLines(run.stderr, notes);
  const until = isManaged
    ? ' until they get a committed one from the leader'
    : '; run the command again when they are back';
  if (notes.length > 0) await printNote(run, `skipped nodes keep their policy${until}`);
  return policies;
}

/** The last version of the cluster's policy that the node has installed. Undefined unless it is a managed member. */
export function versionOf({ has }: NodePolicy): number | undefined {
  return has.version ?? undefined;
}

/**
 * The `expectedDigest` for a dry run, which makes the node check that its files are writable. A managed member need not
 * be able to write them, and must not keep the others from withdrawing a rule.
 */
export function digestToValidate(node: NodePolicy): string {
  return versionOf(node) === undefined ? node.has.digest : '';
}

/**
 * In a managed cluster, commits the policy, so that it also reaches the members that are down. A failure is only a
 * warning, because the nodes' files can still be edited, and must be editable without a quorum. Resolves with the
 * version that the members must now be past, or undefined if nothing was committed.
 */
export async function commitPolicy(
  run: Run,
  access: AccessClient,
  {
    nodes,
    wanted,
  }: { readonly nodes: readonly NodePolicy[]; readonly wanted: PolicyChange['wanted'] },
  call: CallLimits,
): Promise<number | undefined> {
  const versions = nodes.flatMap((node) => versionOf(node) ?? []);
  if (versions.length === 0) return undefined;
  // Leave time to write the files.
  const perfDeadline = Math.ceil(performance.now() + (call.perfDeadline - performance.now()) / 3);
  const result = await orFailure(access.commitPolicy(wanted, { ...call, perfDeadline }));
  if (!(result instanceof MokvError)) return Math.max(...versions);
  if (result.code === 'CANCELLED') throw result;
  await printWarning(
    run,
    `the policy is only a local edit on ${nodes.map(({ id }) => id).join(', ')}: ${result.message}`,
    'repeat the command once the cluster has a quorum',
  );
  return undefined;
}

/** Updates the nodes sequentially, because nodes on the same machine may share a policy file. */
export async function writeSequentially<Change extends PolicyChange>(
  changes: readonly Change[],
  writeOne: (change: Change) => Promise<NodeReport>,
): Promise<NodeOutcome<NodeReport>[]> {
  const outcomes = [];
  for (const change of changes) outcomes.push(await settleNodeCall(change.id, writeOne(change)));
  return outcomes;
}

/**
 * Makes sure that a node has the policy. A member that is past `replacedVersion` is not written to, because that edit
 * could undo a later version. It has the policy from the log, so any problem is only a warning.
 */
export async function setNodePolicy(
  access: AccessClient,
  change: PolicyChange,
  replacedVersion: number | undefined,
  call: CallLimits,
) {
  const { at, has, wanted } = change;
  const digest = sha256Of(wanted.policy);
  const record = { changed: has.digest !== digest || has.refusal !== '', digest };
  if (replacedVersion !== undefined && versionOf(change) !== undefined) {
    const now = await orFailure(access.getPolicy({ ...call, at }));
    if (now instanceof MokvError && now.code === 'CANCELLED') throw now;
    if (now instanceof MokvError) return { ...record, warnings: [`not confirmed: ${now.message}`] };
    if ((now.version ?? 0) > replacedVersion)
      return { ...record, warnings: now.refusal ? [now.refusal] : [] };
  }
  return { ...record, ...(await writePolicy(access, change, call)) };
}

/**
 * Fails if the policy file has changed since it was read. The exception is a file that already contains the new policy,
 * which happens when nodes share the file. In that case the write is retried, so that this node reloads it immediately.
 */
async function writePolicy(
  access: AccessClient,
  { at, has, wanted }: PolicyChange,
  call: CallLimits,
) {
  const set = (expectedDigest: string) =>
    access.setPolicy({ ...wanted, expectedDigest }, { ...call, at });
  const digest = sha256Of(wanted.policy);
  const first = await orFailure(set(has.digest), ['CONDITION_FAILED']);
  if (!(first instanceof MokvError)) return { warnings: first.warnings };
  if ((await access.getPolicy({ ...call, at })).digest !== digest) throw first;
  return { changed: true, warnings: (await set(digest)).warnings };
}

/**
 * Returns a diff line if the node rejected its ACL files. This counts as a difference even if the active rules match,
 * because the node would fail to restart with those files.
 */
export function loadErrorLines({ refusal }: NodePolicy['has']): string[] {
  return refusal === '' ? [] : [`! ${refusal}`];
}

/** Formats the diffs, grouping nodes that have the same diff. */
export function differenceLines(
  differences: readonly { readonly id: string; readonly lines: readonly string[] }[],
): string[] {
  const groups = Map.groupBy(differences, ({ lines }) => lines.join('\n'));
  return [...groups].flatMap(([text, nodes]) => {
    const names = nodes.map(({ id }) => id).join(', ');
    return text === '' ? [`${names}: the same`] : [`${names}:`, ...text.split('\n')];
  });
}

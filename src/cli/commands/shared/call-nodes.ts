import type { ClusterClient } from '../../../client/administration/cluster-client.ts';
import type { CallLimits } from '../../../client/connection/call-limits.ts';
import { memberNotFound } from '../../../client/health/members.ts';
import type { NodeCallOptions } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { orFailure, wrapError } from '../../../shared/failures.ts';
import { type HostPort, parseEndpoint } from '../../../shared/net/host-port.ts';
import { withDeadline } from '../../framework/arguments/connection-options.ts';
import { flag, type OptionsOf } from '../../framework/arguments/flags.ts';
import type { LocalRun, Run } from '../../framework/command-context.ts';
import { isJson, printJsonList, writeLines } from '../../framework/output/output.ts';

/** A node targeted by a command. */
export interface NodeTarget {
  readonly id: string;
  readonly at: HostPort;
}

/** The result of a call to one of several nodes. */
export type NodeOutcome<Result> =
  | { readonly type: 'answer'; readonly id: string; readonly answer: Result }
  | { readonly type: 'failure'; readonly id: string; readonly failure: MokvError };

export type NodeFailure = Extract<NodeOutcome<unknown>, { readonly type: 'failure' }>;

/** Sends a request to the node at `call.at`. */
type NodeRequest<Result> = (
  client: KvClient,
  call: CallLimits & Pick<NodeTarget, 'at'>,
) => Promise<Result>;

/** One node's result: the text printed after its name, and its fields for JSON output. */
export interface NodeReport {
  readonly text: string;
  readonly record: object;
}

export const allFlag = flag('--all', 'apply to all nodes in the cluster');

/** Calls the node with the given ID, or any available node if `id` is undefined. */
export function callNode<Result>(
  run: Run,
  id: string | undefined,
  request: (client: KvClient, call: NodeCallOptions) => Promise<Result>,
): Promise<Result> {
  return withDeadline(run, async (client, call) => {
    const node = id === undefined ? undefined : await resolveNode(client.cluster, id, call);
    return request(client, { ...call, at: node?.at });
  });
}

export function callEveryNode<Result>(
  run: Run,
  request: NodeRequest<Result>,
): Promise<NodeOutcome<Result>[]> {
  return withDeadline(run, async (client, call) =>
    callEach(await listNodes(client.cluster, call), ({ at }) => request(client, { ...call, at })),
  );
}

/**
 * Runs `act` on the given node, on all nodes with --all, or else on the single configured endpoint. Prints each node's
 * result.
 */
export async function actOnNodes(
  run: Run<Partial<OptionsOf<typeof allFlag>>>,
  id: string | undefined,
  act: NodeRequest<NodeReport>,
): Promise<void> {
  if (run.options.all) {
    if (id === undefined) return printOutcomes(run, await callEveryNode(run, act));
    throw new MokvError('USAGE', `cannot specify both a node (${id}) and --all`, {
      hint: 'specify either a node or --all',
    });
  }
  const outcome = await withDeadline(run, async (client, call) => {
    const { cluster } = client;
    const node = await (id === undefined
      ? onlyNode(cluster, call)
      : resolveNode(cluster, id, call));
    return settleNodeCall(node.id, act(client, { ...call, at: node.at }));
  });
  await printOutcomes(run, [outcome]);
}

/** Returns all nodes in the Raft configuration. */
export async function listNodes(cluster: ClusterClient, call: CallLimits): Promise<NodeTarget[]> {
  const { servers } = await cluster.status(call);
  return servers.map(({ id, addr }) => ({ id: id ?? '', at: parseEndpoint(addr ?? '') }));
}

/** Throws NOT_FOUND if the Raft configuration has no node with this name. */
export async function resolveNode(
  cluster: ClusterClient,
  id: string,
  call: CallLimits,
): Promise<NodeTarget> {
  const { servers } = await cluster.status(call);
  return { id, at: parseEndpoint(requireMember(id, servers).addr ?? '') };
}

/** Finds a member by ID, or throws NOT_FOUND with the list of valid IDs. */
export function requireMember<Member extends { readonly id?: string | null }>(
  id: string,
  members: readonly Member[],
): Member {
  const member = members.find((one) => one.id === id);
  if (member === undefined) throw memberNotFound(id, members);
  return member;
}

async function onlyNode(cluster: ClusterClient, call: CallLimits): Promise<NodeTarget> {
  return { at: cluster.only, id: (await cluster.statusOfOnly(call)).nodeId };
}

/** Calls all targets concurrently and waits for every result. */
export function callEach<Target extends NodeTarget, Result>(
  targets: readonly Target[],
  call: (target: Target) => Promise<Result>,
): Promise<NodeOutcome<Result>[]> {
  return Promise.all(targets.map((target) => settleNodeCall(target.id, call(target))));
}

export async function settleNodeCall<Result>(
  id: string,
  call: Promise<Result>,
): Promise<NodeOutcome<Result>> {
  const answer = await orFailure(call);
  return answer instanceof MokvError
    ? { type: 'failure', id, failure: answer }
    : { type: 'answer', id, answer };
}

export function successesOf<Result>(outcomes: readonly NodeOutcome<Result>[]) {
  return outcomes.filter((outcome) => outcome.type === 'answer');
}

export function failuresOf(outcomes: readonly NodeOutcome<unknown>[]) {
  return outcomes.filter((outcome) => outcome.type === 'failure');
}

/** Prints a line for each node that succeeded, or a JSON record for every node. Then throws the first failure. */
export async function printOutcomes(
  run: LocalRun,
  outcomes: readonly NodeOutcome<NodeReport>[],
): Promise<void> {
  const lines = successesOf(outcomes).map(({ id, answer }) => `${id}: ${answer.text}`);
  if (isJson(run.options.output)) await printJsonList(run, 'nodes', outcomes.map(outcomeRecord));
  else if (!run.options.quiet) await writeLines(run.stdout, lines);
  throwFailure(outcomes);
}

function outcomeRecord(outcome: NodeOutcome<NodeReport>): object {
  if (outcome.type === 'answer') return { id: outcome.id, error: null, ...outcome.answer.record };
  const { code, message } = outcome.failure;
  return { id: outcome.id, error: { code, message } };
}

/** Throws the first failure, if any, prefixed with the node ID. */
export function throwFailure(outcomes: readonly NodeOutcome<unknown>[], hint?: string): void {
  const [first, ...others] = failuresOf(outcomes);
  if (first === undefined) return;
  const names = others.map(({ id }) => id).join(', ');
  const rest = names && `; also failed on ${names}`;
  throw wrapError(first.failure, {
    message: `${first.id}: ${first.failure.message}${rest}`,
    ...(hint && { hint }),
  });
}

import type { ClusterClient } from '../../client/administration/cluster-client.ts';
import type { CallLimits } from '../../client/connection/call-limits.ts';
import { memberNotFound } from '../../client/health/members.ts';
import type { NodeCallOptions } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { MokvError } from '../../shared/errors.ts';
import { type HostPort, parseEndpoint } from '../../shared/net/host-port.ts';
import { withClient } from '../arguments/connection-options.ts';
import { flag, type OptionsOf } from '../arguments/flags.ts';
import type { LocalRun, Run } from '../command-context.ts';
import { orFailure, reworded } from '../errors.ts';
import { isJson, printJsonList, writeLines } from '../output/output.ts';

/** A node targeted by a command. */
export interface NodeTarget {
  readonly id: string;
  readonly at: HostPort;
}

/** The result of a call to one of several nodes. */
export type NodeOutcome<Answer> =
  | { readonly type: 'answer'; readonly id: string; readonly answer: Answer }
  | { readonly type: 'failure'; readonly id: string; readonly failure: MokvError };

/** Sends a request to the node at `call.at`. */
type Ask<Answer> = (client: KvClient, call: CallLimits & Pick<NodeTarget, 'at'>) => Promise<Answer>;

/** One node's result: the text printed after its name, and its fields for JSON output. */
export interface NodeReport {
  readonly text: string;
  readonly record: object;
}

export const allFlag = flag('--all', 'apply to all nodes in the cluster');

/** Calls the node with the given ID, or any available node if `id` is undefined. */
export function askNode<Answer>(
  run: Run,
  id: string | undefined,
  ask: (client: KvClient, call: NodeCallOptions) => Promise<Answer>,
): Promise<Answer> {
  return withClient(run, async (client, call) => {
    const node = id === undefined ? undefined : await nodeNamed(client.cluster, id, call);
    return ask(client, { ...call, at: node?.at });
  });
}

export function askEveryNode<Answer>(run: Run, ask: Ask<Answer>): Promise<NodeOutcome<Answer>[]> {
  return withClient(run, async (client, call) =>
    callEach(await everyNode(client.cluster, call), ({ at }) => ask(client, { ...call, at })),
  );
}

/**
 * Runs `act` on the given node, on all nodes with --all, or else on the single configured endpoint. Prints each node's
 * result.
 */
export async function actOnNodes(
  run: Run<Partial<OptionsOf<typeof allFlag>>>,
  id: string | undefined,
  act: Ask<NodeReport>,
): Promise<void> {
  if (run.options.all) {
    if (id === undefined) return printOutcomes(run, await askEveryNode(run, act));
    throw new MokvError('USAGE', `cannot specify both a node (${id}) and --all`, {
      hint: 'specify either a node or --all',
    });
  }
  const outcome = await withClient(run, async (client, call) => {
    const { cluster } = client;
    const node = await (id === undefined ? onlyNode(cluster, call) : nodeNamed(cluster, id, call));
    return outcomeOf(node.id, act(client, { ...call, at: node.at }));
  });
  await printOutcomes(run, [outcome]);
}

/** Returns all nodes in the Raft configuration. */
export async function everyNode(cluster: ClusterClient, call: CallLimits): Promise<NodeTarget[]> {
  const { servers } = await cluster.status(call);
  return servers.map(({ id, addr }) => ({ id: id ?? '', at: parseEndpoint(addr ?? '') }));
}

/** Throws NOT_FOUND if the Raft configuration has no node with this name. */
export async function nodeNamed(
  cluster: ClusterClient,
  id: string,
  call: CallLimits,
): Promise<NodeTarget> {
  const { servers } = await cluster.status(call);
  return { id, at: parseEndpoint(memberNamed(id, servers).addr ?? '') };
}

/** Finds a member by ID, or throws NOT_FOUND with the list of valid IDs. */
export function memberNamed<Member extends { readonly id?: string | null }>(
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
export function callEach<Target extends NodeTarget, Answer>(
  targets: readonly Target[],
  call: (target: Target) => Promise<Answer>,
): Promise<NodeOutcome<Answer>[]> {
  return Promise.all(targets.map((target) => outcomeOf(target.id, call(target))));
}

export async function outcomeOf<Answer>(
  id: string,
  call: Promise<Answer>,
): Promise<NodeOutcome<Answer>> {
  const answer = await orFailure(call);
  return answer instanceof MokvError
    ? { type: 'failure', id, failure: answer }
    : { type: 'answer', id, answer };
}

export function answersOf<Answer>(outcomes: readonly NodeOutcome<Answer>[]) {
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
  const lines = answersOf(outcomes).map(({ id, answer }) => `${id}: ${answer.text}`);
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
export function throwFailure(outcomes: readonly NodeOutcome<unknown>[]): void {
  const [first, ...others] = failuresOf(outcomes);
  if (first === undefined) return;
  const names = others.map(({ id }) => id).join(', ');
  const rest = names && `; also failed on ${names}`;
  throw reworded(first.failure, { message: `${first.id}: ${first.failure.message}${rest}` });
}

import { type Command, Option } from 'commander';
import type { mokv } from '../../api/gen/messages.js';
import type { CallLimits } from '../../client/connection/call-limits.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { MokvError } from '../../shared/errors.ts';
import {
  addConnectionOptions,
  type ClientCommandOptions,
  withClient,
} from '../arguments/connection-options.ts';
import { type NodeTarget, type TargetOptions, targetsOf } from '../arguments/node-targets.ts';
import { addSubcommand, createGroup, refuseUnknownSubcommand } from '../arguments/subcommands.ts';
import { callEach, type NodeOutcome, printOutcomes } from '../cluster/call-nodes.ts';
import type { CommandContext, SchemasOf } from '../command-context.ts';
import { isJson, printResult } from '../output/output.ts';
import { addOutputOptions } from '../output/output-options.ts';
import { infoSchemas, registerInfo } from './node-info.ts';

/** `mokv node`: shows and controls single nodes. */
export function register(program: Command, context: CommandContext): void {
  const node = createGroup(program, 'node', {
    sentence: 'Look at single nodes, and prepare them for a restart.',
    examples: [
      'mokv node info n2',
      'mokv node ok-to-stop n2 && mokv node drain n2',
      'mokv node reload --all',
    ],
    exitCodes: [0, 2, 3, 5, 6, 7, 8],
  });
  registerInfo(node, context);
  registerOkToStop(node, context);
  registerDrain(node, context);
  registerUndrain(node, context);
  registerReload(node, context);
  registerLogLevel(node, context);
  refuseUnknownSubcommand(node);
}

export const schemas: SchemasOf = (parts) => {
  const { z, nodesSchemas } = parts;
  const verdict = z.object({
    ok: z.boolean(),
    reason: z.string().describe('the arithmetic in one line'),
    voters: z.int(),
    healthy: z.int().describe('voters that would be up and caught up'),
    quorum: z.int().describe('voters that are needed'),
  });

  const drained = nodesSchemas({ drained: z.boolean().optional() });

  return {
    ...infoSchemas(parts),
    'node ok-to-stop': { json: verdict },
    'node drain': drained,
    'node undrain': drained,
    'node reload': nodesSchemas({ reloaded: z.boolean().optional() }),
    'node log-level': nodesSchemas({ log_level: z.string().optional() }),
  };
};

function registerOkToStop(node: Command, context: CommandContext): void {
  const command = addSubcommand(node, 'ok-to-stop', {
    sentence:
      'Tell whether the cluster goes on when these nodes stop; exit code 8 when it does not.',
    examples: [
      'mokv node ok-to-stop n2',
      'mokv node ok-to-stop n2 n3 -j',
      'mokv node ok-to-stop n2 && systemctl restart mokv',
    ],
    exitCodes: [0, 2, 3, 5, 6, 8],
  });
  command.argument('<node...>', 'names of the nodes that are to stop');
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((ids: string[], options: NodeOptions) => okToStop(context, ids, options));
}

function registerDrain(node: Command, context: CommandContext): void {
  const command = addSubcommand(node, 'drain', {
    sentence: 'Have a node hand leadership over, lead no more and say that it is not ready.',
    examples: ['mokv node drain n2', 'mokv -e 10.0.0.2:8400 node drain'],
    exitCodes: [0, 2, 3, 5, 6, 7],
  });
  addNodeArgument(command);
  addOutputOptions(command);
  addConnectionOptions(command, '10s');
  command.action((id: string | undefined, options: NodeOptions) =>
    drainNodes(context, id, { ...options, drained: true }),
  );
}

function registerUndrain(node: Command, context: CommandContext): void {
  const command = addSubcommand(node, 'undrain', {
    sentence: 'Take a drained node back; `--all` takes all back.',
    examples: ['mokv node undrain n2', 'mokv node undrain --all'],
    exitCodes: [0, 2, 3, 5, 6, 7],
  });
  addNodeArgument(command);
  addAllOption(command);
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((id: string | undefined, options: NodeOptions) =>
    drainNodes(context, id, { ...options, drained: false }),
  );
}

function registerReload(node: Command, context: CommandContext): void {
  const command = addSubcommand(node, 'reload', {
    sentence: 'Have a node read its certificates and access control files again.',
    examples: ['mokv node reload n2', 'mokv node reload --all'],
    exitCodes: [0, 2, 3, 5, 6, 7],
  });
  addNodeArgument(command);
  addAllOption(command);
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((id: string | undefined, options: NodeOptions) =>
    reloadNodes(context, id, options),
  );
}

function registerLogLevel(node: Command, context: CommandContext): void {
  const command = addSubcommand(node, 'log-level', {
    sentence: 'Show or set how much a node logs, until it is started again.',
    examples: [
      'mokv node log-level --all',
      'mokv node log-level debug --node n2',
      'mokv node log-level info --all',
    ],
    exitCodes: [0, 2, 3, 5, 6, 7],
  });
  command.argument('[level]', 'debug, info, warn or error (without it, the level is only shown)');
  command.addOption(
    new Option('--node <node>', 'name of the node (by default the only endpoint)').conflicts('all'),
  );
  addAllOption(command);
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((level: string | undefined, options: LogLevelOptions) =>
    setLogLevels(context, level, options),
  );
}

function addNodeArgument(command: Command): void {
  command.argument('[node]', 'name of the node (by default the only endpoint)');
}

function addAllOption(command: Command): void {
  command.option('--all', 'every node of the cluster');
}

export interface NodeOptions extends ClientCommandOptions, TargetOptions {}

interface LogLevelOptions extends NodeOptions {
  readonly node?: string;
}

/** Throws UNHEALTHY, with the numbers, when the cluster would stop. */
async function okToStop(
  context: CommandContext,
  ids: readonly string[],
  options: NodeOptions,
): Promise<void> {
  const verdict = await withClient(context, options, ({ cluster }, call) =>
    cluster.okToStop(ids, call),
  );
  if (verdict.ok || isJson(options.output)) {
    await printResult(context, options, {
      text: `OK: ${verdict.reason}`,
      record: verdictRecord(verdict),
    });
  }
  if (verdict.ok) return;
  throw new MokvError('UNHEALTHY', `do not stop ${ids.join(', ')}: ${verdict.reason}`, {
    hint: "'mokv member list' shows who is missing",
  });
}

async function drainNodes(
  context: CommandContext,
  id: string | undefined,
  options: NodeOptions & { readonly drained: boolean },
): Promise<void> {
  const { drained } = options;
  const outcomes = await atTargets(context, { id, options }, async ({ cluster }, { at }, call) => {
    await cluster.drain(drained, { ...call, at });
  });
  await printOutcomes(context, options, outcomes, {
    text: () => (drained ? 'drained' : 'no longer drained'),
    record: () => ({ drained }),
  });
}

async function reloadNodes(
  context: CommandContext,
  id: string | undefined,
  options: NodeOptions,
): Promise<void> {
  const outcomes = await atTargets(context, { id, options }, async ({ cluster }, { at }, call) => {
    await cluster.reload({ ...call, at });
  });
  await printOutcomes(context, options, outcomes, {
    text: () => 'reloaded',
    record: () => ({ reloaded: true }),
  });
}

async function setLogLevels(
  context: CommandContext,
  level: string | undefined,
  options: LogLevelOptions,
): Promise<void> {
  const outcomes = await atTargets(
    context,
    { id: options.node, options },
    ({ cluster }, { at }, call) => cluster.setLogLevel(level, { ...call, at }),
  );
  await printOutcomes(context, options, outcomes, {
    text: (inForce) => inForce,
    record: (inForce) => ({ log_level: inForce }),
  });
}

function atTargets<Answer>(
  context: CommandContext,
  { id, options }: { readonly id: string | undefined; readonly options: NodeOptions },
  ask: (client: KvClient, target: NodeTarget, call: CallLimits) => Promise<Answer>,
): Promise<NodeOutcome<Answer>[]> {
  return withClient(context, options, async (client, call) => {
    const targets = await targetsOf(client.cluster, [id, options], call);
    return callEach(targets, (target) => ask(client, target, call));
  });
}

function verdictRecord({ ok, reason, voters, healthy, quorum }: mokv.v1.OkToStopResponse): object {
  return { ok, reason, voters, healthy, quorum };
}

import type { Command } from 'commander';
import { MokvError } from '../../../shared/errors.ts';
import { formatRtt } from '../../../shared/quantity.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import {
  addConnectionOptions,
  type ClientCommandOptions,
  withClient,
} from '../../arguments/connection-options.ts';
import {
  addSubcommand,
  createGroup,
  refuseUnknownSubcommand,
} from '../../arguments/subcommands.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { printListing, printResult } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import { keysSchemas, registerKeys } from './keys.ts';
import { messageSchemas, registerEvent, registerEvents, registerQuery } from './messages.ts';
import { poolCells, poolColumns, poolMemberSchema, poolRecord } from './pool-member.ts';

/** `mokv gossip`: shows and changes the Serf pool in which nodes find each other. */
export function register(program: Command, context: CommandContext): void {
  const gossip = createGroup(program, 'gossip', {
    sentence: 'Look at and change the pool in which nodes find each other.',
    examples: ['mokv gossip members', 'mokv gossip join 10.0.0.2:8401', 'mokv gossip keys list'],
    exitCodes: [0, 2, 3, 4, 5, 6, 7, 8],
  });
  registerMembers(gossip, context);
  registerJoin(gossip, context);
  registerForceLeave(gossip, context);
  registerKeys(gossip, context);
  registerRtt(gossip, context);
  registerEvents(gossip, context);
  registerEvent(gossip, context);
  registerQuery(gossip, context);
  refuseUnknownSubcommand(gossip);
}

export const schemas: SchemasOf = (parts) => {
  const { z } = parts;
  const member = poolMemberSchema(parts);
  return {
    'gossip members': {
      json: z.object({ node: z.string(), encrypted: z.boolean(), members: z.array(member) }),
      ndjson: member,
    },
    'gossip join': {
      json: z.object({
        joined: z.array(z.string()),
        failed: z.array(z.object({ addr: z.string(), failure: z.string() })),
      }),
    },
    'gossip force-leave': { json: z.object({ name: z.string(), pruned: z.boolean() }) },
    ...keysSchemas(parts),
    'gossip rtt': { json: z.object({ rtt_ms: z.number() }) },
    ...messageSchemas(parts),
  };
};

function registerMembers(gossip: Command, context: CommandContext): void {
  const command = addSubcommand(gossip, 'members', {
    sentence: 'List the pool as one of its members sees it.',
    examples: ['mokv gossip members', 'mokv gossip members -o table', 'mokv gossip members -j'],
    exitCodes: [0, 2, 5, 6],
  });
  addOutputOptions(command, ['plain', 'table', 'json', 'ndjson']);
  addConnectionOptions(command);
  command.action((options: ClientCommandOptions) => listPool(context, options));
}

function registerJoin(gossip: Command, context: CommandContext): void {
  const command = addSubcommand(gossip, 'join', {
    sentence: 'Have a node join the pool of others; one of the addresses must answer.',
    examples: ['mokv gossip join 10.0.0.2:8401', 'mokv -e 10.0.0.4:8400 gossip join n1:8401'],
    exitCodes: [0, 2, 5, 6, 7],
  });
  command.argument('<addr...>', 'host:port of the bind-addr of a member');
  addOutputOptions(command);
  addConnectionOptions(command, '15s');
  command.action((addrs: string[], options: ClientCommandOptions) =>
    joinPool(context, addrs, options),
  );
}

function registerForceLeave(gossip: Command, context: CommandContext): void {
  const command = addSubcommand(gossip, 'force-leave', {
    sentence: 'Make a failed member left, which removes it from the cluster too.',
    examples: ['mokv gossip force-leave n3', 'mokv gossip force-leave n3 --prune'],
    exitCodes: [0, 2, 3, 4, 5, 6, 7],
  });
  command.argument('<name>', 'name of the member');
  command.option('--prune', 'forget it at once, too');
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((name: string, options: ForceLeaveOptions) => forceLeave(context, name, options));
}

function registerRtt(gossip: Command, context: CommandContext): void {
  const command = addSubcommand(gossip, 'rtt', {
    sentence: 'Estimate the round-trip time between two members.',
    examples: ['mokv gossip rtt n2', 'mokv gossip rtt n2 n3'],
    exitCodes: [0, 2, 3, 5, 6],
  });
  command.argument('<a>', 'name of a member');
  command.argument('[b]', 'name of another (by default the node that is asked)');
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((a: string, b: string | undefined, options: ClientCommandOptions) =>
    printRtt(context, { a, b: b ?? '' }, options),
  );
}

interface ForceLeaveOptions extends ClientCommandOptions {
  readonly prune?: boolean;
}

async function listPool(context: CommandContext, options: ClientCommandOptions): Promise<void> {
  const pool = await withClient(context, options, ({ gossip }, call) => gossip.members(call));
  const { nodeId, encrypted } = pool;
  await printListing(context, options, {
    items: [...pool.members].sort((a, b) => ((a.name ?? '') < (b.name ?? '') ? -1 : 1)),
    columns: poolColumns,
    cells: poolCells,
    name: ({ name }) => name ?? '',
    record: poolRecord,
    document: (members) => ({ node: nodeId, encrypted, members }),
  });
}

async function joinPool(
  context: CommandContext,
  addrs: string[],
  options: ClientCommandOptions,
): Promise<void> {
  const results = await withClient(context, options, ({ gossip }, call) =>
    gossip.join(addrs, call),
  );
  const failures = results.filter(({ failure }) => failure);
  const joined = results.filter(({ failure }) => !failure).map(({ addr }) => addr);
  const reasons = failures.map(({ addr, failure }) => `${addr}: ${failure}`);
  if (joined.length === 0) {
    throw new MokvError('UNAVAILABLE', `joined nobody: ${reasons.join('; ')}`, {
      hint: 'it must be the bind-addr of a member, and the nodes must have the same gossip key',
    });
  }
  const text = [`joined ${joined.join(', ')}`, ...reasons.map((reason) => `failed ${reason}`)];
  await printResult(context, options, {
    text: text.map(escapeLine).join('\n'),
    record: { joined, failed: failures.map(({ addr, failure }) => ({ addr, failure })) },
  });
}

async function forceLeave(
  context: CommandContext,
  name: string,
  options: ForceLeaveOptions,
): Promise<void> {
  const prune = options.prune ?? false;
  await withClient(context, options, ({ gossip }, call) => gossip.forceLeave(name, prune, call));
  await printResult(context, options, { text: 'OK', record: { name, pruned: prune } });
}

async function printRtt(
  context: CommandContext,
  { a, b }: { readonly a: string; readonly b: string },
  options: ClientCommandOptions,
): Promise<void> {
  const rttMs = await withClient(context, options, ({ gossip }, call) => gossip.rttMs(b, a, call));
  await printResult(context, options, { text: formatRtt(rttMs), record: { rtt_ms: rttMs } });
}

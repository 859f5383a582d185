import { MokvError } from '../../../shared/errors.ts';
import { advice, sh } from '../../../shared/text/hint.ts';
import { nearestName } from '../../../shared/text/nearest-name.ts';
import { formatRtt } from '../../../shared/text/quantity.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { withDeadline } from '../../framework/arguments/connection-options.ts';
import { argument, flag } from '../../framework/arguments/flags.ts';
import { defineCommand, type GroupDeclaration, type Run } from '../../framework/command-context.ts';
import { printListing, printResult, printWarning } from '../../framework/output/output.ts';
import { keysCommand } from './keys.ts';
import { eventCommand, eventsCommand, queryCommand } from './messages.ts';
import { poolCells, poolColumns, poolMemberSchema, poolRecord } from './pool-member.ts';

const forceLeaveFlags = [flag('--prune', 'also remove it from the member list immediately')];

export const command: GroupDeclaration = {
  sentence: 'Manage the gossip pool that nodes use to discover each other.',
  examples: ['mokv gossip members', 'mokv gossip join 10.0.0.2:8401', 'mokv gossip keys list'],
  subcommands: {
    members: defineCommand({
      sentence: 'List the gossip pool members, as seen by one node.',
      examples: ['mokv gossip members', 'mokv gossip members -o table', 'mokv gossip members -j'],
      exitCodes: [0, 2, 5, 6],
      formats: ['plain', 'table', 'json', 'ndjson'],
      schema: (parts) => {
        const { z, listSchemas } = parts;
        const head = { node: z.string(), encrypted: z.boolean() };
        return listSchemas('members', poolMemberSchema(parts), head);
      },
      action: listPool,
    }),
    join: defineCommand({
      sentence: 'Join a node to a gossip pool; at least one address must respond.',
      examples: ['mokv gossip join 10.0.0.2:8401', 'mokv -e 10.0.0.4:8400 gossip join n1:8401'],
      exitCodes: [0, 2, 5, 6, 7],
      arguments: [
        argument('<addr...>', 'gossip address (bind-addr) of an existing member, as host:port'),
      ],
      timeout: '15s',
      schema: ({ z }) =>
        z.object({
          joined: z.array(z.string()),
          failed: z.array(z.object({ addr: z.string(), failure: z.string() })),
        }),
      action: joinPool,
    }),
    'force-leave': defineCommand({
      sentence: 'Mark a failed member as left and remove it from the cluster.',
      examples: ['mokv gossip force-leave n3', 'mokv gossip force-leave n3 --prune'],
      notes: `Succeeds if the member is already gone. A removed node is pruned automatically
once it is down.`,
      exitCodes: [0, 2, 3, 4, 5, 6, 7],
      arguments: [argument('<name>', 'name of the member')],
      flags: forceLeaveFlags,
      schema: ({ z }) => z.object({ name: z.string(), pruned: z.boolean() }),
      action: forceLeave,
    }),
    keys: keysCommand,
    rtt: defineCommand({
      sentence: 'Estimate the round-trip time between two members.',
      examples: ['mokv gossip rtt n2', 'mokv gossip rtt n2 n3'],
      exitCodes: [0, 2, 3, 5, 6],
      arguments: [
        argument('<a>', 'name of a member'),
        argument('[b]', 'name of a second member (default: the node being queried)'),
      ],
      schema: ({ z }) => z.object({ rtt_ms: z.number() }),
      action: printRtt,
    }),
    events: eventsCommand,
    event: eventCommand,
    query: queryCommand,
  },
};

async function listPool(run: Run): Promise<void> {
  const pool = await withDeadline(run, ({ gossip }, call) => gossip.members(call));
  const { nodeId, encrypted } = pool;
  await printListing(run, {
    items: [...pool.members].sort((a, b) => ((a.name ?? '') < (b.name ?? '') ? -1 : 1)),
    columns: poolColumns,
    cells: poolCells,
    record: poolRecord,
    document: (members) => ({ node: nodeId, encrypted, members }),
  });
}

async function joinPool(run: Run, addrs: string[]): Promise<void> {
  const results = await withDeadline(run, ({ gossip }, call) => gossip.join(addrs, call));
  const failures = results.filter(({ failure }) => failure);
  const joined = results.filter(({ failure }) => !failure).map(({ addr }) => addr);
  const reasons = failures.map(({ addr, failure }) => `${addr}: ${failure}`);
  if (joined.length === 0) {
    throw new MokvError('UNAVAILABLE', `failed to join any member: ${reasons.join('; ')}`, {
      hint: "check that the address is a member's bind-addr and that the nodes use the same gossip key",
    });
  }
  const lines = [`joined ${joined.join(', ')}`, ...reasons.map((reason) => `failed ${reason}`)];
  await printResult(run, {
    lines,
    record: { joined, failed: failures.map(({ addr, failure }) => ({ addr, failure })) },
  });
}

async function forceLeave(run: Run<typeof forceLeaveFlags>, name: string): Promise<void> {
  const prune = run.options.prune ?? false;
  await withDeadline(run, async ({ gossip, cluster }, call) => {
    try {
      await gossip.forceLeave(name, prune, call);
    } catch (error) {
      if (!(error instanceof MokvError && error.code === 'NOT_FOUND')) throw error;
      // A node that restarts while a member is down does not learn of it through gossip.
      if ((await cluster.status(call)).servers.some(({ id }) => id === name)) {
        throw new MokvError('NOT_FOUND', `${name} is in the cluster but not in the gossip pool`, {
          hint: advice`to remove it, run: ${sh`mokv member remove ${name}`}`,
          cause: error,
        });
      }
      const { members } = await gossip.members(call);
      const failed = members
        .filter(({ status }) => status === 'failed')
        .map((one) => one.name ?? '');
      const nearest = failed.length > 0 ? nearestName(name, failed) : undefined;
      const hint = nearest && `did you mean ${nearest}, which has failed?`;
      await printWarning(run, `${quoted(name)} is not in the gossip pool; nothing to do`, hint);
    }
  });
  await printResult(run, { text: 'OK', record: { name, pruned: prune } });
}

async function printRtt(run: Run, a: string, b = ''): Promise<void> {
  const rttMs = await withDeadline(run, ({ gossip }, call) => gossip.rttMs(b, a, call));
  await printResult(run, { text: formatRtt(rttMs), record: { rtt_ms: rttMs } });
}

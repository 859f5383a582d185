import type { Command } from 'commander';
import type { mokv } from '../../api/gen/messages.js';
import { countVoters, quorumRecord, quorumText } from '../../client/administration/quorum.ts';
import { formatBytes, formatContact } from '../../shared/quantity.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import {
  addConnectionOptions,
  type ClientCommandOptions,
  withClient,
} from '../arguments/connection-options.ts';
import { parseWholeNumber } from '../arguments/flags.ts';
import { nodeNamed, type TargetOptions, targetsOf } from '../arguments/node-targets.ts';
import { addSubcommand, createGroup, refuseUnknownSubcommand } from '../arguments/subcommands.ts';
import type { CommandContext, SchemasOf } from '../command-context.ts';
import { formatTable } from '../output/format-table.ts';
import { listFormats, printListing, printResult } from '../output/output.ts';
import { addOutputOptions } from '../output/output-options.ts';
import { callEach, printOutcomes } from './call-nodes.ts';

/** `mokv raft`: shows the consensus. */
export function register(program: Command, context: CommandContext): void {
  const raft = createGroup(program, 'raft', {
    sentence: 'Look at the consensus underneath.',
    examples: ['mokv raft info', 'mokv raft info n2', 'mokv raft log tail', 'mokv raft config'],
    exitCodes: [0, 2, 3, 5, 6, 7],
  });
  registerInfo(raft, context);
  registerLog(raft, context);
  registerCompact(raft, context);
  registerConfig(raft, context);
  refuseUnknownSubcommand(raft);
}

export const schemas: SchemasOf = ({ z, addressedSchema, nodesSchemas, quorumSchema }) => {
  const peer = z.object({
    id: z.string(),
    state: z.string(),
    match_index: z.number(),
    next_index: z.number(),
    in_flight: z.number(),
    contact_ms: z.number().nullable().describe('null: it never answered this leader'),
  });

  const info = z.object({
    node: z.object({ id: z.string(), role: z.string() }),
    term: z.number(),
    leader: addressedSchema.nullable(),
    commit_index: z.number(),
    applied_index: z.number(),
    last_index: z.number(),
    log_bytes: z.number(),
    snapshot_index: z.number().describe('0: no snapshot'),
    configuration_index: z.number(),
    peers: z.array(peer).describe('empty unless the node leads'),
  });

  const entry = z.object({
    index: z.number(),
    term: z.number(),
    type: z.string().describe('"command", "noop", "barrier" or "configuration"'),
    bytes: z.number(),
    commands: z.number(),
    committed: z.boolean(),
  });

  const server = addressedSchema.extend({ voter: z.boolean() });

  return {
    'raft info': { json: info },
    'raft log tail': {
      json: z.object({
        first_index: z.number().describe('that the log still holds'),
        entries: z.array(entry),
      }),
      ndjson: entry,
    },
    'raft compact': nodesSchemas({ snapshot_index: z.number().optional() }),
    'raft config': {
      json: z.object({
        configuration_index: z.number(),
        leader: z.string(),
        quorum: quorumSchema,
        servers: z.array(server),
      }),
      ndjson: server,
    },
  };
};

function registerInfo(raft: Command, context: CommandContext): void {
  const command = addSubcommand(raft, 'info', {
    sentence: 'Show term, log and snapshot of a node, and on the leader how far each other one is.',
    examples: ['mokv raft info', 'mokv raft info n2', 'mokv raft info -o json'],
    exitCodes: [0, 2, 3, 5, 6],
  });
  command.argument('[name]', 'the node to ask (by default the leader)');
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((id: string | undefined, options: RaftOptions) =>
    printRaftInfo(context, id, options),
  );
}

function registerLog(raft: Command, context: CommandContext): void {
  const log = createGroup(raft, 'log', {
    sentence: 'Look into the Raft log.',
    examples: ['mokv raft log tail', 'mokv raft log tail n2 -n 100'],
    exitCodes: [0, 2, 3, 5, 6],
  }).summary('Look into the Raft log.');
  const command = addSubcommand(log, 'tail', {
    sentence: 'List the last entries of the log of a node: what they are, not what they say.',
    examples: ['mokv raft log tail', 'mokv raft log tail n2 -n 100', 'mokv raft log tail -j'],
    exitCodes: [0, 2, 3, 5, 6],
  });
  command.argument('[name]', 'the node to ask (by default the one that answers)');
  command.option('-n, --last <n>', 'how many entries, at most 1000', parseWholeNumber, 20);
  addOutputOptions(command, listFormats);
  addConnectionOptions(command);
  command.action((id: string | undefined, options: TailOptions) =>
    tailRaftLog(context, id, options),
  );
  refuseUnknownSubcommand(log);
}

function registerCompact(raft: Command, context: CommandContext): void {
  const command = addSubcommand(raft, 'compact', {
    sentence: 'Have a node write a snapshot and drop the log behind it.',
    examples: ['mokv raft compact n2', 'mokv raft compact --all'],
    exitCodes: [0, 2, 3, 5, 6, 7],
  });
  command.argument('[name]', 'name of the node (by default the only endpoint)');
  command.option('--all', 'every node of the cluster');
  addOutputOptions(command);
  addConnectionOptions(command, '60s');
  command.action((id: string | undefined, options: RaftOptions) =>
    compactLogs(context, id, options),
  );
}

function registerConfig(raft: Command, context: CommandContext): void {
  const command = addSubcommand(raft, 'config', {
    sentence: 'List who belongs to the cluster and who votes, as the leader has it.',
    examples: ['mokv raft config', 'mokv raft config -o table', 'mokv raft config -j'],
    exitCodes: [0, 2, 5, 6],
  });
  addOutputOptions(command, listFormats);
  addConnectionOptions(command);
  command.action((options: RaftOptions) => printConfiguration(context, options));
}

interface RaftOptions extends ClientCommandOptions, TargetOptions {}

interface TailOptions extends RaftOptions {
  readonly last: number;
}

async function printRaftInfo(
  context: CommandContext,
  id: string | undefined,
  options: RaftOptions,
): Promise<void> {
  const status = await withClient(context, options, ({ cluster }, call) =>
    id === undefined ? cluster.leaderStatus(call) : cluster.statusOf(id, call),
  );
  await printResult(context, options, { text: raftScreen(status), record: raftRecord(status) });
}

/** Lists the newest entries of a log with their type and size, without their contents. */
async function tailRaftLog(
  context: CommandContext,
  id: string | undefined,
  options: TailOptions,
): Promise<void> {
  const { entries, firstIndex } = await withClient(context, options, async ({ cluster }, call) => {
    const at = id === undefined ? undefined : (await nodeNamed(cluster, id, call)).at;
    return cluster.raftLog(options.last, { ...call, at });
  });
  await printListing(context, options, {
    items: entries,
    columns: ['INDEX', 'TERM', 'TYPE', 'SIZE', 'COMMANDS', ''],
    cells: (entry) => [
      ...[`${entry.index}`, `${entry.term}`, entry.type ?? '', formatBytes(entry.bytes ?? 0)],
      ...[`${entry.commands}`, entry.committed ? '' : 'not committed'],
    ],
    name: ({ index }) => `${index}`,
    record: entryRecord,
    document: (records) => ({ first_index: firstIndex, entries: records }),
    footer: `the log begins at ${firstIndex}`,
  });
}

async function compactLogs(
  context: CommandContext,
  id: string | undefined,
  options: RaftOptions,
): Promise<void> {
  const outcomes = await withClient(context, options, async ({ cluster }, call) => {
    const targets = await targetsOf(cluster, [id, options], call);
    return callEach(targets, ({ at }) => cluster.compact({ ...call, at }));
  });
  await printOutcomes(context, options, outcomes, {
    text: (index) => `snapshot through entry ${index}`,
    record: (index) => ({ snapshot_index: index }),
  });
}

/** Lists the servers of the configuration that the leader has. */
async function printConfiguration(context: CommandContext, options: RaftOptions): Promise<void> {
  const status = await withClient(context, options, ({ cluster }, call) =>
    cluster.leaderStatus(call),
  );
  const { servers, configurationIndex, leaderId } = status;
  const voters = countVoters(servers);
  await printListing(context, options, {
    items: servers,
    columns: ['NODE', 'SUFFRAGE', 'ADDR'],
    cells: ({ id, voter, addr }) => [id ?? '', voter ? 'voter' : 'non-voter', addr ?? ''],
    name: ({ id }) => id ?? '',
    record: ({ id, addr, voter }) => ({ id, addr, voter }),
    document: (records) => ({
      configuration_index: configurationIndex,
      leader: leaderId,
      quorum: quorumRecord(voters),
      servers: records,
    }),
    footer: `${quorumText(voters)}, since entry ${configurationIndex}`,
  });
}

function entryRecord(entry: mokv.v1.IRaftLogEntry): object {
  const { index, term, type, bytes, commands, committed } = entry;
  return { index, term, type, bytes, commands, committed };
}

/** The Raft state of one node. Only a leader knows the progress of the others. */
export function raftScreen(status: mokv.v1.StatusResponse): string {
  const { nodeId, role, term, leaderId, leaderAddr, snapshotIndex } = status;
  const rows: readonly (readonly [name: string, text: string])[] = [
    ['node', `${nodeId} (${role}), term ${term}`],
    ['leader', leaderId === '' ? 'none' : `${leaderId} at ${leaderAddr}`],
    [
      'index',
      `commit ${status.commitIndex}, applied ${status.appliedIndex}, last ${status.lastIndex}`,
    ],
    ['log', formatBytes(status.logBytes)],
    ['snapshot', snapshotIndex === 0 ? 'none' : `through entry ${snapshotIndex}`],
    [
      'members',
      `${quorumText(countVoters(status.servers))}, since entry ${status.configurationIndex}`,
    ],
  ];
  const lines = rows.map(([name, text]) => `${`${name}:`.padEnd(10)}${escapeLine(text)}\n`);
  return `${lines.join('')}${peersTable(status.peers)}`.trimEnd();
}

function peersTable(peers: readonly mokv.v1.IPeerProgress[]): string {
  if (peers.length === 0) return '';
  const rows = peers.map((peer) => [
    escapeLine(peer.id ?? ''),
    escapeLine(peer.state ?? ''),
    `${peer.matchIndex ?? 0}`,
    `${peer.nextIndex ?? 0}`,
    `${peer.inFlight ?? 0}`,
    peer.lastContactMs == null ? 'never' : formatContact(peer.lastContactMs),
  ]);
  return `\n${formatTable(['PEER', 'STATE', 'MATCH', 'NEXT', 'IN FLIGHT', 'CONTACT'], rows)}`;
}

/** The same state as JSON. */
export function raftRecord(status: mokv.v1.StatusResponse): object {
  const { leaderId, leaderAddr } = status;
  return {
    node: { id: status.nodeId, role: status.role },
    term: status.term,
    leader: leaderId === '' ? null : { id: leaderId, addr: leaderAddr },
    commit_index: status.commitIndex,
    applied_index: status.appliedIndex,
    last_index: status.lastIndex,
    log_bytes: status.logBytes,
    snapshot_index: status.snapshotIndex,
    configuration_index: status.configurationIndex,
    peers: status.peers.map((peer) => ({
      id: peer.id,
      state: peer.state,
      match_index: peer.matchIndex,
      next_index: peer.nextIndex,
      in_flight: peer.inFlight,
      contact_ms: peer.lastContactMs ?? null,
    })),
  };
}

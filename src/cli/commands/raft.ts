import type { mokv } from '../../api/gen/messages.js';
import { countVoters, quorumRecord, quorumText } from '../../client/health/quorum.ts';
import { formatBytes, formatShortDuration } from '../../shared/text/quantity.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import { withDeadline } from '../framework/arguments/connection-options.ts';
import { argument, flag, parseWholeNumber } from '../framework/arguments/flags.ts';
import { defineCommand, type GroupDeclaration, type Run } from '../framework/command-context.ts';
import { formatTable } from '../framework/output/format-table.ts';
import { fieldLines, listFormats, printListing, printResult } from '../framework/output/output.ts';
import type { SchemaParts } from '../framework/output/schema-parts.ts';
import { actOnNodes, allFlag, callNode } from './shared/call-nodes.ts';

const tailFlags = [
  flag('-n, --last <n>', 'number of entries, up to 1000', parseWholeNumber).default(20),
];

export const command: GroupDeclaration = {
  sentence: 'Inspect the Raft consensus state.',
  examples: ['mokv raft info', 'mokv raft info n2', 'mokv raft log tail', 'mokv raft config'],
  subcommands: {
    info: defineCommand({
      sentence: "Show a node's term, log and snapshot and, on the leader, follower progress.",
      examples: ['mokv raft info', 'mokv raft info n2', 'mokv raft info -o json'],
      exitCodes: [0, 2, 3, 5, 6],
      arguments: [argument('[name]', 'node to query (default: the leader)')],
      schema: infoSchema,
      action: printRaftInfo,
    }),
    log: {
      sentence: 'Inspect the Raft log.',
      examples: ['mokv raft log tail', 'mokv raft log tail n2 -n 100'],
      subcommands: {
        tail: defineCommand({
          sentence: "List a node's most recent log entries, without their contents.",
          examples: ['mokv raft log tail', 'mokv raft log tail n2 -n 100', 'mokv raft log tail -j'],
          exitCodes: [0, 2, 3, 5, 6],
          arguments: [argument('[name]', 'node to query (default: the node that responds)')],
          flags: tailFlags,
          formats: listFormats,
          schema: tailSchema,
          action: tailRaftLog,
        }),
      },
    },
    compact: defineCommand({
      sentence: 'Take a snapshot on a node and discard the log entries it covers.',
      examples: ['mokv raft compact n2', 'mokv raft compact --all'],
      exitCodes: [0, 2, 3, 5, 6, 7],
      arguments: [
        argument('[name]', 'node name (defaults to the endpoint, if only one is configured)'),
      ],
      flags: [allFlag],
      timeout: '60s',
      schema: ({ z, nodesSchemas }) => nodesSchemas({ snapshot_index: z.number().optional() }),
      action: compactLogs,
    }),
    config: defineCommand({
      sentence: "List the voters and non-voters in the leader's Raft configuration.",
      examples: ['mokv raft config', 'mokv raft config -o table', 'mokv raft config -j'],
      exitCodes: [0, 2, 5, 6],
      formats: listFormats,
      schema: configSchema,
      action: printConfiguration,
    }),
  },
};

async function printRaftInfo(run: Run, id?: string): Promise<void> {
  const status = await withDeadline(run, ({ cluster }, call) =>
    id === undefined ? cluster.leaderStatus(call) : cluster.statusOf(id, call),
  );
  await printResult(run, { text: formatRaftInfo(status), record: raftRecord(status) });
}

/** Lists the newest entries of a log with their type and size, without their contents. */
async function tailRaftLog(run: Run<typeof tailFlags>, id?: string): Promise<void> {
  const { entries, firstIndex } = await callNode(run, id, ({ cluster }, call) =>
    cluster.raftLog(run.options.last, call),
  );
  await printListing(run, {
    items: entries,
    columns: ['INDEX', 'TERM', 'TYPE', 'SIZE', 'COMMANDS', ''],
    cells: (entry) => [
      `${entry.index}`,
      `${entry.term}`,
      entry.type ?? '',
      formatBytes(entry.bytes ?? 0),
      `${entry.commands}`,
      entry.committed ? '' : 'not committed',
    ],
    record: entryRecord,
    document: (records) => ({ first_index: firstIndex, entries: records }),
    footer: `the log begins at ${firstIndex}`,
  });
}

function compactLogs(run: Run<typeof allFlag>, id?: string): Promise<void> {
  return actOnNodes(run, id, async ({ cluster }, call) => {
    const index = await cluster.compact(call);
    return { text: `snapshot through entry ${index}`, record: { snapshot_index: index } };
  });
}

/** Lists the servers in the leader's Raft configuration. */
async function printConfiguration(run: Run): Promise<void> {
  const status = await withDeadline(run, ({ cluster }, call) => cluster.leaderStatus(call));
  const { servers, configurationIndex, leaderId } = status;
  const voters = countVoters(servers);
  await printListing(run, {
    items: servers,
    columns: ['NODE', 'SUFFRAGE', 'ADDR'],
    cells: ({ id, voter, addr }) => [id ?? '', voter ? 'voter' : 'non-voter', addr ?? ''],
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

/** Formats a node's Raft state. Peer progress is only available on the leader. */
export function formatRaftInfo(status: mokv.v1.StatusResponse): string {
  const { nodeId, role, term, leaderId, leaderAddr, snapshotIndex } = status;
  const lines = fieldLines({
    node: `${nodeId} (${role}), term ${term}`,
    leader: leaderId === '' ? 'none' : `${leaderId} at ${leaderAddr}`,
    index: `commit ${status.commitIndex}, applied ${status.appliedIndex}, last ${status.lastIndex}`,
    log: formatBytes(status.logBytes),
    snapshot: snapshotIndex === 0 ? 'none' : `through entry ${snapshotIndex}`,
    members: `${quorumText(countVoters(status.servers))}, since entry ${status.configurationIndex}`,
  });
  return [...lines.map(escapeLine), peersTable(status.peers)].join('\n').trimEnd();
}

function peersTable(peers: readonly mokv.v1.IPeerProgress[]): string {
  if (peers.length === 0) return '';
  const rows = peers.map((peer) => [
    escapeLine(peer.id ?? ''),
    escapeLine(peer.state ?? ''),
    `${peer.matchIndex ?? 0}`,
    `${peer.nextIndex ?? 0}`,
    `${peer.inFlight ?? 0}`,
    peer.lastContactMs == null ? 'never' : formatShortDuration(peer.lastContactMs),
  ]);
  return `\n${formatTable(['PEER', 'STATE', 'MATCH', 'NEXT', 'IN FLIGHT', 'CONTACT'], rows)}`;
}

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

function infoSchema({ z, addressedSchema }: SchemaParts) {
  const peer = z.object({
    id: z.string(),
    state: z.string(),
    match_index: z.number(),
    next_index: z.number(),
    in_flight: z.number(),
    contact_ms: z
      .number()
      .nullable()
      .describe('null if the peer has never responded to this leader'),
  });
  return z.object({
    node: z.object({ id: z.string(), role: z.string() }),
    term: z.number(),
    leader: addressedSchema.nullable(),
    commit_index: z.number(),
    applied_index: z.number(),
    last_index: z.number(),
    log_bytes: z.number(),
    snapshot_index: z.number().describe('0 if there is no snapshot'),
    configuration_index: z.number(),
    peers: z.array(peer).describe('empty unless the node is the leader'),
  });
}

function tailSchema({ z, listSchemas }: SchemaParts) {
  const entry = z.object({
    index: z.number(),
    term: z.number(),
    type: z.string().describe('"command", "noop", "barrier" or "configuration"'),
    bytes: z.number(),
    commands: z.number(),
    committed: z.boolean(),
  });
  return listSchemas('entries', entry, {
    first_index: z.number().describe('index of the oldest entry still in the log'),
  });
}

function configSchema({ z, addressedSchema, quorumSchema, listSchemas }: SchemaParts) {
  const server = addressedSchema.extend({ voter: z.boolean() });
  return listSchemas('servers', server, {
    configuration_index: z.number(),
    leader: z.string(),
    quorum: quorumSchema,
  });
}

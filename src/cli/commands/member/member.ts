import { fetchClusterView } from '../../../client/administration/fetch-cluster-view.ts';
import { assess } from '../../../client/health/assess.ts';
import { quorumRecord } from '../../../client/health/quorum.ts';
import { withDeadline } from '../../framework/arguments/connection-options.ts';
import { argument } from '../../framework/arguments/flags.ts';
import { defineCommand, type GroupDeclaration, type Run } from '../../framework/command-context.ts';
import { listFormats, printListing } from '../../framework/output/output.ts';
import type { SchemaParts } from '../../framework/output/schema-parts.ts';
import {
  addFlags,
  addMember,
  demoteMember,
  dryRunFlag,
  promoteMember,
  removeFlags,
  removeMember,
  replaceMember,
} from './change-member.ts';
import { memberCells, memberColumns, membersFooter } from './member-table.ts';

export const command: GroupDeclaration = {
  sentence: 'Manage cluster membership.',
  examples: ['mokv member list', 'mokv member add n2 10.0.0.2:8400', 'mokv member remove n3'],
  subcommands: {
    list: defineCommand({
      sentence: 'List the members and their replication progress.',
      examples: ['mokv member list', 'mokv member list -o table', 'mokv member list -o json'],
      exitCodes: [0, 2, 5, 6],
      formats: listFormats,
      schema: listSchema,
      action: listMembers,
    }),
    add: defineCommand({
      sentence: 'Add a node and wait until it catches up and becomes a voter; rerun to resume.',
      examples: [
        'mokv member add n2 10.0.0.2:8400',
        'mokv member add n4 10.0.0.4:8400 --non-voter',
      ],
      exitCodes: [0, 2, 4, 5, 6, 7],
      arguments: [
        argument('<name>', 'name of the new node (its node-name setting)'),
        argument('<addr>', "the node's RPC address (host:port), as reachable from the other nodes"),
      ],
      flags: addFlags,
      timeout: '70s',
      schema: (parts) => {
        const { z, addressedSchema } = parts;
        return addressedSchema.extend({ voter: z.boolean(), quorum: previewShape(parts).quorum });
      },
      action: addMember,
    }),
    remove: defineCommand({
      sentence: 'Permanently remove a member, unless the cluster would lose quorum.',
      examples: [
        'mokv member remove n3 --dry-run',
        'mokv member remove n3',
        'mokv member remove n3 -y',
      ],
      exitCodes: [0, 2, 3, 4, 5, 6, 7, 8, 9],
      arguments: [argument('<name>', 'name of the member')],
      flags: removeFlags,
      timeout: '20s',
      schema: (parts) => parts.z.object({ id: parts.z.string(), ...previewShape(parts) }),
      action: removeMember,
    }),
    promote: defineCommand({
      sentence: 'Promote a non-voter to voter once it has caught up.',
      examples: ['mokv member promote n4'],
      exitCodes: [0, 2, 3, 4, 5, 6, 7],
      arguments: [argument('<name>', 'name of the member')],
      flags: [dryRunFlag],
      timeout: '70s',
      schema: changedSchema,
      action: promoteMember,
    }),
    demote: defineCommand({
      sentence: 'Demote a voter to non-voter, unless the cluster would lose quorum.',
      examples: ['mokv member demote n3 --dry-run', 'mokv member demote n3'],
      exitCodes: [0, 2, 3, 4, 5, 6, 7, 8],
      arguments: [argument('<name>', 'name of the member')],
      flags: [dryRunFlag],
      timeout: '20s',
      schema: changedSchema,
      action: demoteMember,
    }),
    replace: defineCommand({
      sentence: 'Add a new voter, then permanently remove the member it replaces.',
      examples: [
        'mokv member replace n3 n4 --dry-run',
        'mokv member replace n3 n4',
        'mokv member replace n3 n4 10.0.0.4:8400 -y',
      ],
      exitCodes: [0, 2, 3, 4, 5, 6, 7, 8, 9],
      arguments: [
        argument('<old>', 'name of the member to remove'),
        argument('<new>', 'name of the new node (its node-name setting)'),
        argument(
          '[addr]',
          "the new node's RPC address as host:port (default: its advertised address)",
        ),
      ],
      flags: removeFlags,
      timeout: '90s',
      schema: (parts) => {
        const { z } = parts;
        return z.object({
          old: z.string(),
          new: z.string(),
          addr: z.string(),
          ...previewShape(parts),
        });
      },
      action: replaceMember,
    }),
  },
};

async function listMembers(run: Run): Promise<void> {
  const assessment = assess(await withDeadline(run, fetchClusterView));
  await printListing(run, {
    items: assessment.members,
    columns: memberColumns,
    cells: (member) => memberCells(member, assessment),
    name: ({ id }) => id,
    document: (members) => ({
      leader: assessment.status.leaderId || null,
      quorum: quorumRecord(assessment.quorum.voters),
      members,
    }),
    footer: membersFooter(assessment),
  });
}

function previewShape({ z, quorumSchema }: SchemaParts) {
  return {
    quorum: quorumSchema.optional().describe('with --dry-run: the quorum after the change'),
    ok: z.boolean().optional().describe('with --dry-run: whether the cluster would keep quorum'),
    healthy: z
      .number()
      .optional()
      .describe('with --dry-run: number of remaining voters that are up and caught up'),
  };
}

function changedSchema(parts: SchemaParts) {
  const { z } = parts;
  return z.object({ id: z.string(), voter: z.boolean(), ...previewShape(parts) });
}

function listSchema({ z, commitSchema, quorumSchema, stateSchema, unixMs }: SchemaParts) {
  const text = z.string().nullable();
  const number = z.number().nullable();
  const memberSchema = z.object({
    id: z.string(),
    raft: z
      .enum(['leader', 'voter', 'non-voter'])
      .nullable()
      .describe('null if not in the Raft configuration'),
    gossip: text.describe('null if not in the gossip pool, or if the pool could not be queried'),
    addr: text.describe('RPC address from the Raft configuration, or else the advertised address'),
    announced_addr: text.describe('advertised RPC address'),
    gossip_addr: text,
    match_index: number,
    applied_index: number,
    lag: number.describe('number of committed entries not yet replicated to the member'),
    behind: z
      .boolean()
      .nullable()
      .describe('whether the member is more than a few seconds behind in applying entries'),
    contact_ms: number.describe(
      'milliseconds since the member last responded to the leader; null if it never has, or is the leader',
    ),
    rtt_ms: number.describe('round-trip time from the queried node'),
    version: text,
    commit: commitSchema,
    certificate_expiry_ms: unixMs.nullable(),
    ready: z
      .boolean()
      .nullable()
      .describe('whether the member has a leader and is neither behind nor drained'),
    drained: z.boolean().nullable(),
    operations_per_second: number,
    rss_bytes: number,
    state: stateSchema,
    awaits_promotion: z
      .literal(true)
      .optional()
      .describe('set for an invited non-voter that is promoted once there can be three voters'),
    problem: text.describe(
      'a problem with the member, or a mismatch between Raft and gossip; null if none',
    ),
  });
  return {
    json: z.object({
      leader: z.string().nullable(),
      quorum: quorumSchema,
      members: z.array(memberSchema),
    }),
    ndjson: memberSchema,
  };
}

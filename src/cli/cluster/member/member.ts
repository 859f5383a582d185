import { gatherView } from '../../../client/administration/gather-view.ts';
import { assess } from '../../../client/health/assess.ts';
import { quorumRecord } from '../../../client/health/quorum.ts';
import { withClient } from '../../arguments/connection-options.ts';
import { argument } from '../../arguments/flags.ts';
import { defineCommand, type GroupDeclaration, type Run } from '../../command-context.ts';
import { listFormats, printListing } from '../../output/output.ts';
import type { SchemaParts } from '../../output/schema-parts.ts';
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
  sentence: 'Show and change who belongs to the cluster.',
  examples: ['mokv member list', 'mokv member add n2 10.0.0.2:8400', 'mokv member remove n3'],
  subcommands: {
    list: defineCommand({
      sentence: 'List the members and how far each one is.',
      examples: ['mokv member list', 'mokv member list -o table', 'mokv member list -o json'],
      exitCodes: [0, 2, 5, 6],
      formats: listFormats,
      schema: listSchema,
      action: listMembers,
    }),
    add: defineCommand({
      sentence: 'Add a node and wait until it has caught up and votes; repeat it to resume.',
      examples: [
        'mokv member add n2 10.0.0.2:8400',
        'mokv member add n4 10.0.0.4:8400 --non-voter',
      ],
      exitCodes: [0, 2, 4, 5, 6, 7],
      arguments: [
        argument('<name>', 'the node-name that it runs with'),
        argument('<addr>', 'host:port of its rpc-port, as the other nodes reach it'),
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
      sentence: 'Remove a member for good; refused when the cluster would stop without it.',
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
      sentence: 'Make a non-voter a voter as soon as it has caught up.',
      examples: ['mokv member promote n4'],
      exitCodes: [0, 2, 3, 5, 6, 7],
      arguments: [argument('<name>', 'name of the member')],
      flags: [dryRunFlag],
      timeout: '70s',
      schema: changedSchema,
      action: promoteMember,
    }),
    demote: defineCommand({
      sentence: 'Make a voter a non-voter; refused when the cluster would stop without its vote.',
      examples: ['mokv member demote n3 --dry-run', 'mokv member demote n3'],
      exitCodes: [0, 2, 3, 4, 5, 6, 7, 8],
      arguments: [argument('<name>', 'name of the member')],
      flags: [dryRunFlag],
      timeout: '20s',
      schema: changedSchema,
      action: demoteMember,
    }),
    replace: defineCommand({
      sentence: 'Add a node, wait until it votes, and then remove another one for good.',
      examples: [
        'mokv member replace n3 n4 --dry-run',
        'mokv member replace n3 n4',
        'mokv member replace n3 n4 10.0.0.4:8400 -y',
      ],
      exitCodes: [0, 2, 3, 4, 5, 6, 7, 8, 9],
      arguments: [
        argument('<old>', 'name of the member that goes'),
        argument('<new>', 'the node-name of the node that comes'),
        argument('[addr]', 'host:port of its rpc-port (by default as it announces it)'),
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
  const assessment = assess(await withClient(run, gatherView));
  await printListing(run, {
    items: assessment.members,
    columns: memberColumns,
    cells: (member) => memberCells(member, assessment),
    name: ({ id }) => id,
    record: (member) => member,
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
    quorum: quorumSchema.optional().describe('under --dry-run: what would be left'),
    ok: z.boolean().optional().describe('under --dry-run: the cluster would go on'),
    healthy: z
      .number()
      .optional()
      .describe('under --dry-run: voters that would be left and are up and caught up'),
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
      .describe('null: not in the configuration'),
    gossip: text.describe('null: not in the gossip pool, or the pool could not be asked'),
    addr: text.describe('of its RPC port: in the configuration, else as it announces it'),
    announced_addr: text.describe('of its RPC port, as it announces it'),
    gossip_addr: text,
    match_index: number,
    applied_index: number,
    lag: number.describe('committed entries that it does not hold'),
    behind: z.boolean().nullable().describe('it has not applied what was committed seconds ago'),
    contact_ms: number.describe(
      'milliseconds since its last answer; null for the leader, and for one that never answered it',
    ),
    rtt_ms: number.describe('from the node that was asked'),
    version: text,
    commit: commitSchema,
    certificate_expiry_ms: unixMs.nullable(),
    ready: z.boolean().nullable().describe('it knows a leader, and is neither behind nor drained'),
    drained: z.boolean().nullable(),
    operations_per_second: number,
    rss_bytes: number,
    state: stateSchema,
    problem: text.describe('what is wrong with it, or where Raft and gossip disagree; else null'),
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

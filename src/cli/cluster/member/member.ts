import type { Command } from 'commander';
import { gatherView } from '../../../client/administration/cluster-view.ts';
import { memberRecords } from '../../../client/administration/member-records.ts';
import { countVoters, quorumRecord } from '../../../client/administration/quorum.ts';
import { addConfirmOptions } from '../../arguments/confirm.ts';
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
import { listFormats, printListing } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import {
  type AddOptions,
  addMember,
  demoteMember,
  promoteMember,
  type RemoveOptions,
  removeMember,
  replaceMember,
} from './change-member.ts';
import { memberCells, memberColumns, membersFooter } from './member-table.ts';
import type { ChangeOptions } from './preview-change.ts';

/** `mokv member`: shows and changes who belongs to the cluster. */
export function register(program: Command, context: CommandContext): void {
  const member = createGroup(program, 'member', {
    sentence: 'Show and change who belongs to the cluster.',
    examples: ['mokv member list', 'mokv member add n2 10.0.0.2:8400', 'mokv member remove n3'],
    exitCodes: [0, 2, 3, 4, 5, 6, 7, 8, 9],
  });
  registerList(member, context);
  registerAdd(member, context);
  registerRemove(member, context);
  registerPromote(member, context);
  registerDemote(member, context);
  registerReplace(member, context);
  refuseUnknownSubcommand(member);
}

export const schemas: SchemasOf = ({ z, addressedSchema, commitSchema, quorumSchema, unixMs }) => {
  const text = z.string().nullable();
  const number = z.number().nullable();

  /** A member as `member list` prints it; unknown values are null. */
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
    problem: text.describe('what is wrong with it, or where Raft and gossip disagree; else null'),
  });

  /** Only with --dry-run. */
  const preview = {
    quorum: quorumSchema.optional().describe('under --dry-run: what would be left'),
    ok: z.boolean().optional().describe('under --dry-run: the cluster would go on'),
    healthy: z
      .number()
      .optional()
      .describe('under --dry-run: voters that would be left and are up and caught up'),
  };

  const changed = z.object({ id: z.string(), voter: z.boolean(), ...preview });

  return {
    'member list': {
      json: z.object({
        leader: z.string().nullable(),
        quorum: quorumSchema,
        members: z.array(memberSchema),
      }),
      ndjson: memberSchema,
    },
    'member add': { json: addressedSchema.extend({ voter: z.boolean(), quorum: preview.quorum }) },
    'member remove': { json: z.object({ id: z.string(), ...preview }) },
    'member promote': { json: changed },
    'member demote': { json: changed },
    'member replace': {
      json: z.object({ old: z.string(), new: z.string(), addr: z.string(), ...preview }),
    },
  };
};

function registerList(member: Command, context: CommandContext): void {
  const command = addSubcommand(member, 'list', {
    sentence: 'List the members and how far each one is.',
    examples: ['mokv member list', 'mokv member list -o table', 'mokv member list -o json'],
    exitCodes: [0, 2, 5, 6],
  });
  addOutputOptions(command, listFormats);
  addConnectionOptions(command);
  command.action((options: ClientCommandOptions) => listMembers(context, options));
}

function registerAdd(member: Command, context: CommandContext): void {
  const command = addSubcommand(member, 'add', {
    sentence: 'Add a node and wait until it has caught up and votes; again, it goes on.',
    examples: ['mokv member add n2 10.0.0.2:8400', 'mokv member add n4 10.0.0.4:8400 --non-voter'],
    exitCodes: [0, 2, 4, 5, 6, 7],
  });
  command.argument('<name>', 'the node-name that it runs with');
  command.argument('<addr>', 'host:port of its rpc-port, as the other nodes reach it');
  addDryRun(command);
  command.option('--non-voter', 'leave it a non-voter: it receives everything and does not vote');
  addOutputOptions(command);
  addConnectionOptions(command, '70s');
  command.action((id: string, addr: string, options: AddOptions) =>
    addMember(context, { id, addr }, options),
  );
}

function registerRemove(member: Command, context: CommandContext): void {
  const command = addSubcommand(member, 'remove', {
    sentence: 'Remove a member for good; refused when the cluster would stop without it.',
    examples: [
      'mokv member remove n3 --dry-run',
      'mokv member remove n3',
      'mokv member remove n3 -y',
    ],
    exitCodes: [0, 2, 3, 4, 5, 6, 7, 8, 9],
  });
  command.argument('<name>', 'name of the member');
  addDryRun(command);
  addConfirmOptions(command);
  addOutputOptions(command);
  addConnectionOptions(command, '20s');
  command.action((id: string, options: RemoveOptions) => removeMember(context, id, options));
}

function registerPromote(member: Command, context: CommandContext): void {
  const command = addSubcommand(member, 'promote', {
    sentence: 'Make a non-voter a voter as soon as it has caught up.',
    examples: ['mokv member promote n4'],
    exitCodes: [0, 2, 3, 5, 6, 7],
  });
  command.argument('<name>', 'name of the member');
  addDryRun(command);
  addOutputOptions(command);
  addConnectionOptions(command, '70s');
  command.action((id: string, options: ChangeOptions) => promoteMember(context, id, options));
}

function registerDemote(member: Command, context: CommandContext): void {
  const command = addSubcommand(member, 'demote', {
    sentence: 'Make a voter a non-voter; refused when the cluster would stop without its vote.',
    examples: ['mokv member demote n3 --dry-run', 'mokv member demote n3'],
    exitCodes: [0, 2, 3, 4, 5, 6, 7, 8],
  });
  command.argument('<name>', 'name of the member');
  addDryRun(command);
  addOutputOptions(command);
  addConnectionOptions(command, '20s');
  command.action((id: string, options: ChangeOptions) => demoteMember(context, id, options));
}

function registerReplace(member: Command, context: CommandContext): void {
  const command = addSubcommand(member, 'replace', {
    sentence: 'Add a node, wait until it votes, and then remove another one for good.',
    examples: [
      'mokv member replace n3 n4 --dry-run',
      'mokv member replace n3 n4',
      'mokv member replace n3 n4 10.0.0.4:8400 -y',
    ],
    exitCodes: [0, 2, 3, 4, 5, 6, 7, 8, 9],
  });
  command.argument('<old>', 'name of the member that goes');
  command.argument('<new>', 'the node-name of the node that comes');
  command.argument('[addr]', 'host:port of its rpc-port (by default as it announces it)');
  addDryRun(command);
  addConfirmOptions(command);
  addOutputOptions(command);
  addConnectionOptions(command, '90s');
  command.action((old: string, id: string, addr: string | undefined, options: RemoveOptions) =>
    replaceMember(context, { old, new: id, addr }, options),
  );
}

function addDryRun(command: Command): void {
  command.option('--dry-run', 'say what would come of it, and change nothing');
}

export async function listMembers(
  context: CommandContext,
  options: ClientCommandOptions,
): Promise<void> {
  const view = await withClient(context, options, gatherView);
  const { servers, leaderId } = view.status;
  await printListing(context, options, {
    items: memberRecords(view),
    columns: memberColumns,
    cells: (member) => memberCells(member, view.now),
    name: ({ id }) => id,
    record: (member) => member,
    document: (members) => ({
      leader: leaderId || null,
      quorum: quorumRecord(countVoters(servers)),
      members,
    }),
    footer: membersFooter(view),
  });
}

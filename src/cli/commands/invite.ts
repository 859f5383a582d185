import type { mokv } from '../../api/gen/messages.js';
import { invitationIdOf, parseInvitation } from '../../api/invitation-token.ts';
import { systemCertDir } from '../../client/contexts/local-node.ts';
import { ignoreMokvError } from '../../shared/errors.ts';
import { isLoopback, parseEndpoint } from '../../shared/net/host-port.ts';
import { formatTime } from '../../shared/text/quantity.ts';
import { invitationPrefix } from '../../shared/text/secret-text.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import { argument, flag, parseTtl } from '../framework/arguments/flags.ts';
import { defineCommand, type GroupDeclaration, type Run } from '../framework/command-context.ts';
import {
  isJson,
  listFormats,
  printData,
  printListing,
  printResult,
  writeLines,
} from '../framework/output/output.ts';
import type { SchemaParts } from '../framework/output/schema-parts.ts';
import { warnOfUncopiedSettings } from './shared/backup-settings.ts';
import { parseAddresses } from './shared/users/credential-flags.ts';
import { printWarnings } from './shared/users/subject-output.ts';

const createFlags = [
  flag('--ttl <duration>', 'validity period, up to 24h (defaults to 1h)', parseTtl),
  flag(
    '--address <list>',
    'RPC addresses for the new node to dial (defaults to those of all members)',
    parseAddresses,
  ),
  flag('--replace <name>', 'let the new node take the name of a stopped or removed member'),
];

export const command: GroupDeclaration = {
  sentence: 'Invite a machine to join the cluster; the default subcommand is create.',
  examples: [
    'mokv invite',
    'mokv invite --ttl 10m -q > invitation',
    'mokv invite --replace n2',
    'mokv invite list',
  ],
  defaultSubcommand: 'create',
  subcommands: {
    create: defineCommand({
      sentence: 'Create a single-use invitation, and print the command that joins with it.',
      examples: ['mokv invite create', 'mokv invite create --ttl 10m -q > invitation'],
      exitCodes: [0, 2, 4, 5, 6, 7],
      notes: `With -q, prints only the token. Anyone with the token can get the CA key, which gives
full control of the cluster until the CA is rotated.`,
      flags: createFlags,
      schema: (parts) =>
        invitationSchema(parts).extend({
          token: parts.z.string().describe('the secret for --join'),
          addresses: parts.z.array(parts.z.string()),
        }),
      action: createInvitation,
    }),
    list: defineCommand({
      sentence: 'List the invitations that have not expired.',
      examples: ['mokv invite list', 'mokv invite list -o name'],
      exitCodes: [0, 2, 4, 5, 6],
      formats: listFormats,
      schema: (parts) => parts.listSchemas('invitations', invitationSchema(parts)),
      action: listInvitations,
    }),
    revoke: defineCommand({
      sentence: 'Revoke an invitation.',
      examples: ['mokv invite revoke 5f9a1c07b2e4'],
      exitCodes: [0, 2, 3, 4, 5, 6, 7],
      arguments: [argument('<id>', "an ID from 'mokv invite list', or the token itself")],
      schema: invitationSchema,
      action: revokeInvitation,
    }),
  },
};

async function createInvitation(run: Run<typeof createFlags>): Promise<void> {
  const {
    ttl: ttlMs = 0,
    address: addrs = [],
    replace: replaces = '',
    quiet,
    output,
  } = run.options;
  const [response, status] = await withClient(run, ({ access, cluster }, call) =>
    Promise.all([
      access.createInvitation({ ttlMs, addrs, replaces }, call),
      cluster.status(call).catch(ignoreMokvError),
    ]),
  );
  const { token, members, certDir } = response;
  const record = toRecord(response.invitation);
  const { where, line } = joinInstruction(response);
  const explain = async (...lines: string[]): Promise<void> => {
    if (!quiet && !isJson(output)) await writeLines(run.stderr, lines);
  };
  await explain(`Run this ${where}:`, '');
  await printData(run, {
    lines: [quiet ? token : line],
    record: { ...record, token, addresses: response.addrs },
  });
  await explain(
    '',
    `Invitation ${record.id} works once, and expires at ${formatTime(record.expires_ms)}.`,
    'Keep it secret: the new node receives the CA key, so anyone with the invitation',
    "or a member's disk can take full control of the cluster until the CA is rotated.",
  );
  if (members.length === 1) {
    await explain(
      '',
      'Backups do not include the CA. Keep a safe copy of ca.pem, ca-key.pem, policy.csv',
      `and model.conf from ${certDir} on ${members[0]}.`,
    );
  }
  await printWarnings(run, response.warnings);
  await warnOfUncopiedSettings(run, status);
}

/**
 * Assumes that the new node is installed in the same way as the leader. The token is never an argument of a process,
 * which every local user can read: echo is a shell builtin.
 */
function joinInstruction(response: mokv.v1.InvitationResponse): {
  readonly where: string;
  readonly line: string;
} {
  const { token, addrs, certDir, members, invitation } = response;
  const addresses = addrs.map(parseEndpoint);
  const [first] = addresses;
  if (first !== undefined && addresses.every(({ host }) => isLoopback(host))) {
    if (invitation?.replaces)
      return {
        where: `with the directory and port flags of ${invitation.replaces}`,
        line: `MOKV_JOIN=${token} mokv serve`,
      };
    return {
      where: 'in another terminal',
      line: `MOKV_JOIN=${token} mokv serve ${trialFlags(first.port, members)}`,
    };
  }
  const line =
    certDir === systemCertDir
      ? `echo ${token} | sudo mokv init --join - && sudo systemctl enable --now mokv`
      : `MOKV_JOIN=${token} mokv serve`;
  return { where: 'on the new machine', line };
}

/** Another node on the same machine needs its own name, directories and ports. */
function trialFlags(firstPort: number, members: readonly string[]): string {
  let number = 2;
  while (members.includes(`n${number}`)) number += 1;
  const port = firstPort + 10 * (number - 1);
  const directory = `~/.mokv-n${number}`;
  return `--node-name n${number} --cert-dir ${directory} --data-dir ${directory}/data --bind-addr 127.0.0.1:${port + 1} --rpc-port ${port} --metrics-port 0`;
}

async function listInvitations(run: Run): Promise<void> {
  const { invitations } = await withClient(run, ({ access }, call) => access.listInvitations(call));
  await printListing(run, {
    items: invitations.map(toRecord),
    columns: ['ID', 'CREATOR', 'EXPIRES', 'REPLACES', 'USED BY'],
    cells: (one) => [
      one.id,
      one.creator,
      formatTime(one.expires_ms),
      one.replaces ?? '-',
      one.used_by ?? '-',
    ],
    document: (records) => ({ invitations: records }),
  });
}

async function revokeInvitation(run: Run, given: string): Promise<void> {
  const id = given.includes(invitationPrefix)
    ? invitationIdOf(parseInvitation(given, 'the token').certificate.serialNumber)
    : given.toLowerCase();
  const { invitation, warnings } = await withClient(run, ({ access }, call) =>
    access.revokeInvitation(id, call),
  );
  await printResult(run, { lines: [`OK revoked invitation ${id}`], record: toRecord(invitation) });
  await printWarnings(run, warnings);
}

function invitationSchema({ z }: SchemaParts) {
  return z.object({
    id: z.string(),
    creator: z.string(),
    created_ms: z.number(),
    expires_ms: z.number(),
    replaces: z.string().nullable(),
    used_by: z.string().nullable(),
    used_ms: z.number().nullable(),
  });
}

function toRecord(invitation: mokv.v1.IInvitation | null | undefined) {
  return {
    id: invitation?.id ?? '',
    creator: invitation?.creator ?? '',
    created_ms: invitation?.createdMs ?? 0,
    expires_ms: invitation?.expiresMs ?? 0,
    replaces: invitation?.replaces || null,
    used_by: invitation?.usedBy || null,
    used_ms: invitation?.usedMs || null,
  };
}

import { Argument, type Command, InvalidArgumentError } from 'commander';
import type { LeaseInfo } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { count, formatTtl } from '../../../shared/quantity.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import {
  addConnectionOptions,
  type ClientCommandOptions,
  withClient,
} from '../../arguments/connection-options.ts';
import { parseTtl } from '../../arguments/flags.ts';
import {
  addSubcommand,
  createGroup,
  refuseUnknownSubcommand,
} from '../../arguments/subcommands.ts';
import { addRequestIdOption, type RequestIdOptions } from '../../arguments/write-options.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { listFormats, printListing, printNote, printResult } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';

interface LeaseOptions extends ClientCommandOptions, RequestIdOptions {
  readonly once?: boolean;
}

const limits = {
  /** A server lists no more leases. */
  listedMax: 10_000,
} as const;

export function register(program: Command, context: CommandContext): void {
  const lease = createGroup(program, 'lease', {
    sentence: 'Let keys end together, unless somebody keeps their lease alive.',
    examples: [
      'mokv lease grant 30s',
      'mokv set nodes/web-1 up --lease 12',
      'mokv lease keep-alive 12',
      'mokv lease revoke 12',
    ],
    exitCodes: [0, 2, 3, 5, 6, 7],
  });
  for (const add of [addGrant, addList, addShow, addKeepAlive, addRevoke]) {
    addConnectionOptions(add(lease, context));
  }
  refuseUnknownSubcommand(lease);
}

export const schemas: SchemasOf = ({ z, keySchema, revisionSchema, unixMs }) => {
  const term = z.object({
    lease_id: z.string(),
    granted_ttl_ms: z.number().describe('how long it stays after each renewal'),
  });
  const lease = term.extend({
    owner: z.string(),
    ttl_ms: z.number().describe('what is left of that'),
    expires_at_ms: unixMs,
    keys_count: z.number(),
  });
  return {
    'lease grant': { json: term },
    'lease list': { json: z.object({ leases: z.array(lease) }), ndjson: lease },
    'lease show': {
      json: lease.extend({
        keys: z.array(keySchema).describe('those that you may read, up to 10,000'),
      }),
    },
    'lease keep-alive': { json: term },
    'lease revoke': {
      json: z.object({
        lease_id: z.string(),
        deleted: z.number().describe('its keys'),
        rev: revisionSchema,
      }),
    },
  };
};

function addGrant(lease: Command, context: CommandContext): Command {
  const command = addSubcommand(lease, 'grant', {
    sentence: 'Create a lease, and print its id.',
    examples: ['mokv lease grant 30s', 'mokv set nodes/web-1 up --lease $(mokv lease grant 1m)'],
    exitCodes: [0, 2, 5, 6, 7],
  });
  // etcdctl takes a number of seconds.
  const parse = (text: string): number => parseTtl(/^\d+$/.test(text) ? `${text}s` : text);
  command.argument('<duration>', 'how long it stays without a renewal: 1s to 365d', parse);
  addOutputOptions(addRequestIdOption(command));
  return command.action(async (ttlMs: number, options: LeaseOptions) => {
    const { id } = await withClient(context, options, (client, call) =>
      client.grantLease(ttlMs, { ...call, requestId: options.requestId }),
    );
    // The id is data, which --quiet does not hide.
    await printResult(
      context,
      { ...options, quiet: false },
      { text: `${id}`, record: termOf(id, ttlMs) },
    );
    if (context.stdout.isTTY) {
      await printNote(
        context,
        options,
        `lease ${id} ends in ${formatTtl(ttlMs)} unless it is kept alive`,
      );
    }
  });
}

function addList(lease: Command, context: CommandContext): Command {
  const command = addSubcommand(lease, 'list', {
    sentence: 'List your leases, or all if you may observe the cluster.',
    examples: ['mokv lease list', 'mokv lease list -o name'],
    exitCodes: [0, 2, 5, 6],
  });
  addOutputOptions(command.alias('ls'), listFormats);
  return command.action(async (options: LeaseOptions) => {
    const items = await withClient(context, options, (client, call) => client.leases(call));
    await printListing(context, options, {
      items,
      columns: ['ID', 'OWNER', 'GRANTED', 'LEFT', 'KEYS'],
      cells: ({ id, owner, ttlMs, remainingMs = 0, keysCount }) => [
        `${id}`,
        owner,
        formatTtl(ttlMs),
        formatTtl(remainingMs),
        `${keysCount}`,
      ],
      name: ({ id }) => `${id}`,
      record: recordOf,
      document: (leases) => ({ leases }),
    });
    if (items.length >= limits.listedMax) {
      await printNote(context, options, `these are the first ${items.length}; there may be more`);
    }
  });
}

function addShow(lease: Command, context: CommandContext): Command {
  const command = addSubcommand(lease, 'show', {
    sentence: 'Print how long a lease stays, and its keys.',
    examples: ['mokv lease show 12', 'mokv lease show 12 -j | jq -r .keys[]'],
    exitCodes: [0, 2, 3, 5, 6],
  });
  addOutputOptions(command.alias('timetolive').addArgument(leaseArgument()));
  return command.action(async (leaseId: number, options: LeaseOptions) => {
    const leases = await withClient(context, options, (client, call) =>
      client.leases({ ...call, leaseId }),
    );
    for (const one of leases) {
      const record = { ...recordOf(one), keys: one.keys };
      await printResult(context, { ...options, quiet: false }, { text: leaseText(one), record });
    }
  });
}

function addKeepAlive(lease: Command, context: CommandContext): Command {
  const command = addSubcommand(lease, 'keep-alive', {
    sentence: 'Renew a lease until Ctrl-C; it then ends when its time is over.',
    examples: ['mokv lease keep-alive 12', 'mokv lease keep-alive 12 --once'],
    exitCodes: [0, 2, 3, 5, 6],
  });
  command.addArgument(leaseArgument()).option('--once', 'renew it once, and end');
  return addOutputOptions(command).action((id: number, options: LeaseOptions) =>
    withClient(context, options, async (client, call) => {
      const ttlMs = await client.keepLease(id, call);
      const text = `OK lease ${id} ${options.once ? `ends in ${formatTtl(ttlMs)}` : 'is kept alive'}`;
      await printResult(context, options, { text, record: termOf(id, ttlMs) });
      if (options.once) return;
      await client.keepLeaseAlive(id, context.signal);
      throw new MokvError('CANCELLED', 'interrupted');
    }),
  );
}

function addRevoke(lease: Command, context: CommandContext): Command {
  const command = addSubcommand(lease, 'revoke', {
    sentence: 'End a lease now, and delete its keys.',
    examples: ['mokv lease revoke 12'],
    exitCodes: [0, 2, 3, 5, 6, 7],
  });
  addOutputOptions(addRequestIdOption(command.addArgument(leaseArgument())));
  return command.action(async (id: number, options: LeaseOptions) => {
    const { deleted, revision } = await withClient(context, options, (client, call) =>
      client.revokeLease(id, { ...call, requestId: options.requestId }),
    );
    await printResult(context, options, {
      text: `OK lease ${id} revoked, ${count(deleted, 'key')} deleted, rev ${revision}`,
      record: { lease_id: `${id}`, deleted, rev: revision },
    });
  });
}

function leaseArgument(): Argument {
  return new Argument('<lease>', 'the id of the lease').argParser((text) => {
    if (/^[1-9]\d{0,14}$/.test(text)) return Number(text);
    throw new InvalidArgumentError("It must be an id that 'mokv lease list' shows.");
  });
}

function termOf(id: number, ttlMs: number): object {
  return { lease_id: `${id}`, granted_ttl_ms: ttlMs };
}

function recordOf({ id, owner, ttlMs, remainingMs, expiresAtMs, keysCount }: LeaseInfo): object {
  const times = { ttl_ms: remainingMs, expires_at_ms: expiresAtMs };
  return { ...termOf(id, ttlMs), owner, ...times, keys_count: keysCount };
}

function leaseText({ id, owner, ttlMs, remainingMs = 0, keysCount, keys }: LeaseInfo): string {
  return [
    `lease:    ${id}`,
    `owner:    ${escapeLine(owner)}`,
    `granted:  ${formatTtl(ttlMs)}`,
    `expires:  in ${formatTtl(remainingMs)}`,
    `keys:     ${keysCount}${keys.length < keysCount ? `, ${keys.length} of them shown` : ''}`,
    ...keys.map((key) => `  ${escapeLine(key)}`),
  ].join('\n');
}

import { InvalidArgumentError } from 'commander';
import type { LeaseInfo } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { count, formatTtl } from '../../shared/text/quantity.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import { argument, flag, parseTtl } from '../framework/arguments/flags.ts';
import { requestIdFlag } from '../framework/arguments/write-options.ts';
import { defineCommand, type GroupDeclaration, type Run } from '../framework/command-context.ts';
import {
  listFormats,
  printData,
  printListing,
  printNote,
  printResult,
} from '../framework/output/output.ts';
import type { SchemaParts } from '../framework/output/schema-parts.ts';

const limits = {
  /** Maximum number of leases that a server returns. */
  listedMax: 10_000,
} as const;

const leaseArgument = argument('<lease>', 'lease ID', (text) => {
  if (/^[1-9]\d{0,14}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("Expected a lease ID from 'mokv lease list'.");
});

const keepAliveFlags = [flag('--once', 'renew the lease once and exit')];

export const command: GroupDeclaration = {
  sentence: 'Manage leases.',
  examples: [
    'mokv lease grant 30s',
    'mokv set nodes/web-1 up --lease 12',
    'mokv lease keep-alive 12',
    'mokv lease revoke 12',
  ],
  subcommands: {
    grant: defineCommand({
      sentence: 'Create a lease and print its ID.',
      examples: ['mokv lease grant 30s', 'mokv set nodes/web-1 up --lease $(mokv lease grant 1m)'],
      exitCodes: [0, 2, 5, 6, 7],
      arguments: [argument('<duration>', 'lease TTL, from 1s to 365d', parseLeaseTtl)],
      flags: [requestIdFlag],
      schema: grantSchema,
      action: grant,
    }),
    list: defineCommand({
      sentence: 'List your leases, or all leases if you have the observe permission.',
      examples: ['mokv lease list', 'mokv lease list -o name'],
      exitCodes: [0, 2, 5, 6],
      alias: 'ls',
      formats: listFormats,
      schema: (parts) => parts.listSchemas('leases', leaseSchema(parts)),
      action: list,
    }),
    show: defineCommand({
      sentence: "Show a lease's remaining TTL and attached keys.",
      examples: ['mokv lease show 12', 'mokv lease show 12 -j | jq -r .keys[]'],
      exitCodes: [0, 2, 3, 5, 6],
      alias: 'timetolive',
      arguments: [leaseArgument],
      schema: (parts) =>
        leaseSchema(parts).extend({
          keys: parts.z
            .array(parts.keySchema)
            .describe('attached keys that you can read, up to 10,000'),
        }),
      action: show,
    }),
    'keep-alive': defineCommand({
      sentence: 'Keep a lease alive until Ctrl-C, then let it expire.',
      examples: ['mokv lease keep-alive 12', 'mokv lease keep-alive 12 --once'],
      exitCodes: [0, 2, 3, 5, 6],
      arguments: [leaseArgument],
      flags: keepAliveFlags,
      schema: grantSchema,
      action: keepAlive,
    }),
    revoke: defineCommand({
      sentence: 'Revoke a lease and delete its keys.',
      examples: ['mokv lease revoke 12'],
      exitCodes: [0, 2, 3, 5, 6, 7],
      arguments: [leaseArgument],
      flags: [requestIdFlag],
      schema: ({ z, revisionSchema }) =>
        z.object({
          lease_id: z.string(),
          deleted: z.number().describe('number of keys deleted'),
          rev: revisionSchema,
        }),
      action: revoke,
    }),
  },
};

/** Accepts a bare number as seconds, as etcdctl does. */
function parseLeaseTtl(text: string): number {
  return parseTtl(/^\d+$/.test(text) ? `${text}s` : text);
}

function grantSchema({ z }: SchemaParts) {
  return z.object({
    lease_id: z.string(),
    granted_ttl_ms: z.number().describe('TTL after each renewal'),
  });
}

function leaseSchema(parts: SchemaParts) {
  const { z, unixMs } = parts;
  return grantSchema(parts).extend({
    owner: z.string(),
    ttl_ms: z.number().describe('remaining TTL'),
    expires_at_ms: unixMs,
    keys_count: z.number(),
  });
}

async function grant(run: Run<typeof requestIdFlag>, ttlMs: number): Promise<void> {
  const { id } = await withClient(run, (client, call) =>
    client.grantLease(ttlMs, { ...call, requestId: run.options.requestId }),
  );
  await printData(run, { text: `${id}`, record: toGrantRecord(id, ttlMs) });
  if (run.stdout.isTTY) {
    await printNote(run, `lease ${id} expires in ${formatTtl(ttlMs)} unless it is kept alive`);
  }
}

async function list(run: Run): Promise<void> {
  const items = await withClient(run, (client, call) => client.leases(call));
  await printListing(run, {
    items,
    columns: ['ID', 'OWNER', 'GRANTED', 'LEFT', 'KEYS'],
    cells: ({ id, owner, ttlMs, remainingMs = 0, keysCount }) => [
      `${id}`,
      owner,
      formatTtl(ttlMs),
      formatTtl(remainingMs),
      `${keysCount}`,
    ],
    record: toRecord,
    document: (leases) => ({ leases }),
  });
  if (items.length >= limits.listedMax) {
    await printNote(run, `showing the first ${items.length} leases; there may be more`);
  }
}

async function show(run: Run, leaseId: number): Promise<void> {
  const leases = await withClient(run, (client, call) => client.leases({ ...call, leaseId }));
  for (const one of leases) {
    await printData(run, { text: formatLease(one), record: { ...toRecord(one), keys: one.keys } });
  }
}

function keepAlive(run: Run<typeof keepAliveFlags>, id: number): Promise<void> {
  const { once } = run.options;
  return withClient(run, async (client, call) => {
    const ttlMs = await client.keepLease(id, call);
    const text = `OK lease ${id} ${once ? `ends in ${formatTtl(ttlMs)}` : 'is kept alive'}`;
    await printResult(run, { text, record: toGrantRecord(id, ttlMs) });
    if (once) return;
    await client.keepLeaseAlive(id, run.signal);
    throw new MokvError('CANCELLED', 'interrupted');
  });
}

async function revoke(run: Run<typeof requestIdFlag>, id: number): Promise<void> {
  const { deleted, revision } = await withClient(run, (client, call) =>
    client.revokeLease(id, { ...call, requestId: run.options.requestId }),
  );
  await printResult(run, {
    text: `OK lease ${id} revoked, ${count(deleted, 'key')} deleted, rev ${revision}`,
    record: { lease_id: `${id}`, deleted, rev: revision },
  });
}

function toGrantRecord(id: number, ttlMs: number): object {
  return { lease_id: `${id}`, granted_ttl_ms: ttlMs };
}

function toRecord({ id, owner, ttlMs, remainingMs, expiresAtMs, keysCount }: LeaseInfo): object {
  const times = { ttl_ms: remainingMs, expires_at_ms: expiresAtMs };
  return { ...toGrantRecord(id, ttlMs), owner, ...times, keys_count: keysCount };
}

function formatLease({ id, owner, ttlMs, remainingMs = 0, keysCount, keys }: LeaseInfo): string {
  return [
    `lease:    ${id}`,
    `owner:    ${escapeLine(owner)}`,
    `granted:  ${formatTtl(ttlMs)}`,
    `expires:  in ${formatTtl(remainingMs)}`,
    `keys:     ${keysCount}${keys.length < keysCount ? `, ${keys.length} of them shown` : ''}`,
    ...keys.map((key) => `  ${escapeLine(key)}`),
  ].join('\n');
}

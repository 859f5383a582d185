import type { RetentionRule } from '../../client/keys/retention-client.ts';
import { MokvError } from '../../shared/errors.ts';
import { limits } from '../../shared/keys/size-limits.ts';
import { count, formatBytes, formatTtl } from '../../shared/text/quantity.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { type ConfirmOptions, confirm, confirmFlags, requireAnswer } from '../arguments/confirm.ts';
import { withClient } from '../arguments/connection-options.ts';
import { argument, flag, numberUpTo, parseTtl } from '../arguments/flags.ts';
import { checkKey, onlyKey, underPrefix } from '../arguments/key-argument.ts';
import { defineCommand, type GroupDeclaration, type Run } from '../command-context.ts';
import {
  listFormats,
  printListing,
  printNote,
  printResult,
  printWarning,
} from '../output/output.ts';
import type { SchemaParts } from '../output/schema-parts.ts';

const prefixArgument = argument('<prefix>', "the keys that start with this; '' for all");

const setFlags = [
  flag(
    '--versions <n>',
    'how many values, with the present one',
    numberUpTo(limits.versionsMax),
  ).makeOptionMandatory(),
  flag('--deleted-for <duration>', 'how long a deleted key keeps them; at first 30d', parseTtl),
];

const purgeFlags = [flag('--prefix <prefix>', 'all keys that start with this'), ...confirmFlags];

export const command: GroupDeclaration = {
  sentence: 'Let the keys of a prefix keep their last versions, whatever else is written.',
  examples: [
    'mokv retention set config/ --versions 50',
    'mokv retention list',
    'mokv retention purge config/db/password',
  ],
  subcommands: {
    set: defineCommand({
      sentence: 'Add or change the rule of a prefix.',
      examples: [
        'mokv retention set config/ --versions 50',
        'mokv retention set flags/ --versions 5 --deleted-for 7d',
      ],
      exitCodes: [0, 2, 5, 6, 7],
      notes: `A key follows the rule with the longest prefix, from its next change on. Kept
versions count in the size of the store. Keys with a lease keep none.`,
      arguments: [prefixArgument],
      flags: setFlags,
      schema: ({ z }) => z.object({ prefix: z.string(), versions: z.number() }),
      action: set,
    }),
    list: defineCommand({
      sentence: 'List the rules, with the size of what they keep.',
      examples: ['mokv retention list', 'mokv retention list -j'],
      exitCodes: [0, 2, 5, 6],
      alias: 'ls',
      formats: listFormats,
      schema: (parts) => parts.listSchemas('rules', ruleSchema(parts)),
      action: list,
    }),
    remove: defineCommand({
      sentence: 'Remove a rule, and the versions that no other rule keeps.',
      examples: ['mokv retention remove config/'],
      exitCodes: [0, 1, 2, 3, 5, 6, 7],
      alias: 'rm',
      arguments: [prefixArgument],
      flags: confirmFlags,
      schema: ({ z }) => z.object({ prefix: z.string(), freed_bytes: z.number() }),
      action: remove,
    }),
    purge: defineCommand({
      sentence: 'Forget all earlier values of a key, such as a secret written by mistake.',
      examples: [
        'mokv retention purge config/db/password',
        'mokv retention purge --prefix config/ -y',
      ],
      exitCodes: [0, 1, 2, 5, 6, 7],
      notes: `The present value stays, so replace or delete it first. If the recent history has
an earlier value, it is cut there for all keys. Their kept versions stay.`,
      arguments: [argument('[key]', 'key whose past to forget')],
      flags: purgeFlags,
      schema: ({ z }) =>
        z.object({
          freed_bytes: z.number(),
          compacted_rev: z.number().optional().describe('the history up to here is forgotten'),
        }),
      action: purge,
    }),
  },
};

function ruleSchema({ z, unixMs }: SchemaParts) {
  return z.object({
    prefix: z.string(),
    versions: z.number(),
    deleted_for_ms: z.number(),
    since_rev: z.number().describe('from here on the prefix can be read and reverted as a whole'),
    since_ms: unixMs,
    bytes: z.number().describe('what its kept versions add to the store'),
  });
}

async function set(run: Run<typeof setFlags>, prefix: string): Promise<void> {
  const { versions, deletedFor: deletedMs } = run.options;
  // A rule for "config/*" would keep nothing, and nobody would notice before it is needed.
  if (prefix.endsWith('*')) {
    throw new MokvError(
      'USAGE',
      `${quoted(prefix)} looks like a pattern, and a rule has a prefix`,
      {
        hint: 'leave out the *',
      },
    );
  }
  await withClient(run, (client, call) =>
    client.retention.set(prefix, { versions, deletedMs }, call),
  );
  await printResult(run, {
    text: `OK ${keysText(prefix)} keep ${count(versions, 'version')} from now on`,
    record: { prefix, versions },
  });
  await warnOfWildcard(run, prefix);
}

async function warnOfWildcard(run: Run, text: string): Promise<void> {
  if (text.includes('*'))
    await printWarning(run, `the * in ${quoted(text)} is a literal character, not a wildcard`);
}

async function list(run: Run): Promise<void> {
  await printListing(run, {
    items: await rulesOf(run),
    columns: ['PREFIX', 'VERSIONS', 'DELETED-FOR', 'SINCE-REV', 'SIZE'],
    cells: ({ prefix, versions, deletedMs, sinceRevision, bytes }) => [
      prefix || '""',
      `${versions}`,
      formatTtl(deletedMs),
      `${sinceRevision}`,
      formatBytes(bytes),
    ],
    name: ({ prefix }) => prefix,
    record: ({ prefix, versions, deletedMs, sinceRevision, sinceMs, bytes }) => ({
      prefix,
      versions,
      deleted_for_ms: deletedMs,
      since_rev: sinceRevision,
      since_ms: sinceMs,
      bytes,
    }),
    document: (rules) => ({ rules }),
  });
}

async function remove(run: Run<ConfirmOptions>, prefix: string): Promise<void> {
  requireAnswer(run, 'removing a rule');
  const rule = (await rulesOf(run)).find((one) => one.prefix === prefix);
  if (rule === undefined) {
    throw new MokvError('NOT_FOUND', `there is no rule for ${quoted(prefix)}`, {
      hint: "'mokv retention list' shows the rules",
    });
  }
  await confirm(
    run,
    `Remove the rule for ${quoted(prefix)}, and up to ${formatBytes(rule.bytes)} of kept versions?`,
  );
  const { freedBytes } = await withClient(run, (client, call) =>
    client.retention.remove(prefix, call),
  );
  await printResult(run, {
    text: `OK rule removed, ${formatBytes(freedBytes)} freed`,
    record: { prefix, freed_bytes: freedBytes },
  });
}

async function purge(run: Run<typeof purgeFlags>, key: string | undefined): Promise<void> {
  const { prefix } = run.options;
  if ((key === undefined) === (prefix === undefined)) {
    throw new MokvError('USAGE', 'give either a key or --prefix');
  }
  const [range, subject] =
    key === undefined
      ? [underPrefix(prefix ?? ''), keysText(prefix ?? '')]
      : [onlyKey(checkKey(key)), quoted(key)];
  requireAnswer(run, 'purging');
  await confirm(
    run,
    `Forget every earlier value of ${subject}, and the history of all keys up to the last of them?`,
  );
  const { freedBytes, compactedRevision } = await withClient(run, (client, call) =>
    client.retention.purge(range, call),
  );
  const cut = compactedRevision > 0 ? `, history forgotten up to rev ${compactedRevision}` : '';
  await printResult(run, {
    text:
      freedBytes > 0 || cut
        ? `OK ${formatBytes(freedBytes)} freed${cut}`
        : `OK there was no earlier value of ${subject}`,
    record: { freed_bytes: freedBytes, compacted_rev: compactedRevision || undefined },
  });
  await warnOfWildcard(run, key ?? prefix ?? '');
  if (key?.endsWith('/'))
    await printWarning(
      run,
      `the keys under ${subject} were not purged`,
      'use --prefix to purge them',
    );
  await printNote(
    run,
    'present values stay; copies of earlier ones remain in the log and snapshot files of the nodes, in answers remembered for request ids, in backups, and with whoever read them',
    'if it was a secret, change it',
  );
}

function rulesOf(run: Run): Promise<readonly RetentionRule[]> {
  return withClient(run, (client, call) => client.retention.list(call));
}

function keysText(prefix: string): string {
  return prefix === '' ? 'all keys' : `the keys under ${quoted(prefix)}`;
}

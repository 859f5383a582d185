import { singleKeyRange, underPrefix } from '../../client/keys/key-range.ts';
import { hasKey } from '../../client/keys/read-keys.ts';
import type { RetentionRule } from '../../client/keys/retention-client.ts';
import type { KeyRange } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { checkKey } from '../../shared/keys/check-key.ts';
import { limits } from '../../shared/keys/size-limits.ts';
import { count, formatBytes, formatTtl } from '../../shared/text/quantity.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { asFolder } from '../../terminal/key-path.ts';
import {
  type ConfirmOptions,
  confirm,
  confirmFlags,
  requireConfirmable,
} from '../framework/arguments/confirm.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import { argument, flag, numberUpTo, parseTtl } from '../framework/arguments/flags.ts';
import { requireAllFlag } from '../framework/arguments/key-selection.ts';
import { defineCommand, type GroupDeclaration, type Run } from '../framework/command-context.ts';
import { listFormats, printListing, printNote, printResult } from '../framework/output/output.ts';
import type { SchemaParts } from '../framework/output/schema-parts.ts';
import { checkSafety, isLiteral } from '../framework/safety.ts';

const prefixArgument = argument('<prefix>', "key prefix; '' for all keys");

const setFlags = [
  flag(
    '--versions <n>',
    'number of versions to retain, including the current one',
    numberUpTo(limits.versionsMax),
  ).makeOptionMandatory(),
  flag(
    '--deleted-for <duration>',
    "how long to retain a deleted key's versions (30d for a new rule)",
    parseTtl,
  ),
];

const purgeFlags = [
  flag('--prefix <prefix>', 'purge all keys with this prefix'),
  flag('--all', 'purge all keys in the cluster'),
  ...confirmFlags,
];

export const command: GroupDeclaration = {
  sentence: 'Manage per-prefix rules for retaining previous versions of keys.',
  examples: [
    'mokv retention set config/ --versions 50',
    'mokv retention list',
    'mokv retention purge config/db/password',
  ],
  subcommands: {
    set: defineCommand({
      sentence: 'Create or update the retention rule for a prefix.',
      examples: [
        'mokv retention set config/ --versions 50',
        'mokv retention set flags/ --versions 5 --deleted-for 7d',
      ],
      exitCodes: [0, 2, 5, 6, 7],
      notes: `The rule with the longest matching prefix applies, starting with a key's next
change. Retained versions count toward the store size. Keys attached to a lease
retain no versions.`,
      arguments: [prefixArgument],
      flags: setFlags,
      schema: ({ z }) => z.object({ prefix: z.string(), versions: z.number() }),
      action: set,
    }),
    list: defineCommand({
      sentence: 'List the retention rules and the space they use.',
      examples: ['mokv retention list', 'mokv retention list -j'],
      exitCodes: [0, 2, 5, 6],
      alias: 'ls',
      formats: listFormats,
      schema: (parts) => parts.listSchemas('rules', ruleSchema(parts)),
      action: list,
    }),
    remove: defineCommand({
      sentence: 'Remove a rule and any versions that no other rule retains.',
      examples: ['mokv retention remove config/'],
      exitCodes: [0, 1, 2, 3, 5, 6, 7],
      alias: 'rm',
      arguments: [prefixArgument],
      flags: confirmFlags,
      schema: ({ z }) => z.object({ prefix: z.string(), freed_bytes: z.number() }),
      action: remove,
    }),
    purge: defineCommand({
      sentence: 'Erase all previous values of a key, such as a secret written by mistake.',
      examples: [
        'mokv retention purge config/db/password',
        'mokv retention purge --prefix config/ -y',
      ],
      exitCodes: [0, 1, 2, 5, 6, 7],
      notes: `The current value is kept, so overwrite or delete it first. If the recent
history contains a previous value, history is compacted up to that revision for
all keys. Retained versions of other keys are not affected.`,
      arguments: [argument('[key]', 'key to purge')],
      flags: purgeFlags,
      schema: ({ z }) =>
        z.object({
          freed_bytes: z.number(),
          compacted_rev: z
            .number()
            .optional()
            .describe('revision up to which history was compacted'),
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
    since_rev: z
      .number()
      .describe('oldest revision at which the whole prefix can be read or reverted'),
    since_ms: unixMs,
    bytes: z.number().describe("space used by the rule's retained versions"),
  });
}

async function set(run: Run<typeof setFlags>, prefix: string): Promise<void> {
  const { versions, deletedFor: deletedMs } = run.options;
  await checkName(run, prefix, underPrefix(prefix));
  await withClient(run, (client, call) =>
    client.retention.set(prefix, { versions, deletedMs }, call),
  );
  await printResult(run, {
    text: `OK ${keysText(prefix)} keep ${count(versions, 'version')} from now on`,
    record: { prefix, versions },
  });
}

/** Refuses a pattern, or a folder in place of a key, unless a key has that literal name. */
async function checkName(run: Run, name: string, range: KeyRange): Promise<void> {
  const isKey = range.start !== undefined;
  if (isLiteral(run) || !(isKey || name.includes('*'))) return;
  const exists = async (keys: KeyRange): Promise<boolean> =>
    (await orFailure(withClient(run, (client, call) => hasKey(client, keys, call)))) === true;
  if (await exists(range)) return;
  const intent = 'if you mean it, put -- after the flags';
  if (name.includes('*')) {
    const message = `the * in ${quoted(name)} is a literal character, not a wildcard`;
    const hint = `use the prefix before the *; ${intent}`;
    await checkSafety(run, { check: 'literal-wildcard', message, hint });
  } else if (name.endsWith('/') || (await exists({ prefix: `${name}/` }))) {
    // The keys of a folder may be deleted, but still have versions.
    const message = `this would not purge ${keysText(asFolder(name))}`;
    const hint = `use --prefix to purge them; ${intent}`;
    await checkSafety(run, { check: 'folder-as-key', message, hint });
  }
}

async function list(run: Run): Promise<void> {
  await printListing(run, {
    items: await fetchRules(run),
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
  requireConfirmable(run, 'removing a rule');
  const rule = (await fetchRules(run)).find((one) => one.prefix === prefix);
  if (rule === undefined) {
    throw new MokvError('NOT_FOUND', `no retention rule found for ${quoted(prefix)}`, {
      hint: "run 'mokv retention list' to see the rules",
    });
  }
  await confirm(
    run,
    `Remove the rule for ${quoted(prefix)} and up to ${formatBytes(rule.bytes)} of retained versions?`,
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
  const { all, prefix = all ? '' : undefined } = run.options;
  if ((key === undefined) === (prefix === undefined) || (all && prefix)) {
    throw new MokvError('USAGE', 'specify one of a key, --prefix and --all');
  }
  const name = key ?? prefix ?? '';
  const range = key === undefined ? underPrefix(name) : singleKeyRange(checkKey(key));
  const subject = key === undefined ? keysText(name) : quoted(name);
  if (key === undefined) requireAllFlag(run.options, { range, matching: {} });
  requireConfirmable(run, 'purging');
  await checkName(run, name, range);
  await confirm(
    run,
    `Erase all previous values of ${subject}, and compact the history of all keys up to the last erased value?`,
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
  await printNote(
    run,
    'current values are kept; copies of previous values remain on members until they catch up, ' +
      'in data that was set aside, in backups, and with any client that read them',
    'if the value was a secret, rotate it',
  );
}

function fetchRules(run: Run): Promise<readonly RetentionRule[]> {
  return withClient(run, (client, call) => client.retention.list(call));
}

function keysText(prefix: string): string {
  return prefix === '' ? 'all keys' : `the keys under ${quoted(prefix)}`;
}

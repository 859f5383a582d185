import { InvalidArgumentError } from 'commander';
import {
  type ListedGuard,
  percentUsed,
  type SetGuardResult,
} from '../../client/keys/guard-client.ts';
import { singleKeyRange } from '../../client/keys/key-range.ts';
import { hasKey } from '../../client/keys/read-keys.ts';
import { MokvError } from '../../shared/errors.ts';
import { orFailure, wrapError } from '../../shared/failures.ts';
import {
  checkGuardName,
  hasRules,
  isBuiltIn,
  isPrefixName,
  schemaFormats,
} from '../../shared/guards/guard.ts';
import { hasPatternCharacters } from '../../shared/keys/key-pattern.ts';
import { advice, sh } from '../../shared/text/hint.ts';
import { count, formatBytes, sizeToBytes } from '../../shared/text/quantity.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { folderRisk, isFolder } from '../advice/folder-hint.ts';
import { confirm, confirmFlags, requireConfirmable } from '../framework/arguments/confirm.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import { argument, flag } from '../framework/arguments/flags.ts';
import { readDocument } from '../framework/arguments/read-input.ts';
import { defineCommand, type GroupDeclaration, type Run } from '../framework/command-context.ts';
import { relativeKeyPath } from '../framework/output/key-to-paste.ts';
import {
  listFormats,
  printListing,
  printResult,
  printWarning,
} from '../framework/output/output.ts';
import type { SchemaParts } from '../framework/output/schema-parts.ts';
import { checkSafety, isLiteral } from '../framework/safety.ts';

const guardArgument = argument('<guard>', 'prefix that ends in /, pattern as in --match, or key');

const setFlags = [
  flag('--quota <size>', 'limit the keys and values under a prefix, e.g. 10MiB', parseQuota),
  flag('--schema <file>', 'JSON Schema for the values, in JSON or YAML; - for stdin'),
  flag('--format <format>', 'with --schema, the syntax that values must have').choices(
    schemaFormats,
  ),
  flag('--secret', 'mask the values in listings, diffs and the dashboard'),
  flag('--force', 'set it even if existing keys fail the schema or exceed the quota'),
  flag('--dry-run', 'only check the guard and the existing keys'),
];

const removeFlags = [
  flag('--quota', 'remove only the quota'),
  flag('--schema', 'remove only the schema'),
  flag('--secret', 'only stop masking the values'),
  ...confirmFlags,
];

export const command: GroupDeclaration = {
  sentence: 'Manage the quotas, schemas and secrets of keys.',
  examples: ['mokv guard set pay/ --quota 10MiB', 'mokv guard list', 'mokv guard remove pay/'],
  subcommands: {
    set: defineCommand({
      sentence: 'Create a guard, or change the given rules of one.',
      examples: [
        'mokv guard set pay/ --quota 10MiB',
        "mokv guard set 'shop/*/limits' --schema limits.schema.json",
        "mokv guard set 'shop/*/dsn' --secret",
      ],
      exitCodes: [0, 2, 4, 5, 6, 7],
      notes: `Every guard that matches a key applies. Without --format, a value that is not
JSON is a string, and so is every value if the schema's type is string. A new
schema also replaces the format.`,
      arguments: [guardArgument],
      flags: setFlags,
      schema: (parts) =>
        guardSchema(parts).extend({
          invalid_keys: parts.z.number().describe('number of existing keys that fail the schema'),
          failures: parts.z
            .array(parts.z.object({ key: parts.keySchema, problem: parts.z.string() }))
            .describe('the first 100 of them'),
          dry_run: parts.z.literal(true).optional().describe('nothing was changed'),
        }),
      action: set,
    }),
    list: defineCommand({
      sentence: 'List the guards of the keys that you may use, with the usage of each quota.',
      examples: ['mokv guard list', 'mokv guard list -j'],
      exitCodes: [0, 2, 5, 6],
      alias: 'ls',
      formats: listFormats,
      schema: (parts) => parts.listSchemas('guards', guardSchema(parts)),
      action: list,
    }),
    remove: defineCommand({
      sentence: 'Remove a guard, or some of its rules.',
      examples: ['mokv guard remove pay/ --quota', "mokv guard remove '*token*'"],
      exitCodes: [0, 1, 2, 3, 5, 6, 7],
      alias: 'rm',
      arguments: [guardArgument],
      flags: removeFlags,
      schema: guardSchema,
      action: remove,
    }),
  },
};

function parseQuota(text: string): number {
  const bytes = sizeToBytes(text);
  if (Number.isSafeInteger(bytes) && bytes > 0) return bytes;
  throw new InvalidArgumentError('Expected a positive size such as 512KiB or 10MiB.');
}

function guardSchema({ z }: SchemaParts) {
  return z.object({
    name: z.string(),
    quota_bytes: z.number().optional(),
    used_bytes: z.number().optional().describe('current keys and values, which the quota limits'),
    retained_bytes: z.number().optional().describe('retained versions, which it does not limit'),
    schema: z
      .union([z.object({}).loose(), z.boolean()])
      .optional()
      .describe('the JSON Schema'),
    format: z.enum(schemaFormats).optional(),
    secret: z.boolean(),
    built_in: z.boolean(),
  });
}

function toRecord(guard: ListedGuard): object {
  const { name, quotaBytes, usedBytes, retainedBytes, schema, format, secret, builtIn } = guard;
  return {
    name,
    ...(quotaBytes > 0 && {
      quota_bytes: quotaBytes,
      used_bytes: usedBytes,
      retained_bytes: retainedBytes,
    }),
    ...(schema && { schema: JSON.parse(schema), format: format || undefined }),
    secret,
    built_in: builtIn,
  };
}

function describeRules({ quotaBytes, usedBytes, schema, format, secret }: ListedGuard): string {
  const rules = [
    quotaBytes > 0 && `quota ${formatBytes(quotaBytes)} (${formatBytes(usedBytes)} used)`,
    schema && `schema${format && ` (${format})`}`,
    secret && 'secret',
  ];
  return rules.filter(Boolean).join(', ');
}

async function set(run: Run<typeof setFlags>, name: string): Promise<void> {
  const { quota: quotaBytes, schema: file, secret, force, dryRun } = run.options;
  const format = schemaFormats.find((one) => one === run.options.format);
  if (format !== undefined && file === undefined) {
    const hint = 'to require only valid syntax, use the schema {}';
    throw new MokvError('USAGE', '--format requires --schema', { hint });
  }
  if ((quotaBytes ?? file ?? secret) === undefined)
    throw new MokvError('USAGE', 'specify at least one of --quota, --schema and --secret');
  checkGuardName({ name, quotaBytes: quotaBytes ?? 0 });
  const schema = file === undefined ? undefined : await readSchema(run, file);
  await checkNotFolder(run, name);
  const request = (options: { dryRun?: boolean | undefined }): Promise<SetGuardResult> =>
    withClient(run, (client, call) =>
      client.guards.set(
        name,
        { quotaBytes, schema, format, secret },
        { ...call, force, ...options },
      ),
    );
  const result = await request({ dryRun }).catch(async (error: unknown) => {
    if (!(error instanceof MokvError && error.metadata.reason === 'existing-keys' && file))
      throw error;
    const found = await request({ dryRun: true });
    await printFailures(run, found);
    // The node's message repeats the first failure.
    const message = `the schema rejects ${count(found.invalidKeys, 'existing key')}`;
    throw found.invalidKeys > 0 && !run.options.quiet ? wrapError(error, { message }) : error;
  });
  await printFailures(run, result);
  const { guard, invalidKeys, failures } = result;
  const isOverQuota = quotaBytes !== undefined && guard.usedBytes > quotaBytes;
  if (invalidKeys > 0 || isOverQuota) {
    const message = isOverQuota
      ? `${quoted(name)} already holds ${formatBytes(guard.usedBytes)}, more than the quota`
      : `the schema rejects ${count(invalidKeys, 'existing key')}`;
    if (dryRun && !force)
      throw new MokvError('CONDITION_FAILED', message, {
        hint: 'with --force, the existing keys stay and the guard applies to new writes',
        metadata: { reason: 'existing-keys' },
      });
    await printWarning(run, message, 'the existing keys stay, and the guard applies to new writes');
  }
  await printResult(run, {
    text: `${dryRun ? 'would set' : 'OK'} ${quoted(name)}: ${describeRules(guard)}`,
    record: { ...toRecord(guard), invalid_keys: invalidKeys, failures, dry_run: dryRun },
  });
}

async function readSchema(run: Run, file: string): Promise<object | boolean> {
  if (file.startsWith('{')) {
    const hint = 'save the schema in a file, or pipe it to --schema -';
    throw new MokvError('USAGE', '--schema takes the name of a file', { hint });
  }
  const text = await readDocument(run, file);
  const { parseSchemaFile } = await import('../../shared/guards/schema-value.ts');
  const schema = parseSchemaFile(text);
  if (typeof schema === 'boolean' || (typeof schema === 'object' && schema !== null)) return schema;
  throw new MokvError('USAGE', 'the schema must be an object, such as {"type": "integer"}');
}

/** A name without a wildcard or a trailing slash guards one key. */
async function checkNotFolder(run: Run, name: string): Promise<void> {
  if (isLiteral(run) || isPrefixName(name) || hasPatternCharacters(name)) return;
  const isMistake = await withClient(
    run,
    async (client, call) =>
      (await isFolder(client, name, call)) &&
      (await orFailure(hasKey(client, singleKeyRange(name), call))) === false,
  );
  const hint = advice`to guard its keys, use ${sh`${relativeKeyPath(run, `${name}/`)}`}; to guard a key with this name, put -- after the flags`;
  if (isMistake) await checkSafety(run, folderRisk(name, hint));
}

async function printFailures(run: Run, { failures, invalidKeys }: SetGuardResult): Promise<void> {
  for (const { key, problem } of failures) await printWarning(run, `${quoted(key)}: ${problem}`);
  if (invalidKeys > failures.length)
    await printWarning(run, `and ${invalidKeys - failures.length} more`);
}

async function list(run: Run): Promise<void> {
  await printListing(run, {
    items: await withClient(run, (client, call) => client.guards.list(call)),
    columns: ['NAME', 'QUOTA', 'USED', 'USED%', 'RETAINED', 'SCHEMA', 'SECRET', 'BUILT-IN'],
    cells: ({ name, quotaBytes, usedBytes, retainedBytes, schema, format, secret, builtIn }) => {
      const usage = [
        formatBytes(quotaBytes),
        formatBytes(usedBytes),
        percentUsed({ quotaBytes, usedBytes }),
        formatBytes(retainedBytes),
      ];
      const rules = [schema && (format || 'yes'), secret && 'yes', builtIn && 'yes'];
      return [
        name,
        ...[...usage.map((cell) => quotaBytes && cell), ...rules].map((cell) => cell || '-'),
      ];
    },
    record: toRecord,
    document: (guards) => ({ guards }),
  });
}

async function remove(run: Run<typeof removeFlags>, name: string): Promise<void> {
  requireConfirmable(run, 'removing a guard');
  const isWhole = !(run.options.quota || run.options.schema || run.options.secret);
  const { quota = isWhole, schema = isWhole, secret = isWhole } = run.options;
  const guards = await withClient(run, (client, call) => client.guards.list(call));
  const found = guards.find((one) => one.name === name);
  const removed =
    found &&
    describeRules({
      ...found,
      quotaBytes: quota ? found.quotaBytes : 0,
      schema: schema ? found.schema : '',
      secret: secret && found.secret,
    });
  if (!removed) {
    const typed = name.slice(run.folder?.prefix.length);
    const message = found
      ? `the guard ${quoted(name)} has no such rule`
      : `no guard found for ${quoted(name)}`;
    throw new MokvError('NOT_FOUND', message, {
      hint:
        typed !== name && isBuiltIn(typed)
          ? advice`for the built-in guard, use ${sh`${`~/${typed}`}`}`
          : "run 'mokv guard list' to see the guards",
    });
  }
  await confirm(run, `Remove from ${quoted(name)}: ${removed}?`);
  const rules = {
    ...(quota && { quotaBytes: 0 }),
    ...(schema && { schema: null }),
    ...(secret && { secret: false }),
  };
  const { guard } = await withClient(run, (client, call) => client.guards.set(name, rules, call));
  await printResult(run, {
    text: hasRules(guard) ? `OK ${quoted(name)}: ${describeRules(guard)}` : 'OK guard removed',
    record: toRecord(guard),
  });
}

import { readAsOf } from '../../client/keys/read-keys.ts';
import type { Item } from '../../client/kv-api.ts';
import { isMissingMethod } from '../../client/unsupported-server.ts';
import { MokvError } from '../../shared/errors.ts';
import { metaFields, valueFields } from '../../shared/keys/key-json.ts';
import { formatKeyCount } from '../../shared/keys/key-samples.ts';
import { sh } from '../../shared/text/hint.ts';
import { jsonText, quoted } from '../../shared/text/quoted.ts';
import { shellWord } from '../../shared/text/shell-word.ts';
import { noteKeys } from '../../trees/context.ts';
import { formatEnv, formatShell } from '../../trees/formats/env-file.ts';
import { formatYaml } from '../../trees/formats/format-yaml.ts';
import { readKeyNames, readNamedKeys } from '../../trees/formats/read-go-keys.ts';
import { withoutLeased, withRemainingTtl } from '../../trees/read-items.ts';
import { endsMidSegment } from '../../trees/tree-prefix.ts';
import { limitTree } from '../../trees/tree-size.ts';
import { allowPartialFlag, reportPartialRead } from '../advice/restricted-reads.ts';
import { asOfFlags } from '../framework/arguments/as-of-options.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import { flag } from '../framework/arguments/flags.ts';
import {
  createKeyFilter,
  emptySelectionError,
  parsePrefixSelection,
  patternAsPrefixError,
  prefixArgument,
  rejectPattern,
  type Selection,
  selectionFlags,
  watchedRange,
} from '../framework/arguments/key-selection.ts';
import { readLines } from '../framework/arguments/read-input.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { type FolderContext, relativeKeyPath } from '../framework/output/key-to-paste.ts';
import { formatWhole, printNote, printWarning } from '../framework/output/output.ts';
import { createProgress } from '../framework/output/progress.ts';
import type { SchemaParts } from '../framework/output/schema-parts.ts';
import { renderValue } from '../framework/output/value-output.ts';
import { printExportDocument, printExportLines } from './shared/export-output.ts';
import { keysUnavailableError } from './shared/keys/list-entries.ts';
import { SkippedKeys } from './shared/keys/skipped-keys.ts';
import { readBackup } from './shared/read-backup.ts';
import { reporterOf } from './shared/trees/tree-context.ts';

const flags = [
  ...selectionFlags('key prefix (alternative to the argument)'),
  ...asOfFlags,
  flag(
    '--keys-from <file>',
    "read key names from a Go mökv server's data directory, or a file with one key per line",
  ).conflicts(['rev', 'at']),
  flag(
    '--from-backup <file>',
    'read a backup file, or - for stdin, instead of a cluster',
  ).conflicts(['rev', 'at', 'keysFrom']),
  flag(
    '--include-expiring',
    'with --from-backup, include expired keys, and keys with a TTL that may be locks',
  ),
  allowPartialFlag,
  flag('--keep-names', 'with -o env or sh, preserve the case of names and only replace / with _'),
  flag('--unquote-numbers', 'with -o yaml, print untyped decimals such as 3.7 as numbers'),
  flag('--literal-keys', 'print folder keys as entries, and split Kubernetes labels at their /'),
];

export const command = defineCommand({
  sentence: 'Export keys, values and metadata as newline-delimited JSON.',
  examples: [
    'mokv export > all.ndjson',
    'mokv export app/ > app.ndjson',
    'mokv -c old export app/ | mokv -c new import -',
    'mokv export app/ -o yaml > app.yaml',
    'mokv export app/ --at 1h > before.ndjson',
    'mokv export app/ -o env > .env',
    'vars=$(mokv export app/ -o sh) && eval "$vars"',
    'mokv export app/ --from-backup backup.snap',
  ],
  exitCodes: [0, 1, 2, 3, 4, 5, 6, 8],
  notes: `All keys are read at one revision. A failed export ends with a line that apply and import reject.
Leased keys (locks, elections) are exported with their lease_id and skipped by import.
-o yaml and -o env omit metadata and strip the prefix, for use with 'mokv apply --prefix'.
-o env rejects a value that .env parsers read differently. -o sh, for shells, takes any but a NUL.`,
  arguments: [prefixArgument],
  flags,
  formats: ['json', 'ndjson', 'yaml', 'env', 'sh'],
  connection: 'transfer',
  // One JSON document per key.
  schema: exportSchema,
  traits: { isPaged: true },
  action: exportKeys,
});

const streamHint = 'select a narrower prefix, or omit -o to stream the keys as JSON';

/** `isPartial` says that selected keys are missing, so that `apply --prune` must not use the export. */
type Print = (item: Item, isPartial: boolean) => Promise<unknown> | undefined;

async function exportKeys(run: Run<typeof flags>, argument: string | undefined): Promise<void> {
  const { output, prefix: literalPrefix } = run.options;
  if (output === 'yaml' || output === 'env' || output === 'sh') {
    return printExportDocument(run, async () => {
      const { prefix = '' } = parsePrefixSelection(argument, run.options).range;
      if (literalPrefix === undefined && endsMidSegment(prefix))
        throw missingSlashError(run, prefix);
      const items: Item[] = [];
      const hold = limitTree('the export', streamHint);
      await readSelected(run, argument, (item) => void items.push(hold(item)));
      return formatTreeDocument(run, items, prefix);
    });
  }
  await printExportLines(run, async (add) => {
    const skipped = new SkippedKeys(run);
    await readSelected(run, argument, async (item, isPartial) =>
      add(await formatExportLine(item, skipped, isPartial)),
    );
    skipped.end();
  });
}

async function readSelected(
  run: Run<typeof flags>,
  argument: string | undefined,
  print: Print,
): Promise<void> {
  const selection = parsePrefixSelection(argument, run.options);
  const progress = createProgress(run, { label: 'exporting', unit: 'keys' });
  const add: Print = (item, isPartial) => {
    progress.add(1);
    return print(item, isPartial);
  };
  const read = run.options.fromBackup === undefined ? readCluster : readBackupFile;
  if (await read(run, selection, argument, add).finally(progress.end)) return;
  // Warn even with JSON output, because an empty export could be mistaken for a valid backup.
  const { message, hint } = emptySelectionError(run, 'export', selection);
  await printWarning(run, `${message}; the export is empty`, hint);
}

/** Returns whether it has found any key. */
async function readCluster(
  run: Run<typeof flags>,
  selection: Selection,
  argument: string | undefined,
  print: Print,
): Promise<boolean> {
  const { keysFrom } = run.options;
  const past = run.options.rev ?? run.options.at;
  const names =
    keysFrom === undefined ? undefined : await readKeyNames(keysFrom, readLines(run, keysFrom));
  let isPartial = false;
  const onRestricted = (): void => {
    reportPartialRead(run, selection.range, 'the export may be incomplete');
    isPartial = true;
  };
  try {
    return await withClient(run, async (client, call) => {
      // For a historical read, narrow the range to the literal prefix of the --match pattern, because versions kept by
      // retention rules can only be read by prefix.
      const range = past ? watchedRange(selection) : selection.range;
      const read = await readAsOf(client, range, past, call);
      await rejectPattern(run, client, call, { command: 'export', argument });
      const items =
        names === undefined
          ? client.rangeAll(range, { ...read, ...selection.matching, onRestricted })
          : readNamedKeys(client, names, call, createKeyFilter(selection));
      let hasKeys = false;
      for await (const item of items) {
        if (!('key' in item)) continue;
        await print(item, isPartial);
        hasKeys = true;
      }
      return hasKeys;
    });
  } catch (error) {
    throw !names && isMissingMethod(error) ? keysUnavailableError(error) : error;
  }
}

/** Skips expired keys, and all keys with a TTL if any of them may be a lock, which a copy would take or block. */
async function readBackupFile(
  run: Run<typeof flags>,
  selection: Selection,
  argument: string | undefined,
  print: Print,
): Promise<boolean> {
  const { fromBackup = '', includeExpiring } = run.options;
  const backup = await readBackup(run, fromBackup, createKeyFilter(selection));
  const items = backup.items.map(withRemainingTtl);
  if (items.length === 0 && argument?.includes('*'))
    throw patternAsPrefixError(run, 'export', argument);
  const isKept = ({ remainingMs }: Item): boolean =>
    includeExpiring || remainingMs === undefined || (backup.marksLeases && remainingMs > 0);
  const skipped = items.filter((item) => !isKept(item));
  if (skipped.length > 0) {
    const why = backup.marksLeases
      ? 'already expired'
      : 'a backup from 0.6.0 or older does not tell a TTL from the lease of a lock';
    const message = `${formatKeyCount(skipped.map(({ key }) => key))} skipped: ${why}`;
    await printWarning(run, message, 'to export them, add --include-expiring');
  }
  const isPartial = skipped.some(({ remainingMs }) => remainingMs !== 0);
  for (const item of items.filter(isKept)) await print(item, isPartial);
  return items.length > 0;
}

/**
 * Creates the error for a YAML or .env export whose prefix has no trailing `/`. The slash is not added automatically:
 * `apply --prefix` doesn't add it, so applying the export with the same prefix would write different keys.
 */
function missingSlashError(place: FolderContext, prefix: string): MokvError {
  const path = relativeKeyPath(place, prefix);
  return new MokvError('USAGE', `prefix ${quoted(prefix)} does not end with /`, {
    hint: `use ${shellWord(`${path}/`)} for the folder, or ${sh`--prefix=${path}`} for the literal prefix`,
  });
}

async function formatTreeDocument(
  run: Run<typeof flags>,
  all: readonly Item[],
  prefix: string,
): Promise<string | Uint8Array> {
  const reporter = reporterOf(run);
  const items = await withoutLeased(reporter, all);
  const nonUtf8Item = items.find(({ key }) => key.includes('\uFFFD'));
  if (nonUtf8Item !== undefined) {
    throw new MokvError('INVALID_ARGUMENT', `the key ${quoted(nonUtf8Item.key)} is not UTF-8`, {
      hint: 'use --match to exclude the key',
    });
  }
  const { output } = run.options;
  const format = output === 'yaml' ? formatYaml : output === 'sh' ? formatShell : formatEnv;
  const onNote = (note: string, hint: string): void => void printNote(run, note, hint);
  const text = formatWhole(() => format(items, prefix, { ...run.options, onNote }), streamHint);
  const expiring = items.filter(({ expiresAtMs }) => expiresAtMs);
  await noteKeys(reporter, expiring, 'exported without TTL');
  return formatWhole(() => renderValue(Buffer.from(text), run.options, run.stdout), streamHint);
}

export function exportSchema({ z, exportedKeySchema }: SchemaParts) {
  const error = z.string().optional().describe('only in the last line of a failed export');
  const partial = z.literal(true).optional().describe('some selected keys are not in the export');
  return exportedKeySchema.extend({ partial, error });
}

/**
 * Formats one export line. It includes the remaining TTL, because the expiry time may have passed by the time of the
 * import.
 */
export async function formatExportLine(
  item: Item,
  skipped: SkippedKeys,
  isPartial = false,
): Promise<string> {
  const { key, value, remainingMs } = item;
  if (item.rawKey) {
    const hint =
      "only a restore copies such keys: run 'mokv snapshot save FILE', or 'mokv data save FILE' on a stopped node, then 'mokv snapshot restore FILE'";
    await skipped.add(key, 'is not UTF-8', hint);
    return '';
  }
  const ttl = remainingMs === undefined ? {} : { ttl_ms: Math.max(remainingMs, 1) };
  const partial = isPartial || undefined;
  return `${jsonText({ key, ...valueFields(value), ...metaFields(item), ...ttl, partial })}\n`;
}

import type { Item } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { metaFields, valueFields } from '../../../shared/keys/key-json.ts';
import { jsonText, quoted } from '../../../shared/text/quoted.ts';
import { shellWord } from '../../../shared/text/shell-word.ts';
import { withTransferClient } from '../../arguments/connection-options.ts';
import { flag } from '../../arguments/flags.ts';
import { pastFlags, readAsOf } from '../../arguments/past-options.ts';
import { defineCommand, type Run } from '../../command-context.ts';
import { hasCode } from '../../errors.ts';
import { BufferedOutput, printNote, printWarning } from '../../output/output.ts';
import { createProgress } from '../../output/progress.ts';
import { renderValue } from '../../output/value-output.ts';
import {
  keyTest,
  noneSelected,
  prefixArgument,
  refusePattern,
  selectionFlags,
  selectionOf,
  watchedRange,
} from '../key-selection.ts';
import { type Place, pathHere } from '../key-to-paste.ts';
import { LeftOutKeys } from '../left-out-keys.ts';
import { namesNoKeys } from '../read/list-entries.ts';
import { warnIfRestricted } from '../restricted-reads.ts';
import { envOf } from './env-file.ts';
import { readKeyNames, readNamedKeys } from './named-keys.ts';
import { endsInName, expiring, warnOfKeys, withoutLeased } from './read-tree.ts';
import { keepNamesHint } from './variable-names.ts';
import { yamlOf } from './yaml-tree.ts';

const flags = [
  ...selectionFlags('the same as the argument'),
  ...pastFlags,
  flag(
    '--keys-from <file>',
    'for a server of mökv: its data directory, or a file with a key on each line',
  ).conflicts(['rev', 'at']),
  flag('--keep-names', 'with -o env: do not change names to upper case; only / becomes _'),
];

export const command = defineCommand({
  sentence: 'Print keys with all there is to know about them, one JSON document on each line.',
  examples: [
    'mokv export > all.ndjson',
    'mokv export app/ > app.ndjson',
    'mokv -c old export app/ | mokv -c new import -',
    'mokv export app/ -o yaml > app.yaml',
    'mokv export app/ --at 1h > before.ndjson',
    'mokv export app/ -o env > .env',
  ],
  exitCodes: [0, 1, 2, 3, 4, 5, 6],
  notes: `All keys are from one revision. An export is complete if it exits with 0 and prints no warning.
Keys of leases (locks, elections) are there with their lease_id, and import leaves them out.
-o yaml and -o env print only values, named without the prefix, for 'mokv apply --prefix'.`,
  arguments: [prefixArgument],
  flags,
  formats: ['json', 'ndjson', 'yaml', 'env'],
  connection: 'transfer',
  // One document for each key.
  schema: ({ exportedKeySchema }) => exportedKeySchema,
  action: exportKeys,
});

async function exportKeys(run: Run<typeof flags>, argument: string | undefined): Promise<void> {
  const selection = selectionOf(argument, run.options);
  const { keysFrom, output: format } = run.options;
  const past = run.options.rev ?? run.options.at;
  const { prefix = '' } = selection.range;
  const isTree = format === 'yaml' || format === 'env';
  if (isTree && run.options.prefix === undefined && endsInName(prefix)) throw noFolder(run, prefix);
  const tree: Item[] = [];
  const names = keysFrom === undefined ? undefined : await readKeyNames(run, keysFrom);
  const output = new BufferedOutput(run.stdout);
  const progress = createProgress(run, { label: 'exporting', unit: 'keys' });
  const leftOut = new LeftOutKeys(run);
  const restriction = warnIfRestricted(run, selection.range, 'the export may be incomplete');
  let isEmpty = true;
  try {
    await withTransferClient(run, async (client, call) => {
      // Retained versions are read by prefix, and a pattern may name it.
      const range = past ? watchedRange(selection) : selection.range;
      const read = await readAsOf(client, range, past, call);
      await refusePattern(run, client, call, { command: 'export', argument });
      const items =
        names === undefined
          ? client.rangeAll(range, { ...read, ...selection.matching, ...restriction })
          : readNamedKeys(client, names, call, keyTest(selection));
      for await (const item of items) {
        if (!('key' in item)) continue;
        if (isTree) tree.push(item);
        else await output.add(await exportedLine(item, leftOut));
        progress.add(1);
        isEmpty = false;
      }
      if (!isTree) return;
      progress.end();
      await output.add(await treeDocument(run, tree, prefix));
    });
  } catch (error) {
    throw !names && hasCode(error, 'UNIMPLEMENTED') ? namesNoKeys(error) : error;
  } finally {
    progress.end();
    await output.flush();
  }
  leftOut.end();
  if (!isEmpty) return;
  // An empty file that passes for a backup is worth a note, although the output is JSON.
  const { message, hint } = noneSelected(run, 'export', selection);
  await printWarning(run, `${message}; the export is empty`, hint);
}

/** To add the `/` here would mislead, because `apply --prefix` adds none. */
function noFolder(place: Place, prefix: string): MokvError {
  const path = pathHere(place, prefix);
  return new MokvError('USAGE', `the prefix ${quoted(prefix)} ends without a /`, {
    hint: `for the folder: ${shellWord(`${path}/`)}; as it stands: --prefix ${shellWord(path)}`,
  });
}

/** It is printed whole or not at all, because `apply --prune` would take a part for the whole. */
async function treeDocument(
  run: Run<typeof flags>,
  all: readonly Item[],
  prefix: string,
): Promise<string | Uint8Array> {
  const items = await withoutLeased(run, all);
  const unnamed = items.find(({ key }) => key.includes('\uFFFD'));
  if (unnamed !== undefined) {
    throw new MokvError('INVALID_ARGUMENT', `the key ${quoted(unnamed.key)} is not UTF-8`, {
      hint: 'leave it out with --match',
    });
  }
  const { output, keepNames } = run.options;
  const onRenamed = (notice: string): void => void printNote(run, notice, keepNamesHint);
  const text =
    output === 'yaml' ? yamlOf(items, prefix) : envOf(items, prefix, { keepNames, onRenamed });
  await warnOfKeys(run, expiring(items), 'exported without the time to live');
  return renderValue(Buffer.from(text), run.options, run.stdout);
}

/**
 * Formats a line of an export. It contains the remaining TTL, because the expiry time may have passed by the time of
 * the import. `now` is for an item from a disk, of which no server says what remains.
 */
export async function exportedLine(
  item: Item,
  leftOut: LeftOutKeys,
  now?: number,
): Promise<string> {
  const { key, value, expiresAtMs } = item;
  if (item.rawKey) {
    const hint =
      "a snapshot holds every key: 'mokv snapshot save FILE', or of a stopped node 'mokv data save FILE'";
    await leftOut.add(key, 'is not UTF-8', hint);
    return '';
  }
  const left = now === undefined ? item.remainingMs : expiresAtMs && expiresAtMs - now;
  const ttl = left === undefined ? {} : { ttl_ms: Math.max(left, 1) };
  return `${jsonText({ key, ...valueFields(value), ...metaFields(item), ...ttl })}\n`;
}

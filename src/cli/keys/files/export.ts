import type { Command } from 'commander';
import type { CallOptions, Item } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { jsonText } from '../../../shared/quoted.ts';
import {
  addTransferOptions,
  type ClientCommandOptions,
  withTransferClient,
} from '../../arguments/connection-options.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { addHelp } from '../../help/command-help.ts';
import { BufferedOutput, printNote } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import { createProgress } from '../../output/progress.ts';
import { metaFields, valueFields } from '../../output/value-output.ts';
import {
  addSelectionOptions,
  keyTest,
  noneSelected,
  refusePattern,
  type Selection,
  type SelectionOptions,
  selectionOf,
} from '../key-selection.ts';
import { LeftOutKeys } from '../left-out-keys.ts';
import { namesNoKeys } from '../read/list-entries.ts';
import { readKeyNames, readNamedKeys } from './named-keys.ts';

interface ExportOptions extends ClientCommandOptions, SelectionOptions {
  readonly keysFrom?: string;
}

export function register(program: Command, context: CommandContext): void {
  const command = program
    .command('export')
    .argument('[prefix]', 'only keys that start with this')
    .optionsGroup('Command:');
  addHelp(command, {
    sentence: 'Print keys with all there is to know about them, one JSON document on each line.',
    examples: [
      'mokv export > all.ndjson',
      'mokv export app/ > app.ndjson',
      'mokv -c old export app/ | mokv -c new import -',
    ],
    exitCodes: [0, 1, 2, 4, 5, 6],
  });
  command.addHelpText('after', `\n${consistencyHelp}`);
  addSelectionOptions(command, 'the same as the argument');
  command.option(
    '--keys-from <file>',
    'for a server of mökv: its data directory, or a file with a key on each line',
  );
  addOutputOptions(command, ['json', 'ndjson']);
  addTransferOptions(command);
  command.action((prefix: string | undefined, options: ExportOptions) =>
    exportKeys(context, prefix, options),
  );
}

/** One document for each key. */
export const schemas: SchemasOf = ({ exportedKeySchema }) => ({
  export: { json: exportedKeySchema },
});

const consistencyHelp = `All keys are from one revision. Only an export that ends with exit code 0 is whole.
Keys of leases (locks, elections) are there with their lease_id, and import leaves them out.`;

async function exportKeys(
  context: CommandContext,
  argument: string | undefined,
  options: ExportOptions,
): Promise<void> {
  const selection = selectionOf(argument, options);
  const { keysFrom } = options;
  const names = keysFrom === undefined ? undefined : await readKeyNames(context, keysFrom);
  const output = new BufferedOutput(context.stdout);
  const progress = createProgress(context, options, { label: 'exporting', unit: 'keys' });
  const leftOut = new LeftOutKeys(context, options);
  let isEmpty = true;
  try {
    await withTransferClient(context, options, async (client, call) => {
      await refusePattern(client, call, { command: 'export', argument });
      const items =
        names === undefined
          ? rangeItems(client, selection, call)
          : namedItems(client, selection, names, call);
      for await (const item of items) {
        await output.add(await exportedLine(item, leftOut));
        progress.add(1);
        isEmpty = false;
      }
    });
  } finally {
    progress.end();
    await output.flush();
  }
  leftOut.end();
  if (!isEmpty) return;
  // An empty file that passes for a backup is worth a note, although the output is JSON.
  const { message, hint } = noneSelected('export', selection);
  await printNote(
    context,
    { ...options, output: 'plain' },
    `${message}; the export is empty`,
    hint,
  );
}

async function* rangeItems(client: KvClient, { range, matching }: Selection, call: CallOptions) {
  try {
    for await (const entry of client.rangeAll(range, { ...call, ...matching })) {
      if (entry.type !== 'group') yield entry;
    }
  } catch (error) {
    throw error instanceof MokvError && error.code === 'UNIMPLEMENTED' ? namesNoKeys(error) : error;
  }
}

async function* namedItems(
  client: KvClient,
  selection: Selection,
  names: readonly string[],
  call: CallOptions,
) {
  const isSelected = keyTest(selection);
  for await (const item of readNamedKeys(client, names, call)) {
    if (isSelected(item.key)) yield item;
  }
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

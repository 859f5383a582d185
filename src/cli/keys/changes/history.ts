import type { Command } from 'commander';
import type { ContactListeners, KeyRange } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import {
  addConnectionOptions,
  type ConnectionOptions,
  withClient,
} from '../../arguments/connection-options.ts';
import { onlyKey } from '../../arguments/key-argument.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { addHelp } from '../../help/command-help.ts';
import { printNote, write } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import { addValueOutputOptions, alignedRows } from '../../output/value-output.ts';
import { contactNotes } from '../contact-notes.ts';
import {
  addSelectionOptions,
  keyTest,
  patternHint,
  type SelectionOptions,
  selectionInsteadOf,
  selectionText,
  watchedRange,
} from '../key-selection.ts';
import { LeftOutKeys, type RecordOptions } from '../left-out-keys.ts';
import {
  addChange,
  changesOf,
  type KeyChange,
  keyOf,
  partsOf,
  renderChange,
} from './change-output.ts';

const limits = {
  /** The shortest interval of progress messages that a server accepts. */
  progressMs: 100,
} as const;

interface HistoryOptions extends ConnectionOptions, SelectionOptions, RecordOptions {}

export function register(program: Command, context: CommandContext): void {
  const command = program.command('history').argument('[key]', 'key to look at');
  command.optionsGroup('Command:');
  addHelp(command, {
    sentence:
      'Print the changes of a key that a server remembers, the oldest first; not all since ever.',
    examples: ['mokv history cfg/a', 'mokv history --prefix cfg/ -j', 'mokv get cfg/a --rev 48213'],
    exitCodes: [0, 2, 5, 6],
  });
  addSelectionOptions(command, 'all keys that start with this');
  addOutputOptions(command, ['plain', 'json', 'ndjson', 'raw']);
  addValueOutputOptions(command);
  command.option('-0, --null', 'end each record with a NUL byte in place of a line end');
  addConnectionOptions(command);
  command.action((key: string | undefined, options: HistoryOptions) =>
    history(context, key, options),
  );
}

export const schemas: SchemasOf = ({ changeSchema }) => ({ history: { json: changeSchema } });

async function history(
  context: CommandContext,
  key: string | undefined,
  options: HistoryOptions,
): Promise<void> {
  const selection = selectionInsteadOf(key === undefined ? [] : [key], options);
  const range = selection ? watchedRange(selection) : onlyKey(key ?? '');
  const isSelected = selection ? keyTest(selection) : () => true;
  const { stdout } = context;
  const leftOut = new LeftOutKeys(context, options);
  const rows = await alignedRows(options, context);
  let isEmpty = true;
  const from = await withClient(context, options, async (client, call) => {
    // This call has a deadline, which a watch has not: it fails if the cluster does not answer.
    const { revision } = await client.range(range, { ...call, limit: 1, keysOnly: true });
    const bounds = { until: revision, signal: context.signal, ...contactNotes(context) };
    const oldest = await oldestRevision(client, range, bounds);
    for await (const change of changesFrom(client, range, { ...bounds, from: oldest })) {
      if (!isSelected(keyOf(change))) continue;
      isEmpty = false;
      if (rows !== undefined) await addChange(rows, change);
      else if (await leftOut.admits(partsOf(change)))
        await write(stdout, renderChange(change, options, stdout));
    }
    return oldest;
  }).finally(() => rows?.flush());
  if (isEmpty) {
    const subject = selection ? `a key ${selectionText(selection)}` : quoted(key ?? '');
    const hint = patternHint('history', selection?.range.prefix ?? key ?? '');
    await printNote(context, options, `no change of ${subject} is known`, hint);
  }
  if (from > 1) await printNote(context, options, `changes before revision ${from} are forgotten`);
  leftOut.end();
}

interface Bounds extends ContactListeners {
  /** The last revision to print. */
  readonly until: number;
  readonly signal: AbortSignal;
}

/** Finds the oldest revision that the server still has: its error for revision 1 contains it. */
async function oldestRevision(client: KvClient, range: KeyRange, bounds: Bounds): Promise<number> {
  try {
    for await (const _ of changesFrom(client, range, { ...bounds, from: 1 })) break;
    return 1;
  } catch (error) {
    const oldest = error instanceof MokvError ? error.metadata.compacted_revision : undefined;
    if (oldest === undefined) throw error;
    return Number(oldest) + 1;
  }
}

async function* changesFrom(
  client: KvClient,
  range: KeyRange,
  { from, until, ...options }: Bounds & { readonly from: number },
): AsyncGenerator<KeyChange, void, void> {
  if (from > until) return;
  const watch = { fromRevision: from, progressIntervalMs: limits.progressMs, ...options };
  for await (const message of client.watch(range, watch)) {
    if (message.type === 'changes' && message.revision > until) return;
    yield* changesOf(message);
    if (message.type === 'progress' && message.revision >= until) return;
  }
}

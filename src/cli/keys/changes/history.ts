import type { ContactListeners, KeyRange } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import { withClient } from '../../arguments/connection-options.ts';
import { argument } from '../../arguments/flags.ts';
import { onlyKey } from '../../arguments/key-argument.ts';
import type { Declaration, Run } from '../../command-context.ts';
import { printNote } from '../../output/output.ts';
import { contactNotes } from '../contact-notes.ts';
import {
  keyTest,
  patternHint,
  type SelectionOptions,
  selectionFlags,
  selectionInsteadOf,
  selectionText,
  watchedRange,
} from '../key-selection.ts';
import { peek } from '../read-keys.ts';
import {
  type RecordOptions,
  RecordPrinter,
  recordFlags,
  recordFormats,
} from '../record-printer.ts';
import { changesOf, type KeyChange, recordOfChange } from './change-output.ts';

const limits = {
  /** The shortest interval of progress messages that a server accepts. */
  progressMs: 100,
} as const;

interface HistoryOptions extends SelectionOptions, RecordOptions {}

export const command: Declaration = {
  sentence:
    'Print the changes of a key that a server remembers, the oldest first; not all since ever.',
  examples: ['mokv history cfg/a', 'mokv history --prefix cfg/ -j', 'mokv get cfg/a --rev 48213'],
  exitCodes: [0, 2, 5, 6],
  arguments: [argument('[key]', 'key to look at')],
  flags: [...selectionFlags('all keys that start with this'), ...recordFlags],
  formats: recordFormats,
  schema: ({ changeSchema }) => changeSchema,
  action: history,
};

async function history(run: Run<HistoryOptions>, key: string | undefined): Promise<void> {
  const selection = selectionInsteadOf(key === undefined ? [] : [key], run.options);
  const range = selection ? watchedRange(selection) : onlyKey(key ?? '');
  const isSelected = selection ? keyTest(selection) : () => true;
  const printer = new RecordPrinter(run);
  const from = await withClient(run, async (client, call) => {
    // This call has a deadline, which a watch has not: it fails if the cluster does not answer.
    const { revision } = await peek(client, range, call);
    const bounds = { until: revision, signal: run.signal, ...contactNotes(run) };
    const oldest = await oldestRevision(client, range, bounds);
    for await (const change of changesFrom(client, range, { ...bounds, from: oldest })) {
      if (isSelected(change.key)) await printer.add(recordOfChange(change));
    }
    return oldest;
  }).finally(() => printer.flush());
  if (printer.count === 0) {
    const subject = selection ? `a key ${selectionText(selection)}` : quoted(key ?? '');
    const hint = patternHint('history', selection?.range.prefix ?? key ?? '');
    await printNote(run, `no change of ${subject} is known`, hint);
  }
  if (from > 1) await printNote(run, `changes before revision ${from} are forgotten`);
  printer.leftOut.end();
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

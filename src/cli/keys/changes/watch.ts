import { isUtf8 } from 'node:buffer';
import type { WatchMessage } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { formatTtl } from '../../../shared/text/quantity.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { withClient } from '../../arguments/connection-options.ts';
import { flag, type OptionsOf, parseDuration, parseWholeNumber } from '../../arguments/flags.ts';
import { defineCommand, type Run } from '../../command-context.ts';
import { ReportedExit } from '../../exit-codes.ts';
import { printNote, write } from '../../output/output.ts';
import { Launcher } from '../../programs/launcher.ts';
import { contactNotes } from '../contact-notes.ts';
import {
  isAttended,
  keyTest,
  patternAsPrefix,
  patternHint,
  prefixArgument,
  type Selection,
  selectionFlags,
  selectionOf,
  selectionText,
  watchedRange,
} from '../key-selection.ts';
import { whyNoArgument } from '../left-out-keys.ts';
import { hasKey, peek } from '../read-keys.ts';
import { recordFlags, recordFormats } from '../record-printer.ts';
import { changesOf, type KeyChange } from './change-output.ts';
import { ChangePrinter } from './change-printer.ts';
import { IdleLimit } from './idle-limit.ts';

const flags = [
  ...selectionFlags('the same as the argument'),
  flag('--from-rev <n>', 'begin with the changes of this revision', parseWholeNumber),
  flag('--initial', 'print the keys as they are first').conflicts('fromRev'),
  flag('--exec <command>', 'run this by the shell for each change, one at a time'),
  flag('--count <n>', 'end after n changes', parseWholeNumber),
  flag('--idle <duration>', 'end when nothing has changed for so long', parseDuration),
  ...recordFlags,
];

export const command = defineCommand({
  sentence:
    'Print every change as it happens, without a gap, until Ctrl-C; --timeout is for its beginning.',
  examples: [
    'mokv watch cfg/',
    'mokv watch cfg/ --initial -j',
    "mokv watch --match 'user/*/email'",
    'mokv watch --from-rev 48214',
    `mokv watch cfg/ --exec 'echo "$MOKV_WATCH_KEY is now $MOKV_WATCH_VALUE"'`,
    'mokv watch jobs/done --count 1 --idle 30s',
  ],
  exitCodes: [0, 2, 3, 5, 6],
  notes: `What --exec runs gets MOKV_WATCH_TYPE (set or delete), MOKV_WATCH_KEY, MOKV_WATCH_REVISION,
MOKV_WATCH_EXPIRED (1 for a key whose time was over) and, of text that is not too long,
MOKV_WATCH_VALUE; stdin is the value. When it fails, watch ends with its exit code.`,
  arguments: [prefixArgument],
  flags,
  formats: recordFormats,
  // One document for each change.
  schema: ({ changeSchema }) => changeSchema,
  action: watchKeys,
});

const limits = {
  /** Size of an environment variable. Linux limits it to 128 KiB. */
  variableBytesMax: 64 * 1024,
  /** How often a watch with --idle hears how far its node has come. It ends up to this much later. */
  idleProgressMs: 250,
} as const;

/** Prints changes or runs a command for each, until --count, --idle or a signal ends it. */
async function watchKeys(run: Run<typeof flags>, argument: string | undefined): Promise<void> {
  const { options } = run;
  const selection = selectionOf(argument, options);
  const range = watchedRange(selection);
  const printer = new ChangePrinter(run);
  await using launcher = options.exec === undefined ? undefined : await Launcher.open(run);
  await withClient(run, async (client, call) => {
    // A watch has no deadline. This read has one, and fails if the cluster does not answer.
    const isUsed = await hasKey(client, range, call);
    if (!isUsed && options.match === undefined) await checkPrefix(run, argument);
    const idle = new IdleLimit(options.idle, async (signal) => {
      const read = { timeoutMs: options.timeout, signal };
      return (await peek(client, range, read)).revision;
    });
    try {
      idle.restart();
      await follow(run, client, { selection, idle, printer, launcher });
    } catch (error) {
      if (!idle.signal.aborted || run.signal.aborted) throw error;
      if (idle.failure !== undefined) throw idle.failure;
      await printNote(run, `nothing has changed for ${formatTtl(options.idle ?? 0)}`);
    } finally {
      idle.stop();
    }
  });
  printer.leftOut.end();
}

/** Warns of a prefix that no key has and that looks like a pattern. No key need match it yet. */
async function checkPrefix(run: Run<typeof flags>, argument = ''): Promise<void> {
  if (argument.includes('*') && isAttended(run)) throw patternAsPrefix(run, 'watch', argument);
  const hint = patternHint(run, 'watch', argument);
  if (hint) await printNote(run, `${quoted(argument)} is taken as a prefix`, hint);
}

interface Following {
  readonly selection: Selection;
  readonly idle: IdleLimit;
  readonly printer: ChangePrinter;
  /** Only with --exec. */
  readonly launcher: Launcher | undefined;
}

async function follow(
  run: Run<typeof flags>,
  client: KvClient,
  { selection, idle, printer, launcher }: Following,
): Promise<void> {
  const { options } = run;
  const messages = client.watch(watchedRange(selection), {
    fromRevision: options.fromRev,
    initial: options.initial,
    progressIntervalMs: options.idle === undefined ? undefined : limits.idleProgressMs,
    signal: AbortSignal.any([run.signal, idle.signal]),
    ...contactNotes(run),
  });
  const isSelected = keyTest(selection);
  const { range, matching } = selection;
  const subject =
    matching.match === undefined ? quoted(range.prefix ?? '') : `keys ${selectionText(selection)}`;
  let remaining = options.count ?? Number.POSITIVE_INFINITY;
  for await (const message of messages) {
    if (message.type === 'created' && !options.quiet) {
      await write(run.stderr, `watching ${subject} from revision ${message.revision}\n`);
    }
    for (const change of changesOf(message).filter((one) => isSelected(one.key))) {
      idle.stop();
      await handleChange(run, change, printer, launcher);
      remaining -= 1;
      if (remaining === 0) return;
      idle.restart();
    }
    if (!hasItemsToCome(message, options)) idle.reached(message.revision);
  }
}

function hasItemsToCome(
  { type }: WatchMessage,
  { initial = false }: OptionsOf<typeof flags>,
): boolean {
  return type === 'initial' || (type === 'created' && initial);
}

async function handleChange(
  run: Run<typeof flags>,
  change: KeyChange,
  printer: ChangePrinter,
  launcher: Launcher | undefined,
): Promise<void> {
  const { signal, options } = run;
  if (options.exec === undefined || launcher === undefined) {
    await printer.addChange(change);
    return printer.flush();
  }
  const why = whyNoArgument(change);
  const hint = 'no variable can hold it; -o json prints every key';
  if (why) return printer.leftOut.add(change.key, why, hint);
  const code = await launcher.start({
    words: ['sh', '-c', options.exec],
    variables: variablesOf(change),
    input: change.item?.value ?? new Uint8Array(0),
    interruption: signal,
  }).exited;
  if (code !== 0) throw new ReportedExit(code);
}

/** An undefined variable is removed: mokv may have inherited it from the --exec of another watch. */
function variablesOf(change: KeyChange): Record<string, string | undefined> {
  const value = change.item?.value;
  return {
    MOKV_WATCH_TYPE: change.type,
    MOKV_WATCH_KEY: change.key,
    MOKV_WATCH_REVISION: `${change.revision}`,
    MOKV_WATCH_EXPIRED: change.expired ? '1' : undefined,
    MOKV_WATCH_VALUE: value && fitsVariable(value) ? Buffer.from(value).toString() : undefined,
  };
}

function fitsVariable(value: Uint8Array): boolean {
  return value.length <= limits.variableBytesMax && isUtf8(value) && !value.includes(0);
}

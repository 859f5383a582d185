import { isUtf8 } from 'node:buffer';
import { extractChanges, type KeyChange } from '../../../client/keys/key-changes.ts';
import { hasKey, peek } from '../../../client/keys/read-keys.ts';
import type { WatchMessage } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { LinkedAbortController } from '../../../shared/async/abort.ts';
import { sh } from '../../../shared/text/hint.ts';
import { formatTtl } from '../../../shared/text/quantity.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { shellWord } from '../../../shared/text/shell-word.ts';
import { Launcher } from '../../../supervisor/process/launcher.ts';
import { warnIfRestricted } from '../../advice/restricted-reads.ts';
import { withClient } from '../../framework/arguments/connection-options.ts';
import {
  flag,
  type OptionsOf,
  parseDuration,
  parseWholeNumber,
} from '../../framework/arguments/flags.ts';
import {
  createKeyFilter,
  describeSelection,
  parsePrefixSelection,
  patternAsPrefixError,
  prefixArgument,
  type Selection,
  selectionFlags,
  watchedRange,
} from '../../framework/arguments/key-selection.ts';
import { keepChildrenFlag } from '../../framework/arguments/program-arguments.ts';
import { defineCommand, type Run } from '../../framework/command-context.ts';
import { ReportedExit } from '../../framework/exit-codes.ts';
import { noteWriter, printNote, write } from '../../framework/output/output.ts';
import { ChangePrinter } from '../shared/keys/change-printer.ts';
import { connectionListeners } from '../shared/keys/connection-listeners.ts';
import { recordFlags, recordFormats } from '../shared/keys/record-printer.ts';
import { unsafeArgumentReason } from '../shared/keys/skipped-keys.ts';
import { IdleTimeout } from './idle-timeout.ts';

const flags = [
  ...selectionFlags('key prefix (alternative to the argument)'),
  flag('--from-rev <n>', 'start watching at this revision', parseWholeNumber),
  flag('--initial', 'print the current keys before any changes').conflicts('fromRev'),
  flag('--exec <command>', 'shell command to run for each change, one at a time'),
  keepChildrenFlag(),
  flag('--count <n>', 'exit after n changes', parseWholeNumber),
  flag('--idle <duration>', 'exit after this long without a change', parseDuration),
  ...recordFlags,
];

export const command = defineCommand({
  sentence: 'Stream every change until Ctrl-C; --timeout applies only to starting the watch.',
  examples: [
    'mokv watch cfg/',
    'mokv watch cfg/ --initial -j',
    "mokv watch --match 'user/*/email'",
    'mokv watch --from-rev 48214',
    `mokv watch cfg/ --exec 'echo "$MOKV_WATCH_KEY is now $MOKV_WATCH_VALUE"'`,
    'mokv watch jobs/done --count 1 --idle 30s',
  ],
  exitCodes: [0, 2, 3, 5, 6],
  notes: `The --exec command receives the value on stdin and these environment variables:
MOKV_WATCH_TYPE (set or delete), MOKV_WATCH_KEY, MOKV_WATCH_REVISION,
MOKV_WATCH_EXPIRED (1 if the key expired) and MOKV_WATCH_VALUE (text up to 64 KiB).
If the command fails, watch exits with the same code.`,
  arguments: [prefixArgument],
  flags,
  formats: recordFormats,
  // One JSON document per change.
  schema: ({ changeSchema }) => changeSchema,
  traits: ({ exec }) => ({
    isFollowing: !exec,
    shows: exec ? undefined : 'listing',
    excessHint: ({ literals }) =>
      literals &&
      `to run a command for each change, use ${sh`--exec=${literals.map(shellWord).join(' ')}`}`,
  }),
  action: watchKeys,
});

const limits = {
  /** Maximum size of a value passed to the --exec command in an environment variable. The Linux limit is 128 KiB. */
  variableBytesMax: 64 * 1024,
  /** Progress notification interval with --idle. The watch may exit late by up to this amount. */
  idleProgressMs: 250,
} as const;

/** Prints each change or runs a command for it, until stopped by --count, --idle or a signal. */
async function watchKeys(run: Run<typeof flags>, argument: string | undefined): Promise<void> {
  const { options } = run;
  const selection = parsePrefixSelection(argument, options);
  const range = watchedRange(selection);
  const printer = new ChangePrinter(run);
  const settings = { report: noteWriter(run), keepChildren: options.keepChildren };
  await using launcher =
    options.exec === undefined ? undefined : await Launcher.open(run.signal, settings);
  await withClient(run, async (client, call) => {
    // Watches have no deadline, so start with a read that times out if the cluster is unreachable.
    const isUsed = await hasKey(client, range, { ...call, ...warnIfRestricted(run, range) });
    if (
      !isUsed &&
      options.match === undefined &&
      options.prefix !== true &&
      argument?.includes('*')
    )
      throw patternAsPrefixError(run, 'watch', argument);
    const idle = new IdleTimeout(options.idle, async (signal) => {
      const read = { timeoutMs: options.timeout, signal };
      return (await peek(client, range, read)).revision;
    });
    try {
      idle.restart();
      await follow(run, client, { selection, idle, printer, launcher });
    } catch (error) {
      if (!idle.signal.aborted || run.signal.aborted) throw error;
      if (idle.failure !== undefined) throw idle.failure;
      await printNote(run, `no changes for ${formatTtl(options.idle ?? 0)}`);
    } finally {
      idle.stop();
    }
  });
  printer.skipped.end();
}

interface WatchState {
  readonly selection: Selection;
  readonly idle: IdleTimeout;
  readonly printer: ChangePrinter;
  /** Starts the --exec command. Undefined without --exec. */
  readonly launcher: Launcher | undefined;
}

async function follow(
  run: Run<typeof flags>,
  client: KvClient,
  { selection, idle, printer, launcher }: WatchState,
): Promise<void> {
  const { options } = run;
  using end = new LinkedAbortController(run.signal, idle.signal);
  const messages = client.watch(watchedRange(selection), {
    fromRevision: options.fromRev,
    initial: options.initial,
    progressIntervalMs: options.idle === undefined ? undefined : limits.idleProgressMs,
    signal: end.signal,
    ...connectionListeners(run),
  });
  const isSelected = createKeyFilter(selection);
  let remaining = options.count ?? Number.POSITIVE_INFINITY;
  for await (const message of messages) {
    if (message.type === 'created') await announce(run, selection, message.revision);
    for (const change of extractChanges(message).filter((one) => isSelected(one.key))) {
      idle.stop();
      await handleChange(run, change, printer, launcher);
      remaining -= 1;
      if (remaining === 0) return;
      idle.restart();
    }
    if (!hasPendingInitialItems(message, options)) idle.reached(message.revision);
  }
}

async function announce(
  { options, stderr }: Run<typeof flags>,
  selection: WatchState['selection'],
  revision: number,
): Promise<void> {
  if (options.quiet) return;
  const { range, matching } = selection;
  const subject =
    matching.match === undefined
      ? quoted(range.prefix ?? '')
      : `keys ${describeSelection(selection)}`;
  await write(stderr, `watching ${subject} from revision ${options.fromRev || revision}\n`);
}

function hasPendingInitialItems(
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
  const why = unsafeArgumentReason(change);
  const hint = 'the key cannot be passed in an environment variable; use -o json to print all keys';
  if (why) return printer.skipped.add(change.key, why, hint);
  const code = await launcher.start({
    words: ['sh', '-c', options.exec],
    variables: buildExecEnv(change),
    input: change.item?.value ?? new Uint8Array(0),
    interruption: signal,
  }).exited;
  if (code !== 0) throw new ReportedExit(code);
}

/**
 * Builds the environment for the --exec command. Undefined entries unset variables that may have been inherited from an
 * outer `watch --exec`.
 */
function buildExecEnv(change: KeyChange): Record<string, string | undefined> {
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

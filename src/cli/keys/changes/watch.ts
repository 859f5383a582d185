import { isUtf8 } from 'node:buffer';
import { type Command, Option } from 'commander';
import type { WatchMessage } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { formatTtl } from '../../../shared/quantity.ts';
import { quoted } from '../../../shared/quoted.ts';
import {
  addConnectionOptions,
  type ConnectionOptions,
  withClient,
} from '../../arguments/connection-options.ts';
import { parseDuration, parseWholeNumber } from '../../arguments/flags.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { ReportedExit } from '../../exit-codes.ts';
import { addHelp } from '../../help/command-help.ts';
import { printNote, write } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import { addValueOutputOptions } from '../../output/value-output.ts';
import { runChild } from '../../run-child.ts';
import { contactNotes } from '../contact-notes.ts';
import {
  addSelectionOptions,
  hasKey,
  isAttended,
  keyTest,
  patternAsPrefix,
  patternHint,
  type Selection,
  type SelectionOptions,
  selectionOf,
  selectionText,
  watchedRange,
} from '../key-selection.ts';
import { LeftOutKeys, type RecordOptions, whyNoArgument } from '../left-out-keys.ts';
import {
  changesOf,
  type KeyChange,
  keyOf,
  partsOf,
  renderChange,
  revisionOf,
} from './change-output.ts';
import { IdleLimit } from './idle-limit.ts';

export function register(program: Command, context: CommandContext): void {
  const command = program
    .command('watch')
    .argument('[prefix]', 'only keys that start with this')
    .optionsGroup('Command:');
  addHelp(command, {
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
  });
  addOwnOptions(command);
  addOutputOptions(command, ['plain', 'json', 'ndjson', 'raw']);
  addValueOutputOptions(command);
  command.option('-0, --null', 'end each record with a NUL byte in place of a line end');
  command.addHelpText('after', `\n${execHelp}`);
  addConnectionOptions(command);
  command.action((prefix: string | undefined, options: WatchOptions) =>
    watchKeys(context, prefix, options),
  );
}

/** One document for each change. */
export const schemas: SchemasOf = ({ changeSchema }) => ({ watch: { json: changeSchema } });

function addOwnOptions(command: Command): void {
  addSelectionOptions(command, 'the same as the argument');
  command.option('--from-rev <n>', 'begin with the changes of this revision', parseWholeNumber);
  const initial = new Option('--initial', 'print the keys as they are first');
  command.addOption(initial.conflicts('fromRev'));
  command.option('--exec <command>', 'run this by the shell for each change, one at a time');
  command.option('--count <n>', 'end after n changes', parseWholeNumber);
  command.option('--idle <duration>', 'end when nothing has changed for so long', parseDuration);
}

const execHelp = `What --exec runs gets MOKV_WATCH_TYPE (set or delete), MOKV_WATCH_KEY, MOKV_WATCH_REVISION,
MOKV_WATCH_EXPIRED (1 for a key whose time was over) and, of text that is not too long,
MOKV_WATCH_VALUE; stdin is the value. When it fails, watch ends with its exit code.`;

interface WatchOptions extends ConnectionOptions, SelectionOptions, RecordOptions {
  readonly fromRev?: number;
  readonly initial?: boolean;
  readonly exec?: string;
  readonly count?: number;
  readonly idle?: number;
}

const limits = {
  /** Size of an environment variable. Linux limits it to 128 KiB. */
  variableBytesMax: 64 * 1024,
  /** How often a watch with --idle hears how far its node has come. It ends up to this much later. */
  idleProgressMs: 250,
} as const;

/** Prints changes or runs a command for each, until --count, --idle or a signal ends it. */
async function watchKeys(
  context: CommandContext,
  argument: string | undefined,
  options: WatchOptions,
): Promise<void> {
  const selection = selectionOf(argument, options);
  const range = watchedRange(selection);
  const leftOut = new LeftOutKeys(context, options);
  await withClient(context, options, async (client, call) => {
    // A watch has no deadline. This read has one, and fails if the cluster does not answer.
    const isUsed = await hasKey(client, { range, matching: {} }, call);
    if (!isUsed && options.match === undefined) await checkPrefix(context, options, argument);
    const idle = new IdleLimit(options.idle, async (signal) => {
      const read = { limit: 1, keysOnly: true, timeoutMs: options.timeout, signal };
      return (await client.range(range, read)).revision;
    });
    try {
      idle.restart();
      await follow(context, client, { selection, idle, leftOut, options });
    } catch (error) {
      if (!idle.signal.aborted || context.signal.aborted) throw error;
      if (idle.failure !== undefined) throw idle.failure;
      await printNote(context, options, `nothing has changed for ${formatTtl(options.idle ?? 0)}`);
    } finally {
      idle.stop();
    }
  });
  leftOut.end();
}

/** For a prefix that no key has. Keys that match it as a pattern may be still to come, so none need exist. */
async function checkPrefix(
  context: CommandContext,
  options: WatchOptions,
  argument = '',
): Promise<void> {
  if (argument.includes('*') && isAttended(context)) throw patternAsPrefix('watch', argument);
  const hint = patternHint('watch', argument);
  if (hint) await printNote(context, options, `${quoted(argument)} is taken as a prefix`, hint);
}

interface Following {
  readonly selection: Selection;
  readonly idle: IdleLimit;
  readonly leftOut: LeftOutKeys;
  readonly options: WatchOptions;
}

async function follow(
  context: CommandContext,
  client: KvClient,
  { selection, idle, leftOut, options }: Following,
): Promise<void> {
  const messages = client.watch(watchedRange(selection), {
    fromRevision: options.fromRev,
    initial: options.initial,
    progressIntervalMs: options.idle === undefined ? undefined : limits.idleProgressMs,
    signal: AbortSignal.any([context.signal, idle.signal]),
    ...contactNotes(context),
  });
  const isSelected = keyTest(selection);
  const { range, matching } = selection;
  const subject =
    matching.match === undefined ? quoted(range.prefix ?? '') : `keys ${selectionText(selection)}`;
  let remaining = options.count ?? Number.POSITIVE_INFINITY;
  for await (const message of messages) {
    if (message.type === 'created' && !options.quiet) {
      await write(context.stderr, `watching ${subject} from revision ${message.revision}\n`);
    }
    for (const change of changesOf(message).filter((one) => isSelected(keyOf(one)))) {
      idle.stop();
      await handleChange(context, change, leftOut, options);
      remaining -= 1;
      if (remaining === 0) return;
      idle.restart();
    }
    if (!hasItemsToCome(message, options)) idle.reached(message.revision);
  }
}

function hasItemsToCome({ type }: WatchMessage, { initial = false }: WatchOptions): boolean {
  return type === 'initial' || (type === 'created' && initial);
}

async function handleChange(
  { stdout, signal }: CommandContext,
  change: KeyChange,
  leftOut: LeftOutKeys,
  options: WatchOptions,
): Promise<void> {
  const parts = partsOf(change);
  if (options.exec === undefined) {
    if (await leftOut.admits(parts)) await write(stdout, renderChange(change, options, stdout));
    return;
  }
  const why = whyNoArgument(parts);
  if (why) return leftOut.add(parts.key, why, 'no variable can hold it; -o json prints every key');
  const code = await runChild({
    words: ['sh', '-c', options.exec],
    variables: variablesOf(change),
    input: change.type === 'set' ? change.item.value : new Uint8Array(0),
    interruption: signal,
  });
  if (code !== 0) throw new ReportedExit(code);
}

/** Those that are undefined are not inherited either, as from the --exec of another watch. */
function variablesOf(change: KeyChange): Record<string, string | undefined> {
  const value = change.type === 'set' ? change.item.value : undefined;
  return {
    MOKV_WATCH_TYPE: change.type,
    MOKV_WATCH_KEY: keyOf(change),
    MOKV_WATCH_REVISION: `${revisionOf(change)}`,
    MOKV_WATCH_EXPIRED: change.type === 'delete' && change.isExpired ? '1' : undefined,
    MOKV_WATCH_VALUE: value && fitsVariable(value) ? Buffer.from(value).toString() : undefined,
  };
}

function fitsVariable(value: Uint8Array): boolean {
  return value.length <= limits.variableBytesMax && isUtf8(value) && !value.includes(0);
}

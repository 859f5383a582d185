import { LinkedAbortController } from '../../../shared/async/abort.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { withLowerCaseNames } from '../../advice/other-tools/lowercase-names.ts';
import {
  formatReplLine,
  overviewHint,
  suggestionError,
  translate,
} from '../../advice/other-tools/translate.ts';
import { run } from '../../dispatch.ts';
import { commandIndex, withFlags } from '../../framework/arguments/command-name.ts';
import { isHelpRequest } from '../../framework/arguments/split-words.ts';
import {
  type CommandContext,
  findCommand,
  type ParsedCommand,
  visibleCommands,
} from '../../framework/command-context.ts';
import { namesByGroup } from '../../framework/help/global-help.ts';
import { type Row, wrappedColumns } from '../../framework/help/layout.ts';
import { topicNames } from '../../framework/help/topics.ts';
import { commandAtRoot } from '../../framework/output/key-to-paste.ts';
import { write } from '../../framework/output/output.ts';
import { parseCommand } from '../../framework/parse-command.ts';
import { inFolder } from '../session/in-folder.ts';
import type { Session } from '../session/session.ts';
import { dotCommandNames } from './dot-commands.ts';

/**
 * Runs a mokv command, or translates and runs another tool's command. `isRepeated` suppresses printing the translation
 * again.
 */
export async function runCommand(
  session: Session,
  typed: readonly string[],
  isRepeated = false,
): Promise<number> {
  const words = await withLowerCaseNames({ commands: session.commands }, typed);
  const start = commandIndex(words);
  const translation = translate(withFlags(words.slice(start), words.slice(0, start)));
  if (translation === undefined) return runNative(session, await parse(session, words));
  const line = formatReplLine(translation);
  const isTyped = session.scriptLine === undefined;
  if (translation.caveat !== undefined) {
    if (!isTyped) throw new MokvError('USAGE', translation.caveat, { hint: overviewHint });
    const shown = translation.isForAllKeys ? commandAtRoot(session.context, line) : line;
    throw suggestionError(shown, translation.caveat);
  }
  if (isTyped && !isRepeated) await write(session.context.stderr, `= ${escapeLine(line)}\n`);
  if (translation.operations === undefined)
    return runNative(session, await parse(session, translation.words));
  session.rejectIfReadOnly(words[start] ?? '');
  const operations = await Promise.all(translation.operations.map((one) => parse(session, one)));
  return session.transactions.run(session.context, operations);
}

/** Falls back to the command that a folder command hides, as `ls` hides `list`, if it accepts more of the flags. */
async function parse(session: Session, argv: readonly string[]): Promise<ParsedCommand> {
  const { commands, context } = session;
  const parsed = await parseCommand({ ...context, commands, argv });
  if (parsed.unknown.length === 0) return parsed;
  const others = commands.filter((entry) => entry !== parsed.entry);
  const hidden = findCommand({ commands: others }, parsed.name ?? '');
  if (hidden === undefined) return parsed;
  const fallback = await parse(session, argv.with(commandIndex(argv), hidden.name));
  return fallback.flags.length > parsed.flags.length ? fallback : parsed;
}

async function runNative(session: Session, parsed: ParsedCommand): Promise<number> {
  const { words, name = '', entry, traits } = parsed;
  session.options.checkCommand?.(parsed);
  const context = { ...session.contextFor(parsed), argv: words };
  if (/^(help|\?|--help|-h|help (multi|exec|discard))$/i.test(words.join(' '))) {
    await write(context.stdout, shellHelp(context));
    return 0;
  }
  // Help is available for every command, also in read-only mode and in a transaction.
  if (isHelpRequest(parsed))
    return paged(session, () => run({ ...context, commands: session.commands }, parsed));
  if (entry !== undefined && !session.supports(entry)) {
    throw new MokvError('USAGE', `command ${quoted(name)} is not available in the REPL`, {
      hint: `run 'mokv ${name}' from your shell`,
    });
  }
  // Folder commands such as `cd` run immediately, even inside a transaction. Pass `folder` explicitly, because a
  // script's command context doesn't include it until the first `cd` has run.
  if (entry !== undefined && context.folderCommands.includes(entry))
    return runParsed(session, { ...context, folder: session.folder }, parsed);
  const isChange = session.transactions.commitsChanges(words) || traits.changesData;
  if (isChange) session.rejectIfReadOnly(name);
  const handled = await session.transactions.handle(context, parsed);
  if (handled !== undefined) return handled;
  // Cancel a read when the pipe's consumer (such as head) exits early. Writes run to completion.
  const readerExited = isChange ? undefined : session.output.pipe?.ended;
  using interruption = new LinkedAbortController(
    context.signal,
    session.output.failed,
    readerExited,
  );
  return await runParsed(session, { ...context, signal: interruption.signal }, parsed);
}

function runParsed(
  session: Session,
  context: CommandContext,
  parsed: ParsedCommand,
): Promise<number> {
  const use = parsed.entry?.terminal;
  if (use === 'dashboard') return runDashboard(session, context);
  const work = () => run(context, context.folder === undefined ? parsed : inFolder(parsed));
  return parsed.traits.isPaged && !parsed.isRaw ? paged(session, work) : work();
}

function paged({ settings, terminal }: Session, work: () => Promise<number>): Promise<number> {
  return settings.pager === 'on' && terminal?.page ? terminal.page(work) : work();
}

/** Hands the REPL's terminal to the dashboard. Without a terminal, `top` prints plain lines. */
function runDashboard(session: Session, context: CommandContext): Promise<number> {
  const { terminal, settings } = session;
  const flags = settings.readonly === 'on' ? ['--read-only'] : [];
  const argv = withFlags(context.argv, flags);
  if (terminal === undefined)
    return run({ ...context, environment: { ...context.environment, term: 'dumb' }, argv });
  const lend = async (show: () => Promise<void>): Promise<void> => {
    await terminal.lend(() => show().then(() => 0));
  };
  return run({ ...context, argv, dashboardHost: { type: 'repl', lend } });
}

/** Summarizes all REPL features on one 80x24 screen. */
function shellHelp(context: CommandContext): string {
  const { folderCommands } = context;
  const rows: readonly Row[] = [
    ...namesByGroup(visibleCommands(context).filter((entry) => !folderCommands.includes(entry))),
    [
      'Folders',
      `${folderCommands.map(({ name }) => name).join(' ')}; keys are relative: a, ../a, or ~/a from the root`,
    ],
    ['Shell', dotCommandNames.map((name) => `.${name}`).join(' ')],
    ['Transaction', 'multi, then set, get, delete and ttl, then exec or discard'],
    ['Other tools', "keys 'a*', SETEX, MSET, kv get, endpoint health: help other-tools"],
    ['In sequence', 'get a; list b/ (stops at the first error); 3 get a (3 times)'],
    ['Pipe', 'get a | jq .db (interactive only, not in scripts)'],
    ['Quoting', `set k "two\\nlines", set k 'literal', set k @file, # a comment`],
    ['Typing', 'Tab completes, Up and Ctrl-R recall, Ctrl-C cancels, Ctrl-D exits'],
    ['More', `help COMMAND; .help for the REPL; help ${topicNames().join(', ')}`],
  ];
  const lines = wrappedColumns(rows, context.stdout.columns);
  return `Type commands without the leading "mokv". Command names are case-insensitive.\n\n${lines}`;
}

import { LinkedAbortController } from '../../shared/async/abort.ts';
import { MokvError } from '../../shared/errors.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import { commandIndex, splitCommandLine, withFlags } from '../arguments/argv.ts';
import { type CommandContext, findCommand, isHelpRequest, mayMutate } from '../command-context.ts';
import { commandAtRoot } from '../keys/key-to-paste.ts';
import { withLowerCaseNames } from '../other-tools/lowercase-names.ts';
import { formatReplLine, suggestionError, translate } from '../other-tools/translate.ts';
import { write } from '../output/output.ts';
import { run } from '../run.ts';
import { isFolderCommand } from './folder-commands.ts';
import { isPaged } from './pager.ts';
import type { Session } from './session.ts';
import { shellHelp } from './shell-help.ts';

const existsAnswers: Readonly<Record<number, string>> = { 0: 'yes\n', 3: 'no\n' };

/**
 * Runs a mokv command, or translates and runs another tool's command. `isRepeated` suppresses printing the translation
 * again.
 */
export async function runCommand(
  session: Session,
  typed: readonly string[],
  isRepeated = false,
): Promise<number> {
  session.options.checkCommand?.(typed);
  const words = await withLowerCaseNames({ commands: session.commands }, typed);
  const start = commandIndex(words);
  const translation = translate(withFlags(words.slice(start), words.slice(0, start)));
  if (translation === undefined) return runNative(session, await withListForLs(words));
  const line = formatReplLine(translation);
  if (translation.caveat !== undefined) {
    const shown = translation.isForAllKeys ? commandAtRoot(session.context, line) : line;
    throw suggestionError(shown, translation.caveat);
  }
  if (!isRepeated) await write(session.context.stderr, `= ${escapeLine(line)}\n`);
  if (translation.operations === undefined) return runNative(session, translation.words);
  session.rejectIfReadOnly(words[start] ?? '');
  await session.transactions.run(session.context, translation.operations);
  return 0;
}

/** Rewrites `ls` to `list` if the line has a flag that the interactive, single-level `ls` does not support. */
async function withListForLs(words: readonly string[]): Promise<readonly string[]> {
  const at = commandIndex(words);
  const isList = words[at] === 'ls' && (await import('../keys/folders/ls.ts')).needsList(words);
  return isList ? words.with(at, 'list') : words;
}

async function runNative(session: Session, words: readonly string[]): Promise<number> {
  const context = session.contextFor(words);
  const { commands } = session;
  if (/^(help|\?|--help|-h|help (multi|exec|discard))$/i.test(words.join(' '))) {
    await write(context.stdout, shellHelp(context));
    return 0;
  }
  if (isHelpRequest(words)) return runNamed(session, 'help', { ...context, commands, argv: words });
  const { name = '' } = splitCommandLine(words);
  const entry = findCommand({ commands }, name);
  if (entry !== undefined && !session.supports(entry)) {
    throw new MokvError('USAGE', `command ${quoted(name)} is not available in the REPL`, {
      hint: `run 'mokv ${name}' from your shell`,
    });
  }
  // Folder commands such as `cd` run immediately, even inside a transaction. Pass `folder` explicitly, because a
  // script's command context doesn't include it until the first `cd` has run.
  if (isFolderCommand(entry))
    return runNamed(session, name, { ...context, folder: session.folder, argv: words });
  const isChange = session.transactions.commitsChanges(words) || mayMutate(context, words);
  if (isChange) session.rejectIfReadOnly(name);
  if (await session.transactions.handle(context, words)) return 0;
  // Cancel a read when the pipe's consumer (such as head) exits early. Writes run to completion.
  const readerExited = isChange ? undefined : session.output.pipe?.ended;
  using interruption = new LinkedAbortController(
    context.signal,
    session.output.failed,
    readerExited,
  );
  const { signal } = interruption;
  const exit = await runNamed(session, entry?.name ?? name, { ...context, signal, argv: words });
  // `exists` reports its result only as an exit code, which the REPL does not show, so print yes or no.
  const answer = name === 'exists' && context.stdout.isTTY ? existsAnswers[exit] : undefined;
  await write(context.stderr, answer ?? '');
  return exit;
}

async function runNamed(session: Session, name: string, context: CommandContext): Promise<number> {
  if (name === 'top') return runTop(session, context);
  const { terminal } = session;
  const page =
    session.settings.pager === 'on' && isPaged(name, context) ? terminal?.page : undefined;
  if (terminal === undefined || !(page || name === 'edit')) return run(context);
  let awayAt = performance.now();
  const exit = page
    ? await page(() =>
        run(context).finally(() => {
          awayAt = performance.now();
        }),
      )
    : await terminal.lend(() => run(context));
  session.userWaitMs += performance.now() - awayAt;
  return exit;
}

/** Hands the REPL's terminal to the dashboard. Without a terminal, `top` prints plain lines. */
function runTop(session: Session, context: CommandContext): Promise<number> {
  const { terminal, settings } = session;
  const flags = settings.readonly === 'on' ? ['--read-only'] : [];
  const argv = withFlags(context.argv, flags);
  if (terminal === undefined)
    return run({ ...context, environment: { ...context.environment, term: 'dumb' }, argv });
  const lend = async (show: () => Promise<void>): Promise<void> => {
    const openedAt = performance.now();
    await terminal.lend(() => show().then(() => 0));
    session.userWaitMs += performance.now() - openedAt;
  };
  return run({ ...context, argv, dashboardHost: { type: 'repl', lend } });
}

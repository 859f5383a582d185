import type { Option } from 'commander';
import { MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';
import { type Hint, mokvCommand } from '../../../shared/text/hint.ts';
import { invitationPrefix } from '../../../shared/text/secret-text.ts';
import {
  commandIndex,
  flagLength,
  hasRedisHostFlag,
  withFlags,
} from '../../framework/arguments/command-name.ts';
import { type CommandContext, findCommand } from '../../framework/command-context.ts';
import { commandPaths, loadProgram } from '../../framework/commander-tree.ts';
import { correctCommand, correctFlags } from './first-guesses.ts';
import type { Translation } from './foreign-command.ts';
import { translateFlags, translateValues } from './foreign-flags.ts';
import { withLowerCaseNames } from './lowercase-names.ts';
import {
  findForeign,
  foreignCommands,
  formatReplLine,
  overviewHint,
  suggestionError,
  translate,
} from './translate.ts';

const tools = ['redis-cli', 'valkey-cli', 'etcdctl', 'consul', 'kubectl'];

/**
 * Improves a command-line parse error. If the command uses another tool's syntax, returns an error that suggests the
 * mokv equivalent; otherwise returns the original error.
 */
export async function withAdvice(context: CommandContext, error: MokvError): Promise<MokvError> {
  if (context.argv.some((word) => word.includes(invitationPrefix)))
    return withInvitationAdvice(error);
  return (await orFailure(adviceFor(context, error.message))) ?? error;
}

/** Also hides the pieces of an invitation that the shell has split, which `redactSecrets` cannot recognize. */
function withInvitationAdvice({ message, hint, metadata }: MokvError): MokvError {
  const isMisplaced = metadata.reason === 'misplaced-word';
  return new MokvError('USAGE', message.replace(/[\w.-]{32,}/g, '…'), {
    hint: isMisplaced
      ? "to join, run 'mokv serve --join -' from your shell, and paste the token"
      : hint,
  });
}

async function adviceFor(context: CommandContext, message: string): Promise<MokvError | undefined> {
  const tool = tools.find((name) => name === context.argv[0]);
  const argv = translateValues(context.argv.slice(tool === undefined ? 0 : 1));
  const options = await optionsOf(context, argv);
  const { words, flags, reason } = translateFlags(argv, ownFlags(options, argv));
  const start = findCommandIndex(context, words);
  const typed = start < words.length ? words.slice(start) : [impliedCommand(words)];
  const leading = words.slice(0, start).filter((word) => word !== '--scan');
  const [name = '', ...rest] = await withLowerCaseNames(context, typed);
  const named = [name, ...correctFlags(findCommand(context, name)?.name, options, rest)];
  const line = withFlags(named, [...leading, ...flags]);
  const corrected = correctCommand(context, options, line);
  if (corrected !== undefined) return suggestionError(corrected, message);
  const translation = translateLine(tool, line);
  if (translation !== undefined) {
    return suggestionError(
      formatSuggestion(context, translation),
      translation.caveat ?? reason ?? message,
    );
  }
  if (tool === 'kubectl' || (name !== 'help' && findCommand(context, name) === undefined))
    return overviewError(tool, name, message);
  const order =
    start > commandIndex(words) ? 'command flags must come after the command name' : undefined;
  const isSame = argv.join() === context.argv.join() && named.join() === typed.join();
  if (isSame && (reason ?? order) === undefined) return undefined;
  return suggestionError(mokvCommand(line), reason ?? order ?? message);
}

/** The REPL cannot run the `repl -c` that wraps a transaction. */
function formatSuggestion({ host }: CommandContext, translation: Translation): Hint {
  return host.name !== 'shell' && translation.operations
    ? formatReplLine(translation)
    : mokvCommand(translation.words);
}

function overviewError(
  tool: string | undefined,
  name: string,
  message: string,
): MokvError | undefined {
  return tool || isForeignGroup(name)
    ? new MokvError('USAGE', message, { hint: overviewHint })
    : undefined;
}

/** With no command, redis-cli runs a scan if --scan is set and otherwise starts its REPL. */
function impliedCommand(flags: readonly string[]): string {
  return flags.includes('--scan') ? 'scan' : 'repl';
}

/** Whether the word is another tool's command group, such as Consul's `kv`. */
function isForeignGroup(word: string): boolean {
  return [...foreignCommands.keys()].some((name) => name.startsWith(`${word} `));
}

function translateLine(tool: string | undefined, line: readonly string[]): Translation | undefined {
  if (line[0] === 'help') return translate(withFlags(line.slice(1), ['--help']));
  return (tool === undefined ? undefined : translate([tool, ...line])) ?? translate(line);
}

/**
 * Returns the index of the command name. A word after a flag is treated as the flag's value unless it is a known
 * command.
 */
function findCommandIndex(context: CommandContext, words: readonly string[]): number {
  const index = commandIndex(words);
  const rest = words.slice(index);
  const isCommand = findCommand(context, rest[0]?.toLowerCase() ?? '') ?? findForeign(rest);
  if (isCommand || index === 0 || rest.length < 2 || isComplete(words[index - 1] ?? ''))
    return index;
  return index + 1 + findCommandIndex(context, rest.slice(1));
}

/** Returns false if the word is a flag that may still need a value. */
function isComplete(word: string): boolean {
  return !word.startsWith('-') || flagLength(word) === 1;
}

async function optionsOf(context: CommandContext, argv: readonly string[]): Promise<Option[]> {
  const entries = argv.flatMap((word) => findCommand(context, word) ?? []).slice(0, 1);
  const commands = commandPaths(await loadProgram(context, entries));
  return commands.flatMap(([, command]) => command.options);
}

/** Returns the command's own flags, which are never translated even if another tool uses the same names. */
function ownFlags(options: readonly Option[], argv: readonly string[]): Map<string, boolean> {
  const isHost = hasRedisHostFlag(argv) || argv.indexOf('-h') === commandIndex(argv) - 1;
  const own = new Map<string, boolean>(isHost ? [] : [['-h', false]]);
  for (const { short = '', long = '', required } of options)
    own.set(short, required).set(long, required);
  return own;
}

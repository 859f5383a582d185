import { Option } from 'commander';
import { advice, type Hint, mokvCommand } from '../../../shared/text/hint.ts';
import { durationToMs } from '../../../shared/text/quantity.ts';
import { joinCommands } from '../../../terminal/shell-words.ts';
import { sharedFlags } from '../../framework/arguments/command-name.ts';
import { placeholderOf } from '../../framework/arguments/flags.ts';
import {
  hasFlag,
  isFlag,
  splitWords,
  valuesOf,
  type Words,
} from '../../framework/arguments/split-words.ts';
import { type CommandContext, findCommand } from '../../framework/command-context.ts';
import { command } from './foreign-command.ts';

type Spellings = Readonly<Record<string, readonly string[]>>;

const nullFlags = { '-0': ['-z', '--print0', '-print0'] };

/** For each command, the flags that work and the spellings that users of other tools try. The first match wins. */
const spellings: Readonly<Record<string, Spellings>> = {
  get: nullFlags,
  list: nullFlags,
  wait: {},
  copy: { '--match': ['--include'], '--dry-run': ['-n'], '--prune': ['--delete'] },
  diff: { '--match': ['--include'], '--exclude': ['-x'] },
  history: { '--by': ['--author', '--user'] },
  set: {
    '--if-absent': ['--if-rev 0', '--cas 0', '--nx', '--if-not-exists'],
    '--if-rev': ['--cas', '--modify-index'],
  },
  lock: {
    '--no-wait': ['--timeout 0', '-timeout 0', '-n', '--nb', '--nonblock', '--try'],
    '--wait': ['-w', '-timeout'],
    '--list': ['-l', '--ls', '--show', '--status'],
  },
};

/** Corrects the flags of the commands above. Their counterparts count in seconds, so a bare duration gets that unit. */
export function correctFlags(
  name: string | undefined,
  options: readonly Option[],
  words: readonly string[],
  operandCount = 0,
): readonly string[] {
  const [word = '--', ...rest] = words;
  const known = spellings[name ?? ''];
  if (word === '--' || known === undefined) return words;
  // In consul's `--cas --modify-index 3`, the second flag has the revision.
  if (word === '--cas' && rest.some((one) => one.startsWith('--modify-index')))
    return correctFlags(name, options, rest, operandCount);
  const find = (flag: string) => options.find(({ short, long }) => flag === short || flag === long);
  if (!isFlag(word) && name === 'lock' && operandCount > 0) {
    // This is the program, so the flags after it are its own.
    const hasUnknown = rest.some((one) => isFlag(one) && !find(one.replace(/=.*/s, '')));
    return hasUnknown && !rest.includes('--') ? ['--', ...words] : words;
  }
  if (!isFlag(word)) return [word, ...correctFlags(name, options, rest, operandCount + 1)];
  const [corrected, after] = correctFlag(known, find, words);
  return [...corrected, ...correctFlags(name, options, after, operandCount)];
}

/** Corrects the first flag and its value. Also returns the words after them. */
function correctFlag(
  known: Spellings,
  find: (flag: string) => Option | undefined,
  [word = '', ...rest]: readonly string[],
): [corrected: string[], after: string[]] {
  const [typed = '', attached] = word.split(/=(.*)/s);
  const [value, ...after] = attached === undefined ? rest : [attached, ...rest];
  const meant = (text: string) => Object.keys(known).find((flag) => known[flag]?.includes(text));
  const whole = meant(`${typed} ${value}`);
  if (whole) return [[whole], after];
  const flag = meant(typed) ?? typed;
  const option = find(flag);
  if (!option?.required || value === undefined) return [[word.replace(typed, () => flag)], rest];
  const given = placeholderOf(option) === 'duration' ? withUnit(value) : value;
  return [`${flag}=${given}` === word ? [word] : [flag, given], after];
}

function withUnit(duration: string): string {
  return /^[\d.]+$/.test(duration) && Number(duration) > 0 ? `${duration}s` : duration;
}

/** Returns the line that does what `get --wait` means, or `tree` outside the REPL. */
export function correctCommand(
  context: CommandContext,
  options: readonly Option[],
  [name, ...rest]: readonly string[],
): Hint | undefined {
  // Only the REPL has a client pool. It has no `&&`, but stops at the first error.
  if (name === 'get')
    return waitThenGet(options, rest)
      ?.map(mokvCommand)
      .reduce(
        (line, next) => advice`${line}${context.host.name === 'shell' ? ' && ' : '; '}${next}`,
      );
  if (name !== 'tree' || findCommand(context, name)) return undefined;
  const given = splitWords(sharedFlags().filter(isConnectionFlag), rest);
  const tree = joinCommands([command(name, given.operands, given.unknown).words]);
  return mokvCommand(['repl', '-c', tree, ...flagWords(given, isConnectionFlag)]);
}

function waitThenGet(options: readonly Option[], words: readonly string[]) {
  const waitFlag = new Option('--wait [duration]');
  const given = splitWords([...options, waitFlag], words);
  const [value] = valuesOf(given, '--wait');
  if (value === undefined || given.unknown.length > 0 || hasFlag(given, '--prefix'))
    return undefined;
  const isTimeout = given.operands.length > 0 && durationToMs(withUnit(value)) > 0;
  const keys = isTimeout || value === '' ? given.operands : [value, ...given.operands];
  const timeout = isTimeout ? ['--timeout', withUnit(value)] : [];
  const shared = flagWords(given, (one) => isConnectionFlag(one) && one.long !== timeout[0]);
  const waits = keys.map((key) => ['wait', '--exists', key, '-q', ...timeout, ...shared]);
  const get = command(
    'get',
    keys,
    flagWords(given, (one) => one !== waitFlag),
  );
  return keys.length === 0 ? undefined : [...waits, get.words];
}

function isConnectionFlag(option: Option): boolean {
  return option.helpGroupHeading === 'Connection:';
}

function flagWords({ flags }: Words, applies: (option: Option) => boolean): string[] {
  return flags.flatMap(({ option, value = [] }) =>
    applies(option) ? [option.long ?? '', value].flat() : [],
  );
}

import type { MokvError } from '../../shared/errors.ts';
import { wrapError } from '../../shared/failures.ts';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import { shellWord } from '../../shared/text/shell-word.ts';
import { partitionArguments } from './partition-arguments.ts';

/** Adds a hint to a "too many arguments" error. `rest` holds the arguments after the command name. */
export function withExcessHint(error: MokvError, name: string, rest: readonly string[]): MokvError {
  if (errnoCodeOf(error.cause) !== 'commander.excessArguments') return error;
  const hint = hintFor(name, rest);
  return hint === undefined ? error : wrapError(error, { hint });
}

function hintFor(name: string, rest: readonly string[]): string | undefined {
  switch (name) {
    case 'set':
      return valueHint(partitionArguments(rest, []).operands);
    case 'cd':
    case 'ls':
    case 'tree':
      return folderHint(name, rest);
    case 'repl':
      return scriptHint(partitionArguments(rest, ['--continue']).operands);
    default:
      return undefined;
  }
}

function valueHint([key = '', ...words]: readonly string[]): string | undefined {
  if (words.length < 2) return undefined;
  // If the value looks like JSON, use a fixed example in the hint. The user's own text is no longer valid JSON, because
  // the shell has stripped its double quotes.
  const value = /^[[{]|^[\w-]+:/.test(words[0] ?? '') ? '{"a": 1}' : words.join(' ');
  return `put the value in quotes, as in: mokv set ${shellWord(key)} ${shellWord(value)}`;
}

function folderHint(name: string, rest: readonly string[]): string | undefined {
  const { operands, flags } = partitionArguments(rest, ['-f', '-l']);
  if (operands.length < 2) return undefined;
  const line = [name, ...flags.keys(), shellWord(operands.join(' '))].join(' ');
  return `put a name with spaces in quotes: ${line}`;
}

function scriptHint(operands: readonly string[]): string | undefined {
  const [file] = operands;
  if (file === undefined) return undefined;
  return operands.length === 1
    ? `to run a script: mokv repl < ${shellWord(file)}`
    : `to run a command: mokv repl -c ${shellWord(operands.map(shellWord).join(' '))}`;
}

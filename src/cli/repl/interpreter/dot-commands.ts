import { resolve } from 'node:path';
import { MokvError } from '../../../shared/errors.ts';
import { rethrowFileError } from '../../../shared/files/file-error.ts';
import { ownValue } from '../../../shared/own-value.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { type Row, twoColumns } from '../../framework/help/layout.ts';
import { write } from '../../framework/output/output.ts';
import type { Session } from '../session/session.ts';
import {
  applySetting,
  settingChoices,
  settingDescriptions,
  settingNames,
} from '../session/settings.ts';

/** The REPL interface available to dot commands. `runCommand` and `runFile` resolve with an exit code. */
export interface Shell {
  readonly session: Session;
  runCommand(words: readonly string[]): Promise<number>;
  runFile(path: string): Promise<number>;
}

interface DotCommand {
  readonly usage: string;
  readonly meaning: string;
  /** A dot command that runs other commands resolves with their exit code. */
  readonly run: (shell: Shell, words: readonly string[]) => Promise<number> | Promise<void>;
}

const settingCommands = Object.fromEntries(
  settingNames.map((name): [string, DotCommand] => {
    const [word = ''] = name.split(' ');
    const usage = `.${name} ${settingChoices[name].join('|')}`;
    const run = async ({ session }: Shell, words: readonly string[]): Promise<void> => {
      applySetting(session.settings, [word, ...words.map((one) => one.toLowerCase())]);
      await session.options.saveSettings?.();
    };
    return [word, { usage, meaning: settingDescriptions[name], run }];
  }),
);

const dotCommands: Readonly<Record<string, DotCommand>> = {
  help: {
    usage: '.help [COMMAND]',
    meaning: 'show this list, or help for a command',
    run: help,
  },
  show: { usage: '.show', meaning: 'show settings and connection', run: show },
  ...settingCommands,
  output: {
    usage: '.output [FILE]',
    meaning: 'send output to a file, or to stdout',
    run: redirect,
  },
  read: {
    usage: '.read FILE',
    meaning: 'run a script; stop on error',
    run: read,
  },
  context: {
    usage: '.context NAME',
    meaning: 'switch to another cluster',
    run: ({ session }, words) => session.useContext(exactlyOne('context', words)),
  },
  clear: {
    usage: '.clear',
    meaning: 'clear the screen',
    run: async ({ session }) => session.options.clearScreen?.(),
  },
  quit: {
    usage: '.quit',
    meaning: 'exit (same as Ctrl-D)',
    run: async ({ session }) => session.requestExit(),
  },
};

export const dotCommandNames: readonly string[] = Object.keys(dotCommands);

export function dotCommandMeaning(name: string): string {
  return dotCommands[name]?.meaning ?? '';
}

/** Returns the argument part of a dot command's usage, or undefined for an unknown command. */
export function dotCommandArguments(name: string): string | undefined {
  const command = ownValue(dotCommands, name);
  return command?.usage.slice(`.${name}`.length).trim();
}

/**
 * Normalizes a dot command (`.mode json`) or one of its aliases (`:set mode json`, `clear`, `quit`, `exit`). Returns
 * undefined for other commands.
 */
export function asDotCommand(words: readonly string[]): readonly string[] | undefined {
  const [typed = '', ...rest] = words;
  const first = typed.toLowerCase();
  if (first === ':set') return rest;
  if (/^(\.?exit|quit)$/.test(first) && rest.length === 0) return ['quit'];
  if (first === 'clear' && rest.length === 0) return ['clear'];
  return first.startsWith('.') ? [first.slice(1), ...rest] : undefined;
}

/** Runs a dot command and returns the exit code. Throws USAGE when there is no such command. */
export async function runDotCommand(shell: Shell, words: readonly string[]): Promise<number> {
  const [name = '', ...rest] = words;
  const command = ownValue(dotCommands, name);
  if (command !== undefined) return (await command.run(shell, rest)) ?? 0;
  const typed = shell.session.scriptLine ? '' : ` ${quoted(`.${name}`)}`;
  throw new MokvError('USAGE', `unknown command${typed}`, {
    hint: "run '.help' to list the REPL commands",
  });
}

async function help(shell: Shell, words: readonly string[]): Promise<number> {
  if (words.length > 0) return shell.runCommand(['help', ...words]);
  const rows = Object.values(dotCommands).map(
    ({ usage, meaning: description }): Row => [usage, description],
  );
  await write(
    shell.session.context.stdout,
    `${twoColumns(rows, '  ')}
  Tab, Right       complete (Esc closes the menu); accept the dim suggestion
  Up, Ctrl-R       browse history; lines starting with a space are not saved
  Ctrl-A, Ctrl-E   go to the line's start or end; Ctrl-W deletes, Ctrl-_ undoes
  Alt-Enter        add a line; Enter does so inside an open quote
  Ctrl-C           cancel the command, or discard the line
  Ctrl-L, Ctrl-D   clear the screen; exit

'help' lists the other commands, transactions (multi, exec) and repeats.
`,
  );
  return 0;
}

function show({ session }: Shell): Promise<void> {
  const { context, endpoints, security, production } = session.connection;
  const certificate = security.type === 'tls' ? security.cert.value : 'none, no TLS';
  const facts = twoColumns([
    ['context', context.value ?? '-'],
    ['endpoints', endpoints.value.join(',')],
    security.type === 'token'
      ? ['token', escapeLine(security.token.value)]
      : ['certificate', escapeLine(certificate)],
    ['production', production ? 'yes' : 'no'],
    ['output', escapeLine(session.output.path ?? 'terminal')],
    ...settingNames.map((name): Row => [name, session.settings[name]]),
  ]);
  return write(session.context.stdout, facts);
}

async function redirect({ session }: Shell, words: readonly string[]): Promise<void> {
  const path = atMostOne('output', words);
  if (path === undefined) session.output.closeFile();
  else await session.output.openFile(resolve(path));
}

function read({ runFile }: Shell, words: readonly string[]): Promise<number> {
  const path = exactlyOne('read', words);
  return runFile(path).catch(rethrowFileError('read', path));
}

function exactlyOne(name: string, words: readonly string[]): string {
  const word = atMostOne(name, words);
  if (word !== undefined) return word;
  throw new MokvError(
    'USAGE',
    `missing argument for .${name}: ${dotCommands[name]?.usage.split(' ')[1] ?? ''}`,
    {
      hint: "run '.help' to list the REPL commands",
    },
  );
}

function atMostOne(name: string, words: readonly string[]): string | undefined {
  if (words.length < 2) return words[0];
  throw new MokvError('USAGE', `.${name} accepts 1 argument, received ${words.length}`, {
    hint: 'quote names that contain spaces',
  });
}

import { MokvError } from '../../shared/errors.ts';
import { quoted } from '../../shared/quoted.ts';
import {
  applySetting,
  type Settings,
  settingChoices,
  settingMeanings,
  settingNames,
} from './settings.ts';

/** What the dot commands need of the session. */
export interface Shell {
  readonly settings: Settings;
  /** Saves the settings for the next session. */
  saveSettings(): Promise<void>;
  print(text: string): Promise<void>;
  /** Redirects the output of commands to a file, or back to the terminal. */
  redirect(path: string | undefined): Promise<void>;
  /** Runs the commands in a file and returns the exit code. */
  readFile(path: string): Promise<number>;
  useContext(name: string): Promise<void>;
  /** Names and values that describe the connection and the output. */
  facts(): Promise<readonly (readonly [name: string, value: string])[]>;
  runCommand(words: readonly string[]): Promise<number>;
  clearScreen(): Promise<void>;
  leave(): void;
}

interface DotCommand {
  readonly usage: string;
  readonly meaning: string;
  readonly run: (shell: Shell, words: readonly string[]) => Promise<number>;
}

const settingCommands = Object.fromEntries(
  settingNames.map((name): [string, DotCommand] => {
    const [word = ''] = name.split(' ');
    const usage = `.${name} ${settingChoices[name].join('|')}`;
    const run = async (shell: Shell, words: readonly string[]): Promise<number> => {
      applySetting(shell.settings, [word, ...words.map((one) => one.toLowerCase())]);
      await shell.saveSettings();
      return 0;
    };
    return [word, { usage, meaning: settingMeanings[name], run }];
  }),
);

const dotCommands: Readonly<Record<string, DotCommand>> = {
  help: {
    usage: '.help [COMMAND]',
    meaning: 'this list, or the help of a command',
    run: help,
  },
  show: { usage: '.show', meaning: 'settings and connection', run: show },
  ...settingCommands,
  output: {
    usage: '.output [FILE]',
    meaning: 'write data to a file, or stop that',
    run: async (shell, words) => done(shell.redirect(atMostOne('output', words))),
  },
  read: {
    usage: '.read FILE',
    meaning: 'run a file, up to its first error',
    run: async (shell, words) => shell.readFile(exactlyOne('read', words)),
  },
  context: {
    usage: '.context NAME',
    meaning: 'go on with another cluster',
    run: async (shell, words) => done(shell.useContext(exactlyOne('context', words))),
  },
  clear: {
    usage: '.clear',
    meaning: 'clear the screen',
    run: async (shell) => done(shell.clearScreen()),
  },
  quit: {
    usage: '.quit',
    meaning: 'leave, as Ctrl-D does',
    run: async (shell) => {
      shell.leave();
      return 0;
    },
  },
};

export const dotCommandNames: readonly string[] = Object.keys(dotCommands);

/** The arguments in the usage of a dot command; undefined when there is no such command. */
export function dotCommandArguments(name: string): string | undefined {
  const command = Object.hasOwn(dotCommands, name) ? dotCommands[name] : undefined;
  return command?.usage.slice(`.${name}`.length).trim();
}

/** Recognizes the forms of a dot command: `.mode json`, `:set mode json`, `clear`, `quit` and `exit`. */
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
  const command = Object.hasOwn(dotCommands, name) ? dotCommands[name] : undefined;
  if (command !== undefined) return command.run(shell, rest);
  throw new MokvError('USAGE', `unknown command ${quoted(`.${name}`)}`, {
    hint: "'.help' lists the commands of the shell",
  });
}

async function help(shell: Shell, words: readonly string[]): Promise<number> {
  if (words.length > 0) return shell.runCommand(['help', ...words]);
  const commands = Object.values(dotCommands);
  const width = Math.max(...commands.map(({ usage }) => usage.length));
  const lines = commands.map(({ usage, meaning }) => `  ${usage.padEnd(width)}  ${meaning}`);
  await shell.print(`${lines.join('\n')}

  Tab              completes commands, flags, keys and nodes
  Up, Ctrl-R       recall lines; one that starts with a blank is not saved
  Ctrl-A, Ctrl-E   go to the start and the end; Ctrl-W and Ctrl-U delete
  Ctrl-C           stops a command, or drops the line
  Ctrl-L, Ctrl-D   clear the screen; leave

'help' lists the other commands, transactions (multi, exec) and repeats.
`);
  return 0;
}

async function show(shell: Shell): Promise<number> {
  const settings = settingNames.map((name) => [name, shell.settings[name]] as const);
  const facts = [...(await shell.facts()), ...settings];
  const width = Math.max(...facts.map(([name]) => name.length));
  await shell.print(facts.map(([name, value]) => `${name.padEnd(width)}  ${value}\n`).join(''));
  return 0;
}

async function done(work: Promise<void>): Promise<number> {
  await work;
  return 0;
}

function exactlyOne(name: string, words: readonly string[]): string {
  const word = atMostOne(name, words);
  if (word !== undefined) return word;
  throw new MokvError('USAGE', `.${name} needs ${dotCommands[name]?.usage.split(' ')[1] ?? ''}`, {
    hint: "'.help' lists the commands of the shell",
  });
}

function atMostOne(name: string, words: readonly string[]): string | undefined {
  if (words.length < 2) return words[0];
  throw new MokvError('USAGE', `.${name} takes one word, and ${words.length} are given`, {
    hint: 'put quotes around a name with blanks',
  });
}

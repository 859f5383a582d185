import { isDeepStrictEqual } from 'node:util';
import type { Command, Option } from 'commander';
import { describe, expect, it } from 'vitest';
import { commandContext, runCommand } from '../../../../test/support/cli/command-run.ts';
import { configKeyNames, configKeys } from '../../../node/config/config-keys.ts';
import { visibleCommands } from '../command-context.ts';
import { commandPaths, loadProgram } from '../commander-tree.ts';
import { topicNames } from './topics.ts';

const context = commandContext();
const program = await loadProgram(context, visibleCommands(context));
const paths = commandPaths(program).map(([path]) => path);

/** The one command whose golden file has the full help. The other golden files omit the shared flags. */
const complete = 'count';
const sharedHelp = (await runCommand([complete, '--help'])).stdout.trimEnd().split('\n\n');

/** Strips the flags and notes that all commands share from a command's help. */
function ownHelp(help: string): string {
  const parts = help.trimEnd().split('\n\n').flatMap(ownPart);
  return `${parts.join('\n\n')}\n`;
}

function ownPart(part: string): string[] {
  const [heading = ''] = part.split('\n');
  if (heading.startsWith('Exit codes:')) return [`Exit codes: ${part.match(/\d+/g)?.join(' ')}`];
  const shared = sharedHelp.find((one) => one.startsWith(heading)) ?? '';
  if (part === shared) return heading.endsWith(':') ? [`${heading} as of ${complete}`] : [];
  if (!['Output:', 'Connection:'].includes(heading)) return [part];
  const own = flagsIn(part).filter((flag) => !flagsIn(shared).includes(flag));
  const missing = flagsIn(shared).filter((flag) => !part.includes(nameOf(flag)));
  const differences = [...own, ...missing.map((flag) => `without ${nameOf(flag)}`)];
  return [[`${heading} as of ${complete}`, ...differences].join('\n  ')];
}

/** Unwraps each flag and its description to one line, because wrapping depends on the other flags. */
function flagsIn(part: string): string[] {
  return Array.from(part.matchAll(/^ {2}-.*[ ]{2}.*(\n {3,}.*)*/gm), ([flag]) =>
    flag.trim().replaceAll(/\s+/g, ' '),
  );
}

function nameOf(flag: string): string {
  return /--[\w-]+/.exec(flag)?.[0] ?? flag;
}

/** Whether the flag accepts `word`, and passing it is equivalent to omitting the flag. */
function takes(command: Command, option: Option, word: string): boolean {
  const key = configKeyNames.find((name) => command.name() === 'serve' && name === option.name());
  if (key !== undefined) {
    const { rule, default: value } = configKeys[key];
    return word === value && rule.schema.safeParse(rule.form === 'list' ? [word] : word).success;
  }
  if (word.includes(' ')) return false;
  try {
    const value = option.parseArg?.(word, undefined) ?? word;
    return option.defaultValue === undefined || isDeepStrictEqual(value, option.defaultValue);
  } catch {
    return false;
  }
}

describe('help', () => {
  it.each(program.commands.map((command) => command.name()))(
    'of %s and its subcommands matches the golden file',
    async (name) => {
      const texts: string[] = [];
      for (const path of paths.filter((one) => `${one} `.startsWith(`${name} `))) {
        const { exit, stdout, stderr } = await runCommand([...path.split(' '), '--help']);
        expect({ exit, stderr }).toEqual({ exit: 0, stderr: '' });
        texts.push(path === complete ? stdout : ownHelp(stdout));
      }
      await expect(texts.join('\n\n')).toMatchFileSnapshot(`golden/${name}.txt`);
    },
  );

  it.each(commandPaths(program))(
    'of %s only shows defaults that its flags accept',
    (_, command) => {
      const refused = command.options.flatMap((option) => {
        const help = command.createHelp().optionDescription(option);
        const [, shown] = /default: "?(.*?)"?\)/.exec(help) ?? [];
        return shown === undefined || takes(command, option, shown)
          ? []
          : [`${option.long} ${shown}`];
      });
      expect(refused).toEqual([]);
    },
  );

  it.each(commandPaths(program))(
    'of %s with -h fits on 80x24, lists every subcommand and points to --help',
    async (path, command) => {
      const { exit, stdout } = await runCommand([...path.split(' '), '-h']);
      expect(exit).toBe(0);
      expect(stdout).toMatch(/^(.{0,80}\n){1,23}$/);
      expect(stdout).toContain(`'mokv ${path} --help'`);
      expect(stdout).toContain('Examples:');
      for (const one of command.commands) expect(stdout).toContain(`\n  ${one.name()} `);
    },
  );

  it.each(['get', 'serve', 'cert'])('of %s with -h matches the golden file', async (name) => {
    const { stdout } = await runCommand([name, '-h']);
    await expect(stdout).toMatchFileSnapshot(`golden/short-${name}.txt`);
  });

  it.each(commandPaths(program))('of %s with --help has every flag', async (path, command) => {
    const { stdout } = await runCommand([...path.split(' '), '--help']);
    const flags = command.options.filter(({ hidden }) => !hidden).map(({ long }) => long);
    expect(stdout.split(/[\s,]+/)).toEqual(expect.arrayContaining(flags));
  });

  it.each(topicNames())('on %s matches the golden file', async (topic) => {
    const { exit, stdout, stderr } = await runCommand(['help', topic]);
    expect({ exit, stderr }).toEqual({ exit: 0, stderr: '' });
    await expect(stdout).toMatchFileSnapshot(`golden/topic-${topic}.txt`);
  });

  it('of mokv matches the golden file with a flag, the help command or no command', async () => {
    const { stdout } = await runCommand(['--help']);
    await expect(stdout).toMatchFileSnapshot('golden/help.txt');
    expect(await runCommand(['help'])).toEqual({ exit: 0, stdout, stderr: '' });
    expect(await runCommand(['-h'])).toEqual({ exit: 0, stdout, stderr: '' });
    const terminal = { isTerminal: true, environment: { noColor: '1' } };
    expect(await runCommand([], terminal)).toEqual({ exit: 0, stdout, stderr: '' });
    expect(await runCommand([])).toEqual({ exit: 2, stdout: '', stderr: stdout });
  });

  it('of mokv lists every command and fits 80x24 with a row left for the prompt', async () => {
    const { stdout } = await runCommand(['help']);
    const names = program.commands.map((command) => command.name());
    expect(stdout.split(/\s+/)).toEqual(expect.arrayContaining(names));
    expect(stdout).toMatch(/^(.{0,80}\n){1,23}$/);
  });

  it.each([
    ['help', true],
    ['--color never help', false],
    ['--help --color=never', false],
  ])('of mokv as `%s` has colors on a terminal: %s', async (line, hasColors) => {
    const { stdout } = await runCommand(line.split(' '), { isTerminal: true });
    expect(stdout.includes('\x1b[')).toBe(hasColors);
  });

  it('of mokv uses 80 columns if the terminal size is unknown', async () => {
    const terminal = { isTerminal: true, columns: 0, environment: { noColor: '1' } };
    expect(await runCommand(['help'], terminal)).toEqual(await runCommand(['help']));
  });

  it('of all commands matches the golden file', async () => {
    const { exit, stdout } = await runCommand(['help', '--all']);
    expect(exit).toBe(0);
    await expect(stdout).toMatchFileSnapshot('golden/help-all.txt');
  });

  it('of a command is also given by help COMMAND', async () => {
    expect(await runCommand(['help', 'get'])).toEqual(await runCommand(['get', '--help']));
    expect(await runCommand(['help', 'member', 'list'])).toEqual(
      await runCommand(['member', 'list', '--help']),
    );
  });

  it.each(paths)('of %s fits 40 columns, except for its examples', async (path) => {
    const { stdout } = await runCommand([...path.split(' '), '--help'], {
      isTerminal: true,
      columns: 40,
    });
    const flags = stdout.slice(stdout.search(/^(Arguments|Command|Commands):$/m));
    const untilCodes = flags.slice(0, flags.indexOf('\nExit codes:'));
    const tooLong = untilCodes
      .split('\n')
      .filter((line) => Buffer.from(line, 'latin1').toString().length > 40 && line.startsWith(' '));
    expect(tooLong).toEqual([]);
  });
});

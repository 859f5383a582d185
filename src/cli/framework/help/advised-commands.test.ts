import { globSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { commandContext } from '../../../../test/support/cli/command-run.ts';
import { pages } from '../../../../test/support/manual/samples.ts';
import { visibleCommands } from '../command-context.ts';
import { commandPaths, loadProgram } from '../commander-tree.ts';
import { defaultSubcommandOf } from '../declare.ts';

const root = fileURLToPath(new URL('../../../..', import.meta.url));
const context = commandContext();
const commands = new Map(commandPaths(await loadProgram(context, visibleCommands(context))));

/** Finds quoted command lines that start with mokv and splits them at shell operators. */
function findSuggestedCommands(file: string): string[] {
  const text = readFileSync(`${root}/${file}`, 'utf8');
  const quoted = file.endsWith('.md')
    ? /`mokv ([^`]+)`/g
    : /hint(?:.*[:=+]\n)*.*(?<!\n *)'mokv ([a-z][^'\n]*)'/gi;
  // Stops at a flag whose name is not written out.
  const built = /sh`mokv ([a-z][^`]*?)(?: --\$|`)/g;
  const found = [...text.matchAll(quoted), ...text.matchAll(built)];
  return found.map(([, words = '']) => words.split(/ [|>&-]+ /)[0] ?? '');
}

/** Returns undefined if the command and its flags exist. */
function validateCommand(advised: string): string | undefined {
  // Flags may precede the command, and --config-file alone implies serve.
  const words = advised
    .replace(/^-e \S+ /, '')
    .replace(/^(?=--config-file)/, 'serve ')
    .split(/\s+/);
  const path = [words.slice(0, 3), words.slice(0, 2), words.slice(0, 1)]
    .map((some) => some.join(' '))
    .find((some) => commands.has(some));
  const command = path === undefined ? undefined : commands.get(path);
  if (command === undefined) return `there is no mokv ${advised}`;
  const flags = words
    .filter((word) => word.startsWith('--'))
    .map((word) => word.replace(/=.*/, ''));
  const known = [
    '--help',
    ...(defaultSubcommandOf(command) ?? command).options.map(({ long }) => long),
  ];
  const unknown = flags.find((flag) => !known.includes(flag));
  return unknown === undefined ? undefined : `mokv ${path} has no ${unknown}`;
}

it('every command mentioned in a hint or the manual is valid', () => {
  const sources = globSync('src/**/*.ts', { cwd: root });
  const advised = [...pages, ...sources.filter((file) => !file.endsWith('.test.ts'))]
    .flatMap(findSuggestedCommands)
    .filter((words) => !/^(COMMAND|help)( |$)/.test(words));
  expect(advised.length).toBeGreaterThan(30);
  expect(advised.flatMap((one) => validateCommand(one) ?? [])).toEqual([]);
});

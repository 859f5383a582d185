import { withoutRepeat } from '../../terminal/shell-words.ts';
import { commandIndex } from '../arguments/argv.ts';
import type { CommandEntry } from '../command-context.ts';

const common = { group: 'Keys', readOnly: true } as const;

/** Commands that are available only in the REPL. */
const folderCommands: readonly CommandEntry[] = [
  {
    ...common,
    name: 'cd',
    summary: 'Change the current folder',
    load: async () => ({ command: (await import('../keys/folders/cd.ts')).cdCommand }),
  },
  {
    ...common,
    name: 'pwd',
    summary: 'Print the current folder',
    load: async () => ({ command: (await import('../keys/folders/cd.ts')).pwdCommand }),
  },
  {
    ...common,
    name: 'ls',
    summary: 'List one level of a folder',
    load: () => import('../keys/folders/ls.ts'),
  },
  {
    ...common,
    name: 'tree',
    summary: 'Show a folder as a tree',
    load: () => import('../keys/folders/tree.ts'),
  },
];

export const folderCommandNames: readonly string[] = folderCommands.map(({ name }) => name);

/**
 * Adds the folder commands (`cd`, `ls`, etc.) to the command list. In interactive mode, the single-level `ls` takes
 * precedence over the `ls` alias of `list`. In scripts, `ls` remains an alias of `list`.
 */
export function withFolderCommands(
  commands: readonly CommandEntry[],
  isTyped: boolean,
): readonly CommandEntry[] {
  return [
    ...folderCommands.filter(({ name }) => isTyped || name !== 'ls'),
    ...commands.filter((entry) => !folderCommands.includes(entry)),
  ];
}

export function isFolderCommand(entry: CommandEntry | undefined): boolean {
  return entry !== undefined && folderCommands.includes(entry);
}

export function isCd(typed: readonly string[]): boolean {
  const words = withoutRepeat(typed);
  return words[commandIndex(words)]?.toLowerCase() === 'cd';
}

import { type CommandContext, shownCommands } from '../command-context.ts';
import { namesByGroup } from '../help/global-help.ts';
import { type Row, wrappedColumns } from '../help/layout.ts';
import { topicNames } from '../help-topics.ts';
import { dotCommandNames } from './dot-commands.ts';
import { folderCommandNames, isFolderCommand } from './folders/folder-commands.ts';

/** Names everything that the shell does, on one screen of 80 by 24. */
export function shellHelp(context: CommandContext): string {
  const rows: readonly Row[] = [
    ...namesByGroup(shownCommands(context).filter((entry) => !isFolderCommand(entry))),
    [
      'Folders',
      `${folderCommandNames.join(' ')}; keys are relative: a, ../a, or ~/a from the root`,
    ],
    ['Shell', dotCommandNames.map((name) => `.${name}`).join(' ')],
    ['Transaction', 'multi, then set, get, delete and ttl, then exec or discard'],
    ['Other tools', "keys 'a*', SETEX, MSET, kv get, endpoint health: help other-tools"],
    ['In sequence', 'get a; list b/ (up to the first that fails); 3 get a (3 times)'],
    ['Pipe', 'get a | jq .db (when typed, not in a script)'],
    ['Words', `set k "two\\nlines", set k 'as it is', set k @file, # a comment`],
    ['Typing', 'Tab completes, Up and Ctrl-R recall, Ctrl-C stops, Ctrl-D leaves'],
    ['More', `help COMMAND; .help for the shell; help ${topicNames().join(', ')}`],
  ];
  const lines = wrappedColumns(rows, context.stdout.columns);
  return `Commands are those of mokv without that word, in any letter case.\n\n${lines}`;
}

import { type CommandContext, visibleCommands } from '../../cli/framework/command-context.ts';
import { namesByGroup } from '../../cli/framework/help/global-help.ts';
import { type Row, wrappedColumns } from '../../cli/framework/help/layout.ts';
import { topicNames } from '../../cli/framework/help/topics.ts';
import { dotCommandNames } from './dot-commands.ts';

/** Summarizes all REPL features on one 80x24 screen. */
export function shellHelp(context: CommandContext): string {
  const { folderCommands } = context;
  const rows: readonly Row[] = [
    ...namesByGroup(visibleCommands(context).filter((entry) => !folderCommands.includes(entry))),
    [
      'Folders',
      `${folderCommands.map(({ name }) => name).join(' ')}; keys are relative: a, ../a, or ~/a from the root`,
    ],
    ['Shell', dotCommandNames.map((name) => `.${name}`).join(' ')],
    ['Transaction', 'multi, then set, get, delete and ttl, then exec or discard'],
    ['Other tools', "keys 'a*', SETEX, MSET, kv get, endpoint health: help other-tools"],
    ['In sequence', 'get a; list b/ (stops at the first error); 3 get a (3 times)'],
    ['Pipe', 'get a | jq .db (interactive only, not in scripts)'],
    ['Quoting', `set k "two\\nlines", set k 'literal', set k @file, # a comment`],
    ['Typing', 'Tab completes, Up and Ctrl-R recall, Ctrl-C cancels, Ctrl-D exits'],
    ['More', `help COMMAND; .help for the REPL; help ${topicNames().join(', ')}`],
  ];
  const lines = wrappedColumns(rows, context.stdout.columns);
  return `Type commands without the leading "mokv". Command names are case-insensitive.\n\n${lines}`;
}

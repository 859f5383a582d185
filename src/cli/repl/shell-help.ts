import { type CommandContext, shownCommands } from '../command-context.ts';
import { topicNames } from '../help/global-help.ts';
import { dotCommandNames } from './dot-commands.ts';

const limits = { labelColumns: 14 } as const;

/** Names everything that the shell does, on one screen of 80 by 24. */
export function shellHelp(context: CommandContext): string {
  const groups = Map.groupBy(shownCommands(context), ({ group = '' }) => group);
  const commands = (['Keys', 'Cluster', 'Node', 'Command line'] as const).map(
    (group) => [group, (groups.get(group) ?? []).map(({ name }) => name).join(' ')] as const,
  );
  const rows: readonly (readonly [label: string, text: string])[] = [
    ...commands,
    ['Shell', dotCommandNames.map((name) => `.${name}`).join(' ')],
    ['Transaction', 'multi, then set, get, delete and ttl, then exec or discard'],
    ['Other tools', "keys 'a*', SETEX, MSET, kv get, endpoint health: help other-tools"],
    ['In sequence', 'get a; list b/ (up to the first that fails); 3 get a (3 times)'],
    ['Pipe', 'get a | jq .db (when typed, not in a script)'],
    ['Words', `set k "two\\nlines", set k 'as it is', set k @file, # a comment`],
    ['Typing', 'Tab completes, Up and Ctrl-R recall, Ctrl-C stops, Ctrl-D leaves'],
    ['More', `help COMMAND; .help for the shell; help ${topicNames().join(', ')}`],
  ];
  const width = Math.max((context.stdout.columns ?? 80) - limits.labelColumns - 1, 20);
  const lines = rows.flatMap(([label, text]) =>
    wrapped(text, width).map(
      (line, index) => (index === 0 ? label : '').padEnd(limits.labelColumns) + line,
    ),
  );
  return `Commands are those of mokv without that word, in any letter case.\n\n${lines.join('\n')}\n`;
}

function wrapped(text: string, width: number): readonly string[] {
  return text.match(new RegExp(`\\S(?:.{0,${width - 1}}(?= |$)|\\S*)`, 'g')) ?? [];
}

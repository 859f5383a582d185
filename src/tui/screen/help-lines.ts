import { type Line, plain } from './styled-line.ts';

const keys: readonly (readonly [section: string, rows: readonly (readonly [string, string])[]])[] =
  [
    [
      'Moving',
      [
        ['1-9 Tab', 'the views, which the lower border names'],
        ['arrows j k g G', 'rows; also PgUp, PgDn, Home, End'],
        ['Enter', 'open a node, a prefix, a key, a lease'],
        ['Left Esc', 'back; out of a prefix, a search, the freeze'],
        ['q', 'quit'],
      ],
    ],
    [
      'Keys',
      [
        ['/', 'search the names of all keys; * and ? stand for anything'],
        ['v f', 'show values; tree or flat, and a value as text, JSON, hex'],
        ['w', 'watch the selected prefix beside every view; end that'],
        ['m', 'what has changed since a moment: 5m, 14:30, a revision'],
        ['c y', 'to the clipboard: the name, the value'],
      ],
    ],
    [
      'Changing, after W',
      [
        ['n', 'a new key'],
        ['e i', 'edit the value in $EDITOR, in the last line'],
        ['C R', 'copy the key, rename it'],
        ['T', 'set its time to live'],
        ['d Ctrl-D', 'delete the key or prefix; revoke the lease; break the lock'],
        ['t x', 'a node: make it the leader; promote, demote, remove, drain'],
      ],
    ],
    [
      'The command line',
      [
        [':', 'any command of the shell; :help lists them'],
        ['Tab Up Ctrl-R', 'complete; earlier lines; search them for what is typed'],
        ['Esc Ctrl-C', 'stop the command; close its output'],
        ['o', 'the output on the whole screen, and back'],
        [':watch PREFIX', 'as w'],
        [':changes 5m P', 'as m, for the prefix P'],
      ],
    ],
    [
      'Looking',
      [
        ['/', 'in other lists, filter: text, !text, column:text'],
        ['s S r', 'choose what to sort by; as it was; reversed'],
        ['z', 'freeze and go on; everything can still be looked at'],
        ['[ ]', 'one step back and forward in the last 15 minutes'],
        ['+ -', 'ask less often, more often'],
        ['Ctrl-W', 'wide columns'],
        ['n', 'Load: all nodes, one after the other'],
      ],
    ],
    [
      'The screen itself',
      [
        ['Ctrl-S', 'save what is shown as text and JSON'],
        ['Ctrl-R', 'connect anew'],
        ['Ctrl-L', 'draw anew'],
        ['Ctrl-Z', 'into the background; fg comes back'],
      ],
    ],
  ];

/** The help with every key. */
export const helpLines: readonly Line[] = keys.flatMap(([section, rows]) => [
  [{ text: ` ${section}`, bold: true, tone: 'leader' } as const],
  ...rows.map(
    ([names, what]): Line => [{ text: `   ${names.padEnd(16)}`, bold: true }, { text: what }],
  ),
  plain(''),
]);

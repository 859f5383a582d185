import type { ReactNode } from 'react';
import { type Line, plain } from '../../terminal/styled-text.ts';
import type { Area } from './layout.ts';
import { TextPane } from './pane.tsx';

export function HelpPane(props: { readonly area: Area; readonly scroll: number }): ReactNode {
  return <TextPane {...props} title="Help" hasFocus lines={helpLines} />;
}

const sections = {
  Navigation: {
    ': Esc': 'focus the console; go back (thick border = focus)',
    '1-9 Tab': 'switch views',
    'arrows j k g G': 'move; also PgUp, PgDn, Home, End',
    'Enter Right l': "open the selected row, or a version's diff",
    'Esc Left h': 'go back, clear the search, or unfreeze',
    Z: 'toggle full screen for the focused pane',
    'click wheel': 'select (click again to open); scroll',
    M: 'toggle the mouse (turn it off to select text)',
    'q Ctrl-C': 'quit; Ctrl-C first cancels a dialog, command or watch',
  },
  Console: {
    'get set ...': 'run any REPL command; help lists them',
    'Tab Up Ctrl-R': 'complete; browse history; search history',
    'PgUp PgDn Ctrl-O': 'scroll; toggle the console size',
    'Ctrl-C': 'stop the command, or clear the line',
    'watch PREFIX': 'watch a prefix; changes 5m PREFIX lists changes',
  },
  Keys: {
    '/': 'search key names (* and ? allowed); /= searches values',
    '/ n N': 'search key or node details; next, previous match',
    'v V': 'reveal or mask secrets; hide or show all values',
    f: 'toggle tree/flat or the value format',
    w: 'start or stop watching the selected folder',
    m: 'show changes since a time (5m, 14:30) or revision',
    'c y': 'copy the name or the value to the clipboard',
  },
  'Write shortcuts (enable with W)': {
    n: 'create a key',
    'e i': 'edit the value in $EDITOR or inline',
    'C R T': 'copy the key, rename it, set its TTL',
    u: 'revert to the selected version; in a diff, undo it',
    'd Ctrl-D': 'delete the key or folder; revoke the lease or lock',
    't x': 'make a node leader; promote, demote, remove, drain',
  },
  Viewing: {
    '/': 'filter other lists: text, !text, column:text',
    's S r': 'choose the sort column; reset; reverse',
    z: 'freeze or resume updates; navigation still works',
    '[ ]': 'step back or forward through the last 15 minutes',
    '+ -': 'increase or decrease the refresh interval',
    'Ctrl-W': 'toggle wide columns',
    n: 'in the Load view: cycle through the nodes',
  },
  Screen: {
    'Ctrl-S': 'save the screen as text and JSON',
    'Ctrl-R Ctrl-L': 'reconnect; redraw',
    'Ctrl-Z': 'suspend; resume with fg',
  },
  'In mokv dev --top': {
    K: 'SIGKILL the leader, or the node that you selected',
    U: 'start every node that is down',
    'kill NODE': 'kill a node; also stop (graceful), start, restart',
  },
} as const;

const colors: Line = [
  ...plain(' failure ', 'bad'),
  ...plain(' warning ', 'warning'),
  ...plain(' healthy ', 'good'),
  ...plain(' focus ', 'focus'),
  ...plain(' name ', 'name'),
  ...plain('  in diffs:'),
  ...plain(' removed ', 'removed'),
  ...plain(' added', 'added'),
];

const shortcuts = Object.entries(sections).flatMap(([section, keys]) => [
  plain(section, 'name'),
  ...Object.entries(keys).map(([key, what]) => [
    ...plain(` ${key.padEnd(18)}`, 'strong'),
    ...plain(what),
  ]),
  [],
]);

export const helpLines: readonly Line[] = [...shortcuts, plain('Colors', 'name'), colors];

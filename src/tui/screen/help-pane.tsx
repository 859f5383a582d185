import type { ReactNode } from 'react';
import { type Line, plain } from '../../terminal/styled-text.ts';
import type { Area } from './layout.ts';
import { TextPane } from './pane.tsx';

export function HelpPane(props: { readonly area: Area; readonly scroll: number }): ReactNode {
  return <TextPane {...props} title="Help" hasFocus lines={helpLines} />;
}

const sections = {
  Moving: {
    ': Esc': 'to the console and back; the thick border has the keys',
    '1-9 Tab': 'the views',
    'arrows j k g G': 'rows; also PgUp, PgDn, Home, End',
    'Enter Right': 'open a folder, a key, a node, an event, a lease',
    'Left Esc': 'back; out of a folder, a search, the freeze',
    Z: 'zoom the focused pane to the full screen, and back',
    'click wheel': 'focus and select, again to open; scroll',
    M: 'mouse off, to select text with it, and on again',
    'q Ctrl-C': 'quit; Ctrl-C first cancels a dialog, command or watch',
  },
  'The console': {
    'get set ...': 'any command of the shell; help lists them',
    'Tab Up Ctrl-R': 'complete; earlier lines; search them for what is typed',
    'PgUp PgDn Ctrl-O': 'scroll; make the console larger, and small again',
    'Ctrl-C': 'stop the command, or clear the line',
    'watch PREFIX': 'as w; changes 5m PREFIX is as m',
  },
  Keys: {
    '/': 'search the names of all keys, with * and ?; /= the values',
    '/ n N': 'in an open key or node: find text; next, previous match',
    'v f': 'hide values; folders or flat, and a value as text or hex',
    w: 'watch the selected folder beside every view; end that',
    m: 'what has changed since a moment: 5m, 14:30, a revision',
    'c y': 'to the clipboard: the name, the value',
  },
  'Changing with one key, after W': {
    n: 'a new key',
    'e i': 'edit the value in $EDITOR, in the last line',
    'C R T': 'copy the key, rename it, set its time to live',
    u: 'in an open key: revert to the selected version',
    'd Ctrl-D': 'delete the key or folder; revoke the lease or lock',
    't x': 'a node: make it leader; promote, demote, remove, drain',
  },
  Looking: {
    '/': 'in other lists, filter: text, !text, column:text',
    's S r': 'choose what to sort by; as it was; reversed',
    z: 'freeze and go on; everything can still be looked at',
    '[ ]': 'one step back and forward in the last 15 minutes',
    '+ -': 'ask less often, more often',
    'Ctrl-W': 'wide columns',
    n: 'Load: all nodes, one after the other',
  },
  'The screen itself': {
    'Ctrl-S': 'save what is shown as text and JSON',
    'Ctrl-R Ctrl-L': 'connect anew; draw anew',
    'Ctrl-Z': 'into the background; fg comes back',
  },
  'Under mokv dev --top': {
    K: 'kill the selected node, or else the leader, with SIGKILL',
    U: 'start every node that is down',
    'kill NODE': 'in the console; also stop (graceful), start, restart',
  },
} as const;

export const helpLines: readonly Line[] = Object.entries(sections).flatMap(([section, keys]) => [
  plain(section, 'leader'),
  ...Object.entries(keys).map(([key, what]) => [
    ...plain(` ${key.padEnd(18)}`, 'strong'),
    ...plain(what),
  ]),
  [],
]);

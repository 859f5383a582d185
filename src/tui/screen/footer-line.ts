import { type Charset, clip, printable, widthOf } from '../../terminal/terminal-text.ts';
import type { DashboardState, Prompt, Purpose, View } from '../state/state.ts';
import { ttlHint } from './prompt-keys.ts';
import { momentHint } from './screen-commands.ts';
import { joinFitting, type Line } from './styled-line.ts';

/** The last line: the typed text, or a notice, or the most useful keys. `scrolled` is the pane that the arrows move. */
export function footerLine(
  state: DashboardState,
  width: number,
  scrolled: 'help' | 'output' | 'detail' | undefined,
): Line {
  const { prompt, notice } = state.ui;
  const { charset } = state.setup;
  if (prompt !== undefined) return promptLine(prompt, width, charset);
  if (notice !== undefined) {
    const tone = notice.severity === 'warning' ? 'warning' : 'good';
    return [{ text: ` ${printable(notice.text, charset)}`, tone, bold: true }];
  }
  const hints = hintsOf(state, scrolled).map((hint): Line => {
    const [key, ...what] = hint.split(' ');
    return [
      { text: `${key}`, bold: true },
      { text: ` ${what.join(' ')}`, tone: 'dim' },
    ];
  });
  return [{ text: ' ' }, ...joinFitting(hints, width - 1)];
}

/** Shows the end of a long text, so that the cursor stays visible. */
function promptLine(
  { purpose, text, cursor, hint }: Prompt,
  width: number,
  charset: Charset,
): Line {
  const [name, emptyHint] = wordsOf(purpose);
  const label = clip(printable(name, charset), Math.floor(width / 2), charset);
  const characters = [...text].map((character) => printable(character, charset));
  const before = characters.slice(Math.max(cursor - width, 0), cursor);
  const reserved = hint.startsWith('  !') ? Math.min(widthOf(hint), width / 3) : 1;
  while (before.length > 0 && widthOf(label + before.join('')) > width - 1 - reserved)
    before.shift();
  const advice = [...printable(hint || (text === '' ? emptyHint : ''), charset)];
  const isAtEnd = cursor === characters.length;
  return [
    { text: label, bold: true },
    { text: before.join('') },
    { text: characters[cursor] ?? advice[0] ?? ' ', inverse: true },
    { text: characters.slice(cursor + 1, cursor + width).join('') },
    {
      text: advice.slice(isAtEnd ? 1 : 0).join(''),
      tone: hint.startsWith('  !') ? 'warning' : 'dim',
    },
  ];
}

/** What stands before the text, and behind it while it is empty. */
function wordsOf(purpose: Purpose): readonly [label: string, hint: string] {
  switch (purpose.type) {
    case 'filter':
      return ['/', ''];
    case 'command':
      return [':', ''];
    case 'answer':
      return ['answer: ', ''];
    case 'since':
      return ['changes since: ', momentHint];
    case 'newKey':
      return ['new key: ', ''];
    case 'value':
      return [`${purpose.key} = `, 'Enter alone opens the editor'];
    case 'copy':
      return ['copy to: ', ''];
    case 'rename':
      return ['rename to: ', ''];
    case 'ttl':
      return [`${purpose.key} expires in: `, ttlHint];
  }
}

const keyWrites = ['e edit', 'd delete', 'C copy', 'R rename', 'T ttl', 'i edit here'];

/** Each is a key and what it does, the most useful first: those that do not fit are left out. */
const viewHints: Readonly<Record<View, readonly string[]>> = {
  nodes: ['/ search keys', 'Enter detail', 'x actions'],
  load: ['n node', 'z freeze'],
  events: ['/ filter', 'Enter detail', 's sort'],
  keys: ['/ search', 'Enter open', 'v values', 'w watch', 'f tree'],
  raft: ['Enter detail', 'x actions', 's sort'],
  changes: ['m since', '/ filter', 'Enter open', 'z freeze'],
  leases: ['Enter keys', 'd revoke', '/ filter', 's sort'],
  locks: ['Enter open', 'd break', '/ filter'],
  sessions: ['/ filter', 's sort'],
};

function hintsOf(state: DashboardState, scrolled: string | undefined): readonly string[] {
  const { dialog, output, watch, writes } = state.ui;
  if (dialog !== undefined)
    return dialog.type === 'help' ? ['Esc back', 'j scroll'] : ['Esc cancel'];
  if (output !== undefined && (scrolled === 'output' || output.exitCode === undefined)) {
    const close = output.exitCode === undefined ? 'Esc stop' : 'Esc close';
    return [close, 'j/k/PgDn scroll', output.isLarge ? 'o smaller' : 'o larger', ': command'];
  }
  return [
    '? help',
    ': command',
    ...(watch?.isPinned ? ['w unwatch'] : []),
    ...(writes === 'off' ? ['W write'] : []),
    ...paneHints(state).filter((hint) => !(watch?.isPinned && hint === 'w watch')),
    'q quit',
  ];
}

function paneHints({ ui: { view, detail, writes }, setup }: DashboardState): readonly string[] {
  if (detail?.type === 'node') return ['Esc back', 'x actions'];
  if (detail !== undefined) {
    const changes = writes === 'on' ? keyWrites : [];
    return [
      'Esc back',
      ...(setup.isProduction ? ['v value'] : []),
      'f format',
      ...changes,
      'y yank',
    ];
  }
  if (writes === 'off') return viewHints[view];
  if (view === 'keys') return ['n new', ...keyWrites, ...viewHints.keys];
  return view === 'nodes' ? ['n new key', ...viewHints.nodes] : viewHints[view];
}

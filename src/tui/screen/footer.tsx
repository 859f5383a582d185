import { Box, Spacer } from 'ink';
import type { ReactNode } from 'react';
import { type Line, plain } from '../../terminal/styled-text.ts';
import { selectedEntry } from '../state/lists.ts';
import { hasChosenNode, interruptVerb, maskingOf, showsValues } from '../state/selectors.ts';
import type { DashboardState, Purpose, View } from '../state/state.ts';
import { timeOrRevisionHint, ttlHint } from '../state/time-or-revision.ts';
import { InputLine } from './input-line.tsx';
import { Row } from './row.tsx';

const newlineHint = 'Ctrl-O adds a line';

interface FooterProps extends Pick<DashboardState['ui'], 'view' | 'prompt' | 'notice'> {
  readonly width: number;
  readonly hints: Hints;
  /** Right-aligned hints, such as how to quit or go back, which are never hidden. */
  readonly pinnedHints: Hints;
}

export function footerProps(state: DashboardState): FooterProps {
  const { view, prompt, dialog, notice, size } = state.ui;
  const [hints, pinnedHints] = hintsOf(state);
  return {
    view,
    prompt: dialog ? undefined : prompt,
    notice,
    width: size.columns - 1,
    hints,
    pinnedHints,
  };
}

/** The bottom line. Shows the active prompt, a notice, or the most useful shortcuts. */
export function Footer({
  view,
  prompt,
  notice,
  width,
  hints,
  pinnedHints,
}: FooterProps): ReactNode {
  if (prompt !== undefined && prompt.purpose.type !== 'command') {
    const [label, placeholder = ''] = promptLabels(prompt.purpose, view);
    const isValue = prompt.purpose.type === 'value' && prompt.text !== '';
    const hint = prompt.hint || (isValue ? `   ${newlineHint}` : '');
    return (
      <InputLine
        label={` ${label}`}
        prompt={{ ...prompt, hint }}
        placeholder={placeholder}
        width={width}
      />
    );
  }
  if (notice !== undefined)
    return (
      <Row
        line={plain(` ${notice.text}`, notice.severity === 'warning' ? 'warning' : 'strong')}
        width={width}
      />
    );
  const available = width - pinnedHints.join('  ').length - 4;
  const fitting = hints.filter((_, at) => hints.slice(0, at + 1).join('  ').length <= available);
  return (
    <Box>
      <Row line={fitting.flatMap(hintLine)} width={width} />
      <Spacer />
      <Row line={pinnedHints.flatMap(hintLine)} width={width} />
    </Box>
  );
}

function hintLine(hint: string): Line {
  const space = hint.indexOf(' ');
  return [...plain(` ${hint.slice(0, space)}`, 'strong'), ...plain(`${hint.slice(space)} `, 'dim')];
}

function promptLabels(
  purpose: Exclude<Purpose, { type: 'command' }>,
  view: View,
): readonly [label: string, placeholder?: string] {
  switch (purpose.type) {
    case 'filter':
      return [
        '/',
        view === 'keys'
          ? 'text to search names, =text to search values'
          : 'text, !text or column:text',
      ];
    case 'find':
      return ['/', 'text to find; then n for the next match, N for the previous'];
    case 'since':
      return ['changes since: ', timeOrRevisionHint];
    case 'newKey':
      return ['new key: '];
    case 'value':
      return [`${purpose.key} = `, `leave empty for the editor; ${newlineHint}`];
    case 'copy':
    case 'rename':
      return [`${purpose.type} to: `];
    case 'ttl':
      return [`${purpose.key} expires in: `, ttlHint];
  }
}

/** Hints of the form "KEY action", most useful first. */
type Hints = readonly string[];

const keyWrites: Hints = ['e edit', 'd delete', 'C copy', 'R rename', 'T ttl', 'i edit here'];

const viewHints: Readonly<Record<View, Hints>> = {
  nodes: ['Enter detail', 'x actions'],
  load: ['n node', 'z freeze'],
  events: ['/ filter', 'Enter detail'],
  keys: ['/ search', 'Enter open', 'Left back', 'w watch', 'f flat'],
  raft: ['Enter detail', 'x actions', 's sort'],
  changes: ['m since', '/ filter', 'Enter diff', 'z freeze'],
  leases: ['Enter keys', 'd revoke', '/ filter', 's sort'],
  locks: ['Enter open', 'd break', '/ filter'],
  clients: ['j/k keys of a client', '/ filter', 's sort', 'z freeze'],
};

function hintsOf(state: DashboardState): readonly [hints: Hints, ways: Hints] {
  const { dialog, prompt, console } = state.ui;
  if (dialog?.type === 'confirm')
    return [[], [prompt ? 'Esc/Ctrl-C back to the text' : 'Esc/Ctrl-C cancel']];
  if (dialog !== undefined)
    return [
      dialog.type === 'help' ? ['j/k scroll'] : ['arrows move', 'Enter select'],
      ['Esc/Ctrl-C back'],
    ];
  const verb = interruptVerb(state);
  const interrupt = `Ctrl-C ${verb}`;
  if (prompt?.mode?.type === 'menu')
    return [['Tab/arrows select', 'Enter accept', 'Esc close'], [interrupt]];
  if (prompt?.mode?.type === 'search')
    return [['Ctrl-R older', 'Enter run', 'Esc cancel'], [interrupt]];
  if (prompt !== undefined) {
    const size = console.isLarge ? 'Ctrl-O smaller' : 'Ctrl-O larger';
    return [['Esc panes', 'Tab complete', 'PgUp/PgDn scroll', size, 'Up history'], [interrupt]];
  }
  return [
    [devHints(state), ': console', verb === 'quit' ? [] : interrupt, screenHints(state)].flat(),
    ['? help', quitHint(state)],
  ];
}

function screenHints(state: DashboardState): Hints {
  const { isZoomed, detail, watch, writes } = state.ui;
  const hint = valuesHint(state);
  return [
    isZoomed ? 'Z unzoom' : [],
    detail?.search ? 'n/N next/previous' : [],
    hint ?? [],
    writes === 'off' ? 'W write' : [],
    paneHints(state).filter((one) => !(watch?.isPinned && one === 'w watch')),
    hint === undefined ? 'v reveal' : [],
    isZoomed ? [] : 'Z zoom',
  ].flat();
}

/** Returns the hint for `v` if it is important enough to come first. */
function valuesHint(state: DashboardState): string | undefined {
  if (!showsValues(state)) return 'v values';
  if (state.ui.revealsSecrets) return 'v mask';
  const entry = state.ui.view === 'keys' ? selectedEntry(state) : undefined;
  const isMasked = entry?.type === 'key' && entry.value?.show(maskingOf(state)).isMasked;
  return isMasked ? 'v reveal' : undefined;
}

function quitHint({ setup }: DashboardState): string {
  if (setup.host === 'serve') return 'q stop node';
  return setup.host === 'repl' ? 'q back' : 'q quit';
}

function devHints(state: DashboardState): Hints {
  if (state.setup.host !== 'dev') return [];
  return [hasChosenNode(state) ? 'K kill node' : 'K kill leader', 'U restart'];
}

function paneHints({ ui: { view, detail, writes } }: DashboardState): Hints {
  if (detail?.type === 'node') return ['Esc back', '/ find', 'x actions'];
  if (detail?.change) return ['Esc back', 'u undo change', 'Enter key', '/ find'];
  if (detail !== undefined)
    return [
      'Esc back',
      'Enter diff',
      '/ find',
      'f format',
      ...(writes === 'on' ? ['u revert', ...keyWrites] : []),
      'y yank',
    ];
  return view === 'keys' && writes === 'on'
    ? ['n new', ...keyWrites, ...viewHints.keys]
    : viewHints[view];
}

import type { LineAdvice, OwnCommand } from '../../terminal/command-shell.ts';
import { type NodeVerb, nodeVerbs } from '../../terminal/dashboard-host.ts';
import { resolvePath } from '../../terminal/key-path.ts';
import { splitTyped, wordsOf } from '../../terminal/shell-words.ts';
import { showNotice } from '../state/actions.ts';
import { type DashboardState, views } from '../state/state.ts';
import { parseTimeOrRevision, timeOrRevisionHint } from '../state/time-or-revision.ts';
import { controlAction } from './dev-keys.ts';
import { effect, type KeyAction } from './key-action.ts';

/** The shortcuts of `mokv dev --top` also work as commands, because the console keeps the focus after a command. */
const devShortcuts = new Map<string, { readonly verb: NodeVerb; readonly hint: string }>([
  ['K', { verb: 'kill', hint: '  press Enter to kill the leader' }],
  ['U', { verb: 'start', hint: '  press Enter to start the stopped nodes' }],
]);

const quitWords = ['q', 'q!', 'quit', 'exit', '.quit', '.exit'];

/** Commands that exist only in the dashboard or behave differently than in the REPL. */
export function screenCommands({ setup }: DashboardState): readonly OwnCommand[] {
  const verbs = setup.host === 'dev' ? nodeVerbs : [];
  return [
    ...views.map((word) => ({ word, description: `Show the ${word} view` })),
    ...verbs.map((word) => ({ word, description: 'Control a node of this development cluster' })),
    { word: 'clear', description: 'Clear the console' },
    { word: 'quit', description: 'Quit the dashboard' },
  ];
}

/**
 * Maps a dashboard command to its actions. Returns undefined if the REPL should run the line instead, as for `watch`
 * with any flag other than --prefix.
 */
export function screenCommandActions(
  state: DashboardState,
  line: string,
): readonly KeyAction[] | undefined {
  const { commands, open, pipe } = splitTyped(line);
  const [[first = '', ...rest] = [], ...others] = wordsOf(commands);
  const operands = rest.filter((word) => word !== '--prefix');
  if (
    (open ?? pipe) !== undefined ||
    others.length > 0 ||
    operands.some((word) => word.startsWith('-'))
  )
    return undefined;
  const name = first.toLowerCase();
  const [one, two] = operands;
  const prefixOf = (path = ''): string => resolvePath(state.ui.console.folder, path);
  if (name === 'watch' && two === undefined) return watchActions(prefixOf(one));
  const verb =
    state.setup.host === 'dev' &&
    (devShortcuts.get(first)?.verb ?? nodeVerbs.find((word) => word === name));
  if (verb)
    return (one === undefined ? [one] : operands).map((node) => controlAction(state, verb, node));
  if (one === undefined) return wordActions(name);
  if (name === 'changes' && operands.length <= 2) return changesActions(state, one, prefixOf(two));
  return undefined;
}

/** Returns the hint for a dashboard command, or undefined to use the REPL's advice. */
export function screenCommandAdvice(
  { setup }: DashboardState,
  line: string,
): LineAdvice | undefined {
  const shortcut = setup.host === 'dev' ? devShortcuts.get(line)?.hint : undefined;
  const hint = line === 'changes ' ? `[since, ${timeOrRevisionHint}] [prefix]` : shortcut;
  if (hint === undefined && !quitWords.includes(line)) return undefined;
  return { marks: [{ start: 0, end: line.length, tone: 'strong' }], hint: hint ?? '' };
}

function wordActions(name: string): readonly KeyAction[] | undefined {
  if (quitWords.includes(name)) return [effect({ type: 'quit' })];
  if (name === 'clear' || name === '.clear') return [{ type: 'consoleCleared' }];
  const view = views.find((one, at) => one === name || `${at + 1}` === name);
  return view === undefined
    ? undefined
    : [{ type: 'promptAccepted' }, { type: 'viewChosen', view }];
}

function watchActions(prefix: string): readonly KeyAction[] {
  if (prefix.includes('*'))
    return [
      showNotice('warning', `patterns are not supported; try: watch ${prefix.split('*')[0]}`),
    ];
  return [{ type: 'watchPinned', prefix }];
}

function changesActions(
  state: DashboardState,
  moment: string,
  prefix: string,
): readonly KeyAction[] {
  const since = parseTimeOrRevision(moment, state.nowMs + state.stepMs);
  if (since === undefined)
    return [showNotice('warning', `changes requires a start time, ${timeOrRevisionHint}`)];
  return [{ type: 'changesShown', prefix, since }];
}

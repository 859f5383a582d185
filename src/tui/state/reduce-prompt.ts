import { expandTabs, printable, wrapLine } from '../../terminal/terminal-text.ts';
import type { UiAction } from './actions.ts';
import {
  type DashboardState,
  type Output,
  type Prompt,
  type Purpose,
  withList,
  withUi,
} from './state.ts';

const limits = {
  outputLinesMax: 5000,
  /** The borders of a pane and a blank on each side. */
  marginCells: 4,
} as const;

type PromptAction = Extract<UiAction, { readonly type: `prompt${string}` | `output${string}` }>;

/** The line that the user types, and what a command answers. */
export function reducePrompt(state: DashboardState, action: PromptAction): DashboardState {
  const { prompt } = state.ui;
  switch (action.type) {
    case 'promptOpened':
      return opened(state, action.purpose, action.text);
    case 'promptEdited':
      return prompt === undefined ? state : edited(state, prompt, action);
    case 'promptAdvised': {
      if (prompt?.text !== action.text) return state;
      const { hint = prompt.hint, candidates = prompt.candidates } = action;
      return withUi(state, { prompt: { ...prompt, hint, candidates } });
    }
    case 'promptAccepted':
      return withUi(state, { prompt: undefined });
    case 'outputOpened': {
      const empty = { lines: [], dropped: 0, exitCode: undefined, scroll: undefined };
      return withUi(state, {
        output: { title: action.title, ...empty, isLarge: false },
        notice: undefined,
      });
    }
    case 'outputWritten':
      return withOutput(state, (output) => written(state, output, action.lines));
    case 'outputEnded':
      return withOutput(state, () => ({ exitCode: action.exitCode }));
    case 'outputToggled':
      return withOutput(state, ({ isLarge }) => ({ isLarge: !isLarge }));
  }
}

/** Esc closes a prompt and restores the previous filter. */
export function withoutPrompt(state: DashboardState, { purpose }: Prompt): DashboardState {
  const closed = withUi(state, { prompt: undefined });
  return purpose.type === 'filter' ? withFilter(closed, purpose.before) : closed;
}

/** Another search of the keys begins at its first hit. */
export function withFilter(state: DashboardState, filter: string): DashboardState {
  const { view, lists, keys } = state.ui;
  if (view === 'load' || lists[view].filter === filter) return state;
  if (view !== 'keys') return withList(state, view, { filter });
  const atFirst = withUi(state, { keys: { ...keys, anchor: { type: 'first' } } });
  return withList(atFirst, view, { filter, selectedId: undefined });
}

/** The width of the lines of the output. */
export function outputColumns({ ui }: DashboardState): number {
  return Math.max(ui.size.columns - limits.marginCells, 1);
}

function opened(state: DashboardState, purpose: Purpose, text: string): DashboardState {
  const prompt = { purpose, text, cursor: [...text].length, hint: '', candidates: [] };
  return withUi(state, { prompt, notice: undefined });
}

function edited(
  state: DashboardState,
  prompt: Prompt,
  { text, cursor }: { readonly text: string; readonly cursor: number },
): DashboardState {
  const typed = withUi(state, { prompt: { ...prompt, text, cursor, hint: '', candidates: [] } });
  return prompt.purpose.type === 'filter' ? withFilter(typed, text) : typed;
}

function withOutput(
  state: DashboardState,
  changeOf: (output: Output) => Partial<Output>,
): DashboardState {
  const { output } = state.ui;
  return output === undefined
    ? state
    : withUi(state, { output: { ...output, ...changeOf(output) } });
}

function written(state: DashboardState, output: Output, added: readonly string[]): Partial<Output> {
  const lines = [...output.lines];
  let { dropped } = output;
  for (const line of added) {
    const isFull = lines.length >= limits.outputLinesMax;
    const text = isFull ? '' : printable(expandTabs(line), state.setup.charset);
    for (const part of wrapLine(text, outputColumns(state))) {
      if (lines.length < limits.outputLinesMax) lines.push(part);
      else dropped += 1;
    }
  }
  return { lines, dropped };
}

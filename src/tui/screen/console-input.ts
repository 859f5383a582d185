import { layoutEditor, type Row, type Viewport } from '../../terminal/editor/layout.ts';
import { type Line, plain, type Span } from '../../terminal/styled-text.ts';
import { consolePrompt } from '../state/reduce-console.ts';
import type { ConsoleState, Prompt } from '../state/state.ts';

export const placeholder = 'get, set, delete, list, help';

/** Returns the rows of the console's input and of its menu. */
export function consoleInput(
  { activity, folder }: ConsoleState,
  editor: Prompt,
  viewport: Viewport,
): readonly Line[] {
  const isAsking = activity === 'asking';
  const prompt = plain(isAsking ? 'answer: ' : consolePrompt(folder), 'focus');
  const hint = editor.hint || (editor.text === '' && !isAsking ? ` ${placeholder}` : '');
  return layoutEditor({ editor, prompt, marks: editor.marks, hint }, viewport).map(toLine);
}

/** Ink creates a node for each span, so join the cells of one tone. */
function toLine(cells: Row): Line {
  const spans: Span[] = [];
  for (const { text, tone: own, isCursor } of cells) {
    const tone = isCursor ? 'current' : own;
    const before = spans.at(-1)?.tone === tone ? spans.pop()?.text : '';
    spans.push({ text: before + text, tone });
  }
  return spans;
}

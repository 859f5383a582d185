import { type ReactNode, use } from 'react';
import { type Line, plain } from '../../terminal/styled-text.ts';
import { graphemeAt } from '../../terminal/terminal-text.ts';
import { wrapSpans } from '../../terminal/value-lines.ts';
import type { Prompt } from '../state/state.ts';
import { type Area, clampScroll, contentArea, scrollTo } from './layout.ts';
import { TextPane } from './pane.tsx';
import { ThemeContext } from './theme.ts';

interface DraftPaneProps {
  readonly area: Area;
  /** The key being edited. */
  readonly name: string;
  /** Notes pinned above the scrolling text. */
  readonly notes: readonly string[];
  readonly prompt: Pick<Prompt, 'text' | 'cursor'>;
  readonly hasFocus: boolean;
}

/** The inline editor pane, shown for a multiline value or after a failed save. */
export function DraftPane({ area, name, notes, prompt, hasFocus }: DraftPaneProps): ReactNode {
  const { charset } = use(ThemeContext);
  const { width, height } = contentArea(area);
  const lines = linesWithCursor(prompt).flatMap((line) => wrapSpans(line, { width, charset }));
  const cursorLine = lines.findIndex((line) => line.some(({ tone }) => tone === 'current'));
  const above = notes
    .flatMap((note) => wrapSpans(plain(note, 'warning'), { width, charset }))
    .slice(0, height - 1);
  const available = height - above.length;
  const scroll = clampScroll(scrollTo(cursorLine, available), lines.length, available);
  return (
    <TextPane
      area={area}
      title={`Editing ${name}`}
      hasFocus={hasFocus}
      lines={lines.toSpliced(scroll, 0, ...above)}
      scroll={scroll}
    />
  );
}

function linesWithCursor({ text, cursor }: DraftPaneProps['prompt']): readonly Line[] {
  let left = cursor;
  return text.split('\n').map((line) => {
    const at = left;
    left -= line.length + 1;
    if (at < 0 || at > line.length) return plain(line);
    const next = graphemeAt(line, at)?.end ?? at;
    return [
      ...plain(line.slice(0, at)),
      ...plain(line.slice(at, next) || ' ', 'current'),
      ...plain(line.slice(next)),
    ];
  });
}

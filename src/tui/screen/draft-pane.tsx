import { type ReactNode, use } from 'react';
import { type Line, plain } from '../../terminal/styled-text.ts';
import { wrapSpans } from '../../terminal/value-lines.ts';
import type { Prompt } from '../state/state.ts';
import { type Area, inside, scrollTo } from './layout.ts';
import { TextPane } from './pane.tsx';
import { ThemeContext } from './theme.ts';

interface DraftPaneProps {
  readonly area: Area;
  /** The key that is edited. */
  readonly name: string;
  readonly prompt: Pick<Prompt, 'text' | 'cursor'>;
  readonly hasFocus: boolean;
}

/** A value of several lines while it is edited inline, with the cursor. */
export function DraftPane({ area, name, prompt, hasFocus }: DraftPaneProps): ReactNode {
  const { charset } = use(ThemeContext);
  const { width, height } = inside(area);
  const lines = linesWithCursor(prompt).flatMap((line) => wrapSpans(line, { width, charset }));
  const cursorLine = lines.findIndex((line) => line.some(({ tone }) => tone === 'current'));
  return (
    <TextPane
      area={area}
      title={`Editing ${name}`}
      hasFocus={hasFocus}
      lines={lines}
      scroll={scrollTo(cursorLine, height)}
    />
  );
}

function linesWithCursor({ text, cursor }: DraftPaneProps['prompt']): readonly Line[] {
  let left = cursor;
  return text.split('\n').map((line) => {
    const characters = [...line];
    const at = left;
    left -= characters.length + 1;
    if (at < 0 || at > characters.length) return plain(line);
    return [
      ...plain(characters.slice(0, at).join('')),
      ...plain(characters[at] ?? ' ', 'current'),
      ...plain(characters.slice(at + 1).join('')),
    ];
  });
}

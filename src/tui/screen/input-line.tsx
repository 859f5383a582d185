import { Text } from 'ink';
import { type ReactNode, use } from 'react';
import {
  clip,
  graphemeAt,
  graphemesOf,
  printableInput,
  widthOf,
} from '../../terminal/terminal-text.ts';
import type { Prompt } from '../state/state.ts';
import { ThemeContext, useCoverable, useStyle } from './theme.ts';

interface InputLineProps {
  readonly label: string;
  readonly prompt: Pick<Prompt, 'text' | 'cursor' | 'hint' | 'isRejected'>;
  /** Shown instead of the hint while the input is empty. */
  readonly placeholder?: string;
  readonly width: number;
}

/** A single-line text input. Long text scrolls to keep the cursor visible. */
export function InputLine({
  label,
  prompt: { text, cursor, hint, isRejected },
  placeholder = '',
  width,
}: InputLineProps): ReactNode {
  const { charset } = use(ThemeContext);
  const styleOf = useStyle();
  const coverable = useCoverable();
  const shown = (some: string, cells: number): string =>
    coverable(clip(printableInput(some, charset), cells, charset));
  const name = shown(label, Math.floor(width / 2));
  const next = graphemeAt(text, cursor)?.end ?? cursor;
  const advice = [...(hint || (text === '' ? ` ${placeholder}` : ''))];
  const under = printableInput(text.slice(cursor, next) || (advice.shift() ?? ' '), charset);
  const available = width - widthOf(name + under);
  const typed = [...text.slice(0, cursor)].slice(-width).join('');
  const kept = graphemesOf(typed).map((one) => printableInput(one, charset));
  while (kept.length > 0 && widthOf(kept.join('')) > (isRejected ? available / 2 : available))
    kept.shift();
  const before = coverable(kept.join(''));
  const after = shown([...text.slice(next)].slice(0, width).join(''), available - widthOf(before));
  return (
    <Text wrap="truncate">
      <Text {...styleOf('focus')}>{name}</Text>
      {before}
      <Text inverse>{under}</Text>
      {after}
      <Text {...styleOf(isRejected ? 'warning' : 'dim')}>
        {shown(advice.join(''), available - widthOf(before + after))}
      </Text>
    </Text>
  );
}

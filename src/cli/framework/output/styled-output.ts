import type { ChalkInstance } from 'chalk';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { type Line, type Span, type Style, styles } from '../../../terminal/styled-text.ts';
import type { LocalRun } from '../command-context.ts';
import { colorLevel, loadChalk } from './color.ts';
import { writeRaw } from './output.ts';
import { screenOf } from './value-output.ts';

/** Escapes and prints the lines, with styles if stdout supports color. */
export async function writeStyledLines(
  { stdout, options, environment }: LocalRun,
  lines: readonly Line[],
): Promise<void> {
  const escaped = lines.map((line) =>
    line.map(({ text, tone }) => ({ text: escapeLine(text), tone })),
  );
  const screen = screenOf(stdout, options);
  if (screen) return screen.show(escaped);
  const paint = await loadChalk(colorLevel(options, environment, stdout));
  await writeRaw(stdout, paintLines(escaped, paint));
}

export function paintLines(lines: readonly Line[], paint: ChalkInstance): string {
  const painted = ({ text, tone }: Span): string => paintText(text, styles[tone], paint);
  return lines.map((line) => `${line.map(painted).join('')}\n`).join('');
}

export function paintText(text: string, style: Style, paint: ChalkInstance): string {
  const { color, bold, dimColor, inverse, underline } = style;
  const colored = color === undefined ? text : paint[color](text);
  if (inverse) return paint.inverse(colored);
  if (bold) return paint.bold(underline ? paint.underline(colored) : colored);
  return dimColor ? paint.dim(colored) : colored;
}

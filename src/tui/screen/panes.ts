import type { Charset } from '../../terminal/terminal-text.ts';
import { clipLine, fitLine, type Line, lineWidth } from './styled-line.ts';

/**
 * A titled area of the screen. Each line begins with a cell for a mark, and is cut off where it
 * does not fit.
 */
export interface Pane {
  readonly title: Line;
  readonly lines: readonly Line[];
}

/** The inside of a pane. The width is in cells, with the one for a mark. */
export interface Area {
  readonly width: number;
  readonly height: number;
}

/** One or two panes beside each other; `height` is without borders. */
export interface Band {
  readonly panes: readonly [Pane] | readonly [Pane, Pane];
  readonly height: number;
}

/** Width of the lines in a pane; the last cell stays blank. */
export function innerWidth(width: number): number {
  return width - 2;
}

/** The column at which the second of two panes begins. */
export function splitAt(width: number): number {
  return Math.floor(width / 2);
}

/**
 * Draws bands below each other. The result has one line more than the sum of the heights and the
 * number of bands. `foot` stands in the last line.
 */
export function drawBands(
  bands: readonly Band[],
  {
    width,
    charset,
    foot = [],
  }: { readonly width: number; readonly charset: Charset; readonly foot?: Line },
): readonly Line[] {
  const glyphs = glyphsOf(charset);
  const frame = { width, charset, glyphs, foot };
  const lines = bands.flatMap((band, at) => [
    border(frame, { above: bands[at - 1], below: band }),
    ...Array.from({ length: band.height }, (_, row) => bandLine(frame, band, row)),
  ]);
  return [...lines, border(frame, { above: bands.at(-1), below: undefined })];
}

interface FrameStyle {
  readonly width: number;
  readonly charset: Charset;
  readonly glyphs: Glyphs;
  readonly foot: Line;
}

function border(
  { width, charset, glyphs, foot }: FrameStyle,
  { above, below }: { readonly above: Band | undefined; readonly below: Band | undefined },
): Line {
  const [left, right] =
    above === undefined
      ? [glyphs.topLeft, glyphs.topRight]
      : below === undefined
        ? [glyphs.bottomLeft, glyphs.bottomRight]
        : [glyphs.middleLeft, glyphs.middleRight];
  const joint =
    below === undefined && foot.length > 0
      ? undefined
      : jointOf(glyphs, isSplit(above), isSplit(below));
  const at = splitAt(width);
  const rule = (title: Line, cells: number): Line => {
    const shown = clipLine(title, cells, charset);
    const rest = glyphs.horizontal.repeat(Math.max(cells - lineWidth(shown), 0));
    return [...shown, { text: rest, tone: 'dim' }];
  };
  const [first, second] = below?.panes ?? [];
  return [
    { text: left, tone: 'dim' },
    ...(joint === undefined
      ? rule(first?.title ?? foot, width - 2)
      : [
          ...rule(first?.title ?? [], at - 1),
          { text: joint, tone: 'dim' } as const,
          ...rule(second?.title ?? [], width - at - 2),
        ]),
    { text: right, tone: 'dim' },
  ];
}

/**
 * The character where a border between two panes meets a horizontal line; undefined when none does.
 */
function jointOf(glyphs: Glyphs, above: boolean, below: boolean): string | undefined {
  if (above) return below ? glyphs.cross : glyphs.up;
  return below ? glyphs.down : undefined;
}

function isSplit(band: Band | undefined): boolean {
  return band?.panes.length === 2;
}

function bandLine({ width, charset, glyphs }: FrameStyle, { panes }: Band, row: number): Line {
  const bar = { text: glyphs.vertical, tone: 'dim' } as const;
  const [first, second] = panes;
  const at = second === undefined ? width - 1 : splitAt(width);
  const left = fitLine(first.lines[row] ?? [], at - 1, charset);
  if (second === undefined) return [bar, ...left, bar];
  return [bar, ...left, bar, ...fitLine(second.lines[row] ?? [], width - at - 2, charset), bar];
}

/** Characters for borders and marks, each one cell wide. */
interface Glyphs {
  readonly horizontal: string;
  readonly vertical: string;
  readonly topLeft: string;
  readonly topRight: string;
  readonly middleLeft: string;
  readonly middleRight: string;
  readonly bottomLeft: string;
  readonly bottomRight: string;
  /** Where a border between two panes begins below the line, ends above it, or crosses it. */
  readonly down: string;
  readonly up: string;
  readonly cross: string;
  readonly selected: string;
}

const unicode: Glyphs = {
  horizontal: '─',
  vertical: '│',
  topLeft: '┌',
  topRight: '┐',
  middleLeft: '├',
  middleRight: '┤',
  bottomLeft: '└',
  bottomRight: '┘',
  down: '┬',
  up: '┴',
  cross: '┼',
  selected: '▸',
};

const ascii: Glyphs = {
  horizontal: '-',
  vertical: '|',
  topLeft: '+',
  topRight: '+',
  middleLeft: '+',
  middleRight: '+',
  bottomLeft: '+',
  bottomRight: '+',
  down: '+',
  up: '+',
  cross: '+',
  selected: '>',
};

export function glyphsOf(charset: Charset): Glyphs {
  return charset === 'ascii' ? ascii : unicode;
}

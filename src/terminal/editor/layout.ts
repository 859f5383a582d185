import type { LineAdvice, Mark } from '../command-shell.ts';
import { type Line, plain, type Span, type Tone, textOf } from '../styled-text.ts';
import {
  type Charset,
  clip,
  graphemesOf,
  padTo,
  printable,
  printableInput,
  shortenMiddle,
  widthOf,
} from '../terminal-text.ts';
import type { Editor, Menu } from './editor-state.ts';
import { menuRows } from './menu.ts';
import { lineEnd, lineStart } from './text-edits.ts';

const continuationPrompt = '... ';

/** One grapheme on the screen. */
export interface Cell extends Span {
  readonly isCursor?: true;
}

/** The cells of one screen row. The first cell of a wrapped line's later rows has `isContinuation`. */
export type Row = readonly Cell[];

export interface EditorView extends LineAdvice {
  readonly editor: Editor;
  readonly prompt: Line;
}

export interface Viewport {
  readonly columns: number;
  /** The most rows to use. */
  readonly rows: number;
  readonly charset: Charset;
}

/** Lays out the input and, below it, the menu or the search. Exactly one cell is the cursor. */
export function layoutEditor(view: EditorView, viewport: Viewport): readonly Row[] {
  const { columns, rows, charset } = viewport;
  const below = modeLines(view.editor, viewport).slice(0, rows - 1);
  const input = inputRows(view, { ...viewport, rows: rows - below.length });
  return [...input, ...below.map((line) => clipCells(cellsOf(line, charset), columns - 1))];
}

/** Breaks a line where a terminal would. */
export function wrapCells(cells: readonly Cell[], columns: number): readonly Row[] {
  const rows: Cell[][] = [];
  let used = Number.POSITIVE_INFINITY;
  for (const { isContinuation: _, ...cell } of cells) {
    used += widthOf(cell.text);
    if (used <= columns) rows.at(-1)?.push(cell);
    else {
      rows.push([rows.length === 0 ? cell : { ...cell, isContinuation: true }]);
      used = widthOf(cell.text);
    }
  }
  return rows;
}

export function cellsOf(line: Line, charset: Charset): readonly Cell[] {
  return line.flatMap(({ text, tone }) =>
    graphemesOf(printableInput(text, charset)).map((one) => ({ text: one, tone })),
  );
}

function clipCells(cells: readonly Cell[], width: number): Row {
  return width < 1 ? [] : (wrapCells(cells, width)[0] ?? []);
}

/** Input that is taller than the viewport scrolls with the cursor, and says how much is hidden. */
function inputRows(view: EditorView, viewport: Viewport): readonly Row[] {
  const { rows: height, columns, charset } = viewport;
  const { text } = view.editor;
  const all = linesNearCursor(view.editor, viewport).flatMap(([start, end]) =>
    wrapCells(lineCells(view, start, end, viewport), columns).map((row) => ({ row, start })),
  );
  const cursorRow = all.findIndex(({ row }) => row.some(({ isCursor }) => isCursor));
  const top = Math.max(Math.min(cursorRow - Math.floor(height / 2), all.length - height), 0);
  const shown = all.slice(top, top + height);
  // A row continues the one above only if that is on the screen too.
  const firstText = top > 0 && height >= 3 ? 1 : 0;
  const rows = shown.map(({ row }, at) =>
    at > firstText ? row : (wrapCells(row, columns)[0] ?? []),
  );
  if (height < 3 || all.length <= height) return rows;
  const note = (hidden: string, where: string): Row => {
    const lines = hidden.split('\n').length;
    const amount = lines > 1 ? `${lines} lines` : 'more';
    return clipCells(cellsOf(plain(`(${amount} ${where})`, 'dim'), charset), columns - 1);
  };
  if (top > 0) rows[0] = note(text.slice(0, shown[0]?.start), 'above');
  if (top + height < all.length) rows[height - 1] = note(text.slice(shown.at(-1)?.start), 'below');
  return rows;
}

/**
 * Returns the ranges of the lines that can be on the screen, so that a key costs the same after a paste of any size.
 * A huge line is cut at fixed offsets, which keeps its rows in place while the cursor moves.
 */
function linesNearCursor(
  { text, cursor }: Editor,
  { columns, rows }: Viewport,
): [number, number][] {
  const screenful = 2 * columns * rows;
  let start = lineStart({ text, cursor });
  for (let above = 0; above < rows && start > 0; above += 1)
    start = lineStart({ text, cursor: start - 1 });
  start += Math.max(Math.floor((cursor - start) / screenful) - 1, 0) * screenful;
  const last = Math.min(cursor + screenful, text.length);
  const lines: [number, number][] = [];
  while (start <= last && lines.length <= 2 * rows) {
    const end = Math.min(lineEnd({ text, cursor: start }), last);
    lines.push([start, end]);
    start = end + 1;
  }
  return lines;
}

function lineCells(view: EditorView, start: number, end: number, viewport: Viewport): Cell[] {
  const { editor, prompt, hint } = view;
  const { charset, columns } = viewport;
  const { text, cursor } = editor;
  const aligned = continuationPrompt.padStart(Math.min(widthOf(textOf(prompt)), columns / 4));
  const cells = [...cellsOf(start === 0 ? prompt : plain(aligned, 'dim'), charset)];
  const marks = marksOf(view).filter((mark) => mark.start < end && mark.end > start);
  let at = start;
  for (const grapheme of graphemesOf(text.slice(start, end))) {
    const tone: Tone =
      marks.findLast((mark) => mark.start <= at && at < mark.end)?.tone ?? 'normal';
    const isAtCursor = at <= cursor && cursor < at + grapheme.length;
    const own = cellsOf(plain(grapheme, tone), charset);
    cells.push(...(isAtCursor ? withCursor(own) : own));
    at += grapheme.length;
  }
  if (cursor !== end) return cells;
  const free = columns - 1 - widthOf(textOf(wrapCells(cells, columns).at(-1) ?? []));
  const isHinted = end === text.length && editor.mode?.type !== 'search';
  const shown = isHinted ? clip(printableInput(hint, charset), free, charset) : '';
  const hinted = cellsOf(plain(shown, 'dim'), charset);
  return [...cells, ...withCursor(hinted)];
}

function withCursor([first = { text: ' ', tone: 'normal' }, ...rest]: Row): Row {
  return [{ ...first, isCursor: true }, ...rest];
}

function marksOf({ marks, editor: { mode, text, cursor } }: EditorView): readonly Mark[] {
  if (mode?.type !== 'search' || cursor === text.length) return marks;
  return [...marks, { start: cursor, end: cursor + mode.query.length, tone: 'match' }];
}

function modeLines({ mode }: Editor, viewport: Viewport): readonly Line[] {
  if (mode?.type === 'menu') return menuLines(mode, viewport);
  if (mode?.type !== 'search') return [];
  const status = mode.isFailing ? plain('  no more matches', 'warning') : [];
  return [[...plain('search history: ', 'dim'), ...plain(mode.query, 'strong'), ...status]];
}

function menuLines(menu: Menu, { columns, rows, charset }: Viewport): readonly Line[] {
  const { candidates, selected, isCutOff } = menu;
  const fits = !isCutOff && candidates.length <= Math.min(menuRows, rows - 1);
  const height = fits ? candidates.length : Math.max(Math.min(menuRows, rows - 2), 1);
  const top = Math.max(Math.min(selected - Math.floor(height / 2), candidates.length - height), 0);
  const labels = candidates.map(({ label }) => printable(label, charset));
  const share = candidates.some(({ description }) => description.length > 16) ? 0.5 : 0.75;
  const width = Math.min(Math.max(0, ...labels.map(widthOf)), Math.floor(columns * share));
  const lines = candidates.slice(top, top + height).map(({ description, tone }, offset): Line => {
    const isSelected = top + offset === selected;
    const label = shortenMiddle(labels[top + offset] ?? '', width, charset);
    const mark = charset === 'ascii' ? '>' : '▸';
    return [
      ...plain(`${isSelected ? mark : ' '} `, 'focus'),
      ...plain(padTo(label, width, 'left', charset), isSelected ? 'current' : tone),
      ...plain(
        `  ${clip(description, columns - width - 5, charset)}`,
        isSelected ? 'normal' : 'dim',
      ),
    ];
  });
  if (fits) return lines;
  const position =
    lines.length > 0 ? `  ${top + 1}-${top + lines.length} of ${candidates.length}` : '';
  const warning = isCutOff ? '  the list is cut off; type more of the name' : '';
  return [...lines, [...plain(position, 'dim'), ...plain(warning, 'warning')]];
}

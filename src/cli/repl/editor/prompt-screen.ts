import type { ChalkInstance } from 'chalk';
import { commonPrefixLength } from '../../../shared/text/common-prefix.ts';
import { type Cell, type Row, wrapCells } from '../../../terminal/editor/layout.ts';
import { type Style, styles, textOf } from '../../../terminal/styled-text.ts';
import { widthOf } from '../../../terminal/terminal-text.ts';
import type { OutputStream } from '../../framework/command-context.ts';
import { paintText } from '../../framework/output/styled-output.ts';

interface Position {
  readonly row: number;
  readonly column: number;
}

/** What to write for one cell or line break, and where that leaves the terminal's cursor. */
interface Piece {
  readonly output: string;
  readonly end: Position;
}

const origin: Position = { row: 0, column: 0 };

/**
 * Draws rows of cells below the output of earlier commands. Only what has changed is rewritten, so typing echoes one
 * character, as screen readers and slow links need. The terminal wraps long lines itself, so they are copied whole.
 */
export class PromptScreen {
  readonly #output: OutputStream;
  readonly #paint: ChalkInstance;
  readonly #hasColor: boolean;
  #rows: readonly Row[] = [];
  #pieces: readonly Piece[] = [];
  #cursor = origin;

  /** Without color, `paint` still adds bold, dim and inverse, which tell a hint and a selection from typed text. */
  constructor(output: OutputStream, paint: ChalkInstance, hasColor: boolean) {
    this.#output = output;
    this.#paint = paint;
    this.#hasColor = hasColor;
  }

  get columns(): number {
    return this.#output.columns || 80;
  }

  draw(rows: readonly Row[]): void {
    const pieces = this.#piecesOf(rows);
    let same = commonPrefixLength(outputsOf(pieces), outputsOf(this.#pieces));
    let text = '';
    if (same < Math.max(pieces.length, this.#pieces.length)) {
      // The cursor cannot be moved past the right margin, so rewrite the cell before it.
      while ((pieces[same - 1]?.end.column ?? 0) >= this.columns) same -= 1;
      text = `${this.#moveTo(pieces[same - 1]?.end ?? origin)}\x1b[J`;
      text += outputsOf(pieces.slice(same)).join('');
      this.#cursor = pieces.at(-1)?.end ?? origin;
    }
    this.#rows = rows;
    this.#pieces = pieces;
    text += this.#moveTo(cursorOf(rows) ?? this.#cursor);
    if (text !== '') this.#output.write(text);
  }

  /** Takes over rows that are already on the screen, with the cursor at their end. With none, starts a new area. */
  adopt(rows: readonly Row[]): void {
    this.#rows = rows;
    this.#pieces = this.#piecesOf(rows);
    this.#cursor = this.#pieces.at(-1)?.end ?? origin;
  }

  /** Erases the rows after a resize. Nearly all terminals have rewrapped them by then. */
  eraseResized(): void {
    const lines: Cell[][] = [];
    for (const row of this.#rows) {
      if (row[0]?.isContinuation) lines.at(-1)?.push(...row);
      else lines.push([...row]);
    }
    const rewrapped = lines.flatMap((line) => wrapCells(line, this.columns));
    this.#cursor = cursorOf(rewrapped) ?? origin;
    this.draw([]);
  }

  #piecesOf(rows: readonly Row[]): readonly Piece[] {
    return rows.flatMap((cells, row) => {
      let column = 0;
      const pieces = cells.map(({ text, tone }) => {
        column += widthOf(text);
        const { color: _, ...attributes }: Style = styles[tone];
        const style = this.#hasColor ? styles[tone] : attributes;
        return { output: paintText(text, style, this.#paint), end: { row, column } };
      });
      if (row === 0 || cells[0]?.isContinuation) return pieces;
      return [{ output: '\r\n', end: { row, column: 0 } }, ...pieces];
    });
  }

  #moveTo(target: Position): string {
    const from = this.#cursor;
    this.#cursor = target;
    if (target.row === from.row && target.column === from.column) return '';
    const rows = target.row - from.row;
    const vertical = rows === 0 ? '' : `\x1b[${Math.abs(rows)}${rows < 0 ? 'A' : 'B'}`;
    return `${vertical}\x1b[${target.column + 1}G`;
  }
}

function outputsOf(pieces: readonly Piece[]): string[] {
  return pieces.map(({ output }) => output);
}

function cursorOf(rows: readonly Row[]): Position | undefined {
  for (const [row, cells] of rows.entries()) {
    const at = cells.findIndex(({ isCursor }) => isCursor);
    if (at >= 0) return { row, column: widthOf(textOf(cells.slice(0, at))) };
  }
  return undefined;
}

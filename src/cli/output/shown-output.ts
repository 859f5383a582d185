import { escapeLine } from '../../terminal/escape-control.ts';
import { jsonSpans } from '../../terminal/json-lines.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import { clip, expandTabs, printable, widthOf } from '../../terminal/terminal-text.ts';
import { formatOf, formattedLines } from '../../terminal/value-lines.ts';
import { decodedText, previewText } from '../../terminal/value-preview.ts';
import type { OutputStream } from '../command-context.ts';

const limits = {
  /** So many rows are measured before the first is shown. Later ones can only widen a column. */
  rowsAtOnce: 5000,
  previewBytes: 512,
  /** What one long key leaves to the values of the other rows. */
  valueCells: 16,
} as const;

export interface ShellScreen {
  readonly show: NonNullable<OutputStream['show']>;
  readonly columns: number;
}

/** Long lines are left to the terminal, so that a token can be copied in one piece. */
export function showValue({ show, columns }: ShellScreen, bytes: Uint8Array): Promise<void> {
  const value = { head: bytes, sizeBytes: bytes.length };
  const lines = formattedLines(value, formatOf(value, 'auto'), columns);
  return show(
    lines.map((line) =>
      line.map(({ text, tone }) => ({ text: escapeLine(expandTabs(text)), tone })),
    ),
  );
}

/** Rows in aligned columns. A value is put on one line and cut at the edge of the window; a key is never cut. */
export class AlignedRows {
  readonly #screen: ShellScreen;
  readonly #widths: number[] = [];
  readonly #rows: { readonly cells: Line; readonly last: Line }[] = [];

  constructor(screen: ShellScreen) {
    this.#screen = screen;
  }

  /** Each span of `texts` has a column. */
  async add(texts: Line, last: string | Uint8Array): Promise<void> {
    const cells = texts.map(({ text, tone }) => ({ text: printable(text, 'unicode'), tone }));
    for (const [column, { text }] of cells.entries()) {
      const width = widthOf(text);
      if (width + limits.valueCells > this.#screen.columns) continue;
      this.#widths[column] = Math.max(this.#widths[column] ?? 0, width);
    }
    this.#rows.push({ cells, last: typeof last === 'string' ? plain(last, 'dim') : inShort(last) });
    if (this.#rows.length >= limits.rowsAtOnce) await this.flush();
  }

  flush(): Promise<void> {
    return this.#screen.show(
      this.#rows.splice(0).map(({ cells, last }) => this.#line(cells, last)),
    );
  }

  #line(cells: Line, last: Line): Line {
    let left = this.#screen.columns;
    const padded = cells.map(({ text, tone }, column) => {
      const width = widthOf(text);
      const blanks = Math.max((this.#widths[column] ?? 0) - width, 0) + 2;
      left -= width + blanks;
      return { text: text + ' '.repeat(blanks), tone };
    });
    const clipped = last.flatMap(({ text, tone }) => {
      const shown = clip(text, left > 1 ? left : limits.valueCells, 'unicode');
      return /^(?:\[ ?)*(?:\{ ?"|\[ ?["\d])/.test(shown) ? jsonSpans(shown) : plain(shown, tone);
    });
    return [...padded, ...clipped];
  }
}

function inShort(bytes: Uint8Array): Line {
  const value = { head: bytes.subarray(0, limits.previewBytes), sizeBytes: bytes.length };
  const text = decodedText(value);
  if (text === undefined) return plain(previewText(value), 'dim');
  const more = bytes.length > limits.previewBytes ? '…' : '';
  return plain(printable(text.replace(/\r?\n\s*|\t/g, ' '), 'unicode') + more);
}

import { setImmediate } from 'node:timers/promises';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { jsonSpans } from '../../../terminal/json-lines.ts';
import { type Line, plain } from '../../../terminal/styled-text.ts';
import { clip, expandTabs, printable, widthOf } from '../../../terminal/terminal-text.ts';
import { formattedLines, resolveValueFormat } from '../../../terminal/value-lines.ts';
import { decodedText, previewText, type ValuePreview } from '../../../terminal/value-preview.ts';
import type { OutputStream } from '../command-context.ts';

const limits = {
  /**
   * Maximum number of rows to buffer before rendering. Rows are buffered so that rendering time does not count against
   * the timeout of the request that fetches them.
   */
  bufferedRowsMax: 500_000,
  /** Rows rendered per batch. Keyboard input is handled between batches. */
  rowsPerBatch: 500,
  previewBytes: 512,
  /** Minimum width reserved for values, so that one long key doesn't squeeze out the other rows' values. */
  valueCells: 16,
} as const;

export interface ShellScreen {
  readonly show: NonNullable<OutputStream['show']>;
  readonly columns: number;
}

/** Shows a formatted value. Lets the terminal wrap long lines, so that a token can be copied in one piece. */
export function showValue({ show, columns }: ShellScreen, bytes: Uint8Array): Promise<void> {
  const value = { head: bytes, sizeBytes: bytes.length };
  const format = resolveValueFormat(value, 'auto');
  // Don't trim text, so that a stray trailing newline, e.g. in a password, stays visible.
  const lines =
    format === 'text'
      ? Buffer.from(bytes)
          .toString()
          .split('\n')
          .map((line) => plain(line))
      : formattedLines(value, format, columns);
  return show(
    lines.map((line) =>
      line.map(({ text, tone }) => ({ text: escapeLine(expandTabs(text)), tone })),
    ),
  );
}

/**
 * Prints rows in aligned columns. Values are collapsed to one line and truncated to the terminal width. Keys are never
 * truncated.
 */
export class AlignedRows {
  readonly #screen: ShellScreen;
  readonly #widths: number[] = [];
  readonly #rows: { readonly cells: Line; readonly last: string | ValuePreview }[] = [];
  readonly #signal: AbortSignal;

  constructor(screen: ShellScreen, signal: AbortSignal) {
    this.#signal = signal;
    this.#screen = screen;
  }

  /** Adds a row. Each span in `texts` becomes a column. */
  async add(texts: Line, last: string | Uint8Array): Promise<void> {
    const cells = texts.map(({ text, tone }) => ({ text: printable(text, 'unicode'), tone }));
    // A cell that is too wide for its own line must not make every row wrap.
    let left = this.#screen.columns;
    for (const [column, { text }] of cells.entries()) {
      const [width, known] = [widthOf(text), this.#widths[column] ?? 0];
      const fits = width + (column === 0 ? limits.valueCells : 2) <= left;
      this.#widths[column] = fits ? Math.max(known, width) : known;
      left -= this.#widths[column] + 2;
    }
    this.#rows.push({ cells, last: typeof last === 'string' ? last : toPreview(last) });
    if (this.#rows.length >= limits.bufferedRowsMax) await this.flush();
  }

  async flush(): Promise<void> {
    const rows = this.#rows.splice(0);
    for (let at = 0; at < rows.length; at += limits.rowsPerBatch) {
      await setImmediate(undefined, { signal: this.#signal });
      const some = rows.slice(at, at + limits.rowsPerBatch);
      await this.#screen.show(
        some.map(({ cells, last }) => this.#line(cells, formatPreview(last))),
      );
    }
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
      const shown = clip(text, left >= limits.valueCells / 2 ? left : limits.valueCells, 'unicode');
      return /^(?:\[ ?)*(?:\{ ?"|\[ ?["\d])/.test(shown) ? jsonSpans(shown) : plain(shown, tone);
    });
    return [...padded, ...clipped];
  }
}

/** Copies the start of a large value, so that the full buffer can be freed. */
function toPreview(bytes: Uint8Array): ValuePreview {
  const head =
    bytes.length > limits.previewBytes
      ? Buffer.from(bytes.subarray(0, limits.previewBytes))
      : bytes;
  return { head, sizeBytes: bytes.length };
}

function formatPreview(value: string | ValuePreview): Line {
  if (typeof value === 'string') return plain(value, 'dim');
  const text = decodedText(value);
  if (text === undefined) return plain(previewText(value), 'dim');
  const more = value.sizeBytes > limits.previewBytes ? '…' : '';
  return plain(printable(text.replace(/\r?\n\s*|\t/g, ' '), 'unicode') + more);
}

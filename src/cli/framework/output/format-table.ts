import { widthOf } from '../../../terminal/terminal-text.ts';

/** Aligns columns for a terminal, without borders. Each cell must be one line. */
export function formatTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const all = [head, ...rows];
  // An empty column is one cell wide.
  const widths = head.map((_, at) =>
    all.reduce((most, row) => Math.max(most, widthOf(row[at] ?? '')), 1),
  );
  const pad = (cell: string, at: number): string =>
    cell + ' '.repeat(Math.max((widths[at] ?? 0) - widthOf(cell), 0));
  return all
    .map(
      (row) =>
        `${row
          .map(pad)
          .join('  ')
          .replace(/(?<! ) +$/, '')}\n`,
    )
    .join('');
}

export type Row = readonly [left: string, right: string];

/** Formats the rows as two aligned columns. */
export function twoColumns(rows: readonly Row[], indent = ''): string {
  const width = Math.max(...rows.map(([left]) => left.length));
  return rows.map(([left, right]) => `${indent}${left.padEnd(width)}  ${right}\n`).join('');
}

/** Like twoColumns, but wraps the right column to the terminal width. */
export function wrappedColumns(rows: readonly Row[], columns?: number): string {
  // Some terminals, such as serial consoles, report 0 columns.
  const width = columns || 80;
  const rightWidth = Math.max(width - Math.max(...rows.map(([left]) => left.length)) - 3, 20);
  const line = new RegExp(`\\S(?:.{0,${rightWidth - 1}}(?= |$)|\\S*)`, 'g');
  return twoColumns(
    rows.flatMap(([left, right]) =>
      (right.match(line) ?? []).map((part, index): Row => [index === 0 ? left : '', part]),
    ),
  );
}

export type Row = readonly [left: string, right: string];

/** A line for each row, with the right sides aligned. */
export function twoColumns(rows: readonly Row[], indent = ''): string {
  const width = Math.max(...rows.map(([left]) => left.length));
  return rows.map(([left, right]) => `${indent}${left.padEnd(width)}  ${right}\n`).join('');
}

/** Like twoColumns, but a right side that the window cannot hold goes on in the next line. */
export function wrappedColumns(rows: readonly Row[], columns?: number): string {
  // A terminal that does not know its size, such as a serial console, reports 0 columns.
  const width = columns || 80;
  const room = Math.max(width - Math.max(...rows.map(([left]) => left.length)) - 3, 20);
  const line = new RegExp(`\\S(?:.{0,${room - 1}}(?= |$)|\\S*)`, 'g');
  return twoColumns(
    rows.flatMap(([left, right]) =>
      (right.match(line) ?? []).map((part, index): Row => [index === 0 ? left : '', part]),
    ),
  );
}

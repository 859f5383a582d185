/** A table of Markdown. Columns after the first `textColumns` hold numbers, and are set right. */
export function table(
  header: readonly string[],
  rows: readonly (readonly string[])[],
  textColumns = 1,
): string {
  const lines = [header, header.map((_, at) => (at < textColumns ? '---' : '--:')), ...rows];
  return lines.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

/** What was measured, and in bold whether that misses the aim. */
export function verdict(measured: string, isReached: boolean): string {
  return isReached ? measured : `**${measured} missed**`;
}

import { configKeyNames } from '../../src/node/config/config-keys.ts';

/** Renders a Markdown table with padded columns, matching Biome's formatting. */
export function table(head: readonly string[], body: readonly (readonly string[])[]): string {
  const rows = [head, ...body].map((row) => row.map((cell) => cell.replaceAll('|', '\\|')));
  const widths = head.map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  const lines = rows
    .toSpliced(
      1,
      0,
      widths.map((width) => '-'.repeat(width)),
    )
    .map((row) => row.map((cell, column) => cell.padEnd(widths[column] ?? 0)));
  return lines.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

export function code(text: string): string {
  return `\`${text}\``;
}

/** Matches text to format as code: quoted commands, flags, variables, paths, addresses and setting names. */
const literal = new RegExp(
  [
    "`[^`]+`|'mokv [^']+'",
    '--[a-z-]+',
    String.raw`\b(?:LC_\w+|VISUAL)\b`,
    String.raw`(?:~|\bmokv|/dev)/[\w./]+`,
    String.raw`\b[\w-]+\.(?:pem|conf|csv|key|log)\b`,
    String.raw`\[[\w:]+\](?::\w+)?|host:port|0\.0\.0\.0|::|\*|\. _ -`,
    ...configKeyNames.filter((key) => key.includes('-')),
  ].join('|'),
  'g',
);

/** Converts terminal help text to Markdown. */
export function inline(text: string): string {
  return text.replaceAll(literal, (found) => code(found.replaceAll(/['`]/g, '')));
}

import type { Cell } from '../measure/cells.ts';
import { scenarioOf } from '../scenarios/scenarios.ts';
import { shapeText } from '../systems/system.ts';

/** What cells have in common that differ only in how much is in flight. */
export function titleOf(cell: Cell): string {
  const size = cell.valueBytes < 1024 ? '' : ` of ${cell.valueBytes / 1024} KiB`;
  return `${scenarioOf(cell.scenario).title}${size}, ${shapeText(cell)}`;
}

export function countText(count: number): string {
  return count.toLocaleString('en-US', { maximumFractionDigits: 0 });
}

/** A table of Markdown. Columns after the first `textColumns` hold numbers, and are set right. */
export function table(
  header: readonly string[],
  rows: readonly (readonly string[])[],
  textColumns = 1,
): string {
  const lines = [header, header.map((_, at) => (at < textColumns ? '---' : '--:')), ...rows];
  return lines.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

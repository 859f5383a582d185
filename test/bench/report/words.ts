import type { Cell } from '../measure/cells.ts';
import { scenarioOf } from '../scenarios/scenarios.ts';
import { shapeText } from '../systems/system.ts';

/** Returns the title shared by cases that differ only in concurrency. */
export function titleOf(cell: Cell): string {
  const size = cell.valueBytes < 1024 ? '' : ` of ${cell.valueBytes / 1024} KiB`;
  return `${scenarioOf(cell.scenario).title}${size}, ${shapeText(cell)}`;
}

export function countText(count: number): string {
  return count.toLocaleString('en-US', { maximumFractionDigits: 0 });
}

/** Renders a Markdown table. Columns after the first `textColumns` are numeric and right-aligned. */
export function table(
  header: readonly string[],
  rows: readonly (readonly string[])[],
  textColumns = 1,
): string {
  const lines = [header, header.map((_, at) => (at < textColumns ? '---' : '--:')), ...rows];
  return lines.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

import { type Line, plain } from '../../terminal/styled-text.ts';
import { valueLines } from '../../terminal/value-lines.ts';
import type { ValueFormat, ValuePreview } from '../../terminal/value-preview.ts';
import { showsValues } from '../state/selectors.ts';
import type { DashboardState } from '../state/state.ts';

/**
 * Caches wrapped lines. Wrapping a long value exceeds the frame budget, and scrolling and search also need the lines.
 */
const laidOut = new WeakMap<ValuePreview, readonly [how: string, lines: readonly Line[]]>();

/** Renders a value at the given width, or a placeholder if values are hidden. */
export function shownValue(
  state: DashboardState,
  value: ValuePreview | undefined,
  format: ValueFormat,
  width: number,
): readonly Line[] {
  if (!showsValues(state)) return [plain('hidden (v to show)', 'dim')];
  if (value === undefined) return [];
  const { charset } = state.setup;
  const how = `${format} ${width} ${charset}`;
  const known = laidOut.get(value);
  if (known?.[0] === how) return known[1];
  const lines = valueLines(value, format, { width, charset });
  laidOut.set(value, [how, lines]);
  return lines;
}

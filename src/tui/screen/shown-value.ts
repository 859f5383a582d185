import { type Line, plain } from '../../terminal/styled-text.ts';
import { valueLines } from '../../terminal/value-lines.ts';
import type { ValueFormat, ValuePreview } from '../../terminal/value-preview.ts';
import { showsValues } from '../state/selectors.ts';
import type { DashboardState } from '../state/state.ts';

/** A long value takes longer to break into lines than a frame may, and scrolling and searching need them, too. */
const laidOut = new WeakMap<ValuePreview, readonly [how: string, lines: readonly Line[]]>();

/** The lines of a value in a pane of this width, unless values are hidden. */
export function shownValue(
  state: DashboardState,
  value: ValuePreview | undefined,
  format: ValueFormat,
  width: number,
): readonly Line[] {
  if (!showsValues(state)) return [plain('hidden, v shows values', 'dim')];
  if (value === undefined) return [];
  const { charset } = state.setup;
  const how = `${format} ${width} ${charset}`;
  const known = laidOut.get(value);
  if (known?.[0] === how) return known[1];
  const lines = valueLines(value, format, { width, charset });
  laidOut.set(value, [how, lines]);
  return lines;
}

import { type Line, plain } from '../../terminal/styled-text.ts';
import { valueLines, wrapSpans } from '../../terminal/value-lines.ts';
import type { ValueFormat, ValuePreview } from '../../terminal/value-preview.ts';
import { showsValues } from '../state/selectors.ts';
import type { DashboardState } from '../state/state.ts';

/**
 * Caches each value's wrapped lines for rendering, scrolling and search. Wrapping a long value is too slow to repeat on
 * every frame.
 */
const layoutCache = new WeakMap<object, readonly [how: string, lines: readonly Line[]]>();

/** Renders a value or a diff at the given width, or a placeholder if values are hidden. */
export function renderValueLines(
  state: DashboardState,
  value: ValuePreview | readonly Line[] | undefined,
  format: ValueFormat,
  width: number,
): readonly Line[] {
  if (!showsValues(state)) return [plain('hidden (v to show)', 'dim')];
  if (value === undefined) return [];
  const { charset } = state.setup;
  const cacheKey = `${format} ${width} ${charset}`;
  const cached = layoutCache.get(value);
  if (cached?.[0] === cacheKey) return cached[1];
  const area = { width, charset };
  const lines =
    'head' in value
      ? valueLines(value, format, area)
      : value.flatMap((line) => wrapSpans(line, area));
  layoutCache.set(value, [cacheKey, lines]);
  return lines;
}

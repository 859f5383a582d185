import { type Line, plain } from '../../terminal/styled-text.ts';
import { valueLines, wrapSpans } from '../../terminal/value-lines.ts';
import type { ValueFormat } from '../../terminal/value-preview.ts';
import type { Sealed, SealedValue } from '../lists/sealed.ts';
import { maskingOf, showsValues } from '../state/selectors.ts';
import type { DashboardState } from '../state/state.ts';

/**
 * Caches each value's wrapped lines for rendering, scrolling and search. Wrapping a long value is too slow to repeat on
 * every frame.
 */
const layoutCache = new WeakMap<object, readonly [how: string, lines: readonly Line[]]>();

/** Renders a value or a diff at the given width, or a placeholder if values are hidden. */
export function renderValueLines(
  state: DashboardState,
  sealed: SealedValue | Sealed<readonly Line[]> | undefined,
  format: ValueFormat,
  width: number,
): readonly Line[] {
  if (!showsValues(state)) return [plain('hidden (v to show)', 'dim')];
  if (sealed === undefined) return [];
  const value = ('show' in sealed ? sealed.show : sealed)(maskingOf(state));
  const { charset } = state.setup;
  const cacheKey = `${format} ${width} ${charset}`;
  const cached = layoutCache.get(value);
  if (cached?.[0] === cacheKey) return cached[1];
  const area = { width, charset };
  const lines =
    'head' in value
      ? valueLines(value, value.isMasked ? 'auto' : format, area)
      : value.flatMap((line) => wrapSpans(line, area));
  layoutCache.set(value, [cacheKey, lines]);
  return lines;
}

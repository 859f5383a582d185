import { isDeepStrictEqual } from 'node:util';
import { Text } from 'ink';
import { memo, type ReactNode, use } from 'react';
import type { Line } from '../../terminal/styled-text.ts';
import { clip, printable, widthOf } from '../../terminal/terminal-text.ts';
import { ThemeContext, useCoverable, useStyle } from './theme.ts';

interface RowProps {
  readonly line: Line;
  /** The width to truncate at. Truncation is done here because Ink's ellipsis is not ASCII. */
  readonly width: number;
  readonly inverse?: boolean;
}

/** Renders one escaped line as a single Ink layout node, regardless of how many styles it uses. */
export const Row = memo(
  function Row({ line, width, inverse = false }: RowProps): ReactNode {
    const { charset } = use(ThemeContext);
    const styleOf = useStyle();
    const coverable = useCoverable();
    let left = width;
    const spans = line.map(({ text, tone }, at) => {
      const shown = coverable(clip(printable(text, charset), left, charset));
      left -= widthOf(shown);
      return tone === 'normal' ? (
        shown
      ) : (
        <Text key={at} {...styleOf(tone)}>
          {shown}
        </Text>
      );
    });
    // Render a space for an empty line, because Ink gives an empty `Text` zero height.
    return (
      <Text wrap="truncate" inverse={inverse}>
        {left === width ? ' ' : spans}
      </Text>
    );
  },
  (before, after) => isDeepStrictEqual(before, after),
);

export function Rows({
  lines,
  width,
}: {
  readonly lines: readonly Line[];
  readonly width: number;
}): ReactNode {
  return lines.map((line, at) => <Row key={at} line={line} width={width} />);
}

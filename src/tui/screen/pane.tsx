import { Box } from 'ink';
import type { ReactNode } from 'react';
import { formatAge } from '../../shared/text/quantity.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import { type Area, clampScroll, contentArea } from './layout.ts';
import { Row, Rows } from './row.tsx';
import { useGlyphs, useStyle } from './theme.ts';

export interface FrameProps {
  /** The pane's size, including its border. */
  readonly area: Area;
  readonly title: string;
  /** Labels shown after the title. `false` and empty entries are skipped. */
  readonly remarks?: readonly (string | false)[];
  /** The age of data that may be out of date. */
  readonly staleMs?: number | undefined;
  /** Rendered in the bottom border. */
  readonly foot?: ReactNode;
  readonly hasFocus?: boolean;
}

/** Returns the width available for the title and its labels. */
export function headingWidth(area: Area, staleMs: number | undefined): number {
  return contentArea(area).width - staleBadge(staleMs).length;
}

function staleBadge(staleMs: number | undefined): string {
  return staleMs === undefined ? '' : ` STALE ${formatAge(staleMs)} `;
}

/** A box with its title in the border. */
export function Pane({
  area,
  title,
  remarks = [],
  staleMs,
  foot,
  hasFocus = false,
  children,
}: FrameProps & { readonly children: ReactNode }): ReactNode {
  const { border, focusBorder } = useGlyphs();
  const { color, dimColor = false } = useStyle()(hasFocus ? 'focus' : 'dim');
  const heading = [
    ...plain(` ${title} `, hasFocus ? 'focus' : 'strong'),
    ...remarks.flatMap((remark) => (remark ? plain(` ${remark} `) : [])),
  ];
  const badge = staleBadge(staleMs);
  return (
    <Box
      {...area}
      flexShrink={0}
      flexDirection="column"
      paddingX={1}
      borderStyle={hasFocus ? focusBorder : border}
      borderColor={color}
      borderDimColor={dimColor}
    >
      <Box position="absolute" top={-1}>
        <Row line={heading} width={headingWidth(area, staleMs)} />
      </Box>
      {badge !== '' && (
        <Box position="absolute" top={-1} right={1}>
          <Row line={plain(badge, 'warning')} width={badge.length} inverse />
        </Box>
      )}
      {children}
      <Box position="absolute" bottom={-1} width={area.width - 3}>
        {foot}
      </Box>
    </Box>
  );
}

export interface TextPaneProps extends FrameProps {
  readonly lines: readonly Line[];
  readonly scroll?: number;
  /** A label rendered in the bottom border, where a long title cannot hide it. */
  readonly tag?: string | undefined;
}

/** A pane of text, scrolled down by `scroll` lines. */
export function TextPane({ lines, scroll = 0, tag, ...frame }: TextPaneProps): ReactNode {
  const { width, height } = contentArea(frame.area);
  const from = clampScroll(scroll, lines.length, height);
  const position = plain(` lines ${from + 1}-${from + height} of ${lines.length} `, 'dim');
  const foot = [
    ...(lines.length > height ? position : []),
    ...(tag ? plain(` ${tag} `, 'strong') : []),
  ];
  return (
    <Pane foot={foot.length > 0 && <Row line={foot} width={width} />} {...frame}>
      <Rows lines={lines.slice(from, from + height)} width={width} />
    </Pane>
  );
}

import { Box } from 'ink';
import type { ReactNode } from 'react';
import { type Line, plain } from '../../terminal/styled-text.ts';
import type { DashboardState } from '../state/state.ts';
import { type Area, inside } from './layout.ts';
import { Row, Rows } from './row.tsx';
import { useGlyphs, useStyle } from './theme.ts';

/** What every pane is drawn from. The area includes the border. */
export interface PaneProps {
  readonly state: DashboardState;
  readonly area: Area;
}

interface FrameProps {
  readonly area: Area;
  readonly title: string;
  /** These follow the title. Those that are `false` or empty are left out. */
  readonly remarks?: readonly (string | false)[];
  /** Stands in the lower border. */
  readonly foot?: ReactNode;
  readonly hasFocus?: boolean;
}

/** A box with its title in the border. */
export function Pane({
  area,
  title,
  remarks = [],
  foot,
  hasFocus = false,
  children,
}: FrameProps & { readonly children: ReactNode }): ReactNode {
  const { border, focusBorder } = useGlyphs();
  const { color, dimColor = false } = useStyle()(hasFocus ? 'leader' : 'dim');
  const heading = [
    ...plain(` ${title} `, hasFocus ? 'leader' : 'strong'),
    ...remarks.flatMap((remark) => (remark ? plain(` ${remark} `) : [])),
  ];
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
        <Row line={heading} width={inside(area).width} />
      </Box>
      {children}
      <Box position="absolute" bottom={-1} width={area.width - 3}>
        {foot}
      </Box>
    </Box>
  );
}

/** A pane of text, scrolled down by `scroll` lines. */
export function TextPane({
  lines,
  scroll = 0,
  ...frame
}: FrameProps & { readonly lines: readonly Line[]; readonly scroll?: number }): ReactNode {
  const { width, height } = inside(frame.area);
  const from = Math.max(Math.min(scroll, lines.length - height), 0);
  const position = plain(` lines ${from + 1}-${from + height} of ${lines.length} `, 'dim');
  return (
    <Pane foot={lines.length > height && <Row line={position} width={width} />} {...frame}>
      <Rows lines={lines.slice(from, from + height)} width={width} />
    </Pane>
  );
}

import type { ReactNode } from 'react';
import { formatTimeOfDay } from '../../shared/text/quantity.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import type { TimelineEntry } from '../lists/timeline.ts';
import { type FrameProps, Pane } from './pane.tsx';
import { Row, Rows } from './row.tsx';
import { Table, type TableProps } from './table.tsx';

export interface ListPaneProps extends FrameProps {
  readonly table: TableProps;
  /** Below the rows: a failure, or why there are none. */
  readonly notes: readonly Line[];
  /** Where the cursor is in a list that does not fit. */
  readonly place?: string | undefined;
}

export function ListPane({ table, notes, place, foot, ...frame }: ListPaneProps): ReactNode {
  const { width, list } = table;
  return (
    <Pane
      {...frame}
      foot={foot || (place && <Row line={plain(` ${place} `, 'dim')} width={width} />)}
    >
      {list.ids.length > 0 && <Table {...table} />}
      <Rows lines={notes} width={width} />
    </Pane>
  );
}

/** The newest line of the timeline, for a screen where the events have no room for a whole one. */
export function LastEvent({
  last,
  width,
}: {
  readonly last: TimelineEntry | undefined;
  readonly width: number;
}): ReactNode {
  // The row of the leader says since when it leads.
  if (last === undefined || last.electionTime === 'alone') return undefined;
  const line = [
    ...plain(last.electionTime ? '' : ` ${formatTimeOfDay(last.timeMs)}`, 'dim'),
    ...plain(` ${last.text} `, last.tone),
  ];
  return <Row line={line} width={width} />;
}

import type { ReactNode } from 'react';
import { formatTimeOfDay } from '../../shared/text/quantity.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import type { TimelineEntry } from '../timeline/entry.ts';
import { formatEntry } from '../timeline/entry-text.ts';
import { type FrameProps, Pane } from './pane.tsx';
import { Row, Rows } from './row.tsx';
import { Table, type TableProps } from './table-view.tsx';

export interface ListPaneProps extends FrameProps {
  readonly table: TableProps;
  /** Shown below the rows: an error, or the reason that the list is empty. */
  readonly notes: readonly Line[];
  /** The cursor position label, shown when the list overflows the pane. */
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

/** The latest timeline entry, shown when the screen is too small for the events pane. */
export function LastEvent({
  last,
  width,
}: {
  readonly last: TimelineEntry | undefined;
  readonly width: number;
}): ReactNode {
  if (last === undefined) return undefined;
  const { fact, requester } = last;
  const hasTime = fact.type === 'elected' && fact.atMs !== undefined;
  // Skip an entry that only reports an election, because the leader's row already shows its time.
  if (hasTime && !(fact.wait ?? fact.stepDown ?? fact.unreachable ?? requester)) return undefined;
  const { text, tone } = formatEntry(last);
  const line = [
    ...plain(hasTime ? '' : ` ${formatTimeOfDay(last.timeMs)}`, 'dim'),
    ...plain(` ${text} `, tone),
  ];
  return <Row line={line} width={width} />;
}

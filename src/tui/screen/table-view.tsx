import type { ReactNode } from 'react';
import { plain, type Span, textOf } from '../../terminal/styled-text.ts';
import { widthOf } from '../../terminal/terminal-text.ts';
import { highlight } from '../../terminal/text-search.ts';
import { cellGap, joinCells } from '../lists/table.ts';
import type { List } from '../state/lists.ts';
import type { Area } from './layout.ts';
import { Row } from './row.tsx';
import { useGlyphs } from './theme.ts';

export interface TableProps extends Area {
  readonly list: List;
  /** The index of the first row that is shown. */
  readonly from: number;
  /** How the selected row is shown. */
  readonly cursor: 'bar' | 'mark' | 'none';
  readonly hasHeader: boolean;
}

/** Renders as many rows and columns as fit in the area. */
export function Table({ list, from, width, height, cursor, hasHeader }: TableProps): ReactNode {
  const mark = useGlyphs().cursor;
  const available = height - Number(hasHeader);
  const selected = cursor === 'none' ? -1 : list.selectedIndex;
  const { header, rows, matches } = list.renderTable({
    width: width - 1,
    from,
    to: from + available,
  });
  return (
    <>
      {hasHeader && <Row line={plain(` ${header.join(cellGap).trimEnd()}`, 'dim')} width={width} />}
      {rows.map((cells, at) => {
        const isSelected = from + at === selected;
        const joined = joinCells(cells);
        const found = matches[at] ?? [];
        if (!isSelected || cursor !== 'bar') {
          const line = [...plain(isSelected ? mark : ' '), ...highlight(joined, found)];
          return <Row key={at} line={line} width={width} />;
        }
        // A cell that reports a problem keeps its color, so that selecting a row neither hides nor spreads it.
        const toned = joined.map(({ text, tone }): Span => {
          return { text, tone: tone === 'bad' || tone === 'warning' ? tone : 'selection' };
        });
        const padding = ' '.repeat(Math.max(width - 1 - widthOf(textOf(joined)), 0));
        const bar = [
          ...plain(mark, 'selection'),
          ...highlight([...toned, ...plain(padding, 'selection')], found),
        ];
        return <Row key={at} line={bar} width={width} inverse />;
      })}
    </>
  );
}

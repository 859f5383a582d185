import type { ReactNode } from 'react';
import { plain, textOf } from '../../terminal/styled-text.ts';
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
        // Use the row's error or warning color for the selection bar, so that selecting a failed node does not hide its
        // state.
        const trouble = cells.find(({ tone }) => tone === 'bad' || tone === 'warning');
        const tone = trouble?.tone ?? 'selection';
        const text = textOf(joined);
        const padded = plain(text + ' '.repeat(Math.max(width - 1 - widthOf(text), 0)), tone);
        const bar = [...plain(mark, tone), ...highlight(padded, found)];
        return <Row key={at} line={bar} width={width} inverse />;
      })}
    </>
  );
}

import type { ReactNode } from 'react';
import { plain, textOf } from '../../terminal/styled-text.ts';
import { widthOf } from '../../terminal/terminal-text.ts';
import { cellGap, joinCells } from '../lists/table.ts';
import type { List } from '../state/lists.ts';
import type { Area } from './layout.ts';
import { Row } from './row.tsx';
import { useGlyphs } from './theme.ts';

interface TableProps extends Area {
  readonly list: List;
  /** How the selected row is shown. Without a cursor the table begins with its first row. */
  readonly cursor: 'bar' | 'mark' | 'none';
  readonly hasHeader: boolean;
}

/** The rows around the selected one, in the columns that fit. */
export function Table({ list, width, height, cursor, hasHeader }: TableProps): ReactNode {
  const mark = useGlyphs().cursor;
  const room = height - Number(hasHeader);
  const selected = cursor === 'none' ? -1 : list.selectedIndex;
  const from = Math.max(Math.min(selected - Math.floor(room / 2), list.ids.length - room), 0);
  const { header, rows } = list.tableOf({ width: width - 1, from, to: from + room });
  return (
    <>
      {hasHeader && <Row line={plain(` ${header.join(cellGap).trimEnd()}`, 'dim')} width={width} />}
      {rows.map((cells, at) => {
        const isSelected = from + at === selected;
        const line = [...plain(isSelected ? mark : ' '), ...joinCells(cells)];
        if (!isSelected || cursor !== 'bar') return <Row key={at} line={line} width={width} />;
        // The bar takes the colour of trouble, so that it does not hide a dead node.
        const trouble = cells.find(({ tone }) => tone === 'bad' || tone === 'warning');
        const text = textOf(line);
        const bar = plain(
          text + ' '.repeat(Math.max(width - widthOf(text), 0)),
          trouble?.tone ?? 'name',
        );
        return <Row key={at} line={bar} width={width} inverse />;
      })}
    </>
  );
}

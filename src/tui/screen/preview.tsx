import { type ReactNode, useMemo } from 'react';
import { count, formatBytes, formatTtl } from '../../shared/quantity.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import { printable, shortenMiddle } from '../../terminal/terminal-text.ts';
import { formatOf, valueLines } from '../../terminal/value-lines.ts';
import type { ValueFormat } from '../../terminal/value-preview.ts';
import { failureText } from '../header.ts';
import { type KeyEntry, nameOf } from '../lists/keys.ts';
import { folderList, selectedEntry } from '../state/lists.ts';
import { showsValues } from '../state/selectors.ts';
import { inside } from './layout.ts';
import { Pane, type PaneProps, TextPane } from './pane.tsx';
import { Row } from './row.tsx';
import { Table } from './table.tsx';

export const hiddenValue: readonly Line[] = [plain('hidden, v shows values', 'dim')];

/** What the cursor of the keys is on: the value of a key, or the beginning of a folder. */
export function Preview({ state, area }: PaneProps): ReactNode {
  const entry = selectedEntry(state);
  const { width, height } = inside(area);
  const { charset } = state.setup;
  const value = entry?.type === 'key' ? entry.value : undefined;
  const lines = useMemo(
    () => (value ? valueLines(value, 'auto', { width, charset }) : []),
    [value, width, charset],
  );
  if (entry === undefined) return <TextPane area={area} title="Value" lines={[]} />;
  const title = shortenMiddle(printable(nameOf(entry), charset), width - 2, charset);
  const facts =
    entry.type === 'group' ? [count(entry.keys, 'key')] : keyFacts(entry, 'auto', state.nowMs);
  const more = lines.length > height ? ['Enter shows all'] : [];
  const foot = <Row line={plain(` ${[...facts, ...more].join('  ')} `, 'dim')} width={width} />;
  if (entry.type === 'key')
    return (
      <TextPane
        area={area}
        title={title}
        foot={foot}
        lines={showsValues(state) ? lines : hiddenValue}
      />
    );
  const failure = failureText(state.folder, state);
  return (
    <Pane
      area={area}
      title={title}
      foot={failure ? <Row line={plain(` ${failure} `, 'bad')} width={width} /> : foot}
    >
      <Table
        list={folderList(state, entry.prefix)}
        width={width}
        height={height}
        cursor="none"
        hasHeader={false}
      />
    </Pane>
  );
}

type KeyFacts = Pick<
  Extract<KeyEntry, { type: 'key' }>,
  'value' | 'revision' | 'expiresAtMs' | 'leaseId'
>;

export function keyFacts(
  { value, revision, expiresAtMs, leaseId }: KeyFacts,
  format: ValueFormat,
  nowMs: number,
): readonly string[] {
  const ttl =
    expiresAtMs === undefined ? [] : [`ttl ${formatTtl(Math.max(expiresAtMs - nowMs, 0))}`];
  return [
    ...(value ? [`${formatBytes(value.sizeBytes)} ${formatOf(value, format)}`] : []),
    `rev ${revision}`,
    // A lease is kept alive without a change of its keys, so the time of the last change says nothing.
    ...(leaseId === 0 ? ttl : [`lease ${leaseId}`]),
  ];
}

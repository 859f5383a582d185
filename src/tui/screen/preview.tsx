import type { ReactNode } from 'react';
import { count, formatBytes, formatTtl } from '../../shared/text/quantity.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import { printable, shortenMiddle } from '../../terminal/terminal-text.ts';
import { findMatches, highlightMatches, searchPattern } from '../../terminal/text-search.ts';
import { resolveValueFormat } from '../../terminal/value-lines.ts';
import type { ValueFormat } from '../../terminal/value-preview.ts';
import { type KeyEntry, nameOf, quotaText, quotaTone } from '../lists/keys.ts';
import { entryId, folderList, selectedEntry } from '../state/lists.ts';
import { maskingOf, valueSearchText, wheelScrollOffset } from '../state/selectors.ts';
import { readAtMs } from '../state/staleness.ts';
import type { DashboardState } from '../state/state.ts';
import { paneStatus } from '../state/status-text.ts';
import { type Area, clampScroll, contentArea, scrollTo } from './layout.ts';
import { type FrameProps, headingWidth, Pane, TextPane } from './pane.tsx';
import { renderValueLines } from './render-value.ts';
import { Row } from './row.tsx';
import { Table, type TableProps } from './table-view.tsx';

interface PreviewProps extends Pick<FrameProps, 'area' | 'title' | 'staleMs'> {
  /** Identifies the previewed entry, so that the scroll position resets when it changes. */
  readonly id: string;
  readonly body: TableProps | { readonly lines: readonly Line[]; readonly scroll: number };
  readonly facts: Line;
}

/** Previews the selection in the keys pane: a key's value or a folder's first entries. */
export function Preview({ id: _, body, facts, ...frame }: PreviewProps): ReactNode {
  const foot = facts.length > 0 && <Row line={facts} width={contentArea(frame.area).width} />;
  if ('lines' in body) return <TextPane {...frame} {...body} foot={foot} />;
  return (
    <Pane {...frame} foot={foot}>
      <Table {...body} />
    </Pane>
  );
}

export function previewProps(state: DashboardState, area: Area): PreviewProps {
  const entry = selectedEntry(state);
  if (entry === undefined)
    return { area, id: '', title: 'Value', body: { lines: [], scroll: 0 }, facts: [] };
  const { width, height } = contentArea(area);
  const { charset } = state.setup;
  const id = entryId(entry);
  const peeked = wheelScrollOffset(state, id);
  const frameOf = (staleMs: number | undefined): Omit<PreviewProps, 'body' | 'facts'> => {
    const title = shortenMiddle(
      printable(nameOf(entry), charset),
      headingWidth(area, staleMs) - 2,
      charset,
    );
    return { area, id, title, staleMs };
  };
  if (entry.type === 'group') {
    const list = folderList(state, entry.prefix);
    const { failure, staleMs, tone } = paneStatus(
      state,
      'folder',
      state.folder.latest?.value.prefix === entry.prefix,
    );
    const from = clampScroll(peeked ?? 0, list.total, height);
    return {
      ...frameOf(staleMs),
      body: { list, from, width, height, cursor: 'none', hasHeader: false },
      facts: failure ? plain(` ${failure} `, tone ?? 'bad') : folderFacts(state, entry),
    };
  }
  const lines = renderValueLines(state, entry.value, 'auto', width);
  const matches = findMatches(lines, searchPattern(valueSearchText(state), charset));
  const scroll = clampScroll(
    peeked ?? scrollTo(matches[0]?.[0]?.line ?? 0, height),
    lines.length,
    height,
  );
  const facts = [
    ...formatKeyMetadata(state, entry, 'auto', 'keys'),
    ...(lines.length > height ? ['Enter shows all'] : []),
  ];
  return {
    ...frameOf(paneStatus(state, 'keys').staleMs),
    body: { lines: highlightMatches(lines, matches), scroll },
    facts: plain(` ${facts.join('  ')} `, 'dim'),
  };
}

function folderFacts(
  { quotas }: DashboardState,
  { prefix, keys, bytes }: KeyEntry & { type: 'group' },
): Line {
  const quota = quotas.latest?.value.get(prefix);
  if (quota) return plain(` quota: ${quotaText(quota, 'wide')} `, quotaTone(quota));
  const size = bytes === undefined ? '' : `  ${formatBytes(bytes)}`;
  return plain(` ${count(keys, 'key')}${size} `, 'dim');
}

type KeyMetadata = Pick<
  Extract<KeyEntry, { type: 'key' }>,
  'value' | 'revision' | 'expiresAtMs' | 'leaseId'
>;

export function formatKeyMetadata(
  state: DashboardState,
  { value, revision, expiresAtMs, leaseId }: KeyMetadata,
  format: ValueFormat,
  part: 'keys' | 'keyDetail',
): readonly string[] {
  const nowMs = readAtMs(state, part);
  const shown = value?.show(maskingOf(state));
  const kind = shown?.isMasked ? 'masked' : shown && resolveValueFormat(shown, format);
  const ttl =
    expiresAtMs === undefined ? [] : [`ttl ${formatTtl(Math.max(expiresAtMs - nowMs, 0))}`];
  return [
    ...(value ? [`${formatBytes(value.sizeBytes)} ${kind}`] : []),
    `rev ${revision}`,
    // For a leased key, show the lease ID instead of a TTL. Keep-alives extend the lease without a watch event for the
    // key, so the last known TTL may be out of date.
    ...(leaseId === 0 ? ttl : [`lease ${leaseId}`]),
  ];
}

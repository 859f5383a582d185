import { formatBytes } from '../../shared/text/quantity.ts';
import { authorLine } from '../../terminal/author-line.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import {
  findMatches,
  highlightMatches,
  type Match,
  searchPattern,
} from '../../terminal/text-search.ts';
import { wrapSpans } from '../../terminal/value-lines.ts';
import { changedPart, previewText } from '../../terminal/value-preview.ts';
import type { KeyEntry } from '../lists/keys.ts';
import type { SealedValue } from '../lists/sealed.ts';
import { selectedEntry } from '../state/lists.ts';
import type { KeyVersion } from '../state/model.ts';
import {
  hasViewFocus,
  lastRevision,
  listedVersions,
  maskingOf,
  showsValues,
} from '../state/selectors.ts';
import { outageOf } from '../state/staleness.ts';
import type { DashboardState, Detail, OpenChange } from '../state/state.ts';
import { type PaneStatus, paneStatus } from '../state/status-text.ts';
import { clampScroll, contentArea, detailArea, scrollTo } from './layout.ts';
import { nodeLines } from './node-detail.ts';
import type { TextPaneProps } from './pane.tsx';
import { formatKeyMetadata } from './preview.tsx';
import { renderValueLines } from './render-value.ts';

/** Builds the detail pane: a node with its configuration and log, or a key with its recent versions. */
export function detailPaneProps(state: DashboardState, detail: Detail): TextPaneProps {
  const { lines, scroll, matches, current } = detailText(state, detail);
  const place =
    matches.length === 0 ? noMatchText(state, detail) : `${current + 1} of ${matches.length}`;
  return {
    area: detailArea(state),
    title: detail.type === 'node' ? detail.id : detail.key,
    tag: detail.search && `/${detail.search.text} ${place}`,
    staleMs: statusOf(state, detail).staleMs,
    hasFocus: hasViewFocus(state),
    lines: highlightMatches(lines, matches, current),
    scroll,
  };
}

/** Returns the "no match" message. For a truncated value, it also reports how much of the value was searched. */
function noMatchText(state: DashboardState, detail: Detail): string {
  if (detail.type === 'node' || detail.change) return 'no match';
  const item = listedEntry(state, detail.key) ?? state.keyDetail.latest?.value.item;
  const value = item?.value?.show(maskingOf(state));
  if (value === undefined || value.head.length >= value.sizeBytes) return 'no match';
  return `no match in the first ${Math.round(value.head.length / 1024)} KiB`;
}

interface DetailText {
  readonly lines: readonly Line[];
  /** The scroll offset in lines, which follows the current match. */
  readonly scroll: number;
  readonly matches: readonly Match[];
  /** An index into `matches`. */
  readonly current: number;
}

export function detailText(state: DashboardState, detail: Detail): DetailText {
  const { width, height } = contentArea(detailArea(state));
  const { charset } = state.setup;
  const { failure, tone = 'bad' } = statusOf(state, detail);
  const lines = [
    ...(failure === undefined ? [] : [plain(failure, tone)]),
    ...(detail.type === 'node' ? nodeLines(state, detail.id, width) : keyLines(state, detail)),
  ];
  const { text = '', index = 0, isFollowed = false } = detail.search ?? {};
  const matches = findMatches(lines, searchPattern(text, charset));
  const current = ((index % matches.length) + matches.length) % matches.length || 0;
  const followed = isFollowed ? matches[current]?.[0]?.line : undefined;
  const scroll = followed === undefined ? detail.scroll : scrollTo(followed, height);
  return { lines, scroll: clampScroll(scroll, lines.length, height), matches, current };
}

function statusOf(state: DashboardState, detail: Detail): PaneStatus {
  if (detail.type === 'node') return paneStatus(state, 'nodeDetail');
  // A past change cannot become stale.
  if (detail.change) return { ...paneStatus(state, 'diff'), staleMs: undefined };
  return paneStatus(state, listedEntry(state, detail.key) ? 'keys' : 'keyDetail');
}

/**
 * Returns a key's entry from the key list. During an outage, the detail pane falls back to this entry if the key's
 * details have not loaded or are older than the entry.
 */
function listedEntry(
  state: DashboardState,
  key: string,
): Extract<KeyEntry, { type: 'key' }> | undefined {
  const entry = outageOf(state) === undefined ? undefined : selectedEntry(state);
  if (entry?.type !== 'key' || entry.key !== key) return undefined;
  const { latest } = state.keyDetail;
  const isOlder = latest?.staleRevision !== undefined && latest.staleRevision < entry.revision;
  return latest === undefined || isOlder ? entry : undefined;
}

function keyLines(
  state: DashboardState,
  { key, format, selected, change }: Extract<Detail, { type: 'key' }>,
): readonly Line[] {
  const detail = state.keyDetail.latest?.value;
  const { width } = contentArea(detailArea(state));
  if (change) return diffLines(state, change, width);
  const entry = listedEntry(state, key);
  if (entry !== undefined)
    return [
      plain(formatKeyMetadata(state, entry, format, 'keys').join('  '), 'dim'),
      ...renderValueLines(state, entry.value, format, width),
    ];
  if (detail?.key !== key) return [plain('loading', 'dim')];
  const { item, history } = detail;
  const versions = listedVersions(state).flatMap((one, at) =>
    versionLines(state, one, history[at + 1], one.revision === selected),
  );
  const past = versions.length > 0 ? [[], plain('Recent versions', 'strong'), ...versions] : [];
  if (item === undefined) return [plain('key not found', 'warning'), ...past];
  const available = { width: width - 2, charset: state.setup.charset };
  const name = wrapSpans(plain(key, 'strong'), available);
  const facts = formatKeyMetadata(state, item, format, 'keyDetail').join('  ');
  return [
    // Repeat a long name in full, because the title truncates it.
    ...(name.length > 1 ? name : []),
    plain(`${facts}  version ${item.version}  created at ${item.createRevision}`, 'dim'),
    ...wrapSpans(authorLine(history[0]?.author), available),
    ...renderValueLines(state, item.value, format, width),
    ...past,
  ];
}

function diffLines(state: DashboardState, change: OpenChange, width: number): readonly Line[] {
  const last = lastRevision(state, change);
  const later =
    last > change.revision ? [plain(`changed again since: latest is rev ${last}`, 'warning')] : [];
  const name = plain(`rev ${change.revision}${change.isDeletion ? ' deleted' : ''}  `, 'strong');
  const { latest, failure } = state.diff;
  const diff = latest?.value ?? (() => (failure ? [] : [plain('loading', 'dim')]));
  const heading = [...name, ...authorLine(change.author)];
  return [heading, ...later, ...renderValueLines(state, diff, 'auto', width)];
}

/** Lines per entry in the version list at the end of the pane. */
export const linesPerVersion = 2;

function versionLines(
  state: DashboardState,
  { revision, author, change }: KeyVersion,
  older: KeyVersion | undefined,
  isSelected: boolean,
): readonly [Line, Line] {
  const before =
    older?.change.type === 'set' ? older.change.value.show(maskingOf(state)) : undefined;
  const shown = ({ show, sizeBytes }: SealedValue): string => {
    if (!showsValues(state)) return formatBytes(sizeBytes);
    const value = show(maskingOf(state));
    // Two masked values can look the same although they differ.
    return previewText(value.isMasked ? value : changedPart(value, before));
  };
  const name = plain(`${isSelected ? '>' : ' '} rev ${revision}  `, isSelected ? 'focus' : 'dim');
  const text = change.type === 'set' ? shown(change.value) : `(${change.type})`;
  return [[...name, ...authorLine(author)], plain(`    ${text}`, isSelected ? 'strong' : 'normal')];
}

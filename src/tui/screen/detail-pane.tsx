import type { ReactNode } from 'react';
import type { mokv } from '../../api/gen/messages.js';
import { formatBytes, formatDays, formatMicros, formatSize } from '../../shared/quantity.ts';
import { buildText } from '../../shared/version.ts';
import { authorLine } from '../../terminal/author-line.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import { valueLines, wrapSpans } from '../../terminal/value-lines.ts';
import { previewText, type ValueFormat, type ValuePreview } from '../../terminal/value-preview.ts';
import { failureText } from '../header.ts';
import type { NodeRow } from '../lists/nodes.ts';
import type { KeyVersion } from '../state/model.ts';
import { hasViewFocus, listedVersions, shownCluster, showsValues } from '../state/selectors.ts';
import type { DashboardState, Detail } from '../state/state.ts';
import { detailArea, inside } from './layout.ts';
import { type PaneProps, TextPane } from './pane.tsx';
import { hiddenValue, keyFacts } from './preview.tsx';

/** What Enter has opened: a node with its configuration and log, or a key with its last versions. */
export function DetailPane({
  state,
  area,
  detail,
}: PaneProps & { readonly detail: Detail }): ReactNode {
  const title = detail.type === 'node' ? detail.id : detail.key;
  return (
    <TextPane
      area={area}
      title={title}
      hasFocus={hasViewFocus(state)}
      lines={detailLines(state, detail)}
      scroll={detail.scroll}
    />
  );
}

export function detailLines(state: DashboardState, detail: Detail): readonly Line[] {
  const failure = failureText(detail.type === 'node' ? state.nodeDetail : state.keyDetail, state);
  const lines = detail.type === 'node' ? nodeLines(state, detail.id) : keyLines(state, detail);
  return failure === undefined ? lines : [plain(failure, 'bad'), ...lines];
}

function nodeLines(state: DashboardState, id: string): readonly Line[] {
  const row = shownCluster(state)?.nodes.find((node) => node.id === id);
  const detail = state.nodeDetail.latest?.value;
  return [
    ...(row ? rowFields(row) : []),
    ...(detail?.id === id ? processFields(detail.info, state.nowMs) : []),
  ];
}

function rowFields(row: NodeRow): readonly Line[] {
  const { raft, gossip, addr, problem, appliedIndex, lag, ready, drained } = row;
  return [
    ...(problem === undefined ? [] : [plain(`! ${problem}`, 'bad')]),
    field('address', addr),
    field('raft', raft ?? 'not in the configuration'),
    field('gossip', gossip),
    field('applied', ready === undefined ? '-' : `${appliedIndex}, ${lag ?? '-'} behind`),
    field('ready', ready === undefined ? '-' : ready ? 'yes' : 'no'),
    ...(drained ? [field('drained', 'yes')] : []),
  ];
}

function processFields(detail: mokv.v1.NodeInfoResponse, nowMs: number): readonly Line[] {
  return [
    field('version', `${buildText(detail)}, Node ${detail.nodeVersion}, pid ${detail.pid}`),
    field('memory', `${formatSize(detail.rssBytes)}, heap ${formatSize(detail.heapBytes)}`),
    field('event loop p99', formatMicros(detail.loopDelayP99Us)),
    field('log level', detail.logLevel),
    ...detail.certificates.map(({ use, subject, expiryMs }) =>
      field(`certificate ${use}`, `${subject}, ${formatDays((expiryMs ?? 0) - nowMs)} left`),
    ),
    plain('Configuration', 'strong'),
    ...Object.keys(detail.configuration)
      .sort()
      .map((name) => field(name, detail.configuration[name])),
    plain('Log', 'strong'),
    ...detail.log.map((line) => plain(line)),
  ];
}

function keyLines(
  state: DashboardState,
  { key, format, selected }: Extract<Detail, { type: 'key' }>,
): readonly Line[] {
  const detail = state.keyDetail.latest?.value;
  if (detail?.key !== key) return [plain('waiting for an answer', 'dim')];
  const { item, history } = detail;
  const versions = listedVersions(state).flatMap((one) =>
    versionLines(state, one, one.revision === selected),
  );
  const past = versions.length > 0 ? [[], plain('Last versions', 'strong'), ...versions] : [];
  if (item === undefined) return [plain('the key does not exist', 'warning'), ...past];
  const room = { width: inside(detailArea(state)).width - 2, charset: state.setup.charset };
  const name = wrapSpans(plain(key, 'strong'), room);
  const facts = keyFacts(item, format, state.nowMs).join('  ');
  return [
    // The title has cut a long name off.
    ...(name.length > 1 ? name : []),
    plain(`${facts}  version ${item.version}  created at ${item.createRevision}`, 'dim'),
    ...wrapSpans(authorLine(history[0]?.author), room),
    ...(showsValues(state) ? shownValue(state, item.value, format) : hiddenValue),
    ...past,
  ];
}

/** A long value takes longer to break into lines than a frame may, and the keys that scroll need them, too. */
const laidOut = new WeakMap<ValuePreview, readonly [how: string, lines: readonly Line[]]>();

function shownValue(
  state: DashboardState,
  value: ValuePreview,
  format: ValueFormat,
): readonly Line[] {
  const { width } = inside(detailArea(state));
  const how = `${format} ${width}`;
  const known = laidOut.get(value);
  if (known?.[0] === how) return known[1];
  const lines = valueLines(value, format, { width, charset: state.setup.charset });
  laidOut.set(value, [how, lines]);
  return lines;
}

/** The versions are the last lines of the pane, and each has so many. */
export const linesOfVersion = 2;

function versionLines(
  state: DashboardState,
  { revision, author, change }: KeyVersion,
  isSelected: boolean,
): readonly [Line, Line] {
  const shown = (value: ValuePreview): string =>
    showsValues(state) ? previewText(value) : formatBytes(value.sizeBytes);
  const name = plain(`${isSelected ? '>' : ' '} rev ${revision}  `, isSelected ? 'leader' : 'dim');
  const text = change.type === 'set' ? shown(change.value) : `(${change.type})`;
  return [[...name, ...authorLine(author)], plain(`    ${text}`, isSelected ? 'strong' : 'normal')];
}

function field(name: string, value = '-'): Line {
  return [...plain(`${name.padEnd(23)} `, 'dim'), ...plain(value)];
}

import {
  formatAge,
  formatDays,
  formatMicros,
  formatSize,
  formatTimeOfDay,
} from '../../shared/quantity.ts';
import { clip, printable, wrapLine } from '../../terminal/terminal-text.ts';
import {
  formatOf,
  previewText,
  type ValueFormat,
  type ValuePreview,
  valueLines,
} from '../../terminal/value-preview.ts';
import { failureText } from '../header.ts';
import type { NodeRow } from '../lists/nodes.ts';
import type { KeyDetail, KeyVersion, NodeDetail } from '../state/model.ts';
import { timeOfRevisions } from '../state/moments.ts';
import { shownCluster, showsValues } from '../state/selectors.ts';
import type { DashboardState, Detail } from '../state/state.ts';
import { type Line, plain } from './styled-line.ts';

const limits = { labelCells: 20 } as const;

/** All lines of the open detail; the pane shows a part of them. */
export function detailLines(state: DashboardState, detail: Detail, width: number): readonly Line[] {
  const part = detail.type === 'node' ? state.nodeDetail : state.keyDetail;
  const failure = failureText(part, state);
  const lines =
    detail.type === 'node' ? nodeLines(state, detail.id) : keyLines(state, detail, width);
  return failure === undefined ? lines : [plain(` ${failure}`, 'bad'), ...lines];
}

function nodeLines(state: DashboardState, id: string): readonly Line[] {
  const row = shownCluster(state)?.nodes.find((node) => node.id === id);
  const detail = state.nodeDetail.latest?.value;
  return [
    ...(row === undefined ? [] : rowFields(state, row)),
    ...(detail?.id === id ? processFields(state, detail) : []),
  ];
}

function rowFields(state: DashboardState, row: NodeRow): readonly Line[] {
  const { raft, gossip, addr, problem, appliedIndex, lag, ready, drained } = row;
  const index = appliedIndex === undefined ? '-' : `${appliedIndex}, ${lag ?? '-'} behind`;
  return [
    ...(problem === undefined
      ? []
      : [[{ text: ` ! ${drawn(state, problem)}`, tone: 'bad' } as const]]),
    field(state, 'address', addr ?? '-'),
    field(state, 'raft', raft ?? 'not in the configuration'),
    field(state, 'gossip', gossip ?? '-'),
    field(state, 'applied', index),
    field(state, 'ready', ready === undefined ? '-' : ready ? 'yes' : 'no'),
    ...(drained ? [field(state, 'drained', 'yes')] : []),
  ];
}

function processFields(state: DashboardState, detail: NodeDetail): readonly Line[] {
  return [
    field(state, 'version', `${detail.version}, Node ${detail.nodeVersion}, pid ${detail.pid}`),
    field(state, 'memory', `${formatSize(detail.rssBytes)}, heap ${formatSize(detail.heapBytes)}`),
    field(state, 'event loop p99', formatMicros(detail.loopDelayP99Us)),
    field(state, 'log level', detail.logLevel),
    ...detail.certificates.map(({ use, subject, expiryMs }) =>
      field(state, `certificate ${use}`, `${subject}, ${formatDays(expiryMs - state.nowMs)} left`),
    ),
    heading('Configuration'),
    ...detail.configuration.map(([name, value]) => field(state, name, value)),
    heading('Log'),
    ...detail.log.map((line) => plain(` ${drawn(state, line)}`)),
  ];
}

function keyLines(
  state: DashboardState,
  { key, format }: Extract<Detail, { readonly type: 'key' }>,
  width: number,
): readonly Line[] {
  const detail = state.keyDetail.latest?.value;
  if (detail?.key !== key) return [plain(' waiting for an answer', 'dim')];
  const timeOf = timeOfRevisions(state);
  const versions = detail.history.map((one) => versionLine(state, one, timeOf(one.revision)));
  return [
    ...itemLines(state, detail, format, width),
    ...(versions.length > 1 ? [[], heading('Last versions'), ...versions] : []),
  ];
}

function itemLines(
  state: DashboardState,
  { item }: KeyDetail,
  format: ValueFormat,
  width: number,
): readonly Line[] {
  if (item === undefined) return [plain(' the key does not exist', 'warning')];
  const { revision, version, createRevision, expiresAtMs, leaseId, value } = item;
  const left =
    expiresAtMs === undefined
      ? []
      : [`expires in ${formatAge(Math.max(expiresAtMs - state.nowMs, 0))}`];
  const facts = [
    `${value.sizeBytes} B as ${formatOf(value, format)}`,
    // A lease is kept alive without a change of its keys, so the time of the last change says nothing.
    ...(leaseId === 0 ? left : [`lease ${leaseId}`]),
    `rev ${revision}`,
    `version ${version}`,
    `created at ${createRevision}`,
  ];
  return [
    ...wrapLine(facts.join(', '), width - 2).map((text) => plain(` ${text}`, 'dim')),
    ...(showsValues(state)
      ? shownValue(state, value, format, width)
      : [plain(' hidden, v shows it', 'dim')]),
  ];
}

/** A long value takes longer to break into lines than a frame may, so the last one is kept. */
const laidOut = new WeakMap<
  ValuePreview,
  { readonly how: string; readonly lines: readonly Line[] }
>();

function shownValue(
  { setup: { charset } }: DashboardState,
  value: ValuePreview,
  format: ValueFormat,
  width: number,
): readonly Line[] {
  const how = `${format} ${width} ${charset}`;
  const known = laidOut.get(value);
  if (known?.how === how) return known.lines;
  const isJson = formatOf(value, format) === 'json';
  const lines = valueLines(value, format, { width: width - 2, charset }).map((text): Line => {
    const name = (isJson && /^ *"(?:[^"\\]|\\.)*":/.exec(text)?.[0]) || '';
    return [{ text: ` ${name}`, tone: 'good' }, { text: text.slice(name.length) }];
  });
  laidOut.set(value, { how, lines });
  return lines;
}

function versionLine(
  state: DashboardState,
  { revision, change }: KeyVersion,
  atMs: number | undefined,
): Line {
  const time = atMs === undefined ? '-' : formatTimeOfDay(atMs);
  const when = plain(` ${time.padEnd(9)}${`rev ${revision}`.padEnd(13)}`, 'dim');
  if (change.type !== 'set') return [...when, ...plain(change.type, 'warning')];
  const { value } = change;
  return [
    ...when,
    ...plain(showsValues(state) ? drawn(state, previewText(value)) : `${value.sizeBytes} B`),
  ];
}

function heading(text: string): Line {
  return [{ text: ` ${text}`, bold: true, tone: 'leader' }];
}

function field(state: DashboardState, name: string, value: string): Line {
  const label = clip(drawn(state, name), limits.labelCells - 1, state.setup.charset);
  return [
    { text: ` ${label.padEnd(limits.labelCells)}`, tone: 'dim' },
    { text: drawn(state, value) },
  ];
}

function drawn(state: DashboardState, text: string): string {
  return printable(text, state.setup.charset);
}

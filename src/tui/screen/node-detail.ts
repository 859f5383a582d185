import type { mokv } from '../../api/gen/messages.js';
import { tryParseJson } from '../../shared/formats/json.ts';
import { ownValue } from '../../shared/own-value.ts';
import {
  formatDays,
  formatMicros,
  formatSize,
  formatTimeOfDay,
} from '../../shared/text/quantity.ts';
import { buildText } from '../../shared/version.ts';
import { type Line, plain, type Tone } from '../../terminal/styled-text.ts';
import { printable } from '../../terminal/terminal-text.ts';
import { wrapSpans } from '../../terminal/value-lines.ts';
import { appliedAt, type NodeRow } from '../lists/nodes.ts';
import { shownCluster } from '../state/selectors.ts';
import type { DashboardState } from '../state/state.ts';

const levelTones: Readonly<Record<string, Tone>> = { warn: 'warning', error: 'bad', fatal: 'bad' };

/** Returns a node's status, its log with the newest entry first, and its configuration. */
export function nodeLines(state: DashboardState, id: string, width: number): readonly Line[] {
  const { nodes = [], commitIndex = 0 } = shownCluster(state) ?? {};
  const row = nodes.find((node) => node.id === id);
  const wrap = (line: Line) => wrapSpans(line, { width, charset: state.setup.charset });
  const status = row ? rowFields(row, commitIndex).flatMap(wrap) : [];
  const detail = state.nodeDetail.latest?.value;
  if (detail?.id !== id) return status;
  const { log, configuration } = detail.info;
  return [
    ...status,
    ...processFields(detail.info, state.nowMs + state.stepMs).flatMap(wrap),
    plain('Log, newest first', 'strong'),
    // Only warnings and errors are wrapped, so that their cause is never cut off.
    ...log
      .toReversed()
      .map(logEntry)
      .flatMap((line) =>
        line.some(({ tone }) => tone === 'warning' || tone === 'bad')
          ? wrap(line)
          : [line.map(({ text, tone }) => ({ text: printable(text, state.setup.charset), tone }))],
      ),
    plain('Configuration', 'strong'),
    ...Object.keys(configuration)
      .sort()
      .flatMap((name) => wrap(field(name, configuration[name]))),
  ];
}

/** Formats a JSON log line as its time, level, message and fields. Any other line is shown as it is. */
function logEntry(line: string): Line {
  const record: Record<string, unknown> = { ...Object(tryParseJson(line)) };
  // The pane already shows the node's name and configuration.
  const { time, level, msg, node: _node, config: _config, ...fields } = record;
  if (typeof time !== 'string' || typeof level !== 'string') return plain(line);
  return [
    ...plain(`${formatTimeOfDay(Date.parse(time))} `, 'dim'),
    ...plain(`${level.toUpperCase().padEnd(5)} `, ownValue(levelTones, level) ?? 'dim'),
    ...plain(`${msg ?? ''} `),
    ...Object.entries(fields).flatMap(([name, value]) => [
      ...plain(` ${name}=`, 'dim'),
      ...plain(
        typeof value === 'string' && /^\S+$/.test(value)
          ? value
          : JSON.stringify(value, withoutStack),
      ),
    ]),
  ];
}

function withoutStack(name: string, value: unknown): unknown {
  return name === 'stack' ? undefined : value;
}

function rowFields(row: NodeRow, commitIndex: number): readonly Line[] {
  const { raft, gossip, addr, problem, lag, ready, drained, disk } = row;
  return [
    ...(problem === undefined ? [] : [plain(`! ${problem}`, 'bad')]),
    field('address', addr),
    field('raft', raft ?? 'not in the configuration'),
    field('gossip', gossip),
    field(
      'applied',
      ready === undefined ? '-' : `${appliedAt(commitIndex, row)}, ${lag ?? '-'} behind`,
    ),
    field('ready', ready === undefined ? '-' : ready ? 'yes' : 'no'),
    field(
      'disk',
      disk && `${formatSize(disk.freeBytes)} free of ${formatSize(disk.bytes)}`,
      disk?.tone,
    ),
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
  ];
}

function field(name: string, value = '-', tone?: Tone): Line {
  return [...plain(`${name.padEnd(23)} `, 'dim'), ...plain(value, tone)];
}

import type { mokv } from '../../api/gen/messages.js';
import { formatDays, formatMicros, formatSize } from '../../shared/text/quantity.ts';
import { buildText } from '../../shared/version.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import type { NodeRow } from '../lists/nodes.ts';
import { shownCluster } from '../state/selectors.ts';
import type { DashboardState } from '../state/state.ts';

export function nodeLines(state: DashboardState, id: string): readonly Line[] {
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

function field(name: string, value = '-'): Line {
  return [...plain(`${name.padEnd(23)} `, 'dim'), ...plain(value)];
}

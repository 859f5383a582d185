import { isProblem } from '../../client/health/assess.ts';
import type { Finding } from '../../client/health/finding.ts';
import { formatEvent } from '../../shared/events/format-event.ts';
import { formatTimeOfDay } from '../../shared/text/quantity.ts';
import { printable } from '../../terminal/terminal-text.ts';
import type { NodeRow } from '../lists/nodes.ts';
import type { ClusterState } from '../state/model.ts';
import type { DashboardState } from '../state/state.ts';
import { quorumText } from '../state/status-text.ts';

/** Describes the changes between two states in sentences, for a screen reader. */
export function changeLines(before: DashboardState, after: DashboardState): readonly string[] {
  const sentences = [
    ...connectionMessages(before, after),
    ...clusterMessages(before.cluster.latest?.value, after.cluster.latest?.value),
    ...eventMessages(before, after),
    ...(['cluster', 'load', 'events'] as const).flatMap((part) => {
      const { failure } = after[part];
      const isNew = failure?.type === 'denied' && before[part].failure?.type !== 'denied';
      return isNew ? [`${part}: denied: ${failure.message}`] : [];
    }),
  ];
  const time = formatTimeOfDay(after.nowMs + after.stepMs);
  return sentences.map((text) => `${time} ${printable(text, after.setup.charset)}`);
}

function connectionMessages(before: DashboardState, after: DashboardState): readonly string[] {
  const { connection } = after;
  if (before.connection.type === connection.type) return [];
  switch (connection.type) {
    case 'live':
      return [before.connection.type === 'stale' ? 'reconnected' : 'connected'];
    case 'connecting':
      return ['connecting'];
    case 'stale':
      return [`connection lost: ${connection.reason}`];
  }
}

function clusterMessages(
  before: ClusterState | undefined,
  after: ClusterState | undefined,
): readonly string[] {
  if (after === undefined) return [];
  const { leaderId, term, quorum, findings, nodes } = after;
  const known = new Map((before?.nodes ?? []).map((row) => [row.id, row]));
  return [
    ...(before?.leaderId === leaderId && before?.term === term
      ? []
      : [
          leaderId === undefined
            ? `no leader in term ${term}`
            : `${leaderId} is the leader in term ${term}`,
        ]),
    ...(before !== undefined && quorumText(before.quorum) === quorumText(quorum)
      ? []
      : [quorumText(quorum)]),
    ...nodes.flatMap((row) => nodeMessages(known.get(row.id), row)),
    ...[...known.keys()]
      .filter((id) => !nodes.some((row) => row.id === id))
      .map((id) => `${id} is no longer in the cluster`),
    ...missingIn(before?.findings ?? [], findings).map(({ what }) => `alarm: ${what}`),
    ...missingIn(findings, before?.findings ?? []).map(({ what }) => `resolved: ${what}`),
  ];
}

/**
 * Returns the health findings that are not in `known`. The comparison ignores message text, which can change for the
 * same problem, for example if it includes an elapsed time.
 */
function missingIn(known: readonly Finding[], findings: readonly Finding[]): Finding[] {
  const keyOf = ({ code, subjects, severity }: Finding): string =>
    `${code} ${subjects} ${severity}`;
  return findings.filter((one) => isProblem(one) && !known.map(keyOf).includes(keyOf(one)));
}

function nodeMessages(before: NodeRow | undefined, after: NodeRow): readonly string[] {
  const { id, gossip, problem } = after;
  const raft = after.raft ?? 'not in the Raft configuration';
  if (before === undefined) {
    return [[`${id}: ${raft}`, gossip ?? 'not in gossip', problem].filter(Boolean).join(', ')];
  }
  return [
    ...(before.raft === after.raft ? [] : [`${id}: ${raft}`]),
    ...(before.gossip === gossip ? [] : [`${id}: ${gossip ?? 'not'} in gossip`]),
    ...(before.problem === problem ? [] : [`${id}: ${problem ?? 'recovered'}`]),
  ];
}

function eventMessages(before: DashboardState, after: DashboardState): readonly string[] {
  const known = new Set((before.events.latest?.value ?? []).map(({ id }) => id));
  const added = (after.events.latest?.value ?? []).filter(({ id }) => !known.has(id));
  // Skip the first batch, which contains events from before the dashboard started.
  return before.events.latest === undefined ? [] : added.map((one) => `event: ${formatEvent(one)}`);
}

import { lastContactMs, type Report, reportsByNode } from './reports.ts';

const limits = {
  /** A resumed node briefly follows a dead leader, whose buffered heartbeats it reads. That does not end an outage. */
  blipMs: 1000,
} as const;

/** A period in which no node is known to have had a working leader. */
export interface Outage {
  readonly fromMs: number;
  /** Undefined if no node has reported a leader since. */
  readonly toMs?: number | undefined;
  /** Whether `fromMs` is exact, or may be late because it is only when a node noticed the outage, or started. */
  readonly onset: 'exact' | 'noticed' | 'started';
  /** The nodes that saw it begin, if they are a minority that may only have been cut off. Otherwise empty. */
  readonly minority: readonly string[];
  /** Whether so many voters were without a leader at some point that the others cannot have had a quorum. */
  readonly isProven: boolean;
  /** The term of the election that ended the outage, if its winner reported it. */
  readonly term?: number | undefined;
}

/** A node's state from `atMs` on. `unknown` means that its journal is silent. */
type Step = { readonly node: string; readonly atMs: number } & (
  | { readonly type: 'following'; readonly term: number; readonly leader?: string }
  | { readonly type: 'searching'; readonly onset: Outage['onset'] }
  | { readonly type: 'stalled' | 'stopped' | 'unknown' }
);

/**
 * Finds the outages in the nodes' journals, oldest first. One journal cannot tell an outage from a partition, so each
 * node's states are reconstructed separately and then compared.
 */
export function findOutages(
  events: readonly Report[],
  voters: readonly string[],
): readonly Outage[] {
  const reports = events.flatMap(reportsByNode).sort((a, b) => a.timeMs - b.timeMs);
  const steps = [...Map.groupBy(reports, ({ seenBy }) => seenBy.join())]
    .flatMap(([node, own]) => stepsOf(node, own))
    .sort((a, b) => a.atMs - b.atMs);
  const changes = reports.flatMap((one) =>
    'index' in one && one.type === 'configuration' ? [one] : [],
  );
  return leaderlessPeriods(steps, voters).filter(({ fromMs, toMs, isProven, term }) => {
    // Neither a new cluster that waits for its first leader nor nodes that wait to be added are down.
    const isNew = changes.some(
      ({ timeMs, index }) =>
        timeMs >= fromMs &&
        (index === 1 ? timeMs <= (toMs ?? timeMs) : !term && timeMs <= (toMs ?? 0) + limits.blipMs),
    );
    return !isNew && (isProven || term !== undefined || toMs === undefined);
  });
}

function leaderlessPeriods(steps: readonly Step[], voters: readonly string[]): readonly Outage[] {
  const states = new Map<string, Step>();
  const periods: Outage[] = [];
  let termMin = 0;
  let open: Outage | undefined;
  for (const step of steps) {
    termMin = Math.max(termMin, oldestLiveTerm(step, states.get(step.node)));
    states.set(step.node, step);
    const all = [...states.values()];
    const lost = all
      .filter(({ type }) => type !== 'following' && type !== 'unknown')
      .map(({ node }) => node);
    const isBlocked = lost.filter((id) => voters.includes(id)).length * 2 >= (voters.length || 1);
    // Where a journal merely ends, the other nodes may be about to hear from a new leader.
    const isProven = isBlocked && step.type !== 'unknown';
    const isLed = all.some(
      (one) => one.type === 'following' && one.term >= termMin && !lost.includes(one.leader ?? ''),
    );
    if (isLed && (!isBlocked || termWon(step))) {
      if (open) periods.push({ ...open, toMs: step.atMs, term: termWon(step) });
      open = undefined;
    } else if (open || isProven || all.some(({ type }) => type === 'searching')) {
      open = withWitnesses(open ?? beginOutage(periods, step), step, lost, isProven);
    }
  }
  return open ? [...periods, open] : periods;
}

/** A term is over once a later one has a leader, or its own leader has stepped down. */
function oldestLiveTerm(step: Step, before: Step | undefined): number {
  if (step.type === 'following') return step.leader ? step.term : 0;
  return step.type === 'searching' && before ? (termWon(before) ?? -1) + 1 : 0;
}

function termWon(step: Step): number | undefined {
  return step.type === 'following' && step.leader === step.node ? step.term : undefined;
}

/** Starts an outage, or takes the last one out of `periods` if only a blip interrupted it. */
function beginOutage(periods: Outage[], step: Step): Outage {
  const { toMs = Number.NEGATIVE_INFINITY, term, onset: before } = periods.at(-1) ?? {};
  // A node that has just started has no buffered heartbeats, so its leader was real.
  const isBlip = term === undefined && before !== 'started' && step.atMs - toMs < limits.blipMs;
  const last = isBlip ? periods.pop() : undefined;
  const onset = step.type === 'searching' ? step.onset : 'noticed';
  return { fromMs: step.atMs, onset, minority: [], isProven: false, ...last, toMs: undefined };
}

function withWitnesses(
  outage: Outage,
  { atMs }: Step,
  lost: readonly string[],
  isProven: boolean,
): Outage {
  if (outage.isProven) return outage;
  if (atMs - outage.fromMs > limits.blipMs) return { ...outage, isProven };
  return {
    ...outage,
    isProven,
    minority: isProven ? [] : [...new Set([...outage.minority, ...lost])],
  };
}

function stepsOf(node: string, reports: readonly Report[]): readonly Step[] {
  let steps: Step[] = [{ node, atMs: reports[0]?.timeMs ?? 0, type: 'unknown' }];
  let lastMs = reports[0]?.timeMs ?? 0;
  let isBehind = false;
  // A node that did not announce its stop may have died at any time after its last report.
  const endRun = (): void => {
    if (steps.at(-1)?.type !== 'stopped') steps.push({ node, atMs: lastMs, type: 'unknown' });
  };
  for (const event of reports) {
    const at = { node, atMs: event.timeMs };
    const last = steps.at(-1);
    if ('kind' in event && event.kind === 'behind') isBehind = event.code === 'alarm-raised';
    if (event.code === 'started') {
      endRun();
      steps.push({ ...at, type: 'searching', onset: 'started' });
    } else if (event.code === 'stalled') {
      const fromMs = at.atMs - event.duration_ms;
      steps = steps.filter(({ atMs }) => atMs <= fromMs);
      steps.push({ node, atMs: fromMs, type: 'stalled' }, { type: 'unknown', ...last, ...at });
    } else if (last?.type !== 'stopped') steps.push(...stepsFrom(event, at, last, isBehind));
    lastMs = event.timeMs;
  }
  endRun();
  return steps;
}

/** @param isBehind Whether the node may have read old heartbeats, which makes its last contact seem too recent. */
function stepsFrom(
  event: Report,
  at: Pick<Step, 'node' | 'atMs'>,
  last: Step | undefined,
  isBehind: boolean,
): readonly Step[] {
  if (event.code === 'leader-elected')
    return [{ ...at, type: 'following', term: event.term, leader: event.leader }];
  if (event.code === 'stopping') return [{ ...at, type: 'stopped' }];
  if (event.code === 'campaigning' && last?.type === 'unknown')
    return [{ ...at, type: 'searching', onset: 'noticed' }];
  if (event.code !== 'leader-lost') return [];
  const { term, silent_ms } = event;
  const atMs = Math.max(lastContactMs(event), last?.atMs ?? 0);
  const loss = {
    ...at,
    atMs,
    type: 'searching',
    onset: silent_ms === undefined || isBehind ? 'noticed' : 'exact',
  } as const;
  // Even if its earlier events are missing, the node had a leader until now.
  return last?.type === 'unknown' ? [{ ...last, type: 'following', term }, loss] : [loss];
}

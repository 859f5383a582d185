import { formatTimeOfDay } from '../../shared/text/quantity.ts';
import { tryParsePastTime } from '../../shared/time/past-time.ts';
import type { DashboardState } from './state.ts';

/**
 * A point in the change history, given as a time or a revision. Changes before cluster version 7 have no
 * timestamps, so times are mapped to revisions using the per-second statistics that nodes keep for 15 minutes.
 */

export type TimeOrRevision =
  | { readonly type: 'ago'; readonly ms: number }
  /** Exclusive: only changes after this revision are included. */
  | { readonly type: 'revision'; readonly revision: number };

/** The store revision at a given time (Unix milliseconds). */
interface Point {
  readonly atMs: number;
  readonly revision: number;
}

export const timeOrRevisionHint = 'such as 5m, 14:30 or a revision';
export const ttlHint = '30s, 10m, 1h, 30d, or never';

/** Parses a duration such as `5m`, a time of day such as `14:30`, or a revision. */
export function parseTimeOrRevision(text: string, nowMs: number): TimeOrRevision | undefined {
  if (/^\d{1,15}$/.test(text)) return { type: 'revision', revision: Number(text) };
  const time = tryParsePastTime(text, nowMs);
  if (time === undefined || 'problem' in time || time.risk) return undefined;
  const ms = 'agoMs' in time ? time.agoMs : nowMs - time.timeMs;
  return ms >= 0 ? { type: 'ago', ms } : undefined;
}

/**
 * Returns the first revision after `moment`, with a display label. If that revision is unknown, starts at 1 so that no
 * change is missed.
 */
export function resolveStart(
  state: DashboardState,
  moment: TimeOrRevision,
): { readonly fromRevision: number; readonly since: string } {
  if (moment.type === 'revision') {
    return { fromRevision: moment.revision + 1, since: `after revision ${moment.revision}` };
  }
  const points = revisionTimeline(state);
  // Count the duration back from the latest revision sample's timestamp rather than from the local time, because the
  // node's clock may differ from the local clock.
  const atMs = (points.at(-1)?.atMs ?? state.nowMs + state.stepMs) - moment.ms;
  const point = points.findLast((one) => one.atMs <= atMs);
  if (point === undefined) return { fromRevision: 1, since: 'all retained history' };
  return { fromRevision: point.revision + 1, since: `since ${formatTimeOfDay(point.atMs)}` };
}

/** Returns a function that gives a revision's time, to the second, or undefined if it is unknown. */
export function revisionTimeLookup(
  state: DashboardState,
): (revision: number) => number | undefined {
  const points = revisionTimeline(state);
  return (revision) => points.findLast((point) => point.revision < revision)?.atMs;
}

/**
 * Returns revisions over time, oldest first. Falls back to the dashboard's recorded states if the nodes do not report
 * revisions.
 */
function revisionTimeline({ load, recordings, stepMs }: DashboardState): readonly Point[] {
  const series = [...(load.latest?.value.values() ?? [])].map((buckets) =>
    buckets.filter((bucket, at) => bucket.revision > 0 || (buckets[at + 1]?.revision ?? 0) > 0),
  );
  const [longest = []] = series.toSorted((left, right) => right.length - left.length);
  if (longest.length === 0)
    return recordings.map(({ atMs, revision }) => ({ atMs: atMs + stepMs, revision }));
  return longest.map(({ second, revision }) => ({ atMs: (second + 1) * 1000, revision }));
}

import { formatTimeOfDay } from '../../shared/text/quantity.ts';
import { pastTimeOf } from '../../shared/time/past-time.ts';
import type { DashboardState } from './state.ts';

/**
 * Older nodes remember changes by revision, without their time. The nodes say which revision they
 * had in each second of the last 15 minutes, and that turns the one into the other.
 */

export type Moment =
  | { readonly type: 'ago'; readonly ms: number }
  /** The last change that is left out. */
  | { readonly type: 'revision'; readonly revision: number };

/** The revision of the store at a time, in Unix milliseconds. */
interface Point {
  readonly atMs: number;
  readonly revision: number;
}

export const momentHint = 'such as 5m, 14:30 or a revision';
export const ttlHint = '30s, 10m, 1h, 30d, or never';

/** Reads a duration such as `5m`, a time of day such as `14:30`, or a revision. */
export function parseMoment(text: string, nowMs: number): Moment | undefined {
  if (/^\d{1,15}$/.test(text)) return { type: 'revision', revision: Number(text) };
  const time = pastTimeOf(text, nowMs);
  if (time === undefined || 'problem' in time) return undefined;
  const ms = 'agoMs' in time ? time.agoMs : nowMs - time.timeMs;
  return ms >= 0 ? { type: 'ago', ms } : undefined;
}

/**
 * The first revision after a moment, and words for it. For a moment whose revision nobody knows
 * it is the first of all, so that no change is left out.
 */
export function startOf(
  state: DashboardState,
  moment: Moment,
): { readonly fromRevision: number; readonly since: string } {
  if (moment.type === 'revision') {
    return { fromRevision: moment.revision + 1, since: `after revision ${moment.revision}` };
  }
  const points = timelineOf(state);
  // The last point stands for now, because the clock of the node may differ from this one.
  const atMs = (points.at(-1)?.atMs ?? state.nowMs) - moment.ms;
  const point = points.findLast((one) => one.atMs <= atMs);
  if (point === undefined) return { fromRevision: 1, since: 'all that are remembered' };
  return { fromRevision: point.revision + 1, since: `since ${formatTimeOfDay(point.atMs)}` };
}

/** When a revision was made, to the second; undefined when that is not known. */
export function timeOfRevisions(state: DashboardState): (revision: number) => number | undefined {
  const points = timelineOf(state);
  return (revision) => points.findLast((point) => point.revision < revision)?.atMs;
}

/** Oldest first. Where the nodes do not say their revisions, the dashboard's own recordings do. */
function timelineOf({ load, recordings }: DashboardState): readonly Point[] {
  const series = [...(load.latest?.value.values() ?? [])].map((buckets) =>
    buckets.filter((bucket, at) => bucket.revision > 0 || (buckets[at + 1]?.revision ?? 0) > 0),
  );
  const [longest = []] = series.toSorted((left, right) => right.length - left.length);
  if (longest.length === 0) return recordings;
  return longest.map(({ second, revision }) => ({ atMs: (second + 1) * 1000, revision }));
}

import { allRevisions, type RevisionSpan } from '../history/history.ts';
import { type Epoch, type Timeline, timelineLimits } from './timeline.ts';

// Maps a time to the revisions it may refer to (docs/internals/decisions.md, "Three clocks"). Only reads use these
// rules, so they can change without a new cluster version. Times are resolved on the leader, because other nodes cannot
// detect a jump in the leader's clock since its last log entry.
//
// An epoch is a period with no clock jump, and its offset is the sum of all jumps before it. If the offset decreases
// between two epochs, the clock was wrong in one of them. To decide which, both are compared with a reference: the next
// epoch that lasted a day, or else the current one. An epoch whose clock was ahead of the reference is distrusted. If
// neither was ahead, both are distrusted, unless one is much closer to the reference. A forward jump alone does not
// invalidate earlier timestamps, or every restart or suspend would make all past times ambiguous.

const limits = {
  /** A time up to this far ahead of the leader's clock is treated as now. */
  futureMs: 60_000,
  /**
   * A clock that ran this long without a jump is assumed to be correct, and serves as the reference for earlier
   * timestamps.
   */
  referenceMs: 24 * 3600_000,
  /**
   * If the clock was set back, it was wrong either before or after the jump. One of the two periods is still trusted if
   * its clock is this many times closer than the other's to the reference clock (see `referenceMs`).
   */
  closerFactor: 10,
  /**
   * Safety factor for the measured clock error. If the clock is set back while the cluster is down, the downtime
   * cancels out part of the jump, so the true error is larger than measured.
   */
  errorFactor: 2,
} as const;

/** One revision that a requested time may refer to: the last revision in `span` written at or before `timeMs`. */
export interface Interpretation {
  readonly span: RevisionSpan;
  readonly timeMs: number;
  /**
   * If set, this interpretation is valid only if a revision in `span` was written between `ifChangedSinceMs` and
   * `timeMs`.
   */
  readonly ifChangedSinceMs?: number | undefined;
}

interface Period extends Epoch {
  readonly index: number;
  readonly endMs: number;
  /**
   * The sum of all clock jumps up to this period. If every clock is correct, the sum never decreases, because the only
   * jumps are the forward gaps left by cluster downtime.
   */
  readonly offsetMs: number;
}

interface RatedPeriod extends Period {
  /** Whether the clock in this period was ahead of the reference clock, a later one that is assumed to be correct. */
  readonly isAhead: boolean;
  /** The maximum clock error in this period, or 0 if the clock is trusted. */
  readonly errorMs: number;
}

/**
 * Returns the points in the store's history that `timeMs` may refer to: the earliest and latest after correcting for
 * clock errors, plus every point at which a leader's clock read that time. An undefined entry is a point before the
 * timeline starts. A future time matches only periods when a leader's clock was ahead.
 */
export function interpretTime(timeline: Timeline, timeMs: number): (Interpretation | undefined)[] {
  const periods = ratePeriods(periodsOf(timeline));
  const shown = periods.flatMap((period) => interpretAsShown(periods, period, timeMs) ?? []);
  if (timeMs > timeline.wallMs + limits.futureMs) return shown;
  const corrected = (['earliest', 'latest'] as const).map((bound) => {
    const shownMs = (period: RatedPeriod): number => timeMs + errorOf(periods, period, bound);
    const period = periods.findLast((one) => one.startMs <= shownMs(one));
    if (period === undefined) return undefined;
    return { span: spanOf(periods, period), timeMs: Math.min(shownMs(period), period.endMs) };
  });
  return [...corrected, ...shown, ...interpretAsSkipped(periods, timeMs)];
}

function periodsOf({ epochs, wallMs }: Timeline): Period[] {
  let offsetMs = 0;
  return epochs.map((epoch, index) => {
    const next = epochs[index + 1];
    offsetMs += epoch.jumpMs;
    return { ...epoch, index, offsetMs, endMs: next ? next.startMs - next.jumpMs : wallMs };
  });
}

function ratePeriods(periods: readonly Period[]): RatedPeriod[] {
  const references = periods.filter(({ startMs, endMs }) => endMs - startMs >= limits.referenceMs);
  const referenceAfter = ({ index }: Period): Period =>
    references.find((one) => one.index > index) ?? (periods.at(-1) as Period);
  const ahead = new Set(periods.filter((one) => setbackBetween(one, referenceAfter(one)) > 0));
  return periods.map((period) => {
    const [isAhead, reference] = [ahead.has(period), referenceAfter(period)];
    if (isAhead) {
      return {
        ...period,
        isAhead,
        errorMs: limits.errorFactor * setbackBetween(period, reference),
      };
    }
    if (references.includes(period)) return { ...period, isAhead, errorMs: 0 };
    const distance = ({ offsetMs }: Period): number => Math.abs(offsetMs - reference.offsetMs);
    const setbacks = periods
      .filter((one) => !ahead.has(one) && distance(one) <= limits.closerFactor * distance(period))
      .map((one) => setbackBetween(one, period));
    return { ...period, isAhead, errorMs: limits.errorFactor * Math.max(...setbacks) };
  });
}

/** How far the clock was set back between two periods, in milliseconds. 0 if it could have been correct in both. */
function setbackBetween(one: Period, other: Period): number {
  const ms = (one.offsetMs - other.offsetMs) * Math.sign(other.index - one.index);
  return ms > timelineLimits.jumpMsMin ? ms : 0;
}

/**
 * Returns a lower or upper bound on how far the clock was ahead during a period, in milliseconds. The bounds come from
 * comparing the period's clock offset with those of the nearest later and earlier periods whose clocks are trusted.
 */
function errorOf(
  periods: readonly RatedPeriod[],
  { index, offsetMs, errorMs }: RatedPeriod,
  bound: 'earliest' | 'latest',
): number {
  if (errorMs === 0) return 0;
  const neighbor =
    bound === 'earliest'
      ? periods.find((one) => one.errorMs === 0 && one.index > index)
      : periods.findLast((one) => one.errorMs === 0 && one.index < index);
  return neighbor ? Math.max(-errorMs, Math.min(offsetMs - neighbor.offsetMs, errorMs)) : errorMs;
}

/**
 * Interprets `timeMs` as a reading of this period's clock, without correcting for clock error. The user may have copied
 * the timestamp from history output.
 */
function interpretAsShown(
  periods: readonly Period[],
  period: RatedPeriod,
  timeMs: number,
): Interpretation | undefined {
  const { index, startMs, endMs, isAhead, errorMs } = period;
  // A time copied from history output has second precision and is treated as the end of that second, so it can be up to
  // 999 ms past the end of the period.
  if (timeMs < startMs || timeMs > endMs + (errorMs > 0 ? 999 : 0)) return undefined;
  // Clock jumps were not recorded before cluster version 10, so the first period may contain an unrecorded forward
  // jump. If its clock ended up ahead, it may therefore have skipped `timeMs`. Accept the match only if some write is
  // timestamped between `correctedMs` (the time that the clock was later set back to) and `timeMs`, as evidence that
  // the clock really ran through that range.
  const correctedMs = index === 0 && isAhead ? periods[1]?.startMs : undefined;
  const ifChangedSinceMs = correctedMs && correctedMs <= timeMs ? correctedMs : undefined;
  return { span: spanOf(periods, period), timeMs, ifChangedSinceMs };
}

/**
 * Handles a time that a running leader's clock jumped over, because the machine was suspended or the clock was behind.
 */
function interpretAsSkipped(periods: readonly RatedPeriod[], timeMs: number): Interpretation[] {
  const after = periods.find(({ errorMs, endMs }) => errorMs === 0 && endMs >= timeMs);
  if (after === undefined || after.startMs <= timeMs) return [];
  const first = periods.findLastIndex((one) => one.index <= after.index && !one.isObserved);
  return periods.slice(Math.max(first, 0), after.index).flatMap((period) => {
    const shownMs = timeMs + period.offsetMs - after.offsetMs;
    if (shownMs < period.startMs || shownMs > period.endMs) return [];
    // `shownMs` is what this period's clock read at the requested time. The first period has no known start, so that
    // moment could be before the store existed. Accept the match only if there was a write at or before `shownMs`.
    const ifChangedSinceMs = period.index === 0 ? 0 : undefined;
    return { span: spanOf(periods, period), timeMs: shownMs, ifChangedSinceMs };
  });
}

function spanOf(periods: readonly Period[], { index }: Period): RevisionSpan {
  const starts = periods.filter((one) => one.index === 0 || one.jumpMs < 0);
  return {
    first: (starts.findLast((one) => one.index <= index) as Period).revision,
    last: starts.find((one) => one.index > index)?.revision ?? allRevisions.last,
  };
}

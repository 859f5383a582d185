/**
 * Decides who saves when, without a clock or I/O. Time is cut into periods that are counted from the Unix epoch, and
 * a period is done when any node has saved in it. Until then the nodes stand in a line that each of them derives from
 * the gossip pool, and each waits one turn longer than the one before it. So a node that cannot save only has to do
 * nothing. Nodes that disagree make a backup too many, never one too few.
 */

const limits = {
  /** Within a turn, gossip has told the others that a node saves. */
  turnMsMin: 1000,
  turnMsMax: 3000,
  retryMsMin: 1000,
  retryMsMax: 5 * 60_000,
} as const;

/** What a node with backup-dir tells the others. The times are Unix milliseconds by its clock, and 0 for never. */
export interface Report {
  readonly node: string;
  readonly savedMs: number;
  readonly failedMs: number;
  readonly isSaving: boolean;
}

export interface Success {
  readonly node: string;
  readonly timeMs: number;
}

export interface Clock {
  readonly everyMs: number;
  /** Unix milliseconds. */
  readonly nowMs: number;
  readonly monotonicMs: number;
}

/** What a node sees at one moment. */
export interface Moment extends Clock {
  readonly self: string;
  /** Undefined while this node knows no leader, or has not caught up since its start. */
  readonly leader: string | undefined;
  /** The reports of this node and the other members that are alive. */
  readonly reports: readonly Report[];
}

/** What a node remembers from one moment to the next. */
export interface Schedule {
  /** The newest backup of the cluster that it knows of. */
  readonly newest: Success | undefined;
  /** Its place in the line, from 0, and since when it has it; undefined while there is nothing to wait for. */
  readonly line: { readonly place: number; readonly sinceMs: number } | undefined;
  /** It does not join the line before this monotonic time. */
  readonly notBeforeMs: number;
}

export function firstSchedule(newest: Success | undefined): Schedule {
  return { newest, line: undefined, notBeforeMs: 0 };
}

export function advance(schedule: Schedule, moment: Moment): Schedule {
  const { everyMs, nowMs, monotonicMs } = moment;
  const newest = newestOf(schedule.newest, moment);
  if (isOfThisPeriod(newest?.timeMs, moment)) {
    if (newest === schedule.newest) return { ...schedule, line: undefined };
    // This pause ends with the period at the latest. It only holds back a node whose clock jumps to and fro.
    const pauseMs = Math.min(everyMs / 4, everyMs - (nowMs % everyMs));
    return { newest, line: undefined, notBeforeMs: monotonicMs + pauseMs };
  }
  const place = monotonicMs < schedule.notBeforeMs ? undefined : placeOf(moment);
  if (place === schedule.line?.place) return { ...schedule, newest };
  const line = place === undefined ? undefined : { place, sinceMs: monotonicMs };
  return { ...schedule, newest, line };
}

export function isOwnTurn({ line }: Schedule, clock: Clock): boolean {
  if (line === undefined) return false;
  // The first one waits half a turn, too: after a start it has yet to hear what the others have saved.
  return clock.monotonicMs - line.sinceMs >= (line.place + 0.5) * turnMs(clock.everyMs);
}

function turnMs(everyMs: number): number {
  return Math.min(Math.max(everyMs / 10, limits.turnMsMin), limits.turnMsMax);
}

/** How long a node waits after a failure before it tries again. */
export function retryMs(everyMs: number): number {
  return Math.min(Math.max(everyMs / 10, limits.retryMsMin), limits.retryMsMax);
}

export function isOfThisPeriod(timeMs: number | undefined, { everyMs, nowMs }: Clock): boolean {
  return timeMs !== undefined && Math.floor(timeMs / everyMs) === Math.floor(nowMs / everyMs);
}

/** Such a time comes from a clock that was wrong or is ahead. It must not stand for the periods until then. */
export function isOfLaterPeriod(timeMs: number, { everyMs, nowMs }: Clock): boolean {
  return Math.floor(timeMs / everyMs) > Math.floor(nowMs / everyMs);
}

function newestOf(known: Success | undefined, moment: Moment): Success | undefined {
  let newest = known;
  for (const { node, savedMs } of moment.reports) {
    if (savedMs === 0 || isOfLaterPeriod(savedMs, moment)) continue;
    if (newest === undefined || savedMs > newest.timeMs || isOfLaterPeriod(newest.timeMs, moment)) {
      newest = { node, timeMs: savedMs };
    }
  }
  return newest;
}

/** The order is that of the names, but the leader comes after the followers, and who has failed after everybody. */
function placeOf(moment: Moment): number | undefined {
  const { self, leader, reports } = moment;
  if (leader === undefined || reports.some(({ isSaving }) => isSaving)) return undefined;
  const rankOf = ({ node, failedMs }: Report): number =>
    (isOfThisPeriod(failedMs, moment) ? 2 : 0) + (node === leader ? 1 : 0);
  return reports
    .toSorted((a, b) => rankOf(a) - rankOf(b) || (a.node < b.node ? -1 : 1))
    .findIndex(({ node }) => node === self);
}

/** The value of the gossip tag. Later versions may append fields. */
export function tagOf({ savedMs, failedMs, isSaving }: Report): string {
  return [savedMs, failedMs, isSaving ? 1 : 0].join();
}

export function reportOf(node: string, tag: string | undefined): Report | undefined {
  const [, saved, failed, saving] = /^(\d{1,15}),(\d{1,15}),([01])/.exec(tag ?? '') ?? [];
  if (saved === undefined) return undefined;
  return { node, savedMs: Number(saved), failedMs: Number(failed), isSaving: saving === '1' };
}

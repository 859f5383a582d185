/**
 * Decides which node saves a backup and when. Pure: no clock or I/O. Time is divided into periods aligned to the Unix
 * epoch, and a period is complete once any node has saved a backup in it. Until then, every node derives the same queue
 * from the gossip pool and waits one time slot (turn) longer than the node ahead of it, so failover needs no action
 * from a node that cannot save. If nodes disagree on the order, the result is an extra backup, never a missed one.
 *
 * Coordination uses gossip because a log entry would need a new cluster version, and a lock would modify the user's
 * keys.
 */

const limits = {
  /** A turn must be long enough for gossip to announce that a node has started saving. */
  turnMsMin: 1000,
  turnMsMax: 3000,
  retryMsMin: 1000,
  retryMsMax: 5 * 60_000,
} as const;

/**
 * Status gossiped by each node that has backup-dir. Times are Unix milliseconds on that node's clock; 0 means never.
 */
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

/** A node's current view of the cluster: the input to each scheduling step. */
export interface Moment extends Clock {
  readonly self: string;
  /** Undefined while this node has no leader or has not caught up since startup. */
  readonly leader: string | undefined;
  /** Reports from this node and all other live members. */
  readonly reports: readonly Report[];
}

/** State carried between scheduling steps. */
export interface Schedule {
  /** The latest cluster backup known to this node. */
  readonly newest: Success | undefined;
  /** This node's zero-based queue position and when it was assigned. Undefined while the node is not queued. */
  readonly line: { readonly place: number; readonly sinceMs: number } | undefined;
  /** The earliest monotonic time at which this node may join the queue. */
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
    // The pause never extends past the current period, so it only affects a node whose clock jumps back and forth.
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
  // Even the first node waits half a turn, because after startup it has not yet received the other nodes' reports.
  return clock.monotonicMs - line.sinceMs >= (line.place + 0.5) * turnMs(clock.everyMs);
}

function turnMs(everyMs: number): number {
  return Math.min(Math.max(everyMs / 10, limits.turnMsMin), limits.turnMsMax);
}

/** The delay before retrying a failed backup. */
export function retryMs(everyMs: number): number {
  return Math.min(Math.max(everyMs / 10, limits.retryMsMin), limits.retryMsMax);
}

export function isOfThisPeriod(timeMs: number | undefined, { everyMs, nowMs }: Clock): boolean {
  return timeMs !== undefined && Math.floor(timeMs / everyMs) === Math.floor(nowMs / everyMs);
}

/** Detects a timestamp from a clock that is or was ahead. It must not suppress backups in the intervening periods. */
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

/** Nodes are ordered by name, except that the leader follows the followers and nodes that have failed come last. */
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

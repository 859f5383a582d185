/**
 * Decides which node saves a backup and when. Pure: no clock or I/O. Time is divided into periods aligned to the Unix
 * epoch, and a period is complete while a live member has saved a backup in it, because a backup may be lost with its
 * node. Otherwise, every node derives the same queue from the gossip pool and waits one time slot (turn) longer than the
 * node ahead of it, so failover needs no action from a node that cannot save. If nodes disagree on the order, the result
 * is an extra backup, never a missed one.
 *
 * Coordination uses gossip because a log entry would need a new cluster version, and a lock would modify the user's
 * keys.
 */

const limits = {
  /**
   * Minimum delay between two nodes' turns to save a backup. It must be long enough for gossip to announce that the
   * first node has started.
   */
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
export interface ScheduleInput extends Clock {
  readonly self: string;
  /** The Raft leader. Undefined while this node has no leader or has not caught up since startup. */
  readonly leader: string | undefined;
  /** Reports from this node and all other live members. */
  readonly reports: readonly Report[];
}

/** State carried between scheduling steps. */
export interface Schedule {
  /** The latest cluster backup known to this node. */
  readonly newest: Success | undefined;
  /** This node's zero-based queue position and when it was assigned. Undefined while the node is not queued. */
  readonly queue: { readonly position: number; readonly sinceMs: number } | undefined;
  /** The earliest monotonic time at which this node may join the queue of nodes waiting to save a backup. */
  readonly notBeforeMs: number;
}

export function initialSchedule(newest: Success | undefined): Schedule {
  return { newest, queue: undefined, notBeforeMs: 0 };
}

export function advance(schedule: Schedule, input: ScheduleInput): Schedule {
  const { everyMs, nowMs, monotonicMs } = input;
  const newest = findNewest(schedule.newest, input.reports, input);
  const saver = input.reports.find(({ node }) => node === newest?.node);
  const isKept = newest && saver && saver.savedMs >= newest.timeMs;
  const available = isKept ? newest : findNewest(undefined, input.reports, input);
  if (isInCurrentPeriod(available?.timeMs, input)) {
    if (newest === schedule.newest) return { ...schedule, queue: undefined };
    // Wait after each new backup, so that a clock that jumps back and forth between periods does not trigger continuous
    // backups. The wait ends within the current period, so it has no effect if the clock is correct.
    const pauseMs = Math.min(everyMs / 4, everyMs - (nowMs % everyMs));
    return { newest, queue: undefined, notBeforeMs: monotonicMs + pauseMs };
  }
  const isLost = saver === undefined && isInCurrentPeriod(newest?.timeMs, input);
  const isPaused = monotonicMs < schedule.notBeforeMs && !isLost;
  const position = isPaused ? undefined : queuePosition(input, available?.node);
  if (position === schedule.queue?.position) return { ...schedule, newest };
  const queue = position === undefined ? undefined : { position, sinceMs: monotonicMs };
  return { ...schedule, newest, queue };
}

export function isOwnTurn({ queue }: Schedule, clock: Clock): boolean {
  if (queue === undefined) return false;
  // Even the first node in the backup queue waits half of `turnMs`, because a node that has just started has not yet
  // received the other nodes' backup reports.
  return clock.monotonicMs - queue.sinceMs >= (queue.position + 0.5) * turnMs(clock.everyMs);
}

function turnMs(everyMs: number): number {
  return Math.min(Math.max(everyMs / 10, limits.turnMsMin), limits.turnMsMax);
}

/** The delay before retrying a failed backup. */
export function retryMs(everyMs: number): number {
  return Math.min(Math.max(everyMs / 10, limits.retryMsMin), limits.retryMsMax);
}

export function isInCurrentPeriod(timeMs: number | undefined, { everyMs, nowMs }: Clock): boolean {
  return timeMs !== undefined && Math.floor(timeMs / everyMs) === Math.floor(nowMs / everyMs);
}

/**
 * Whether the time is in a future backup period, i.e. it came from a clock that is or was ahead. A backup with that
 * timestamp must not suppress the backups due before then.
 */
export function isInFuturePeriod(timeMs: number, { everyMs, nowMs }: Clock): boolean {
  return Math.floor(timeMs / everyMs) > Math.floor(nowMs / everyMs);
}

export function findNewest(
  known: Success | undefined,
  reports: readonly Pick<Report, 'node' | 'savedMs'>[],
  clock: Clock,
): Success | undefined {
  let newest = known;
  for (const { node, savedMs } of reports) {
    if (savedMs === 0 || isInFuturePeriod(savedMs, clock)) continue;
    if (newest === undefined || savedMs > newest.timeMs || isInFuturePeriod(newest.timeMs, clock)) {
      newest = { node, timeMs: savedMs };
    }
  }
  return newest;
}

/**
 * Returns this node's position in the backup queue: followers, starting with the one whose own backup is oldest, then
 * the leader, whose load delays every write, then `lastSaver`, so that the two newest backups are on different machines,
 * and finally nodes whose backup failed in this period.
 */
function queuePosition(input: ScheduleInput, lastSaver: string | undefined): number | undefined {
  const { self, leader, reports } = input;
  if (leader === undefined || reports.some(({ isSaving }) => isSaving)) return undefined;
  const rankOf = ({ node, failedMs }: Report): number =>
    (isInCurrentPeriod(failedMs, input) ? 4 : 0) +
    (node === lastSaver ? 2 : 0) +
    (node === leader ? 1 : 0);
  return reports
    .toSorted(
      (a, b) => rankOf(a) - rankOf(b) || a.savedMs - b.savedMs || (a.node < b.node ? -1 : 1),
    )
    .findIndex(({ node }) => node === self);
}

/** Encodes a node's backup status as a gossip tag value. Later versions may append fields. */
export function formatReportTag({ savedMs, failedMs, isSaving }: Report): string {
  return [savedMs, failedMs, isSaving ? 1 : 0].join();
}

export function parseReportTag(node: string, tag: string | undefined): Report | undefined {
  const [, saved, failed, saving] = /^(\d{1,15}),(\d{1,15}),([01])/.exec(tag ?? '') ?? [];
  if (saved === undefined) return undefined;
  return { node, savedMs: Number(saved), failedMs: Number(failed), isSaving: saving === '1' };
}

export interface BatchTimes {
  /** The store clock when the leader proposed the batch, in Unix milliseconds. 0 for entries in Go mökv's format. */
  readonly timeMs: number;
  /** Time since the leader proposed its previous batch of commands, measured on its monotonic clock. */
  readonly elapsedMs?: number;
  /**
   * How far `timeMs` is ahead of the leader's wall clock. The store clock never moves backward, so it stays ahead after
   * the wall clock is set back.
   */
  readonly aheadMs?: number;
}

/** A period in which the leaders' wall clocks ran without a jump. */
export interface Epoch {
  /** The store revision at the start of the epoch. */
  readonly revision: number;
  /** The wall clock time at the start of the epoch, in Unix milliseconds. */
  readonly startMs: number;
  /** The size of the clock jump that started this epoch. Negative if the clock was set back. */
  readonly jumpMs: number;
  /**
   * Whether the jump happened under a single leader. If it spans a leader change, `jumpMs` also includes the time
   * without a leader.
   */
  readonly isObserved: boolean;
}

/**
 * The wall clock used to timestamp writes, and a record of its jumps (docs/internals/decisions.md, "Three clocks"). The
 * jumps are stored separately from the history because they are needed to interpret the timestamps of retained
 * versions, which outlive the history.
 */
export interface Timeline {
  /** The timestamp of the last batch, Unix milliseconds. It never decreases within an epoch. */
  readonly wallMs: number;
  /**
   * Whether the last applied log entry was a command batch, rather than e.g. a new leader's no-op. If so, a clock jump
   * detected in the next batch happened under a single leader (see `Epoch.isObserved`).
   */
  readonly isContinuous: boolean;
  /** The periods between clock jumps, oldest first. Never empty. */
  readonly epochs: readonly Epoch[];
}

/** These limits affect replicated state, so changing them requires a new cluster version. */
export const timelineLimits = {
  /** The threshold for recording a clock jump. Smaller differences are treated as normal skew between leaders. */
  jumpMsMin: 1000,
  epochsMax: 256,
} as const;

const oneEpoch: readonly Epoch[] = [{ revision: 0, startMs: 0, jumpMs: 0, isObserved: false }];

export function steadyTimeline(wallMs: number): Timeline {
  return { wallMs, isContinuous: false, epochs: oneEpoch };
}

/**
 * Creates an empty timeline for a store that was restored from a backup. It starts at the restore, because the
 * timestamps on restored keys do not correspond to this store's revisions.
 */
export function restoredTimeline(revision: number, wallMs: number): Timeline {
  return {
    wallMs,
    isContinuous: false,
    epochs: [{ revision, startMs: wallMs, jumpMs: 0, isObserved: false }],
  };
}

/**
 * Advances the timeline by one batch, starting a new epoch if the wall clock jumped. `store` is the state before the
 * batch.
 */
export function advanceTimeline(
  timeline: Timeline,
  store: { readonly revision: number; readonly timeMs: number },
  { timeMs, elapsedMs = 0, aheadMs = 0 }: BatchTimes,
): Timeline {
  const { wallMs: lastMs, epochs } = timeline;
  const wallMs = timeMs - aheadMs;
  // Entries in Go mökv's format have no timestamp.
  if (wallMs <= 0 || !Number.isSafeInteger(wallMs + elapsedMs)) return timeline;
  // To detect a wall clock jump, first estimate how much time really passed since the last batch. Use the larger of two
  // estimates:
  // - `elapsedMs`, which omits any time spent in a failover.
  // - How far the store clock (`timeMs`) advanced, which includes failovers. This is valid only while the store clock
  //   is ahead of the wall clock, because only then does it follow monotonic time.
  const passedMs = Math.max(elapsedMs, aheadMs > 0 ? timeMs - Math.max(store.timeMs, lastMs) : 0);
  const jumpMs = wallMs - lastMs - passedMs;
  if (lastMs === 0 || Math.abs(jumpMs) <= timelineLimits.jumpMsMin) {
    return { wallMs: Math.max(wallMs, lastMs), isContinuous: true, epochs };
  }
  const epoch = {
    revision: store.revision,
    startMs: wallMs,
    jumpMs,
    isObserved: timeline.isContinuous,
  };
  return { wallMs, isContinuous: true, epochs: trim([...epochs, epoch]) };
}

/**
 * Limits the number of epochs (periods between clock jumps) to `epochsMax`. Merges the two oldest if the clock jumped
 * forward between them, and otherwise drops the oldest.
 */
function trim(epochs: Epoch[]): Epoch[] {
  if (epochs.length > timelineLimits.epochsMax) {
    epochs.splice((epochs[1] as Epoch).jumpMs > 0 ? 1 : 0, 1);
  }
  return epochs;
}

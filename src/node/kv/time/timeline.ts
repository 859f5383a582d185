export interface BatchTimes {
  /** The store clock when the leader proposed the batch, in Unix milliseconds. 0 for entries in Go mökv's format. */
  readonly timeMs: number;
  /** Monotonic time since the leader's previous batch. */
  readonly elapsedMs?: number;
  /** How far `timeMs` is ahead of the leader's wall clock. */
  readonly aheadMs?: number;
}

/** A period in which the leaders' wall clocks ran without a jump. */
export interface Epoch {
  /** The store revision at the start of the epoch. */
  readonly revision: number;
  /** Unix milliseconds. */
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
  /** Whether the last applied entry was a command batch, rather than e.g. a new leader's no-op. */
  readonly isContinuous: boolean;
  /** Oldest first. Never empty. */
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

/** Starts a new timeline, because the timestamps on restored keys do not describe this store's history. */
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
  // Estimate the real time since the last batch. `elapsedMs` can be too low, because it omits time spent in a failover.
  // If the store clock is ahead of the wall clock, the store clock advances by monotonic time, including failovers, and
  // gives a second estimate. Use the larger of the two.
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
 * Enforces `epochsMax`: merges the two oldest epochs if the clock jumped forward between them, and otherwise drops the
 * oldest.
 */
function trim(epochs: Epoch[]): Epoch[] {
  if (epochs.length > timelineLimits.epochsMax) {
    epochs.splice((epochs[1] as Epoch).jumpMs > 0 ? 1 : 0, 1);
  }
  return epochs;
}

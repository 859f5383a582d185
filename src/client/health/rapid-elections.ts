import type { mokv } from '../../api/gen/messages.js';
import { decodeEvent } from '../../shared/events/event-codec.ts';

export const electionLimits = {
  /** A rolling restart of five voters can take five elections, which is not a fault. */
  countMin: 6,
  windowMs: 10_000,
  /** Elections have stopped once a leader has lasted this long, so a fix shows without waiting for the whole window. */
  stableMs: 3000,
  /** How many of a node's latest events to read. An election records up to six, including the transfer request. */
  eventsMax: 100,
} as const;

/** A series of leader changes that is still in progress, as one node recorded it. */
export interface RapidElections {
  readonly observer: string;
  readonly count: number;
  /** Time since the first of these elections. */
  readonly spanMs: number;
  readonly firstTerm: number;
  readonly lastTerm: number;
  /** The nodes that won, sorted by name. */
  readonly leaders: readonly string[];
}

/**
 * Counts elections rather than subtracting terms, because a node that reconnects skips many terms at once.
 * @param events One node's events, oldest first.
 * @param nowMs The time on that node's clock.
 */
export function findRapidElections(
  events: readonly mokv.v1.ClusterEvent[],
  nowMs: number,
): RapidElections | undefined {
  const elected = events.flatMap((wire) => {
    const event = decodeEvent(wire);
    const ageMs = nowMs - wire.timeMs;
    // Events lie in the future if the clock was set back, or slightly so if they happened after `nowMs` was read.
    const isRecent = Math.abs(ageMs) <= electionLimits.windowMs;
    return event?.code === 'leader-elected' && isRecent ? { ...event, ageMs, by: wire.nodeId } : [];
  });
  // A follower also records the event when it regains contact with the same leader.
  const elections = elected.filter(({ term }, index) => term !== elected[index - 1]?.term);
  const [first, last] = [elections[0], elections.at(-1)];
  if (!first || !last || elections.length < electionLimits.countMin) return undefined;
  if (last.ageMs > electionLimits.stableMs) return undefined;
  return {
    observer: first.by,
    count: elections.length,
    spanMs: first.ageMs - Math.min(last.ageMs, 0),
    firstTerm: first.term,
    lastTerm: last.term,
    leaders: [...new Set(elections.map(({ leader }) => leader))].sort(),
  };
}

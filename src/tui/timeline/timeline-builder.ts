import type { Fact, LeaderLoss } from './entry.ts';
import type { Outage } from './outages.ts';
import type { Report } from './reports.ts';

// A timeline under construction, and the operations on it. The rules for each kind of event are in timeline.ts.

export const limits = {
  /** Maximum time between events that are grouped as one operation, such as the stop and start of a restart. */
  stepMs: 10_000,
  /**
   * Window for grouping related startup or failure events. Long enough for nodes to discover each other after startup,
   * and for gossip to detect a failure.
   */
  settleMs: 30_000,
  /** Maximum time between repeats of an event for them to be collapsed into one timeline entry. */
  repeatMs: 20 * 60_000,
  /**
   * If a node loses contact with the leader for less than this duration, the timeline treats it as a reconnect and does
   * not report it.
   */
  reconnectMs: 1000,
  /** An outage up to this long is an ordinary failover, which the entry for its election reports. */
  failoverMs: 3000,
} as const;

/** A timeline entry under construction, which later events may still update. Its events are ordered oldest first. */
export interface Line {
  readonly id: string;
  timeMs: number;
  fact: Fact;
  requester?: string | undefined;
  readonly events: Report[];
}

/** An ongoing loss of the leader, and its timeline entry. */
export interface Loss {
  readonly line: Line;
  readonly fact: LeaderLoss;
}

/** State accumulated while replaying the events. */
export interface Timeline {
  readonly lines: Set<Line>;
  /** The latest timeline entry for each topic, such as "start n1". */
  readonly latest: Map<string, Line>;
  /** Maps each node that is down to the timeline entry that reported it. */
  readonly absent: Map<string, Line>;
  /** Has "n1 n2" while gossip on n1 lists n2 as failed. */
  readonly brokenLinks: Set<string>;
  /**
   * The log index of the latest Raft membership change. Starts at 1, the bootstrap configuration, which the timeline
   * shows as part of cluster startup.
   */
  index: number;
  leader?: { readonly id: string; readonly term: number; readonly line: Line };
  /** Cleared once a leader is known again. */
  leaderLoss?: Loss | undefined;
  readonly failovers: readonly Outage[];
}

export function addEntry(timeline: Timeline, { id, timeMs }: Report, fact: Fact, topic = ''): Line {
  const line = { id, timeMs, fact, events: [] };
  timeline.lines.add(line);
  timeline.latest.set(topic, line);
  return line;
}

export function recent(
  timeline: Timeline,
  event: Report,
  topic: string,
  ms: number = limits.stepMs,
): Line | undefined {
  const line = timeline.latest.get(topic);
  return line && timeline.lines.has(line) && event.timeMs - line.timeMs <= ms ? line : undefined;
}

export function withFact(line: Line, fact: Fact): Line {
  return Object.assign(line, { fact });
}

export function absorb(timeline: Timeline, line: Line, part: Line): Line {
  timeline.lines.delete(part);
  line.events.push(...part.events);
  return line;
}

import type { ClusterEvent } from '../../shared/events/cluster-event.ts';
import type { Tone } from '../../terminal/styled-text.ts';
import type { EventRow } from './events.ts';
import type { Outage } from './outages.ts';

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

export type Report = EventRow & (ClusterEvent | { readonly code: 'unknown' });

/** A timeline entry under construction, which later events may still update. Its events are ordered oldest first. */
export interface Line {
  readonly id: string;
  timeMs: number;
  text: string;
  tone: Tone;
  electionTime?: 'alone' | 'included' | undefined;
  /** The node that took over from a stopped leader. */
  successor?: string;
  isRemoval?: boolean;
  /** Whether only one node missed another, so that either may be the one that is cut off. */
  isOneSided?: boolean;
  /** The user shown in the text as having requested the change. */
  requester?: string | undefined;
  readonly events: Report[];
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
  /** The timeline entry for an ongoing loss of the leader. Cleared once a leader is known again. */
  leaderLoss?: Line | undefined;
  readonly failovers: readonly Outage[];
}

export function addEntry(
  timeline: Timeline,
  { id, timeMs }: Report,
  { text = '', tone = 'normal', topic = '' }: { text?: string; tone?: Tone; topic?: string },
): Line {
  const line = { id, timeMs, text, tone, events: [] };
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

export function rewrite(line: Line, text: string, tone: Tone): Line {
  return Object.assign(line, { text, tone });
}

export function absorb(timeline: Timeline, line: Line, part: Line): Line {
  timeline.lines.delete(part);
  line.events.push(...part.events);
  return line;
}

export function reporters(events: readonly Report[]): string {
  return [...new Set(events.flatMap(({ seenBy }) => seenBy))].sort().join(', ');
}

import type { Outage } from './outages.ts';
import type { Report } from './reports.ts';

/** A timeline entry, which may summarize many events reported by different nodes. */
export interface TimelineEntry {
  /** The ID of the entry's first event, which stays the same as later events are merged into the entry. */
  readonly id: string;
  readonly timeMs: number;
  readonly fact: Fact;
  /** The user who asked for the change. */
  readonly requester?: string | undefined;
  /** Newest first. */
  readonly events: readonly Report[];
}

/** What happened. entry-text.ts turns it into words and a color. */
export type Fact =
  /** An event that needs no summary. */
  | { readonly type: 'event'; readonly event: Report }
  /** `event` is the latest of `count` similar events. */
  | { readonly type: 'series'; readonly event: Report; readonly count: number }
  | {
      readonly type: 'alarm';
      readonly event: Extract<Report, { kind: string }>;
      readonly clearedAfterMs?: number;
    }
  /** An alarm that is still active, and that the finding with this code describes. */
  | { readonly type: 'explained'; readonly event: Report; readonly code: string }
  | { readonly type: 'started'; readonly nodes: readonly string[]; readonly isAgain?: boolean }
  | { readonly type: 'stopped' | 'restarted'; readonly node: string; readonly successor?: string }
  /** If only one node missed another, either may be the one that is cut off. */
  | { readonly type: 'unreachable'; readonly node: string; readonly from: readonly string[] }
  /** `from` is empty if the node itself was away. */
  | { readonly type: 'reachable'; readonly node: string; readonly from: readonly string[] }
  | { readonly type: 'joined'; readonly node: string; readonly role: string }
  | { readonly type: 'removed'; readonly node: string }
  | LeaderLoss
  | Election
  | { readonly type: 'transferred'; readonly from: string; readonly to: string }
  | { readonly type: 'outage'; readonly outage: Outage; readonly durationMs: number }
  | { readonly type: 'disconnected'; readonly durationMs: number };

export interface LeaderLoss {
  readonly type: 'leaderLost';
  readonly nodes: readonly string[];
  /** Undefined if none of the events shows a leader. */
  readonly leader: string | undefined;
  readonly stepDown?: Report | undefined;
  /** Set if the same leader came back. */
  readonly durationMs?: number;
  /** Whether a separate entry reports the next leader. */
  readonly isSucceeded?: boolean;
}

export interface Election {
  readonly type: 'elected';
  readonly leader: string;
  /** Known only if the winner reported the election. Other nodes may learn the result much later. */
  readonly atMs: number | undefined;
  /** How long there was no leader: for the cluster or, without the winner's report, for one node. */
  readonly wait?: { readonly ms: number; readonly node?: string } | undefined;
  /** How the previous leader was lost, unless another entry reports it. */
  readonly stepDown?: Report | undefined;
  readonly unreachable?: string;
}

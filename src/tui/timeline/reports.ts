import type { ClusterEvent } from '../../shared/events/cluster-event.ts';
import { decodeEvent } from '../../shared/events/event-codec.ts';
import { type EventRow, isRoutine } from '../lists/events.ts';

/** An event with its fields decoded. The timeline is derived from these, never from display text. */
export type Report = EventRow & (ClusterEvent | { readonly code: 'unknown' });

export function toReport(row: EventRow): Report {
  return { ...(decodeEvent(row) ?? { code: 'unknown' }), ...row };
}

/** Splits a merged event into one report per node. */
export function reportsByNode(event: Report): readonly Report[] {
  return event.seenBy.map((node) => {
    const own = event.merged?.find(({ seenBy }) => seenBy[0] === node);
    return own ? toReport(own) : { ...event, seenBy: [node] };
  });
}

/** Returns the nodes that reported any of the events, sorted. */
export function reporters(events: readonly Report[]): readonly string[] {
  return [...new Set(events.flatMap(({ seenBy }) => seenBy))].sort();
}

/** Returns when a node that has lost its leader last heard from it. */
export function lastContactMs(event: Report): number {
  return event.timeMs - (event.code === 'leader-lost' ? (event.silent_ms ?? 0) : 0);
}

/** Returns the kind of an event that forms a series with others of its kind, even if their details differ. */
export function seriesKind(
  event: Report,
): 'denials' | 'slow writes' | 'snapshots' | 'backups' | undefined {
  if (event.code === 'backup-saved') return 'backups';
  if (isRoutine(event)) return event.type === 'slow' ? 'slow writes' : 'snapshots';
  return 'user' in event && event.user ? 'denials' : undefined;
}

/** Whether the event concerns the node that reported it, without naming that node. */
export function isAboutReporter({ type, code }: Report): boolean {
  return code !== 'stalled' && ['slow', 'alarm', 'restore', 'reload', 'snapshot'].includes(type);
}

import { firstWhere } from '../../../shared/binary-search.ts';
import { MokvError } from '../../../shared/errors.ts';
import { revisionMax } from '../commands/command-message.ts';
import { noHistory } from '../history/history.ts';
import type { StateView } from '../store-state.ts';
import { restoredTimeline } from '../time/timeline.ts';
import { Items } from '../tree/items.ts';
import { pack } from '../tree/packed-item.ts';

/**
 * Parameters for deriving a revision from the current time. The derived revision grows faster than any cluster's
 * average write rate. It counts from 2025 and stays below 10^14 until 2056. That bound matters because some clients,
 * e.g. in Lua, format numbers with only 14 digits.
 */
const clock = { startMs: 1_735_689_600_000, startRevision: 1e12, revisionsPerMs: 100 } as const;

/**
 * The revision a store jumps to when it takes over another cluster's data, whose last known revision is `known`. That
 * cluster, and others restored from the same data, may have advanced since, so only a time-based revision is ahead of
 * them all (docs/internals/decisions.md, "Time-based revision jumps"). Lease IDs jump to the same value.
 */
export function unusedRevision(known: number, timeMs: number): number {
  const elapsedMs = Math.max(Math.floor(timeMs) - clock.startMs, 0);
  const byClock = clock.startRevision + elapsedMs * clock.revisionsPerMs;
  const revision = byClock > known ? byClock : known + byClock;
  if (revision <= revisionMax) return revision;
  throw new MokvError(
    'CONDITION_FAILED',
    `revision ${known} is too high to allocate new revisions`,
    {
      hint: 'check the system date; if it is correct, export the keys and import them into an empty cluster',
    },
  );
}

/**
 * Returns the state after a revision jump. Every key gets an unused mod revision, preserving their order, so conditions
 * based on old revisions fail. Versions and create revisions are unchanged.
 *
 * Keys are removed from `state` as they are copied, because two stores may not fit in memory.
 */
export function raiseRevisions(state: StateView, timeMs: number): StateView {
  const changes = Float64Array.from(modRevisionsOf(state.items)).sort();
  const revision = unusedRevision(state.revision + changes.length, timeMs);
  const items = new Items();
  for (const part of state.items.drain()) {
    for (const [key, item] of part.entries()) {
      const modRevision = revision - countAbove(changes, item.modRevision);
      items.write(key, pack(key, { ...item, modRevision }));
    }
  }
  const lastLeaseId = Math.max(state.lastLeaseId, revision);
  const timeline = restoredTimeline(revision, timeMs);
  const retention = state.retention.restoredAt({ sinceRevision: revision, sinceMs: timeMs });
  return {
    ...state,
    revision,
    items,
    lastLeaseId,
    retention,
    timeline,
    history: noHistory(revision),
  };
}

function* modRevisionsOf(items: Items): Generator<number> {
  for (const [, { modRevision }] of items.entries()) yield modRevision;
}

function countAbove(sorted: Float64Array, number: number): number {
  return sorted.length - firstWhere(sorted, (one) => one > number);
}

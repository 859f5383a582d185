import { MokvError } from '../../../shared/errors.ts';
import { revisionMax } from '../commands/command-message.ts';
import { noHistory } from '../history/history.ts';
import type { StateView } from '../store-state.ts';
import { restoredTimeline } from '../time/timeline.ts';
import { Items } from '../tree/items.ts';
import { pack } from '../tree/packed-item.ts';

/**
 * A count that runs faster than the revisions of a cluster do on average. It starts in 2025, and stays below 10^14
 * until 2056, because some clients, such as those in Lua, write only 14 digits of a number.
 */
const clock = { startMs: 1_735_689_600_000, startRevision: 1e12, revisionsPerMs: 100 } as const;

/**
 * The revision to which a store jumps when it takes over the data of another cluster, of which it knows the revisions
 * up to `known`. That cluster may have gone on, and so may others that were made of the same data. Only the time is
 * ahead of them all (docs/internals/decisions.md, "Revisions jump by the clock"). The ids of leases jump there, too.
 */
export function unusedRevision(known: number, timeMs: number): number {
  const elapsedMs = Math.max(Math.floor(timeMs) - clock.startMs, 0);
  const byClock = clock.startRevision + elapsedMs * clock.revisionsPerMs;
  const revision = byClock > known ? byClock : known + byClock;
  if (revision <= revisionMax) return revision;
  throw new MokvError('CONDITION_FAILED', `revision ${known} leaves no room for new ones`, {
    hint: 'check the date of the machine; else export the keys, and import them into an empty cluster',
  });
}

/**
 * The same state after the jump. The last change of every key gets an unused revision, in the same order, so that no
 * condition from before holds. Versions and the revisions of creation stay.
 *
 * It removes the keys from `state` as it copies them, because two stores may not fit into memory.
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
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] as number) > number) high = middle;
    else low = middle + 1;
  }
  return sorted.length - low;
}

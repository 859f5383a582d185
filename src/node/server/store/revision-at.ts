import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { notLeaderError } from '../../../shared/cluster/leader-errors.ts';
import { heldVersionError } from '../../../shared/cluster/version-hold.ts';
import { MokvError } from '../../../shared/errors.ts';
import { formatAge } from '../../../shared/text/quantity.ts';
import { ambiguousTimeError, clientSkewMsMax } from '../../../shared/time/clock-skew.ts';
import type { PastTime } from '../../../shared/time/past-time.ts';
import { treesOf } from '../../kv/store-state.ts';
import { interpretTime } from '../../kv/time/interpret-time.ts';
import { resolveTime } from '../../kv/time/resolve-time.ts';
import { advanceTimeline, type Timeline } from '../../kv/time/timeline.ts';
import { invalid, notRetainedError } from '../errors.ts';
import type { LocalNode } from '../local-node.ts';
import type { Listing } from './listing.ts';

/**
 * Resolves a point in time to a revision for the listing's range. Must run on the leader, whose clocks it uses.
 * `callerMs` is the client's current time, or 0. Rejects with COMPACTED, or with INVALID_ARGUMENT if the time is
 * ambiguous or in the future.
 */
export async function revisionAt(
  node: LocalNode,
  { view, permission, pacer }: Listing,
  time: PastTime,
  callerMs: number,
): Promise<number> {
  const { range } = permission;
  if (node.leader?.id !== node.id) throw notLeaderError(node.leader);
  if (node.summary.clusterVersion < clusterVersions.authors) {
    throw (
      heldVersionError('UNIMPLEMENTED', 'reads at a time', node.status().raft.versionHolders) ??
      new MokvError('UNIMPLEMENTED', 'this cluster does not record timestamps for changes yet', {
        hint: "specify a revision, or check with 'mokv status' that every member is up and runs this version of mokv",
      })
    );
  }
  // Older cluster versions timestamp changes with the state machine's clock instead of the wall clock, so resolve
  // relative times ("5 minutes ago") against the state machine's clock. It may be ahead of the wall clock, but still
  // measures durations correctly.
  const usesStoreClock = 'agoMs' in time && node.summary.clusterVersion < clusterVersions.wallClock;
  // The timeline records jumps of the leader's wall clock only up to the last applied write batch. Extend it to the
  // present, in case the clock has jumped since.
  const timeline = advanceTimeline(
    view.timeline,
    { revision: view.revision, timeMs: node.summary.timeMs },
    usesStoreClock ? { timeMs: node.timeMs } : node,
  );
  const timeMs = 'agoMs' in time ? Math.max(timeline.wallMs - time.agoMs, 0) : time.timeMs;
  const skewMs = callerMs && timeline.wallMs - callerMs;
  const otherMs = toLeaderTime(timeline, time, skewMs);
  const times = otherMs === undefined ? [timeMs] : [timeMs, otherMs];
  const interpretations = times.flatMap((ms) => interpretTime(timeline, ms));
  if (interpretations.length === 0) {
    throw invalid(
      `the requested time is in the future: the cluster time is ${formatDate(timeline.wallMs)}`,
    );
  }
  const found = await pacer.run(
    node.views.guard((track) => {
      track(...treesOf(view));
      return resolveTime({ view, history: node.read(permission).history, range }, interpretations);
    }),
  );
  if (found.type === 'resolved') return found.revision;
  if (found.type === 'forgotten') throw notRetainedError(node, range, formatDate(timeMs));
  const cause =
    otherMs === undefined
      ? "the cluster's clock jumped"
      : `the clocks of the leader and this machine differ by ${formatAge(Math.abs(skewMs))}`;
  throw ambiguousTimeError(cause, found.revisions);
}

/**
 * Converts `time`, as the client's clock would interpret it, to the leader's clock, which is `skewMs` ahead. Returns
 * undefined if the skew makes no difference.
 */
function toLeaderTime(
  { wallMs, epochs }: Timeline,
  time: PastTime,
  skewMs: number,
): number | undefined {
  if (Math.abs(skewMs) <= clientSkewMsMax) return undefined;
  if ('timeMs' in time) return time.timeMs + skewMs;
  // A relative time such as "5 minutes ago" normally means the same to the client and the leader. The exception is when
  // the leader's clock jumped within that period, and the jump accounts for more than half of the skew between the two
  // clocks.
  const timeMs = wallMs - time.agoMs;
  const hasJumped = epochs.some(({ startMs, jumpMs }) => startMs > timeMs && jumpMs / skewMs > 0.5);
  return hasJumped ? timeMs - skewMs : undefined;
}

function formatDate(timeMs: number): string {
  return new Date(timeMs).toISOString();
}

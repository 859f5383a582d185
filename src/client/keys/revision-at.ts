import type { mokv } from '../../api/gen/messages.js';
import { MokvError } from '../../shared/errors.ts';
import { ambiguousTimeError, clientSkewMsMax } from '../../shared/time/clock-skew.ts';
import type { PastTime } from '../../shared/time/past-time.ts';
import { unixTimeMs } from '../../shared/time/unix-time.ts';

type RevisionQuery = (time: mokv.v1.IRevisionAtRequest) => Promise<mokv.v1.RevisionAtResponse>;

export async function findRevisionAt(time: PastTime, query: RevisionQuery): Promise<number> {
  const { revision, unambiguous } = await query({ ...time, nowMs: unixTimeMs() });
  // Don't return revision 0, which reads interpret as the latest revision.
  if (revision === 0)
    throw new MokvError('NOT_FOUND', 'no revision exists at or before the specified time');
  const timeMs = 'timeMs' in time ? time.timeMs : undefined;
  if (unambiguous || timeMs === undefined || !(await isClockAhead(query))) return revision;
  // The cluster's clock is ahead of ours, so the timestamp may have resolved to too early a revision. Cross-check by
  // querying the same moment as "N ms ago", which does not depend on the clocks agreeing.
  const other = await query({ agoMs: Math.max(unixTimeMs() - timeMs, 0) });
  if (other.revision <= revision || timeMs > unixTimeMs()) return revision;
  throw ambiguousTimeError("the cluster's clock is ahead of this machine's", [
    revision,
    other.revision,
  ]);
}

/**
 * Whether the server's clock is ahead of the local clock. A server of release 0.3 does not report its time, but rejects
 * timestamps more than a minute in the future. This function queries a timestamp just past that limit, which succeeds
 * only if the server's clock is ahead.
 */
async function isClockAhead(query: RevisionQuery): Promise<boolean> {
  try {
    await query({ timeMs: unixTimeMs() + 60_000 + clientSkewMsMax });
    return true;
  } catch (error) {
    if (error instanceof MokvError && error.code === 'INVALID_ARGUMENT') return false;
    throw error;
  }
}

import { diskMs, isReplicationStalled, isSilent, stallMs } from './freshness.ts';
import type { Progress } from './progress.ts';
import type { RaftState } from './state.ts';

const limits = {
  /**
   * Log size thresholds, as fractions of the log's memory limit. Above `shortShare`, a snapshot is urgent. Above
   * `reserveShare`, only small commands are accepted.
   */
  shortShare: 5 / 8,
  reserveShare: 7 / 8,
  /**
   * Cooldown after a lagging peer fails to catch up in time, as a multiple of the catch-up timeout. During the cooldown
   * the leader does not wait for peers, so a persistently slow peer cannot throttle writes.
   */
  cooldownFactor: 4,
} as const;

/**
 * The in-memory log's remaining capacity. At `short`, a snapshot is urgent. At `reserve`, only small commands are
 * accepted. At `none`, all commands wait for a snapshot.
 *
 * The whole log is kept in memory so that the core never reads from disk. It grows while a snapshot is being saved or
 * sent, and the reserve keeps lease renewals working meanwhile.
 */
export type LogCapacity = 'ample' | 'short' | 'reserve' | 'none';

export function logCapacityOf({ log, settings, commitIndex, snapshot }: RaftState): LogCapacity {
  const share = log.memoryBytes / settings.logBytesMax;
  if (share < limits.shortShare) return 'ample';
  // If nothing was committed since the last snapshot, keep accepting entries: a new snapshot would free no space, and
  // the existing entries may need one more entry in order to commit.
  if (share < limits.reserveShare || commitIndex <= (snapshot?.index ?? 0)) return 'short';
  return share < 1 ? 'reserve' : 'none';
}

/**
 * Sets the log's memory limit. The log can shrink only after a snapshot, so a lower limit takes effect gradually: the
 * limit stays far enough above the log's current size that small commands are still accepted.
 */
export function limitLog(state: RaftState, wantedBytes: number): void {
  const { log, settings, ownSettings } = state;
  const neededBytes = Math.min(log.memoryBytes / limits.reserveShare, settings.logBytesMax);
  const logBytesMax = Math.max(wantedBytes, Math.floor(neededBytes));
  if (logBytesMax === settings.logBytesMax) return;
  state.settings = { ...settings, logBytesMax };
  state.ownSettings = { ...ownSettings, logBytesMax };
}

/**
 * Deletes the entries covered by a new snapshot, except for the most recent ones (`trailingEntries`) and those that a
 * lagging peer still needs. Without those entries, the peer would need one snapshot after another under sustained
 * writes.
 */
export function compactLog(state: RaftState): void {
  if (isLogNearlyFull(state)) reclaimLogSpace(state);
  else deleteBefore(state, Math.min(firstTrailing(state), firstNeeded(state)));
}

/**
 * When the log is nearly full, deletes the entries that were retained for lagging peers. The peers first get a limited
 * time to catch up, during which large commands are blocked. No entries are deleted during that time, because new
 * writes would refill the freed space and a peer that is no faster than the others would never catch up.
 */
export function reclaimLogSpace(state: RaftState): void {
  if (!isLogNearlyFull(state)) return;
  const { catchUp, now, log, settings } = state;
  const first = firstTrailing(state);
  const mayWait = now >= catchUp.cooldownUntil && log.memoryBytes < settings.logBytesMax;
  if (mayWait && firstNeeded(state, (peer) => canCatchUp(state, peer)) < first) {
    catchUp.waitingSince ??= now;
    if (now - catchUp.waitingSince < catchUp.waitMs) return;
    catchUp.cooldownUntil = now + limits.cooldownFactor * catchUp.waitMs;
  }
  deleteBefore(state, first);
}

/**
 * Removes purged values from the disk. Seals the log's files, waits for a snapshot that covers them, and deletes them
 * once the peers that keep up have their entries. Any other peer gets the snapshot. Purges that arrive in the meantime,
 * or in the pause afterward, share the next snapshot.
 */
export function advanceErasure(state: RaftState): void {
  const { erasure, persistence, snapshot, now } = state;
  const { sealedIndex, durableIndex } = persistence;
  if (sealedIndex === 0) {
    if (!erasure.isDue || now < erasure.notBefore) return;
    erasure.isDue = false;
    persistence.seal();
  } else if (
    sealedIndex <= Math.min(snapshot?.index ?? 0, durableIndex) &&
    sealedIndex < firstNeeded(state, (peer) => canCatchUp(state, peer))
  ) {
    persistence.eraseSealed();
    erasure.notBefore = now + state.catchUp.waitMs;
  }
}

function isLogNearlyFull({ log, settings }: RaftState): boolean {
  return log.memoryBytes >= limits.reserveShare * settings.logBytesMax;
}

function firstTrailing({ log, settings, snapshot }: RaftState): number {
  const limit = { entriesMax: settings.trailingEntries, bytesMax: settings.trailingBytesMax };
  return log.trailing(snapshot?.index ?? 0, limit);
}

/** Returns the lowest index that a responsive peer needs in order to catch up, or Infinity if there is none. */
function firstNeeded(state: RaftState, includes: (peer: Progress) => boolean = () => true): number {
  const { role, log, catchUp } = state;
  let first = Number.POSITIVE_INFINITY;
  if (role.type !== 'leader' || log.bytes > catchUp.logBytesMax) return first;
  for (const peer of role.peers.values()) {
    if (isSilent(state, peer) || !includes(peer)) continue;
    const [oldest] = peer.inflight;
    const needed = oldest === undefined ? peer.nextIndex : oldest.prevLogIndex + 1;
    if (needed >= log.firstIndex) first = Math.min(first, needed);
  }
  return first;
}

/** Whether a lagging peer can be expected to catch up: neither replication to it nor its disk is stalled. */
function canCatchUp(state: RaftState, peer: Progress): boolean {
  return !isReplicationStalled(state, peer) && diskMs(peer) < stallMs(state);
}

function deleteBefore({ log, persistence, catchUp }: RaftState, first: number): void {
  catchUp.waitingSince = undefined;
  if (first > log.firstIndex) persistence.compactThrough(first - 1);
}

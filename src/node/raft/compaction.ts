import { isSilent } from './current.ts';
import type { Progress } from './progress.ts';
import type { RaftState } from './state.ts';

const limits = {
  /** Shares of `logBytesMax`; see `LogRoom`. */
  shortShare: 5 / 8,
  reserveShare: 7 / 8,
  /** Large commands wait so long for a peer that catches up, ... */
  waitMs: 3000,
  /** ... once in this time. A peer that is slow for good must not set the pace. */
  waitEveryMs: 30_000,
} as const;

/**
 * How much the log in memory can still take (docs/internals/decisions.md, "The log fits its share"). When it is `short`
 * of room, a snapshot must hurry. The `reserve` is for small commands. With `none`, everything waits for a snapshot.
 */
export type LogRoom = 'ample' | 'short' | 'reserve' | 'none';

export function logRoomOf({ log, settings, commitIndex, snapshot }: RaftState): LogRoom {
  const share = log.memoryBytes / settings.logBytesMax;
  if (share < limits.shortShare) return 'ample';
  // No snapshot would make room, and the entries that fill the log may need a further one to commit.
  if (share < limits.reserveShare || commitIndex <= (snapshot?.index ?? 0)) return 'short';
  return share < 1 ? 'reserve' : 'none';
}

/**
 * Deletes the entries that the snapshot covers, except for the last ones. While the log is not longer than
 * `keptBytesMax`, those stay that a peer still needs: it would else get one snapshot after the other under steady writes.
 */
export function compactLog(state: RaftState, keptBytesMax: number): void {
  const { persistence, log, settings, snapshot, role } = state;
  if (snapshot === undefined) return;
  let first = log.trailing(snapshot.index, {
    entriesMax: settings.trailingEntries,
    bytesMax: settings.trailingBytesMax,
  });
  const peers = role.type === 'leader' && log.bytes <= keptBytesMax ? role.peers.values() : [];
  for (const peer of peers) {
    const needed = firstNeededBy(peer);
    if (needed < first && needed >= log.firstIndex && waitFor(state, peer)) first = needed;
  }
  if (first > log.firstIndex) persistence.compactThrough(first - 1);
}

/** Gives up what was kept for peers, once commands wait for its room. */
export function makeRoom(state: RaftState): void {
  if (isCrowded(state)) compactLog(state, state.settings.logBytesMax);
}

function isCrowded({ log, settings }: RaftState): boolean {
  return log.memoryBytes >= limits.reserveShare * settings.logBytesMax;
}

function firstNeededBy({ inflight, nextIndex }: Progress): number {
  return inflight[0] === undefined ? nextIndex : inflight[0].prevLogIndex + 1;
}

/** Returns whether the entries of this peer stay. Small commands never wait for it. */
function waitFor(state: RaftState, peer: Progress): boolean {
  const { log, settings, now } = state;
  if (isSilent(state, peer) || log.memoryBytes >= settings.logBytesMax) return false;
  if (!isCrowded(state)) return true;
  if (now - peer.awaitedAt >= limits.waitEveryMs) peer.awaitedAt = now;
  return now - peer.awaitedAt < limits.waitMs;
}

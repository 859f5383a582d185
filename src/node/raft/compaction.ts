import { diskMs, isSilent, isUnreached, stallMs } from './current.ts';
import type { Progress } from './progress.ts';
import type { RaftState } from './state.ts';

const limits = {
  /** Shares of `logBytesMax`; see `LogRoom`. */
  shortShare: 5 / 8,
  reserveShare: 7 / 8,
  /** After a wait in vain there is none for so many times as long: a peer that is slow for good must not set the pace. */
  restPerWait: 4,
} as const;

/**
 * How much the log in memory can still take (docs/internals/decisions.md, "The log fits its limit"). When it is `short`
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

/** The log shrinks only with a snapshot. Until then, a lower limit leaves small commands their reserve. */
export function limitLog(state: RaftState, wantedBytes: number): void {
  const { log, settings, ownSettings } = state;
  const neededBytes = Math.min(log.memoryBytes / limits.reserveShare, settings.logBytesMax);
  const logBytesMax = Math.max(wantedBytes, Math.floor(neededBytes));
  if (logBytesMax === settings.logBytesMax) return;
  state.settings = { ...settings, logBytesMax };
  state.ownSettings = { ...ownSettings, logBytesMax };
}

/**
 * Deletes the entries that a new snapshot covers, except for the last ones and those that a peer still needs. Under
 * steady writes that peer would else get one snapshot after the other.
 */
export function compactLog(state: RaftState): void {
  if (isCrowded(state)) makeRoom(state);
  else deleteBefore(state, Math.min(firstTrailing(state), firstNeeded(state)));
}

/**
 * Deletes what was kept for peers, once commands wait for its room. Large commands first let the peers catch up. No room
 * is made bit by bit meanwhile, because a peer that is no faster than the others would never gain.
 */
export function makeRoom(state: RaftState): void {
  if (!isCrowded(state)) return;
  const { catchUp, now, log, settings } = state;
  const first = firstTrailing(state);
  const mayWait = now >= catchUp.restsUntil && log.memoryBytes < settings.logBytesMax;
  if (mayWait && firstNeeded(state, (peer) => canCatchUp(state, peer)) < first) {
    catchUp.waitsSince ??= now;
    if (now - catchUp.waitsSince < catchUp.waitMs) return;
    catchUp.restsUntil = now + limits.restPerWait * catchUp.waitMs;
  }
  deleteBefore(state, first);
}

function isCrowded({ log, settings }: RaftState): boolean {
  return log.memoryBytes >= limits.reserveShare * settings.logBytesMax;
}

function firstTrailing({ log, settings, snapshot }: RaftState): number {
  const limit = { entriesMax: settings.trailingEntries, bytesMax: settings.trailingBytesMax };
  return log.trailing(snapshot?.index ?? 0, limit);
}

/** The first entry that a responding peer needs to catch up; infinite if none does. */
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

/** Waiting does not help a peer that entries do not reach, or whose disk stalls. */
function canCatchUp(state: RaftState, peer: Progress): boolean {
  return !isUnreached(state, peer) && diskMs(peer) < stallMs(state);
}

function deleteBefore({ log, persistence, catchUp }: RaftState, first: number): void {
  catchUp.waitsSince = undefined;
  if (first > log.firstIndex) persistence.compactThrough(first - 1);
}

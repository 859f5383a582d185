import { majorityOf } from './majority.ts';

/** A member that has not answered the leader for this long is unreachable. */
export const contactMsMax = 2000;

/** Why a node is not ready. The names are part of the API (StatusResponse.not_ready_reason). */
export type NotReadyReason =
  | 'stopping'
  | 'diverged'
  | 'loading-snapshot'
  | 'no-leader'
  | 'replaying'
  | 'behind'
  | 'drained';

/** What a voter is worth to the quorum. Each level includes the ones before it. */
const levels = { absent: 0, inContact: 1, voting: 2, healthy: 3 } as const;

/** The names are part of the API: docs/running/health.md explains them. */
const levelByState = {
  healthy: levels.healthy,
  // These two serve no clients, but store entries and vote like any other member.
  drained: levels.healthy,
  diverged: levels.healthy,
  // Only while the cluster has no leader to be behind of.
  'no-leader': levels.healthy,
  behind: levels.voting,
  replaying: levels.voting,
  'loading-snapshot': levels.voting,
  reconnecting: levels.voting,
  stopping: levels.voting,
  'not-voting': levels.inContact,
  partitioned: levels.absent,
  unreachable: levels.absent,
  unknown: levels.absent,
} as const;

export type MemberState = keyof typeof levelByState;

export function isMemberState(name: string): name is MemberState {
  return Object.hasOwn(levelByState, name);
}

export function countsAs(level: keyof typeof levels, state: MemberState): boolean {
  return levelByState[state] >= levels[level];
}

/** What a leader knows about another member. */
interface PeerFacts {
  /** "probe", "pipeline" or "snapshot". */
  readonly state: string;
  readonly lastContactMs: number | undefined;
  readonly acceptsHeartbeats: boolean;
  readonly isCurrent: boolean;
}

export function peerState(peer: PeerFacts): MemberState {
  if ((peer.lastContactMs ?? contactMsMax) >= contactMsMax) return 'unreachable';
  if (!peer.acceptsHeartbeats) return 'not-voting';
  if (peer.state === 'snapshot') return 'loading-snapshot';
  if (!peer.isCurrent) return 'behind';
  // A member that has stopped is current for a few more seconds, but its pipeline closes with its connection.
  return peer.state === 'probe' ? 'reconnecting' : 'healthy';
}

export interface Voter {
  readonly id: string;
  readonly state: MemberState;
}

export interface Quorum {
  readonly voters: number;
  readonly needed: number;
  readonly inContact: number;
  /** Voters in contact whose votes count. */
  readonly voting: number;
  /** Those of them that are caught up. */
  readonly healthy: number;
  /** How many more voters can fail. Negative once the quorum is lost; voters that are behind still form one. */
  readonly failureTolerance: number;
}

/** The `stopping` voters remain in the configuration, but count as absent. */
export function quorumOf(voters: readonly Voter[], stopping: readonly string[] = []): Quorum {
  const count = (level: keyof typeof levels): number =>
    voters.filter(({ id, state }) => countsAs(level, state) && !stopping.includes(id)).length;
  const needed = majorityOf(voters.length);
  const voting = count('voting');
  const healthy = count('healthy');
  return {
    voters: voters.length,
    needed,
    inContact: count('inContact'),
    voting,
    healthy,
    failureTolerance: voting >= needed ? Math.max(healthy - needed, 0) : healthy - needed,
  };
}

export interface StopVerdict {
  readonly ok: boolean;
  /** The calculation in one line. */
  readonly reason: string;
  readonly voters: number;
  /** The number of healthy voters that would remain. */
  readonly healthy: number;
  readonly quorum: number;
}

/** Whether the cluster keeps committing writes when these members stop. */
export function okToStop(all: readonly Voter[], stopping: readonly string[]): StopVerdict {
  const { voters, healthy, needed } = quorumOf(all, stopping);
  const reason = `without ${stopping.join(', ')} ${healthy} of ${voters} voters would be up and caught up; a quorum needs ${needed}`;
  return { ok: healthy >= needed, reason, voters, healthy, quorum: needed };
}

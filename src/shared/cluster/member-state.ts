import { sh } from '../text/hint.ts';
import { majorityOf } from './majority.ts';

/** A member that has not responded to the leader for this long is unreachable. */
export const contactMsMax = 2000;

/** Why a node is not ready. The names are part of the API (StatusResponse.not_ready_reason). */
export type NotReadyReason =
  'stopping' | 'diverged' | 'loading-snapshot' | 'no-leader' | 'replaying' | 'behind' | 'drained';

/** How much a voter contributes to the quorum. Each level implies the lower ones. */
const levels = { absent: 0, inContact: 1, voting: 2, healthy: 3 } as const;

/** The state names are public API, documented in docs/running/health.md. */
const levelByState = {
  healthy: levels.healthy,
  // Drained and diverged members don't serve clients, but still store entries and vote.
  drained: levels.healthy,
  diverged: levels.healthy,
  // Counts as healthy: this state is reported only when the whole cluster has no leader, so there is no leader to lag
  // behind.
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

export function meetsLevel(level: keyof typeof levels, state: MemberState): boolean {
  return levelByState[state] >= levels[level];
}

/** The leader's view of another member. */
interface PeerProgress {
  /** The Raft replication state: "probe", "pipeline" or "snapshot". */
  readonly state: string;
  readonly lastContactMs: number | undefined;
  readonly acceptsHeartbeats: boolean;
  readonly isCurrent: boolean;
}

export function peerState(peer: PeerProgress): MemberState {
  if ((peer.lastContactMs ?? contactMsMax) >= contactMsMax) return 'unreachable';
  if (!peer.acceptsHeartbeats) return 'not-voting';
  if (peer.state === 'snapshot') return 'loading-snapshot';
  if (!peer.isCurrent) return 'behind';
  // After a member stops, it still passes the checks above for a few seconds. Detect this case by its Raft replication
  // state, which changes to `probe` as soon as the connection closes.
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
  /** Number of voters that are reachable and able to vote. */
  readonly voting: number;
  /** Number of voters that are able to vote and up to date. */
  readonly healthy: number;
  /**
   * How many more voters can fail without losing quorum. It is 0 if the quorum depends on lagging voters, and negative
   * if quorum is already lost.
   */
  readonly failureTolerance: number;
}

/** Computes the quorum status. Voters listed in `stopping` count toward the cluster size, but are treated as down. */
export function quorumOf(voters: readonly Voter[], stopping: readonly string[] = []): Quorum {
  const count = (level: keyof typeof levels): number =>
    voters.filter(({ id, state }) => meetsLevel(level, state) && !stopping.includes(id)).length;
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
  /** One-line explanation of the quorum calculation. */
  readonly reason: string;
  readonly voters: number;
  /** The number of healthy voters that would remain after the members stop. */
  readonly healthy: number;
  readonly quorum: number;
}

/** Whether the cluster keeps committing writes when these members stop. */
export function okToStop(all: readonly Voter[], stopping: readonly string[]): StopVerdict {
  const { voters, healthy, needed } = quorumOf(all, stopping);
  const reason = `without ${stopping.join(', ')} ${healthy} of ${voters} voters would be up and caught up; a quorum needs ${needed}`;
  return { ok: healthy >= needed, reason, voters, healthy, quorum: needed };
}

/** Explains how to remove or demote the only voter. All other `servers` are non-voters. */
export function onlyVoterHint(
  id: string,
  servers: readonly { readonly id?: string | null }[],
): string {
  const successor = servers.find((server) => server.id !== id)?.id;
  if (!successor) return 'add another voter first';
  return `to hand the cluster over to ${successor}, first run: ${sh`mokv member promote ${successor}`}`;
}

import { setImmediate } from 'node:timers/promises';
import { scaled } from '../../shared/cluster/election-timeout.ts';
import { quorumOf } from '../../shared/cluster/member-state.ts';
import type { Journal } from '../observability/journal.ts';
import type { Readiness } from '../observability/readiness.ts';
import { diskMs } from '../raft/current.ts';
import type { RaftStatus } from '../raft/status.ts';
import { voterStates } from '../raft/voter-health.ts';
import type { Replica } from '../replica/replica.ts';
import type { Logger } from '../runtime/logger.ts';
import { poll } from '../runtime/poll.ts';
import type { RaftTransport } from '../transport/raft-transport.ts';

/** A handover has two phases: the target catches up, and then it is elected and commits its first entry. */
const limits = {
  /** The time limit for each phase with fast disks. */
  phaseMs: 1000,
  /** The limit while writes await their outcome and a quorum is reachable. It has room for an ordinary election. */
  phaseWithWritesMs: 5000,
  /** Slow disks add so many writes: the candidate's vote, the other votes and the entry have up to three syncs each. */
  phaseWrites: 9,
} as const;

export interface RetireOptions {
  /** The name of this node. */
  readonly id: string;
  readonly log: Logger;
  readonly journal: Journal;
  readonly readiness: Readiness;
  readonly replica: Replica;
  readonly transport: Pick<RaftTransport, 'close'>;
  /** Whether the shutdown deadline leaves no more time for the handover. */
  isSpent(): boolean;
}

/**
 * The first step of a stop. It reports the stop in the journal and in the health of the node, hands leadership over
 * and waits until the writes in flight are answered. Clients that write meanwhile are sent to the next leader.
 *
 * If nobody takes over, the other nodes see the same as after a crash: the connections close, so that they elect a
 * leader at once, and clients are told to call another node.
 */
export async function retire(options: RetireOptions): Promise<void> {
  const { id, log, journal, readiness, replica, transport, isSpent } = options;
  journal.record({ code: 'stopping', node: id });
  readiness.retire();
  // Those who follow the journal or the health are told in this turn, before their streams end.
  await setImmediate();
  const { term } = replica.status();
  if (!replica.retire()) return;
  await awaitSuccessor(replica, term, isSpent);
  const { role, leader } = replica.status();
  if (role !== 'leader' && leader !== undefined) {
    log.info({ leader: leader.id }, 'leadership handed over');
    return;
  }
  log.warn({}, 'nobody took leadership over');
  replica.stop();
  await transport.close();
}

/** Waits for as long as the handover can still succeed. */
async function awaitSuccessor(
  replica: Replica,
  oldTerm: number,
  isSpent: () => boolean,
): Promise<void> {
  const begunMs = performance.now();
  const phaseMs = scaled(limits.phaseMs, replica.settings);
  let electionBegunMs: number | undefined;
  let writeMs = 0;
  let hadQuorum = false;
  // Only a leader knows its peers, so the last answer stands until another leader is known.
  const hasQuorum = (status: RaftStatus): boolean => {
    if (status.role === 'leader') hadQuorum = quorumOf(voterStates(status)).failureTolerance >= 0;
    return hadQuorum || (status.role !== 'leader' && status.leader !== undefined);
  };
  const isOver = (): boolean => {
    const nowMs = performance.now();
    const status = replica.status();
    writeMs = Math.max(writeMs, status.paceMs, diskMs(status.disk));
    if (status.term > oldTerm) electionBegunMs ??= nowMs;
    const awaitsWrites = hasQuorum(status) && replica.hasOpenProposals;
    if (!awaitsWrites && isDecided(status, oldTerm)) return true;
    if (nowMs - begunMs >= phaseMs && isSpent()) return true;
    const limitMs = awaitsWrites ? scaled(limits.phaseWithWritesMs, replica.settings) : phaseMs;
    return nowMs - (electionBegunMs ?? begunMs) >= limitMs + limits.phaseWrites * writeMs;
  };
  await poll(Number.POSITIVE_INFINITY, () => isOver() || undefined);
}

/** A successor leads a later term. If this node has stepped down in its old term, the transfer has failed. */
function isDecided({ role, leader, term }: RaftStatus, oldTerm: number): boolean {
  return role !== 'leader' && (term === oldTerm || leader !== undefined);
}

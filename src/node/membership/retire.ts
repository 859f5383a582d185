import { setImmediate } from 'node:timers/promises';
import { scaleTimeout } from '../../shared/cluster/election-timeout.ts';
import { quorumOf } from '../../shared/cluster/member-state.ts';
import type { Journal } from '../observability/journal.ts';
import type { Readiness } from '../observability/readiness.ts';
import { diskMs } from '../raft/freshness.ts';
import type { RaftStatus } from '../raft/status.ts';
import { voterStates } from '../raft/voter-health.ts';
import type { Replica } from '../replica/replica.ts';
import type { RaftTransport } from '../replica/transport/raft-transport.ts';
import type { Logger } from '../runtime/logger.ts';
import { poll } from '../runtime/poll.ts';

/** A leadership transfer has two phases: the target catches up, then wins the election and commits its first entry. */
const limits = {
  /** Timeout for each phase of a leadership transfer, assuming fast disks. */
  phaseMs: 1000,
  /** Timeout per phase while writes are in flight and a quorum is reachable. Long enough for a regular election. */
  phaseWithWritesMs: 5000,
  /**
   * Each transfer phase's timeout is extended by this many times the disk write latency. Persisting the candidate's
   * vote, the other nodes' votes and the new leader's first entry takes up to three fsyncs each.
   */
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
  /** Whether the shutdown deadline leaves no more time for the leadership transfer. */
  isExpired(): boolean;
}

/**
 * First step of a graceful shutdown: reports it in the journal and health status, transfers leadership and drains
 * in-flight writes. New writes are redirected to the next leader.
 *
 * If the transfer fails, closes the peer connections as a crash would, which triggers an immediate election, and
 * directs clients to another node.
 */
export async function retire(options: RetireOptions): Promise<void> {
  const { id, log, journal, readiness, replica, transport, isExpired } = options;
  journal.record({ code: 'stopping', node: id });
  readiness.retire();
  // Yield so that journal and health subscribers are notified before their streams close.
  await setImmediate();
  const { term } = replica.status();
  if (!replica.retire()) return;
  await awaitSuccessor(replica, term, isExpired);
  const { role, leader } = replica.status();
  if (role !== 'leader' && leader !== undefined) {
    log.info({ leader: leader.id }, 'leadership handed over');
    return;
  }
  log.warn({}, 'nobody took leadership over');
  replica.stop();
  await transport.close();
}

/** Waits until the leadership transfer completes or can no longer succeed. */
async function awaitSuccessor(
  replica: Replica,
  oldTerm: number,
  isExpired: () => boolean,
): Promise<void> {
  const startedMs = performance.now();
  const phaseMs = scaleTimeout(limits.phaseMs, replica.settings);
  let electionStartedMs: number | undefined;
  let writeMs = 0;
  let hadQuorum = false;
  // Only a leader knows whether a quorum is reachable, so after stepping down, reuse the last result until a new leader
  // is known.
  const hasQuorum = (status: RaftStatus): boolean => {
    if (status.role === 'leader') hadQuorum = quorumOf(voterStates(status)).failureTolerance >= 0;
    return hadQuorum || (status.role !== 'leader' && status.leader !== undefined);
  };
  const isOver = (): boolean => {
    const nowMs = performance.now();
    const status = replica.status();
    writeMs = Math.max(writeMs, status.paceMs, diskMs(status.disk));
    if (status.term > oldTerm) electionStartedMs ??= nowMs;
    const awaitsWrites = hasQuorum(status) && replica.hasOpenProposals;
    if (!awaitsWrites && isDecided(status, oldTerm)) return true;
    if (nowMs - startedMs >= phaseMs && isExpired()) return true;
    const limitMs = awaitsWrites
      ? scaleTimeout(limits.phaseWithWritesMs, replica.settings)
      : phaseMs;
    return nowMs - (electionStartedMs ?? startedMs) >= limitMs + limits.phaseWrites * writeMs;
  };
  await poll(Number.POSITIVE_INFINITY, () => isOver() || undefined);
}

/**
 * Whether the transfer is over: a successor leads a later term, or this node stepped down in its old term (failure).
 */
function isDecided({ role, leader, term }: RaftStatus, oldTerm: number): boolean {
  return role !== 'leader' && (term === oldTerm || leader !== undefined);
}

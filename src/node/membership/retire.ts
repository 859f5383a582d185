import { setImmediate } from 'node:timers/promises';
import { scaled } from '../../shared/election-timeout.ts';
import type { Logger } from '../../shared/logger.ts';
import { poll } from '../../shared/poll.ts';
import type { Journal } from '../observability/journal.ts';
import type { Readiness } from '../observability/readiness.ts';
import type { Replica } from '../replica/replica.ts';
import type { RaftTransport } from '../transport/raft-transport.ts';

const limits = {
  /** The time limit for another voter to take over and to commit the writes under way. */
  handOverMs: 1000,
} as const;

export interface RetireOptions {
  /** The name of this node. */
  readonly id: string;
  readonly log: Logger;
  readonly journal: Journal;
  readonly readiness: Readiness;
  readonly replica: Replica;
  readonly transport: Pick<RaftTransport, 'close'>;
}

/**
 * The first step of a stop. It reports the stop in the journal and in the health of the node, hands leadership over
 * and waits until the writes under way are answered. Clients that write meanwhile are sent to the next leader.
 *
 * If nobody takes over, the other nodes see the same as after a crash: the connections close, so that they elect a
 * leader at once, and clients are told to call another node.
 */
export async function retire(options: RetireOptions): Promise<void> {
  const { id, log, journal, readiness, replica, transport } = options;
  journal.record({ type: 'stop', text: `${id} stops` });
  readiness.retire();
  // Those who follow the journal or the health are told in this turn, before their streams end.
  await setImmediate();
  const { term } = replica.status();
  if (!replica.retire()) return;
  await poll(
    scaled(limits.handOverMs, replica.settings),
    () => isDecided(replica, term) || undefined,
  );
  const { role, leader } = replica.status();
  if (role !== 'leader' && leader !== undefined) {
    log.info({ leader: leader.id }, 'leadership handed over');
    return;
  }
  log.warn({}, 'nobody took leadership over');
  replica.stop();
  await transport.close();
}

/**
 * A successor leads a later term. If this node has stepped down and is still in its old term, there is no successor.
 */
function isDecided(replica: Replica, oldTerm: number): boolean {
  const { role, leader, term } = replica.status();
  if (role === 'leader') return false;
  return term === oldTerm || (leader !== undefined && !replica.hasOpenProposals);
}

import { promisify } from 'node:util';
import type { Replica } from '../replica/replica.ts';
import type { Actor } from '../server/actor.ts';
import type { AccessWriter } from '../server/administration/access-writer.ts';

/**
 * The replicated list of invited nodes that await promotion. They join as non-voters, because a cluster of two voters
 * stops when either one fails.
 */
export class PendingVoters {
  /** Set when the services start. Undefined without TLS, where there are no invitations. */
  writer: Pick<AccessWriter, 'commit'> | undefined;
  readonly #replica: Pick<Replica, 'summary' | 'readBarrier'>;

  constructor(replica: Pick<Replica, 'summary' | 'readBarrier'>) {
    this.#replica = replica;
  }

  /** Oldest first. May be stale while the node replays its log. */
  get names(): readonly string[] {
    return this.writer ? this.#replica.summary.subjects.trust.pendingVoters : [];
  }

  /** Resolves with whether the node was listed, once a new leader has applied its predecessors' entries. */
  async remove(actor: Actor, id: string): Promise<boolean> {
    if (this.writer === undefined) return false;
    await promisify(this.#replica.readBarrier).call(this.#replica);
    if (!this.names.includes(id)) return false;
    await this.writer.commit(actor, () => ({ trust: { removePendingVoters: [id] } }));
    return true;
  }
}

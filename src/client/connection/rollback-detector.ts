import { MokvError } from '../../shared/errors.ts';

/** How many leases are remembered. A lock or `keepLeaseAlive` holds on to its own signal. */
const leasesMax = 10_000;

/** What the client knew when it sent a call. */
export interface Seen {
  readonly revision: number;
  readonly rolledBack: AbortSignal;
}

/**
 * Detects that a cluster has gone back in time, as after a VM rollback. Pure: the caller reports each response.
 *
 * Any revision that a cluster returns is committed, so a linearizable read that is sent later cannot return a lower
 * one. If it does, the cluster is reusing revisions and lease IDs, and the client starts over from the returned
 * revision.
 */
export class RollbackDetector {
  #controller = new AbortController();
  /** Its signal aborts at the next rollback, with the error for a lost lease. */
  seen: Seen = { revision: 0, rolledBack: this.#controller.signal };
  /** Least recently used first. */
  readonly #leases = new Map<number, AbortSignal>();

  /** `sent` is the value that `seen` had when the call was sent. Concurrent calls prove nothing about each other. */
  observe(sent: Seen, revision: number, isLinearizable: boolean): void {
    const { rolledBack } = this.seen;
    // A call from before the last rollback may return a revision that no longer exists.
    if (sent.rolledBack !== rolledBack) return;
    if (revision > this.seen.revision) this.seen = { revision, rolledBack };
    if (!isLinearizable || revision >= sent.revision) return;
    const lost = this.#controller;
    this.#controller = new AbortController();
    this.seen = { revision, rolledBack: this.#controller.signal };
    lost.abort(rollbackError(sent.revision, revision));
  }

  /** Records a grant. `rolledBack` is the signal from before it was requested. */
  setLease(id: number, rolledBack: AbortSignal): void {
    this.#leases.delete(id);
    const [oldest = 0] = this.#leases.set(id, rolledBack).keys();
    if (this.#leases.size > leasesMax) this.#leases.delete(oldest);
  }

  /** Returns a signal that aborts once the ID may belong to someone else's lease. */
  signalOf(id: number): AbortSignal {
    const rolledBack = this.#leases.get(id) ?? this.seen.rolledBack;
    this.setLease(id, rolledBack);
    return rolledBack;
  }
}

export function isRollback(error: unknown): error is MokvError {
  return error instanceof MokvError && error.metadata.reason === 'rolled-back';
}

function rollbackError(from: number, to: number): MokvError {
  return new MokvError('NOT_FOUND', `the cluster was rolled back from revision ${from} to ${to}`, {
    hint: 'its disks went back in time, so it may reuse the lease ID; only a new lease is safe',
    metadata: { reason: 'rolled-back', revision: `${to}` },
  });
}

import type { ModelCluster } from './model-cluster.ts';

/** What a client knew, and what had happened, when it sent a request. */
export interface Knowledge {
  readonly revision: number;
  readonly proofs: number;
  readonly rollbacks: number;
}

/** The checker's record of what one client could know about rollbacks. The code under test never reads it. */
export class Witness {
  readonly #cluster: ModelCluster;
  readonly #grants = new Map<number, Knowledge>();
  #revision = 0;
  /** The number of responses that proved a rollback. */
  #proofs = 0;

  constructor(cluster: ModelCluster) {
    this.#cluster = cluster;
  }

  get knowledge(): Knowledge {
    return { revision: this.#revision, proofs: this.#proofs, rollbacks: this.#cluster.rollbacks };
  }

  /** Returns whether the response proves a rollback. */
  onResponse(sent: Knowledge, revision: number, isWrite: boolean): boolean {
    if (sent.proofs < this.#proofs) return false;
    const isProof = !isWrite && revision < sent.revision && this.#cluster.rollbacks > 0;
    if (isProof) this.#proofs += 1;
    this.#revision = isProof ? revision : Math.max(this.#revision, revision);
    return isProof;
  }

  onGranted(leaseId: number, sent: Knowledge): void {
    this.#grants.set(leaseId, sent);
  }

  /** Whether the cluster was rolled back after the lease was requested. */
  isRolledBack(leaseId: number): boolean {
    return (this.#grants.get(leaseId)?.rollbacks ?? Infinity) < this.#cluster.rollbacks;
  }

  /** Whether the client has had proof of a rollback since it requested the lease. */
  isKnownLost(leaseId: number): boolean {
    return (this.#grants.get(leaseId)?.proofs ?? Infinity) < this.#proofs;
  }
}

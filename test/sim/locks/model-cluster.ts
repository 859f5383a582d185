import { RenewalRounds } from '../../../src/node/server/store/renewal-rounds.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import type { Rng } from '../rng.ts';
import type { Scheduler } from '../scheduler.ts';
import { Host } from './host.ts';

interface Lease {
  readonly owner: string;
  readonly ttlMs: number;
  expiresAtMs: number;
  key?: { readonly key: string; readonly createRevision: number };
}

/**
 * The cluster as a lock's contenders see it. It is the least forgiving one that keeps the server's promise: a lease
 * expires exactly one TTL after its last renewal, unless a leader change extends it.
 */
export class ModelCluster {
  hasLeader = true;
  revision = 1;
  /** How often the cluster has been rolled back. */
  rollbacks = 0;
  readonly leases = new Map<number, Lease>();
  readonly #scheduler: Scheduler;
  readonly #host: Host;
  readonly #rounds = new RenewalRounds();
  #lastLeaseId = 0;

  constructor(scheduler: Scheduler, rng: Rng) {
    this.#scheduler = scheduler;
    this.#host = new Host(scheduler, rng);
  }

  get keys(): NonNullable<Lease['key']>[] {
    this.#expire();
    return [...this.leases.values()].flatMap(({ key }) => key ?? []);
  }

  has(id: number): boolean {
    this.#expire();
    return this.leases.has(id);
  }

  grant(owner: string, ttlMs: number): { id: number; ttlMs: number } {
    this.#lastLeaseId += 1;
    this.leases.set(this.#lastLeaseId, { owner, ttlMs, expiresAtMs: this.#scheduler.now + ttlMs });
    return { id: this.#lastLeaseId, ttlMs };
  }

  /** Returns a function that rolls the cluster back to this moment, after which it reuses revisions and lease IDs. */
  snapshot(): () => void {
    this.#expire();
    const { revision } = this;
    const [lastLeaseId, takenMs] = [this.#lastLeaseId, this.#scheduler.now];
    const leases = structuredClone(this.leases);
    return () => {
      this.rollbacks += 1;
      this.revision = revision;
      this.#lastLeaseId = lastLeaseId;
      this.leases.clear();
      for (const [id, lease] of leases) {
        lease.expiresAtMs += this.#scheduler.now - takenMs;
        this.leases.set(id, lease);
      }
    };
  }

  /** Calls `renew` at once, or after the delay that the server's renewal rounds impose. */
  joinRound(peer: string, id: number, timeoutMs: number, renew: () => void): void {
    const { ttlMs = 0, expiresAtMs = 0 } = this.leases.get(id) ?? {};
    const { now } = this.#scheduler;
    const renewal = { peer, holder: peer, ttlMs, remainingMs: expiresAtMs - now, timeoutMs };
    this.#host.run(() => {
      const round = this.#rounds.join(renewal, now);
      if (round === undefined) renew();
      else void round.then(renew);
    });
  }

  renew(id: number): number {
    const lease = this.#find(id);
    lease.expiresAtMs = this.#scheduler.now + lease.ttlMs;
    return lease.ttlMs;
  }

  revoke(id: number): void {
    this.#find(id);
    this.leases.delete(id);
  }

  create(key: string, leaseId: number): { revision: number } {
    const lease = this.#find(leaseId);
    if (lease.key !== undefined) throw new MokvError('CONDITION_FAILED', 'the key exists');
    this.revision += 1;
    lease.key = { key, createRevision: this.revision };
    return { revision: this.revision };
  }

  /** The lease clock stands still without a leader, but a deposed leader may have logged part of that time. */
  loseLeader(ms: number, uncountedMs: number, onElected: () => void): void {
    this.#expire();
    this.hasLeader = false;
    for (const lease of this.leases.values()) lease.expiresAtMs += uncountedMs;
    this.#scheduler.after(ms, () => {
      this.hasLeader = true;
      onElected();
    });
  }

  #find(id: number): Lease {
    this.#expire();
    const lease = this.leases.get(id);
    if (lease === undefined) throw new MokvError('NOT_FOUND', 'lease not found');
    return lease;
  }

  #expire(): void {
    if (!this.hasLeader) return;
    for (const [id, { expiresAtMs }] of this.leases)
      if (expiresAtMs <= this.#scheduler.now) this.leases.delete(id);
  }
}

import { type NodeConfig, seedsOf } from '../config/node-config.ts';
import { isVoter } from '../raft/membership/configuration.ts';
import { type DurableState, startsBlank } from '../raft/persistence.ts';
import type { RaftStatus } from '../raft/status.ts';
import type { Replica } from '../replica/replica.ts';
import { checkCapacity, checkStoreFits } from '../runtime/memory/check-fit.ts';
import type { StoreQuota } from '../runtime/memory/store-quota.ts';
import type { GossipAccess } from './gossip-access.ts';

const limits = {
  /** How long a node that has caught up waits for gossip. It cannot vote meanwhile, and gossip may be blocked. */
  budgetsMs: 10_000,
} as const;

/**
 * Why a node's memory does not limit the cluster. The node gossips this instead of its budget, so every leader learns
 * it.
 */
export const exemptions = ['new', 'temporary'] as const;
export type Exemption = (typeof exemptions)[number];

interface AdmissionOptions {
  readonly config: Pick<NodeConfig, 'nodeName' | 'memory' | 'startJoinAddresses' | 'managed'>;
  readonly isTemporary?: boolean | undefined;
  readonly gossip: Pick<GossipAccess, 'withdraw' | 'knownMembers'>;
  onFailure(error: unknown): void;
}

/**
 * Decides whether this node's memory limits the cluster. A new node counts once it has caught up and the store fits,
 * and a temporary replica never does. Until then, the node stops if the store does not fit, and Raft keeps it blank
 * (raft/membership/blank.ts), so it is still new after a restart.
 */
export class Admission {
  /** Undefined once the node counts. */
  exemption: Exemption | undefined;
  /** Whether the node has yet to compare its memory with an up-to-date store. */
  isPending: boolean;
  readonly #options: AdmissionOptions;
  #caughtUpAt: number | undefined;

  constructor(options: AdmissionOptions, { hardState }: DurableState) {
    this.#options = options;
    if (options.isTemporary) this.exemption = 'temporary';
    else if (startsBlank(hardState)) this.exemption = 'new';
    this.isPending = this.exemption !== undefined;
  }

  update(replica: Pick<Replica, 'status' | 'summary' | 'setConditions'>, quota: StoreQuota): void {
    if (this.exemption === undefined) return;
    this.#check(replica.status(), replica.summary, quota);
    replica.setConditions({ isAdmitted: !this.isPending });
  }

  #check(status: RaftStatus, store: Replica['summary'], quota: StoreQuota): void {
    const { config, gossip, onFailure } = this.#options;
    // A quorum may depend on a voter, so it must not stop.
    if (!status.isBlank && isVoter(status.configuration, config.nodeName)) {
      this.#admit();
      return;
    }
    try {
      checkStoreFits(config.memory, store.footprint);
      // Until the node has caught up, its store may hold keys that have since been deleted.
      if (status.lagMs === undefined || this.#awaitsBudgets(status)) return;
      checkCapacity(config.memory, store.bytes, quota.insufficientBytesMax);
    } catch (error) {
      // A new node stays a member, so that it can resume with more memory.
      if (this.exemption === 'new') onFailure(error);
      else void gossip.withdraw().finally(() => onFailure(error));
      return;
    }
    this.isPending = false;
    if (this.exemption === 'new') this.#admit();
  }

  /** Raft can catch up before gossip has delivered the other members' budgets. Without seeds, gossip comes later. */
  #awaitsBudgets({ leader }: RaftStatus): boolean {
    const { config, gossip } = this.#options;
    const now = performance.now();
    this.#caughtUpAt ??= now;
    if (seedsOf(config).length === 0 || now - this.#caughtUpAt >= limits.budgetsMs) return false;
    return !gossip.knownMembers.some(({ name }) => name === leader?.id);
  }

  #admit(): void {
    this.exemption = undefined;
    this.isPending = false;
  }
}

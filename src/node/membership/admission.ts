import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { messageOf } from '../../shared/errors.ts';
import { type NodeConfig, seedsOf } from '../config/node-config.ts';
import type { Member } from '../gossip/core/output.ts';
import { gossipTags } from '../gossip/tags.ts';
import { isVoter } from '../raft/membership/configuration.ts';
import type { DurableState } from '../raft/persistence.ts';
import type { RaftStatus } from '../raft/status.ts';
import type { StoreSummary } from '../replica/store-summary.ts';
import type { Logger } from '../runtime/logger.ts';
import { checkCapacity, checkStoreFits } from '../runtime/memory/check-fit.ts';
import type { StoreQuota } from '../runtime/memory/store-quota.ts';
import { exists, writeDataFile } from '../storage/directory.ts';
import type { GossipAccess } from './gossip-access.ts';

const limits = {
  /** How long a node that has caught up waits for gossip. It cannot vote meanwhile, and gossip may be blocked. */
  budgetsMs: 10_000,
} as const;

/**
 * Why a node's memory does not limit the cluster. The node gossips this instead of its budget, so every leader learns
 * it, and nodes of 0.4 and earlier see a member without a budget.
 */
export const exemptions = ['new', 'temporary'] as const;
export type Exemption = (typeof exemptions)[number];

/** Whether the member has never caught up. It may still stop for lack of memory, so it must not be promoted yet. */
export function isNewMember({ tags }: Member): boolean {
  return tags.get(gossipTags.memory) === 'new';
}

interface AdmissionOptions {
  readonly config: Pick<
    NodeConfig,
    'dataDir' | 'nodeName' | 'memory' | 'startJoinAddresses' | 'managed'
  >;
  readonly isTemporary?: boolean | undefined;
  readonly gossip: Pick<GossipAccess, 'withdraw' | 'knownMembers'>;
  readonly log: Logger;
  onFailure(error: unknown): void;
}

/**
 * Decides whether this node's memory limits the cluster. A new node counts once it has caught up and the store fits,
 * and a temporary replica never does. Until then, the node stops if the store does not fit.
 */
export class Admission {
  /** Undefined once the node counts. */
  exemption: Exemption | undefined;
  /** Whether the node has yet to compare its memory with an up-to-date store. */
  isPending: boolean;
  readonly #options: AdmissionOptions;
  #caughtUpAt: number | undefined;

  private constructor(options: AdmissionOptions, exemption: Exemption | undefined) {
    this.#options = options;
    this.exemption = exemption;
    this.isPending = exemption !== undefined;
  }

  /** Must finish before the node accepts entries. A marker file keeps the node new across restarts. */
  static async open(options: AdmissionOptions, { hardState }: DurableState): Promise<Admission> {
    if (options.isTemporary) return new Admission(options, 'temporary');
    if (hardState.term === 0) await writeDataFile(markerOf(options), '');
    return new Admission(options, (await exists(markerOf(options))) ? 'new' : undefined);
  }

  update(status: RaftStatus, store: StoreSummary, quota: StoreQuota): void {
    if (this.exemption === undefined) return;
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
    // If the marker survives, the next start only repeats the check.
    rm(markerOf(this.#options), { force: true }).catch((error: unknown) =>
      this.#options.log.warn({ reason: messageOf(error) }, 'cannot delete a marker file'),
    );
  }
}

function markerOf({ config }: AdmissionOptions): string {
  return join(config.dataDir, 'catching-up');
}

import type { mokv } from '../../../api/gen/messages.js';
import { serialQueue } from '../../../shared/async/serial-queue.ts';
import { within } from '../../../shared/async/within.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { scaleTimeout } from '../../../shared/cluster/election-timeout.ts';
import { ignoreMokvError, MokvError, messageOf } from '../../../shared/errors.ts';
import type { LoggedTrust, Trust, TrustChange } from '../../kv/trust.ts';
import type { Alarms } from '../../observability/alarms.ts';
import type { Logger } from '../../runtime/logger.ts';
import { internal } from '../../server/actor.ts';
import type { AccessWriter } from '../../server/administration/access-writer.ts';
import { checkNotDiverged } from '../../server/errors.ts';
import { isLeader } from '../../server/grpc/leader-calls.ts';
import type { LocalNode } from '../../server/local-node.ts';
import type { CatchUpTask } from './catch-up.ts';
import type { InstalledVersions } from './installed-versions.ts';
import {
  type ClusterVersion,
  type Copy,
  type CopyAction,
  type CopyState,
  nextCopyAction,
  stateOfCopy,
  type Version,
} from './shared-copy.ts';

const limits = {
  retry: { initialMs: 1000, maxMs: 30_000 },
  /** How long a call waits for the node to catch up, before it uses the local files as they are. */
  waitMs: 1000,
  /** Gossip tags share 512 bytes. */
  tagDigits: 10,
} as const;

export type SharedName = keyof InstalledVersions;

const sharedNames: readonly SharedName[] = ['policy', 'gossipKeys'];

/** Connects something that the members share to the log and to this node's files. */
export interface SharedItem<Installing = Promise<void>> {
  /** For messages. */
  readonly label: string;
  /** The gossip tag in which the members publish their digests. */
  readonly tag: string;
  versionIn(trust: Trust): ClusterVersion | undefined;
  /** The digest of this node's copy, or undefined if it uses none. */
  digest(): string | undefined;
  /** Safe to repeat after a crash. */
  install(trust: Trust): Installing;
  /** Writes the files, if `install` does not. */
  save?(): Promise<void>;
  /** The change that makes this node's copy the cluster's. Undefined if it is too large. */
  toChange(trust: Trust, installed: Version | undefined): TrustChange | undefined;
}

export interface SharedItems {
  readonly policy: SharedItem<void>;
  readonly gossipKeys: SharedItem;
}

export interface SharedStateParts {
  readonly node: LocalNode;
  readonly writer: Pick<AccessWriter, 'commit'> | undefined;
  readonly managed: { readonly isMember: boolean };
  readonly items: SharedItems;
  readonly readiness: { readonly hasCaughtUp: boolean };
  readonly loggedTrust: LoggedTrust;
  readonly gossip: {
    setTag(name: string, value: string): void;
    /** Undefined unless the member is alive and has the tag. */
    liveTagOf(id: string, name: string): string | undefined;
  };
  readonly alarms: Pick<Alarms, 'raise' | 'clear'>;
  readonly log: Logger;
  readonly installed: InstalledVersions;
  saveInstalled(versions: InstalledVersions): Promise<void>;
}

/**
 * Keeps a managed member's policy and gossip keys at the versions in the Raft log. `shared-copy.ts` has the rules. The
 * policy takes effect in memory with its log entry, so it is never older than the data, and the files follow.
 */
export class SharedState {
  readonly #parts: SharedStateParts;
  readonly #runSerially = serialQueue();
  /** The versions in effect. */
  #installed: InstalledVersions;
  /** The versions in the files. */
  #saved: InstalledVersions;
  /** The last `Subjects.version` that may be older than the policy in effect. Unknown for the one in the files. */
  #replaysThrough = Number.POSITIVE_INFINITY;

  constructor(parts: SharedStateParts) {
    this.#parts = parts;
    this.#installed = parts.installed;
    this.#saved = parts.installed;
    // The node may have enforced a version that it could not save. Without a quorum, it never applies that entry again.
    const { managed, loggedTrust } = parts;
    if (managed.isMember && this.#enforce(loggedTrust))
      this.#replaysThrough = loggedTrust.policyBase;
    this.enforcePolicy();
  }

  /** Whether this node follows the cluster's versions. Otherwise, its files are its own. */
  get isFollowing(): boolean {
    const { managed, node } = this.#parts;
    return managed.isMember && node.summary.clusterVersion >= clusterVersions.sharedState;
  }

  get trust(): Trust {
    return this.#parts.node.summary.subjects.trust;
  }

  /** Must be called as soon as the trust state changes, before another call is served. Never throws. */
  enforcePolicy(): void {
    if (this.isFollowing && this.#enforce(this.trust)) this.#replaysThrough = 0;
  }

  /** Publishes this node's digests, and clears the alarms that no longer apply. */
  publish(): void {
    const { items, gossip, alarms } = this.#parts;
    for (const name of sharedNames) {
      const copy = this.copyOf(name);
      if (copy !== undefined) gossip.setTag(items[name].tag, toTag(copy));
      if (!this.#hasWork(name)) alarms.clear('not-in-sync', name);
    }
  }

  taskFor(name: SharedName): CatchUpTask {
    const canWork = (): boolean => name === 'policy' || this.#parts.node.leader !== undefined;
    return {
      retry: limits.retry,
      target: () => (canWork() && this.#hasWork(name) ? this.trust : undefined),
      attempt: () => this.catchUp(name),
    };
  }

  /** Brings the copy and its files up to date, and resolves with the trust state that they have reached. */
  catchUp(name: SharedName): Promise<Trust> {
    const { node, items, writer } = this.#parts;
    return this.#runSerially(async () => {
      if (name === 'policy') this.enforcePolicy();
      // A node that replays its log passes through keys that have been removed.
      else await node.readBarrier();
      checkNotDiverged(node);
      const { trust } = this;
      await this.#update(name, trust).catch((cause: unknown) => this.#fail(name, cause));
      if (this.#nextAction(name) === 'adopt')
        await writer?.commit(internal, () => ({
          trust:
            this.#nextAction(name) === 'adopt'
              ? items[name].toChange(this.trust, this.#installed[name])
              : undefined,
        }));
      return trust;
    }, name);
  }

  /** Like `catchUp` after a read barrier, for calls that must also work without a quorum. */
  async tryToCatchUp(name: SharedName): Promise<void> {
    if (!this.isFollowing) return;
    const { node } = this.#parts;
    const waitMs = scaleTimeout(limits.waitMs, node);
    if (name === 'policy') await within(waitMs, node.readBarrier().catch(ignoreMokvError));
    await within(waitMs, this.catchUp(name).catch(ignoreMokvError));
  }

  /** Undefined unless the node follows the cluster and uses the item. */
  copyOf(name: SharedName): Copy | undefined {
    return this.isFollowing ? this.#ownCopyOf(name) : undefined;
  }

  stateOf(name: SharedName): CopyState | undefined {
    const copy = this.copyOf(name);
    return copy && stateOfCopy(this.clusterVersionOf(name), copy);
  }

  clusterVersionOf(name: SharedName): ClusterVersion | undefined {
    return this.#parts.items[name].versionIn(this.trust);
  }

  /** For each other member, whether it has the same copy as this node. Undefined if that is unknown. */
  compareWithMembers(name: SharedName): (boolean | undefined)[] {
    const { node, items, gossip } = this.#parts;
    const copy = this.copyOf(name);
    return node
      .status()
      .raft.configuration.servers.filter(({ id }) => id !== node.id)
      .map(({ id }) => gossip.liveTagOf(id, items[name].tag))
      .map((tag) => (tag === undefined ? undefined : copy && tag === toTag(copy)));
  }

  status(): mokv.v1.ISharedState | null {
    const statusOf = (name: SharedName) => {
      const state = this.stateOf(name);
      return state ? { state, version: this.#installed[name]?.version ?? 0 } : null;
    };
    return this.isFollowing
      ? { policy: statusOf('policy'), gossipKeys: statusOf('gossipKeys') }
      : null;
  }

  #ownCopyOf(name: SharedName): Copy | undefined {
    const { node, items, readiness } = this.#parts;
    const digest = items[name].digest();
    const isReplaying =
      name === 'policy' &&
      !readiness.hasCaughtUp &&
      node.summary.subjects.version <= this.#replaysThrough;
    const installed = this.#installed[name];
    return digest === undefined ? undefined : { digest, installed, isReplaying };
  }

  #nextAction(name: SharedName): CopyAction | undefined {
    const copy = this.copyOf(name);
    if (copy === undefined) return undefined;
    const isUnanimous = isLeader(this.#parts.node) && this.compareWithMembers(name).every(Boolean);
    return nextCopyAction(this.clusterVersionOf(name), copy, isUnanimous);
  }

  #hasWork(name: SharedName): boolean {
    return this.#nextAction(name) !== undefined || this.#mustSave(name);
  }

  /** A version from the log at startup is saved only once it is known to be committed. */
  #mustSave(name: SharedName): boolean {
    const installed = this.#installed[name];
    const isCommitted = installed?.version === this.clusterVersionOf(name)?.version;
    return installed !== this.#saved[name] && isCommitted;
  }

  /** Returns whether the policy was replaced. If it is unusable, `catchUp` reports that. */
  #enforce(trust: Trust): boolean {
    const { policy } = this.#parts.items;
    const copy = this.#ownCopyOf('policy');
    if (!copy || stateOfCopy(policy.versionIn(trust), copy) !== 'behind') return false;
    try {
      policy.install(trust);
      this.#onInstalled('policy', trust, 'install');
      return true;
    } catch (error) {
      return ignoreMokvError(error) ?? false;
    }
  }

  async #update(name: SharedName, trust: Trust): Promise<void> {
    const { items, alarms, log, saveInstalled } = this.#parts;
    const action = this.#nextAction(name);
    if (action === 'install') await items[name].install(trust);
    if (action === 'install' || action === 'record') this.#onInstalled(name, trust, action);
    if (!this.#mustSave(name)) return;
    const version = this.#installed[name];
    await items[name].save?.();
    alarms.clear('not-in-sync', name);
    this.#saved = { ...this.#saved, [name]: version };
    // A failure is harmless while the node runs. After a restart, it installs the version again.
    await saveInstalled(this.#saved).catch((error: unknown) =>
      log.warn({ reason: messageOf(error) }, 'installed version not saved'),
    );
  }

  #onInstalled(name: SharedName, trust: Trust, action: CopyAction): void {
    const { items, log } = this.#parts;
    const installed = items[name].versionIn(trust);
    this.#installed = { ...this.#installed, [name]: installed };
    if (action === 'install')
      log.info({ version: installed?.version }, `cluster ${items[name].label} installed`);
  }

  #fail(name: SharedName, cause: unknown): never {
    const error =
      cause instanceof MokvError ? cause : new MokvError('CONFIG', messageOf(cause), { cause });
    this.#parts.alarms.raise({
      kind: 'not-in-sync',
      subject: name,
      message: `cannot install the cluster's ${this.#parts.items[name].label}: ${error.message}`,
      remedy: error.hint ?? 'make the file writable by the node, which retries automatically',
    });
    throw error;
  }
}

function toTag({ digest }: Copy): string {
  return digest.slice(0, limits.tagDigits);
}

import type { mokv } from '../../../api/gen/messages.js';
import { backoffMs } from '../../../shared/async/backoff.ts';
import { serialQueue } from '../../../shared/async/serial-queue.ts';
import { within } from '../../../shared/async/within.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { scaleTimeout } from '../../../shared/cluster/election-timeout.ts';
import { ignoreMokvError, MokvError, messageOf } from '../../../shared/errors.ts';
import type { Trust, TrustChange } from '../../kv/trust.ts';
import type { Alarms } from '../../observability/alarms.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { AccessWriter } from '../../server/administration/access-writer.ts';
import { checkNotDiverged } from '../../server/errors.ts';
import { isLeader } from '../../server/grpc/leader-calls.ts';
import type { LocalNode } from '../../server/local-node.ts';
import type { InstalledVersions } from './installed-versions.ts';
import {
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
export interface SharedItem {
  /** For messages. */
  readonly label: string;
  /** The gossip tag in which the members publish their digests. */
  readonly tag: string;
  versionIn(trust: Trust): Version | undefined;
  /** The digest of this node's copy, or undefined if it uses none. */
  digest(): string | undefined;
  /** Safe to repeat after a crash. */
  install(trust: Trust): Promise<void>;
  /** The change that makes this node's copy the cluster's. Undefined if it is too large. */
  toChange(trust: Trust): TrustChange | undefined;
}

export interface SharedStateParts {
  readonly node: LocalNode;
  readonly writer: Pick<AccessWriter, 'commit'> | undefined;
  readonly managed: { readonly isMember: boolean };
  readonly items: Readonly<Record<SharedName, SharedItem>>;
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

interface Failure {
  /** The state that could not be installed. Any change to it ends the backoff. */
  readonly trust: Trust;
  readonly retries: number;
  /** From `performance.now`. */
  readonly retryAtMs: number;
}

/** Keeps a managed member's policy and gossip keys at the versions in the Raft log. `shared-copy.ts` has the rules. */
export class SharedState {
  readonly #parts: SharedStateParts;
  /** Separate queues, so that a key that cannot be fetched does not delay a policy. */
  readonly #queues = { policy: serialQueue(), gossipKeys: serialQueue() };
  readonly #polled = new Set<SharedName>();
  readonly #failures = new Map<SharedName, Failure>();
  #installed: InstalledVersions;

  constructor(parts: SharedStateParts) {
    this.#parts = parts;
    this.#installed = parts.installed;
  }

  /** Whether this node follows the cluster's versions. Otherwise, its files are its own. */
  get isFollowing(): boolean {
    const { managed, node } = this.#parts;
    return managed.isMember && node.clusterVersion >= clusterVersions.sharedState;
  }

  get trust(): Trust {
    return this.#parts.node.subjects.trust;
  }

  /** Publishes this node's digests, and starts the actions that are due. Costs no I/O if there are none. */
  poll(): void {
    const { items, gossip, alarms } = this.#parts;
    for (const name of sharedNames) {
      const copy = this.copyOf(name);
      if (copy !== undefined) gossip.setTag(items[name].tag, toTag(copy));
      if (this.#nextAction(name) === undefined) alarms.clear('not-in-sync', name);
      else if (this.#mayAttempt(name)) void this.#attempt(name);
    }
  }

  /**
   * Brings the copy up to date, and resolves with the trust state that it has reached. Acts only after a read barrier,
   * because a node that replays its log passes through versions that have been withdrawn.
   */
  catchUp(name: SharedName): Promise<Trust> {
    const { node, items, writer } = this.#parts;
    return this.#queues[name](async () => {
      await node.readBarrier();
      checkNotDiverged(node);
      const { trust } = node.subjects;
      const action = this.#nextAction(name);
      if (action === 'install') await this.#install(name, trust);
      if (action === 'install' || action === 'record') await this.#record(name, trust);
      if (action === 'adopt')
        await writer?.commit(({ subjects }) => ({
          trust:
            this.#nextAction(name) === action ? items[name].toChange(subjects.trust) : undefined,
        }));
      return trust;
    });
  }

  /** Like `catchUp`, for calls that must also work without a quorum. */
  async tryToCatchUp(name: SharedName): Promise<void> {
    if (!this.isFollowing) return;
    const waitMs = scaleTimeout(limits.waitMs, this.#parts.node);
    await within(waitMs, this.catchUp(name).catch(ignoreMokvError));
  }

  /** Undefined unless the node follows the cluster and uses the item. */
  copyOf(name: SharedName): Copy | undefined {
    const digest = this.isFollowing ? this.#parts.items[name].digest() : undefined;
    return digest === undefined ? undefined : { digest, installed: this.#installed[name] };
  }

  stateOf(name: SharedName): CopyState | undefined {
    const copy = this.copyOf(name);
    return copy && stateOfCopy(this.#clusterVersionOf(name), copy);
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

  #clusterVersionOf(name: SharedName): Version | undefined {
    return this.#parts.items[name].versionIn(this.trust);
  }

  #nextAction(name: SharedName): CopyAction | undefined {
    const copy = this.copyOf(name);
    if (copy === undefined) return undefined;
    const isUnanimous = isLeader(this.#parts.node) && this.compareWithMembers(name).every(Boolean);
    return nextCopyAction(this.#clusterVersionOf(name), copy, isUnanimous);
  }

  #mayAttempt(name: SharedName): boolean {
    const { leader, subjects } = this.#parts.node;
    const failure = this.#failures.get(name);
    const isBackingOff = failure?.trust === subjects.trust && performance.now() < failure.retryAtMs;
    return leader !== undefined && !this.#polled.has(name) && !isBackingOff;
  }

  async #attempt(name: SharedName): Promise<void> {
    this.#polled.add(name);
    await this.catchUp(name).catch(ignoreMokvError);
    this.#polled.delete(name);
  }

  async #install(name: SharedName, trust: Trust): Promise<void> {
    const { items, alarms, log } = this.#parts;
    const { label } = items[name];
    try {
      await items[name].install(trust);
    } catch (cause) {
      const error =
        cause instanceof MokvError ? cause : new MokvError('CONFIG', messageOf(cause), { cause });
      const retries = (this.#failures.get(name)?.retries ?? -1) + 1;
      const retryAtMs = performance.now() + backoffMs(limits.retry, retries);
      this.#failures.set(name, { trust, retries, retryAtMs });
      alarms.raise({
        kind: 'not-in-sync',
        subject: name,
        message: `cannot install the cluster's ${label}: ${error.message}`,
        remedy: error.hint ?? 'make the file writable by the node, which retries automatically',
      });
      throw error;
    }
    this.#failures.delete(name);
    alarms.clear('not-in-sync', name);
    log.info({ version: items[name].versionIn(trust)?.version }, `cluster ${label} installed`);
  }

  /** A failure is harmless while the node runs. After a restart, it installs the version again. */
  async #record(name: SharedName, trust: Trust): Promise<void> {
    const { items, log, saveInstalled } = this.#parts;
    this.#installed = { ...this.#installed, [name]: items[name].versionIn(trust) };
    await saveInstalled(this.#installed).catch((error: unknown) =>
      log.warn({ reason: messageOf(error) }, 'installed version not saved'),
    );
  }
}

function toTag({ digest }: Copy): string {
  return digest.slice(0, limits.tagDigits);
}

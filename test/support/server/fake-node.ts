import type { Command, CommandOutcome, RequestKey } from '../../../src/node/kv/commands/command.ts';
import { encodeBatch } from '../../../src/node/kv/commands/command-codec.ts';
import {
  findUnsupportedFeature,
  hasValueTypes,
} from '../../../src/node/kv/commands/command-versions.ts';
import type { History } from '../../../src/node/kv/history/history.ts';
import type { Lease } from '../../../src/node/kv/leases.ts';
import { defaultStateLimits } from '../../../src/node/kv/state-limits.ts';
import { Store } from '../../../src/node/kv/store.ts';
import type { StoreView } from '../../../src/node/kv/store-state.ts';
import type { Item } from '../../../src/node/kv/tree/items.ts';
import type { RevokedCertificate } from '../../../src/node/kv/trust.ts';
import type { Proposal, WriteCheck } from '../../../src/node/kv/write-check.ts';
import type { Leader } from '../../../src/node/raft/output.ts';
import type { LocalFreshness, RaftStatus } from '../../../src/node/raft/status.ts';
import { PinnedViews } from '../../../src/node/runtime/memory/pinned-views.ts';
import type { MemoryPool } from '../../../src/node/runtime/memory/pool.ts';
import { Pacer } from '../../../src/node/runtime/pacer/pacer.ts';
import type { Actor } from '../../../src/node/server/actor.ts';
import type { ChangeListener, LocalNode, NodeStatus } from '../../../src/node/server/local-node.ts';
import { clusterVersions } from '../../../src/shared/cluster/cluster-identity.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import { type ByteString, byteStringOfText } from '../../../src/shared/keys/byte-string.ts';
import { raiseVersion } from '../kv/store-model.ts';
import { healthyNodeFields } from '../raft/leader-status.ts';
import { memoryPool, poolWithPinnedLimit } from './memory-pool.ts';
import { fixedQuota } from './quota.ts';
import { noSpools } from './spools.ts';

/** A single-node cluster for service tests. Applies each proposal immediately, without Raft or a disk. */
export class FakeNode implements LocalNode {
  readonly id = 'n1';
  readonly pacer = new Pacer();
  quota = fixedQuota(() => this.#store);
  memory = memoryPool();
  views = this.#viewsIn(this.memory);
  spools = noSpools;
  term = 3;
  electionTimeoutMs = 1000;
  clusterId: string | undefined;
  /** Client addresses by server ID, where they differ from the Raft configuration. */
  readonly clientAddresses = new Map<string, string>();
  /** The certificates in the node's own CRL. */
  readonly listed: RevokedCertificate[] = [];
  readonly commands: Command[] = [];
  /** The number of read barriers requested by linearizable reads. */
  barriers = 0;
  isTooSlowForReads = false;
  /** Replication lag. Above three seconds, the node counts as behind. */
  lagMs = 0;
  hasLeader = true;
  isDiverged = false;
  hasStore = true;
  leaderContactMs: number | undefined = 0;
  /** The leader's clock, Unix milliseconds. */
  timeMs = 1_800_000_000_000;
  aheadMs = 0;
  /** How far the next batch advances the lease clock. */
  elapsedMs = 0;
  /** Override this to change how proposals are handled. */
  proposal: (command: Command) => Promise<CommandOutcome> = async (command) => this.apply(command);
  readonly listeners = new Set<ChangeListener>();
  #store = new Store();
  #versionHolders: readonly string[] = [];
  #check: WriteCheck | undefined;

  #viewsIn(pool: MemoryPool): PinnedViews {
    const ports = {
      now: () => performance.now(),
      defer: queueMicrotask,
      later: (delayMs: number, work: () => void) => setTimeout(work, delayMs),
    };
    return new PinnedViews({ pool, store: () => this.#store, ports, wake: () => undefined });
  }

  /** Limits the memory that views can pin. */
  limitPinned(bytes: number): void {
    this.memory = poolWithPinnedLimit(bytes);
    this.views = this.#viewsIn(this.memory);
  }

  put(key: string, value: string | Uint8Array): void {
    this.putAll([[key, value]]);
  }

  /** Sets all the items in one batch. */
  putAll(items: Iterable<readonly [key: string, value: string | Uint8Array]>): void {
    const sets = Array.from(items, ([key, value]): Command => {
      return { type: 'set', key: byteStringOfText(key), value: Buffer.from(value) };
    });
    this.applyBatch(sets);
  }

  apply(command: Command): CommandOutcome {
    // Like a real single-node cluster, raise the cluster version when a command requires it.
    const isNew = findUnsupportedFeature(this.clusterVersion, command) || hasValueTypes(command);
    if (isNew && this.#versionHolders.length === 0) raiseVersion(this.#store);
    const [outcome] = this.applyBatch([command]);
    if (outcome === undefined) throw new Error('a command without an outcome');
    return outcome;
  }

  applyBatch(commands: readonly Command[]): readonly CommandOutcome[] {
    const index = this.#store.appliedIndex + 1;
    const data = encodeBatch(this.timeMs, commands, this.elapsedMs, this.aheadMs);
    this.elapsedMs = 0;
    const { outcomes, changes, restored } = this.#store.apply({ index, data });
    for (const listener of this.listeners) {
      if (restored) listener.restored();
      else if (changes.length > 0) listener.changed(changes);
    }
    this.views.applied(data.length);
    this.views.mayApply();
    return outcomes;
  }

  /** Replaces the store, as if a snapshot from the leader had been installed. */
  restore(store: Store): void {
    this.#store = store;
    for (const listener of this.listeners) listener.restored();
  }

  get freshness(): LocalFreshness {
    const { lagMs, hasLeader } = this;
    return { lagMs, isCurrent: hasLeader && lagMs <= 3000, isStale: lagMs > 3000 };
  }

  get leader(): Leader | undefined {
    return this.status().raft.leader;
  }

  clientAddressOf({ id, address }: { readonly id: string; readonly address: string }): string {
    return this.clientAddresses.get(id) ?? address;
  }

  async propose(command: Command): Promise<CommandOutcome> {
    this.commands.push(command);
    return this.proposal(command);
  }

  submit(actor: Actor, command: Command, done: Parameters<LocalNode['submit']>[2]): void {
    Promise.try(() => {
      actor.reauthorize();
      const admitted = this.#admit({ command, done });
      return (
        admitted &&
        this.propose(admitted.command).then((outcome) => admitted.done(undefined, outcome))
      );
    }).catch((error: Error) => done(error, undefined));
  }

  checkWritesWith(check: WriteCheck): void {
    this.#check = check;
  }

  #admit(proposal: Proposal): Proposal | undefined {
    if (this.#check === undefined) return proposal;
    const store = this.#store;
    const clusterVersion =
      this.#versionHolders.length > 0 ? store.clusterVersion : clusterVersions.current;
    const round = { store, term: this.term, lastIndex: 0, clusterVersion, waiting: [proposal] };
    for (;;) {
      const check = this.#check.begin(round);
      if (check.mustWait === undefined) return check.admit(proposal);
    }
  }

  async readBarrier(): Promise<void> {
    this.barriers += 1;
    if (!this.hasLeader) throw new MokvError('NO_LEADER', 'no leader is known');
  }

  get summary(): Store {
    return this.#store;
  }

  read(actor: Actor): Store {
    actor.reauthorize();
    return this.summary;
  }

  get revision(): number {
    return this.#store.revision;
  }

  get barrierTimeMs(): number {
    return this.timeMs;
  }

  get clusterVersion(): number {
    return this.#store.clusterVersion;
  }

  /** Raises the cluster version to `version` and keeps it there, as hold-version does. */
  holdVersion(version: number): void {
    raiseVersion(this.#store, version);
    this.#versionHolders = [this.id];
  }

  limitStore(bytesMax: number): void {
    this.quota = fixedQuota(() => this.#store, bytesMax);
  }

  limitHistory(historyBytes: number): void {
    this.apply({ type: 'setLimits', limits: { ...defaultStateLimits, historyBytes } });
  }

  get storeBytes(): number {
    return this.#store.bytes;
  }

  get history(): History {
    return this.#store.history;
  }

  get(key: ByteString): Item | undefined {
    return this.#store.get(key);
  }

  view(): StoreView {
    return this.#store.view();
  }

  get subjects() {
    return this.#store.subjects;
  }

  followChanges(listener: ChangeListener): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  lease(name: number | string): Lease | undefined {
    return this.#store.lease(name);
  }

  outcomeOf(request: Pick<RequestKey, 'client' | 'sequence'>): CommandOutcome | undefined {
    return this.#store.outcomeOf(request);
  }

  status(): NodeStatus {
    return {
      raft: this.#raftStatus(),
      appliedIndex: this.#store.appliedIndex,
      revision: this.#store.revision,
      keys: this.#store.keys,
      leases: this.#store.leaseCount,
      storeBytes: this.#store.bytes,
    };
  }

  #raftStatus(): RaftStatus {
    const server = { id: this.id, address: '127.0.0.1:8400' };
    return {
      role: this.hasLeader ? 'leader' : 'candidate',
      ...healthyNodeFields,
      ...this.freshness,
      versionHolders: this.#versionHolders,
      isBlank: false,
      isRemoved: false,
      term: this.term,
      leader: this.hasLeader ? server : undefined,
      leaderContactMs: this.leaderContactMs,
      commitIndex: this.#store.appliedIndex,
      lastIndex: this.#store.appliedIndex,
      durableIndex: this.#store.appliedIndex,
      snapshotIndex: 0,
      logBytes: 0,
      configuration: { servers: [{ ...server, suffrage: 'voter' }] },
      configurationIndex: 1,
      peers: [],
    };
  }
}

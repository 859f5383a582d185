import { divergedNodeError, leaderChange } from '../../shared/cluster/leader-errors.ts';
import { formatHostPort } from '../../shared/net/host-port.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { RevisionChange } from '../kv/history/history.ts';
import type { Store } from '../kv/store.ts';
import type { Trust } from '../kv/trust.ts';
import type { GossipAccess } from '../membership/gossip-access.ts';
import type { Done } from '../replica/ports.ts';
import type { Replica } from '../replica/replica.ts';
import type { StoreQuota } from '../runtime/memory/store-quota.ts';
import { isLeader } from '../server/grpc/leader-calls.ts';
import type { ChangeListener, LocalNode, NodeStatus } from '../server/local-node.ts';

interface LocalNodeDependencies {
  readonly clientAddressOf: LocalNode['clientAddressOf'];
  readonly quota: StoreQuota;
  readonly spools: LocalNode['spools'];
  isDiverged(): boolean;
}

/** Wraps the replica in the promise-based interface that the services use. */
export function createLocalNode(
  id: string,
  replica: Replica,
  changes: ChangeFeed,
  { clientAddressOf, quota, spools, isDiverged }: LocalNodeDependencies,
): LocalNode {
  const state = new NodeState(id, replica, isDiverged);
  const members: Omit<LocalNode, keyof NodeState> = {
    pacer: replica.pacer,
    quota,
    spools,
    memory: replica.memory,
    views: replica.views,
    clientAddressOf,
    submit: (actor, command, done, sequence) => {
      try {
        actor.reauthorize();
        // A leader whose data has diverged would return wrong results, so it rejects commands while it hands over.
        if (isDiverged() && isLeader(state)) throw divergedNodeError(id, { reason: leaderChange });
      } catch (error) {
        return done(error as Error, undefined);
      }
      replica.propose(command, done, sequence);
    },
    checkWritesWith: (check) => {
      replica.writeCheck = check;
    },
    readBarrier: () => fromCallback((done) => replica.readBarrier(done)),
    read: (actor) => {
      actor.reauthorize();
      return replica.store;
    },
    followChanges: (listener) => changes.follow(listener),
    status: () => statusOf(replica),
  };
  return Object.assign(state, members);
}

/** The node's current state, which every call reads. V8 inlines the getters of a class, but not of an object literal. */
class NodeState {
  readonly id: string;
  readonly #replica: Replica;
  readonly #isDiverged: () => boolean;

  constructor(id: string, replica: Replica, isDiverged: () => boolean) {
    this.id = id;
    this.#replica = replica;
    this.#isDiverged = isDiverged;
  }

  get isDiverged(): boolean {
    return this.#isDiverged();
  }

  get hasStore(): boolean {
    return this.#replica.hasStore;
  }

  get clusterId(): string | undefined {
    return this.#replica.clusterId;
  }

  get leader(): LocalNode['leader'] {
    return this.#replica.leader;
  }

  get term(): number {
    return this.#replica.term;
  }

  get electionTimeoutMs(): number {
    return this.#replica.settings.electionTimeoutMs;
  }

  get timeMs(): number {
    return this.#replica.timeMs;
  }

  get aheadMs(): number {
    return this.#replica.aheadMs;
  }

  get freshness(): LocalNode['freshness'] {
    return this.#replica.freshness;
  }

  get isTooSlowForReads(): boolean {
    return this.#replica.isTooSlowForReads || (this.#isDiverged() && !isLeader(this));
  }

  get barrierTimeMs(): number {
    return this.#replica.barrierTimeMs;
  }

  get elapsedMs(): number {
    return this.#replica.elapsedMs;
  }

  get summary(): LocalNode['summary'] {
    return this.#replica.summary;
  }
}

function statusOf(replica: Replica): NodeStatus {
  const { appliedIndex, revision, keys, leaseCount: leases, bytes: storeBytes } = replica.summary;
  return { raft: replica.status(), appliedIndex, revision, keys, leases, storeBytes };
}

export function fromCallback<Result>(start: (done: Done<Result>) => void): Promise<Result> {
  return new Promise((resolve, reject) => {
    start((error, result) => {
      if (error === undefined) resolve(result as Result);
      else reject(error);
    });
  });
}

/**
 * Resolves a server's client address: from the config for this node, otherwise from gossip, falling back to the Raft
 * configuration.
 */
export function clientAddresses(
  { nodeName, advertised }: Pick<NodeConfig, 'nodeName' | 'advertised'>,
  pool: Pick<GossipAccess, 'clientAddressOf' | 'rpcAddressOf'>,
): LocalNode['clientAddressOf'] {
  return ({ id, address }) =>
    id === nodeName
      ? formatHostPort(advertised.clients)
      : (pool.clientAddressOf(id) ?? pool.rpcAddressOf(id) ?? address);
}

/** Broadcasts state machine changes to listeners. */
export class ChangeFeed {
  readonly #listeners = new Set<ChangeListener>();
  readonly #trustListeners = new Set<() => void>();
  #trust: Trust | undefined;

  /**
   * `listener` runs inside the replica's loop, right after an entry or snapshot that changes the trust state, and must
   * not throw. Returns an unsubscribe function.
   */
  followTrust(listener: () => void): () => void {
    this.#trustListeners.add(listener);
    return () => this.#trustListeners.delete(listener);
  }

  /** Must be called for every applied entry. */
  applied({ subjects: { trust } }: Store): void {
    if (trust === this.#trust) return;
    this.#trust = trust;
    for (const listener of this.#trustListeners) listener();
  }

  follow(listener: ChangeListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  changed(changes: readonly RevisionChange[]): void {
    for (const listener of this.#listeners) listener.changed(changes);
  }

  storeReplaced(): void {
    for (const listener of this.#trustListeners) listener();
    for (const listener of this.#listeners) listener.restored();
  }
}

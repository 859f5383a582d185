import { LockTimes } from '../../client/locks/lock-times.ts';
import { race } from '../../shared/async/abort.ts';
import { MokvError } from '../../shared/errors.ts';
import { parseEndpoint, parseHostPort } from '../../shared/net/host-port.ts';
import { parseSearch } from '../lists/keys.ts';
import { consistencyOf, outageOf } from '../state/staleness.ts';
import type { DashboardState } from '../state/state.ts';
import type { DashboardStore } from '../state/store.ts';
import type { Subscriptions } from '../state/subscriptions.ts';
import { ChangeWatch } from './change-watch.ts';
import { ClientStreams } from './client-streams.ts';
import { type Addresses, ClusterPoll } from './cluster-poll.ts';
import { pollGuards } from './guard-polls.ts';
import { KeyWatch } from './key-watch.ts';
import { KeysPane } from './keys-pane.ts';
import { pollLeases } from './lease-polls.ts';
import { loadDiff } from './load-diff.ts';
import { NodeStreams } from './node-streams.ts';
import { PageCache } from './page-cache.ts';
import { Polling } from './polling.ts';
import { followFolder } from './read-keys.ts';
import { poll, type SourceClient, type SourceContext } from './source-context.ts';
import { UpdateBuffer } from './update-buffer.ts';

const limits = { roleMs: 1000, callMs: 2000, logEntries: 50, logLines: 50 } as const;

/**
 * A group of polling loops that start and stop together. `name` identifies their target, such as an address or a key.
 */
interface Task {
  readonly name: string;
  readonly controller: AbortController;
}

/** One loop iteration. Resolves with the delay in milliseconds before the next. */
type Job = (signal: AbortSignal) => Promise<number>;

/**
 * Feeds the store from a live cluster. Each poll and stream runs in its own loop, so that none blocks another. The
 * visible panes determine which loops run.
 */
export class LiveSource {
  readonly #store: DashboardStore;
  readonly #subscriptionsOf: (state: DashboardState) => Subscriptions;
  readonly #context: SourceContext;
  readonly #poll: ClusterPoll;
  readonly #nodes = new Map<string, Task>();
  readonly #panes = new Map<keyof Subscriptions, Task>();
  #keysPane: KeysPane | undefined;
  readonly #changedKeys = new Map<string, number>();
  readonly #controller = new AbortController();
  #intervalMs: number;
  #isFrozen = false;
  #clusterId = '';
  #outage: ReturnType<typeof outageOf>;
  readonly #failure = Promise.withResolvers<never>();

  constructor(options: {
    readonly client: SourceClient;
    readonly store: DashboardStore;
    readonly subscriptionsOf: (state: DashboardState) => Subscriptions;
  }) {
    this.#store = options.store;
    this.#subscriptionsOf = options.subscriptionsOf;
    this.#context = {
      client: options.client,
      updates: new UpdateBuffer(options.store),
      polling: new Polling(),
      pages: new PageCache(),
      getState: () => options.store.getState(),
      intervalMs: () => options.store.getState().ui.intervalMs,
    };
    this.#intervalMs = this.#context.intervalMs();
    this.#poll = new ClusterPoll(this.#context, (addresses) => this.#followNodes(addresses));
  }

  /** Runs until the signal aborts. Rejects only for unexpected errors. */
  async run(signal: AbortSignal): Promise<void> {
    const { updates } = this.#context;
    const unsubscribe = this.#store.subscribe(() => this.#onStateChange());
    updates.start();
    this.#repeat((own) => this.#poll.pollConnected(own), this.#controller.signal);
    this.#repeat((own) => this.#poll.pollPool(own), this.#controller.signal);
    this.#applySubscriptions();
    try {
      await race(signal, this.#failure.promise);
    } finally {
      unsubscribe();
      updates.stop();
      this.#controller.abort();
      for (const { controller } of [...this.#nodes.values(), ...this.#panes.values()]) {
        controller.abort();
      }
    }
  }

  /** Refreshes all data and reconnects immediately, skipping any backoff. */
  refresh(): void {
    this.#keysPane?.refresh();
    this.#context.polling.wake();
  }

  /** Fetches the ID and role of the node at `address`. Returns undefined on error or after a short timeout. */
  async nodeAt(address: string): Promise<{ nodeId: string; role: string } | undefined> {
    if (this.#store.getState().cluster.failure?.type === 'denied') return undefined;
    const perfDeadline = performance.now() + limits.roleMs;
    return this.#context.client.cluster.statusAt(address, { perfDeadline }).catch(() => undefined);
  }

  /** Reads the full value, for copying or editing. */
  async readValue(key: string): Promise<{ value: Uint8Array; revision: number }> {
    const item = await this.#context.client.get(key, {
      consistency: consistencyOf(this.#store.getState()),
    });
    return { value: item.value, revision: item.modRevision };
  }

  /** Whether the key exists. Returns false if the request fails. */
  async exists(key: string): Promise<boolean> {
    const consistency = consistencyOf(this.#store.getState());
    const range = { start: key, end: `${key}\0` };
    const result = await this.#context.client.count(range, { consistency }).catch(() => undefined);
    return (result?.count ?? 0) > 0;
  }

  #onStateChange(): void {
    const { clusterId } = this.#store.getState().newest;
    if (this.#clusterId !== '' && clusterId !== this.#clusterId) this.#context.pages.clear();
    this.#clusterId = clusterId;
    const intervalMs = this.#context.intervalMs();
    if (intervalMs < this.#intervalMs) this.#context.polling.wake();
    this.#intervalMs = intervalMs;
    const wasFrozen = this.#isFrozen;
    this.#isFrozen = this.#store.getState().ui.position.type === 'frozen';
    const outageBefore = this.#outage;
    this.#outage = outageOf(this.#store.getState());
    if ((wasFrozen && !this.#isFrozen) || this.#outage !== outageBefore) this.refresh();
    this.#applySubscriptions();
  }

  /**
   * Keeps each node's status poll and streams in sync with `addresses`, restarting them if a node's address changes.
   */
  #followNodes(addresses: Addresses): void {
    for (const [id, { name, controller }] of this.#nodes) {
      if (addresses.get(id) === name) continue;
      controller.abort();
      this.#nodes.delete(id);
      this.#poll.forget(id);
    }
    for (const [id, addr] of addresses) {
      const at = parseHostPort(addr);
      if (this.#nodes.has(id) || at === undefined) continue;
      const controller = new AbortController();
      this.#nodes.set(id, { name: addr, controller });
      const streams = new NodeStreams(this.#context, id, at);
      this.#repeat((own) => this.#poll.pollNode(id, addr, own), controller.signal);
      this.#repeat((own) => streams.followLoad(own), controller.signal);
      this.#repeat(
        (own) => streams.followEvents((event) => this.#poll.addEvent(event), own),
        controller.signal,
      );
    }
  }

  /** Starts and stops polling loops when the subscriptions change. */
  #applySubscriptions(): void {
    const context = this.#context;
    const wanted = this.#subscriptionsOf(this.#store.getState());
    for (const type of ['secrets', 'quotas'] as const)
      this.#syncPane(type, wanted[type], () => [(own) => pollGuards(context, type, own)]);
    this.#syncPane('keys', wanted.keys, (query) => {
      const pane = new KeysPane(context, query, this.#changedKeys);
      this.#keysPane = pane;
      return [(own) => pane.readPage(own), (own) => pane.followChanges(own)];
    });
    if (wanted.keys !== undefined) this.#keysPane?.setQuery(wanted.keys);
    this.#syncPane('folder', wanted.folder, (folder) => [followFolder(context, folder)]);
    this.#syncPane('raft', wanted.raft, () => [(own) => pollRaftLog(context, own)]);
    this.#syncPane('leases', wanted.leases, () => {
      const times = new LockTimes(context.client);
      return [(own) => pollLeases(context, times, own)];
    });
    this.#syncPane('clients', wanted.clients, (nodes) => {
      const streams = new ClientStreams(context, nodes);
      return nodes.map((node) => (own) => streams.follow(node, own));
    });
    this.#syncPane('nodeDetail', wanted.nodeDetail, (id) => [
      (own) => pollNodeInfo(context, id, own),
    ]);
    this.#syncPane('changes', wanted.changes, (query) => {
      const watch = new ChangeWatch(context, query);
      return [(own) => watch.follow(own)];
    });
    this.#syncPane('diff', wanted.diff, (change) => [loadDiff(context, change)]);
    this.#syncPane('keyDetail', wanted.keyDetail, (key) => {
      const watch = new KeyWatch(context, key);
      return [(own) => watch.follow(own), (own) => watch.pollDuringOutage(own)];
    });
  }

  /** Starts, stops or restarts a pane's polling loops when its subscription changes. */
  #syncPane<Pane extends keyof Subscriptions>(
    pane: Pane,
    wanted: Subscriptions[Pane],
    createJobs: (wanted: NonNullable<Subscriptions[Pane]>) => readonly Job[],
  ): void {
    const name = wanted ? subscriptionId(wanted) : undefined;
    const running = this.#panes.get(pane);
    if (running?.name === name) return;
    running?.controller.abort();
    this.#context.updates.drop(pane);
    this.#panes.delete(pane);
    if (!wanted || name === undefined) return;
    const controller = new AbortController();
    this.#panes.set(pane, { name, controller });
    for (const job of createJobs(wanted)) this.#repeat(job, controller.signal);
  }

  #repeat(job: Job, signal: AbortSignal): void {
    this.#context.polling.repeat(() => job(signal), signal).catch(this.#failure.reject);
  }
}

/**
 * Returns a subscription's ID. A pane's polling restarts when the ID changes. The keys pane handles its own paging, so
 * its ID depends only on the prefix and on whether it searches names or values.
 */
function subscriptionId(wanted: NonNullable<Subscriptions[keyof Subscriptions]>): string {
  return typeof wanted === 'object' && 'anchor' in wanted
    ? `${parseSearch(wanted.search).in} ${wanted.prefix}`
    : JSON.stringify(wanted);
}

/**
 * Fetches the tail of the leader's log.
 * @returns how many milliseconds to wait before the next request.
 */
function pollRaftLog(context: SourceContext, signal: AbortSignal): Promise<number> {
  return poll(context, 'raft', signal, async () => {
    const nodeId = context.getState().cluster.latest?.value.leaderId ?? '';
    const call = { at: addressOf(context, nodeId), ...limitsOf(signal) };
    const { firstIndex, entries } = await context.client.cluster.raftLog(limits.logEntries, call);
    context.updates.add({ type: 'raft', value: { nodeId, firstIndex, entries } }, 'soon');
  });
}

/**
 * Requests the details of one node. @returns how many milliseconds to wait before the next request.
 */
function pollNodeInfo(context: SourceContext, id: string, signal: AbortSignal): Promise<number> {
  return poll(context, 'nodeDetail', signal, async () => {
    const call = { at: addressOf(context, id), ...limitsOf(signal) };
    const info = await context.client.cluster.nodeInfo(limits.logLines, call);
    context.updates.add({ type: 'nodeDetail', value: { id, info } }, 'soon');
  });
}

function limitsOf(signal: AbortSignal) {
  return { perfDeadline: performance.now() + limits.callMs, signal };
}

function addressOf({ getState }: SourceContext, id: string) {
  const row = getState().cluster.latest?.value.nodes.find((node) => node.id === id);
  if (row?.addr !== undefined) return parseEndpoint(row.addr);
  throw id === ''
    ? new MokvError('NO_LEADER', 'there is no leader')
    : new MokvError('UNAVAILABLE', `no known address for ${id}`);
}

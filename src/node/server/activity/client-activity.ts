import { clientReportMs } from '../../../shared/cluster/client-load.ts';
import type { KeyRange } from '../../kv/key-range.ts';
import { classifyOutcome, type Failure } from '../../observability/operation-outcome.ts';
import type { LocalNode } from '../local-node.ts';
import { type ClientLoad, LoadTable } from './client-load.ts';
import { CostlyRequests, isCostly, type RequestCost } from './costly-requests.ts';
import type { Access } from './key-target.ts';
import { LeaseHolders } from './lease-holders.ts';
import { type ClientConnection, Origin } from './origin.ts';

const limits = {
  /** A connection without calls is listed only at this age, because clients dial several nodes and use one. */
  unusedMs: 2000,
} as const;

/** The part of a call that its activity is attributed to. */
export interface ActiveCall {
  readonly origin: Origin;
  readonly method: string;
}

export interface EndedRequest extends RequestCost {
  readonly failure: Failure | undefined;
}

export interface Measurement {
  /** 0 if only connections, watches and leases were counted. */
  readonly intervalMs: number;
  readonly loads: readonly ClientLoad[];
  /** Leases whose holder the leader does not know. 0 on other nodes. */
  readonly unattributedLeases: number;
}

/** Keeps the measurements running until it is disposed. */
export interface Observation extends Disposable {
  /** Resolves at the end of the current interval. */
  next(): Promise<Measurement>;
}

type Node = Pick<LocalNode, 'id' | 'leader' | 'read' | 'hasStore' | 'status' | 'pacer'>;

/**
 * Attributes a node's load to its clients. Requests and keys are counted by the node that executes them, and bytes and
 * watches by the node that has the connection, so the sum over all nodes counts everything once. Rates and keys are
 * measured only while someone observes them.
 */
export class ClientActivity {
  readonly costly = new CostlyRequests();
  readonly holders: LeaseHolders;
  readonly #node: Node;
  readonly #connections = new Set<ClientConnection>();
  readonly #watches = new Map<Origin, Set<Access>>();
  #observers = 0;
  /** The current interval. Undefined without observers. */
  #table: LoadTable | undefined;
  #timer: NodeJS.Timeout | undefined;
  #measured = Promise.withResolvers<Measurement>();

  constructor(node: Node) {
    this.#node = node;
    this.holders = new LeaseHolders(node);
  }

  connected(connection: ClientConnection): void {
    this.#connections.add(connection);
  }

  disconnected(connection: ClientConnection): void {
    this.#connections.delete(connection);
    this.#settle(connection);
  }

  /** Returns the origin of a call by `user`, to whom the connection's further traffic is attributed. */
  originOf(connection: ClientConnection, user: string): Origin {
    const { origin } = connection;
    if (origin.user === user) return origin;
    // Before its first login, a connection belongs to nobody else.
    if (origin.user !== '') this.#settle(connection);
    connection.origin = new Origin(user, origin.peer, origin.program);
    return connection.origin;
  }

  keysUsed(call: ActiveCall, accesses: readonly Access[]): void {
    const sample = this.#table?.of(call.origin).used;
    if (sample !== undefined) for (const access of accesses) sample.add(access);
  }

  /** Whether `requestEnded` has anything to record. Checking first saves building its argument. */
  wants(durationMs: number, bytes: number): boolean {
    return this.#table !== undefined || isCostly(durationMs, bytes);
  }

  requestEnded(call: ActiveCall, request: EndedRequest): void {
    const { durationMs, bytes, failure } = request;
    this.#count(call, durationMs, failure);
    if (isCostly(durationMs, bytes)) this.costly.add(call, request);
  }

  /** Counts a request to open a watch. */
  watchRequested(call: ActiveCall, failure: Failure | undefined): void {
    this.#count(call, undefined, failure);
  }

  /** Counts a watch as open until the result is disposed. */
  watchOpened({ origin }: ActiveCall, keys: KeyRange): Disposable {
    const access = { operation: 'watch', keys };
    const watches = this.#watches.get(origin) ?? new Set();
    this.#watches.set(origin, watches.add(access));
    return {
      [Symbol.dispose]: () => {
        if (watches.delete(access) && watches.size === 0) this.#watches.delete(origin);
      },
    };
  }

  observe(): Observation {
    this.#observers += 1;
    if (this.#observers === 1) {
      for (const connection of this.#connections) connection.takeTraffic();
      this.#table = new LoadTable();
      this.#timer = setInterval(() => this.#endInterval(), clientReportMs);
    }
    return {
      next: () => this.#measured.promise,
      [Symbol.dispose]: () => {
        this.#observers -= 1;
        if (this.#observers > 0) return;
        clearInterval(this.#timer);
        this.#table = undefined;
      },
    };
  }

  /** Counts what clients hold now, without waiting for an interval. */
  snapshot(): Promise<Measurement> {
    return this.#node.pacer.run(this.#measure(new LoadTable(), 0));
  }

  #count(call: ActiveCall, durationMs: number | undefined, failure: Failure | undefined): void {
    if (this.#table === undefined) return;
    const outcome = classifyOutcome(failure);
    if (outcome !== undefined) this.#table.of(call.origin).addRequest(durationMs, outcome !== 'ok');
  }

  #settle(connection: ClientConnection): void {
    if (connection.hasCalled)
      this.#table?.of(connection.origin).addTraffic(connection, connection.takeTraffic());
  }

  #endInterval(): void {
    const [table, measured] = [this.#table, this.#measured];
    if (table === undefined) return;
    this.#table = new LoadTable();
    this.#measured = Promise.withResolvers();
    const intervalMs = this.#table.startedMs - table.startedMs;
    measured.resolve(this.#node.pacer.run(this.#measure(table, intervalMs)));
  }

  *#measure(table: LoadTable, intervalMs: number): Generator<void, Measurement> {
    const nowMs = performance.now();
    for (const [origin, watches] of this.#watches) {
      const { watched } = table.of(origin);
      for (const access of watches) yield watched.add(access);
    }
    for (const connection of this.#connections) {
      const { origin, hasCalled, openedMs } = connection;
      if (!hasCalled && nowMs - openedMs < limits.unusedMs) continue;
      const traffic = intervalMs > 0 ? connection.takeTraffic() : noTraffic;
      const bytesPerSecond =
        (1000 * (traffic.receivedBytes + traffic.sentBytes)) / (intervalMs || 1);
      const load = table.of(origin);
      load.addTraffic(connection, traffic);
      yield load.addConnection(connection, bytesPerSecond, this.#watches.get(origin)?.size ?? 0);
    }
    const unattributedLeases = yield* this.#countLeases(table);
    return { intervalMs, loads: table.loads, unattributedLeases };
  }

  /** @returns the number of leases without a known holder */
  *#countLeases(table: LoadTable): Generator<void, number> {
    const node = this.#node;
    let attributed = 0;
    const isLeading = (): boolean => node.leader?.id === node.id && node.hasStore;
    for (const leaseId of this.holders.leaseIds) {
      if (!isLeading()) break;
      const origin = this.holders.of(leaseId);
      if (origin !== undefined) {
        table.of(origin).leases += 1;
        attributed += 1;
      }
      yield;
    }
    return isLeading() ? Math.max(node.status().leases - attributed, 0) : 0;
  }
}

const noTraffic = { receivedBytes: 0, sentBytes: 0 };

import { latencyBucket, loadOf } from '../../../shared/cluster/client-load.ts';
import { type Access, type KeyTarget, targetOf } from './key-target.ts';
import type { ClientConnection, Origin, Traffic } from './origin.ts';

const limits = {
  /** Clients counted separately in one interval. Any others are counted together. */
  clientsMax: 2000,
  /** The first clients to be active in an interval are usually the busiest, so they get larger samples. */
  busyClientsMax: 16,
  busySampleMax: 64,
  sampleMax: 8,
} as const;

/**
 * A uniform random sample of accesses (reservoir sampling), which is complete until it is full. Unlike counting each
 * key, it takes constant memory, and hashes no strings.
 */
export class KeySample {
  total = 0;
  readonly targets: KeyTarget[] = [];
  readonly #capacity: number;

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  add(access: Access): void {
    this.total += 1;
    const at = this.total <= this.#capacity ? this.total - 1 : Math.random() * this.total;
    if (at < this.#capacity) this.targets[Math.floor(at)] = targetOf(access);
  }
}

export interface BusiestConnection {
  readonly address: string;
  readonly load: number;
}

/** What one client did in an interval, and what it holds at the end. */
export class ClientLoad {
  /** Undefined for the clients beyond the limit. */
  readonly origin: Origin | undefined;
  readonly apis = new Set<string>();
  /** The number of requests in each latency bucket. */
  readonly latencies = new Map<number, number>();
  readonly used: KeySample;
  readonly watched: KeySample;
  requests = 0;
  errors = 0;
  receivedBytes = 0;
  sentBytes = 0;
  connections = 0;
  leases = 0;
  busiest: BusiestConnection | undefined;

  constructor(origin: Origin | undefined, sampleMax: number) {
    this.origin = origin;
    this.used = new KeySample(sampleMax);
    this.watched = new KeySample(sampleMax);
  }

  /** @param durationMs undefined for a watch, which has no latency */
  addRequest(durationMs: number | undefined, isError: boolean): void {
    this.requests += 1;
    if (isError) this.errors += 1;
    if (durationMs === undefined) return;
    const bucket = latencyBucket(durationMs * 1000);
    this.latencies.set(bucket, (this.latencies.get(bucket) ?? 0) + 1);
  }

  addTraffic({ api }: ClientConnection, { receivedBytes, sentBytes }: Traffic): void {
    if (api !== '') this.apis.add(api);
    this.receivedBytes += receivedBytes;
    this.sentBytes += sentBytes;
  }

  /** Counts an open connection. The busiest one tells apart the processes that share a user, host and program. */
  addConnection({ origin }: ClientConnection, bytesPerSecond: number, watches: number): void {
    this.connections += 1;
    const load = loadOf({ requestsPerSecond: 0, bytesPerSecond, watches, leases: 0 });
    if (load > (this.busiest?.load ?? -1)) this.busiest = { address: origin.address, load };
  }
}

/** The load of each client since `startedMs`. */
export class LoadTable {
  readonly startedMs = performance.now();
  readonly #clients = new Map<string, ClientLoad>();
  readonly #others = new ClientLoad(undefined, limits.busySampleMax);

  of(origin: Origin): ClientLoad {
    const known = this.#clients.get(origin.client);
    if (known !== undefined) return known;
    const { size } = this.#clients;
    if (size >= limits.clientsMax) return this.#others;
    const sampleMax = size < limits.busyClientsMax ? limits.busySampleMax : limits.sampleMax;
    const load = new ClientLoad(origin, sampleMax);
    this.#clients.set(origin.client, load);
    return load;
  }

  get loads(): readonly ClientLoad[] {
    const loads = [...this.#clients.values()];
    return loads.length < limits.clientsMax ? loads : [...loads, this.#others];
  }
}

import { backoffMs } from '../../shared/async/backoff.ts';
import { formatHostPort, type HostPort, parseHostPort } from '../../shared/net/host-port.ts';
import type { Random } from '../../shared/random.ts';
import type { PreferredServer } from './call-kinds.ts';

const limits = {
  /** For how long a server that failed is tried last. */
  backoff: { initialMs: 100, maxMs: 5000 },
  /**
   * For how long a server that has failed a watch is tried last. It may well answer the query for the list of servers
   * meanwhile.
   */
  avoidMs: 5000,
  /** Servers of one cluster that a client keeps. */
  serversMax: 64,
} as const;

/** The share of a new measurement in the mean. */
const rttShare = 0.3;

/** What a client knows of one server. */
export interface KnownServer {
  /** host:port */
  readonly address: string;
  readonly isLeader: boolean;
  /** It has answered, and nothing failed since. */
  readonly isReached: boolean;
  /** It failed a moment ago, and is tried only after all others. */
  readonly isBackingOff: boolean;
  /** Undefined until it is measured. */
  readonly rttMs: number | undefined;
  /** Calls of this client that it has not answered. */
  readonly inFlight: number;
}

export interface ListedServer {
  readonly id?: string | undefined;
  readonly address: string;
  readonly isLeader: boolean;
}

interface ServerState {
  id?: string | undefined;
  readonly endpoint: HostPort;
  isListed: boolean;
  isReached: boolean;
  failures: number;
  backsOffUntil: number;
  avoidedUntil: number;
  rttMs: number | undefined;
}

/**
 * What a client knows of the servers of its cluster: the seeds it was given, and those that the cluster
 * listed last. Time comes from `now`, in milliseconds.
 */
export class ServerTable {
  /** host:port of the server that answered last. */
  answered: string | undefined;
  /** Whether a server was ever reached: then the addresses and the certificates are right. */
  wasReached = false;
  readonly #seeds: ReadonlySet<string>;
  readonly #servers = new Map<string, ServerState>();
  readonly #now: () => number;
  #leader: string | undefined;

  constructor(seeds: readonly HostPort[], now: () => number) {
    this.#now = now;
    for (const seed of seeds) this.#add(seed);
    this.#seeds = new Set(this.#servers.keys());
  }

  get size(): number {
    return this.#servers.size;
  }

  get addresses(): string[] {
    return [...this.#servers.keys()];
  }

  get leader(): string | undefined {
    return this.#leader;
  }

  /** Whether the leader is known, and answers at its own address. */
  get reachesLeader(): boolean {
    return this.#leader !== undefined && this.#servers.get(this.#leader)?.isReached === true;
  }

  /** Whether the caller gave this address. One that only the cluster gave may be of no use from here. */
  isSeed(address: string): boolean {
    return this.#seeds.has(address);
  }

  /** The listed servers come first: a seed may be another name of one of them. Then those that failed least. */
  servers(inFlight: (address: string) => number): readonly KnownServer[] {
    const now = this.#now();
    const all = [...this.#servers].sort(
      ([, a], [, b]) => Number(b.isListed) - Number(a.isListed) || a.failures - b.failures,
    );
    return all.map(([address, { isReached, backsOffUntil, avoidedUntil, rttMs }]) => ({
      address,
      isLeader: address === this.#leader,
      isReached,
      isBackingOff: Math.max(backsOffUntil, avoidedUntil) > now,
      rttMs,
      inFlight: inFlight(address),
    }));
  }

  /** Of the other names that a seed may have for a listed server, only localhost is known. */
  idOf(address: string): string | undefined {
    const numeric = address.replace(/^localhost:/, '127.0.0.1:');
    return this.#servers.get(address)?.id ?? this.#servers.get(numeric)?.id;
  }

  /** 0 until it is measured. */
  rttOf(address: string): number {
    return this.#servers.get(address)?.rttMs ?? 0;
  }

  endpointOf(address: string): HostPort | undefined {
    return this.#servers.get(address)?.endpoint;
  }

  /**
   * Takes over the list that a server gave, and forgets servers that are neither on it nor seeds. @returns whether
   * there are new ones.
   */
  list(servers: readonly ListedServer[]): boolean {
    const { size } = this.#servers;
    const addresses = new Set<string>();
    for (const { id, address, isLeader } of servers.slice(0, limits.serversMax)) {
      const endpoint = parseHostPort(address);
      if (endpoint === undefined) continue;
      addresses.add(formatHostPort(endpoint));
      const state = this.#add(endpoint);
      state.isListed = true;
      state.id = id;
      if (isLeader) this.#leader = formatHostPort(endpoint);
    }
    const hasNew = this.#servers.size > size;
    for (const [address, state] of this.#servers) {
      if (addresses.has(address)) continue;
      state.isListed = false;
      state.id = undefined;
      if (!this.#seeds.has(address) && address !== this.#leader) this.#servers.delete(address);
    }
    return hasNew;
  }

  /** Takes over the address of the leader that a follower named. */
  setLeader(address: string): void {
    const endpoint = parseHostPort(address);
    if (endpoint === undefined) return;
    this.#add(endpoint);
    this.#leader = formatHostPort(endpoint);
  }

  /** Notes that this server does not lead. */
  unsetLeader(address: string): void {
    if (this.#leader === address) this.#leader = undefined;
  }

  reached(address: string): void {
    this.wasReached = true;
    const state = this.#servers.get(address);
    if (state === undefined) return;
    state.isReached = true;
    state.failures = 0;
    state.backsOffUntil = 0;
  }

  /** Notes that this server has answered a call of the program. */
  served(address: string): void {
    this.reached(address);
    this.answered = address;
    const state = this.#servers.get(address);
    if (state !== undefined) state.avoidedUntil = 0;
  }

  /** Has this server tried last for a while, or until it serves a call. */
  avoid(address: string): void {
    const state = this.#servers.get(address);
    if (state !== undefined) state.avoidedUntil = this.#now() + limits.avoidMs;
  }

  failed(address: string): void {
    this.unsetLeader(address);
    const state = this.#servers.get(address);
    if (state === undefined) return;
    state.isReached = false;
    state.backsOffUntil = this.#now() + backoffMs(limits.backoff, state.failures);
    state.failures += 1;
  }

  measured(address: string, rttMs: number): void {
    const state = this.#servers.get(address);
    if (state === undefined) return;
    const before = state.rttMs ?? rttMs;
    state.rttMs = before + (rttMs - before) * rttShare;
  }

  #add(endpoint: HostPort): ServerState {
    const address = formatHostPort(endpoint);
    const known = this.#servers.get(address);
    if (known !== undefined) return known;
    const state = {
      endpoint,
      isListed: false,
      isReached: false,
      failures: 0,
      backsOffUntil: 0,
      avoidedUntil: 0,
      rttMs: undefined,
    };
    this.#servers.set(address, state);
    return state;
  }
}

/**
 * The order in which a call tries the servers. Health decides first, then what the call prefers, then the order in
 * which the servers are known. `answered` is the server that answered last.
 */
export function serversInOrder(
  prefers: PreferredServer,
  servers: readonly KnownServer[],
  answered: string | undefined,
  random: Random,
): readonly string[] {
  const preference = preferenceOf(prefers, servers, answered);
  const ranked = servers.map((server, index) => ({
    address: server.address,
    ranks: [healthRank(server), ...preference(server)],
    // Callers that see the same servers must not all go to the same one.
    index: prefers === 'follower' && server.isReached ? random() : index,
  }));
  return ranked
    .sort((a, b) => compareRanks(a.ranks, b.ranks) || a.index - b.index)
    .map(({ address }) => address);
}

/** Lower ranks come first. */
type Preference = (server: KnownServer) => readonly number[];

function preferenceOf(
  prefers: PreferredServer,
  servers: readonly KnownServer[],
  answered: string | undefined,
): Preference {
  const lastAnswered = (server: KnownServer): number => (server.address === answered ? 0 : 1);
  switch (prefers) {
    case 'leader':
      return (server) => [server.isLeader ? 0 : 1, lastAnswered(server)];
    case 'follower':
      // While no leader is known, any server may be the leader.
      return servers.some(({ isLeader }) => isLeader)
        ? (server) => [server.isLeader ? 1 : 0, server.inFlight]
        : (server) => [lastAnswered(server)];
    case 'nearest':
      return (server) => [server.rttMs ?? Number.POSITIVE_INFINITY, lastAnswered(server)];
    case 'any':
      return (server) => [lastAnswered(server)];
  }
}

function healthRank({ isReached, isBackingOff }: KnownServer): number {
  if (isBackingOff) return 2;
  return isReached ? 0 : 1;
}

function compareRanks(a: readonly number[], b: readonly number[]): number {
  const index = a.findIndex((rank, at) => rank !== b[at]);
  return index < 0 ? 0 : (a[index] ?? 0) - (b[index] ?? 0);
}

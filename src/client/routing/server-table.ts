import type { api } from '../../api/gen/messages.js';
import { backoffMs } from '../../shared/async/backoff.ts';
import { formatHostPort, type HostPort, parseHostPort } from '../../shared/net/host-port.ts';
import type { Addresses, DialTarget } from '../../shared/net/resolver.ts';
import type { Random } from '../../shared/random.ts';
import { nameOf, targetKey } from '../connection/connection-pool.ts';
import type { PreferredServer } from './call-kinds.ts';

const limits = {
  /** How long a failed server is deprioritized. */
  backoff: { initialMs: 100, maxMs: 5000 },
  /** How long a server is deprioritized after failing a watch, even if it responds to discovery queries. */
  avoidMs: 5000,
  /** Maximum number of servers that a client tracks. */
  serversMax: 64,
} as const;

/** The weight of a new sample in the RTT moving average. */
const rttWeight = 0.3;

/** The client's view of one server. */
export interface KnownServer {
  /** The server's address, as host:port. */
  readonly address: string;
  readonly isLeader: boolean;
  /** Whether the server has responded and has not failed since. */
  readonly isReached: boolean;
  /** Whether the server failed recently and should be tried last. */
  readonly isBackingOff: boolean;
  /** The smoothed round-trip time, or undefined until measured. */
  readonly rttMs: number | undefined;
  /** The number of this client's calls in flight to the server. */
  readonly inFlight: number;
}

export interface ListedServer {
  readonly id?: string | undefined;
  readonly address: string;
  readonly isLeader: boolean;
}

export function toListedServers({ servers }: api.GetServersResponse): ListedServer[] {
  return servers.map(({ id, rpcAddr, isLeader }) => ({
    id: id || undefined,
    address: rpcAddr ?? '',
    isLeader: isLeader ?? false,
  }));
}

interface ServerState {
  id?: string | undefined;
  readonly endpoint: DialTarget;
  isListed: boolean;
  isReached: boolean;
  failures: number;
  backsOffUntil: number;
  avoidedUntil: number;
  rttMs: number | undefined;
}

/**
 * Tracks the cluster's servers by `targetKey`: the configured seeds, the addresses of their host names and the most
 * recently discovered members. `now` returns the time in milliseconds.
 */
export class ServerTable {
  /** The address (host:port) of the server that responded most recently. */
  lastResponder: string | undefined;
  /** Whether any server has ever been reached, which confirms that the addresses and certificates are correct. */
  wasReached = false;
  readonly #seeds: Set<string>;
  /** The seeds that are a host's only IPv4 or IPv6 address. A single dual-stack server has two. */
  readonly #aliases = new Set<string>();
  readonly #servers = new Map<string, ServerState>();
  readonly #now: () => number;
  #leader: string | undefined;

  constructor(seeds: readonly HostPort[], now: () => number) {
    this.#now = now;
    for (const seed of seeds) this.#add(seed);
    this.#seeds = new Set(this.#servers.keys());
  }

  /** The number of servers that are worth abandoning an attempt for. */
  get size(): number {
    return this.#servers.size - this.#aliases.size;
  }

  get seeds(): DialTarget[] {
    return [...this.#seeds].flatMap((key) => this.endpointOf(key) ?? []);
  }

  /** The servers to poll. To save connections, omits a host name's unused addresses while the name itself responds. */
  get polled(): string[] {
    const isReached = (key: string) => this.#servers.get(key)?.isReached;
    return this.addresses.filter((key) => isReached(key) || !isReached(nameOf(key)));
  }

  get addresses(): string[] {
    return [...this.#servers.keys()];
  }

  get leader(): string | undefined {
    return this.#leader;
  }

  /** Whether the leader is known and directly reachable. */
  get reachesLeader(): boolean {
    return this.#leader !== undefined && this.#servers.get(this.#leader)?.isReached === true;
  }

  /** Whether the caller configured this address. Discovered addresses may be unreachable from this client. */
  isSeed(address: string): boolean {
    return this.#seeds.has(address);
  }

  /**
   * Lists the known servers. Discovered addresses come before configured ones (seeds), which may be aliases for the
   * same servers. Ties are broken by fewest failures.
   */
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

  /** Returns the node ID for an address. The only alias recognized is localhost for 127.0.0.1. */
  idOf(address: string): string | undefined {
    const numeric = address.replace(/^localhost:/, '127.0.0.1:');
    return this.#servers.get(address)?.id ?? this.#servers.get(numeric)?.id;
  }

  /** Returns the server's round-trip time, or 0 until measured. */
  rttOf(address: string): number {
    return this.#servers.get(address)?.rttMs ?? 0;
  }

  endpointOf(address: string): DialTarget | undefined {
    return this.#servers.get(address)?.endpoint;
  }

  /**
   * Applies a server list, dropping servers that are neither listed nor seeds.
   * @returns true if any servers were added.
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

  /** If a seed's host name has several addresses, makes each of them a seed, replacing the name's previous ones. */
  setAddresses({ host, port }: HostPort, found: Addresses): void {
    const stale = new Set(
      this.seeds.filter((one) => one.ip && one.host === host && one.port === port).map(targetKey),
    );
    // Add the first address last, because the connection to the name itself tries it first.
    const added = found.length > 1 ? found.slice(0, limits.serversMax).toReversed() : [];
    for (const { address, family } of added) {
      const key = targetKey(this.#add({ host, port, ip: address }).endpoint);
      stale.delete(key);
      this.#seeds.add(key);
      if (found.filter((one) => one.family === family).length > 1) this.#aliases.delete(key);
      else this.#aliases.add(key);
    }
    for (const key of stale)
      for (const keys of [this.#servers, this.#seeds, this.#aliases]) keys.delete(key);
  }

  /** Records the leader address from a follower's redirect. */
  setLeader(address: string): void {
    const endpoint = parseHostPort(address);
    if (endpoint === undefined) return;
    this.#add(endpoint);
    this.#leader = formatHostPort(endpoint);
  }

  /** Records that this server is not the leader. */
  unsetLeader(address: string): void {
    if (this.#leader === address) this.#leader = undefined;
  }

  markReachable(address: string): void {
    this.wasReached = true;
    const state = this.#servers.get(address);
    if (state === undefined) return;
    state.isReached = true;
    state.failures = 0;
    state.backsOffUntil = 0;
  }

  /** Records that this server handled an application call, as opposed to a discovery query. */
  recordSuccess(address: string): void {
    this.markReachable(address);
    this.lastResponder = address;
    const state = this.#servers.get(address);
    if (state !== undefined) state.avoidedUntil = 0;
  }

  /** Deprioritizes this server for a while, or until it handles a call. */
  avoid(address: string): void {
    const state = this.#servers.get(address);
    if (state !== undefined) state.avoidedUntil = this.#now() + limits.avoidMs;
  }

  recordFailure(address: string): void {
    this.unsetLeader(address);
    const state = this.#servers.get(address);
    if (state === undefined) return;
    state.isReached = false;
    state.backsOffUntil = this.#now() + backoffMs(limits.backoff, state.failures);
    state.failures += 1;
  }

  recordRtt(address: string, rttMs: number): void {
    const state = this.#servers.get(address);
    if (state === undefined) return;
    const before = state.rttMs ?? rttMs;
    state.rttMs = before + (rttMs - before) * rttWeight;
  }

  #add(endpoint: DialTarget): ServerState {
    const address = targetKey(endpoint);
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
 * Sorts servers for a call by health, then by the call's preference, then by table order. `lastResponder` is the server that
 * responded most recently.
 */
export function serversInOrder(
  prefers: PreferredServer,
  servers: readonly KnownServer[],
  lastResponder: string | undefined,
  random: Random,
): readonly string[] {
  const preference = preferenceOf(prefers, servers, lastResponder);
  const ranked = servers.map((server, index) => ({
    address: server.address,
    ranks: [healthRank(server), ...preference(server)],
    // Break ties randomly to spread the load across followers.
    index: prefers === 'follower' && server.isReached ? random() : index,
  }));
  return ranked
    .sort((a, b) => compareRanks(a.ranks, b.ranks) || a.index - b.index)
    .map(({ address }) => address);
}

/** Returns a server's sort key. Servers with lower keys are tried first. */
type Preference = (server: KnownServer) => readonly number[];

function preferenceOf(
  prefers: PreferredServer,
  servers: readonly KnownServer[],
  lastResponder: string | undefined,
): Preference {
  const recencyRank = (server: KnownServer): number => (server.address === lastResponder ? 0 : 1);
  switch (prefers) {
    case 'leader':
      return (server) => [server.isLeader ? 0 : 1, recencyRank(server)];
    case 'follower':
      // Until the leader is known, followers cannot be identified, so prefer the last server that responded.
      return servers.some(({ isLeader }) => isLeader)
        ? (server) => [server.isLeader ? 1 : 0, server.inFlight]
        : (server) => [recencyRank(server)];
    case 'nearest':
      return (server) => [server.rttMs ?? Number.POSITIVE_INFINITY, recencyRank(server)];
    case 'any':
      return (server) => [recencyRank(server)];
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

import { Client, connectivityState, credentials, experimental, status } from '@grpc/grpc-js';
import { api } from '../api/gen/messages.js';
import { StrictReader } from '../api/strict-reader.ts';
import { RepeatedTask } from '../shared/async/repeated-task.ts';
import { formatHostPort } from '../shared/net/host-port.ts';
import { balancerName } from './seed-resolver.ts';
import { type ReachedServer, ServerConnections } from './server-connections.ts';
import { ServerPicker } from './server-picker.ts';

const limits = {
  /** Interval between server list queries. */
  queryMs: 2000,
  /** Query interval while no leader is reachable. */
  leaderlessQueryMs: 100,
  /** Minimum interval between queries, no matter how many calls fail. */
  pauseMs: 20,
  /** Timeout for each query. */
  queryTimeoutMs: 1000,
  /** How long a write waits for a leader. */
  leaderlessMs: 10_000,
  /** How long a write waits for a connection to the leader before being forwarded by another server. */
  connectMs: 300,
  /**
   * Used instead of `connectMs` when a previously reachable leader is lost. The wait is longer because an election may
   * be in progress, and because Go mökv servers cannot forward writes.
   */
  electionMs: 3000,
} as const;

/** Default options for the connections to servers. Applications can override them. */
const defaultOptions = {
  // With channelz, grpc-js keeps the channel that `listServers` uses forever, along with its credentials.
  'grpc.enable_channelz': 0,
  // Reconnect quickly after an outage.
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 2000,
};

export class LeaderBalancerConfig implements experimental.TypedLoadBalancingConfig {
  static createFromJson(): LeaderBalancerConfig {
    return new LeaderBalancerConfig();
  }

  getLoadBalancerName(): string {
    return balancerName;
  }

  toJsonObject(): object {
    return { [balancerName]: {} };
  }
}

type Updated = Parameters<experimental.LoadBalancer['updateAddressList']>;

/**
 * A grpc-js load balancer that polls the servers for the current members and leader, and publishes a picker for them.
 */
export class LeaderBalancer implements experimental.LoadBalancer {
  readonly #channel: experimental.ChannelControlHelper;
  readonly #connections: ServerConnections;
  readonly #queries = new RepeatedTask(() => this.#queryAll(), limits.pauseMs);
  /** Connected servers whose last query failed. */
  readonly #failures = new Map<string, QueryFailure>();
  #seeds: readonly string[] = [];
  #leader: string | undefined;
  /** When a leader was last reachable. Initially the balancer's creation time. */
  #leaderReachedAt = performance.now();
  #hasReachedLeader = false;
  /** When a server last reported a leader. */
  #leaderReportedAt = performance.now();
  #lastError = '';
  #isClosed = false;

  constructor(channel: experimental.ChannelControlHelper) {
    this.#channel = channel;
    this.#connections = new ServerConnections(
      experimental.createChildChannelControlHelper(channel, {
        updateState: (_state, _picker, error) => {
          if (error !== null) this.#lastError = explainConnectionError(error);
          this.#publish();
          this.#queries.runSoon();
        },
        // The target is a static list of servers, so there is nothing to re-resolve.
        requestReresolution: () => undefined,
      }),
    );
  }

  updateAddressList(...[endpoints, , options]: Updated): boolean {
    if (!endpoints.ok) return false;
    const addresses = endpoints.value.flatMap((endpoint) => endpoint.addresses);
    this.#seeds = addresses.flatMap((one) => ('host' in one ? formatHostPort(one) : []));
    this.#connections.options = { ...defaultOptions, ...options };
    if (this.#connections.isEmpty) this.#connections.add(this.#seeds);
    return true;
  }

  exitIdle(): void {
    this.#connections.restore();
  }

  resetBackoff(): void {
    // No-op: grpc-js manages each connection's backoff.
  }

  destroy(): void {
    this.#isClosed = true;
    this.#queries.close();
    this.#connections.keepOnly([]);
  }

  getTypeName(): string {
    return balancerName;
  }

  /**
   * Queries the connected servers for the current members and leader.
   * @returns the delay until the next query, in milliseconds.
   */
  async #queryAll(): Promise<number> {
    const { reached } = this.#connections;
    // If no server is reachable, retry the originally configured addresses (the seeds), in case all known servers have
    // changed address.
    if (reached.length === 0) this.#connections.add(this.#seeds);
    let isFromLeader = false;
    const query = async (server: ReachedServer): Promise<void> => {
      const servers = await listServers(server);
      if (typeof servers === 'string') return void this.#failures.set(server.address, servers);
      this.#failures.delete(server.address);
      if (this.#isClosed || isFromLeader || servers.length === 0) return;
      const leader = servers.find(({ isLeader }) => isLeader)?.address;
      isFromLeader = leader === server.address;
      this.#updateMembers(
        servers.map(({ address }) => address),
        leader,
      );
    };
    await Promise.all(reached.map(query));
    for (const address of this.#failures.keys())
      if (!reached.some((server) => server.address === address)) this.#failures.delete(address);
    this.#publish();
    return this.#isLeaderReachable || this.#forwards ? limits.queryMs : limits.leaderlessQueryMs;
  }

  /** The servers eligible for calls. Falls back to all connected servers if none is responsive. */
  get #usable(): readonly ReachedServer[] {
    const { reached } = this.#connections;
    const responsive = reached.filter(({ address }) => this.#failures.get(address) !== 'timeout');
    return responsive.length > 0 ? responsive : reached;
  }

  #updateMembers(members: readonly string[], leader: string | undefined): void {
    this.#leader = leader;
    if (leader !== undefined) this.#leaderReportedAt = performance.now();
    this.#connections.add(members);
    // Keep the seeds until a member is directly reachable: a seed may be a load balancer and the only route to the
    // cluster.
    const reachesMember = this.#connections.reached.some(({ address }) =>
      members.includes(address),
    );
    this.#connections.keepOnly(reachesMember ? members : [...members, ...this.#seeds]);
    this.#publish();
  }

  get #isLeaderReachable(): boolean {
    return this.#usable.some(({ address }) => address === this.#leader);
  }

  /**
   * Whether to send writes through a follower, because a leader exists but this client has been unable to reach it for
   * too long, or because no server tells this client who leads. The write then fails with that server's access error,
   * or is forwarded if it carries its own token.
   */
  get #forwards(): boolean {
    const failures = this.#usable.map(({ address }) => this.#failures.get(address));
    if (failures.length > 0 && failures.every((failure) => failure === 'rejected')) return true;
    const waitMs = this.#hasReachedLeader ? limits.electionMs : limits.connectMs;
    return this.#leader !== undefined && performance.now() - this.#leaderReachedAt > waitMs;
  }

  #publish(): void {
    if (this.#isClosed) return;
    const reached = this.#usable;
    if (this.#isLeaderReachable) this.#leaderReachedAt = performance.now();
    this.#hasReachedLeader ||= this.#isLeaderReachable;
    const { READY, CONNECTING, TRANSIENT_FAILURE } = connectivityState;
    if (reached.length > 0) this.#channel.updateState(READY, this.#createPicker(reached), null);
    else if (!this.#connections.haveFailed) {
      this.#channel.updateState(CONNECTING, new experimental.QueuePicker(this), null);
    } else {
      const picker = new experimental.UnavailablePicker({ details: this.#lastError });
      this.#channel.updateState(TRANSIENT_FAILURE, picker, this.#lastError);
    }
    this.#connections.restore();
  }

  #createPicker(reached: readonly ReachedServer[]): ServerPicker {
    const leader = reached.find(({ address }) => address === this.#leader)?.subchannel;
    const all = reached.map(({ subchannel }) => subchannel);
    const followers = all.filter((subchannel) => subchannel !== leader);
    const shouldQueue = performance.now() - this.#leaderReportedAt < limits.leaderlessMs;
    const details = 'the cluster has no known leader';
    const servers = {
      leader: leader ?? (this.#forwards ? followers[0] : undefined),
      followers,
      fallback: shouldQueue
        ? new experimental.QueuePicker(this)
        : new experimental.UnavailablePicker({ details }),
      onUnavailable: (atLeader: boolean) => {
        this.#queries.runSoon();
        if (!atLeader) return;
        // Leadership may have changed. Queue writes until the next query instead of letting each one fail.
        this.#leader = undefined;
        this.#publish();
      },
    };
    return new ServerPicker(servers, Math.floor(Math.random() * followers.length));
  }
}

/** A server that rejects a certificate in the handshake sends no alert, so grpc-js sees only a closed connection. */
function explainConnectionError(error: string): string {
  if (!/Failed to connect \(|ECONNRESET|EPIPE/.test(error)) return error;
  return `the server closed the connection, possibly because the client certificate is expired or untrusted: ${error}`;
}

interface ListedServer {
  readonly address: string;
  readonly isLeader: boolean;
}

/** `rejected`: the channel's credentials are invalid or missing, or grant no permissions at all. */
type QueryFailure = 'timeout' | 'rejected';

/** Fetches the server list from one server. Resolves with an empty list after any other failure. */
function listServers({ subchannel }: ReachedServer): Promise<ListedServer[] | QueryFailure> {
  // The insecure credentials are only a placeholder: the channel already has the application's credentials.
  const client = new Client('mokv', credentials.createInsecure(), {
    channelOverride: subchannel.getChannel(),
  });
  return new Promise((resolve) => {
    const call = client.makeUnaryRequest(
      '/api.KV/GetServers',
      () => Buffer.alloc(0),
      (bytes) => api.GetServersResponse.decode(StrictReader.over(bytes)),
      null,
      (error, response) => {
        clearTimeout(timer);
        const code = error?.code;
        if (code === status.PERMISSION_DENIED || code === status.UNAUTHENTICATED)
          resolve('rejected');
        if (code === status.CANCELLED) resolve('timeout');
        resolve(response?.servers.map(listedServer) ?? []);
      },
    );
    // Use an unref'd timer, because a call deadline would keep the process alive.
    const timer = setTimeout(() => call.cancel(), limits.queryTimeoutMs).unref();
  });
}

function listedServer({ rpcAddr, isLeader }: api.IServer): ListedServer {
  return { address: rpcAddr ?? '', isLeader: isLeader ?? false };
}

import { Client, connectivityState, credentials, experimental, status } from '@grpc/grpc-js';
import { api } from '../api/gen/messages.js';
import { StrictReader } from '../api/strict-reader.ts';
import { RepeatedTask } from '../shared/async/repeated-task.ts';
import { formatHostPort } from '../shared/net/host-port.ts';
import { balancerName } from './seed-resolver.ts';
import { type ReachedServer, ServerConnections } from './server-connections.ts';
import { ServerPicker } from './server-picker.ts';

const limits = {
  /** The time between two queries for the list of servers. */
  queryMs: 2000,
  /** The time between two queries while no leader is reached. */
  leaderlessQueryMs: 100,
  /** The shortest time between two queries, however many calls fail. */
  pauseMs: 20,
  /** How long a server may take to answer a query. */
  answerMs: 1000,
  /** How long a write waits for a leader. */
  leaderlessMs: 10_000,
  /** How long a write waits for the connection to the leader. Then another server forwards it. */
  connectMs: 300,
  /**
   * How long it waits once a leader was reached. The next election may be under way then, and not every release
   * forwards.
   */
  electionMs: 3000,
} as const;

/** Options with which a server that was down is soon reached again. A program may set others for its channel. */
const reconnecting = {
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

/** Queries the servers for the members of the cluster and its leader, and has a picker choose among them. */
export class LeaderBalancer implements experimental.LoadBalancer {
  readonly #channel: experimental.ChannelControlHelper;
  readonly #connections: ServerConnections;
  readonly #queries = new RepeatedTask(() => this.#queryAll(), limits.pauseMs);
  /** The servers that are connected but left the last query unanswered, as a frozen one does. */
  readonly #silent = new Set<string>();
  #seeds: readonly string[] = [];
  #leader: string | undefined;
  /** When a leader was last reached; before that, when this was made. */
  #ledAt = performance.now();
  #wasLed = false;
  /** When a server last named a leader. */
  #namedAt = performance.now();
  #lastError = '';
  #isClosed = false;

  constructor(channel: experimental.ChannelControlHelper) {
    this.#channel = channel;
    this.#connections = new ServerConnections(
      experimental.createChildChannelControlHelper(channel, {
        updateState: (_state, _picker, error) => {
          this.#lastError = error ?? this.#lastError;
          this.#publish();
          this.#queries.soon();
        },
        // The target names its servers: there is nothing to resolve again.
        requestReresolution: () => undefined,
      }),
    );
  }

  updateAddressList(...[endpoints, , options]: Updated): boolean {
    if (!endpoints.ok) return false;
    const addresses = endpoints.value.flatMap((endpoint) => endpoint.addresses);
    this.#seeds = addresses.flatMap((one) => ('host' in one ? formatHostPort(one) : []));
    this.#connections.options = { ...reconnecting, ...options };
    if (this.#connections.isEmpty) this.#connections.add(this.#seeds);
    return true;
  }

  exitIdle(): void {
    this.#connections.restore();
  }

  resetBackoff(): void {
    // grpc-js keeps the backoff of each connection.
  }

  destroy(): void {
    this.#isClosed = true;
    this.#queries.close();
    this.#connections.keepOnly([]);
  }

  getTypeName(): string {
    return balancerName;
  }

  /** @returns the milliseconds until the next time. */
  async #queryAll(): Promise<number> {
    const { reached } = this.#connections;
    // When all servers of the list have moved, a seed may know where they are.
    if (reached.length === 0) this.#connections.add(this.#seeds);
    let isFromLeader = false;
    const query = async (server: ReachedServer): Promise<void> => {
      const servers = await listServers(server);
      this.#noteAnswer(server.address, servers !== undefined);
      if (this.#isClosed || isFromLeader || !servers?.length) return;
      const leader = servers.find(({ isLeader }) => isLeader)?.address;
      isFromLeader = leader === server.address;
      this.#follow(
        servers.map(({ address }) => address),
        leader,
      );
    };
    await Promise.all(reached.map(query));
    this.#publish();
    return this.#isLed || this.#forwards ? limits.queryMs : limits.leaderlessQueryMs;
  }

  #noteAnswer(address: string, hasAnswered: boolean): void {
    if (hasAnswered) this.#silent.delete(address);
    else this.#silent.add(address);
  }

  /** The servers that get calls. If all are silent, none is worse than the others. */
  get #usable(): readonly ReachedServer[] {
    const { reached } = this.#connections;
    const responsive = reached.filter(({ address }) => !this.#silent.has(address));
    return responsive.length > 0 ? responsive : reached;
  }

  #follow(members: readonly string[], leader: string | undefined): void {
    this.#leader = leader;
    if (leader !== undefined) this.#namedAt = performance.now();
    this.#connections.add(members);
    // A seed that is no member may be a load balancer, and the only way to the cluster.
    const isInside = this.#connections.reached.some(({ address }) => members.includes(address));
    this.#connections.keepOnly(isInside ? members : [...members, ...this.#seeds]);
    this.#publish();
  }

  get #isLed(): boolean {
    return this.#usable.some(({ address }) => address === this.#leader);
  }

  /** Whether there is a leader, and writes have waited long enough for a connection to it. */
  get #forwards(): boolean {
    const waitMs = this.#wasLed ? limits.electionMs : limits.connectMs;
    return this.#leader !== undefined && performance.now() - this.#ledAt > waitMs;
  }

  #publish(): void {
    if (this.#isClosed) return;
    const reached = this.#usable;
    if (this.#isLed) this.#ledAt = performance.now();
    this.#wasLed ||= this.#isLed;
    const { READY, CONNECTING, TRANSIENT_FAILURE } = connectivityState;
    if (reached.length > 0) this.#channel.updateState(READY, this.#pickerOf(reached), null);
    else if (!this.#connections.haveFailed) {
      this.#channel.updateState(CONNECTING, new experimental.QueuePicker(this), null);
    } else {
      const picker = new experimental.UnavailablePicker({ details: this.#lastError });
      this.#channel.updateState(TRANSIENT_FAILURE, picker, this.#lastError);
    }
    this.#connections.restore();
  }

  #pickerOf(reached: readonly ReachedServer[]): ServerPicker {
    const leader = reached.find(({ address }) => address === this.#leader)?.subchannel;
    const all = reached.map(({ subchannel }) => subchannel);
    const followers = all.filter((subchannel) => subchannel !== leader);
    const isPatient = performance.now() - this.#namedAt < limits.leaderlessMs;
    const details = 'no server of the cluster is known to lead';
    const servers = {
      leader: leader ?? (this.#forwards ? followers[0] : undefined),
      followers,
      otherwise: isPatient
        ? new experimental.QueuePicker(this)
        : new experimental.UnavailablePicker({ details }),
      onUnavailable: (atLeader: boolean) => {
        this.#queries.soon();
        if (!atLeader) return;
        // Perhaps another server leads. Writes wait for the next query, instead of failing there one by one.
        this.#leader = undefined;
        this.#publish();
      },
    };
    return new ServerPicker(servers, Math.floor(Math.random() * followers.length));
  }
}

interface ListedServer {
  readonly address: string;
  readonly isLeader: boolean;
}

/** Asks one server for the servers of its cluster. The list is empty if it gives none, and undefined if it is silent. */
function listServers({
  address,
  subchannel,
}: ReachedServer): Promise<readonly ListedServer[] | undefined> {
  // The connection has the credentials of the program, so those that a Client requires here are not used.
  const client = new Client('mokv', credentials.createInsecure(), {
    channelOverride: subchannel.getChannel(),
  });
  return new Promise((resolve) => {
    const call = client.makeUnaryRequest(
      '/api.KV/GetServers',
      () => Buffer.alloc(0),
      (bytes) => api.GetServersResponse.decode(StrictReader.over(bytes)),
      null,
      (error, answer) => {
        clearTimeout(timer);
        // A user who may not read the list may do nothing else: any server can refuse the calls.
        if (error?.code === status.PERMISSION_DENIED) resolve([{ address, isLeader: true }]);
        if (error?.code === status.CANCELLED) resolve(undefined);
        resolve(answer?.servers.map(listedServer) ?? []);
      },
    );
    // A deadline of the call itself would keep the process alive for as long.
    const timer = setTimeout(() => call.cancel(), limits.answerMs).unref();
  });
}

function listedServer({ rpcAddr, isLeader }: api.IServer): ListedServer {
  return { address: rpcAddr ?? '', isLeader: isLeader ?? false };
}

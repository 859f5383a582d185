import { type ChannelOptions, connectivityState, experimental, Metadata } from '@grpc/grpc-js';
import { parseHostPort } from '../shared/net/host-port.ts';

/** Maximum number of servers to connect to. */
const serversMax = 64;

export interface ReachedServer {
  readonly address: string;
  readonly subchannel: experimental.SubchannelInterface;
}

/** Holds one connection per server. grpc-js maintains them using the channel's credentials and options. */
export class ServerConnections {
  options: ChannelOptions = {};
  readonly #channel: experimental.ChannelControlHelper;
  readonly #connections = new Map<string, experimental.LeafLoadBalancer>();

  /** `channel` is notified whenever a connection changes state. */
  constructor(channel: experimental.ChannelControlHelper) {
    this.#channel = channel;
  }

  get isEmpty(): boolean {
    return this.#connections.size === 0;
  }

  get reached(): readonly ReachedServer[] {
    return [...this.#connections].flatMap(([address, connection]) => {
      if (connection.getConnectivityState() !== connectivityState.READY) return [];
      const pick = connection.getPicker().pick({ metadata: new Metadata(), extraPickInfo: {} });
      return pick.subchannel === null ? [] : [{ address, subchannel: pick.subchannel }];
    });
  }

  /** Whether every connection has failed. */
  get haveFailed(): boolean {
    return [...this.#connections.values()].every(
      (connection) => connection.getConnectivityState() === connectivityState.TRANSIENT_FAILURE,
    );
  }

  /** Connects to any of these servers that do not have a connection yet. */
  add(addresses: readonly string[]): void {
    for (const address of addresses.slice(0, serversMax)) {
      const server = parseHostPort(address);
      if (server === undefined || this.#connections.has(address)) continue;
      const endpoint = { addresses: [server] };
      const connection = new experimental.LeafLoadBalancer(
        endpoint,
        this.#channel,
        this.options,
        '',
      );
      this.#connections.set(address, connection);
      connection.startConnecting();
    }
  }

  /** Drops connections to servers not in `addresses`. In-flight calls are allowed to finish. */
  keepOnly(addresses: readonly string[]): void {
    for (const [address, connection] of this.#connections) {
      if (addresses.includes(address)) continue;
      this.#connections.delete(address);
      connection.destroy();
    }
  }

  /** Reconnects to servers whose connection was lost. */
  restore(): void {
    for (const connection of this.#connections.values()) {
      if (connection.getConnectivityState() === connectivityState.IDLE) connection.exitIdle();
    }
  }
}

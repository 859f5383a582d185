import type { OutgoingHttpHeaders } from 'node:http2';
import { MokvError } from '../../shared/errors.ts';
import { formatHostPort } from '../../shared/net/host-port.ts';
import type { DialTarget } from '../../shared/net/resolver.ts';
import type { CallLimits } from './call-limits.ts';
import { ClusterPin } from './cluster-pin.ts';
import { Connection, type Wait } from './connection.ts';
import type { ClientSecurity } from './credentials.ts';

const limits = {
  /** Server discovery normally closes old connections, but does not run for a client that only calls specific nodes. */
  connectionsMax: 256,
} as const;

/** Holds one lazily created connection per server. */
export class ConnectionPool {
  readonly pin: ClusterPin;
  readonly #security: ClientSecurity;
  readonly #headers: OutgoingHttpHeaders;
  readonly #connections = new Map<string, Connection>();
  #isClosed = false;

  constructor(
    security: ClientSecurity,
    clusterId: string | undefined,
    headers: OutgoingHttpHeaders = {},
  ) {
    this.#headers = headers;
    this.#security = security;
    this.pin = new ClusterPin(clusterId);
  }

  /** Resolves when the connection is ready. If it rejects, nothing was sent. */
  async open(endpoint: DialTarget, call: CallLimits, wait?: Wait): Promise<Connection> {
    if (this.#isClosed) throw new MokvError('CANCELLED', 'the client was closed');
    const address = targetKey(endpoint);
    const connection = this.#connections.get(address) ?? this.#add(address, endpoint);
    try {
      await connection.ready(call, wait);
    } catch (cause) {
      const isDropped = !this.#isClosed && this.#connections.get(address) !== connection;
      if (!isDropped || call.signal?.aborted) throw cause;
      // The server moved or was removed while the call was waiting. Report UNAVAILABLE so that the call fails over.
      throw new MokvError('UNAVAILABLE', `${nameOf(address)} is no longer a cluster member`, {
        cause,
        metadata: { reason: droppedConnection },
      });
    }
    return connection;
  }

  get(address: string): Connection | undefined {
    return this.#connections.get(address);
  }

  inFlight(address: string): number {
    return this.#connections.get(address)?.inFlight ?? 0;
  }

  /** The connections that are ready. */
  get readyConnections(): readonly Connection[] {
    return [...this.#connections.values()].filter(({ session }) => session !== undefined);
  }

  /** Stops asking followers to forward calls to the leader, so that they respond with redirects again. */
  stopForwarding(): void {
    for (const { session } of this.#connections.values()) {
      if (session !== undefined) session.forwards = false;
    }
  }

  /** Closes connections to servers not in `addresses`, except those that still have calls in flight. */
  keepOnly(addresses: ReadonlySet<string>): void {
    for (const [address, connection] of this.#connections) {
      if (addresses.has(address) || connection.inFlight > 0) continue;
      connection.close();
      this.#connections.delete(address);
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const connection of this.#connections.values()) connection.close();
    this.#connections.clear();
  }

  #add(address: string, endpoint: DialTarget): Connection {
    if (this.#connections.size >= limits.connectionsMax)
      this.keepOnly(new Set([...this.#connections.keys()].slice(-limits.connectionsMax / 2)));
    const connection = new Connection(endpoint, this.#security, this.pin, this.#headers);
    this.#connections.set(address, connection);
    return connection;
  }
}

/** Identifies a server within the client: host:port, followed by /ip for one specific address of a host name. */
export function targetKey(target: DialTarget): string {
  return target.ip === undefined
    ? formatHostPort(target)
    : `${formatHostPort(target)}/${target.ip}`;
}

/** Returns the host:port in a `targetKey`, which is all that users see. */
export function nameOf(key: string): string {
  return key.replace(/\/.*/, '');
}

/** The `reason` metadata value if `keepOnly` closed the connection that a call was waiting for. */
export const droppedConnection = 'dropped';

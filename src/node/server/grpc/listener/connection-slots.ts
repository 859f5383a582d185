import type { Socket } from 'node:net';
import { overload } from '../../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../../shared/errors.ts';
import type { Logger } from '../../../runtime/logger.ts';
import { openFilesMax } from '../../../runtime/open-files.ts';
import type { ClientMemory } from '../../memory/client-memory.ts';

const limits = {
  /**
   * Maximum temporary ("spare") slots for connections over the connection limit. Applies separately to connections that
   * have sent nothing yet and to those waiting to receive their rejection.
   */
  spareSlotsMax: 128,
  /** Caps `spareSlotsMax` at this fraction of the process's open file limit. */
  spareFilesShare: 1 / 64,
  /** Minimum time for a rejected client to receive its error before its slot can be reused. */
  rejectedMsMin: 1000,
} as const;

export interface ConnectionLimits {
  readonly connectionsMax: number;
  readonly connectionsPerAddressMax: number;
  /**
   * The memory budget for connections. A connection is charged before its handshake, so that existing clients' watches
   * cannot take its memory in the meantime.
   */
  readonly memory?: ClientMemory;
}

export interface ConnectionUsage {
  /**
   * The setting that defines the limit. When usage is reported for the per-address limit, `open` is the count for the
   * client address with the most connections.
   */
  readonly limit: 'connections-max' | 'connections-per-addr-max';
  readonly open: number;
  readonly max: number;
  /** Set if `max` was lowered below the configured limit because memory is low. */
  readonly isMemoryLimited?: boolean;
}

/**
 * Enforces connection limits on the RPC port. An over-limit connection gets a temporary spare slot, so that Raft peers
 * can still connect and clients receive an error. gRPC clients would report a closed connection only as a timeout. The
 * tradeoff is that a load-balancing client still sends some calls to a full node.
 */
export class ConnectionSlots {
  readonly #limits: ConnectionLimits;
  readonly #spareSlots: number;
  readonly #openByAddress = new Map<string, number>();
  #open = 0;
  /**
   * Over-limit connections that have not sent any data yet, oldest first. Rejected connections move to `#rejected`,
   * which records the time of rejection.
   */
  readonly #awaitingFirstByte = new Set<Socket>();
  readonly #rejected = new Map<Socket, number>();

  /** Creates an instance, lowering the limits to fit the process's open file limit. */
  static async create(wanted: ConnectionLimits, log: Logger): Promise<ConnectionSlots> {
    const { all, connections } = await openFilesMax();
    const spareSlots = Math.min(limits.spareSlotsMax, all * limits.spareFilesShare);
    if (connections >= wanted.connectionsMax) return new ConnectionSlots(wanted, spareSlots);
    log.warn(
      { open_files: all, connections },
      'too few open files for connections-max: raise their hard limit (ulimit -Hn)',
    );
    return new ConnectionSlots(scaleLimits(connections, wanted), spareSlots);
  }

  constructor(connectionLimits: ConnectionLimits, spareSlots: number) {
    this.#limits = connectionLimits;
    this.#spareSlots = spareSlots;
  }

  /**
   * Admits a new connection and returns undefined. If a connection limit has been reached, gives the connection a
   * temporary slot instead and returns that limit's usage.
   */
  take(socket: Socket, address: string): ConnectionUsage | undefined {
    const [reached] = this.#limitsReached(address);
    if (reached === undefined) {
      this.#occupy(socket, address);
      return undefined;
    }
    const [oldest] = this.#awaitingFirstByte;
    if (oldest !== undefined && this.#awaitingFirstByte.size >= this.#spareSlots) {
      this.releaseSpare(oldest.destroy());
    }
    this.#awaitingFirstByte.add(socket);
    socket.on('close', () => this.releaseSpare(socket));
    return reached;
  }

  /**
   * Evicts an unauthenticated connection and gives its slot to this client. Returns false if there is none to evict.
   */
  takeByEviction(socket: Socket, address: string): boolean {
    const isAddressFull = this.#limitsReached(address).some(
      ({ limit }) => limit === 'connections-per-addr-max',
    );
    if (!this.#limits.memory?.evictable?.evictOne(isAddressFull ? address : undefined))
      return false;
    this.releaseSpare(socket);
    this.#occupy(socket, address);
    return true;
  }

  /**
   * Keeps an over-limit connection open so that the client can receive its error, evicting the oldest rejected
   * connection if needed. Returns false if no slot is free and that connection is too recent to evict.
   */
  holdForRejection(socket: Socket, nowMs: number): boolean {
    this.releaseSpare(socket);
    const [oldest] = this.#rejected;
    if (oldest !== undefined && this.#rejected.size >= this.#spareSlots) {
      const [other, sinceMs] = oldest;
      if (nowMs - sinceMs < limits.rejectedMsMin) return false;
      this.releaseSpare(other.destroy());
    }
    this.#rejected.set(socket, nowMs);
    return true;
  }

  releaseSpare(socket: Socket): void {
    this.#awaitingFirstByte.delete(socket);
    this.#rejected.delete(socket);
  }

  usage(): ConnectionUsage[] {
    return this.#usage(
      [...this.#openByAddress.values()].reduce((most, open) => Math.max(most, open), 0),
    );
  }

  #limitsReached(address: string): ConnectionUsage[] {
    return this.#usage(this.#openByAddress.get(address) ?? 0).filter(
      ({ open, max }) => open >= max,
    );
  }

  #occupy(socket: Socket, address: string): void {
    this.#count(address, 1);
    socket.on('close', () => this.#count(address, -1));
  }

  #usage(openOfAddress: number): ConnectionUsage[] {
    const fitting = this.#open + (this.#limits.memory?.freeConnections ?? Number.POSITIVE_INFINITY);
    const { connectionsMax, connectionsPerAddressMax } = scaleLimits(fitting, this.#limits);
    const cause = fitting < this.#limits.connectionsMax && { isMemoryLimited: true };
    return [
      { limit: 'connections-max', open: this.#open, max: connectionsMax, ...cause },
      {
        limit: 'connections-per-addr-max',
        open: openOfAddress,
        max: connectionsPerAddressMax,
        ...cause,
      },
    ];
  }

  #count(address: string, change: 1 | -1): void {
    const open = (this.#openByAddress.get(address) ?? 0) + change;
    this.#open += change;
    this.#limits.memory?.countConnection(change);
    if (open > 0) this.#openByAddress.set(address, open);
    else this.#openByAddress.delete(address);
  }
}

/** Scales both limits proportionally, so that one address still cannot take every slot. */
function scaleLimits(connectionsMax: number, wanted: ConnectionLimits): ConnectionLimits {
  if (connectionsMax >= wanted.connectionsMax) return wanted;
  const share = wanted.connectionsPerAddressMax / wanted.connectionsMax;
  return { ...wanted, connectionsMax, connectionsPerAddressMax: Math.ceil(connectionsMax * share) };
}

export function tooManyConnections({ limit, open, isMemoryLimited }: ConnectionUsage): MokvError {
  const scope = limit === 'connections-max' ? '' : ' from this address';
  const cap = isMemoryLimited
    ? 'the most that fit in memory alongside the store and watches'
    : `the maximum allowed by ${limit}`;
  const hint = isMemoryLimited
    ? 'close unused connections, try another server, shrink the store, or raise memory-max'
    : `close unused connections, or raise ${limit} along with the node's memory and open file limit`;
  const message = `too many connections${scope}: ${open} are open, ${cap}`;
  const metadata = { reason: overload, limit: 'connections' } as const;
  return new MokvError('RESOURCE_EXHAUSTED', message, { hint, metadata });
}

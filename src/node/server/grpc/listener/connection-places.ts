import type { Socket } from 'node:net';
import { MokvError } from '../../../../shared/errors.ts';
import type { Logger } from '../../../runtime/logger.ts';
import { openFilesMax } from '../../../runtime/open-files.ts';
import type { ClientMemory } from '../../memory/client-memory.ts';

const limits = {
  /**
   * Maximum temporary ("spare") slots for connections over the connection limit. Applies separately to connections that
   * have sent nothing yet and to those waiting to receive their rejection.
   */
  sparePlacesMax: 128,
  /** Caps each kind of spare slot at this fraction of the open file limit. */
  spareFilesShare: 1 / 64,
  /** Minimum time for a rejected client to receive its error before its slot can be reused. */
  refusedMsMin: 1000,
} as const;

export interface ConnectionLimits {
  readonly connectionsMax: number;
  readonly connectionsPerAddressMax: number;
  /**
   * The memory budget that connections are charged to. They are charged before their handshake, so that earlier
   * clients' watches cannot use up the memory that they need.
   */
  readonly memory?: ClientMemory;
}

export interface ConnectionUse {
  /** The setting name. For the per-address limit, usage reports show the address with the most connections. */
  readonly limit: 'connections-max' | 'connections-per-addr-max';
  readonly open: number;
  readonly max: number;
  /** Set if `max` was lowered below the configured limit because memory is low. */
  readonly isByMemory?: boolean;
}

/**
 * Enforces connection limits on the RPC port. An over-limit connection gets a temporary spare slot, so that Raft peers
 * can still connect and clients receive an error. gRPC clients would report a closed connection only as a timeout. The
 * tradeoff is that a load-balancing client still sends some calls to a full node.
 */
export class ConnectionPlaces {
  readonly #limits: ConnectionLimits;
  readonly #sparePlaces: number;
  readonly #openOf = new Map<string, number>();
  #open = 0;
  /** Connections in spare slots, oldest first. Rejected connections map to their rejection time. */
  readonly #silent = new Set<Socket>();
  readonly #refused = new Map<Socket, number>();

  /** Creates an instance, lowering the limits to fit the process's open file limit. */
  static async within(wanted: ConnectionLimits, log: Logger): Promise<ConnectionPlaces> {
    const { all, connections } = await openFilesMax();
    const sparePlaces = Math.min(limits.sparePlacesMax, all * limits.spareFilesShare);
    if (connections >= wanted.connectionsMax) return new ConnectionPlaces(wanted, sparePlaces);
    log.warn(
      { open_files: all, connections },
      'too few open files for connections-max: raise their hard limit (ulimit -Hn)',
    );
    return new ConnectionPlaces(loweredTo(connections, wanted), sparePlaces);
  }

  constructor(connectionLimits: ConnectionLimits, sparePlaces: number) {
    this.#limits = connectionLimits;
    this.#sparePlaces = sparePlaces;
  }

  /** Assigns a slot to a new connection. If it gets a spare slot, returns the limit that was reached. */
  take(socket: Socket, address: string): ConnectionUse | undefined {
    const [met] = this.#limitsMet(address);
    if (met === undefined) {
      this.#occupy(socket, address);
      return undefined;
    }
    const [oldest] = this.#silent;
    if (oldest !== undefined && this.#silent.size >= this.#sparePlaces) {
      this.leaveSpare(oldest.destroy());
    }
    this.#silent.add(socket);
    socket.on('close', () => this.leaveSpare(socket));
    return met;
  }

  /**
   * Evicts an unauthenticated connection and gives its slot to this client. Returns false if there is none to evict.
   */
  takeByEviction(socket: Socket, address: string): boolean {
    const isAddressFull = this.#limitsMet(address).some(
      ({ limit }) => limit === 'connections-per-addr-max',
    );
    if (!this.#limits.memory?.evictable?.evictOne(isAddressFull ? address : undefined))
      return false;
    this.leaveSpare(socket);
    this.#occupy(socket, address);
    return true;
  }

  /**
   * Keeps an over-limit connection open so that the client can receive its error, evicting the oldest rejected
   * connection if needed. Returns false if no slot is free and that connection is too recent to evict.
   */
  keepForRefusal(socket: Socket, nowMs: number): boolean {
    this.leaveSpare(socket);
    const [oldest] = this.#refused;
    if (oldest !== undefined && this.#refused.size >= this.#sparePlaces) {
      const [other, sinceMs] = oldest;
      if (nowMs - sinceMs < limits.refusedMsMin) return false;
      this.leaveSpare(other.destroy());
    }
    this.#refused.set(socket, nowMs);
    return true;
  }

  leaveSpare(socket: Socket): void {
    this.#silent.delete(socket);
    this.#refused.delete(socket);
  }

  use(): ConnectionUse[] {
    return this.#use([...this.#openOf.values()].reduce((most, open) => Math.max(most, open), 0));
  }

  #limitsMet(address: string): ConnectionUse[] {
    return this.#use(this.#openOf.get(address) ?? 0).filter(({ open, max }) => open >= max);
  }

  #occupy(socket: Socket, address: string): void {
    this.#count(address, 1);
    socket.on('close', () => this.#count(address, -1));
  }

  #use(openOfAddress: number): ConnectionUse[] {
    const fitting = this.#open + (this.#limits.memory?.freeConnections ?? Number.POSITIVE_INFINITY);
    const { connectionsMax, connectionsPerAddressMax } = loweredTo(fitting, this.#limits);
    const cause = fitting < this.#limits.connectionsMax && { isByMemory: true };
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
    const open = (this.#openOf.get(address) ?? 0) + change;
    this.#open += change;
    this.#limits.memory?.countConnection(change);
    if (open > 0) this.#openOf.set(address, open);
    else this.#openOf.delete(address);
  }
}

/** Scales both limits proportionally, so that one address still cannot take every slot. */
function loweredTo(connectionsMax: number, wanted: ConnectionLimits): ConnectionLimits {
  if (connectionsMax >= wanted.connectionsMax) return wanted;
  const share = wanted.connectionsPerAddressMax / wanted.connectionsMax;
  return { ...wanted, connectionsMax, connectionsPerAddressMax: Math.ceil(connectionsMax * share) };
}

export function tooManyConnections({ limit, open, isByMemory }: ConnectionUse): MokvError {
  const whose = limit === 'connections-max' ? '' : ' from this address';
  if (isByMemory) {
    return new MokvError(
      'RESOURCE_EXHAUSTED',
      `too many connections${whose}: ${open} are open, the most that fit in memory alongside the store and watches`,
      {
        hint: 'close unused connections, try another server, shrink the store, or raise memory-max',
      },
    );
  }
  return new MokvError(
    'RESOURCE_EXHAUSTED',
    `too many connections${whose}: ${open} are open, the most that ${limit} allows`,
    {
      hint: `close unused connections, or raise ${limit} along with the node's memory and open file limit`,
    },
  );
}

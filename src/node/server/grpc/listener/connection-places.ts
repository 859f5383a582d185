import type { Socket } from 'node:net';
import { MokvError } from '../../../../shared/errors.ts';
import type { Logger } from '../../../runtime/logger.ts';
import { openFilesMax } from '../../../runtime/open-files.ts';
import type { ClientMemory } from '../../memory/client-memory.ts';

const limits = {
  /** Beyond the limits, so many connections may wait for their first byte, and as many for their refusal. */
  sparePlacesMax: 128,
  /** With few open files, each of the two kinds gets this share of them. */
  spareFilesShare: 1 / 64,
  /** A client has this long to hear its refusal before the next one may take its place. */
  refusedMsMin: 1000,
} as const;

export interface ConnectionLimits {
  readonly connectionsMax: number;
  readonly connectionsPerAddressMax: number;
  /** A connection counts there before its handshake. Otherwise the watches of the first would take the room of the last. */
  readonly memory?: ClientMemory;
}

export interface ConnectionUse {
  /** The configuration key. Under the limit of one address count the connections of the address with most. */
  readonly limit: 'connections-max' | 'connections-per-addr-max';
  readonly open: number;
  readonly max: number;
  /** `max` is below the configured limit, because the memory is short. */
  readonly isByMemory?: boolean;
}

/**
 * Counts the connections of the RPC port. One beyond a limit gets a spare place, because it may be that of a peer,
 * which is let in, and because a client is told why it is not.
 */
export class ConnectionPlaces {
  readonly #limits: ConnectionLimits;
  readonly #sparePlaces: number;
  readonly #openOf = new Map<string, number>();
  #open = 0;
  /** In spare places, the oldest first. The refused have the time of their refusal. */
  readonly #silent = new Set<Socket>();
  readonly #refused = new Map<Socket, number>();

  /** Lowers the limits if the process may not open so many files. */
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

  /** Gives a new connection a place. If that is a spare one, returns the limit that it has met. */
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

  /** Moves a client from its spare slot to that of an unauthenticated connection. Returns false if there is none. */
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

  /** Keeps a client in a spare place for its refusal. Returns false if too many others have just come for theirs. */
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

/** Both limits shrink alike, so that one address still leaves room for others. */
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
      `the node has ${open} connections${whose}, as many as its memory allows next to its store and watches`,
      { hint: 'close some, ask another server, shrink the store, or raise memory-max' },
    );
  }
  return new MokvError(
    'RESOURCE_EXHAUSTED',
    `the node has ${open} connections${whose}, as many as ${limit} allows`,
    { hint: `close some, or raise ${limit}, and the node's memory and limit of open files` },
  );
}

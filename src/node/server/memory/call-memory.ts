import { overloadError } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { MemoryPool } from '../../runtime/memory/pool.ts';
import { pacing } from '../../runtime/pacer/pacer.ts';
import { ClientMemory, type WatchLimits } from './client-memory.ts';
import { MemoryQueue, type Probe, type Reservation, type Share } from './memory-queue.ts';

export const sizes = {
  /** Messages up to this size need no memory reservation, because they are smaller than the fixed per-call overhead. */
  freeBytes: 1024,
  /**
   * Responses above this size use the `hugeResponses` queue. Only etcd API responses and responses to followers can be
   * that large.
   */
  largeBytesMax: 4 * 1024 * 1024,
  /** Approximate overhead of a unary call, excluding its request and response. */
  unaryCallBytes: 4096,
} as const;

/** A memory queue's limits, as fractions of the memory that the pool guarantees to calls. */
interface QueueSize {
  /** The fraction of call memory that is guaranteed to this queue. The fractions of all queues sum to 1. */
  readonly floor: number;
  /** The queue's maximum capacity. Allowing more data in flight would only add latency. */
  readonly ceiling: number;
  /** Memory used per message, as a multiple of its size. */
  readonly copies: number;
}

const defaultSize = { floor: 1 / 7, ceiling: 4 / 7, copies: 1 } as const;

/**
 * Requests and responses use separate queues to avoid deadlock, since a call holds its request while waiting for
 * response memory. Small messages have their own queues so that large ones do not block them.
 */
const queueSizes = {
  // Requests are charged three times their size, because they are copied when appended to the log or forwarded.
  smallRequests: { ...defaultSize, copies: 3 },
  requests: { ...defaultSize, copies: 3 },
  smallResponses: defaultSize,
  responses: defaultSize,
  hugeResponses: defaultSize,
  /**
   * Accounts for memory that is already allocated: per-call overhead, and data received before its reservation was
   * granted. When this queue is full, calls are rejected instead of waiting.
   */
  backlog: { floor: 2 / 7, ceiling: Number.POSITIVE_INFINITY, copies: 1 },
} as const satisfies Record<string, QueueSize>;

type QueueName = keyof typeof queueSizes;

/**
 * A memory queue with a guaranteed minimum capacity. It can also borrow pool memory that other queues neither use nor
 * reserve.
 */
class CallQueue extends MemoryQueue {
  /** Number of calls rejected because the queue was full. */
  rejections = 0;
  /** Maximum capacity, in message bytes. */
  readonly ceilingBytes: number;
  readonly #pool: MemoryPool;
  readonly #all: readonly CallQueue[];
  readonly #copies: number;
  readonly #floorBytes: number;

  constructor(pool: MemoryPool, all: readonly CallQueue[], { floor, ceiling, copies }: QueueSize) {
    super();
    this.#pool = pool;
    this.#all = all;
    this.#copies = copies;
    this.#floorBytes = floor * pool.floors.calls;
    this.ceilingBytes = Math.ceil((ceiling * pool.floors.calls) / copies);
  }

  /** Pool memory used by this queue. */
  get usedBytes(): number {
    return this.#copies * this.heldBytes;
  }

  override get capacity(): number {
    let bytes = this.#pool.limitOf('calls');
    for (const other of this.#all) {
      if (other !== this) bytes -= Math.max(other.usedBytes, other.#floorBytes);
    }
    return Math.min(Math.max(bytes, this.#floorBytes) / this.#copies, this.ceilingBytes);
  }

  /** Tries the guaranteed capacity first, because the current capacity depends on the whole pool. */
  override fitsUser(share: Share, bytes: number): boolean {
    return (
      this.fitsUserWithin(this.#floorBytes / this.#copies, share, bytes) ||
      super.fitsUser(share, bytes)
    );
  }

  override count(share: Share, bytes: number): void {
    super.count(share, bytes);
    this.#pool.used.calls += this.#copies * bytes;
  }
}

interface User {
  readonly name: string;
  connections: number;
  /**
   * Memory used by this user's short-lived calls. It is limited separately from the user's buffered data, so that
   * buffered data cannot cause those calls to be rejected.
   */
  readonly calls: Reservation;
  growing?: Share;
}

/**
 * Manages memory for a node's in-flight calls. It does not count the socket buffers of stalled clients (about 128 KiB
 * each) or the requests of server-streaming RPCs.
 *
 * Most clients do not retry RESOURCE_EXHAUSTED, so bursts wait in bounded queues. A request's full size is reserved
 * before its flow-control window opens, so partly received requests cannot deadlock on each other's memory.
 */
export class CallMemory {
  readonly pool: MemoryPool;
  readonly queues: Readonly<Record<QueueName, CallQueue>>;
  readonly clients: ClientMemory;
  readonly #users = new Map<string, User>();
  #connections = 0;

  constructor(node: { readonly memory: MemoryPool }, limits: WatchLimits) {
    const pool = node.memory;
    this.pool = pool;
    const all: CallQueue[] = [];
    const named = Object.entries(queueSizes).map(([name, size]) => {
      const queue = new CallQueue(pool, all, size);
      all.push(queue);
      return [name, queue];
    });
    this.queues = Object.fromEntries(named);
    this.clients = new ClientMemory(pool, limits);
  }

  /**
   * Bytes that each client connection may send before memory is reserved for them. The allowance shrinks as clients
   * connect, but existing connections temporarily keep their larger one.
   */
  readonly unrequestedBytesMax = (): number => this.pool.floors.calls / 16 / this.#connections;

  connect(name: string, probe?: Probe): ConnectionMemory {
    const user = this.#users.getOrInsertComputed(name, () => ({
      name,
      connections: 0,
      calls: this.openBacklog(),
    }));
    user.connections += 1;
    this.#connections += 1;
    return new ConnectionMemory(this, user, probe);
  }

  disconnect({ user }: ConnectionMemory): void {
    user.connections -= 1;
    this.#connections -= 1;
    if (user.connections === 0) this.#users.delete(user.name);
  }

  /**
   * Creates an empty reservation for tracking memory that is already allocated (the `backlog` queue). The reservation
   * has its own limit, as if it belonged to a separate user.
   */
  openBacklog(): Reservation {
    return this.queues.backlog.share({}).take(0);
  }
}

/** One connection's share of the call memory. */
export class ConnectionMemory {
  readonly node: CallMemory;
  readonly user: User;
  readonly probe: Probe | undefined;
  /** This connection's usage of each queue. Created lazily, since most connections never reserve memory. */
  readonly #shares: Partial<Record<QueueName, Share>> = {};

  constructor(node: CallMemory, user: User, probe: Probe | undefined) {
    this.node = node;
    this.probe = probe;
    this.user = user;
  }

  /** Whether any call on this connection is waiting for memory. */
  get isWaiting(): boolean {
    return Object.values(this.#shares).some(({ waiting }) => waiting.size > 0);
  }

  forRequest(bytes: number): Share {
    return this.#share(bytes > pacing.smallBytesMax ? 'requests' : 'smallRequests');
  }

  forResponse(bytes: number): Share {
    if (bytes > sizes.largeBytesMax) return this.#share('hugeResponses');
    return this.#share(bytes > pacing.smallBytesMax ? 'responses' : 'smallResponses');
  }

  /**
   * Returns the `Share` (a usage record in the response memory queue) for responses whose size is not known in advance.
   * A `Share` normally belongs to one connection, but these reservations can be long-lived, so all of a user's
   * connections use the same one.
   */
  forGrowingResponse(): Share {
    this.user.growing ??= this.node.queues.responses.share(this.user);
    return this.user.growing;
  }

  /**
   * Accounts for a short-lived call's memory until `removeCall`. Every user is allowed at least one call.
   * @throws RESOURCE_EXHAUSTED
   */
  addCall(bytes: number): void {
    const { calls } = this.user;
    if (calls.bytes === 0) calls.resize(bytes);
    else this.addBacklog(bytes, calls);
  }

  removeCall(bytes: number): void {
    this.user.calls.resize(this.user.calls.bytes - bytes);
  }

  /**
   * Accounts for data that arrived before memory was granted for it, by growing `reservation` (a new one by default).
   * @throws RESOURCE_EXHAUSTED
   */
  addBacklog(
    bytes: number,
    reservation: Reservation = this.#share('backlog').take(0),
  ): Reservation {
    if (!reservation.share.queue.fitsUser(reservation.share, bytes)) {
      this.node.queues.backlog.rejections += 1;
      throw outOfMemory(
        "in-flight calls have reached this node's memory limit",
        'send fewer concurrent requests',
      );
    }
    reservation.resize(reservation.bytes + bytes);
    return reservation;
  }

  /**
   * Reserves memory for a response. Returns undefined if the memory is available now, and otherwise a promise. The
   * caller must send the response in the event loop tick in which the memory is granted. The promise rejects with
   * RESOURCE_EXHAUSTED if there is no room for `heldBytes`.
   * @param heldBytes memory the call holds while waiting
   */
  reserveForResponse(bytes: number, heldBytes = 0): Promise<void> | undefined {
    if (bytes <= sizes.freeBytes) return undefined;
    const reservation = this.forResponse(bytes).reserve(bytes);
    const granted = this.#waitForGrant(reservation, heldBytes);
    if (granted === undefined) releaseSoon(reservation);
    return granted?.then(() => releaseSoon(reservation));
  }

  /**
   * Waits for the reservation to be granted. Meanwhile, the memory that the call already holds (`heldBytes`) is charged
   * to the `backlog` queue. Rejects with RESOURCE_EXHAUSTED if that queue is full.
   */
  #waitForGrant(reservation: Reservation, heldBytes: number): Promise<void> | undefined {
    try {
      if (reservation.granted === undefined || heldBytes === 0) return reservation.granted;
      const backlog = this.addBacklog(heldBytes);
      return reservation.granted.then(() => backlog[Symbol.dispose]());
    } catch (error) {
      reservation[Symbol.dispose]();
      return Promise.reject(error);
    }
  }

  #share(name: QueueName): Share {
    this.#shares[name] ??= this.node.queues[name].share(this.user, this.probe);
    return this.#shares[name];
  }
}

/**
 * Releases the memory reserved for a response on the next event loop tick. By then the caller has queued the response
 * for sending, and its bytes are counted separately.
 */
export function releaseSoon(reservation: Reservation): void {
  setImmediate(() => reservation[Symbol.dispose]());
}

function outOfMemory(message: string, advice: string): MokvError {
  return overloadError(message, `the request was not executed; ${advice}, or raise memory-max`);
}

export function stalledRequestError(): MokvError {
  return outOfMemory(
    'the request stalled and was canceled to free memory for other calls',
    'try again',
  );
}

/**
 * Throws OUTCOME_UNKNOWN for an applied write whose response cannot be sent. Any other code would imply nothing was
 * written.
 */
export function throwResponseLost(cause: unknown): never {
  if (!(cause instanceof MokvError)) throw cause;
  throw new MokvError('OUTCOME_UNKNOWN', `the write was applied, but ${cause.message}`, { cause });
}

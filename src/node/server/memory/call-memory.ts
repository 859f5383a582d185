import { overloaded } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { MemoryPool } from '../../memory/pool.ts';
import { pacing } from '../../pacer/pacer.ts';
import { ClientMemory, type WatchLimits } from './client-memory.ts';
import { MemoryQueue, type Probe, type Reservation, type Share } from './memory-queue.ts';

export const sizes = {
  /** A message of up to this size takes less than its call does. It is not counted, and never waits. */
  freeBytes: 1024,
  /** Only a response of etcd's API can be larger, or one to a follower. */
  largeBytesMax: 4 * 1024 * 1024,
  /** What a call with one request and one response takes beside those, about. */
  unaryCallBytes: 4096,
} as const;

/** Sizes are in units of the calls' floor in the pool, which the floors of all queues add up to. */
interface QueueSize {
  readonly floor: number;
  /** More in flight would only add latency, so a queue borrows no more than this. */
  readonly ceiling: number;
  /** How many times its size a message takes. */
  readonly copies: number;
}

const usual = { floor: 1 / 7, ceiling: 4 / 7, copies: 1 } as const;

/**
 * A call holds its request while it waits for the memory of its response, so one queue could deadlock. Small messages
 * have queues of their own, so that they pass large ones.
 */
const queueSizes = {
  // A request is copied on its way to the log, or to the leader.
  smallRequests: { ...usual, copies: 3 },
  requests: { ...usual, copies: 3 },
  smallResponses: usual,
  responses: usual,
  hugeResponses: usual,
  /** What cannot wait: the calls themselves, and bytes that arrive before their turn. Beyond it, calls are rejected. */
  backlog: { floor: 2 / 7, ceiling: Number.POSITIVE_INFINITY, copies: 1 },
} as const satisfies Record<string, QueueSize>;

type QueueName = keyof typeof queueSizes;

/** A queue that has its floor, and borrows from the pool what the floors of the others leave. */
class CallQueue extends MemoryQueue {
  /** The calls that were rejected because it was full. */
  rejections = 0;
  /** The most that it holds, in the bytes of messages. */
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

  /** What it uses of the pool. */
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

  override count(share: Share, bytes: number): void {
    super.count(share, bytes);
    this.#pool.used.calls += this.#copies * bytes;
  }
}

interface User {
  readonly name: string;
  connections: number;
  /** Its short calls count as another user's, so that its early bytes always leave room for some. */
  readonly calls: Reservation;
  growing?: Share;
}

/** The memory of the calls in flight at a node (docs/internals/decisions.md, "Calls wait for memory"). */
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

  /** What each connection may send before it is asked to. Early connections keep more than their part for a while. */
  readonly unaskedBytesMax = (): number => this.pool.floors.calls / 16 / this.#connections;

  connect(name: string, probe?: Probe): ConnectionMemory {
    const user = this.#users.get(name) ?? { name, connections: 0, calls: this.openBacklog() };
    this.#users.set(name, user);
    user.connections += 1;
    this.#connections += 1;
    return new ConnectionMemory(this, user, probe);
  }

  disconnect({ user }: ConnectionMemory): void {
    user.connections -= 1;
    this.#connections -= 1;
    if (user.connections === 0) this.#users.delete(user.name);
  }

  /** Opens an empty reservation in the backlog, which counts as a user of its own. */
  openBacklog(): Reservation {
    return this.queues.backlog.share({}).take(0);
  }
}

/** The part of a connection in that memory. */
export class ConnectionMemory {
  readonly node: CallMemory;
  readonly user: User;
  readonly probe: Probe | undefined;
  /** Each is opened when it is needed. Most connections of a fleet need none. */
  readonly #shares: Partial<Record<QueueName, Share>> = {};

  constructor(node: CallMemory, user: User, probe: Probe | undefined) {
    this.node = node;
    this.probe = probe;
    this.user = user;
  }

  /** Whether a call of this connection waits for memory. */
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

  /** Responses of unknown size may wait for long, so all of a user's get no more than one connection does. */
  forGrowingResponse(): Share {
    this.user.growing ??= this.node.queues.responses.share(this.user);
    return this.user.growing;
  }

  /** Counts a brief call until `removeCall`. Every user may have one. @throws RESOURCE_EXHAUSTED */
  addCall(bytes: number): void {
    const { calls } = this.user;
    if (calls.bytes === 0) calls.resize(bytes);
    else this.addBacklog(bytes, calls);
  }

  removeCall(bytes: number): void {
    this.user.calls.resize(this.user.calls.bytes - bytes);
  }

  /** Counts bytes that are here before their turn, in `reservation` or a new one. @throws RESOURCE_EXHAUSTED */
  addBacklog(
    bytes: number,
    reservation: Reservation = this.#share('backlog').take(0),
  ): Reservation {
    if (!reservation.share.queue.fitsUser(reservation.share, bytes)) {
      this.node.queues.backlog.rejections += 1;
      throw outOfMemory(
        'the calls under way take all memory that this node has for them',
        'send less at once',
      );
    }
    reservation.resize(reservation.bytes + bytes);
    return reservation;
  }

  /**
   * Makes room for a response that is sent in this turn of the event loop, or in that in which the promise resolves.
   * Rejects with RESOURCE_EXHAUSTED. @param heldBytes what the call holds meanwhile
   */
  roomFor(bytes: number, heldBytes = 0): Promise<void> | undefined {
    if (bytes <= sizes.freeBytes) return undefined;
    const reservation = this.forResponse(bytes).reserve(bytes);
    const turn = this.#turnOf(reservation, heldBytes);
    if (turn === undefined) releaseSoon(reservation);
    return turn?.then(() => releaseSoon(reservation));
  }

  /** Like `Reservation.turn`, and counts the bytes as backlog. Rejects with RESOURCE_EXHAUSTED. */
  #turnOf(reservation: Reservation, heldBytes: number): Promise<void> | undefined {
    try {
      if (reservation.turn === undefined || heldBytes === 0) return reservation.turn;
      const backlog = this.addBacklog(heldBytes);
      return reservation.turn.then(() => backlog[Symbol.dispose]());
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

/** By the next turn of the event loop, the response that the room was for is counted itself. */
export function releaseSoon(reservation: Reservation): void {
  setImmediate(() => reservation[Symbol.dispose]());
}

function outOfMemory(message: string, advice: string): MokvError {
  return overloaded(message, `nothing of this request was done; ${advice}, or raise memory-max`);
}

export function stalledRequest(): MokvError {
  return outOfMemory('the request has stopped arriving, and others need its memory', 'try again');
}

/** Throws why a write gets no answer. Any other code would say that nothing was written. */
export function unanswered(cause: unknown): never {
  if (!(cause instanceof MokvError)) throw cause;
  throw new MokvError('OUTCOME_UNKNOWN', `the write is done, but ${cause.message}`, { cause });
}

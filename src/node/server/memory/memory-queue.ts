import { StallDetector, type Transfer } from './stall-detector.ts';

const limits = {
  /** A user may hold this many times what it leaves free: seven eighths of a queue that it has to itself. */
  userPerFree: 7,
  /** Stalled clients may hold this share of a queue together, as long as the others are served. */
  stalledShareMax: 1 / 4,
} as const;

/** Whether the client of a connection is known to be running. A call that returns false starts to find out. */
export type Probe = () => boolean;

/** What all connections of a user hold of a queue. */
interface User {
  heldBytes: number;
  /** Its shares with reservations that wait, in the order of their turns. */
  readonly waiting: Set<Share>;
}

/**
 * Memory for which calls wait. Users take turns, and so do the connections of each. Nobody gets all that is free, and
 * a stalled transfer is cancelled when a running client waits for its memory.
 */
export abstract class MemoryQueue {
  heldBytes = 0;
  /** The number of reservations that wait. */
  waiting = 0;
  /** The number of transfers that were cancelled as stalled. */
  stalls = 0;
  readonly detector = new StallDetector<Reservation>((stalled) => this.#cancelBlocking(stalled));
  readonly #users = new WeakMap<object, User>();
  readonly #waitingUsers = new Set<User>();
  /** What the shares hold that have stalled before. */
  #suspectBytes = 0;
  #isGrantDue = false;
  #hasGrantedSincePoll = false;

  /** What the queue may hold at present. It must be above 0. */
  abstract get capacity(): number;

  /** Opens the share of a connection. `owner` stands for its user. */
  share(owner: object, probe: Probe = () => true): Share {
    const user = this.#users.get(owner) ?? { heldBytes: 0, waiting: new Set() };
    this.#users.set(owner, user);
    return new Share(this, user, probe);
  }

  /** Whether a reservation would be granted immediately. */
  hasRoom(share: Share, bytes: number): boolean {
    const isFirst = !this.#isGrantDue && share.user.waiting.size === 0;
    return isFirst && this.#fitsConnection(share) && this.fitsUser(share, bytes);
  }

  /** The only reservation of a user may exceed what is free, so that none is too large. */
  fitsUser({ user: { heldBytes } }: Share, bytes: number): boolean {
    const freeBytes = this.capacity - this.heldBytes;
    if (heldBytes === 0) return freeBytes > 0;
    return heldBytes + bytes <= limits.userPerFree * (freeBytes - bytes);
  }

  count(share: Share, bytes: number): void {
    share.heldBytes += bytes;
    share.user.heldBytes += bytes;
    this.heldBytes += bytes;
    if (share.isSuspect) this.#suspectBytes += bytes;
    if (bytes < 0) this.#grantSoon();
  }

  enqueue(reservation: Reservation): void {
    const { share } = reservation;
    this.waiting += 1;
    share.waiting.add(reservation);
    share.user.waiting.add(share);
    this.#waitingUsers.add(share.user);
    this.#grantSoon();
  }

  /** Its connection and its user have had their turns, and move to the back. */
  dequeue(reservation: Reservation): void {
    const { share } = reservation;
    const { user } = share;
    this.waiting -= 1;
    share.waiting.delete(reservation);
    user.waiting.delete(share);
    if (share.waiting.size > 0) user.waiting.add(share);
    this.#waitingUsers.delete(user);
    if (user.waiting.size > 0) this.#waitingUsers.add(user);
    this.#grantSoon();
  }

  setSuspect(share: Share, isSuspect: boolean): void {
    if (share.isSuspect === isSuspect) return;
    share.isSuspect = isSuspect;
    this.#suspectBytes += isSuspect ? share.heldBytes : -share.heldBytes;
    this.#grantSoon();
  }

  #fitsConnection(share: Share): boolean {
    return !this.#exceedsStalledShare(share) && share.heldBytes < this.capacity - this.heldBytes;
  }

  #exceedsStalledShare({ isSuspect }: Share): boolean {
    return isSuspect && this.#suspectBytes >= limits.stalledShareMax * this.capacity;
  }

  /** Deferred, because a call that releases the reservation for a response is about to count the response itself. */
  #grantSoon(): void {
    if (this.#isGrantDue || this.waiting === 0) return;
    this.#isGrantDue = true;
    setImmediate(() => {
      // A user that has had its turn is reached again, at the back.
      for (const user of this.#waitingUsers) this.#grantNextOf(user);
      this.#isGrantDue = false;
    });
  }

  #grantNextOf({ waiting }: User): void {
    for (const share of waiting) {
      const [reservation] = share.waiting;
      if (reservation === undefined || !this.#fitsConnection(share)) continue;
      // Smaller reservations must not overtake this one, or it could starve.
      if (!this.fitsUser(share, reservation.bytes)) return;
      reservation.grant();
      this.#hasGrantedSincePoll = true;
      return;
    }
  }

  #cancelBlocking(stalled: readonly Reservation[]): void {
    const stalledBytes = stalled.reduce((sum, { bytes }) => sum + bytes, 0);
    const areBlocking =
      !this.#hasGrantedSincePoll || stalledBytes >= limits.stalledShareMax * this.capacity;
    this.#hasGrantedSincePoll = false;
    for (const reservation of areBlocking ? stalled : []) {
      if (!this.#isAwaited(reservation.share)) continue;
      this.stalls += 1;
      this.detector.unwatch(reservation)?.giveUp();
      this.setSuspect(reservation.share, true);
    }
    // The capacity also grows when other parts of the node free memory.
    this.#grantSoon();
  }

  /**
   * Other users wait for what a share holds only if the queue is full, or the share of stalled clients. Waiters that
   * don't respond don't count: they are often calls of the same paused process, which gains nothing from the cancellation.
   */
  #isAwaited(share: Share): boolean {
    const isFull = this.heldBytes >= this.capacity || this.#exceedsStalledShare(share);
    for (const user of isFull ? this.#waitingUsers : [share.user]) {
      for (const waiter of user.waiting) if (waiter.probe()) return true;
    }
    return false;
  }
}

/** What one connection holds of a queue. */
export class Share {
  readonly queue: MemoryQueue;
  readonly user: User;
  readonly probe: Probe;
  readonly waiting = new Set<Reservation>();
  /** Its last transfer was cancelled as stalled. A client that hangs may have hundreds more waiting. */
  isSuspect = false;
  heldBytes = 0;

  constructor(queue: MemoryQueue, user: User, probe: Probe) {
    this.queue = queue;
    this.user = user;
    this.probe = probe;
  }

  hasRoom(bytes: number): boolean {
    return this.queue.hasRoom(this, bytes);
  }

  /** Asks for memory. A call that holds a reservation must not wait for another one in the same queue. */
  reserve(bytes: number): Reservation {
    return new Reservation(this, bytes, this.hasRoom(bytes) ? undefined : Promise.withResolvers());
  }

  /** Counts memory that is already in use. */
  take(bytes: number): Reservation {
    return new Reservation(this, bytes, undefined);
  }
}

/** Memory that a call holds or waits for, until it disposes of this. */
export class Reservation implements Disposable {
  readonly share: Share;
  #bytes: number;
  #turn: PromiseWithResolvers<void> | undefined;

  constructor(share: Share, bytes: number, turn: PromiseWithResolvers<void> | undefined) {
    this.share = share;
    this.#bytes = bytes;
    this.#turn = turn;
    if (turn === undefined) share.queue.count(share, bytes);
    else share.queue.enqueue(this);
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Undefined once it is granted. Resolves then, or when the reservation is disposed of. */
  get turn(): Promise<void> | undefined {
    return this.#turn?.promise;
  }

  /** For how long the transfer that it depends on has not moved. */
  get idleMs(): number {
    return this.share.queue.detector.idleMs(this);
  }

  /** For the queue. */
  grant(): void {
    if (this.#turn === undefined) return;
    this.share.queue.dequeue(this);
    this.share.queue.count(this.share, this.#bytes);
    this.#turn.resolve();
    this.#turn = undefined;
  }

  /** Holds this much from now on, without waiting. */
  resize(bytes: number): void {
    this.grant();
    this.share.queue.count(this.share, bytes - this.#bytes);
    this.#bytes = bytes;
  }

  /** Names the transfer that the memory is held for. Undefined means that it no longer depends on a client. */
  dependOn(transfer: Transfer | undefined): this {
    const { queue } = this.share;
    if (transfer !== undefined) queue.detector.watch(this, transfer);
    else if (queue.detector.unwatch(this)) queue.setSuspect(this.share, false);
    return this;
  }

  [Symbol.dispose](): void {
    this.dependOn(undefined).resize(0);
  }
}

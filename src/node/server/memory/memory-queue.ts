import { StallDetector, type Transfer } from './stall-detector.ts';

const limits = {
  /**
   * Maximum ratio of one user's memory to the queue's free memory. A single user can therefore fill 7/8 of the queue.
   */
  userPerFree: 7,
  /**
   * Stalled clients may together hold this fraction of a queue's capacity, provided that other clients make progress.
   */
  stalledShareMax: 1 / 4,
} as const;

/** Returns whether a connection's client is known to be responsive. If not, starts a liveness check. */
export type Probe = () => boolean;

/** One user's usage of a queue, across all connections. */
interface User {
  heldBytes: number;
  /** The user's connections that have pending reservations, in round-robin order. */
  readonly waiting: Set<Share>;
}

/**
 * A fair queue for memory reservations, served round-robin across users and across each user's connections. No user can
 * take all the free memory, and a stalled transfer is canceled when a responsive client needs its memory.
 */
export abstract class MemoryQueue {
  heldBytes = 0;
  /** Number of pending reservations. */
  waiting = 0;
  /** Number of transfers canceled because they stalled. */
  stalls = 0;
  readonly detector = new StallDetector<Reservation>((stalled) => this.#cancelBlocking(stalled));
  readonly #users = new WeakMap<object, User>();
  readonly #waitingUsers = new Set<User>();
  /** Bytes held by connections whose last transfer was canceled because it stalled. */
  #suspectBytes = 0;
  #isGrantDue = false;
  #hasGrantedSincePoll = false;

  /** The queue's current capacity in bytes. Must be positive. */
  abstract get capacity(): number;

  /** Creates a `Share`, which tracks one connection's usage of this queue. `owner` identifies the user. */
  share(owner: object, probe: Probe = () => true): Share {
    const user = this.#users.getOrInsertComputed(owner, () => ({
      heldBytes: 0,
      waiting: new Set(),
    }));
    return new Share(this, user, probe);
  }

  /** Whether a reservation would be granted immediately. */
  hasCapacity(share: Share, bytes: number): boolean {
    const isFirst = !this.#isGrantDue && share.user.waiting.size === 0;
    return isFirst && this.#fitsConnection(share) && this.fitsUser(share, bytes);
  }

  /**
   * Whether `bytes` fit within the per-user limit. A user that holds no memory may reserve more than is free, so that
   * even the largest request is eventually granted.
   */
  fitsUser(share: Share, bytes: number): boolean {
    return this.fitsUserWithin(this.capacity, share, bytes);
  }

  protected fitsUserWithin(
    capacity: number,
    { user: { heldBytes } }: Share,
    bytes: number,
  ): boolean {
    const freeBytes = capacity - this.heldBytes;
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

  /** Removes a pending reservation and moves its connection and user to the back of the round-robin order. */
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

  /**
   * Grants pending reservations on the next event loop tick. Granting immediately could overcommit memory, because a
   * call releases its reservation for a response just before it accounts for the response itself.
   */
  #grantSoon(): void {
    if (this.#isGrantDue || this.waiting === 0) return;
    this.#isGrantDue = true;
    setImmediate(() => {
      // Granting a reservation moves its user to the end of the set if the user has more pending, so this loop serves
      // users round-robin.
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
    // Retry pending reservations on every poll, because the capacity grows when other parts of the node free memory.
    this.#grantSoon();
  }

  /**
   * Whether a responsive client is waiting for the memory that this stalled connection holds. Other users' clients
   * count only if the queue is full or stalled clients exceed `stalledShareMax`. Unresponsive waiters are ignored: they
   * often belong to the same paused process as the stalled connection, so freeing memory would not help them.
   */
  #isAwaited(share: Share): boolean {
    const isFull = this.heldBytes >= this.capacity || this.#exceedsStalledShare(share);
    for (const user of isFull ? this.#waitingUsers : [share.user]) {
      for (const waiter of user.waiting) if (waiter.probe()) return true;
    }
    return false;
  }
}

/** One connection's usage of a queue. */
export class Share {
  readonly queue: MemoryQueue;
  readonly user: User;
  readonly probe: Probe;
  readonly waiting = new Set<Reservation>();
  /**
   * Set if this connection's last transfer was canceled because it stalled. Its memory is then capped, because a hung
   * client may have hundreds more transfers pending.
   */
  isSuspect = false;
  heldBytes = 0;

  constructor(queue: MemoryQueue, user: User, probe: Probe) {
    this.queue = queue;
    this.user = user;
    this.probe = probe;
  }

  hasCapacity(bytes: number): boolean {
    return this.queue.hasCapacity(this, bytes);
  }

  /**
   * Requests memory. To avoid deadlock, a call that holds a reservation must not wait for another one in the same
   * queue.
   */
  reserve(bytes: number): Reservation {
    return new Reservation(
      this,
      bytes,
      this.hasCapacity(bytes) ? undefined : Promise.withResolvers(),
    );
  }

  /** Creates a reservation for memory that is already in use, without waiting. */
  take(bytes: number): Reservation {
    return new Reservation(this, bytes, undefined);
  }
}

/** Memory that a call holds or is waiting for. Dispose it to release the memory. */
export class Reservation implements Disposable {
  readonly share: Share;
  #bytes: number;
  #granted: PromiseWithResolvers<void> | undefined;

  constructor(share: Share, bytes: number, granted: PromiseWithResolvers<void> | undefined) {
    this.share = share;
    this.#bytes = bytes;
    this.#granted = granted;
    if (granted === undefined) share.queue.count(share, bytes);
    else share.queue.enqueue(this);
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Resolves when the reservation is granted or disposed. Undefined if already granted. */
  get granted(): Promise<void> | undefined {
    return this.#granted?.promise;
  }

  /** Time since the associated transfer last made progress. */
  get idleMs(): number {
    return this.share.queue.detector.idleMs(this);
  }

  /** Called by the queue when memory becomes available. */
  grant(): void {
    if (this.#granted === undefined) return;
    this.share.queue.dequeue(this);
    this.share.queue.count(this.share, this.#bytes);
    this.#granted.resolve();
    this.#granted = undefined;
  }

  /** Changes the reserved size immediately, without waiting. */
  resize(bytes: number): void {
    this.grant();
    this.share.queue.count(this.share, bytes - this.#bytes);
    this.#bytes = bytes;
  }

  /** Sets the transfer to monitor for stalls. Pass undefined once the reservation no longer depends on the client. */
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

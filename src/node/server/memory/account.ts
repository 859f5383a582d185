import { ChurningMap } from '../../../shared/churning-map.ts';

const limits = {
  /** A user may hold so many times what it leaves free: seven eighths of an account that it has to itself. */
  userPerFree: 7,
  /** How often the transfers are looked at, and after how many looks without progress one has stalled. */
  lookMs: 500,
  stalledLooks: 10,
  /** Less is no progress. */
  progressBytes: 4 * 1024,
  /** Clients that stall may have this part of an account together, as long as the others get their turns. */
  stalledPartMax: 1 / 4,
} as const;

/** Bytes on their way from or to a client, which decides how long they take. */
export interface Transfer {
  readonly movedBytes: number;
  /** Ends the call, and drops the bytes. */
  giveUp(): void;
}

/** What all connections of a user have of an account. */
interface User {
  heldBytes: number;
  /** Its shares with claims that wait, in the order of their turns. */
  readonly line: Set<Share>;
}

interface Watched {
  readonly transfer: Transfer;
  movedBytes: number;
  quietLooks: number;
}

/**
 * Memory for which calls wait in line. Users take turns, and so do the connections of each. Nobody gets all that is
 * free, and a client that has stalled loses its part when others wait for it.
 */
export class Account {
  readonly bytesMax: number;
  heldBytes = 0;
  readonly #users = new WeakMap<object, User>();
  readonly #line = new Set<User>();
  readonly #watched = new ChurningMap<Claim, Watched>();
  #looking: NodeJS.Timeout | undefined;
  /** What the shares hold that have stalled before. */
  #suspectBytes = 0;
  #isGrantDue = false;
  #hasGrantedSinceLook = false;

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  /** Opens the share of a connection. `owner` stands for its user. */
  share(owner: object): Share {
    const user = this.#users.get(owner) ?? { heldBytes: 0, line: new Set() };
    this.#users.set(owner, user);
    return new Share(this, user);
  }

  /** Whether a claim would be granted at once. */
  hasRoom(share: Share, bytes: number): boolean {
    const isFirst = !this.#isGrantDue && share.user.line.size === 0;
    return isFirst && this.#fitsConnection(share) && this.fitsUser(share, bytes);
  }

  /** The only claim of a user may exceed what is free, so that none is too large. */
  fitsUser({ user: { heldBytes } }: Share, bytes: number): boolean {
    const freeBytes = this.bytesMax - this.heldBytes;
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

  enqueue(claim: Claim): void {
    const { share } = claim;
    share.line.add(claim);
    share.user.line.add(share);
    this.#line.add(share.user);
    this.#grantSoon();
  }

  /** Its connection and its user have had their turns, and go to the ends of their lines. */
  dequeue(claim: Claim): void {
    const { share } = claim;
    const { user } = share;
    share.line.delete(claim);
    user.line.delete(share);
    if (share.line.size > 0) user.line.add(share);
    this.#line.delete(user);
    if (user.line.size > 0) this.#line.add(user);
    this.#grantSoon();
  }

  watch(claim: Claim, transfer: Transfer): void {
    if (this.#watched.get(claim) !== undefined) return;
    this.#watched.set(claim, { transfer, movedBytes: transfer.movedBytes, quietLooks: 0 });
    this.#looking ??= setTimeout(() => this.#look(), limits.lookMs).unref();
  }

  unwatch(claim: Claim): void {
    if (this.#watched.delete(claim)) this.#setSuspect(claim.share, false);
  }

  #setSuspect(share: Share, isSuspect: boolean): void {
    if (share.isSuspect === isSuspect) return;
    share.isSuspect = isSuspect;
    this.#suspectBytes += isSuspect ? share.heldBytes : -share.heldBytes;
    this.#grantSoon();
  }

  #fitsConnection(share: Share): boolean {
    return !this.#exceedsStalledPart(share) && share.heldBytes < this.bytesMax - this.heldBytes;
  }

  #exceedsStalledPart({ isSuspect }: Share): boolean {
    return isSuspect && this.#suspectBytes >= limits.stalledPartMax * this.bytesMax;
  }

  /** Not at once: who gives up the room for a response is about to count the response itself. */
  #grantSoon(): void {
    if (this.#isGrantDue || this.#line.size === 0) return;
    this.#isGrantDue = true;
    setImmediate(() => {
      // A user that has had its turn is reached again, at the end of the line.
      for (const user of this.#line) this.#grantNextOf(user);
      this.#isGrantDue = false;
    });
  }

  #grantNextOf({ line }: User): void {
    for (const share of line) {
      const [claim] = share.line;
      if (claim === undefined || !this.#fitsConnection(share)) continue;
      // Smaller claims do not pass this one, which might then wait for ever.
      if (!this.fitsUser(share, claim.bytes)) return;
      claim.grant();
      this.#hasGrantedSinceLook = true;
      return;
    }
  }

  #look(): void {
    const stalled = this.#findStalled();
    const stalledBytes = stalled.reduce((sum, [{ bytes }]) => sum + bytes, 0);
    const areInTheWay =
      !this.#hasGrantedSinceLook || stalledBytes >= limits.stalledPartMax * this.bytesMax;
    for (const [claim, { transfer }] of stalled) {
      if (!(areInTheWay && this.#isAwaited(claim.share))) continue;
      this.#watched.delete(claim);
      transfer.giveUp();
      this.#setSuspect(claim.share, true);
    }
    this.#hasGrantedSinceLook = false;
    this.#looking = this.#watched.size > 0 ? this.#looking?.refresh() : undefined;
  }

  /** Other users wait for what a share holds only if the account is full, or the part of those that have stalled. */
  #isAwaited(share: Share): boolean {
    const isFull = this.heldBytes >= this.bytesMax || this.#exceedsStalledPart(share);
    return (isFull ? this.#line : share.user.line).size > 0;
  }

  /** On a slow connection a transfer may wait long for the others, so it has stalled only if none of them moves. */
  #findStalled(): [Claim, Watched][] {
    const all = [...this.#watched];
    const moving = new Set<Share>();
    for (const [{ share }, watched] of all) {
      if (watched.transfer.movedBytes - watched.movedBytes < limits.progressBytes) continue;
      watched.movedBytes = watched.transfer.movedBytes;
      moving.add(share);
    }
    for (const [{ share }, watched] of all) {
      watched.quietLooks = moving.has(share) ? 0 : watched.quietLooks + 1;
    }
    return all.filter(([, { quietLooks }]) => quietLooks >= limits.stalledLooks);
  }
}

/** What one connection has of an account. */
export class Share {
  readonly account: Account;
  readonly user: User;
  readonly line = new Set<Claim>();
  /** Its last transfer was given up. A client that hangs may have hundreds more in line. */
  isSuspect = false;
  heldBytes = 0;

  constructor(account: Account, user: User) {
    this.account = account;
    this.user = user;
  }

  hasRoom(bytes: number): boolean {
    return this.account.hasRoom(this, bytes);
  }

  /** Asks for memory. Who holds a claim must not wait for another one of the same account. */
  claim(bytes: number): Claim {
    return new Claim(this, bytes, this.hasRoom(bytes) ? undefined : Promise.withResolvers());
  }

  /** Counts memory that is in use already. */
  take(bytes: number): Claim {
    return new Claim(this, bytes, undefined);
  }
}

/** Memory that a call holds or waits for, until it disposes of this. */
export class Claim implements Disposable {
  readonly share: Share;
  #bytes: number;
  #turn: PromiseWithResolvers<void> | undefined;

  constructor(share: Share, bytes: number, turn: PromiseWithResolvers<void> | undefined) {
    this.share = share;
    this.#bytes = bytes;
    this.#turn = turn;
    if (turn === undefined) share.account.count(share, bytes);
    else share.account.enqueue(this);
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Undefined once it is granted. Resolves then, or when the claim is disposed of. */
  get turn(): Promise<void> | undefined {
    return this.#turn?.promise;
  }

  /** For the account. */
  grant(): void {
    if (this.#turn === undefined) return;
    this.share.account.dequeue(this);
    this.share.account.count(this.share, this.#bytes);
    this.#turn.resolve();
    this.#turn = undefined;
  }

  /** Holds so much from now on, without waiting. */
  resize(bytes: number): void {
    this.grant();
    this.share.account.count(this.share, bytes - this.#bytes);
    this.#bytes = bytes;
  }

  /** Says which transfer the memory is held for, or that it depends on no client any more. */
  dependOn(transfer: Transfer | undefined): this {
    if (transfer === undefined) this.share.account.unwatch(this);
    else this.share.account.watch(this, transfer);
    return this;
  }

  [Symbol.dispose](): void {
    this.dependOn(undefined).resize(0);
  }
}

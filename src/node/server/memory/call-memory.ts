import { MokvError } from '../../../shared/errors.ts';
import { overloaded } from '../../../shared/leader-errors.ts';
import { pacing } from '../../pacer/pacer.ts';
import { Account, type Claim, type Share } from './account.ts';
import { FleetMemory, fleetLevels } from './fleet-memory.ts';
import { HeldViews, type ViewedStore } from './held-views.ts';

export const sizes = {
  /** A message of up to this size takes less than its call does. It is not counted, and never waits. */
  freeBytes: 1024,
  /** Only a response of etcd's API can be larger, or one to a follower. */
  largeBytesMax: 4 * 1024 * 1024,
  /** What a call with one request and one response takes beside those, about. */
  unaryCallBytes: 4096,
} as const;

export type Budget = Readonly<
  Record<'fleetBytes' | 'requestBytes' | 'responseBytes' | 'stateBytes', number>
>;

/** Messages of different sizes wait in different lines, so that small ones pass. */
function accountsOf({ fleetBytes, requestBytes, responseBytes }: Budget) {
  return {
    // A request is copied about three times on its way to the log, or to the leader.
    smallRequests: new Account(requestBytes / 16),
    requests: new Account(requestBytes / 6),
    smallResponses: new Account(responseBytes / 4),
    responses: new Account((responseBytes * 3) / 4),
    hugeResponses: new Account(responseBytes),
    /** What cannot wait: the fleet, brief calls, and bytes that are here before their turn. Beyond it calls are refused. */
    backlog: new Account(requestBytes + fleetLevels.connection * fleetBytes),
  };
}

type AccountName = keyof ReturnType<typeof accountsOf>;

interface User {
  readonly name: string;
  connections: number;
  /** Its brief calls count as another user's, so that its early bytes always leave room for some. */
  readonly calls: Claim;
  growing?: Share;
}

/** The memory of the calls under way at a node (docs/internals/decisions.md, "Calls wait for memory"). */
export class CallMemory {
  readonly budget: Budget;
  readonly accounts: Readonly<Record<AccountName, Account>>;
  readonly views: HeldViews;
  readonly fleet: FleetMemory;
  readonly #users = new Map<string, User>();
  #connections = 0;

  constructor(budget: Budget, store: ViewedStore) {
    this.budget = budget;
    this.accounts = accountsOf(budget);
    this.fleet = new FleetMemory(budget.fleetBytes, this.#openBacklog());
    // The store itself takes as much, and history and sessions about the rest.
    this.views = new HeldViews(budget.stateBytes / 3, store);
  }

  /** What each connection may send before it is asked to. Early connections keep more than their part for a while. */
  readonly unaskedBytesMax = (): number => this.budget.requestBytes / 16 / this.#connections;

  connect(name: string): ConnectionMemory {
    const user = this.#users.get(name) ?? { name, connections: 0, calls: this.#openBacklog() };
    this.#users.set(name, user);
    user.connections += 1;
    this.#connections += 1;
    return new ConnectionMemory(this, user);
  }

  disconnect({ user }: ConnectionMemory): void {
    user.connections -= 1;
    this.#connections -= 1;
    if (user.connections === 0) this.#users.delete(user.name);
  }

  #openBacklog(): Claim {
    return this.accounts.backlog.share({}).take(0);
  }
}

/** The part of a connection in that memory. */
export class ConnectionMemory {
  readonly node: CallMemory;
  readonly user: User;
  /** Each is opened when it is needed. Most connections of a fleet need none. */
  readonly #shares: Partial<Record<AccountName, Share>> = {};

  constructor(node: CallMemory, user: User) {
    this.node = node;
    this.user = user;
  }

  /** Whether a call of this connection waits for memory. */
  get isWaiting(): boolean {
    return Object.values(this.#shares).some(({ line }) => line.size > 0);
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
    this.user.growing ??= this.node.accounts.responses.share(this.user);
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

  /** Counts bytes that are here before their turn, in `claim` or a new one. @throws RESOURCE_EXHAUSTED */
  addBacklog(bytes: number, claim: Claim = this.#share('backlog').take(0)): Claim {
    if (!claim.share.account.fitsUser(claim.share, bytes)) {
      throw outOfMemory(
        'the calls under way take all memory that this node has for them',
        'send less at once',
      );
    }
    claim.resize(claim.bytes + bytes);
    return claim;
  }

  /**
   * Makes room for a response that is sent in this turn of the event loop, or in that in which the promise resolves.
   * Rejects with RESOURCE_EXHAUSTED. @param heldBytes what the call holds meanwhile
   */
  roomFor(bytes: number, heldBytes = 0): Promise<void> | undefined {
    if (bytes <= sizes.freeBytes) return undefined;
    const claim = this.forResponse(bytes).claim(bytes);
    const turn = this.#turnOf(claim, heldBytes);
    if (turn === undefined) releaseSoon(claim);
    return turn?.then(() => releaseSoon(claim));
  }

  /** Like `Claim.turn`, and counts the bytes as backlog. Rejects with RESOURCE_EXHAUSTED. */
  #turnOf(claim: Claim, heldBytes: number): Promise<void> | undefined {
    try {
      if (claim.turn === undefined || heldBytes === 0) return claim.turn;
      const backlog = this.addBacklog(heldBytes);
      return claim.turn.then(() => backlog[Symbol.dispose]());
    } catch (error) {
      claim[Symbol.dispose]();
      return Promise.reject(error);
    }
  }

  #share(name: AccountName): Share {
    this.#shares[name] ??= this.node.accounts[name].share(this.user);
    return this.#shares[name];
  }
}

/** By the next turn of the event loop, the response that the room was for is counted itself. */
export function releaseSoon(claim: Claim): void {
  setImmediate(() => claim[Symbol.dispose]());
}

export function outOfMemory(message: string, advice: string): MokvError {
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

import { MokvError } from '../../../shared/errors.ts';
import type { Http2Socket } from '../../http2/http2-socket.ts';
import { initialStreamsMax } from '../../http2/stream-limit.ts';
import type { LastingKind } from '../memory/fleet-memory.ts';
import type { ServiceLimits } from '../store/store-limits.ts';

const limits = {
  /** The streams of a connection that lasting calls leave to brief ones. */
  briefStreamsMin: 128,
  /** Keep-alives may take some of those when the pool is empty, so that no number of watches costs a lease. */
  briefStreamsBesideKeepAlivesMin: 64,
  /** A connection borrows so many streams at a time. */
  stepStreams: 128,
  /** The pool has so many streams for each watch: a client with a stream for each meets the limit of watches first. */
  streamsPerWatch: 2,
} as const;

export type WatchLimits = Pick<ServiceLimits, 'watchesPerUserMax' | 'watchesMax'>;

type Borrower = Pick<Http2Socket, 'streamsHeld' | 'limitStreams'>;

/**
 * The streams that the connections of a node may have beyond those that each begins with. So what streams can hold is
 * bounded as if a few more connections were open (docs/internals/decisions.md, "Lasting calls borrow streams").
 */
export class StreamPool {
  readonly #limits: WatchLimits;
  /** Each with its user. */
  readonly #borrowers = new Map<Borrower, string>();

  constructor(watchLimits: WatchLimits) {
    this.#limits = watchLimits;
  }

  /** Lets the connection have more streams. @returns why it may not. */
  lend(borrower: Borrower, user: string): MokvError | undefined {
    let lent = 0;
    let lentToUser = 0;
    for (const [one, itsUser] of this.#borrowers) {
      const borrowed = one.streamsHeld - initialStreamsMax;
      if (borrowed === 0) this.forget(one);
      lent += borrowed;
      if (itsUser === user) lentToUser += borrowed;
    }
    if (lentToUser >= limits.streamsPerWatch * this.#limits.watchesPerUserMax) {
      return noStream(`user "${user}" has`, 'watches-per-user-max');
    }
    if (lent >= limits.streamsPerWatch * this.#limits.watchesMax) {
      return noStream('all users together have', 'watches-max');
    }
    this.#borrowers.set(borrower, user);
    return undefined;
  }

  forget(borrower: Borrower): void {
    this.#borrowers.delete(borrower);
  }
}

function noStream(whoHas: string, key: string): MokvError {
  return new MokvError(
    'RESOURCE_EXHAUSTED',
    `${whoHas} as many streams of watches, locks and keep-alives as ${key} allows`,
    { hint: `close those that are not needed, or raise ${key}` },
  );
}

/**
 * The lasting calls of one connection. A client at the limit of streams waits without a word until one ends, which
 * these never do. So the limit grows and shrinks with their number, and one for which it cannot grow is refused.
 */
export class LastingCalls {
  readonly #connection: Borrower;
  readonly #pool: StreamPool;
  #streamsMax: number = initialStreamsMax;
  #calls = 0;

  constructor(connection: Borrower, pool: StreamPool) {
    this.#connection = connection;
    this.#pool = pool;
  }

  /** Counts a call until `remove`. @throws RESOURCE_EXHAUSTED */
  add(user: string, kind: LastingKind): void {
    const briefStreams = this.#streamsMax - this.#calls;
    if (briefStreams <= limits.briefStreamsMin) {
      const wanted = this.#streamsMax + limits.stepStreams;
      const isHeld = this.#connection.streamsHeld >= wanted;
      const refusal = isHeld ? undefined : this.#pool.lend(this.#connection, user);
      if (refusal === undefined) this.#limit(wanted);
      else if (kind === 'watch' || briefStreams <= limits.briefStreamsBesideKeepAlivesMin) {
        throw refusal;
      }
    }
    this.#calls += 1;
  }

  remove(): void {
    this.#calls -= 1;
    const lower = this.#streamsMax - limits.stepStreams;
    // Half a step later than it could, so that a call that comes and goes does not change the limit each time.
    const isSpare = lower - this.#calls >= limits.briefStreamsMin + limits.stepStreams / 2;
    if (isSpare && lower >= initialStreamsMax) this.#limit(lower);
  }

  #limit(streamsMax: number): void {
    this.#streamsMax = streamsMax;
    this.#connection.limitStreams(streamsMax);
  }
}

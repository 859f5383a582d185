import { MokvError } from '../../../shared/errors.ts';
import type { Http2Socket } from '../../http2/http2-socket.ts';
import { initialStreamsMax } from '../../http2/stream-limit.ts';
import type { ClientMemory, LastingKind } from '../memory/client-memory.ts';

const limits = {
  /** The streams of a connection that long-lived calls leave to short ones. */
  shortStreamsMin: 128,
  /** The limit of streams changes by this many at a time. */
  stepStreams: 128,
  /** A connection may have this many streams per watch of its user, so that it meets the limit of watches first. */
  streamsPerWatch: 2,
  /** ... and this many more. Keep-alives have extra ones, so that no number of watches costs a lease. */
  extraStreams: { watch: 128, keepAlive: 192 },
} as const;

type Connection = Pick<Http2Socket, 'limitStreams'>;

/**
 * The long-lived calls of one connection. A client at the limit of streams silently waits until one ends, which these
 * never do. So the limit grows and shrinks with their number, and one for which it cannot grow is rejected.
 */
export class LastingCalls {
  readonly #connection: Connection;
  readonly #clients: ClientMemory;
  #streamsMax: number = initialStreamsMax;
  #calls = 0;

  constructor(connection: Connection, clients: ClientMemory) {
    this.#connection = connection;
    this.#clients = clients;
  }

  /** Counts a call until `remove`. @throws RESOURCE_EXHAUSTED */
  add(kind: LastingKind): void {
    const forWatches = limits.streamsPerWatch * this.#clients.limits.watchesPerUserMax;
    const steps = Math.ceil(forWatches / limits.stepStreams);
    if (this.#calls >= steps * limits.stepStreams + limits.extraStreams[kind]) throw tooMany();
    this.#clients.addStream(kind);
    if (this.#streamsMax - this.#calls <= limits.shortStreamsMin)
      this.#limit(this.#streamsMax + limits.stepStreams);
    this.#calls += 1;
  }

  remove(): void {
    this.#clients.removeStream();
    this.#calls -= 1;
    const lower = this.#streamsMax - limits.stepStreams;
    // Half a step later than it could, so that a call that comes and goes does not change the limit each time.
    const isSpare = lower - this.#calls >= limits.shortStreamsMin + limits.stepStreams / 2;
    if (isSpare && lower >= initialStreamsMax) this.#limit(lower);
  }

  #limit(streamsMax: number): void {
    this.#streamsMax = streamsMax;
    this.#connection.limitStreams(streamsMax);
  }
}

function tooMany(): MokvError {
  return new MokvError(
    'RESOURCE_EXHAUSTED',
    'this connection has as many streams of watches, locks and keep-alives as watches-per-user-max allows',
    { hint: 'close those that are not needed, or raise watches-per-user-max' },
  );
}

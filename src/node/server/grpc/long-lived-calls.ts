import { MokvError } from '../../../shared/errors.ts';
import type { Http2Socket } from '../http2/http2-socket.ts';
import { initialStreamsMax } from '../http2/stream-limit.ts';
import type { ClientMemory, LongLivedKind } from '../memory/client-memory.ts';

const limits = {
  /** Streams per connection reserved for short requests. */
  shortStreamsMin: 128,
  /** The stream limit is adjusted in steps of this size. */
  stepStreams: 128,
  /**
   * The per-connection limit on long-lived streams is `watches-per-user-max` times this factor, so that a client hits
   * the watch limit first.
   */
  streamsPerWatch: 2,
  /**
   * Added to the per-connection limit on long-lived streams, depending on the kind of call being opened. Lease
   * keep-alives have the higher limit, so that watches can never block lease renewal.
   */
  extraStreams: { watch: 128, keepAlive: 192 },
} as const;

type Connection = Pick<Http2Socket, 'limitStreams'>;

/**
 * Tracks the long-lived calls on one connection. A client at the HTTP/2 stream limit silently waits for a stream to
 * close, but long-lived streams may never close. The limit therefore grows with the number of long-lived calls, up to a
 * maximum at which new ones are rejected.
 *
 * jetcd opens a stream per watch, which works with etcd because etcd has no stream limit. mokv keeps a limit so that a
 * burst of short requests queues in the client, where it uses no server memory.
 */
export class LongLivedCalls {
  readonly #connection: Connection;
  readonly #clients: ClientMemory;
  #streamsMax: number = initialStreamsMax;
  #calls = 0;

  constructor(connection: Connection, clients: ClientMemory) {
    this.#connection = connection;
    this.#clients = clients;
  }

  /** Registers a long-lived call, raising the stream limit if needed. Pair with `remove`. @throws RESOURCE_EXHAUSTED */
  add(kind: LongLivedKind): void {
    const forWatches = limits.streamsPerWatch * this.#clients.limits.watchesPerUserMax;
    const steps = Math.ceil(forWatches / limits.stepStreams);
    if (this.#calls >= steps * limits.stepStreams + limits.extraStreams[kind])
      throw tooManyStreamsError();
    this.#clients.addStream(kind);
    if (this.#streamsMax - this.#calls <= limits.shortStreamsMin)
      this.#limit(this.#streamsMax + limits.stepStreams);
    this.#calls += 1;
  }

  remove(): void {
    this.#clients.removeStream();
    this.#calls -= 1;
    const lower = this.#streamsMax - limits.stepStreams;
    // Lower the stream limit only if that leaves `stepStreams / 2` more free streams than short requests need. This
    // margin keeps the limit from flapping.
    const isSpare = lower - this.#calls >= limits.shortStreamsMin + limits.stepStreams / 2;
    if (isSpare && lower >= initialStreamsMax) this.#limit(lower);
  }

  #limit(streamsMax: number): void {
    this.#streamsMax = streamsMax;
    this.#connection.limitStreams(streamsMax);
  }
}

function tooManyStreamsError(): MokvError {
  return new MokvError(
    'RESOURCE_EXHAUSTED',
    'too many watch, lock and keep-alive streams on this connection (limited by watches-per-user-max)',
    { hint: 'close unused streams, or raise watches-per-user-max' },
  );
}

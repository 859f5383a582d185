import type { mokv } from '../../api/gen/messages.js';
import { keysService } from '../../api/services.ts';
import { ChurningMap } from '../../shared/churning-map.ts';
import { MokvError } from '../../shared/errors.ts';
import type { AttemptControl } from '../connection/call-limits.ts';
import { FailedCall } from '../connection/call-status.ts';
import { isClusterIdRejection } from '../connection/cluster-pin.ts';
import type { Connection } from '../connection/connection.ts';
import type { OpenCall } from '../connection/open-call.ts';
import { toReadError, unknownOutcome } from '../routing/call-errors.ts';
import { report } from './batch-transport.ts';
import type { Flight } from './core/flight.ts';
import { limits as schedulerLimits } from './core/scheduler.ts';
import { messageOf, type Request } from './operation.ts';

const limits = {
  /**
   * Age at which a stream is replaced. A server checks credentials when a call starts, and aborts it 2 s after they
   * become invalid, which would leave a write's outcome unknown.
   */
  ageMsMax: 250,
} as const;

/** Idle time after which a stream is closed. An open stream keeps the process alive, and a new one costs one call. */
export const idleMs = 50;

/** Carries flights to one server on one Pipeline RPC. */
export class PipelineStream {
  /** Resolves when the stream is closed while idle, or rejects with the error that ended it. */
  readonly end: Promise<void>;
  /** Whether any operation has succeeded on this stream. */
  hasResults = false;
  /** The first retryable error from the server. The stream ends with it once its flights are over. */
  rejection: MokvError | undefined;
  readonly #ended = Promise.withResolvers<void>();
  readonly #call: OpenCall<mokv.v1.IPipelineRequest, mokv.v1.PipelineResponse>;
  readonly #control: AttemptControl;
  readonly #onResponse: () => void;
  /** The stream's HTTP/2 session, if the server is a follower that forwards the operations to the leader. */
  readonly #forwarding: Connection['session'];
  /** By the ID of their first operation. */
  readonly #flights = new ChurningMap<number, Flight<Request>>();
  #state: 'open' | 'retired' | 'closed' = 'open';
  #nextId = 0;
  #sentBytes = 0;
  readonly #openedMs = performance.now();
  #respondedMs: number | undefined;

  constructor(connection: Connection, control: AttemptControl, onResponse: () => void) {
    this.end = this.#ended.promise;
    this.#control = control;
    this.#onResponse = onResponse;
    this.#forwarding = connection.session?.forwards ? connection.session : undefined;
    this.#call = connection.duplex(
      keysService.pipeline,
      {
        message: ({ results }) => this.#handleResults(results),
        ended: (failure) => {
          if (this.#state === 'closed') return;
          this.#close(
            failure
              ? toReadError(failure)
              : new MokvError('UNAVAILABLE', 'the server closed the pipeline'),
          );
        },
      },
      control,
    );
  }

  get isOpen(): boolean {
    return this.#state === 'open' && this.rejection === undefined;
  }

  get isIdle(): boolean {
    return this.#flights.size === 0;
  }

  /** How much more the stream may carry. 0 once it should be replaced. */
  get roomBytes(): number {
    const isLeaderReachable = this.#forwarding?.forwards === false;
    const isOld = (this.#respondedMs ?? 0) - this.#openedMs > limits.ageMsMax;
    return isLeaderReachable || isOld ? 0 : schedulerLimits.rpcBytesMax - this.#sentBytes;
  }

  send(flight: Flight<Request>): void {
    const first = this.#nextId;
    this.#nextId += schedulerLimits.flightCallsMax;
    this.#flights.set(first, flight);
    const operations = flight.calls.map((call, position) => {
      this.#sentBytes += call.scope.bytes;
      return { id: first + position, operation: messageOf(call) };
    });
    this.#call.send({ operations });
  }

  /** Closes the stream once its flights are over. */
  retire(): void {
    this.#state = 'retired';
    if (this.isIdle) this.#close(undefined);
  }

  /** Closes the stream if it has been idle for too long. Call it periodically. */
  sweep(): void {
    if (!this.isIdle) return;
    // Reset stall detection, because no responses are expected.
    this.#control.idleMs = 0;
    if (performance.now() - (this.#respondedMs ?? this.#openedMs) > idleMs) this.#close(undefined);
  }

  #handleResults(results: readonly mokv.v1.IPipelinedResult[]): void {
    this.#respondedMs = performance.now();
    for (const { id, result } of results) {
      const position = (id ?? 0) % schedulerLimits.flightCallsMax;
      const first = (id ?? 0) - position;
      const flight = this.#flights.get(first);
      if (flight === undefined) continue;
      this.hasResults ||= !result?.failure;
      report(flight, position, result);
      this.rejection ??= flight.failure;
      if (flight.isOver) this.#flights.delete(first);
    }
    if (this.isIdle && !this.isOpen) this.#close(this.rejection);
    this.#onResponse();
  }

  /** Whether the server rejected the stream before reading any operation, e.g. because the user may write nothing. */
  #wasRefused(failure: MokvError): boolean {
    const { code, cause } = failure;
    if (cause instanceof FailedCall && cause.source === 'refusal') return code === 'UNAVAILABLE';
    if (code === 'UNIMPLEMENTED' || isClusterIdRejection(failure)) return true;
    const isDenied = code === 'PERMISSION_DENIED' || code === 'UNAUTHENTICATED';
    return isDenied && this.#respondedMs === undefined;
  }

  #close(failure: MokvError | undefined): void {
    this.#state = 'closed';
    if (failure === undefined) this.#ended.resolve();
    else {
      this.#ended.reject(failure);
      for (const flight of this.#flights.values()) {
        if (this.#wasRefused(failure)) flight.onRefused();
        else flight.onLost(unknownOutcome(failure.message), performance.now());
      }
      this.#flights.clear();
    }
    this.#call.cancel();
  }
}

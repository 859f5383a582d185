import { keysService } from '../../api/services.ts';
import { MokvError } from '../../shared/errors.ts';
import type { AttemptControl } from '../connection/call-limits.ts';
import type { Connection } from '../connection/connection.ts';
import { callKinds } from '../routing/call-kinds.ts';
import type { RoutedCalls } from '../routing/routed-calls.ts';
import type { Scheduler } from './core/scheduler.ts';
import type { Request, ScheduledCall } from './operation.ts';
import { idleMs, PipelineStream } from './pipeline-stream.ts';

const limits = {
  /** How long to fall back to unary calls after reaching a server that does not support pipelining. */
  unsupportedMs: 30_000,
  /** Commands and short scripts make fewer writes than this, and would not earn back the cost of a stream. */
  streakWritesMin: 4,
} as const;

/**
 *     closed -> connecting <-> open -> closed        connecting -> unsupported -> closed
 *
 * Aborting `routing` ends the search for a server.
 */
type State =
  | { readonly type: 'closed' }
  | { readonly type: 'connecting'; readonly routing: AbortController }
  | { readonly type: 'open'; readonly routing: AbortController; readonly stream: PipelineStream }
  | { readonly type: 'unsupported'; readonly untilMs: number };

interface Listeners {
  /** Calls may have become ready. */
  onChange(): void;
  /** No server can be reached, and the client does not wait for one. */
  onFailure(error: MokvError): void;
}

/**
 * Sends concurrent operations to the leader on a stream. A streak of sequential writes uses it too, because an HTTP/2
 * stream per call doubles the client's CPU time. A spent stream finishes its flights while its successor takes the next.
 */
export class PipelineTransport {
  readonly streak = new WriteStreak();
  readonly #calls: RoutedCalls;
  readonly #scheduler: Scheduler<Request>;
  readonly #listeners: Listeners;
  #state: State = { type: 'closed' };
  /** Whether the last response was a success. If not, a spent stream awaits its responses, so that retries back off. */
  #isWorking = false;

  constructor(calls: RoutedCalls, scheduler: Scheduler<Request>, listeners: Listeners) {
    this.#calls = calls;
    this.#scheduler = scheduler;
    this.#listeners = listeners;
  }

  /** The stream that takes new flights. */
  get stream(): PipelineStream | undefined {
    return this.#state.type === 'open' ? this.#state.stream : undefined;
  }

  /** Whether the ready operations should use a stream. `lone` is the only operation, if there is just one. */
  accepts(lone: { readonly isRead: boolean } | undefined): boolean {
    const state = this.#state;
    // The stream goes to the leader, whereas a unary read is routed to a follower.
    if (lone?.isRead) return false;
    if (state.type === 'open' || state.type === 'connecting') return true;
    if (state.type === 'unsupported' && performance.now() < state.untilMs) return false;
    if (lone === undefined) return true;
    // A trace reports each call. A cluster without an ID may have mökv members, which cannot retry a lost write.
    return this.streak.isLong && !this.#calls.isTraced && this.#calls.clusterId !== undefined;
  }

  /** Sends the ready operations, for which it opens a stream if necessary. */
  send(): void {
    const { stream } = this;
    for (;;) {
      const next = this.#scheduler.firstReady('operation');
      if (next === undefined || this.#state.type === 'connecting') return;
      if (!stream?.isOpen || next.scope.bytes > stream.roomBytes) break;
      const flight = this.#scheduler.takeFlight(stream.roomBytes, performance.now(), readSignal);
      if (flight === undefined) return;
      stream.send(flight);
    }
    if (stream && !(stream.isOpen && (stream.isIdle || this.#isWorking))) return;
    stream?.retire();
    void this.#serve();
  }

  /** Call this periodically. Returns false once there is nothing left to close. */
  sweep(): boolean {
    const state = this.#state;
    if (state.type === 'open') state.stream.sweep();
    else if (state.type !== 'connecting') return false;
    else if (this.#scheduler.count('operation') === 0) state.routing.abort();
    return true;
  }

  /** Runs one stream, and replaces it on another server if it fails. */
  async #serve(): Promise<void> {
    const routing = new AbortController();
    this.#state = { type: 'connecting', routing };
    const options = { perfDeadline: Number.POSITIVE_INFINITY, signal: routing.signal };
    let next: State = { type: 'closed' };
    try {
      await this.#calls.route(keysService.pipeline, callKinds.write, options, (connection, call) =>
        this.#serveAt(connection, call.control, routing),
      );
    } catch (error) {
      if (!(error instanceof MokvError)) throw error;
      if (routing.signal.aborted) return;
      if (error.code === 'CANCELLED' || error.code === 'UNAVAILABLE')
        this.#listeners.onFailure(error);
      // With unary calls, each operation gets an error of its own.
      else next = { type: 'unsupported', untilMs: performance.now() + limits.unsupportedMs };
    } finally {
      if (this.#isCurrent(routing)) this.#state = next;
      this.#listeners.onChange();
    }
  }

  async #serveAt(
    connection: Connection,
    control: AttemptControl,
    routing: AbortController,
  ): Promise<void> {
    const stream: PipelineStream = new PipelineStream(connection, control, () => {
      this.#isWorking = stream.hasResults && stream.rejection === undefined;
      if (this.#isWorking) this.#calls.state.change('ready');
      this.#listeners.onChange();
    });
    this.#state = { type: 'open', routing, stream };
    this.#listeners.onChange();
    try {
      await stream.end;
    } catch (error) {
      this.#isWorking = false;
      if (this.#isCurrent(routing)) this.#state = { type: 'connecting', routing };
      // The successor retries this stream's flights.
      else routing.abort();
      throw error;
    }
  }

  #isCurrent(routing: AbortController): boolean {
    return 'routing' in this.#state && this.#state.routing === routing;
  }
}

/** A lock's `lost` aborts when it is read after the lease's deadline, which cancels the call. */
function readSignal({ request }: ScheduledCall): void {
  void request.options.signal?.aborted;
}

/** Counts writes that follow each other so closely that a stream would have stayed open between them. */
class WriteStreak {
  #writes = 0;
  #lastMs = Number.NEGATIVE_INFINITY;

  get isLong(): boolean {
    return this.#writes >= limits.streakWritesMin && this.#isUnbroken;
  }

  get #isUnbroken(): boolean {
    return performance.now() - this.#lastMs < idleMs;
  }

  /** Call when a write has been answered. */
  extend(): void {
    this.#writes = this.#isUnbroken ? this.#writes + 1 : 1;
    this.#lastMs = performance.now();
  }
}

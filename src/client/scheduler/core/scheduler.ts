import { MokvError } from '../../../shared/errors.ts';
import { isOutage, unknownOutcome } from '../../routing/call-errors.ts';
import type { Call, Category } from './call.ts';
import { CallQueue } from './call-queue.ts';
import { Flight, type FlightOwner } from './flight.ts';
import { WriteIds } from './write-ids.ts';

/** The limits in flight apply to each category. */
export const limits = {
  streamedMax: 1024,
  /** Leaves room for lease renewals in the 128 HTTP/2 streams that a node or nginx always allows. */
  aloneMax: 112,
  bytesMax: 8 * 1024 * 1024,
  flightCallsMax: 512,
  /** For all messages of one RPC. nginx allows 1 MiB by default. */
  rpcBytesMax: 1_000_000,
} as const;

/** The calls of one category. */
interface Load {
  unsettled: number;
  inFlight: number;
  bytes: number;
  /** How long its calls have gone without a response. */
  silentMs: number;
}

/**
 * Decides when each call is sent, with which request ID, and whether it is sent again. Pure: the caller passes in the
 * time, and its transports report what happened. `test/sim/scheduler` checks that every call settles, and that the
 * writes to a key apply in call order, each at most once.
 */
export class Scheduler<Request> implements FlightOwner<Request> {
  readonly ids: WriteIds;
  readonly #queue = new CallQueue<Request>();
  readonly #loads: Readonly<Record<Category, Load>> = {
    operation: { unsettled: 0, inFlight: 0, bytes: 0, silentMs: 0 },
    request: { unsettled: 0, inFlight: 0, bytes: 0, silentMs: 0 },
    lease: { unsettled: 0, inFlight: 0, bytes: 0, silentMs: 0 },
  };
  /** An array with each call's `index`, because a Set creates garbage as it changes. */
  readonly #unsettled: Call<Request>[] = [];
  /** The shortest silence of operations and requests. A call that waits for its keys may be waiting for either. */
  #silentMs = 0;

  /** `clientName` is called before the first write. */
  constructor(clientName: () => string) {
    this.ids = new WriteIds(clientName);
  }

  /** The number of calls whose callers are waiting for a result. */
  count(category?: Category): number {
    return category === undefined ? this.#unsettled.length : this.#loads[category].unsettled;
  }

  /** The next call to send, once there is room for it. */
  firstReady(category: Category): Call<Request> | undefined {
    return this.#queue.first(category);
  }

  get hasReady(): boolean {
    return this.#queue.hasReady;
  }

  add(call: Call<Request>, nowMs: number): void {
    const load = this.#loads[call.category];
    if (load.unsettled === 0) load.silentMs = 0;
    if (this.#unsettled.length === 0) this.#silentMs = 0;
    load.unsettled += 1;
    call.state = 'waiting';
    call.createdMs = nowMs;
    call.index = this.#unsettled.push(call) - 1;
    this.#queue.push(call);
  }

  /** Returns calls to send as RPCs of their own. Report each result with `succeed` or `fail`. */
  takeAlone(category: Category, nowMs: number): Call<Request>[] {
    const { inFlight, bytes } = this.#loads[category];
    const room = {
      calls: limits.aloneMax - inFlight,
      bytes: limits.bytesMax - bytes,
      isOrdered: false,
    };
    const calls = this.#queue.take(category, room);
    for (const call of calls) this.#start(call, 'alone', nowMs);
    return calls;
  }

  /** Returns the next message of a stream. `check` is each call's last chance to be cancelled before it is sent. */
  takeFlight(
    bytesMax: number,
    nowMs: number,
    check: (call: Call<Request>) => void,
  ): Flight<Request> | undefined {
    const { inFlight, bytes } = this.#loads.operation;
    if (bytes >= limits.bytesMax) return undefined;
    const count = Math.min(limits.streamedMax - inFlight, limits.flightCallsMax);
    const room = { calls: count, bytes: bytesMax, isOrdered: true };
    const taken = this.#queue.take('operation', room);
    for (const call of taken) check(call);
    const calls = taken.filter(({ state }) => state === 'waiting');
    for (const call of calls) this.#start(call, 'streamed', nowMs);
    return calls.length === 0 ? undefined : new Flight(calls, this, nowMs);
  }

  succeed(call: Call<Request>, result: unknown): void {
    this.#onResponse(call);
    if (call.state !== 'abandoned') {
      this.ids.close(call);
      call.caller.resolve(result);
    }
    this.#finish(call);
  }

  fail(call: Call<Request>, error: unknown): void {
    if (error instanceof MokvError && isResponse(error)) this.#onResponse(call);
    if (call.state !== 'abandoned') call.caller.reject(this.ids.finalError(call, error));
    this.#finish(call);
  }

  /** An operation of a batch stays with its transport. */
  retry(call: Call<Request>): void {
    if (call.state === 'abandoned') this.#finish(call);
    if (call.state !== 'streamed') return;
    this.#count(call, -1);
    call.state = 'waiting';
    this.#queue.putBack(call);
  }

  /** Fails a waiting or streamed call. If a write may have been applied, the caller gets OUTCOME_UNKNOWN instead. */
  cancel(call: Call<Request>, error: MokvError): void {
    if (call.state !== 'waiting' && call.state !== 'streamed') return;
    const isSent = call.state === 'streamed';
    const reason = error.code === 'CANCELLED' ? error.message : 'no response before the deadline';
    if (isSent && !call.scope.isRead) call.unknown ??= unknownOutcome(reason);
    call.caller.reject(this.ids.finalError(call, error));
    if (!isSent) {
      this.#finish(call);
      return;
    }
    this.#forget(call);
    call.state = 'abandoned';
  }

  /** The calls that `cancel` applies to. */
  cancellable(): Call<Request>[] {
    return this.#unsettled.filter(({ state }) => state !== 'alone');
  }

  /** Counts time in which responses could have arrived. */
  onTimePassed(ms: number): void {
    this.#silentMs += ms;
    for (const load of Object.values(this.#loads)) load.silentMs += ms;
  }

  /** Until it is sent, a call without a deadline waits for as long as the calls ahead of it get responses. */
  isOverdue(call: Call<Request>, nowMs: number): boolean {
    if (call.deadlineMs !== undefined) return call.deadlineMs <= nowMs;
    const isBlocked = call.blockers > 0 || (call.link === undefined && call.scope.keys.length > 0);
    const silentMs = isBlocked ? this.#silentMs : this.#loads[call.category].silentMs;
    return Math.min(silentMs, nowMs - call.createdMs) >= call.timeoutMs;
  }

  #start(call: Call<Request>, state: 'streamed' | 'alone', nowMs: number): void {
    // The call became ready again if `check` cancelled the one before it.
    call.list?.remove(call);
    call.state = state;
    call.deadlineMs ??= nowMs + call.timeoutMs;
    this.#count(call, 1);
  }

  #count({ category, scope }: Call<Request>, change: 1 | -1): void {
    const load = this.#loads[category];
    load.inFlight += change;
    load.bytes += change * scope.bytes;
  }

  #onResponse({ category }: Call<Request>): void {
    this.#loads[category].silentMs = 0;
    if (category !== 'lease') this.#silentMs = 0;
  }

  #finish(call: Call<Request>): void {
    const { state } = call;
    call.state = 'done';
    if (state === 'new') return;
    if (state !== 'waiting') this.#count(call, -1);
    if (state !== 'abandoned') this.#forget(call);
    this.#queue.remove(call);
  }

  #forget(call: Call<Request>): void {
    call.subscription?.[Symbol.dispose]();
    this.#loads[call.category].unsettled -= 1;
    const last = this.#unsettled.pop();
    if (last === undefined || last === call) return;
    last.index = call.index;
    this.#unsettled[call.index] = last;
  }
}

/** Whether a working cluster has turned the call down, which shows that the queue is moving. */
function isResponse(error: MokvError): boolean {
  return error.code !== 'CANCELLED' && !isOutage(error);
}

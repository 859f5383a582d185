import { canResume, unknownOutcome } from '../../../src/client/routing/call-errors.ts';
import {
  Call,
  type Category,
  noKeys,
  type Scope,
} from '../../../src/client/scheduler/core/call.ts';
import { Flight } from '../../../src/client/scheduler/core/flight.ts';
import { Scheduler } from '../../../src/client/scheduler/core/scheduler.ts';
import { joinScopes } from '../../../src/client/scheduler/operation.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import type { Rng } from '../rng.ts';
import { type Answer, keys, type ModelCluster, type Sent } from './model-cluster.ts';

interface Request {
  readonly number: number;
  /** Set for a batch. */
  readonly parts?: readonly SimulatedCall[];
}

type SimulatedCall = Call<Request>;

/** What a caller has asked for, and each result that it got. */
export interface Record {
  readonly call: SimulatedCall;
  readonly results: Answer[];
}

const timeoutMs = 400;

/** The real scheduler, with simulated callers and transports that lose, delay and refuse messages. */
export class ModelClient {
  readonly records: Record[] = [];
  readonly scheduler = new Scheduler<Request>(() => 'client');
  readonly counts = new Map<string, number>();
  nowMs = 0;
  /** What the network and the transports will do, in any order. */
  readonly events: (() => void)[] = [];
  readonly #rng: Rng;
  readonly #cluster: ModelCluster;

  constructor(rng: Rng, cluster: ModelCluster) {
    this.#rng = rng;
    this.#cluster = cluster;
  }

  call(): void {
    const rng = this.#rng;
    let call: SimulatedCall;
    if (rng.chance(0.1)) call = this.#record(rng.pick(['request', 'lease']), noKeys);
    else if (rng.chance(0.9)) call = this.#operation();
    else {
      const parts = Array.from({ length: rng.integer(1, 6) }, () => this.#operation());
      call = this.#record('request', joinScopes(parts.map(({ scope }) => scope)), parts);
    }
    call.timeoutMs = timeoutMs;
    if (rng.chance(0.1)) call.deadlineMs = this.nowMs + rng.between(1, timeoutMs);
    this.scheduler.add(call, this.nowMs);
  }

  cancel(): void {
    const calls = this.scheduler.cancellable();
    if (calls.length > 0) this.scheduler.cancel(this.#rng.pick(calls), failure('CANCELLED'));
  }

  passTime(ms: number): void {
    const { scheduler } = this;
    this.nowMs += ms;
    scheduler.onTimePassed(ms);
    for (const call of scheduler.cancellable()) {
      if (scheduler.isOverdue(call, this.nowMs))
        scheduler.cancel(call, failure('DEADLINE_EXCEEDED'));
    }
  }

  flush(): void {
    const isStreamed = this.#rng.chance(0.8);
    const categories: Category[] = isStreamed
      ? ['lease', 'request']
      : ['lease', 'request', 'operation'];
    for (const call of categories.flatMap((one) => this.scheduler.takeAlone(one, this.nowMs))) {
      if (call.request.parts) this.#sendBatch(call, call.request.parts);
      else this.#sendUnary(call);
    }
    const check = (): void => void (this.#rng.chance(0.01) && this.cancel());
    const flight = isStreamed ? this.scheduler.takeFlight(500_000, this.nowMs, check) : undefined;
    if (flight) this.#fly(flight, () => undefined);
  }

  runEvent(): void {
    this.events.splice(this.#rng.integer(0, this.events.length - 1), 1)[0]?.();
  }

  #operation(): SimulatedCall {
    const rng = this.#rng;
    const kind = rng.pick(['get', 'get', 'get', 'set', 'set', 'set', 'set', 'txn', 'range']);
    const count = { get: 1, set: 1, txn: 3, range: rng.integer(0, 1) }[kind] ?? 0;
    const call = this.#record(rng.chance(0.05) ? 'request' : 'operation', {
      keys: [...new Set(Array.from({ length: count }, () => rng.pick(keys)))],
      prefixes: kind === 'range' ? [rng.pick(['a/', 'b/', ''])] : [],
      isRead: kind === 'get',
      growth: rng.pick([0, 1, 2, 2]),
      bytes: rng.magnitude(100, 400_000),
    });
    call.needsId = rng.chance(0.1);
    return call;
  }

  #record(category: Category, scope: Scope, parts?: SimulatedCall[]): SimulatedCall {
    const results: Answer[] = [];
    const settle = (result: Answer): void => void results.push(result);
    const request = { number: this.records.length, ...(parts && { parts }) };
    const call = new Call(category, scope, request, { resolve: settle, reject: settle });
    this.records.push({ call, results });
    return call;
  }

  #sendUnary(call: SimulatedCall): void {
    const { scheduler } = this;
    if (!call.scope.isRead) scheduler.ids.prepare(call, this.nowMs);
    const onFailure = (error: MokvError): void => {
      const next = call.scope.isRead ? error : scheduler.ids.handleFailure(call, error, this.nowMs);
      if (next === 'without id' || (canResume(next) && !this.#isLate(call))) this.#sendUnary(call);
      else scheduler.fail(call, next);
    };
    this.#send([call], {
      onAnswer: (_, answer) =>
        answer instanceof MokvError ? onFailure(answer) : scheduler.succeed(call, answer),
      onLost: () => onFailure(call.scope.isRead ? failure('UNAVAILABLE') : unknownOutcome('lost')),
      onRefused: () => onFailure(failure('UNAVAILABLE')),
    });
  }

  #sendBatch(batch: SimulatedCall, parts: readonly SimulatedCall[]): void {
    const open = parts.filter(({ state }) => state !== 'done');
    if (open.length > 0 && !this.#isLate(batch)) {
      this.#fly(new Flight(open, this.scheduler, this.nowMs), () => this.#sendBatch(batch, parts));
      return;
    }
    for (const part of open) this.scheduler.fail(part, failure('UNAVAILABLE'));
    this.scheduler.succeed(batch, []);
  }

  #fly(flight: Flight<Request>, onOver: () => void): void {
    if (flight.calls.length > 1) this.#count('shared message');
    this.#send(flight.calls, {
      onAnswer: (position, answer) => {
        if (answer instanceof MokvError) flight.onFailure(position, answer, this.nowMs);
        else flight.onResult(position, answer);
        if (flight.isOver) onOver();
      },
      onLost: () => {
        flight.onLost(unknownOutcome('lost'), this.nowMs);
        onOver();
      },
      onRefused: () => {
        flight.onRefused();
        onOver();
      },
    });
  }

  #send(calls: readonly SimulatedCall[], listener: Listener): void {
    const message: Sent[] = calls.map(({ request, scope, sentId }) => ({
      number: request.number,
      scope,
      id: sentId,
    }));
    this.events.push(() => {
      const isFaulty = this.#rng.chance(this.#cluster.faultRate);
      const fault = isFaulty ? this.#rng.pick(['refused', 'lost', 'late', 'cut off']) : 'none';
      this.#count(fault);
      if (fault === 'refused') listener.onRefused();
      if (fault === 'lost' || fault === 'late') listener.onLost();
      // The message arrives after the client has given up on it, and perhaps after its retry.
      if (fault === 'late') this.events.push(() => this.#cluster.run(message, false));
      if (fault !== 'none' && fault !== 'cut off') return;
      const { answers, sure } = this.#cluster.run(message, true);
      const count = fault === 'none' ? answers.length : this.#rng.integer(sure, answers.length);
      const deliver = (position: number): void => {
        const answer = position < count ? answers[position] : undefined;
        if (answer === undefined) listener.onLost();
        else listener.onAnswer(position, answer);
        if (answer && position + 1 < answers.length) this.events.push(() => deliver(position + 1));
      };
      deliver(0);
    });
  }

  #isLate({ deadlineMs = 0 }: SimulatedCall): boolean {
    return this.nowMs >= deadlineMs;
  }

  #count(name: string): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
  }
}

interface Listener {
  onAnswer(position: number, answer: Answer): void;
  onLost(): void;
  onRefused(): void;
}

function failure(code: MokvError['code']): MokvError {
  return new MokvError(code, 'a simulated failure');
}

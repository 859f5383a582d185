import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import type { ClientProcess, Request } from './client-process.ts';

export interface Plan {
  readonly seconds: number;
  /** Pause between rounds of the busy workloads. */
  readonly restMs: number;
  /** TTL for leases and locks. */
  readonly ttlSeconds: number;
  /** How long the slow watcher sleeps. */
  readonly pauseSeconds: number;
  /** Timeout after which an operation is considered hung. */
  readonly timeoutSeconds: number;
}

/** One workload run by one client during the soak test. Stops at the first problem. */
export class Part {
  readonly plan: Plan;
  /** A key used only by this workload. */
  readonly key: string;
  readonly #client: ClientProcess;
  readonly #endsAt: number;
  readonly #failed = new AbortController();

  constructor(client: ClientProcess, name: string, plan: Plan, notice: (text: string) => void) {
    this.plan = plan;
    this.key = `${client.name}/${name}`;
    this.#client = client;
    this.#endsAt = performance.now() + plan.seconds * 1000;
    const { signal } = this.#failed;
    signal.addEventListener('abort', () => notice(signal.reason));
  }

  /** Returns undefined if a problem was detected. */
  run<Result>(work: (part: Part) => Promise<Result>): Promise<Result | undefined> {
    return work(this).catch((error: Error) => void this.#failed.abort(error.message));
  }

  /** Repeats the step until the soak is over, pausing after each round. Returns the number of rounds. */
  async repeat(restMs: number, step: (round: number) => Promise<unknown>): Promise<number> {
    let round = 0;
    for (; performance.now() < this.#endsAt; round += 1) {
      await step(round);
      await this.rest(Math.min(restMs, this.#endsAt - performance.now()));
    }
    return round;
  }

  untilDeadline(): Promise<void> {
    return this.rest(this.#endsAt - performance.now());
  }

  rest(ms: number): Promise<void> {
    return delay(Math.max(ms, 0), undefined, { signal: this.#failed.signal });
  }

  send(command: string): Request {
    return this.#client.send(command, (text) => this.#failed.abort(text));
  }

  async call(command: string): Promise<Request> {
    const request = this.send(command);
    await this.waitForResponse(request);
    return request;
  }

  put(key: string, bytes = 16): Promise<number> {
    return this.waitForResponse(this.send(`put ${key} ${bytes}`));
  }

  waitForResponse(request: Request, seconds = this.plan.timeoutSeconds): Promise<number> {
    return this.#waitFor(request, 'answer', seconds, () => request.answer);
  }

  /** Asserts that the watch's next event has this revision. */
  async expectEvent(watch: Request, revision: number, seconds = this.plan.timeoutSeconds) {
    const next = await this.#waitFor(watch, 'event', seconds, () => watch.events.shift());
    if (next === revision) return;
    const fault = next > revision ? 'a gap' : 'unexpected event';
    throw new Error(`${watch.command}: ${fault}: revision ${next} came instead of ${revision}`);
  }

  async release(request: Request): Promise<void> {
    await this.call(`release ${request.id}`);
    if (request.events.length === 0) return;
    throw new Error(`${request.command}: unexpected events at revisions ${request.events}`);
  }

  async #waitFor(request: Request, what: string, seconds: number, take: () => number | undefined) {
    const hang = `${request.command}: no ${what} in ${seconds} s`;
    const timer = setTimeout(() => this.#failed.abort(hang), seconds * 1000);
    try {
      for (;;) {
        const taken = take();
        if (taken !== undefined) return taken;
        await once(request, 'message', { signal: this.#failed.signal });
      }
    } finally {
      clearTimeout(timer);
    }
  }
}

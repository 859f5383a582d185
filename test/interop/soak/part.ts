import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import type { ClientProcess, Request } from './client-process.ts';

export interface Plan {
  readonly seconds: number;
  /** Between two rounds of the busy parts. */
  readonly restMs: number;
  /** Of leases and locks. */
  readonly ttlSeconds: number;
  /** How long the slow watcher sleeps. */
  readonly pauseSeconds: number;
  /** What takes longer than this hangs. */
  readonly patienceSeconds: number;
}

/** One thing that one client does during the soak. It stops at the first thing that it notices. */
export class Part {
  readonly plan: Plan;
  /** The key of its own. */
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

  /** Gives undefined if something was noticed. */
  run<Result>(work: (part: Part) => Promise<Result>): Promise<Result | undefined> {
    return work(this).catch((error: Error) => void this.#failed.abort(error.message));
  }

  /** Repeats the step until the soak is over, with a rest after each. Gives how often. */
  async repeat(restMs: number, step: (round: number) => Promise<unknown>): Promise<number> {
    let round = 0;
    for (; performance.now() < this.#endsAt; round += 1) {
      await step(round);
      await this.rest(Math.min(restMs, this.#endsAt - performance.now()));
    }
    return round;
  }

  untilTheEnd(): Promise<void> {
    return this.rest(this.#endsAt - performance.now());
  }

  rest(ms: number): Promise<void> {
    return delay(Math.max(ms, 0), undefined, { signal: this.#failed.signal });
  }

  send(command: string): Request {
    return this.#client.send(command, (text) => this.#failed.abort(text));
  }

  async ask(command: string): Promise<Request> {
    const request = this.send(command);
    await this.answerTo(request);
    return request;
  }

  put(key: string, bytes = 16): Promise<number> {
    return this.answerTo(this.send(`put ${key} ${bytes}`));
  }

  answerTo(request: Request, seconds = this.plan.patienceSeconds): Promise<number> {
    return this.#hear(request, 'answer', seconds, () => request.answer);
  }

  /** The next event of the watch must be that of this revision. */
  async expectEvent(watch: Request, revision: number, seconds = this.plan.patienceSeconds) {
    const next = await this.#hear(watch, 'event', seconds, () => watch.events.shift());
    if (next === revision) return;
    const fault = next > revision ? 'a gap' : 'an event too many';
    throw new Error(`${watch.command}: ${fault}: revision ${next} came instead of ${revision}`);
  }

  async release(request: Request): Promise<void> {
    await this.ask(`release ${request.id}`);
    if (request.events.length === 0) return;
    throw new Error(`${request.command}: events too many: revisions ${request.events}`);
  }

  async #hear(request: Request, what: string, seconds: number, take: () => number | undefined) {
    const hang = `${request.command}: no ${what} in ${seconds} s`;
    const timer = setTimeout(() => this.#failed.abort(hang), seconds * 1000);
    try {
      for (;;) {
        const taken = take();
        if (taken !== undefined) return taken;
        await once(request, 'heard', { signal: this.#failed.signal });
      }
    } finally {
      clearTimeout(timer);
    }
  }
}

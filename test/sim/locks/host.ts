import { Clock } from '../machine/clock.ts';
import type { Rng } from '../rng.ts';
import type { Scheduler } from '../scheduler.ts';
import { currentSystem, type System } from '../system/system.ts';

/**
 * How a machine stops running. The monotonic clock counts a `pause`, only the uptime counts a `suspend`, and only the
 * wall clock counts a `freeze`, which is a virtual machine's pause.
 */
export type Sleep = 'pause' | 'suspend' | 'freeze';

const limits = { timerLateMsMax: 2, rateErrorMax: 0.001 } as const;

/** A machine without a disk, whose clocks drift, jump and stand still. */
export class Host implements System {
  readonly clock: Clock;
  readonly isAlive = true;
  /** The number of timers that are set. */
  timers = 0;
  readonly #scheduler: Scheduler;
  readonly #rng: Rng;
  /** What has come due while the machine sleeps. Undefined while it runs. */
  #due: (() => void)[] | undefined;

  constructor(scheduler: Scheduler, rng: Rng) {
    this.#scheduler = scheduler;
    this.#rng = rng;
    this.clock = new Clock(scheduler, rng.between(0, 100_000));
    this.clock.setRate(1 + rng.between(-limits.rateErrorMax, limits.rateErrorMax));
  }

  get isAsleep(): boolean {
    return this.#due !== undefined;
  }

  get root(): never {
    throw new Error('a host has no disk');
  }

  isFull(): never {
    return this.root;
  }

  sync(): never {
    return this.root;
  }

  turnMs(): number {
    return 0;
  }

  /** Runs `work` on this machine, as soon as it is awake. */
  run(work: () => void): void {
    if (this.#due !== undefined) this.#due.push(work);
    else {
      this.#scheduler.expectMicrotasks();
      currentSystem.run(this, work);
    }
  }

  setTimer(delayMs: number, work: () => void): () => void {
    const dueMs = this.clock.now() + delayMs;
    let isSet = true;
    const cancel = (): void => {
      if (isSet) this.timers -= 1;
      isSet = false;
    };
    const wait = (ms: number): void => {
      const lateMs = this.#rng.between(0.01, limits.timerLateMsMax);
      this.#scheduler.after(ms / (this.clock.rate || 1) + lateMs, () => this.run(fire));
    };
    const fire = (): void => {
      if (!isSet) return;
      if (this.clock.now() < dueMs) wait(dueMs - this.clock.now());
      else {
        cancel();
        work();
      }
    };
    this.timers += 1;
    wait(delayMs);
    return cancel;
  }

  sleep(how: Sleep, ms: number, onAwake: () => void): void {
    const due: (() => void)[] = [];
    this.#due = due;
    const { rate } = this.clock;
    if (how !== 'pause') this.clock.setRate(0);
    this.#scheduler.after(ms, () => {
      this.#due = undefined;
      this.clock.setRate(rate);
      if (how === 'suspend') this.clock.suspendedMs += ms;
      onAwake();
      for (const work of due) this.#scheduler.after(this.#rng.random(), () => this.run(work));
    });
  }
}

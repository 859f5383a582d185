import { invariant } from '../../../../shared/invariant.ts';
import type { LTime } from '../messages.ts';

/** Orders messages between nodes without a shared clock (serf-wire §6.2). Starts at 1 and saturates at 2^53-1. */
export class LamportClock {
  #time: LTime = 1;

  get time(): LTime {
    return this.#time;
  }

  /** Returns the current time for an outgoing message and advances the clock. */
  claim(): LTime {
    const time = this.#time;
    this.witness(time);
    return time;
  }

  /** Advances the clock past a time used by another node. */
  witness(time: LTime): void {
    invariant(Number.isSafeInteger(time) && time >= 0, `invalid Lamport time ${time}`);
    if (time >= this.#time) this.#time = Math.min(time + 1, Number.MAX_SAFE_INTEGER);
  }
}

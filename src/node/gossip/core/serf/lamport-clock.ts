import { invariant } from '../../../../shared/invariant.ts';
import type { LTime } from '../messages.ts';

/** Orders messages of nodes that have no common clock (serf-wire §6.2). It starts at 1 and stops at 2^53-1. */
export class LamportClock {
  #time: LTime = 1;

  get time(): LTime {
    return this.#time;
  }

  /** Uses the current time for a message of this node; the next message gets a later one. */
  claim(): LTime {
    const time = this.#time;
    this.witness(time);
    return time;
  }

  /** Another node has used this time, so that the clock goes on to a later one. */
  witness(time: LTime): void {
    invariant(Number.isSafeInteger(time) && time >= 0, `${time} is no Lamport time`);
    if (time >= this.#time) this.#time = Math.min(time + 1, Number.MAX_SAFE_INTEGER);
  }
}

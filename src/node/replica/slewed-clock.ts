const limits = {
  /** A smaller difference from the wall clock is an error in reading the clocks. */
  readErrorMsMax: 100,
  /** NTP's maximum slew rate, 43 s per day. It absorbs the drift of the steady clock, and small corrections. */
  slewRate: 0.0005,
} as const;

/**
 * The leader's wall clock without its steps. A forward step would shorten every TTL, and nothing tells a mistake from a
 * correction, so the clock follows a step only while `mayStep` says that nothing can expire. Until then it slews.
 * Backward steps are treated alike, or a step back and its correction would leave this clock behind.
 */
export class SlewedClock {
  readonly #mayStep: () => boolean;
  /** This clock minus the steady clock. */
  #offsetMs: number | undefined;
  #steadyMs = 0;

  constructor(mayStep: () => boolean) {
    this.#mayStep = mayStep;
  }

  /** Returns Unix milliseconds. */
  at(wallMs: number, steadyMs: number): number {
    this.#offsetMs ??= wallMs - steadyMs;
    const errorMs = wallMs - steadyMs - this.#offsetMs;
    const isClose = Math.abs(errorMs) <= limits.readErrorMsMax;
    const steps = !isClose && this.#mayStep();
    const slewMs = (steadyMs - this.#steadyMs) * limits.slewRate;
    this.#offsetMs += steps ? errorMs : Math.max(-slewMs, Math.min(errorMs, slewMs));
    this.#steadyMs = steadyMs;
    return isClose || steps ? wallMs : Math.floor(steadyMs + this.#offsetMs);
  }

  /** Call while another node leads, so that this node's next term starts from its wall clock. */
  reset(): void {
    this.#offsetMs = undefined;
  }
}

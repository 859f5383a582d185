import { enhanceYourCalm } from './protocol.ts';

const limits = {
  /**
   * Faults of the peer that cost it a stream: how many at once, and how many a second in the long
   * run (CVE-2025-8671). Correct clients have none.
   */
  faultsMax: 1000,
  faultsPerSecond: 33,
  /** The same for frames that have no effect. */
  idleFramesMax: 10_000,
  idleFramesPerSecond: 330,
  /**
   * Each request allows so many more of them, at any later time: a priority, a cancellation. A
   * client may cancel all its watches at once, days after it made them.
   */
  idleFramesPerRequest: 4,
  /** The same for the windows that SETTINGS change, which are those of all open streams. */
  changedWindowsMax: 4_000_000,
  changedWindowsPerSecond: 1_000_000,
} as const;

/**
 * Limits what a peer may do now and then, but not all the time, because it costs the server more
 * than the peer. Requests are not among it, nor is their cancellation (CVE-2023-44487): who serves
 * them limits the work.
 */
export class AbuseLimits {
  readonly #faults = new RateLimit(limits.faultsMax, limits.faultsPerSecond);
  readonly #idleFrames = new RateLimit(limits.idleFramesMax, limits.idleFramesPerSecond);
  readonly #changedWindows = new RateLimit(
    limits.changedWindowsMax,
    limits.changedWindowsPerSecond,
  );
  #idleFramesOfRequests = 0;
  nowMs = 0;

  /** @throws ConnectionError when the limit is exceeded */
  countFault(): void {
    if (!this.#faults.take(this.nowMs)) throw enhanceYourCalm('too many streams are faulty');
  }

  countRequest(): void {
    this.#idleFramesOfRequests += limits.idleFramesPerRequest;
  }

  /** @throws ConnectionError when the limit is exceeded */
  countIdleFrame(): void {
    if (this.#idleFramesOfRequests > 0) this.#idleFramesOfRequests -= 1;
    else if (!this.#idleFrames.take(this.nowMs))
      throw enhanceYourCalm('too many frames say nothing');
  }

  /** @throws ConnectionError when the limit is exceeded */
  countChangedWindows(streams: number): void {
    if (!this.#changedWindows.take(this.nowMs, streams))
      throw enhanceYourCalm('the windows change too often');
  }
}

/** A token bucket. The caller passes the time. */
export class RateLimit {
  readonly #burst: number;
  readonly #perMs: number;
  #left: number;
  #atMs = 0;

  constructor(burst: number, perSecond: number) {
    this.#burst = burst;
    this.#perMs = perSecond / 1000;
    this.#left = burst;
  }

  /** @returns false when not so many tokens are left. */
  take(nowMs: number, tokens = 1): boolean {
    const regained = Math.max(nowMs - this.#atMs, 0) * this.#perMs;
    this.#left = Math.min(this.#left + regained, this.#burst);
    this.#atMs = nowMs;
    if (this.#left < tokens) return false;
    this.#left -= tokens;
    return true;
  }
}

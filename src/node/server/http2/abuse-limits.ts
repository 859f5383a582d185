import { enhanceYourCalm } from './protocol.ts';

const limits = {
  /**
   * Burst and sustained rate limits for stream errors caused by the peer (CVE-2025-8671). Conforming clients cause
   * none.
   */
  streamErrorsMax: 1000,
  streamErrorsPerSecond: 33,
  /** Burst and sustained rate limits for frames that have no effect. */
  idleFramesMax: 10_000,
  idleFramesPerSecond: 330,
  /**
   * Extra no-op frames, such as PRIORITY or RST_STREAM, allowed per request. The allowance never expires, because a
   * client may cancel all its watches days after opening them.
   */
  idleFramesPerRequest: 4,
  /**
   * Burst and sustained rate limits for flow-control window changes. A SETTINGS frame that changes the initial window
   * size affects every open stream, so it counts as one change per stream.
   */
  changedWindowsMax: 4_000_000,
  changedWindowsPerSecond: 1_000_000,
} as const;

/**
 * Rate-limits operations that are legal but cost the server more than the peer. Requests and their cancellations
 * (CVE-2023-44487) are not limited here, because the request handlers bound that work. Clients that hedge requests
 * legitimately cancel hundreds per second.
 */
export class AbuseLimits {
  readonly #streamErrors = new RateLimit(limits.streamErrorsMax, limits.streamErrorsPerSecond);
  readonly #idleFrames = new RateLimit(limits.idleFramesMax, limits.idleFramesPerSecond);
  readonly #changedWindows = new RateLimit(
    limits.changedWindowsMax,
    limits.changedWindowsPerSecond,
  );
  #idleFrameCredits = 0;
  nowMs = 0;

  /** @throws ConnectionError when the limit is exceeded */
  countStreamError(): void {
    if (!this.#streamErrors.take(this.nowMs)) throw enhanceYourCalm('too many stream errors');
  }

  countRequest(): void {
    this.#idleFrameCredits += limits.idleFramesPerRequest;
  }

  /** @throws ConnectionError when the limit is exceeded */
  countIdleFrame(): void {
    if (this.#idleFrameCredits > 0) this.#idleFrameCredits -= 1;
    else if (!this.#idleFrames.take(this.nowMs)) throw enhanceYourCalm('too many no-op frames');
  }

  /** @throws ConnectionError when the limit is exceeded */
  countChangedWindows(streams: number): void {
    if (!this.#changedWindows.take(this.nowMs, streams))
      throw enhanceYourCalm('too many window size changes');
  }
}

/** A token bucket rate limiter. The caller supplies the current time. */
export class RateLimit {
  readonly #burst: number;
  readonly #perMs: number;
  #tokens: number;
  #atMs = 0;

  constructor(burst: number, perSecond: number) {
    this.#burst = burst;
    this.#perMs = perSecond / 1000;
    this.#tokens = burst;
  }

  /** @returns false if there are not enough tokens. */
  take(nowMs: number, tokens = 1): boolean {
    const refilled = Math.max(nowMs - this.#atMs, 0) * this.#perMs;
    this.#tokens = Math.min(this.#tokens + refilled, this.#burst);
    this.#atMs = nowMs;
    if (this.#tokens < tokens) return false;
    this.#tokens -= tokens;
    return true;
  }
}

/** Events for the operator's log. `suppressed` counts equal events that were left out before. */
export type TransportEvent =
  | { readonly type: 'peerConnected'; readonly peer: string; readonly address: string }
  | {
      readonly type: 'peerFailed';
      readonly peer: string;
      readonly address: string;
      readonly reason: string;
      readonly suppressed: number;
    }
  /**
   * Refused: the sender may not use Raft, or there are too many connections. Broken: a peer sent something invalid, or
   * its connection ended in the middle of a request.
   */
  | {
      readonly type: 'connectionRefused' | 'connectionBroken';
      readonly remote: string;
      readonly reason: string;
      readonly suppressed: number;
    }
  /** A snapshot could not be received or stored. The leader will send it again. */
  | { readonly type: 'snapshotLost'; readonly index: number; readonly reason: string };
const limits = { intervalMs: 10_000, keysMax: 256 } as const;

/** Lets one event of a kind through in ten seconds, so that no peer can flood the log. */
export class EventLimiter {
  readonly #events = new Map<string, { readonly since: number; suppressed: number }>();

  /**
   * Returns how many equal events were left out before this one, or undefined when this one must be
   * left out, too.
   */
  admit(key: string, now: number): number | undefined {
    const last = this.#events.get(key);
    if (last !== undefined && now - last.since < limits.intervalMs) {
      last.suppressed += 1;
      return undefined;
    }
    if (this.#events.size >= limits.keysMax) this.#forgetOldest();
    this.#events.delete(key);
    this.#events.set(key, { since: now, suppressed: 0 });
    return last?.suppressed ?? 0;
  }

  #forgetOldest(): void {
    const [oldest] = this.#events.keys();
    if (oldest !== undefined) this.#events.delete(oldest);
  }
}

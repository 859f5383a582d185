/** Events to log. `suppressed` is the number of preceding events of the same kind that were not logged. */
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
   * `connectionRefused`: the sender is not authorized for Raft, or there are too many connections. `connectionBroken`:
   * a peer sent invalid data or disconnected mid-request.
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

/** Allows one event per key every ten seconds, so that a peer cannot flood the log. */
export class EventLimiter {
  readonly #events = new Map<string, { readonly since: number; suppressed: number }>();

  /**
   * Returns how many events with this key were suppressed since the last one admitted, or undefined if this event must
   * be suppressed too.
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

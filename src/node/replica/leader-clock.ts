import type { Entry } from '../raft/entry.ts';
import type { AppendEntries, RaftMessage } from '../raft/messages.ts';

/**
 * A follower's estimate of the leader's clock: the timestamp in a log entry or read index response, plus the time since
 * it arrived. Only uncommitted entries from the leader's current term are used, because entries received while catching
 * up can be arbitrarily old.
 */
export class LeaderClock {
  /**
   * A recent log entry and its local arrival time. When the entry is applied, its timestamp minus the arrival time
   * gives the offset to the leader's clock.
   */
  #arrived: { readonly index: number; readonly term: number; readonly now: number } | undefined;
  #offsetMs: number | undefined;
  /** The leader's timestamp in the last read index response, or 0 if it had none. */
  readTimeMs = 0;

  /** Returns Unix milliseconds, or undefined until a timestamp has been received. `now` is monotonic. */
  at(now: number): number | undefined {
    return this.#offsetMs === undefined ? undefined : Math.floor(now + this.#offsetMs);
  }

  /** Collects timing information from an incoming Raft message. `term` is this node's current term. */
  onReceived(message: RaftMessage, term: number, now: number): void {
    if (message.type === 'appendEntries') this.#receivedEntries(message, now);
    if (message.type !== 'readIndexResponse' || message.term !== term || message.index === 0)
      return;
    this.readTimeMs = message.timeMs ?? 0;
    if (message.timeMs !== undefined) this.#offsetMs = message.timeMs - now;
  }

  /**
   * Call for each applied entry. If the entry's arrival time was recorded in `#arrived`, updates the estimate of the
   * leader's clock. `timeMs` is the store's new clock value, or undefined if the entry did not advance it.
   */
  onApplied({ index, term }: Entry, timeMs: number | undefined): void {
    const arrived = this.#arrived;
    if (arrived === undefined || index < arrived.index) return;
    this.#arrived = undefined;
    if (timeMs === undefined || index !== arrived.index || term !== arrived.term) return;
    this.#offsetMs = timeMs - arrived.now;
  }

  #receivedEntries({ term, entries, leaderCommit }: AppendEntries, now: number): void {
    const last = entries.at(-1);
    if (last?.term !== term || last.index <= leaderCommit) return;
    if (term > (this.#arrived?.term ?? 0)) this.#arrived = { index: last.index, term, now };
  }
}

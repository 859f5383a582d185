import type { Entry } from '../raft/entry.ts';
import type { AppendEntries, RaftMessage } from '../raft/messages.ts';

/**
 * The clock of the leader as a follower knows it: the time of a batch or a read index, and what has elapsed since that
 * arrived. Only a batch that its own leader had not yet committed counts. One with which a follower catches up may be
 * of any age.
 */
export class LeaderClock {
  /** An entry that was new when it arrived, until it is applied. */
  #arrived: { readonly index: number; readonly term: number; readonly now: number } | undefined;
  #offsetMs: number | undefined;
  /** The time of the last read index; 0 if its leader did not tell, as releases up to 0.2.0 do not. */
  readTimeMs = 0;

  /** Unix milliseconds; undefined before it has learned any time. `now` is monotonic. */
  at(now: number): number | undefined {
    return this.#offsetMs === undefined ? undefined : Math.floor(now + this.#offsetMs);
  }

  /** `term` is that of this node. */
  received(message: RaftMessage, term: number, now: number): void {
    if (message.type === 'appendEntries') this.#receivedEntries(message, now);
    if (message.type !== 'readIndexResponse' || message.term !== term || message.index === 0)
      return;
    this.readTimeMs = message.timeMs ?? 0;
    if (message.timeMs !== undefined) this.#offsetMs = message.timeMs - now;
  }

  /** `timeMs` is the time to which the entry moved the store; undefined if it did not. */
  applied({ index, term }: Entry, timeMs: number | undefined): void {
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

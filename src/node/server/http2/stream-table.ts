import { ChurningMap } from '../../../shared/churning-map.ts';
import type { ServerStream } from './server-stream.ts';

/** The state of a stream ID that has no open stream. */
export type InactiveState =
  /** The peer has not opened the stream yet. */
  | 'idle'
  /** The server may have reset or never accepted the stream. Frames from the peer may still be in flight. */
  | 'ignored'
  /** The peer skipped this ID by opening a higher one (RFC 9113 §5.1.1). */
  | 'skipped'
  | 'closed';

/** Tracks a connection's open streams and the state of all other stream IDs (RFC 9113 §5.1). */
export class StreamTable {
  readonly #open = new ChurningMap<number, ServerStream>();
  #lastId = 0;
  /**
   * The highest ID of a stream that the server reset. Remembering every reset would take unbounded memory, so all
   * closed streams up to this ID are treated as reset.
   */
  #lastResetId = 0;
  #skippedFrom = 0;
  #acceptedMax = Number.POSITIVE_INFINITY;

  /** The highest accepted stream ID. */
  get lastAcceptedId(): number {
    return Math.min(this.#lastId, this.#acceptedMax);
  }

  get size(): number {
    return this.#open.size;
  }

  get(id: number): ServerStream | undefined {
    return this.#open.get(id);
  }

  all(): Iterable<ServerStream> {
    return this.#open.values();
  }

  inactiveState(id: number): InactiveState {
    if (id % 2 === 0 || id > this.#lastId) return 'idle';
    if (id > this.#acceptedMax || id <= this.#lastResetId) return 'ignored';
    return id >= this.#skippedFrom && id < this.#lastId ? 'skipped' : 'closed';
  }

  /** Records that the peer opened a new stream, along with the range of IDs that it skipped. */
  noteOpened(id: number): void {
    this.#skippedFrom = this.#lastId + 1;
    this.#lastId = id;
  }

  add(stream: ServerStream): void {
    this.#open.set(stream.id, stream);
  }

  remove(id: number): void {
    this.#open.delete(id);
  }

  /** Marks a stream as reset or never accepted, so late frames from the peer are ignored. */
  ignore(id: number): void {
    this.#lastResetId = Math.max(this.#lastResetId, id);
  }

  /** Stops accepting new streams from the peer. */
  stopAccepting(): void {
    this.#acceptedMax = this.lastAcceptedId;
  }
}

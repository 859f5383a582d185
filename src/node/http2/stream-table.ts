import { ChurningMap } from '../../shared/churning-map.ts';
import type { ServerStream } from './server-stream.ts';

/** Why there is no stream with a given id. */
export type Absence =
  /** The peer has not opened it yet. */
  | 'idle'
  /**
   * This server may have reset it, or never accepted it. The peer may still send frames that it
   * sent before it knew.
   */
  | 'ignored'
  /** The peer skipped this id when it opened a later stream (RFC 9113 §5.1.1). */
  | 'skipped'
  | 'closed';

/** The open streams of a connection, and the state of all other ids (RFC 9113 §5.1). */
export class StreamTable {
  readonly #open = new ChurningMap<number, ServerStream>();
  #lastId = 0;
  /** Any number of streams may be reset at once, so all closed ones up to the highest count as reset. */
  #lastResetId = 0;
  #skippedFrom = 0;
  #acceptedMax = Number.POSITIVE_INFINITY;

  /** The highest id that was accepted. */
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

  absence(id: number): Absence {
    if (id % 2 === 0 || id > this.#lastId) return 'idle';
    if (id > this.#acceptedMax || id <= this.#lastResetId) return 'ignored';
    return id >= this.#skippedFrom && id < this.#lastId ? 'skipped' : 'closed';
  }

  /** The peer opens an idle stream. */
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

  /** The stream was reset or never accepted. Late frames of the peer are ignored. */
  ignore(id: number): void {
    this.#lastResetId = Math.max(this.#lastResetId, id);
  }

  /** Streams that the peer opens after this are not accepted. */
  acceptNoMore(): void {
    this.#acceptedMax = this.lastAcceptedId;
  }
}

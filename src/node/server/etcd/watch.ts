import { mvccpb, etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { bytesOf } from '../../../shared/byte-string.ts';
import type { KeyEvent } from '../../kv/events.ts';
import type { History, RevisionChange } from '../../kv/history.ts';
import type { KeyBounds } from '../access/key-bounds.ts';
import { TimeSlices } from '../time-slices.ts';
import { keyValueOf } from './key-values.ts';
import type { ResponseRoom } from './large-responses.ts';
import type { Subscriber } from './range-feed.ts';

const { FilterType } = pb.WatchCreateRequest;

const limits = {
  /** When more than this waits for a slow caller, the watch goes on from the history. */
  queuedBytesMax: 4 * 1024 * 1024,
  /** How many revisions are taken from the history at once. */
  revisionsMax: 1000,
  /** A response is complete with the revision at which it reaches this size. */
  responseBytesMin: 512 * 1024,
  /** Small events are joined to pieces of about this size as they come: joining a million at once would stall the node. */
  pieceBytes: 16 * 1024,
} as const;

/** The events of whole revisions, in pieces that are each encoded as a WatchResponse of its own. */
export interface Delivery {
  readonly events: readonly Uint8Array[];
  /** The watch is complete up to this revision. */
  readonly revision: number;
}

/**
 * What one watch has still to send: first the queued changes, then those of the history if it is behind. A watch that
 * has neither is complete up to the present revision, however long ago its last event was.
 */
export class Watch implements Subscriber {
  readonly id: bigint;
  readonly bounds: KeyBounds;
  readonly request: pb.IWatchCreateRequest;
  readonly #due: (watch: Watch) => void;
  #queue: RevisionChange[] = [];
  #queuedBytes = 0;
  /** The first revision that is to come from the history. */
  #behind: number | undefined;

  /** `due` is called when the watch has got something to send. */
  constructor(
    id: bigint,
    bounds: KeyBounds,
    request: pb.IWatchCreateRequest,
    due: (watch: Watch) => void,
  ) {
    this.id = id;
    this.bounds = bounds;
    this.request = request;
    this.#due = due;
  }

  get startRevision(): number {
    return this.request.startRevision ?? 0;
  }

  get isDue(): boolean {
    return this.#queue.length > 0 || this.#behind !== undefined;
  }

  changed(change: RevisionChange, bytes: number): void {
    if (this.#behind !== undefined || change.revision < this.startRevision) return;
    if (this.#queue.at(-1) !== change) {
      if (this.#queuedBytes > limits.queuedBytesMax) this.#behind = change.revision;
      else this.#queue.push(change);
      this.#due(this);
    }
    this.#queuedBytes += bytes;
  }

  missed(revision: number): void {
    this.#behind ??= Math.max(revision, this.startRevision);
    this.#due(this);
  }

  /** The next response, made with pauses for other calls; undefined when the history does not reach back to it. */
  async next(history: History, room: ResponseRoom): Promise<Delivery | undefined> {
    if (this.#queue.length === 0 && !this.#refill(history)) return undefined;
    const slices = new TimeSlices();
    const events = new Pieces();
    let bytes = 0;
    let taken = 0;
    for (const change of this.#queue) {
      for (const event of change.events.between(this.bounds.lo, this.bounds.hi)) {
        if (slices.isOver()) await slices.next();
        if (!this.#wants(event)) continue;
        const encoded = this.#encode(event, change.revision);
        events.add(encoded);
        bytes += encoded.length;
        await room.expect(bytes);
      }
      taken += 1;
      if (bytes >= limits.responseBytesMin) break;
    }
    const revision = this.#queue.splice(0, taken).at(-1)?.revision ?? 0;
    if (this.#queue.length === 0) this.#queuedBytes = 0;
    return { events: events.finish(), revision };
  }

  /** Returns false when the changes are compacted. */
  #refill(history: History): boolean {
    if (this.#behind === undefined) return true;
    if (this.#behind <= history.compactedRevision) return false;
    for (const change of history.since(this.#behind)) {
      this.#behind = change.revision + 1;
      if (this.#queue.push(change) >= limits.revisionsMax) return true;
    }
    this.#behind = undefined;
    return true;
  }

  #wants({ item }: KeyEvent): boolean {
    const filter = item === undefined ? FilterType.NODELETE : FilterType.NOPUT;
    return !this.request.filters?.includes(filter);
  }

  #encode({ key: name, item, previous }: KeyEvent, modRevision: number): Uint8Array {
    const key = bytesOf(name);
    const prevKv = this.request.prevKv && previous ? keyValueOf(key, previous) : null;
    const event = item
      ? { type: null, kv: keyValueOf(key, item), prevKv }
      : { type: mvccpb.Event.EventType.DELETE, kv: { key, modRevision }, prevKv };
    return pb.WatchResponse.encode({ events: [event] }).finish();
  }
}

/** Encoded events, of which the small ones are joined. */
class Pieces {
  readonly #pieces: Uint8Array[] = [];
  #open: Uint8Array[] = [];
  #openBytes = 0;

  add(event: Uint8Array): void {
    if (this.#openBytes + event.length > limits.pieceBytes) this.finish();
    this.#open.push(event);
    this.#openBytes += event.length;
  }

  finish(): readonly Uint8Array[] {
    if (this.#open.length > 1) this.#pieces.push(Buffer.concat(this.#open));
    else this.#pieces.push(...this.#open);
    this.#open = [];
    this.#openBytes = 0;
    return this.#pieces;
  }
}

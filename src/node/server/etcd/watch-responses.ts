import { mvccpb, etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { bufferOf, bytesOf } from '../../../shared/keys/byte-string.ts';
import type { ServedCall } from '../grpc/served-call.ts';
import type { EventBatch, WatchedEvent } from '../watch/event-batch.ts';
import { toKeyValue } from './key-values.ts';
import { messageLimits } from './method.ts';
import { ResponseMemory } from './response-memory.ts';

const { FilterType } = pb.WatchCreateRequest;

/**
 * Creates a watch's batch encoder. The output is a WatchResponse with only events (empty if all are filtered out), so
 * outputs can be concatenated into a larger response.
 */
export function eventEncoder({
  prevKv,
  filters,
}: pb.IWatchCreateRequest): (batch: EventBatch) => Buffer {
  const wantsPuts = !filters?.includes(FilterType.NOPUT);
  const wantsDeletes = !filters?.includes(FilterType.NODELETE);
  const name = Symbol.for(`etcd ${prevKv === true} ${wantsPuts} ${wantsDeletes}`);
  const encode = (batch: EventBatch): Buffer => {
    const events = batch.events
      .filter(({ item }) => (item === undefined ? wantsDeletes : wantsPuts))
      .map((event) => toEtcdEvent(event, prevKv === true));
    return bufferOf(pb.WatchResponse.encode({ events }).finish());
  };
  return (batch) => batch.encoded(name, encode);
}

/**
 * Buffers a response until its last revision is complete, because a revision cannot be split across responses. Other
 * watches on the stream are blocked until then.
 */
export class UnfinishedResponse implements Disposable {
  readonly watchId: bigint;
  readonly pieces: Buffer[] = [];
  readonly #memory: ResponseMemory;
  readonly #done = Promise.withResolvers<void>();
  #bytes = 0;

  constructor(watchId: bigint, call: ServedCall) {
    this.watchId = watchId;
    this.#memory = new ResponseMemory(call, {
      fix: 'watch without prev_kv, delete fewer keys at a time',
    });
  }

  add(piece: Buffer): void {
    this.pieces.push(piece);
    // Count the size twice, because the encoded events are later copied into the response.
    this.#bytes += 2 * piece.length;
  }

  /**
   * Returns a promise if the given watch must wait before sending more events. The watch that owns this buffered
   * response waits for memory. Other watches on the stream wait until the response is complete.
   */
  waitForCapacity(watchId: bigint): Promise<void> | undefined {
    return watchId === this.watchId ? this.#memory.expect(this.#bytes) : this.#done.promise;
  }

  [Symbol.dispose](): void {
    this.#memory[Symbol.dispose]();
    this.#done.resolve();
  }
}

/**
 * Groups encoded events into response fragments no larger than the request size limit. Only a single oversized event
 * can exceed it.
 */
export function splitIntoFragments(pieces: readonly Buffer[]): Buffer[][] {
  const fragments: Buffer[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const piece of pieces) {
    bytes += piece.length;
    if (bytes > messageLimits.requestBytesMax) {
      fragments.push([]);
      bytes = piece.length;
    }
    fragments.at(-1)?.push(piece);
  }
  return fragments;
}

function toEtcdEvent(event: WatchedEvent, wantsPrevious: boolean): mvccpb.IEvent {
  const { item, previous, revision } = event;
  const key = bytesOf(event.key);
  const prevKv = wantsPrevious && previous ? toKeyValue(key, previous) : null;
  return item
    ? { type: null, kv: toKeyValue(key, item), prevKv }
    : { type: mvccpb.Event.EventType.DELETE, kv: { key, modRevision: revision }, prevKv };
}

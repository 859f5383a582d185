import { type api, mokv } from '../../../api/gen/messages.js';
import { keysService } from '../../../api/services.ts';
import type { ByteString } from '../../../shared/keys/byte-string.ts';
import { decodeAuthor } from '../../kv/stamp.ts';
import type { Item } from '../../kv/tree/items.ts';
import { frameResponse } from '../grpc/message-frames.ts';
import type { StoreClock } from '../local-node.ts';
import type { EventBatch, WatchedEvent } from '../watch/event-batch.ts';
import { entryMessage, keyFields, keyMessage } from './responses.ts';

const { Kind } = mokv.v1.WatchResponse;
const { Type } = mokv.v1.WatchEvent;

/** Encodes a watch's responses with only the requested fields. */
export class WatchMessages {
  readonly #keysOnly: boolean;
  readonly #previous: boolean;
  readonly #clock: StoreClock;
  /** Encoding cache key. Watches with the same options share encoded messages. */
  readonly #name: symbol;

  constructor({ keysOnly, previous }: mokv.v1.WatchRequest, clock: StoreClock) {
    this.#keysOnly = keysOnly;
    this.#previous = previous;
    this.#clock = clock;
    this.#name = Symbol.for(`mokv ${keysOnly} ${previous}`);
  }

  /** Encodes a watch response with no events, such as a progress notification. */
  mark(
    kind: mokv.v1.WatchResponse.Kind,
    revision: number,
    isBehind: boolean,
    isRestricted: boolean,
  ): Buffer {
    return encodeResponse({
      kind,
      revision,
      behind: isBehind || null,
      restricted: isRestricted || null,
    });
  }

  initial(revision: number, items: readonly api.IItem[]): Buffer {
    const events = items.map((item) => ({ type: Type.SET, item }));
    return encodeResponse({ kind: Kind.INITIAL, revision, events });
  }

  changes(batch: EventBatch, partial: boolean): Buffer {
    if (partial !== batch.isPartial) return this.#changes(batch, partial);
    return batch.encoded(this.#name, () => this.#changes(batch, partial));
  }

  item(key: ByteString, item: Item): api.IItem {
    return (this.#keysOnly ? keyMessage : entryMessage)(key, item, this.#clock);
  }

  #changes(batch: EventBatch, partial: boolean): Buffer {
    const events = batch.events.map((event) => this.#event(event));
    return encodeResponse({ kind: Kind.CHANGES, revision: batch.lastRevision, events, partial });
  }

  #event(event: WatchedEvent): mokv.v1.IWatchEvent {
    const { key, item, previous } = event;
    const message: mokv.v1.IWatchEvent =
      item === undefined ? deletionMessage(event) : { item: this.item(key, item) };
    if (this.#previous && previous !== undefined) message.previous = this.item(key, previous);

    return message;
  }
}

export function deletionMessage(
  event: Omit<WatchedEvent, 'item' | 'previous'>,
): mokv.v1.IWatchEvent {
  const { key, revision, stamp, expired } = event;
  const item = {
    ...keyFields(key),
    modRevision: revision,
    author: stamp ? decodeAuthor(stamp) : null,
  };
  return { type: Type.DELETE, item, expired: expired || null };
}

function encodeResponse(message: mokv.v1.IWatchResponse): Buffer {
  return frameResponse(keysService.watch.responseSerialize(message));
}

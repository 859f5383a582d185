import { api, type mokv } from '../../../api/gen/messages.js';
import { isText } from '../../../shared/keys/byte-string.ts';
import { sliceStored } from '../../../shared/keys/stored-bytes.ts';
import { FieldWriter, lengthDelimitedBytes, varintBytes } from '../../kv/protobuf-fields.ts';
import type { ItemCursor } from '../../kv/tree/item-range.ts';
import { frameResponse } from '../grpc/message-frames.ts';
import type { StoreClock } from '../local-node.ts';
import { entryMessage, keyMessage } from './responses.ts';

/** Protobuf tags for mokv.v1.RangeResponse.items and the api.Item fields. */
const tags = {
  items: 0x0a,
  createRevision: 0x18,
  modRevision: 0x20,
  version: 0x28,
  valueType: 0x60,
} as const;

/**
 * Encodes the items in a Range response. The generated encoder allocates an object and a buffer per item, so it is used
 * only for items with an expiry, a truncated value, author metadata or a non-UTF-8 key. This saves over half the CPU
 * time of a 1,000-key Range.
 */
export class RangeItems {
  readonly #keysOnly: boolean;
  readonly #authors: boolean;
  readonly #clock: StoreClock;
  readonly #writer = new FieldWriter(1024);

  constructor({ keysOnly, authors }: mokv.v1.IRangeRequest, clock: StoreClock) {
    this.#keysOnly = keysOnly ?? false;
    this.#authors = authors ?? false;
    this.#clock = clock;
  }

  add(item: ItemCursor): void {
    const isPlain =
      item.expiresAtMs === 0 && item.leaseId === 0 && !this.#authors && hasTextKey(item);
    if (isPlain) this.#addPlain(item);
    else
      this.#addMessage(
        (this.#keysOnly ? keyMessage : entryMessage)(...item.entryAt(), this.#clock),
      );
  }

  /** Adds an item with its value truncated to `bytes`. */
  addTruncated(cursor: ItemCursor, bytes: number): void {
    const [key, item] = cursor.entryAt();
    const value = sliceStored(item.value, 0, bytes);
    const message = entryMessage(key, { ...item, value }, this.#clock);
    message.valueBytes = item.value.length;
    this.#addMessage(message);
  }

  /** Returns a framed message with the items added since the last call, followed by the encoded fields in `rest`. */
  take(rest: Buffer): Buffer {
    this.#writer.reserve(rest.length);
    this.#writer.copy(rest, 0, rest.length);
    const frame = frameResponse(this.#writer.finish());
    this.#writer.clear();
    return frame;
  }

  #addMessage(message: api.IItem): void {
    if (!this.#authors) message.author = null;
    this.#writer.lengthDelimited(tags.items, api.Item.encode(message).finish());
  }

  #addPlain(item: ItemCursor): void {
    const { createRevision, modRevision, version, valueType, start } = item;
    const writer = this.#writer;
    const numbers =
      3 + varintBytes(createRevision) + varintBytes(modRevision) + varintBytes(version);
    const end = this.#keysOnly ? item.keyStart + item.keyBytes : item.valueStart + item.valueBytes;
    const bytes = end - start + numbers + (valueType === 0 ? 0 : 2);
    writer.reserve(lengthDelimitedBytes(bytes));
    writer.number(tags.items, bytes);
    // Copy the key and value fields verbatim: the store's packed item format uses the same protobuf tags.
    writer.copy(item.bytes, start, end);
    writer.number(tags.createRevision, createRevision);
    writer.number(tags.modRevision, modRevision);
    writer.number(tags.version, version);
    if (valueType !== 0) writer.number(tags.valueType, valueType);
  }
}

function hasTextKey(item: ItemCursor): boolean {
  const { bytes, keyStart, keyBytes } = item;
  for (let at = keyStart; at < keyStart + keyBytes; at += 1) {
    if ((bytes[at] as number) > 127) return isText(item.key());
  }
  return true;
}

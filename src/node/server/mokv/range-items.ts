import { api, type mokv } from '../../../api/gen/messages.js';
import { type ByteString, isText } from '../../../shared/byte-string.ts';
import { FieldWriter, lengthDelimitedBytes, varintBytes } from '../../../shared/protobuf-fields.ts';
import { partOf } from '../../../shared/stored-bytes.ts';
import type { Item } from '../../kv/tree/items.ts';
import type { StoreClock } from '../local-node.ts';
import { entryMessage, keyMessage } from './response-of-outcome.ts';

/** The tag of mokv.v1.RangeResponse.items, and those of an api.Item. */
const tags = {
  items: 0x0a,
  key: 0x0a,
  value: 0x12,
  createRevision: 0x18,
  modRevision: 0x20,
  version: 0x28,
} as const;

/**
 * Encodes the items of the answer to a Range. Generated code needs an object and a buffer for each, so it gets only
 * those that expire, are cut, have their author, or whose key is not UTF-8. That saves 40 % of the CPU of a Range of
 * 1,000 keys.
 */
export class RangeItems {
  readonly #keysOnly: boolean;
  readonly #authors: boolean;
  readonly #clock: StoreClock;
  #writer = new FieldWriter(1024);

  constructor({ keysOnly, authors }: mokv.v1.IRangeRequest, clock: StoreClock) {
    this.#keysOnly = keysOnly ?? false;
    this.#authors = authors ?? false;
    this.#clock = clock;
  }

  add(key: ByteString, item: Item): void {
    const isPlain = item.expiresAtMs === 0 && item.leaseId === 0 && !this.#authors && isText(key);
    if (isPlain) this.#addPlain(key, item);
    else this.#addMessage((this.#keysOnly ? keyMessage : entryMessage)(key, item, this.#clock));
  }

  /** Adds an item with only the first bytes of its value. */
  addCut(key: ByteString, item: Item, bytes: number): void {
    const value = partOf(item.value, 0, bytes);
    const message = entryMessage(key, { ...item, value }, this.#clock);
    message.valueBytes = item.value.length;
    this.#addMessage(message);
  }

  /** Returns the items that were added since the last call. */
  take(): Buffer {
    const items = this.#writer.finish();
    this.#writer = new FieldWriter(items.length);
    return items;
  }

  #addMessage(message: api.IItem): void {
    if (!this.#authors) message.author = null;
    this.#writer.lengthDelimited(tags.items, api.Item.encode(message).finish());
  }

  #addPlain(key: ByteString, { value, createRevision, modRevision, version }: Item): void {
    const writer = this.#writer;
    const numbers =
      3 + varintBytes(createRevision) + varintBytes(modRevision) + varintBytes(version);
    const valueBytes = this.#keysOnly ? 0 : lengthDelimitedBytes(value.length);
    const bytes = lengthDelimitedBytes(key.length) + valueBytes + numbers;
    writer.reserve(lengthDelimitedBytes(bytes));
    writer.number(tags.items, bytes);
    writer.byteString(tags.key, key);
    if (!this.#keysOnly) {
      writer.byteString(tags.value, value);
    }
    writer.number(tags.createRevision, createRevision);
    writer.number(tags.modRevision, modRevision);
    writer.number(tags.version, version);
  }
}

import { mvccpb } from '../../../api/gen/etcd.js';
import { type ByteString, bytesOf } from '../../../shared/byte-string.ts';
import { FieldWriter, lengthDelimitedBytes, varintBytes } from '../../../shared/protobuf-fields.ts';
import { wideLeaseId } from '../../kv/leases.ts';
import type { Item, ItemEntry } from '../../kv/tree/items.ts';

/** The tags of a mvccpb.KeyValue. */
const tags = { key: 0x0a, createRevision: 0x10, modRevision: 0x18, version: 0x20, value: 0x2a };

export function keyValueOf(key: Uint8Array, item: Item): mvccpb.IKeyValue {
  const { createRevision, modRevision, version } = item;
  const value = item.value === '' ? null : bytesOf(item.value);
  const lease = item.leaseId === 0 ? null : wideLeaseId(item);
  return { key, createRevision, modRevision, version, value, lease };
}

/**
 * The entries as a repeated field of mvccpb.KeyValue, of about so many bytes. Generated code needs an object and two
 * buffers for each. It is left with the keys of leases, whose ids have 64 bits. That saves 40 % of the CPU of a Range
 * of 1,000 keys.
 */
export function encodeKeyValues(tag: number, entries: readonly ItemEntry[], bytes: number): Buffer {
  const writer = new FieldWriter(bytes);
  for (const [key, item] of entries) {
    if (item.leaseId === 0) writeKeyValue(writer, tag, key, item);
    else
      writer.lengthDelimited(tag, mvccpb.KeyValue.encode(keyValueOf(bytesOf(key), item)).finish());
  }
  return writer.finish();
}

function writeKeyValue(writer: FieldWriter, tag: number, key: ByteString, item: Item): void {
  const { createRevision, modRevision, version, value } = item;
  const numbers = 3 + varintBytes(createRevision) + varintBytes(modRevision) + varintBytes(version);
  const valueBytes = value === '' ? 0 : lengthDelimitedBytes(value.length);
  const bytes = lengthDelimitedBytes(key.length) + numbers + valueBytes;
  writer.reserve(lengthDelimitedBytes(bytes));
  writer.number(tag, bytes);
  writer.byteString(tags.key, key);
  writer.number(tags.createRevision, createRevision);
  writer.number(tags.modRevision, modRevision);
  writer.number(tags.version, version);
  if (value === '') return;
  writer.byteString(tags.value, value);
}

import { type mvccpb, etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { byteStringOfText, bytesOf } from '../../../shared/byte-string.ts';
import { InvariantViolation } from '../../../shared/invariant.ts';
import type { TransactionOutcome, TransactionResult } from '../../kv/command.ts';
import type { Item, ItemEntry } from '../../kv/items.ts';
import { wideLeaseId } from '../../kv/leases.ts';
import { TimeSlices } from '../time-slices.ts';
import type { ResponseRoom } from './large-responses.ts';
import { type Selection, select } from './range.ts';

// A response may have a million keys, so it is encoded in parts, with pauses for other calls. Protobuf reads messages
// that follow each other as one. The gateway needs the keys in one run, with no other field between them.

const limits = {
  /** A part is complete when it has reached this size. */
  partBytesMin: 256 * 1024,
  /** What a key takes in a message beside its bytes and those of its value, about. */
  entryBytes: 32,
} as const;

/** The tags of TxnResponse.responses, and of the fields of a ResponseOp. */
const tags = {
  responses: 0x1a,
  range: 0x0a,
  set: 0x12,
  delete: 0x1a,
  deleteRange: 0x1a,
  txn: 0x22,
} as const;

const noValue = byteStringOfText('');

type Writer = ReturnType<typeof pb.RangeResponse.encode>;

export type Result = Extract<TransactionResult, { type: keyof typeof tags }>;

export function keyValueOf(key: Uint8Array, item: Item): mvccpb.IKeyValue {
  const { createRevision, modRevision, version } = item;
  const value = item.value === noValue ? null : bytesOf(item.value);
  const lease = item.leaseId === 0 ? null : wideLeaseId(item);
  return { key, createRevision, modRevision, version, value, lease };
}

/** The messages of the entries in parts of a bounded size, each with that size. */
export function* partsOf(
  entries: Iterable<ItemEntry>,
  { keysOnly, sortTarget }: pb.IRangeRequest,
): Generator<[mvccpb.IKeyValue[], number], void, undefined> {
  // etcd reads keys alone from its index, which has no leases, unless it sorts by their values.
  const omitted =
    sortTarget === pb.RangeRequest.SortTarget.VALUE
      ? { value: noValue }
      : { value: noValue, leaseId: 0 };
  let part: mvccpb.IKeyValue[] = [];
  let bytes = 0;
  for (const [key, item] of entries) {
    part.push(keyValueOf(bytesOf(key), keysOnly ? { ...item, ...omitted } : item));
    bytes += limits.entryBytes + key.length + (keysOnly ? 0 : item.value.length);
    if (bytes < limits.partBytesMin) continue;
    yield [part, bytes];
    part = [];
    bytes = 0;
  }
  if (part.length > 0) yield [part, bytes];
}

/** Encodes the response to one call of the service KV. */
export class ResponseEncoder {
  readonly #room: ResponseRoom;
  readonly #slices = new TimeSlices();

  constructor(room: ResponseRoom) {
    this.#room = room;
  }

  /** Rejects with RESOURCE_EXHAUSTED when the response is too large. */
  async encode(
    request: pb.IRequestOp,
    result: Result,
    header: pb.IResponseHeader,
  ): Promise<Uint8Array> {
    switch (result.type) {
      case 'set': {
        const [prevKv = null] = previousOf(request.requestPut, result.previous);
        if (result.previous) await this.#room.grow(result.previous.value.length);
        return pb.PutResponse.encode({ header, prevKv }).finish();
      }
      case 'delete': {
        const prevKvs = previousOf(request.requestDeleteRange, result.previous);
        if (result.previous) await this.#room.grow(result.previous.value.length);
        return pb.DeleteRangeResponse.encode({
          header,
          deleted: Number(result.existed),
          prevKvs,
        }).finish();
      }
      case 'deleteRange': {
        const parts = partsOf(result.previous ?? [], {});
        return this.#withKeys(parts, (prevKvs, isFirst) =>
          pb.DeleteRangeResponse.encode(
            isFirst ? { header, deleted: result.deleted, prevKvs } : { prevKvs },
          ),
        );
      }
      case 'range': {
        const range = request.requestRange ?? {};
        const { entries, more, count } = await this.#select(range, result.entries);
        return this.#withKeys(partsOf(entries, range), (kvs, isFirst) =>
          pb.RangeResponse.encode(
            { kvs },
            isFirst ? pb.RangeResponse.encode({ header, more, count }) : undefined,
          ),
        );
      }
      case 'txn':
        return this.#transaction(request.requestTxn ?? {}, result, header);
    }
  }

  async #transaction(
    request: pb.ITxnRequest,
    { succeeded, results }: TransactionOutcome,
    header: pb.IResponseHeader,
  ): Promise<Uint8Array> {
    const operations = succeeded ? request.success : request.failure;
    const writer = pb.TxnResponse.encode({ header, succeeded });
    for (const [at, result] of results.entries()) {
      const operation = operations?.[at];
      if (
        operation === undefined ||
        result.type === 'get' ||
        result.type === 'touch' ||
        result.type === 'notFound'
      ) {
        throw new InvariantViolation(
          'a transaction answers each operation with a result of its kind',
        );
      }
      // In etcd the header of an operation has only the revision, and that of a nested transaction nothing.
      const response = await this.encode(
        operation,
        result,
        result.type === 'txn' ? {} : { revision: result.revision },
      );
      writer.uint32(tags.responses).fork().uint32(tags[result.type]).bytes(response).ldelim();
    }
    return writer.finish();
  }

  async #withKeys(
    parts: ReturnType<typeof partsOf>,
    encode: (keys: mvccpb.IKeyValue[], isFirst: boolean) => Writer,
  ): Promise<Uint8Array> {
    const encoded: Uint8Array[] = [];
    for (const [keys, bytes] of parts) {
      const wait = this.#room.grow(bytes);
      if (wait !== undefined) await wait;
      encoded.push(encode(keys, encoded.length === 0).finish());
      if (bytes >= limits.partBytesMin) await this.#slices.next();
    }
    const [first = encode([], true).finish()] = encoded;
    return encoded.length > 1 ? Buffer.concat(encoded) : first;
  }

  #select(request: pb.IRangeRequest, entries: Iterable<ItemEntry>): Promise<Selection> {
    return select(request, entries, this.#slices, (held) =>
      this.#room.expect(held * limits.entryBytes),
    );
  }
}

function previousOf(
  request: pb.IPutRequest | null | undefined,
  previous: Item | undefined,
): mvccpb.IKeyValue[] {
  return previous && request?.key ? [keyValueOf(request.key, previous)] : [];
}

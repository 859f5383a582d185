import { type mvccpb, etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { InvariantViolation } from '../../../shared/invariant.ts';
import type { TransactionOutcome, TransactionResult } from '../../kv/commands/command.ts';
import { FieldWriter, lengthDelimitedBytes } from '../../kv/protobuf-fields.ts';
import type { ItemRange } from '../../kv/tree/item-range.ts';
import type { Item } from '../../kv/tree/items.ts';
import type { Pacer, Slices } from '../../runtime/pacer/pacer.ts';
import { type MessageParts, sizeOfParts } from '../grpc/message-frames.ts';
import { encodeKeyValues, toKeyValue } from './key-values.ts';
import { select } from './range.ts';
import type { ResponseMemory } from './response-memory.ts';

// A response can hold a million keys, so it is encoded in parts, yielding to other calls in between. The parts can
// simply be concatenated, because protobuf decodes concatenated messages as one merged message. The HTTP gateway
// requires all key entries to be contiguous, with no other field between them.

const limits = {
  /** Target size of each encoded response part. */
  partBytesMin: 256 * 1024,
  /** Approximate encoding overhead per entry, excluding the key and value. */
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

/** The tags of RangeResponse.kvs and DeleteRangeResponse.prev_kvs. */
const keyTags = { kvs: 0x12, prevKvs: 0x1a } as const;

/** The tag of RangeStreamResponse.range_response. */
const streamedRangeTag = 0x0a;

export type Result = Extract<TransactionResult, { type: keyof typeof tags }>;

/** Returns the entries for the next response part, starting at index `from`, and their estimated encoded size. */
export function partAt(
  entries: ItemRange,
  from: number,
  { keysOnly }: pb.IRangeRequest,
): { readonly part: ItemRange; readonly bytes: number } {
  const item = entries.cursor();
  let bytes = 0;
  let to = from;
  for (; to < entries.length && bytes < limits.partBytesMin; to += 1) {
    item.moveTo(to);
    bytes += limits.entryBytes + item.keyBytes + (keysOnly ? 0 : item.valueBytes);
  }
  return { part: entries.slice(from, to), bytes };
}

/** Encodes a RangeStreamResponse with the part's keys and the fields in `rest`. */
export function encodeStreamPart(
  { part, bytes }: ReturnType<typeof partAt>,
  request: pb.IRangeRequest,
  rest: pb.IRangeResponse,
): Buffer {
  const fields = [
    pb.RangeResponse.encode(rest).finish(),
    encodeKeyValues(keyTags.kvs, part, bytes, request),
  ];
  const size = sizeOfParts(fields);
  const head = new FieldWriter(lengthDelimitedBytes(size) - size);
  head.number(streamedRangeTag, size);
  return Buffer.concat([head.finish(), ...fields]);
}

/** Encodes the response to one KV call. */
export class ResponseEncoder {
  readonly #memory: ResponseMemory | undefined;
  readonly #slices: Slices;

  /** @param memory reserves memory as the response grows; undefined if the caller has already waited for memory */
  constructor(memory: ResponseMemory | undefined, pacer: Pacer) {
    this.#slices = pacer.slices('call');
    this.#memory = memory;
  }

  /** Rejects with RESOURCE_EXHAUSTED when the response is too large. */
  async encode(
    request: pb.IRequestOp,
    result: Result,
    header: pb.IResponseHeader,
  ): Promise<MessageParts> {
    switch (result.type) {
      case 'set': {
        const [prevKv = null] = previousOf(request.requestPut, result.previous);
        if (result.previous) await this.#memory?.grow(result.previous.value.length);
        return [pb.PutResponse.encode({ header, prevKv }).finish()];
      }
      case 'delete': {
        const prevKvs = previousOf(request.requestDeleteRange, result.previous);
        if (result.previous) await this.#memory?.grow(result.previous.value.length);
        return [
          pb.DeleteRangeResponse.encode({
            header,
            deleted: Number(result.existed),
            prevKvs,
          }).finish(),
        ];
      }
      case 'deleteRange': {
        const head = pb.DeleteRangeResponse.encode({ header, deleted: result.deleted }).finish();
        return result.previous
          ? this.#withKeys(head, keyTags.prevKvs, result.previous, {})
          : [head];
      }
      case 'range': {
        const range = request.requestRange ?? {};
        const found = result.entries();
        this.#memory?.sources.push(found);
        const { entries, more, count } = await select(range, found, this.#slices, (_, bytes) =>
          this.#memory?.expect(bytes),
        );
        const head = pb.RangeResponse.encode({ header, more, count }).finish();
        return await this.#withKeys(head, keyTags.kvs, entries, range);
      }
      case 'txn':
        return this.#transaction(request.requestTxn ?? {}, result, header);
    }
  }

  async #transaction(
    request: pb.ITxnRequest,
    { succeeded, results }: TransactionOutcome,
    header: pb.IResponseHeader,
  ): Promise<MessageParts> {
    const operations = succeeded ? request.success : request.failure;
    const parts = [pb.TxnResponse.encode({ header, succeeded }).finish()];
    for (const [at, result] of results.entries()) {
      const operation = operations?.[at];
      if (
        operation === undefined ||
        result.type === 'get' ||
        result.type === 'touch' ||
        result.type === 'notFound'
      ) {
        throw new InvariantViolation('a transaction result does not match its operation');
      }
      if (this.#slices.isOver()) await this.#slices.next();
      // As in etcd, an operation's header contains only the revision, and a nested transaction's header is empty.
      const response = await this.encode(
        operation,
        result,
        result.type === 'txn' ? {} : { revision: result.revision },
      );
      parts.push(encodeOperationPrefix(tags[result.type], sizeOfParts(response)), ...response);
    }
    return parts;
  }

  async #withKeys(
    head: Uint8Array,
    tag: number,
    entries: ItemRange,
    request: pb.IRangeRequest,
  ): Promise<MessageParts> {
    const encoded = [head];
    for (let from = 0; from < entries.length;) {
      const { part, bytes } = partAt(entries, from, request);
      from += part.length;
      const wait = this.#memory?.grow(bytes);
      if (wait !== undefined) await wait;
      encoded.push(encodeKeyValues(tag, part, bytes, request));
      if (bytes >= limits.partBytesMin) await this.#slices.next();
    }
    return encoded;
  }
}

/** Encodes the tags and lengths that precede an operation's response of size `bytes` in a TxnResponse. */
function encodeOperationPrefix(tag: number, bytes: number): Buffer {
  const fieldBytes = lengthDelimitedBytes(bytes);
  const writer = new FieldWriter(lengthDelimitedBytes(fieldBytes) - bytes);
  writer.number(tags.responses, fieldBytes);
  writer.number(tag, bytes);
  return writer.finish();
}

function previousOf(
  request: pb.IPutRequest | null | undefined,
  previous: Item | undefined,
): mvccpb.IKeyValue[] {
  return previous && request?.key ? [toKeyValue(request.key, previous)] : [];
}

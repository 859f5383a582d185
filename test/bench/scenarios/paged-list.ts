import protobuf from 'protobufjs/minimal.js';
import { mvccpb, etcdserverpb as pb } from '../../../src/api/gen/etcd.js';
import { StrictReader } from '../../../src/api/strict-reader.ts';
import { keyAt } from '../load/key-source.ts';
import { LeanConnection } from '../load/lean-connection.ts';
import type { Load } from '../load/load.ts';
import { messagesOfPieces } from '../load/message-pieces.ts';
import type { LoadPlan } from '../load/plan.ts';
import { etcdCalls } from './calls.ts';
import { unary } from './grpc-loads.ts';

/** The protobuf tag of RangeResponse.kvs. */
const keyValueTag = (2 << 3) | 2;

/**
 * Repeatedly lists all keys the way Kubernetes does, pinning later pages to the first page's revision. `writers`
 * clients overwrite the keys concurrently; their puts are not counted.
 */
export function pages(limit: number, writers: number): Load {
  return {
    operations: limit,
    connect: async (plan, keys) => {
      const connection = await LeanConnection.open(plan.target);
      const writing = await unary(1, etcdCalls.put).connect(plan, keys);
      for (let writer = 0; writer < writers; writer += 1) {
        const put: () => void = writing.caller((failures) => {
          if (failures > 0) throw new Error('a concurrent put failed');
          put();
        });
        put();
      }
      writing.flush();
      return {
        caller: (answered) => lister(connection, plan, limit, answered),
        flush: () => connection.flush(),
        close: () => {
          writing.close();
          connection.close();
        },
      };
    },
  };
}

/** Returns a function that requests the next page. */
function lister(
  connection: LeanConnection,
  { keys, valueBytes }: LoadPlan,
  limit: number,
  answered: (failures: number) => void,
): () => void {
  const rangeEnd = Buffer.from(keyAt(keys));
  const pagesOfList = Math.floor(keys / limit);
  // Early pages are the most expensive for etcd because it counts the remaining keys, and a round may stop mid-list.
  // Alternate between both ends to avoid that bias.
  const startOf = (page: number): number =>
    limit * (page % 2 === 0 ? page / 2 : pagesOfList - (page + 1) / 2);
  let page = 0;
  let revision = 0;
  let isGood = false;
  const data = messagesOfPieces((message) => {
    const { header, count, more, length, last } = pageOf(message);
    const start = startOf(page);
    revision ||= header?.revision ?? 0;
    isGood =
      length === limit &&
      count === keys - start &&
      more === count > limit &&
      `${last.key}` === keyAt(start + limit - 1) &&
      last.value.length === valueBytes &&
      last.modRevision <= revision;
  });
  const ended = (): void => {
    page = (page + 1) % pagesOfList;
    if (page === 0) revision = 0;
    answered(isGood ? 0 : limit);
  };
  return () => {
    isGood = false;
    const request = { key: Buffer.from(keyAt(startOf(page))), rangeEnd, limit, revision };
    const message = pb.RangeRequest.encode(request).finish();
    connection.call('/etcdserverpb.KV/Range', message, { data, ended });
  };
}

/** Counts the keys and decodes only the last one, to minimize client CPU. */
function pageOf(message: Buffer) {
  const reader = protobuf.Reader.create(message);
  const fields: Buffer[] = [];
  let [length, lastStart, lastEnd] = [0, 0, 0];
  while (reader.pos < reader.len) {
    const start = reader.pos;
    const tag = reader.uint32();
    reader.skipType(tag & 7);
    if (tag !== keyValueTag) fields.push(message.subarray(start, reader.pos));
    else [length, lastStart, lastEnd] = [length + 1, start, reader.pos];
  }
  const shortened = Buffer.concat([...fields, message.subarray(lastStart, lastEnd)]);
  const { header, count, more, kvs } = pb.RangeResponse.decode(StrictReader.over(shortened));
  return { header, count, more, length, last: new mvccpb.KeyValue(kvs[0]) };
}

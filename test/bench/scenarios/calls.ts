import { etcdserverpb as pb } from '../../../src/api/gen/etcd.js';
import { api, mokv } from '../../../src/api/gen/messages.js';
import { keysService, kvService } from '../../../src/api/services.ts';
import { keyAt, keyPrefix } from '../load/key-source.ts';
import { placeholderKey } from '../load/message-template.ts';

/** A gRPC call template. Each call replaces every `placeholderKey` in the message with the load's next key. */
export interface Call {
  readonly path: string;
  readonly message: Uint8Array;
  /** Minimum size of a successful response. */
  readonly answerBytes?: number;
  /** The number of a message field that a successful response must contain. */
  readonly answerField?: number;
}

/** A call that streams changes to all keys. */
export interface WatchCall extends Pick<Call, 'path' | 'message'> {
  /** Whether to half-close after the request. False if the server would treat that as canceling the watch. */
  readonly requestEnds: boolean;
  /** The number of the repeated event field in a response. */
  readonly eventField: number;
}

const consistency = api.Consistency.CONSISTENCY_LINEARIZABLE;
/** All ranges start at the same key so that none runs past the end of the key space. */
const rangeStart = keyAt(1);

export const mokvCalls = {
  set: (value: Buffer, key = placeholderKey): Call => ({
    path: kvService.set.path,
    message: api.SetRequest.encode({ key, value }).finish(),
  }),
  get: (value: Buffer, key = placeholderKey): Call => ({
    path: kvService.get.path,
    message: api.GetRequest.encode({ key, consistency }).finish(),
    answerBytes: value.length,
  }),
  range: (value: Buffer, count: number): Call => {
    const range = { start: rangeStart, end: keyAt(1 + count) };
    const message = mokv.v1.RangeRequest.encode({ range, limit: count, consistency }).finish();
    return { path: keysService.range.path, message, answerBytes: count * value.length };
  },
  watch: {
    path: keysService.watch.path,
    message: mokv.v1.WatchRequest.encode({ range: { prefix: keyPrefix } }).finish(),
    requestEnds: true,
    eventField: 3,
  } satisfies WatchCall,
};

/** Encodes `length` sets with consecutive IDs starting at `firstId`. */
export function pipelineMessage(value: Buffer, firstId: number, length: number): Uint8Array {
  const operation = { set: { key: placeholderKey, value } };
  const operations = Array.from({ length }, (_, at) => ({ id: firstId + at, operation }));
  return mokv.v1.PipelineRequest.encode({ operations }).finish();
}

/** The etcd key range that covers all benchmark keys. */
export const allKeys = { key: Buffer.from(keyPrefix), rangeEnd: Buffer.from(`${keyPrefix}~`) };

export const etcdCalls = {
  put: (value: Buffer, key = placeholderKey): Call => ({
    path: '/etcdserverpb.KV/Put',
    message: pb.PutRequest.encode({ key: Buffer.from(key), value }).finish(),
  }),
  get: (value: Buffer, key = placeholderKey): Call =>
    etcdRange({ key: Buffer.from(key) }, value.length),
  /** Uses a range end instead of a limit, because etcd counts all keys in the range regardless of the limit. */
  range: (value: Buffer, count: number): Call => {
    const range = { key: Buffer.from(rangeStart), rangeEnd: Buffer.from(keyAt(1 + count)) };
    return etcdRange(range, count * value.length);
  },
  puts: (value: Buffer, length: number): Call => {
    const requestPut = { key: Buffer.from(placeholderKey), value };
    return etcdTxn({ success: Array.from({ length }, () => ({ requestPut })) });
  },
  /** Compares one key and puts another. */
  compareAndPut: (value: Buffer): Call => {
    const key = Buffer.from(placeholderKey);
    const { CompareResult, CompareTarget } = pb.Compare;
    const isThere = {
      key,
      target: CompareTarget.MOD,
      result: CompareResult.GREATER,
      modRevision: 0,
    };
    return etcdTxn({ compare: [isThere], success: [{ requestPut: { key, value } }] });
  },
  watch: {
    path: '/etcdserverpb.Watch/Watch',
    message: pb.WatchRequest.encode({ createRequest: allKeys }).finish(),
    requestEnds: false,
    eventField: 11,
  } satisfies WatchCall,
};

function etcdRange(request: pb.IRangeRequest, answerBytes: number): Call {
  const message = pb.RangeRequest.encode(request).finish();
  return { path: '/etcdserverpb.KV/Range', message, answerBytes };
}

/** With no failure branch, the response contains `responses` only if the comparisons succeeded. */
function etcdTxn(request: pb.ITxnRequest): Call {
  const message = pb.TxnRequest.encode(request).finish();
  return { path: '/etcdserverpb.KV/Txn', message, answerField: 3 };
}

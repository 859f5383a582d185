import type { api } from '../../../api/gen/messages.js';
import { kvService } from '../../../api/services.ts';
import { type Rpc, serverStream, unary } from '../grpc/rpc.ts';
import type { LocalNode } from '../local-node.ts';
import { namedRange, readOf } from '../store/key-uses.ts';
import type { StoreService } from '../store/store-service.ts';
import {
  consistencyOf,
  deleteWriteOf,
  isPlainRead,
  keyOf,
  setWriteOf,
} from './command-of-request.ts';
import { operationRules, writeRpc } from './key-rpc.ts';
import { listKeys } from './range-keys.ts';
import { deleteResponseOf, getResponseOf, setResponseOf } from './response-of-outcome.ts';

/** Implements api.KV, the API of mökv (the Go project), with additional message fields. */
export function kvRpcs(store: StoreService): Rpc[] {
  const { node } = store;
  const allKeys = namedRange({});
  return [
    unary({
      method: kvService.get,
      onLeader: 'ifNeeded',
      awaitsLog: isPlainRead,
      ...operationRules(({ key }: api.GetRequest) => ({ type: 'get', key: keyOf(key) })),
      handle: (request, call) =>
        store
          .get(call, keyOf(request.key), consistencyOf(request))
          .then((found) => getResponseOf(request, found, node)),
    }),
    writeRpc(store, kvService.set, setWriteOf, setResponseOf),
    writeRpc(store, kvService.delete, deleteWriteOf, deleteResponseOf),
    serverStream({
      method: kvService.list,
      awaitsLog: isPlainRead,
      requires: { type: 'someKey', actions: ['consume'] },
      audit: { type: 'keys', usesOf: () => [readOf('list', allKeys)] },
      handle: (request, stream, call) =>
        store.list(
          call,
          { range: allKeys, consistency: consistencyOf(request), reader: stream.reader },
          (listing) => listKeys(listing, node, stream),
        ),
    }),
    unary({
      method: kvService.getServers,
      requires: { type: 'anyGrant' },
      handle: () => ({
        servers: serversOf(node),
        clusterId: node.status().raft.cluster?.id ?? '',
      }),
    }),
  ];
}

function serversOf(node: LocalNode): api.IServer[] {
  const { configuration, leader } = node.status().raft;
  return configuration.servers.map((server) => ({
    id: server.id,
    rpcAddr: node.clientAddressOf(server),
    isLeader: server.id === leader?.id,
  }));
}

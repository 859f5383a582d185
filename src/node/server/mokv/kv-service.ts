import type { api } from '../../../api/gen/messages.js';
import { kvService } from '../../../api/services.ts';
import { type Rpc, serverStream, unary } from '../grpc/rpc.ts';
import type { LocalNode } from '../local-node.ts';
import { namedRange, readAccessOf } from '../store/key-access.ts';
import type { Found } from '../store/store-reads.ts';
import type { StoreService } from '../store/store-service.ts';
import { encodeGetResponse } from './get-response.ts';
import { operationRules, writeRpc } from './key-rpc.ts';
import { listKeys } from './range-keys.ts';
import { isPlainRead, toConsistency, toDeleteWrite, toSetWrite, toStoreKey } from './requests.ts';
import { toDeleteResponse, toSetResponse } from './responses.ts';

/** Implements api.KV, the API of mökv (the Go project), with additional message fields. */
export function kvRpcs(store: StoreService): Rpc[] {
  const { node } = store;
  const allKeys = namedRange({});
  return [
    unary<api.GetRequest, Found>({
      method: kvService.get,
      onLeader: 'ifNeeded',
      awaitsLog: isPlainRead,
      ...operationRules(({ key }: api.GetRequest) => ({ type: 'get', key: toStoreKey(key) })),
      handle: (request, call) => store.get(call, toStoreKey(request.key), toConsistency(request)),
      encode: (found) => encodeGetResponse(found, node),
    }),
    writeRpc(store, kvService.set, toSetWrite, toSetResponse),
    writeRpc(store, kvService.delete, toDeleteWrite, toDeleteResponse),
    serverStream({
      method: kvService.list,
      awaitsLog: isPlainRead,
      requires: { type: 'someKey', actions: ['consume'] },
      audit: { type: 'keys', usesOf: () => [readAccessOf('list', allKeys)] },
      handle: (request, stream, call) =>
        store.list(
          call,
          { range: allKeys, consistency: toConsistency(request), reader: stream.reader },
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

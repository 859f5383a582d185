import { api } from '../../../src/api/gen/messages.js';
import { clusterService, keysService, kvService } from '../../../src/api/services.ts';
import { connect } from '../../../src/client/connect.ts';
import type { KvClient } from '../../../src/client/kv-client.ts';
import { kvMethods } from '../../../src/node/server/etcd/kv-service.ts';
import { watchMethod } from '../../../src/node/server/etcd/watch-service.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import { orFailure } from '../../../src/shared/failures.ts';
import { parseEndpoint } from '../../../src/shared/net/host-port.ts';
import { secretKey as key, secretPattern } from './access-checker.ts';
import { type Identity, NodeConnection, type Receive } from './access-connection.ts';

/** The key that users with the secret may also write. */
export const writableKey = 'own';

/** One way to use a right. */
export interface Probe {
  readonly api: string;
  readonly isWrite?: boolean;
  /** Whether a node answers it without asking the leader. */
  readonly isLocal?: boolean;
  /** Repeats almost without a pause, so that a call is in flight whenever the rules change. */
  readonly isEager?: boolean;
  /** Calls `served` only for responses that need the right, and resolves when the call has ended. */
  run(served: Receive): Promise<void>;
  close?(): Promise<void>;
}

const range = { prefix: key };
const stale = { consistency: api.Consistency.CONSISTENCY_STALE };
const endless = { isEndless: true };
const write = { key: writableKey, value: Buffer.from('x') };
const etcdKey = { key: Buffer.from(key) };
const hasSecret = (response: string) => response.search(secretPattern) >= 0;

/** `lastRevision` is that of the latest secret. */
export function keyProbes(node: NodeConnection, lastRevision: () => number): Probe[] {
  const reads: Record<string, Probe['run']> = {
    get: (see) => node.call(kvService.get, { key }, see),
    'stale get': (see) => node.call(kvService.get, { key, ...stale }, see),
    'get on a new connection': async (see) => {
      using fresh = new NodeConnection(node.endpoint, node.identity);
      await fresh.call(kvService.get, { key }, see);
    },
    list: (see) => node.call(kvService.list, {}, see),
    'stale range': (see) => node.call(keysService.range, { range, ...stale }, see),
    watch: (see) => node.call(keysService.watch, { range }, see, endless),
    'watch from the past': (see) =>
      node.call(keysService.watch, { range, fromRevision: lastRevision() }, (response) => {
        see(response);
        return hasSecret(response);
      }),
    'pipelined get': (see) => node.pipeline({ get: { key } }, see),
    txn: (see) => node.call(keysService.txn, { success: [{ get: { key } }] }, see),
    'etcd range': (see) => node.call(kvMethods.range, etcdKey, see),
    'etcd watch': (see) =>
      node.call(
        watchMethod,
        { createRequest: etcdKey },
        (response) => {
          see(response);
          // etcd cancels a watch within its stream, which stays open.
          return watchMethod.responseDeserialize(Buffer.from(response, 'latin1')).canceled;
        },
        endless,
      ),
    'stale HTTP GET': (see) => node.httpGet(`/v1/keys/${key}?stale`, see),
  };
  const writes: Record<string, Probe['run']> = {
    'pipelined set': (served) => node.pipeline({ set: write }, served),
    'txn with a set': (served) =>
      node.call(keysService.txn, { success: [{ set: write }, { get: { key } }] }, served),
  };
  return [
    // A user with another permission gets an empty list instead of an error.
    ...Object.entries(reads).map(([api, read]) => ({
      api,
      isLocal: api.startsWith('stale'),
      run: (served: Receive) => read((response) => void (hasSecret(response) && served(response))),
    })),
    ...Object.entries(writes).map(([api, run]) => ({ api, run, isWrite: true })),
  ];
}

export function eventProbes(node: NodeConnection): Probe[] {
  const { events } = clusterService;
  return [
    { api: 'events', isLocal: true, run: (served) => node.call(events, { last: 5 }, served) },
    {
      api: 'followed events',
      run: (served) => node.call(events, { last: 1, follow: true }, served, endless),
    },
  ];
}

/** An administrator's job, which keeps pushing its copy of the policy to one node. */
export function policyJob({ endpoint, identity }: NodeConnection, policy: string): Probe {
  const at = parseEndpoint(endpoint);
  let client: KvClient | undefined;
  const close = async () => {
    await client?.close();
    client = undefined;
  };
  const run = async (served: Receive) => {
    client ??= await connectAs(identity, endpoint, { failFast: true });
    const result = await orFailure(client.access.setPolicy({ policy }, { at }));
    if (!(result instanceof MokvError)) served('');
    // A new client has no backoff, so it reaches a returning node before that has caught up.
    else if (result.code === 'UNAVAILABLE') await close();
  };
  return { api: 'setPolicy', isEager: true, run, close };
}

export function connectAs(
  { ca, cert = '', key = '' }: Identity,
  target: string,
  options: { readonly failFast?: boolean; readonly timeoutMs?: number },
): Promise<KvClient> {
  const pems = { ca: Buffer.from(ca), cert: Buffer.from(cert), key: Buffer.from(key) };
  return connect(target, { ...pems, ...options });
}

import { divergedNodeError } from '../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../shared/errors.ts';
import { formatHostPort } from '../../shared/net/host-port.ts';
import type { Footprint } from '../kv/footprint.ts';
import { SnapshotReader } from '../kv/snapshot/snapshot-reader.ts';
import type { SnapshotMeta } from '../raft/entry.ts';
import type { Replica } from '../replica/replica.ts';
import type { AdmittedConnection } from '../replica/transport/raft-listener.ts';
import { RaftTransport } from '../replica/transport/raft-transport.ts';
import type { TransportEvent } from '../replica/transport/transport-event.ts';
import { checkStoreFits } from '../runtime/memory/check-fit.ts';
import type { Shutdown } from '../runtime/shutdown.ts';
import { peerSecurity } from '../security/tls/peer-tls.ts';
import { checkGoEntries, keylessSnapshotError } from './go-compat.ts';
import type { BaseParts } from './node-parts.ts';

export interface PeerTransportOptions extends BaseParts {
  /** Returns the replica, which is created after the transport. It is not called until the first message arrives. */
  replica(): Replica;
  /** Whether this node has diverged, in which case its snapshots must not be sent to peers. */
  isDiverged(): boolean;
  /** Accepts a connection over which a peer forwards client calls. */
  acceptCalls(connection: AdmittedConnection): void;
}

/** Starts the Raft transport, using this node's peer certificate. */
export function startPeerTransport(
  shutdown: Shutdown,
  options: PeerTransportOptions,
): RaftTransport {
  const { config, log, storage, replica, gossip } = options;
  const { certificates, authorization, revocations } = options;
  // Only a cluster without a cluster ID can have Go mökv members. Once it has an ID, the Raft core rejects requests
  // from Go nodes.
  const isGoMember = (id: string) =>
    !transport.speaksMokv(id) && replica().status().cluster === undefined;
  const transport: RaftTransport = new RaftTransport({
    id: config.nodeName,
    get address() {
      return formatHostPort(config.advertised.rpc);
    },
    get gossipAddress() {
      return formatHostPort(config.advertised.gossip);
    },
    settings: {
      get rpcTimeoutMs() {
        return replica().settings.rpcTimeoutMs;
      },
    },
    security: certificates && peerSecurity(certificates, authorization, revocations),
    random: Math.random,
    lastSeen: (id) => gossip.rpcAddressOf(id),
    openSnapshot: async (meta) => {
      if (options.isDiverged()) throw divergedNodeError(config.nodeName);
      return { sizeBytes: await storage.snapshotSize(meta), chunks: storage.readSnapshot(meta) };
    },
    receiveSnapshot: (meta, sizeBytes, chunks) => receiveSnapshot(options, meta, sizeBytes, chunks),
    willReject: (request) => replica().willReject(request),
    onMessage: (message) => {
      options.seenCluster.hear(message);
      const isFromGo = message.type === 'appendEntries' && isGoMember(message.from);
      const reason = isFromGo ? checkGoEntries(message, log) : undefined;
      if (reason === undefined) replica().receive(message);
      else abandonJoin(options, reason);
    },
    onDisconnected: (id) => replica().peerDisconnected(id),
    onFailed: (to, rpcId) => replica().rpcFailed(to, rpcId),
    acceptCalls: options.acceptCalls,
    log: ({ type, ...facts }) =>
      log[type === 'peerConnected' ? 'debug' : 'warn'](facts, logMessages[type]),
  });
  shutdown.add(() => transport.close());
  return transport;
}

/** Leaves the gossip pool and fails the node because it cannot load the cluster's data. */
function abandonJoin({ gossip, onFailure }: BaseParts, reason: unknown): void {
  void gossip.withdraw().finally(() => onFailure(reason));
}

/**
 * Stops the node with a fatal error if an incoming snapshot would not fit in memory, even after dropping the current
 * store. A joining node or a temporary replica also leaves the gossip pool.
 */
function checkSnapshotFits(options: PeerTransportOptions, snapshot: Footprint): void {
  const { config, replica, onFailure } = options;
  try {
    checkStoreFits(config.memory, snapshot);
  } catch (error) {
    if (options.isTemporary || replica().status().lastIndex === 0) abandonJoin(options, error);
    else onFailure(error);
    throw error;
  }
}

/** Stores a snapshot only if it can be loaded, because a node with a broken snapshot could not start. */
async function receiveSnapshot(
  options: PeerTransportOptions,
  meta: SnapshotMeta,
  sizeBytes: number,
  chunks: AsyncIterable<Uint8Array>,
): Promise<void> {
  const reader = new SnapshotReader(meta.index, 'verify');
  // A node that restarts from this snapshot never applies the purges that it covers.
  const sink = await options.storage.createSnapshot({ ...meta, eraseThrough: meta.index });
  try {
    for await (const chunk of chunks) {
      reader.push(chunk);
      checkSnapshotFits(options, { bytes: sizeBytes, heapBytes: reader.heapBytes });
      await sink.write(chunk);
    }
    reader.checkEnd();
    // Go mökv snapshots contain values without keys and cannot be loaded. If all the values are empty or consist of NUL
    // bytes, the data still parses as an empty store, so reject that case explicitly.
    if (!reader.hasHeader && reader.keys === 0)
      throw new MokvError('CORRUPT', 'the snapshot has no keys');
    await sink.commit();
  } catch (error) {
    await sink.abort();
    const isUnreadable = error instanceof MokvError && error.code === 'CORRUPT';
    if (!isUnreadable || reader.hasHeader || meta.cluster !== undefined) throw error;
    const reason = keylessSnapshotError(error);
    // Abort only if this node is still joining. An existing member keeps running, because a later leader may send it a
    // readable snapshot.
    if (options.replica().status().lastIndex === 0) abandonJoin(options, reason);
    throw reason;
  }
}

const logMessages: Readonly<Record<TransportEvent['type'], string>> = {
  peerConnected: 'peer connected',
  peerFailed: 'peer failed',
  connectionRefused: 'raft connection refused',
  connectionBroken: 'raft connection broken',
  snapshotLost: 'snapshot not received',
};

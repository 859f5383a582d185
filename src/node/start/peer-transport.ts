import { X509Certificate } from 'node:crypto';
import { nodeIdOfCertificate } from '../../pki/certificate-names.ts';
import { inspectCertificate, mayServe } from '../../pki/inspect-certificate.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { formatHostPort } from '../../shared/host-port.ts';
import type { Logger } from '../../shared/logger.ts';
import { type AuditLog, auditCertificate } from '../audit/audit-log.ts';
import type { NodeConfig } from '../config/node-config.ts';
import { SnapshotReader } from '../kv/snapshot-reader.ts';
import type { SnapshotMeta } from '../raft/entry.ts';
import type { RaftSettings } from '../raft/settings.ts';
import type { Replica } from '../replica/replica.ts';
import { userOfCertificate } from '../server/access/authentication.ts';
import type { Authorization } from '../server/access/authorization.ts';
import { followFiles } from '../server/access/file-watcher.ts';
import { loadTlsCredentials } from '../server/access/tls-credentials.ts';
import type { Storage } from '../storage/storage.ts';
import type { AdmittedConnection } from '../transport/raft-listener.ts';
import { RaftTransport } from '../transport/raft-transport.ts';
import type { TransportEvent } from '../transport/transport-event.ts';
import type { TransportSecurity } from '../transport/transport-security.ts';
import { checkGoEntries, snapshotWithoutKeys } from './go-cluster.ts';
import type { Revocations } from './revocations.ts';
import type { Shutdown } from './shutdown.ts';

export interface PeerTransportOptions {
  readonly config: NodeConfig;
  readonly log: Logger;
  readonly settings: RaftSettings;
  readonly authorization: Authorization;
  readonly storage: Storage;
  readonly revocations: Revocations | undefined;
  readonly audit: AuditLog;
  /** Functions that read files again when an operator reloads the node. */
  readonly reloads: (() => Promise<void>)[];
  /** The address at which the gossip pool has this peer. */
  lastSeen(id: string): string | undefined;
  /** Only called when messages arrive, because the replica is created after the transport. */
  replica(): Replica;
  /** The same as in RaftTransportOptions. */
  acceptCalls(connection: AdmittedConnection): void;
  /** The cluster is one of mökv whose data this node cannot take. May be called again. */
  onCannotJoin(reason: MokvError): void;
}

/** Raft's connections to the other nodes, with the peer identity of this one. */
export async function startPeerTransport(
  shutdown: Shutdown,
  options: PeerTransportOptions,
): Promise<RaftTransport> {
  const { config, log, settings, storage, replica, lastSeen, onCannotJoin } = options;
  // A cluster with an id has no nodes of mökv, and the core refuses their requests.
  const isGoMember = (id: string) =>
    !transport.speaksMokv(id) && replica().status().cluster === undefined;
  const transport: RaftTransport = new RaftTransport({
    id: config.nodeName,
    address: formatHostPort(config.advertised.rpc),
    settings,
    security: await peerSecurity(shutdown, options),
    random: Math.random,
    lastSeen,
    openSnapshot: async (meta) => ({
      sizeBytes: await storage.snapshotSize(meta),
      chunks: storage.readSnapshot(meta),
    }),
    receiveSnapshot: (meta, _sizeBytes, chunks) =>
      receiveSnapshot(storage, meta, chunks, (reason) => {
        // A member that lags can still get a snapshot from a later mokv leader.
        if (replica().status().lastIndex === 0) onCannotJoin(reason);
      }),
    willRefuse: (request) => replica().willRefuse(request),
    onMessage: (message) => {
      const isOfGo = message.type === 'appendEntries' && isGoMember(message.from);
      const reason = isOfGo ? checkGoEntries(message, log) : undefined;
      if (reason === undefined) replica().receive(message);
      else onCannotJoin(reason);
    },
    onDisconnected: (id) => replica().peerDisconnected(id),
    onFailed: (to, rpcId) => replica().rpcFailed(to, rpcId),
    acceptCalls: options.acceptCalls,
    log: (event) => logTransportEvent(log, event),
  });
  shutdown.add(() => transport.close());
  return transport;
}

/** Stores a snapshot only if it can be loaded, because a node with a broken snapshot could not start. */
async function receiveSnapshot(
  storage: Storage,
  meta: SnapshotMeta,
  chunks: AsyncIterable<Uint8Array>,
  onWithoutKeys: (reason: MokvError) => void,
): Promise<void> {
  const reader = new SnapshotReader(meta.index);
  const sink = await storage.createSnapshot(meta);
  try {
    for await (const chunk of chunks) {
      reader.push(chunk);
      await sink.write(chunk);
    }
    reader.finish();
    // Values that are empty or all zeros look like a snapshot of nothing.
    if (!reader.hasHeader && reader.keys === 0) throw new MokvError('CORRUPT', 'it has no keys');
    await sink.commit();
  } catch (error) {
    await sink.abort();
    const isUnreadable = error instanceof MokvError && error.code === 'CORRUPT';
    if (!isUnreadable || reader.hasHeader || meta.cluster !== undefined) throw error;
    const reason = snapshotWithoutKeys(error);
    onWithoutKeys(reason);
    throw reason;
  }
}

/**
 * Returns undefined for a node without TLS, where everybody who reaches the port may speak Raft. Otherwise a peer
 * needs a certificate that names a node (`mokv://peer/<id>`), or one of a user with the right `peer` on the cluster,
 * as mökv nodes have. The right to read keys is not enough.
 */
async function peerSecurity(
  shutdown: Shutdown,
  { config, log, authorization, revocations, reloads, audit }: PeerTransportOptions,
): Promise<TransportSecurity | undefined> {
  if (config.security === undefined) return undefined;
  const { security } = config;
  const loaded = () => loadPeerCredentials(security);
  let credentials = await loaded();
  const load = async (): Promise<void> => {
    const next = await loaded();
    auditCertificate(audit, 'peer', credentials.dialling, next.dialling);
    credentials = next;
  };
  const watcher = followFiles({
    files: credentials.files,
    what: 'peer certificate',
    ...{ log, load },
  });
  shutdown.add(() => watcher.close());
  reloads.push(() => watcher.reload());
  return {
    options: () => credentials.dialling,
    listenerOptions: () => credentials.listening,
    nodeIdOf: nodeIdOfCertificate,
    refusalOf: (certificate) => {
      if (nodeIdOfCertificate(certificate) !== undefined) return undefined;
      try {
        const user = userOfCertificate(certificate.toLegacyObject(), Date.now());
        if (authorization.policy.mayCluster(user, 'peer')) return undefined;
        return `its certificate names no node, and user "${user}" has no right to be a peer`;
      } catch (error) {
        return messageOf(error);
      }
    },
    revocationOf: (socket) => revocations?.refusalOf(socket),
  };
}

/**
 * mökv's configuration has a client's certificate as that of the peer, which nobody accepts from a server. Then peers
 * that dial are shown the server certificate, as mökv does it.
 */
async function loadPeerCredentials({
  peerTls,
  serverTls,
  tlsProtocol,
}: NonNullable<NodeConfig['security']>) {
  const now = new Date();
  const dialling = await loadTlsCredentials(peerTls, tlsProtocol, now.getTime());
  const files = [peerTls.certFile, peerTls.keyFile, peerTls.caFile];
  if (mayServe(inspectCertificate(new X509Certificate(dialling.cert), now), 'serverAuth')) {
    return { dialling, listening: dialling, files };
  }
  const shown = { ...serverTls, caFile: peerTls.caFile };
  const listening = await loadTlsCredentials(shown, tlsProtocol, now.getTime());
  return { dialling, listening, files: [...files, shown.certFile, shown.keyFile] };
}

function logTransportEvent(log: Logger, { type, ...facts }: TransportEvent): void {
  switch (type) {
    case 'peerConnected':
      log.debug(facts, 'peer connected');
      break;
    case 'peerFailed':
      log.warn(facts, 'peer failed');
      break;
    case 'connectionRefused':
      log.warn(facts, 'raft connection refused');
      break;
    case 'connectionBroken':
      log.warn(facts, 'raft connection broken');
      break;
    case 'snapshotLost':
      log.warn(facts, 'snapshot not received');
      break;
  }
}

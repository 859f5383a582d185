import { join } from 'node:path';
import { getHeapStatistics } from 'node:v8';
import { clusterVersions } from '../../shared/cluster-identity.ts';
import { MokvError } from '../../shared/errors.ts';
import { formatHostPort } from '../../shared/host-port.ts';
import type { Logger } from '../../shared/logger.ts';
import { sha256Of } from '../../shared/sha256.ts';
import { Shutdown } from '../../shared/shutdown.ts';
import { buildText } from '../../shared/version.ts';
import { openAudit } from '../audit/open-audit.ts';
import type { NodeConfig } from '../config/node-config.ts';
import { heapShortage } from '../config/warnings.ts';
import { Forwarding } from '../forwarding/forwarding.ts';
import { GossipAccess } from '../membership/gossip-access.ts';
import { Membership } from '../membership/membership.ts';
import { retire } from '../membership/retire.ts';
import type { Alarms } from '../observability/alarms.ts';
import { watchFilesBeside } from '../observability/file-alarms.ts';
import type { NodeLogger } from '../observability/logger.ts';
import { createMetrics, type Metrics } from '../observability/metrics.ts';
import { Statistics } from '../observability/operation-statistics.ts';
import { watchProgress } from '../observability/progress-alarms.ts';
import { logCatchUp, Readiness, type ReadinessState } from '../observability/readiness.ts';
import { type ForeignCluster, replicaObserver } from '../observability/replica-observer.ts';
import { Pacer } from '../pacer/pacer.ts';
import type { DurableState } from '../raft/persistence.ts';
import { Raft } from '../raft/raft.ts';
import { defaultRaftSettings, withElectionTimeout } from '../raft/settings.ts';
import type { ReplicaPorts } from '../replica/ports.ts';
import { Replica } from '../replica/replica.ts';
import { defaultSnapshotLimits } from '../replica/snapshots.ts';
import { startTicking } from '../replica/ticker.ts';
import { type Authorization, openAuthorization } from '../server/access/authorization.ts';
import { allowAll } from '../server/access/insecure-access.ts';
import { policyChange } from '../server/access/policy-file.ts';
import { policyCopyIn } from '../server/access/rule-files.ts';
import type { LocalNode } from '../server/local-node.ts';
import type { Reserve } from '../storage/reserve.ts';
import type { Storage } from '../storage/storage.ts';
import { type CertificatesOptions, followCertificates } from '../tls/certificates.ts';
import { followRevocations, type RevocationsOptions } from '../tls/revocations.ts';
import type { RaftTransport } from '../transport/raft-transport.ts';
import { Administration } from './administration.ts';
import { NodeFailure } from './failure.ts';
import { inspectionOf } from './inspection.ts';
import { ChangeFeed, clientAddresses, localNodeOf } from './local-node.ts';
import { startPeerTransport } from './peer-transport.ts';
import {
  loadingLog,
  loadStore,
  openData,
  type ReceivedStores,
  replicaDisk,
} from './replica-disk.ts';
import { openBackups, startBackups } from './start-backups.ts';
import { checkGossipKey, startGossip } from './start-gossip.ts';
import { type StartServicesOptions, startServices } from './start-services.ts';
import { openComparison, startVerification } from './start-verification.ts';

const limits = {
  /**
   * With the 3 s for the last log lines, this is less than the 30 s after which Kubernetes kills a container. It has
   * room for the calls under way and for four syncs of a slow disk.
   */
  stopMs: 25_000,
} as const;

export interface StartNodeOptions {
  readonly config: NodeConfig;
  /** The value of each configuration key, without secrets, for operators. */
  readonly configuration: Readonly<Record<string, string>>;
  readonly logger: NodeLogger;
  /** The same that a log file heeds. */
  readonly reserve: Reserve;
  /** No cluster can have this node as a member, because its certificates were made by this start. */
  readonly isUnknown: boolean;
  /**
   * Called when the node cannot continue because its disk failed or an invariant is broken. It serves nothing any
   * more.
   */
  onFailure(error: unknown): void;
  /** Called when the node has left the cluster at somebody's request, so that the caller stops it. */
  onLeft(): void;
}

export interface RunningNode {
  /** Whether the node knows a leader and has caught up, so that it answers reads and writes. */
  isReady(): boolean;
  /** Whether the node is ready, and if not, why. */
  readiness(): ReadinessState;
  /** Reads certificates and access control files again. Errors are logged, and the old content stays in force. */
  reload(): Promise<void>;
  /** The metrics of the node in the text format of Prometheus, without those of the process. */
  metrics(): Promise<string>;
  /** Makes the node fail for a reason that it cannot see itself. */
  fail(error: unknown): void;
  /** Waits for calls under way, then closes everything in reverse order. Rejects if that takes too long. */
  stop(): Promise<void>;
}

interface StartedParts extends Omit<RunningNode, 'fail' | 'stop'> {
  /** A pod waits until the cluster can spare it. That has no deadline but the one of Kubernetes. */
  awaitTurnToStop(): Promise<void> | undefined;
}

/** Starts the parts of a node in order. If one cannot start, stops the others in reverse order. */
export async function startNode(options: StartNodeOptions): Promise<RunningNode> {
  const shutdown = new Shutdown();
  const deadline = { ms: limits.stopMs, dataDir: options.config.dataDir };
  const failure = new NodeFailure(options.onFailure);
  try {
    const { awaitTurnToStop, ...controls } = await startParts(shutdown, failure, {
      ...options,
      onFailure: failure.raise,
    });
    const stop = async (): Promise<void> => {
      try {
        await awaitTurnToStop();
      } finally {
        await shutdown.stop(deadline);
      }
    };
    return { ...controls, fail: failure.raise, stop };
  } catch (error) {
    await shutdown.stop(deadline);
    throw error;
  }
}

async function startParts(
  shutdown: Shutdown,
  failure: NodeFailure,
  options: StartNodeOptions,
): Promise<StartedParts> {
  const { config, onFailure: fail } = options;
  const { log } = options.logger;
  const metrics = createMetrics();
  const reloads: (() => Promise<void>)[] = [];
  warnOfShortHeap(config, log);
  await checkGossipKey(config);
  const { storage, durable } = await openData(options);
  shutdown.addWriter(() => storage.close());
  await storage.watchFiles();
  await options.reserve.keepFor(config.dataDir);
  const { audit, journal, alarms } = await openAudit(shutdown, { ...options, log, metrics });
  shutdown.add(watchFilesBeside(alarms, options.logger));
  const authorization = await accessControlOf(config, { log, metrics, audit });
  shutdown.add(() => authorization.close());

  const access = new GossipAccess(config.nodeName, options.onLeft);
  const tls = await followTlsFiles(shutdown, { config, log, journal, audit, reloads });
  const received: ReceivedStores = new WeakMap();
  const isOutvoted = (): boolean => comparison?.isOutvoted ?? false;
  const transport = startPeerTransport(shutdown, {
    onCannotJoin: (reason) => void access.withdraw().finally(() => fail(reason)),
    lastSeen: (id: string) => access.rpcAddressOf(id),
    ...{ config, log, authorization, storage, received, isOutvoted, ...tls },
    ...{ replica: () => replica, acceptCalls: (connection) => forwarding.accept(connection) },
  });
  const changes = new ChangeFeed();
  const observer = replicaObserver({
    ...{ nodeId: config.nodeName, log, metrics, journal, changes },
    onApplied: (store) => comparison?.applied(store),
    onLeaderKnown: () => setImmediate(() => readiness.look()),
    onClaimed: (event) =>
      hasBootstrapConfiguration(replica) && fail(bootstrappedTwice(options, event)),
  });
  const parts = { ...options, log, storage, durable, received, transport, observer, failure };
  const replica = await openReplica(shutdown, parts);
  const comparison = await openComparison({ config, log, alarms, replica });
  shutdown.add(startTicking(monotonicMs, () => replica.tick()));
  const membership = new Membership(replica, (peer, term) => transport.probe(peer, term));
  const node = localNodeOf(config.nodeName, replica, changes, {
    clientAddressOf: clientAddresses(config, access),
    isOutvoted,
  });
  audit.clusterId = () => node.clusterId;
  const forwarding = startForwarding(shutdown, { config, node, replica, transport });
  const { readiness, statistics } = startObserving(shutdown, node, log, alarms);
  const administration = new Administration({
    ...options,
    ...{ journal, replica, membership, readiness, reloads, ...tls },
  });
  shutdown.add(() => administration.close());
  journal.record({ type: 'start', text: `${config.nodeName} started, mokv ${buildText()}` });
  const backups = await openBackups({ ...options, node, readiness, journal, log, metrics });
  await startServices(shutdown, {
    ...options,
    ...{ log, metrics, authorization, ...tls, node, membership, readiness, reloads, audit },
    ...{ forwarding, administration, journal, statistics, inspection: inspectionOf(replica) },
    ...{ gossip: access, backups, alarms, failure: failure.reason },
    acceptPeer: (socket) => transport.accept(socket),
  });
  const joining = { log, journal, audit, replica, transport, membership, access, onFailure: fail };
  const pod = await startGossip(shutdown, { ...options, ...joining });
  await startBackups(shutdown, backups, { config, replica, pool: access, onFailure: fail });
  startVerification(shutdown, comparison, { ...options, ...joining, alarms, storage });
  // This is added last, so that it runs first, while everything else still works.
  shutdown.add(() => retire({ id: config.nodeName, log, journal, readiness, replica, transport }));
  const awaitTurnToStop = () => pod?.awaitTurnToStop(() => failure.reason() !== undefined);
  return { ...controlsOf(readiness, administration, metrics), awaitTurnToStop };
}

interface ReplicaParts extends Pick<ReplicaPorts, 'observer'> {
  readonly failure: NodeFailure;
  readonly reserve: Reserve;
  readonly config: NodeConfig;
  readonly log: Logger;
  readonly storage: Storage;
  readonly durable: DurableState;
  readonly received: ReceivedStores;
  readonly transport: RaftTransport;
}

async function openReplica(shutdown: Shutdown, parts: ReplicaParts): Promise<Replica> {
  const { config, log, storage, durable, received, transport, observer, failure, reserve } = parts;
  const pacer = new Pacer();
  const replica: Replica = new Replica({
    id: config.nodeName,
    store: await loadStore(storage, durable.snapshot, loadingLog(log, monotonicMs)),
    // The clock of the core starts after the load, or its first write would seem to have hung for that long.
    raft: raftOf(config, durable),
    snapshotLimits: defaultSnapshotLimits,
    ports: {
      now: monotonicMs,
      wallClock: Date.now,
      defer: setImmediate,
      later: (delayMs, work) => setTimeout(work, delayMs),
      pacer,
      disk: replicaDisk(storage, pacer, loadingLog(log, monotonicMs), received),
      send: (message) => transport.send(message),
      readsBatches: (peer) => hasOnlyMokvNodes(replica) || transport.speaksMokv(peer),
      observer,
      fail: failure.raise,
    },
  });
  shutdown.add(() => replica.stop());
  failure.haltWith(() => {
    replica.stop();
    // The peers then elect a leader at once.
    void transport.close();
  });
  reserve.snapshotBytes = () => replica.store.bytes + replica.store.historyBytes;
  return replica;
}

function controlsOf(
  readiness: Readiness,
  administration: Administration,
  metrics: Metrics,
): Omit<RunningNode, 'fail' | 'stop'> {
  return {
    isReady: () => readiness.state().type === 'ready',
    readiness: () => readiness.state(),
    reload: () => administration.reload(),
    metrics: () => metrics.registry.metrics(),
  };
}

async function followTlsFiles(
  shutdown: Shutdown,
  options: CertificatesOptions & RevocationsOptions,
) {
  const certificates = await followCertificates(shutdown, options);
  return { certificates, revocations: await followRevocations(shutdown, options) };
}

interface ForwardingParts {
  readonly config: NodeConfig;
  readonly node: LocalNode;
  readonly replica: Replica;
  readonly transport: RaftTransport;
}

function startForwarding(
  shutdown: Shutdown,
  { config, node, replica, transport }: ForwardingParts,
): Forwarding {
  const forwarding = new Forwarding({
    node,
    callsPerUserMax: config.limits.writesPerUserMax,
    isMember: (id) => replica.isMember(id),
    dial: (leader, signal) => transport.dialForCalls(leader, signal),
  });
  shutdown.add(async () => forwarding.close());
  return forwarding;
}

function startObserving(
  shutdown: Shutdown,
  node: LocalNode,
  log: Logger,
  alarms: Alarms,
): { readonly readiness: Readiness; readonly statistics: Statistics } {
  const readiness = new Readiness(node);
  shutdown.add(() => readiness.close());
  shutdown.add(
    logCatchUp({ log, status: () => node.status(), isOver: () => readiness.hasCaughtUp }),
  );
  shutdown.add(watchProgress(alarms, () => node.status().raft));
  const statistics = new Statistics(() => node.status());
  shutdown.add(() => statistics.close());
  return { readiness, statistics };
}

function accessControlOf(
  { security, dataDir }: NodeConfig,
  { log, metrics, audit }: Pick<StartServicesOptions, 'log' | 'metrics' | 'audit'>,
): Promise<Authorization> {
  if (security === undefined) return allowAll();
  return openAuthorization({
    files: security.acl,
    copyFile: policyCopyIn(dataDir),
    log,
    onReloadFailed: () => {
      metrics.aclReloadFailed();
      audit.did('ReloadPolicy', {}, 'CONFIG');
    },
    onFilesChanged: ({ policy, model }, before) =>
      audit.did('ReloadPolicy', {
        ...{ policy_sha256: sha256Of(policy), model_sha256: sha256Of(model) },
        ...policyChange(before.policy, policy),
      }),
  });
}

function warnOfShortHeap({ limits }: NodeConfig, log: Logger): void {
  const reason = heapShortage(limits.storeBytesMax, getHeapStatistics().heap_size_limit);
  if (reason !== undefined) log.warn({ reason }, 'the store may outgrow the heap');
}

function raftOf(config: NodeConfig, durable: DurableState): Raft {
  return new Raft({
    id: config.nodeName,
    address: formatHostPort(config.advertised.rpc),
    settings: withElectionTimeout(defaultRaftSettings, config.electionTimeoutMs),
    random: Math.random,
    clusterVersion: clusterVersions.current,
    durable,
    now: monotonicMs(),
  });
}

/**
 * Whether the configuration is still that of the bootstrap, which may have been a mistake. If it was changed since,
 * for example by a recovery, somebody decided that this node is a cluster of its own, and it keeps running.
 */
function hasBootstrapConfiguration(replica: Replica): boolean {
  return replica.status().configurationIndex <= 1;
}

/** A cluster gets its id only without nodes of mökv, and takes none in afterwards. So no member need be reached. */
function hasOnlyMokvNodes({ store }: Replica): boolean {
  return store.clusterVersion >= clusterVersions.withId;
}

/** The error of a node that has bootstrapped a cluster of its own although another cluster has it as a member. */
function bootstrappedTwice(
  { config }: StartNodeOptions,
  { peer, clusterId, ownClusterId }: ForeignCluster,
) {
  const other = clusterId === undefined ? 'a cluster' : `cluster ${clusterId}`;
  const message = `${config.nodeName} founded cluster ${ownClusterId}, but ${peer.id} at ${peer.address} leads ${other} and counts on it as a member`;
  const kept = join(config.dataDir, `aside-${ownClusterId}`);
  return new MokvError('CONFIG', message, {
    hint: `nothing is lost; to join that cluster as an empty node, start with --set-aside ${ownClusterId}: the data is kept in ${kept}`,
  });
}

function monotonicMs(): number {
  return performance.now();
}

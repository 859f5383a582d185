import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { formatHostPort } from '../../shared/net/host-port.ts';
import { sha256Of } from '../../shared/sha256.ts';
import { formatBytes } from '../../shared/text/quantity.ts';
import { steadyTimeMs } from '../../shared/time/steady-time.ts';
import { unixTimeMs } from '../../shared/time/unix-time.ts';
import { buildText } from '../../shared/version.ts';
import { clientBytesOf } from '../config/fleet-limits.ts';
import type { NodeConfig } from '../config/node-config.ts';
import { memoryWarnings } from '../config/warnings.ts';
import { decodeTrustCommands } from '../kv/commands/command-codec.ts';
import { type LoggedTrust, noTrust, withTrustChange } from '../kv/trust.ts';
import { Spools } from '../maintenance/backup/spool.ts';
import { Admission } from '../membership/admission.ts';
import { GossipAccess } from '../membership/gossip-access.ts';
import { MemberChanges } from '../membership/member-changes.ts';
import { retire } from '../membership/retire.ts';
import { SeenCluster } from '../membership/seen-cluster.ts';
import { pollAlarms } from '../observability/alarms.ts';
import { diskAlarms } from '../observability/disk-alarms.ts';
import { pollFileAlarms } from '../observability/file-alarms.ts';
import { createMetrics } from '../observability/metrics.ts';
import { Statistics } from '../observability/operation-statistics.ts';
import { diagnose } from '../observability/progress-alarms.ts';
import { logCatchUp, Readiness, type ReadinessState } from '../observability/readiness.ts';
import { createReplicaObserver } from '../observability/replica-observer.ts';
import { storeAlarms } from '../observability/store-alarms.ts';
import { type Entry, entryTypes } from '../raft/entry.ts';
import type { DurableState } from '../raft/persistence.ts';
import { Raft } from '../raft/raft.ts';
import { defaultRaftSettings, withElectionTimeout, withLogBytes } from '../raft/settings.ts';
import type { ReplicaPorts } from '../replica/ports.ts';
import { Replica } from '../replica/replica.ts';
import { snapshotLimitsOf } from '../replica/snapshots.ts';
import { startTicking } from '../replica/ticker.ts';
import type { RaftTransport } from '../replica/transport/raft-transport.ts';
import type { Logger } from '../runtime/logger.ts';
import { computeStoreBudget } from '../runtime/memory/budget.ts';
import { monitorHeadroom } from '../runtime/memory/headroom.ts';
import { computeMemberBudget } from '../runtime/memory/member-budget.ts';
import { MemoryPool } from '../runtime/memory/pool.ts';
import { StoreQuota } from '../runtime/memory/store-quota.ts';
import { Pacer } from '../runtime/pacer/pacer.ts';
import { Shutdown } from '../runtime/shutdown.ts';
import { openAudit } from '../security/audit/open-audit.ts';
import { ManagedNode } from '../security/managed/managed-node.ts';
import { watchCertificates } from '../security/tls/certificates.ts';
import { watchRevocations } from '../security/tls/revocations.ts';
import { type Authorization, openAuthorization } from '../server/access/authorization.ts';
import { allowAll } from '../server/access/insecure-access.ts';
import { policyChange } from '../server/access/policy-file.ts';
import { policyCopyPath } from '../server/access/rule-files.ts';
import { Forwarding } from '../server/forwarding/forwarding.ts';
import { recordHold } from '../storage/hold-marker.ts';
import { Administration } from './administration.ts';
import { NodeFailure } from './failure.ts';
import { identityHandlers } from './identity-handlers.ts';
import { ChangeFeed, clientAddresses, createLocalNode } from './local-node.ts';
import type { BaseParts, NodeParts, StartNodeOptions } from './node-parts.ts';
import { startPeerTransport } from './peer-transport.ts';
import { createProgressLogger, loadFittingStore, openData, replicaDisk } from './replica-disk.ts';
import { resolvePeerNames } from './resolve-peer-names.ts';
import { openBackups, startBackups } from './start-backups.ts';
import { checkGossipKey, startGossip } from './start-gossip.ts';
import { startJoinChecks } from './start-join-checks.ts';
import { startManaged } from './start-managed.ts';
import { startServices } from './start-services.ts';
import { openConsistencyCheck, startVerification } from './start-verification.ts';
import { StopBudget, stopLimits } from './stop-budget.ts';
import { trackOwnAddress } from './track-own-address.ts';

export interface RunningNode {
  /** Whether the node has a leader and has caught up, so that it can serve reads and writes. */
  isReady(): boolean;
  /** Whether the node is ready, and if not, why. */
  readiness(): ReadinessState;
  hasLeader(): boolean;
  /** Reloads certificates and access control files. Errors are logged, and the previous content stays active. */
  reload(): Promise<void>;
  /** Returns the node's metrics in Prometheus text format, excluding process metrics. */
  metrics(): Promise<string>;
  /** Fails the node with an externally detected error. */
  fail(error: unknown): void;
  /** Drains in-flight calls, then stops all components in reverse order. Rejects on timeout. */
  stop(): Promise<void>;
}

interface StartedParts extends Omit<RunningNode, 'fail' | 'stop'> {
  /** In a StatefulSet, waits until the pod is safe to stop. Bounded only by the Kubernetes grace period. */
  awaitSafeToStop(): Promise<void> | undefined;
}

/** Starts a node's components in order. If one fails, stops the others in reverse order. */
export async function startNode(options: StartNodeOptions): Promise<RunningNode> {
  const shutdown = new Shutdown();
  const deadline = { ms: stopLimits.totalMs, dataDir: options.config.dataDir };
  const failure = new NodeFailure(options.onFailure);
  try {
    const { awaitSafeToStop, ...controls } = await startParts(shutdown, failure, {
      ...options,
      onFailure: failure.raise,
    });
    const stop = async (): Promise<void> => {
      try {
        await awaitSafeToStop();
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
  const { base, durable } = await openBase(shutdown, options);
  const { config, log, metrics, journal } = base;
  const id = config.nodeName;
  const isDiverged = (): boolean => comparison?.isDiverged ?? false;
  const transport = startPeerTransport(shutdown, {
    ...base,
    isDiverged,
    replica: () => replica,
    acceptCalls: (connection) => forwarding.accept(connection),
  });
  const observer = createReplicaObserver({
    ...base,
    nodeId: id,
    onApplied: (store) => comparison?.applied(store),
    onLeaderKnown: () =>
      setImmediate(() => {
        readiness.check();
        forwarding.leaderChanged();
      }),
    ...identityHandlers(base, () => replica),
  });
  const replica = await openReplica(shutdown, {
    ...base,
    durable,
    transport,
    observer,
    failure,
  });
  const comparison = await openConsistencyCheck(base, replica);
  shutdown.add(startTicking(monotonicMs, replica));
  shutdown.add(resolvePeerNames(id, () => replica.status().configuration.servers));
  const membership = createMembership(replica, transport, base);
  const node = createLocalNode(id, replica, base.changes, {
    ...base,
    clientAddressOf: clientAddresses(config, base.gossip),
    quota: createQuota(config, replica),
    isDiverged,
  });
  base.audit.clusterId = () => node.clusterId;
  const readiness = new Readiness(node);
  shutdown.add(() => readiness.close());
  const parts: NodeParts = { ...base, transport, replica, node, membership, readiness, comparison };
  const forwarding = startForwarding(shutdown, parts);
  const secondCluster = await startJoinChecks(shutdown, parts);
  const statistics = startObserving(shutdown, parts);
  const administration = new Administration(parts);
  journal.record({ code: 'started', node: id, build: buildText() });
  const backups = await openBackups(parts);
  const budget = new StopBudget(replica);
  const isExpired = (): boolean => budget.isExpired;
  await startServices(shutdown, {
    ...parts,
    grace: { isBusy: () => awaitsCommit(replica, forwarding), isExpired },
    forwarding,
    administration,
    statistics,
    backups,
    failure: failure.reason,
  });
  await secondCluster?.acceptSettings();
  const pod = await startGossip(shutdown, parts, secondCluster?.foreignSeeds);
  await startManaged(shutdown, parts);
  await startBackups(shutdown, backups, parts);
  startVerification(shutdown, parts);
  // Shutdown hooks run in reverse order. Register the leadership transfer last, so that it runs while all other
  // components are still up.
  shutdown.add(() => {
    budget.begin();
    return retire({ id, log, journal, readiness, replica, transport, isExpired });
  });
  return {
    isReady: () => readiness.state().type === 'ready',
    readiness: () => reportedReadiness(parts),
    hasLeader: () => replica.status().leader !== undefined,
    reload: () => administration.reload(),
    metrics: () => metrics.registry.metrics(),
    awaitSafeToStop: () => pod?.awaitSafeToStop(() => failure.reason() !== undefined),
  };
}

/** Keeps the REPL from running commands on a temporary replica that is about to stop for lack of memory. */
function reportedReadiness({ readiness, admission, isTemporary }: NodeParts): ReadinessState {
  const state = readiness.state();
  const isUnchecked = state.type === 'ready' && isTemporary && admission.isPending;
  return isUnchecked
    ? { type: 'notReady', code: 'replaying', reason: 'checking that the store fits in memory' }
    : state;
}

/**
 * Creates the components that the replica depends on. The persisted Raft state (`durable`) is returned separately, so
 * that no component keeps the initial log entries in memory.
 */
async function openBase(
  shutdown: Shutdown,
  options: StartNodeOptions,
): Promise<{ readonly base: BaseParts; readonly durable: DurableState }> {
  const { config, logger } = options;
  const clientBytes = clientBytesOf(config.memory, config.limits);
  const memory = new MemoryPool({ ...config.memory, clientBytes }, config.stateLimits);
  const first = { ...options, log: logger.log, metrics: createMetrics(), memory, reloads: [] };
  logMemory(config, logger.log);
  if (options.ownsProcess) shutdown.add(monitorHeadroom(memory, config.memory.bytes));
  await checkGossipKey(config);
  const { storage, durable, directoryId } = await openData(options);
  shutdown.addWriter(() => storage.close());
  await storage.watchFiles();
  if (await recordHold(config.dataDir, config.holdsVersion))
    logger.log.warn(
      { hint: 'once no member has it, the cluster version may be raised for good' },
      'hold-version was removed',
    );
  await options.reserve.enableFor(config.dataDir);
  const audited = { ...first, ...(await openAudit(shutdown, first)) };
  shutdown.add(pollFileAlarms(audited.alarms, logger));
  const authorization = await openAccessControl(config, audited);
  shutdown.add(() => authorization.close());
  const certificates = await watchCertificates(shutdown, audited);
  const revocations = await watchRevocations(shutdown, audited);
  const gossip = new GossipAccess(config.nodeName, options.onLeft);
  const spools = new Spools(config.dataDir, options.reserve);
  const base = { ...audited, spools, storage, authorization, certificates, revocations, gossip };
  const loggedTrust = readLoggedTrust(durable.entries);
  const admission = new Admission(base, durable);
  const managed = new ManagedNode(base);
  const changes = new ChangeFeed();
  const seenCluster = await SeenCluster.open(config.dataDir);
  const rest = { directoryId, loggedTrust, admission, seenCluster, managed, changes };
  return { base: { ...base, ...rest }, durable };
}

function readLoggedTrust(entries: readonly Entry[]): LoggedTrust {
  const commands = entries.flatMap(({ type, data }) =>
    type === entryTypes.command ? decodeTrustCommands(data) : [],
  );
  const changes = commands.flatMap((one) => ('trust' in one && one.trust) || []);
  const last = commands
    .filter((one) => one.type === 'setSubject')
    .findLast((one) => one.trust?.policy);
  const trust = withTrustChange(noTrust, {
    revocations: changes.flatMap(({ revocations = [] }) => revocations),
    acceptsTokens: changes.findLast((one) => 'acceptsTokens' in one)?.acceptsTokens === true,
  });
  return { ...trust, policy: last?.trust?.policy, policyBase: last?.version ?? 0 };
}

interface ReplicaParts extends BaseParts, Pick<ReplicaPorts, 'observer'> {
  readonly failure: NodeFailure;
  readonly durable: DurableState;
  readonly transport: RaftTransport;
}

async function openReplica(shutdown: Shutdown, parts: ReplicaParts): Promise<Replica> {
  const { config, log, storage, durable, transport, observer, failure, reserve } = parts;
  const pacer = new Pacer();
  const store = await loadFittingStore(parts, durable);
  // Create the Raft core only after the store has loaded. Otherwise, the load time would be counted toward its first
  // disk write, which would look hung.
  const raft = createRaft(parts);
  trackOwnAddress(shutdown, parts, raft);
  const replica: Replica = new Replica({
    id: config.nodeName,
    store,
    raft,
    memory: parts.memory,
    snapshotLimits: snapshotLimitsOf(parts.memory),
    ports: {
      now: monotonicMs,
      steadyNow: steadyTimeMs,
      wallClock: unixTimeMs,
      defer: setImmediate,
      later: (delayMs, work) => setTimeout(work, delayMs),
      pacer,
      disk: replicaDisk(storage, pacer, createProgressLogger(log, monotonicMs)),
      send: (message) => transport.send(message),
      readsBatches: (peer) => hasOnlyMokvNodes(replica) || transport.speaksMokv(peer),
      observer,
      fail: failure.raise,
    },
  });
  shutdown.add(() => replica.stop());
  failure.haltWith(() => {
    replica.stop();
    // Close the peer connections so that, if this node was the leader, its followers start an election immediately.
    void transport.close();
  });
  reserve.snapshotBytes = () => replica.summary.bytes + replica.summary.historyBytes;
  return replica;
}

function startForwarding(shutdown: Shutdown, parts: NodeParts): Forwarding {
  const { config, node, replica, transport } = parts;
  const forwarding = new Forwarding({
    node,
    callsPerUserMax: config.limits.writesPerUserMax,
    isMember: (id) => replica.isMember(id),
    dial: (leader, signal) => transport.dialForCalls(leader, signal),
  });
  shutdown.add(async () => forwarding.close());
  return forwarding;
}

/**
 * Whether shutdown should wait for in-flight writes. Without a leader they cannot commit, so there is no point in
 * waiting.
 */
function awaitsCommit(replica: Replica, forwarding: Forwarding): boolean {
  return replica.leader !== undefined && (replica.hasOpenProposals || forwarding.hasOpenCalls);
}

function startObserving(shutdown: Shutdown, parts: NodeParts): Statistics {
  const { config, node, log, alarms, readiness, journal } = parts;
  shutdown.add(
    logCatchUp({ log, status: () => node.status(), isOver: () => readiness.hasCaughtUp }),
  );
  shutdown.add(
    pollAlarms(alarms, () => [
      ...diagnose(node.status().raft),
      ...storeAlarms(node, config.memory),
      ...diskAlarms(parts.reserve.space()),
    ]),
  );
  const statistics = new Statistics(
    () => node.status(),
    (ms) => journal.record({ code: 'stalled', node: node.id, duration_ms: ms }),
  );
  shutdown.add(() => statistics.close());
  shutdown.add(
    node.followChanges({
      changed: (changes) => {
        // Count writes only on the leader and only after log replay. Otherwise, every node would count each write, and
        // again on every restart.
        if (node.leader?.id !== node.id || !readiness.hasCaughtUp) return;
        for (const { events } of changes) statistics.countWrittenKeys(events.length);
      },
      restored: () => undefined,
    }),
  );
  return statistics;
}

async function openAccessControl(
  { security, dataDir }: NodeConfig,
  { log, metrics, audit }: Pick<BaseParts, 'log' | 'metrics' | 'audit'>,
): Promise<Authorization> {
  if (security === undefined) return allowAll();
  return openAuthorization({
    files: security.acl,
    copyFile: policyCopyPath(dataDir),
    log,
    onReloadFailed: () => {
      metrics.aclReloadFailed();
      audit.recordNodeAction('ReloadPolicy', {}, 'CONFIG');
    },
    onFilesChanged: ({ policy, model }, before) =>
      audit.recordNodeAction('ReloadPolicy', {
        policy_sha256: sha256Of(policy),
        model_sha256: sha256Of(model),
        ...policyChange(before.policy, policy),
      }),
  });
}

function logMemory(config: NodeConfig, log: Logger): void {
  const { bytes, source } = config.memory;
  const store = formatBytes(computeStoreBudget(config.memory, config.stateLimits).bytes);
  log.info({ memory: formatBytes(bytes), source, store }, 'memory budget');
  for (const reason of memoryWarnings(config)) log.warn({ reason }, 'the memory may not be enough');
}

function createMembership(
  replica: Replica,
  transport: RaftTransport,
  { gossip }: BaseParts,
): MemberChanges {
  return new MemberChanges(
    replica,
    (peer, term) => transport.probe(peer, term),
    () => gossip.knownMembers,
  );
}

function createQuota(
  { nodeName, memory, storeBytesMax }: NodeConfig,
  replica: Replica,
): StoreQuota {
  const own = computeMemberBudget(nodeName, replica.memory, memory);
  return new StoreQuota(() => replica.summary, own, storeBytesMax);
}

function createRaft({ config, durable, directoryId, admission }: ReplicaParts): Raft {
  return new Raft({
    id: config.nodeName,
    address: formatHostPort(config.advertised.rpc),
    directoryId,
    conditions: { isAdmitted: !admission.isPending, priority: config.leaderPriority },
    settings: withElectionTimeout(
      withLogBytes(defaultRaftSettings, config.memory.floors.log),
      config.electionTimeoutMs,
    ),
    random: Math.random,
    clusterVersion: clusterVersions.current,
    holdsVersion: config.holdsVersion,
    durable,
    now: monotonicMs(),
  });
}

/**
 * Whether the cluster is known to have no Go mökv members. A cluster gets an ID only when all its members run mokv, and
 * rejects Go nodes from then on.
 */
function hasOnlyMokvNodes({ summary }: Replica): boolean {
  return summary.clusterVersion >= clusterVersions.withId;
}

function monotonicMs(): number {
  return performance.now();
}

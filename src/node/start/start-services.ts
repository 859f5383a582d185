import type { mokv } from '../../api/gen/messages.js';
import { unixTimeMs } from '../../shared/time/unix-time.ts';
import { noTrust, type Trust } from '../kv/trust.ts';
import { backupRpcs } from '../maintenance/backup/backup-rpcs.ts';
import type { Backups } from '../maintenance/backup/backups.ts';
import { invitationRpcs } from '../membership/invitations/invitation-rpcs.ts';
import { readMemberFiles } from '../membership/invitations/member-files.ts';
import { credentialMetrics } from '../observability/credential-metrics.ts';
import { measureQuotas, quotaMetrics } from '../observability/folder-usage.ts';
import { startMetricsServer } from '../observability/metrics-server.ts';
import type { Statistics } from '../observability/operation-statistics.ts';
import { readUsage, usageMetrics } from '../observability/resource-usage.ts';
import { servingMetrics } from '../observability/serving-metrics.ts';
import { stateMetrics } from '../observability/state-metrics.ts';
import type { Shutdown } from '../runtime/shutdown.ts';
import { describePolicyDifference } from '../security/managed/shared-policy.ts';
import { tlsMetrics, tlsStatusOf } from '../security/tls/certificate-reports.ts';
import { startTlsGrpcServer } from '../security/tls/client-tls.ts';
import { type AuthoritySource, createUserSigner } from '../security/tls/user-signer.ts';
import { Authentication } from '../server/access/authentication.ts';
import { anonymousAuthentication } from '../server/access/insecure-access.ts';
import { ClusterUsers } from '../server/access/users/cluster-users.ts';
import { ClientActivity } from '../server/activity/client-activity.ts';
import { internal } from '../server/actor.ts';
import { accessRpcs } from '../server/administration/access-service.ts';
import { AccessWriter } from '../server/administration/access-writer.ts';
import { clientsRpc } from '../server/administration/clients-service.ts';
import {
  administrationRpcs,
  clusterRpcs,
  type NodeAdministration,
} from '../server/administration/cluster-service.ts';
import { gossipRpcs } from '../server/administration/gossip-service.ts';
import { guardRpcs } from '../server/administration/guard-service.ts';
import { observationRpcs } from '../server/administration/observation-service.ts';
import { policyRpcs } from '../server/administration/policy-service.ts';
import { restoreStepRpc } from '../server/administration/restore-steps.ts';
import { revocationRpcs } from '../server/administration/revocation-service.ts';
import { rotationRpcs } from '../server/administration/rotation-service.ts';
import { snapshotRpcs } from '../server/administration/snapshot-service.ts';
import { subjectRpcs } from '../server/administration/subject-service.ts';
import { etcdRpcs } from '../server/etcd/services.ts';
import type { Forwarding } from '../server/forwarding/forwarding.ts';
import { lazyGateway } from '../server/gateway/lazy-gateway.ts';
import { probeRpcs } from '../server/gateway/probes.ts';
import { createAccessLogger, createDenialRecorder } from '../server/grpc/access-log.ts';
import type { GracePeriod } from '../server/grpc/drain.ts';
import { type PlainGrpcServerOptions, startPlainGrpcServer } from '../server/grpc/grpc-server.ts';
import { healthRpcs } from '../server/grpc/health.ts';
import type { CallRecord, Interceptor } from '../server/grpc/interceptor.ts';
import { reflectionRpcs } from '../server/grpc/reflection.ts';
import type { Rpc } from '../server/grpc/rpc.ts';
import { listenRpc, type RpcListenerOptions } from '../server/grpc/rpc-listener.ts';
import { CallMemory } from '../server/memory/call-memory.ts';
import { roundRpcs } from '../server/mokv/batches/forwarded-operations.ts';
import { keysRpcs } from '../server/mokv/keys-service.ts';
import { kvRpcs } from '../server/mokv/kv-service.ts';
import { StoreService } from '../server/store/store-service.ts';
import { createLogInspection } from './inspection.ts';
import type { NodeParts } from './node-parts.ts';
import { startCoverageRecorder } from './start-backups.ts';
import { type SharedStateServices, startSharedState } from './start-shared-state.ts';
import { readUnenforcedCrl } from './unenforced-crl.ts';

const limits = {
  /** During shutdown, connections that make no progress for this long are closed. */
  drainIdleMs: 3000,
} as const;

export interface StartServicesOptions extends NodeParts {
  readonly administration: NodeAdministration;
  readonly statistics: Statistics;
  readonly forwarding: Forwarding;
  readonly backups: Backups | undefined;
  /**
   * Callbacks that control how long shutdown waits for in-flight calls: `isBusy` extends the wait, and `isExpired` ends
   * it.
   */
  readonly grace: Omit<GracePeriod, 'idleMs'>;
  /** One-line failure reason, or undefined if the node has not failed. */
  failure(): string | undefined;
}

/** Starts gRPC on the RPC port, and metrics and health probes on the metrics port. */
export async function startServices(
  shutdown: Shutdown,
  options: StartServicesOptions,
): Promise<void> {
  const { config, log, authorization, node, readiness, certificates } = options;
  const logged = (): Trust => (readiness.hasCaughtUp ? noTrust : options.loggedTrust);
  const users =
    config.security && new ClusterUsers(node, authorization, config.security.acceptsTokens, logged);
  observeNode(options, users);
  // Client calls are authorized against both the rules stored in the cluster and the policy file. Peers are authorized
  // against the policy file only.
  const access = { users, authorization: users ?? authorization };
  const accessWriter = users && new AccessWriter(node, users, options.forwarding);
  options.membership.pendingVoters.writer = accessWriter;
  const writer = accessWriter ?? new AccessWriter(node, authorization, options.forwarding);
  const coverage = startCoverageRecorder(shutdown, options, writer);
  const memory = new CallMemory(node, config.limits);
  const activity = new ClientActivity(node);
  const store = new StoreService({
    activity,
    clients: memory.clients,
    node,
    authorization: access.authorization,
    hasCaughtUp: () => readiness.hasCaughtUp,
    audit: options.audit,
    limits: config.limits,
  });
  shutdown.add(() => store.close());
  const usage = () => readUsage({ node, memory, store });
  options.metrics.register(usageMetrics(usage));
  const sharing = await startSharedState(shutdown, options, accessWriter);
  const batches = { store, statistics: options.statistics, leaderCalls: options.forwarding };
  const interceptors = createInterceptors(options, { ...access, memory, activity });
  const served = {
    rpcs: [
      ...kvRpcs(store),
      ...keysRpcs(batches),
      ...guardRpcs({ node, writer, authorization: access.authorization }),
      ...etcdRpcs({
        leaderCalls: options.forwarding,
        ...options,
        ...access,
        store,
        scheme: certificates ? 'https' : 'http',
      }),
      ...clusterRpcs({
        ...options,
        ...statusSources(options, users, sharing),
        usage,
        coverage,
      }),
      ...backupRpcs(coverage, options.backups),
      ...observationRpcs({
        ...options,
        ...access,
        inspection: createLogInspection(options.replica),
      }),
      clientsRpc({ ...access, node, activity }),
      ...administrationRpcs(options.administration),
      ...snapshotRpcs({ ...options, writer, readListed: () => readUnenforcedCrl(config) }),
      ...accessControlRpcs(options, accessWriter, sharing),
    ],
    probes: probeRpcs({ ...options, ...access, store }),
    gateway: lazyGateway(log),
    interceptor: interceptors.forClients,
    log,
  };
  served.rpcs.push(...healthRpcs(readiness, served.rpcs, config.limits.connectionsMax));
  if (config.reflection) served.rpcs.push(...(await reflectionRpcs(served.rpcs)));
  options.forwarding.start(
    [...served.rpcs, ...roundRpcs(batches), restoreStepRpc({ node, writer }), ...sharing.peerRpcs],
    interceptors.forPeers,
  );
  const handlers = startGrpc(shutdown, served, options);
  options.reloads.push(() => authorization.reload());

  const setListening = await serveMetrics(shutdown, options);
  await listen(shutdown, handlers, memory, options).then(setListening);
}

/** The methods that manage who can connect, and what they may do. */
function accessControlRpcs(
  options: StartServicesOptions,
  accessWriter: AccessWriter | undefined,
  { shared, rotation, keyChanges }: SharedStateServices,
): Rpc[] {
  const { node, authorization, certificates, gossip } = options;
  return [
    ...accessRpcs(node, authorization, accessWriter?.users),
    ...policyRpcs({ node, authorization, writer: accessWriter, shared }),
    ...subjectRpcs(node, accessWriter, createUserSigner(authorityOf(options)), options.journal),
    ...revocationRpcs(node, accessWriter, () => certificates?.server.content.authorities ?? []),
    ...rotationRpcs(rotation, accessWriter),
    ...gossipRpcs(gossip, keyChanges),
    ...invitationRpcs(
      {
        ...options,
        readMemberFiles: () => readMemberFiles(options, shared),
        describePolicyDifference: () => describePolicyDifference(shared),
      },
      accessWriter,
    ),
  ];
}

function observeNode(
  { node, metrics, certificates, revocations, authorization }: NodeParts,
  users: ClusterUsers | undefined,
): void {
  if (users !== undefined) metrics.register(credentialMetrics(node, users));
  metrics.register(
    quotaMetrics(() =>
      node.hasStore ? measureQuotas(node.summary.subjects.trust, node.read(internal)) : [],
    ),
  );
  if (certificates !== undefined) metrics.register(tlsMetrics(certificates));
  const state = stateMetrics({
    node,
    certificateExpiryMs:
      certificates && (() => certificates.server.content.firstExpiring.validToDate.getTime()),
    crlExpiryMs: revocations && (() => revocations.nextMs),
    rulesDigest: () => authorization.activeRules.digest,
  });
  metrics.register(state);
}

function statusSources(
  options: StartServicesOptions,
  users: ClusterUsers | undefined,
  { shared, rotation }: SharedStateServices,
) {
  const { config, audit, authorization, forwarding } = options;
  return {
    leaderCalls: forwarding,
    shared,
    tls: () => ({ ...tlsStatusOf(options), rotation: rotation.progress }),
    revocations: () => revocationsOf(options),
    ownElectionTimeoutMs: config.electionTimeoutMs,
    auditFailure: () => audit.failure,
    auditedPrefixes: (user: string) =>
      (users ?? authorization).policy.allowsCluster(user, 'admin') ? config.audit : undefined,
  };
}

function startGrpc(
  shutdown: Shutdown,
  served: PlainGrpcServerOptions,
  { certificates, revocations, grace }: StartServicesOptions,
): Pick<RpcListenerOptions, 'tls' | 'http'> {
  const grpc =
    certificates === undefined
      ? startPlainGrpcServer(served)
      : startTlsGrpcServer(served, certificates.server, revocations);
  shutdown.add(() => grpc.close({ ...grace, idleMs: limits.drainIdleMs }));
  return certificates === undefined ? { http: grpc.accept } : { tls: grpc.accept };
}

function authorityOf({ managed, certificates }: NodeParts): AuthoritySource {
  return {
    requireAuthority: () => managed.requireAuthority('users'),
    caBundle: () => certificates?.server.content.authorities.join('') ?? '',
  };
}

function revocationsOf({ revocations }: NodeParts): mokv.v1.IRevocationLists | undefined {
  if (revocations === undefined) return undefined;
  const { digest, nextMs: dueMs = 0, refusal = '' } = revocations;
  return { digest, dueMs, refusal };
}

interface Interceptors {
  readonly forClients: Interceptor;
  readonly forPeers: Interceptor;
}

/**
 * Creates the interceptors for client and peer calls. For a call forwarded to the leader, the receiving node records
 * the gRPC metrics and the leader records the operation metrics.
 */
function createInterceptors(
  options: StartServicesOptions,
  parts: Pick<Interceptor, 'memory' | 'users' | 'authorization' | 'activity'>,
): Interceptors {
  const { config, node, log, metrics, journal, audit, statistics } = options;
  const logCall = createAccessLogger(log);
  const noteDenial = createDenialRecorder(journal);
  const recordExecuted = (call: CallRecord): void => {
    statistics.callEnded(call);
    noteDenial(call);
    logCall(call);
  };
  const forClients: Interceptor = {
    ...parts,
    node,
    startedMs: performance.now(),
    authentication:
      config.security === undefined ? anonymousAuthentication : new Authentication(unixTimeMs),
    audit,
    leaderCalls: options.forwarding,
    record: (call) => {
      metrics.callEnded(call);
      if (call.isForwarded) logCall(call);
      else recordExecuted(call);
    },
  };
  return { forClients, forPeers: { ...forClients, record: recordExecuted } };
}

/** Resolves with a function to call once the RPC port is open. Until then, the node does not report ready. */
async function serveMetrics(
  shutdown: Shutdown,
  { config, log, metrics, statistics, readiness, failure }: StartServicesOptions,
): Promise<() => void> {
  let isListening = false;
  const setListening = (): void => {
    isListening = true;
  };
  if (config.metricsAddress === undefined) return setListening;
  const server = await startMetricsServer({
    ...config.metricsAddress,
    registry: metrics.registry,
    loopDelay: statistics.loopDelay,
    failure,
    // A single node elects itself, so it can catch up before its RPC port is open.
    readiness: () =>
      isListening
        ? readiness.state()
        : { type: 'notReady', code: 'replaying', reason: 'the node is starting' },
    log,
  });
  shutdown.add(() => server.close());
  return setListening;
}

/** Opens the RPC port. This is the last step, so that no connection arrives before the services have started. */
async function listen(
  shutdown: Shutdown,
  handlers: Pick<RpcListenerOptions, 'tls' | 'http'>,
  { clients }: CallMemory,
  options: StartServicesOptions,
): Promise<void> {
  const { config, log, metrics, transport } = options;
  const listener = await listenRpc({
    ...config.rpcAddress,
    log,
    limits: { ...config.limits, memory: clients },
    scheduler: options.node.pacer.connectionScheduler,
    ...handlers,
    // Mark Raft connections as established immediately, because the Raft transport enforces its own handshake timeout.
    raft: (socket, established) => {
      established();
      transport.accept(socket);
    },
  });
  shutdown.add(() => listener.close());
  metrics.register(servingMetrics({ ...options, listener }));
  log.info({ ...config.rpcAddress }, 'serving');
}

import { X509Certificate } from 'node:crypto';
import { promises } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client, type ClientOptions, credentials, type ServiceError, status } from '@grpc/grpc-js';
import { Registry } from 'prom-client';
import type { Method } from '../../../src/api/services.ts';
import { backupRpcs } from '../../../src/node/maintenance/backup/backup-rpcs.ts';
import { CoverageRecorder } from '../../../src/node/maintenance/backup/coverage-recorder.ts';
import { Alarms } from '../../../src/node/observability/alarms.ts';
import { Journal } from '../../../src/node/observability/journal.ts';
import { Statistics } from '../../../src/node/observability/operation-statistics.ts';
import { Readiness } from '../../../src/node/observability/readiness.ts';
import { readUsage } from '../../../src/node/observability/resource-usage.ts';
import type { MemoryPool } from '../../../src/node/runtime/memory/pool.ts';
import { ConnectionScheduler } from '../../../src/node/runtime/pacer/connection-scheduler.ts';
import { Authentication } from '../../../src/node/server/access/authentication.ts';
import {
  type Authorization,
  openAuthorization,
} from '../../../src/node/server/access/authorization.ts';
import { ClusterUsers } from '../../../src/node/server/access/users/cluster-users.ts';
import { ClientActivity } from '../../../src/node/server/activity/client-activity.ts';
import { accessRpcs } from '../../../src/node/server/administration/access-service.ts';
import { AccessWriter } from '../../../src/node/server/administration/access-writer.ts';
import { clientsRpc } from '../../../src/node/server/administration/clients-service.ts';
import {
  administrationRpcs,
  clusterRpcs,
} from '../../../src/node/server/administration/cluster-service.ts';
import { gossipRpcs } from '../../../src/node/server/administration/gossip-service.ts';
import { guardRpcs } from '../../../src/node/server/administration/guard-service.ts';
import { observationRpcs } from '../../../src/node/server/administration/observation-service.ts';
import { policyRpcs } from '../../../src/node/server/administration/policy-service.ts';
import { revocationRpcs } from '../../../src/node/server/administration/revocation-service.ts';
import { rotationRpcs } from '../../../src/node/server/administration/rotation-service.ts';
import { snapshotRpcs } from '../../../src/node/server/administration/snapshot-service.ts';
import { subjectRpcs } from '../../../src/node/server/administration/subject-service.ts';
import { etcdRpcs } from '../../../src/node/server/etcd/services.ts';
import { lazyGateway } from '../../../src/node/server/gateway/lazy-gateway.ts';
import { probeRpcs } from '../../../src/node/server/gateway/probes.ts';
import { createAccessLogger } from '../../../src/node/server/grpc/access-log.ts';
import { ForwardedCalls } from '../../../src/node/server/grpc/forwarded-calls.ts';
import { type GrpcServer, startGrpcServer } from '../../../src/node/server/grpc/grpc-server.ts';
import { healthRpcs } from '../../../src/node/server/grpc/health.ts';
import type { CallRecord, Interceptor } from '../../../src/node/server/grpc/interceptor.ts';
import type { Rpc } from '../../../src/node/server/grpc/rpc.ts';
import { listenRpc, type RpcListener } from '../../../src/node/server/grpc/rpc-listener.ts';
import { CallMemory } from '../../../src/node/server/memory/call-memory.ts';
import { keysRpcs } from '../../../src/node/server/mokv/keys-service.ts';
import { kvRpcs } from '../../../src/node/server/mokv/kv-service.ts';
import type { ServiceLimits } from '../../../src/node/server/store/store-limits.ts';
import { StoreService } from '../../../src/node/server/store/store-service.ts';
import { modelText } from '../../../src/pki/default-acl.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import { CapturedLog } from '../captured-log.ts';
import { until } from '../poll.ts';
import { tlsChannelOptions } from '../tls-channel-options.ts';
import { fakeInvitationRpcs } from './fake-invitations.ts';
import { FakeNode } from './fake-node.ts';
import {
  FakeAdministration,
  FakeAudit,
  FakeGossip,
  FakeInspection,
  FakeMembership,
  lazyAuthorization,
  localKeyChanges,
  noMembers,
  serviceLimits,
  unsharedState,
} from './fake-ports.ts';
import { type ClientIdentity, ServerIdentity, type TestAuthority } from './tls-identities.ts';
import { tokenClient } from './token-client.ts';

export interface TestServerOptions {
  readonly policy: string;
  readonly model?: string;
  readonly moreRpcs?: readonly Rpc[];
  /** A node to use instead of the default, so that it can be set up before the server starts. */
  readonly node?: FakeNode;
  /** Overrides for the default limits. */
  readonly limits?: Partial<ServiceLimits>;
  /** Defaults to a large memory pool. */
  readonly pool?: MemoryPool;
  readonly host?: string;
  readonly connectionsPerAddressMax?: number;
  /** Whether the fake node has a leader at startup. */
  readonly hasLeader?: boolean;
  readonly audit?: FakeAudit;
  readonly takesTokens?: boolean;
}

/** The full server stack on a real port, backed by a fake node. */
export class TestServer {
  readonly authority: TestAuthority;
  readonly node: FakeNode;
  readonly membership = new FakeMembership();
  readonly gossip = new FakeGossip();
  readonly administration = new FakeAdministration();
  readonly inspection = new FakeInspection();
  readonly journal = new Journal(Date.now);
  readonly audit: FakeAudit;
  readonly statistics: Statistics;
  readonly log = new CapturedLog();
  readonly alarms = new Alarms(this.log, this.journal);
  readonly calls: CallRecord[] = [];
  readonly directory: string;
  readonly limits: ServiceLimits;
  readonly memory: CallMemory;
  readonly activity: ClientActivity;
  readonly startedMs = performance.now();
  readonly rpcs: Rpc[];
  readonly probes: Rpc[];
  readonly readiness: Readiness;
  readonly users: ClusterUsers;
  reloadFailures = 0;
  readonly #identity: ServerIdentity;
  #authorization: Authorization | undefined;
  /** A lazy proxy for services that are constructed before the authorization is opened. */
  readonly #access = lazyAuthorization(() => this.authorization);
  #gate: Interceptor | undefined;
  #ownCalls: ForwardedCalls | undefined;
  #server: GrpcServer | undefined;
  #listener: RpcListener | undefined;
  readonly #clients: Client[] = [];

  private constructor(
    identity: ServerIdentity,
    directory: string,
    {
      moreRpcs = [],
      node: fakeNode = new FakeNode(),
      limits = {},
      audit,
      pool,
      takesTokens,
    }: TestServerOptions,
  ) {
    this.node = fakeNode;
    this.users = new ClusterUsers(fakeNode, this.#access, takesTokens);
    this.audit = audit ?? new FakeAudit();
    const { authority } = identity;
    this.#identity = identity;
    this.authority = authority;
    this.directory = directory;
    this.readiness = new Readiness(this.node, 10);
    this.statistics = new Statistics(() => this.node.status());
    this.limits = { ...serviceLimits, ...limits };
    if (pool) fakeNode.memory = pool;
    this.memory = new CallMemory(this.node, this.limits);
    this.activity = new ClientActivity(this.node);
    const store = new StoreService({
      activity: this.activity,
      clients: this.memory.clients,
      node: this.node,
      authorization: this.users,
      hasCaughtUp: () => this.readiness.hasCaughtUp,
      audit: this.audit,
      limits: this.limits,
    });
    const { node, membership, administration, inspection, journal, statistics, readiness } = this;
    const operators = {
      ...{ node, membership, administration, inspection, journal, statistics, readiness },
      ...{ alarms: this.alarms, coverage: { current: undefined } },
    };
    const writer = new AccessWriter(node, this.users, noMembers);
    const rpcs = [
      ...kvRpcs(store),
      ...keysRpcs({ store, statistics }),
      ...guardRpcs({ node, writer, authorization: this.users }),
      ...etcdRpcs({
        ...operators,
        store,
        authorization: this.users,
        users: this.users,
        scheme: 'https',
        leaderCalls: { execute: (call) => started(this.#ownCalls).execute(call, undefined) },
      }),
      ...clusterRpcs({
        ...operators,
        tls: () => ({ certificateExpiryMs: 42 }),
        revocations: () => undefined,
        usage: () => readUsage({ node, memory: this.memory, store }),
        reserve: { space: () => ({ bytes: 8e9, freeBytes: 5e9 }) },
        ownElectionTimeoutMs: 1000,
        shared: unsharedState,
        authorization: this.#access,
        gossip: this.gossip,
        auditFailure: () => undefined,
        auditedPrefixes: () => undefined,
      }),
      ...backupRpcs(new CoverageRecorder(node, { knownMembers: [] }, writer)),
      ...observationRpcs({ ...operators, authorization: this.users }),
      clientsRpc({ node, activity: this.activity, authorization: this.users }),
      ...administrationRpcs(this.administration),
      ...rotationRpcs(
        { readSigner: rejectUnmanaged, report: rejectUnmanaged, install: rejectUnmanaged },
        writer,
      ),
      ...snapshotRpcs({ ...operators, writer, readListed: async () => this.node.listed }),
      ...accessRpcs(node, this.#access, this.users),
      ...policyRpcs({ node, authorization: this.#access, writer, shared: unsharedState }),
      ...subjectRpcs(node, writer, authority.userSigner, journal),
      ...revocationRpcs(node, writer, () => [new X509Certificate(authority.certificatePem)]),
      ...gossipRpcs(this.gossip, localKeyChanges),
      ...fakeInvitationRpcs(this),
      ...moreRpcs,
    ];
    this.probes = probeRpcs({
      ...operators,
      store,
      authorization: this.users,
      metrics: { registry: new Registry() },
      failure: () => undefined,
    });
    this.rpcs = [...rpcs, ...healthRpcs(this.readiness, rpcs, 256)];
  }

  static async start(options: TestServerOptions): Promise<TestServer> {
    const { policy, model = modelText, hasLeader = true } = options;
    const directory = await promises.mkdtemp(join(tmpdir(), 'mokv-testServer-'));
    const testServer = new TestServer(await ServerIdentity.take(), directory, options);
    testServer.node.hasLeader = hasLeader;
    // Catch up now, because a fast test would otherwise race with the first readiness poll.
    testServer.readiness.check();
    testServer.node.barriers = 0;
    await promises.writeFile(testServer.modelFile, model);
    await promises.writeFile(testServer.policyFile, policy);
    await testServer.#start(options);
    return testServer;
  }

  get modelFile(): string {
    return join(this.directory, 'model.conf');
  }

  get policyFile(): string {
    return join(this.directory, 'policy.csv');
  }

  get connections(): number {
    return this.#listener?.connections()[0]?.open ?? 0;
  }

  get port(): number {
    return this.#listener?.port ?? 0;
  }

  get authorization(): Authorization {
    return started(this.#authorization);
  }

  get gate(): Interceptor {
    return started(this.#gate);
  }

  get server(): GrpcServer {
    return started(this.#server);
  }

  get listener(): RpcListener {
    return started(this.#listener);
  }

  connect(identity: ClientIdentity, options: ClientOptions = {}): Client {
    const client = new Client(
      `127.0.0.1:${this.port}`,
      credentials.createSsl(
        Buffer.from(identity.ca),
        Buffer.from(identity.key),
        Buffer.from(identity.cert),
      ),
      { ...tlsChannelOptions, 'grpc.use_local_subchannel_pool': 1, ...options },
    );
    this.#clients.push(client);
    return client;
  }

  async connectAs(user: string): Promise<Client> {
    return this.connect(await this.authority.client(user));
  }

  /** Connects with an optional token. Without `identity`, the client presents no certificate. */
  async connectWith(token?: string, identity?: ClientIdentity): Promise<Client> {
    const tls = identity ?? { ca: this.authority.certificatePem };
    const client = tokenClient(`127.0.0.1:${this.port}`, tls, token);
    this.#clients.push(client);
    return client;
  }

  async replacePolicy(policy: string): Promise<void> {
    await promises.writeFile(this.policyFile, policy);
    await this.authorization.reload();
  }

  async untilCaughtUp(): Promise<void> {
    await until('the node to have caught up', () => this.readiness.hasCaughtUp || undefined);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async stop(): Promise<void> {
    for (const client of this.#clients) client.close();
    await this.#listener?.close();
    await this.#server?.close({ idleMs: 0 });
    await until('the end of all watches', () => this.node.listeners.size === 0 || undefined);
    this.#authorization?.close();
    this.readiness.close();
    this.statistics.close();
    await promises.rm(this.directory, { recursive: true });
    this.#identity.release();
  }

  async #start({
    host = '127.0.0.1',
    connectionsPerAddressMax = 960,
  }: TestServerOptions): Promise<void> {
    const { log, modelFile, policyFile } = this;
    this.#authorization = await openAuthorization({
      files: { modelFile, policyFile },
      log,
      onReloadFailed: () => {
        this.reloadFailures += 1;
      },
      onFilesChanged: () => undefined,
    });
    // Discard the warning about a policy with no admin, which is irrelevant to these tests.
    log.lines.length = 0;
    const writeLine = createAccessLogger(log);
    const interceptor: Interceptor = {
      startedMs: this.startedMs,
      memory: this.memory,
      activity: this.activity,
      node: this.node,
      authentication: new Authentication(Date.now),
      authorization: this.users,
      users: this.users,
      audit: this.audit,
      record: (call) => {
        this.calls.push(call);
        writeLine(call);
      },
    };
    this.#gate = interceptor;
    this.#ownCalls = new ForwardedCalls(this.rpcs, interceptor);
    this.#server = startGrpcServer({
      credentials: this.#identity.credentials,
      rpcs: this.rpcs,
      probes: this.probes,
      gateway: lazyGateway(log),
      interceptor,
      log,
    });
    this.#listener = await listenRpc({
      scheduler: new ConnectionScheduler(),
      host,
      port: 0,
      log,
      limits: {
        connectionsMax: 1024,
        connectionsPerAddressMax,
        memory: this.memory.clients,
      },
      tls: this.#server.accept,
    });
  }
}

function started<Part>(part: Part | undefined): Part {
  if (part === undefined) throw new Error('the testServer is not started');
  return part;
}

export interface Answer<Response> {
  readonly code: keyof typeof status;
  readonly details: string;
  readonly response: Response | undefined;
  readonly error: ServiceError | undefined;
}

/** Makes one unary call and returns its status and response. Errors are returned, not thrown. */
export function call<RequestShape, Request, ResponseShape, Response>(
  client: Client,
  method: Method<RequestShape, Request, ResponseShape, Response>,
  request: RequestShape,
  timeoutMs = 20_000,
): Promise<Answer<Response>> {
  return new Promise((resolve) => {
    client.makeUnaryRequest(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
      request,
      { deadline: Date.now() + timeoutMs },
      (error, response) => resolve(answerOf(error, response)),
    );
  });
}

/** Calls a server-streaming method and reads all its messages. */
export function readAll<RequestShape, Request, ResponseShape, Response>(
  client: Client,
  method: Method<RequestShape, Request, ResponseShape, Response>,
  request: RequestShape,
  timeoutMs = 20_000,
): Promise<Answer<Response[]>> {
  return new Promise((resolve) => {
    const messages: Response[] = [];
    const stream = client.makeServerStreamRequest(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
      request,
      { deadline: Date.now() + timeoutMs },
    );
    stream.on('data', (message: Response) => messages.push(message));
    stream.on('error', (error: ServiceError) => resolve(answerOf(error, messages)));
    stream.on('end', () => resolve(answerOf(null, messages)));
  });
}

function answerOf<Response>(
  error: ServiceError | null,
  response: Response | undefined,
): Answer<Response> {
  const code = status[error?.code ?? status.OK] as keyof typeof status;
  return { code, details: error?.details ?? '', response, error: error ?? undefined };
}

async function rejectUnmanaged(): Promise<never> {
  throw new MokvError('CONDITION_FAILED', 'the node does not manage its own certificates');
}

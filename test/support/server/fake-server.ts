import { readFileSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { status } from '@grpc/grpc-js';
import { toCallStatus } from '../../../src/api/error-status.ts';
import { mokv } from '../../../src/api/gen/messages.js';
import { keysService, kvService } from '../../../src/api/services.ts';
import type { Command } from '../../../src/node/kv/commands/command.ts';
import type { RaftStatus } from '../../../src/node/raft/status.ts';
import { ConnectionScheduler } from '../../../src/node/runtime/pacer/connection-scheduler.ts';
import {
  allowAll,
  anonymousAuthentication,
} from '../../../src/node/server/access/insecure-access.ts';
import type { TlsCredentials } from '../../../src/node/server/access/tls-credentials.ts';
import { ClientActivity } from '../../../src/node/server/activity/client-activity.ts';
import { lazyGateway } from '../../../src/node/server/gateway/lazy-gateway.ts';
import type { CallServer, Handler } from '../../../src/node/server/grpc/call-server.ts';
import {
  type PlainGrpcServer,
  type PlainGrpcServerOptions,
  startGrpcServer,
  startPlainGrpcServer,
} from '../../../src/node/server/grpc/grpc-server.ts';
import type { UnaryCall } from '../../../src/node/server/grpc/interceptor.ts';
import type { Rpc } from '../../../src/node/server/grpc/rpc.ts';
import {
  type ConnectionHandler,
  listenRpc,
  type RpcListener,
} from '../../../src/node/server/grpc/rpc-listener.ts';
import type { MessageCodec, StreamingCall } from '../../../src/node/server/grpc/streaming-call.ts';
import type { LocalNode } from '../../../src/node/server/local-node.ts';
import { keysRpcs } from '../../../src/node/server/mokv/keys-service.ts';
import { kvRpcs } from '../../../src/node/server/mokv/kv-service.ts';
import { StoreService } from '../../../src/node/server/store/store-service.ts';
import { createIdentitySet } from '../../../src/pki/identity-set.ts';
import { builtInProfiles } from '../../../src/pki/profiles.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import { CapturedLog } from '../captured-log.ts';
import { callMemory } from './call-memory.ts';
import { CannedServices } from './canned-services.ts';
import { FakeAudit } from './fake-ports.ts';
import { FakeStore } from './fake-store.ts';
import { emulateMoekv, stripItem } from './moekv-emulation.ts';
import { withOverrides } from './with-overrides.ts';

/**
 * How the server treats a call: fail it, never respond (`hang`), or respond normally (`respond`).
 * `crash`: the call takes effect, but the server stops before it responds.
 * `stayOpen`: a server stream sends its messages, then stays open until the client cancels it.
 */
type Behavior = MokvError | 'hang' | 'respond' | 'crash' | 'stayOpen';

interface FakeServerOptions {
  /** A directory from createIdentities(). Without it, the server runs without TLS. */
  readonly home?: string;
  /** Accept only client certificates issued by this directory's CA. Defaults to `home`. */
  readonly clientHome?: string;
  readonly port?: number;
  readonly cluster?: FakeCluster;
}

const limits = {
  storeBytesMax: 0,
  writesPerUserMax: 100_000,
  listsPerUserMax: 100,
  watchesPerUserMax: 100,
  watchesMax: 100,
} as const;

const authorization = allowAll();

/** Creates a home directory with the files from `mokv cert init`: ca.pem, server.pem, root-client.pem and so on. */
export async function createIdentities(): Promise<string> {
  const home = await mkdtemp(join(tmpdir(), 'mokv-test-'));
  const directory = join(home, '.mokv');
  const set = { directory, nodeId: 'n1', hosts: [], profiles: builtInProfiles, now: new Date() };
  await createIdentitySet({ ...set, isTemporary: true });
  return home;
}

/** A cluster without Raft or disks: servers run the real services on a shared store, and one acts as leader. */
export class FakeCluster {
  readonly store = new FakeStore();
  readonly servers: FakeServer[] = [];
  leader: FakeServer | undefined;
  /** The server that takes over when the leader stops. */
  successor: FakeServer | undefined;

  /** `home` is a directory created by createIdentities(). */
  static async start(home: string, count: number): Promise<FakeCluster> {
    const cluster = new FakeCluster();
    for (let index = 0; index < count; index += 1) {
      cluster.servers.push(new FakeServer({ home, cluster }));
    }
    await Promise.all(cluster.servers.map((server) => server.start()));
    cluster.leader = cluster.servers[0];
    return cluster;
  }

  server(index: number): FakeServer {
    const server = this.servers[index];
    if (server === undefined) throw new Error(`there is no server ${index}`);
    return server;
  }

  stop(): void {
    for (const server of this.servers) server.stop();
  }
}

/**
 * The real KV services on a real port, with fault injection. A standalone server also serves the canned responses of
 * its base class; a member of a FakeCluster serves only the KV services.
 */
export class FakeServer extends CannedServices {
  readonly id: string;
  readonly store: FakeStore;
  /** The methods that were called, in order. */
  readonly calls: string[] = [];
  behavior: (method: string) => Behavior = () => 'respond';
  /** Awaited by every linearizable read. */
  readBarrier: () => Promise<void> = async () => undefined;
  /** Streams fail with UNAVAILABLE after this many messages. */
  streamMessagesMax = Number.POSITIVE_INFINITY;
  /** Makes the server report itself as stale, although it has all changes. */
  isBehind = false;
  /** Emulates mökv: no mokv.v1.KV service, write options are ignored, and responses have no revisions. */
  isMoekv = false;
  /** With `isMoekv`, whether List includes keys. mökv itself lists only values. */
  listsKeys = true;
  readonly #cluster: FakeCluster | undefined;
  readonly #credentials: TlsCredentials | undefined;
  readonly #sockets = new Set<{ destroy(): void }>();
  #port: number;
  #server: PlainGrpcServer | undefined;
  #listener: RpcListener | undefined;
  #stopped: Promise<void> | undefined;
  /** How to treat the most recent pipeline message. */
  #messageBehavior: Behavior = 'respond';

  constructor({ home, clientHome, port = 0, cluster }: FakeServerOptions = {}) {
    super();
    this.id = `n${(cluster?.servers.length ?? 0) + 1}`;
    this.store = cluster?.store ?? new FakeStore();
    this.#cluster = cluster;
    this.#credentials = home === undefined ? undefined : readCredentials(home, clientHome);
    this.#port = port;
  }

  get endpoint(): string {
    return `127.0.0.1:${this.#port}`;
  }

  async start(): Promise<this> {
    await this.#stopped;
    const log = new CapturedLog();
    const audit = new FakeAudit();
    const node = this.#node((propose) => propose());
    const activity = new ClientActivity(node);
    const rpcsOn = (port: LocalNode): Rpc[] => {
      const statistics = { operationEnded: () => undefined };
      const hasCaughtUp = (): boolean => true;
      const store = new StoreService({
        activity,
        node: port,
        authorization,
        hasCaughtUp,
        audit,
        limits,
        clients: callMemory().clients,
      });
      return [...kvRpcs(store), ...keysRpcs({ store, statistics })];
    };
    const { path: pipeline } = keysService.pipeline;
    const rpcs = [
      ...rpcsOn(node).filter(({ path }) => path !== pipeline),
      ...rpcsOn(this.#pipelineNode()).filter(({ path }) => path === pipeline),
      // Last, so that the canned GetServers replaces the real one.
      ...(this.#cluster ? [] : this.cannedRpcs()),
    ];
    const options: PlainGrpcServerOptions = {
      rpcs: rpcs.map((rpc) => this.#withBehavior(rpc)),
      gateway: lazyGateway(log),
      interceptor: {
        startedMs: 0,
        memory: callMemory(),
        ...{ node, authorization, audit, activity, authentication: anonymousAuthentication },
        record: () => undefined,
      },
      log,
    };
    const credentials = this.#credentials;
    const server = credentials
      ? startGrpcServer({ ...options, credentials })
      : startPlainGrpcServer(options);
    const accept: ConnectionHandler = (socket, established) => {
      this.#sockets.add(socket);
      server.accept(socket, established);
    };
    this.#server = server;
    this.#listener = await listenRpc({
      scheduler: new ConnectionScheduler(),
      ...{ host: '127.0.0.1', port: this.#port, log },
      limits: { connectionsMax: 1024, connectionsPerAddressMax: 256 },
      ...(credentials ? { tls: accept } : { http: accept }),
    });
    this.#port = this.#listener.port;
    return this;
  }

  /** Closes all connections immediately. If this server was the leader, the successor takes over. */
  stop(): void {
    if (this.#cluster?.leader === this) this.#cluster.leader = this.#cluster.successor;
    for (const socket of this.#sockets) socket.destroy();
    this.#sockets.clear();
    // Already stopped: every operation in a pipeline message may call `stop`.
    if (this.#server === undefined) return;
    const closed = [this.#listener?.close(), this.#server.close({ idleMs: 0 })];
    this.#server = undefined;
    this.#stopped = Promise.all(closed).then(() => undefined);
  }

  /** Like `stop`, but resolves once the port is free. */
  async stopAndWait(): Promise<void> {
    this.stop();
    await this.#stopped;
  }

  /** The shared store as this server sees it. `serve` runs each write and each read barrier. */
  #node(serve: <Result>(run: () => Promise<Result>) => Promise<Result>): LocalNode {
    const { store } = this;
    const propose = (command: Command) =>
      serve(async () => {
        this.#mustLead();
        return store.propose(command);
      });
    const freshness = (): LocalNode['freshness'] =>
      this.isBehind ? { lagMs: 9000, isCurrent: false, isStale: true } : store.freshness;
    return withOverrides<LocalNode>(store, {
      id: this.id,
      get freshness() {
        return freshness();
      },
      submit: (_, command, done) =>
        void propose(command).then(
          (outcome) => done(undefined, outcome),
          (error: Error) => done(error, undefined),
        ),
      readBarrier: () => serve(() => this.readBarrier()),
      status: () => ({ ...store.status(), raft: this.#raftStatus() }),
    });
  }

  /** The node used for pipelines. A fault injected for a message applies to every operation in it. */
  #pipelineNode(): LocalNode {
    return this.#node(async (run) => {
      const behavior = this.#messageBehavior;
      if (behavior instanceof MokvError) throw behavior;
      if (behavior === 'respond') return run();
      if (behavior === 'crash') {
        await run();
        this.stop();
      }
      return new Promise(() => undefined);
    });
  }

  #raftStatus(): RaftStatus {
    const { raft } = this.store.status();
    if (this.#cluster === undefined) return raft;
    const { leader, servers } = this.#cluster;
    const { clusterId, clusterVersion } = this.store;
    const raftServer = ({ id, endpoint }: FakeServer): { id: string; address: string } => {
      return { id, address: endpoint };
    };
    return {
      ...raft,
      cluster: clusterId === undefined ? undefined : { id: clusterId, version: clusterVersion },
      leader: leader && raftServer(leader),
      configuration: {
        servers: servers.map((server) => ({ ...raftServer(server), suffrage: 'voter' })),
      },
    };
  }

  #mustLead(): void {
    const leader = this.#cluster ? this.#cluster.leader : this;
    if (leader === this) return;
    if (leader === undefined) throw new MokvError('NO_LEADER', 'no leader is known');
    throw new MokvError('NOT_LEADER', 'another server leads', {
      metadata: { leader_addr: leader.endpoint },
    });
  }

  #withBehavior(rpc: Rpc): Rpc {
    return {
      ...rpc,
      register: (server, gate) => {
        const register: CallServer['register'] = (path, codec, handler) =>
          server.register(path, this.#codec(path, codec), this.#handler(path, handler));
        rpc.register(withOverrides(server, { register }), gate);
      },
    };
  }

  #codec<Request, Response>(
    path: string,
    codec: MessageCodec<Request, Response>,
  ): MessageCodec<Request, Response> {
    if (path === kvService.list.path) {
      return {
        ...codec,
        serialize: (item) =>
          this.isMoekv ? stripItem(codec.serialize(item), this.listsKeys) : codec.serialize(item),
      };
    }
    if (path !== keysService.pipeline.path) return codec;
    return {
      ...codec,
      deserialize: (bytes) => {
        this.calls.push(`pipelined ${mokv.v1.PipelineRequest.decode(bytes).operations.length}`);
        this.#messageBehavior = this.behavior('pipelined');
        return codec.deserialize(bytes);
      },
    };
  }

  #handler<Request, Response>(
    path: string,
    handler: Handler<Request, Response>,
  ): Handler<Request, Response> {
    const name = path.slice(path.lastIndexOf('/') + 1);
    const method = `${name[0]?.toLowerCase()}${name.slice(1)}`;
    const admit = (call: Pick<UnaryCall, 'sendStatus'>): boolean => {
      const isKnown = !(this.isMoekv && path.startsWith('/mokv.v1.KV/'));
      if (isKnown) this.calls.push(method);
      // Respond as grpc-go does, without mokv's error details.
      else call.sendStatus({ code: status.UNIMPLEMENTED, details: 'unknown' });
      return isKnown;
    };
    const begin = (call: Pick<UnaryCall, 'sendStatus'>): Behavior => {
      if (!admit(call)) return 'hang';
      const behavior = this.behavior(method);
      if (behavior instanceof MokvError) call.sendStatus(toCallStatus(behavior));
      return behavior;
    };
    switch (handler.type) {
      case 'unary':
        return {
          type: 'unary',
          handle: async (call, message) => {
            const handle = this.isMoekv ? emulateMoekv(path, handler.handle) : handler.handle;
            const behavior = begin(call);
            if (behavior === 'respond') await handle(call, message);
            if (behavior === 'crash') {
              await handle(withOverrides(call, { sendOnly: () => this.stop() }), message);
            }
          },
        };
      case 'serverStream':
        return {
          type: 'serverStream',
          isEndless: handler.isEndless,
          handle: async (call, request) => {
            const behavior = begin(call.transport);
            if (behavior === 'stayOpen') {
              call.once('cancelled', () => this.calls.push(`${method} cancelled`));
              return handler.handle(withOverrides(call, { end: () => undefined }), request);
            }
            // `crash` allows two messages because a watch's first message has no items.
            const messagesMax = behavior === 'crash' ? 2 : this.streamMessagesMax;
            if (behavior !== 'respond' && behavior !== 'crash') return;
            await handler.handle(cutOff(call, messagesMax), request);
          },
        };
      case 'clientStream':
      case 'bidi':
        return {
          type: handler.type,
          handle: async (call) => {
            if (admit(call.transport)) await handler.handle(call);
          },
        };
    }
  }
}

function readCredentials(home: string, clientHome = home): TlsCredentials {
  return {
    cert: readFileSync(join(home, '.mokv', 'server.pem')),
    key: readFileSync(join(home, '.mokv', 'server-key.pem')),
    ca: readFileSync(join(clientHome, '.mokv', 'ca.pem')),
    minVersion: 'TLSv1.2',
    ciphers: undefined,
  };
}

/** Wraps a call so that it fails with UNAVAILABLE after `messagesMax` messages. */
function cutOff<Request, Response>(
  call: StreamingCall<Request, Response>,
  messagesMax: number,
): StreamingCall<Request, Response> {
  let messages = 0;
  const write = (message: Response, sent: () => void): void => {
    messages += 1;
    if (messages > messagesMax) return;
    const isLast = messages === messagesMax;
    call.write(message, () => {
      sent();
      if (isLast) call.terminate('the server ends');
    });
  };
  return withOverrides<StreamingCall<Request, Response>>(call, { write });
}

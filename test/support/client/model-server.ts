import { join } from 'node:path';
import { status } from '@grpc/grpc-js';
import { api, mokv } from '../../../src/api/gen/messages.js';
import { keysService, kvService } from '../../../src/api/services.ts';
import { statusOf } from '../../../src/api/status-of-error.ts';
import { readTlsFiles } from '../../../src/node/config/read-tls-files.ts';
import { Crowd } from '../../../src/node/pacer/crowd.ts';
import type { RaftStatus } from '../../../src/node/raft/status.ts';
import {
  allowAll,
  anonymousAuthentication,
} from '../../../src/node/server/access/insecure-access.ts';
import { lazyGateway } from '../../../src/node/server/gateway/lazy-gateway.ts';
import type { CallServer, Handler } from '../../../src/node/server/grpc/call-server.ts';
import { type GrpcServer, startGrpcServer } from '../../../src/node/server/grpc/grpc-server.ts';
import type { Rpc } from '../../../src/node/server/grpc/rpc.ts';
import { listenRpc, type RpcListener } from '../../../src/node/server/grpc/rpc-listener.ts';
import type { MessageCodec, StreamingCall } from '../../../src/node/server/grpc/streaming-call.ts';
import type { LocalNode } from '../../../src/node/server/local-node.ts';
import { keysRpcs } from '../../../src/node/server/mokv/keys-service.ts';
import { kvRpcs } from '../../../src/node/server/mokv/kv-service.ts';
import { StoreService } from '../../../src/node/server/store/store-service.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import { CapturedLog } from '../captured-log.ts';
import { callMemory } from '../server/call-memory.ts';
import { FakeAudit } from '../server/fake-ports.ts';
import { ModelStore } from './model-store.ts';

/**
 * How a call ends: with an error, not at all, or with an answer. `die`: it takes effect, and the server stops before it
 * answers.
 */
export type Fate = MokvError | 'silence' | 'answer' | 'die';

const limits = {
  storeBytesMax: 0,
  writesPerUserMax: 100_000,
  listsPerUserMax: 100,
  watchesPerUserMax: 100,
  watchesMax: 100,
} as const;

/** Servers with the real services that share one store, and one of which leads: a cluster without Raft and disk. */
export class ModelCluster {
  readonly store = new ModelStore();
  readonly servers: ModelServer[] = [];
  leader: ModelServer | undefined;
  /** The server that leads when the leader stops. */
  successor: ModelServer | undefined;

  /** `home` is a directory of makeIdentities(). */
  static async start(home: string, count: number): Promise<ModelCluster> {
    const cluster = new ModelCluster();
    for (let index = 0; index < count; index += 1) {
      cluster.servers.push(new ModelServer(cluster, home, `n${index + 1}`));
    }
    await Promise.all(cluster.servers.map((server) => server.start()));
    cluster.leader = cluster.servers[0];
    return cluster;
  }

  server(index: number): ModelServer {
    const server = this.servers[index];
    if (server === undefined) throw new Error(`there is no server ${index}`);
    return server;
  }

  stop(): void {
    for (const server of this.servers) server.stop();
  }
}

/** One server of a ModelCluster on a port of its own. */
export class ModelServer {
  readonly id: string;
  /** The methods that were called, in order. */
  readonly calls: string[] = [];
  fate: (method: string) => Fate = () => 'answer';
  /** What a linearizable read waits for. */
  readBarrier: () => Promise<void> = async () => undefined;
  /** A stream ends with UNAVAILABLE after so many messages. */
  streamMessagesMax = Number.POSITIVE_INFINITY;
  /** It says that it has not been current for long, although it has all changes. */
  isBehind = false;
  /** It behaves as mökv: it has no service of mokv.v1, and ignores fields that it does not know. */
  isMoekv = false;
  /** It behaves as the first release: it ignores what a range searches for. */
  isReleased = false;
  readonly #cluster: ModelCluster;
  readonly #home: string;
  readonly #sockets = new Set<{ destroy(): void }>();
  #port = 0;
  #server: GrpcServer | undefined;
  #listener: RpcListener | undefined;
  #stopped: Promise<void> | undefined;
  /** The fate of the last message of a pipeline. */
  #messageFate: Fate = 'answer';

  constructor(cluster: ModelCluster, home: string, id: string) {
    this.#cluster = cluster;
    this.#home = home;
    this.id = id;
  }

  get endpoint(): string {
    return `127.0.0.1:${this.#port}`;
  }

  async start(): Promise<void> {
    await this.#stopped;
    const file = (name: string): string => join(this.#home, '.mokv', name);
    const files = {
      certFile: file('server.pem'),
      keyFile: file('server-key.pem'),
      caFile: file('ca.pem'),
    };
    const protocol = { minVersion: 'TLSv1.2', ciphers: undefined } as const;
    const log = new CapturedLog();
    const authorization = await allowAll();
    const audit = new FakeAudit();
    const node = this.#node((propose) => propose());
    const rpcsOn = (port: LocalNode): Rpc[] => {
      const statistics = { operationEnded: () => undefined };
      const hasCaughtUp = (): boolean => true;
      const store = new StoreService({
        node: port,
        authorization,
        hasCaughtUp,
        audit,
        limits,
        memory: callMemory(),
      });
      return [...kvRpcs(store), ...keysRpcs({ store, statistics })];
    };
    const { path: pipeline } = keysService.pipeline;
    const rpcs = [
      ...rpcsOn(node).filter(({ path }) => path !== pipeline),
      ...rpcsOn(this.#pipelineNode()).filter(({ path }) => path === pipeline),
    ];
    const server = startGrpcServer({
      credentials: (await readTlsFiles(files, protocol)).credentials,
      rpcs: rpcs.map((rpc) => this.#withFate(rpc)),
      limits,
      gateway: lazyGateway(log),
      gate: {
        startedMs: 0,
        memory: callMemory(),
        ...{ node, authorization, audit, authentication: anonymousAuthentication },
        record: () => undefined,
      },
      log,
    });
    this.#server = server;
    this.#listener = await listenRpc({
      crowd: new Crowd(),
      ...{ host: '127.0.0.1', port: this.#port, log },
      limits: { connectionsMax: 1024, connectionsPerAddressMax: 256 },
      tls: (socket, established) => {
        this.#sockets.add(socket);
        server.accept(socket, established);
      },
    });
    this.#port = this.#listener.port;
  }

  /** Ends all connections at once. The successor leads then. */
  stop(): void {
    if (this.#cluster.leader === this) this.#cluster.leader = this.#cluster.successor;
    for (const socket of this.#sockets) socket.destroy();
    this.#sockets.clear();
    const closed = [this.#listener?.close(), this.#server?.close(0)];
    this.#stopped = Promise.all(closed).then(() => undefined);
  }

  /** The shared store as this server sees it. `serve` runs each write and each read barrier. */
  #node(serve: <Result>(run: () => Promise<Result>) => Promise<Result>): LocalNode {
    const { store } = this.#cluster;
    const propose: LocalNode['propose'] = (command) =>
      serve(async () => {
        this.#mustLead();
        return store.propose(command);
      });
    const currency = (): LocalNode['currency'] =>
      this.isBehind ? { lagMs: 9000, isCurrent: false, isOutOfTouch: true } : store.currency;
    return withOwn<LocalNode>(store, {
      id: this.id,
      get currency() {
        return currency();
      },
      propose,
      submit: (command, done) =>
        void propose(command).then(
          (outcome) => done(undefined, outcome),
          (error: Error) => done(error, undefined),
        ),
      readBarrier: () => serve(() => this.readBarrier()),
      status: () => ({ ...store.status(), raft: this.#raftStatus() }),
    });
  }

  /** The same for pipelines, where the fate of a message is that of each operation in it. */
  #pipelineNode(): LocalNode {
    return this.#node(async (run) => {
      const fate = this.#messageFate;
      if (fate instanceof MokvError) throw fate;
      if (fate === 'answer') return run();
      if (fate === 'die') {
        await run();
        this.stop();
      }
      return new Promise(() => undefined);
    });
  }

  #raftStatus(): RaftStatus {
    const { leader, servers, store } = this.#cluster;
    const raftServer = ({ id, endpoint }: ModelServer): { id: string; address: string } => {
      return { id, address: endpoint };
    };
    return {
      ...store.status().raft,
      leader: leader && raftServer(leader),
      configuration: {
        servers: servers.map((server) => ({ ...raftServer(server), suffrage: 'voter' })),
      },
    };
  }

  #mustLead(): void {
    const { leader } = this.#cluster;
    if (leader === this) return;
    if (leader === undefined) throw new MokvError('NO_LEADER', 'no leader is known');
    throw new MokvError('NOT_LEADER', 'another server leads', {
      metadata: { leader_addr: leader.endpoint },
    });
  }

  #withFate(rpc: Rpc): Rpc {
    return {
      ...rpc,
      register: (server, gate) => {
        const register: CallServer['register'] = (path, codec, handler) => {
          if (this.isMoekv && !path.startsWith('/api.KV/')) server.register(path, codec, unknown);
          else server.register(path, this.#codec(path, codec), this.#handler(path, handler));
        };
        rpc.register(withOwn(server, { register }), gate);
      },
    };
  }

  #codec<Request, Response>(
    path: string,
    codec: MessageCodec<Request, Response>,
  ): MessageCodec<Request, Response> {
    if (path === keysService.range.path) {
      return {
        ...codec,
        deserialize: (bytes) =>
          Object.assign(
            codec.deserialize(bytes) as Request & object,
            this.isReleased && { match: null, valueContains: '' },
          ),
      };
    }
    if (path !== keysService.pipeline.path) return codec;
    return {
      ...codec,
      deserialize: (bytes) => {
        this.calls.push(`pipelined ${mokv.v1.PipelineRequest.decode(bytes).operations.length}`);
        this.#messageFate = this.fate('pipelined');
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
    const begin = (call: { sendStatus(failure: ReturnType<typeof statusOf>): void }): Fate => {
      this.calls.push(method);
      const fate = this.fate(method);
      if (fate instanceof MokvError) call.sendStatus(statusOf(fate));
      return fate;
    };
    switch (handler.type) {
      case 'unary': {
        const isWrite = path === kvService.set.path || path === kvService.delete.path;
        const { handle } = this.isMoekv && isWrite ? writeOfMoekv(handler) : handler;
        return {
          type: 'unary',
          handle: async (call, message) => {
            const fate = begin(call);
            if (fate === 'answer') await handle(call, message);
            if (fate === 'die') {
              await handle(withOwn(call, { sendOnly: () => this.stop() }), message);
            }
          },
        };
      }
      case 'serverStream':
        return {
          type: 'serverStream',
          isEndless: handler.isEndless,
          handle: async (call, request) => {
            const fate = begin(call.transport);
            // The first message of a watch has no items.
            const messagesMax = fate === 'die' ? 2 : this.streamMessagesMax;
            if (fate !== 'answer' && fate !== 'die') return;
            await handler.handle(cutOff(call, messagesMax), request);
          },
        };
      case 'clientStream':
        return {
          type: 'clientStream',
          handle: (call) => {
            this.calls.push(method);
            return handler.handle(call);
          },
        };
      case 'bidi':
        return {
          type: 'bidi',
          handle: (call) => {
            this.calls.push(method);
            return handler.handle(call);
          },
        };
    }
  }
}

/** Answers as a server of grpc-go that does not have the method. */
const unknown: Handler<unknown, unknown> = {
  type: 'bidi',
  handle: async (call) =>
    call.transport.sendStatus({ code: status.UNIMPLEMENTED, details: 'unknown' }),
};

type UnaryHandler = Extract<Handler<unknown, unknown>, { type: 'unary' }>;

/** mökv reads key and value of a write, and answers only that it is done. */
function writeOfMoekv({ handle }: UnaryHandler): UnaryHandler {
  return {
    type: 'unary',
    handle: (call, message) => {
      if (message instanceof MokvError) return handle(call, message);
      const { key, value } = api.SetRequest.decode(message);
      const sendOnly = () => call.sendOnly([kvService.set.responseSerialize({ ok: true })]);
      return handle(withOwn(call, { sendOnly }), kvService.set.requestSerialize({ key, value }));
    },
  };
}

/** Ends the call with UNAVAILABLE after so many messages. */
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
      if (isLast) call.breakOff('the server ends');
    });
  };
  return withOwn<StreamingCall<Request, Response>>(call, { write });
}

/** The target, with some members replaced. */
function withOwn<Target extends object>(target: Target, own: Partial<Target>): Target {
  return new Proxy(target, {
    get: (_, name) => {
      if (name in own) return Reflect.get(own, name);
      const value: unknown = Reflect.get(target, name, target);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

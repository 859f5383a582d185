import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect as connectTls, type SecureContextOptions, type TLSSocket } from 'node:tls';
import type { ServerId } from '../../../src/node/raft/membership/configuration.ts';
import type { RaftMessage, RaftRequest, RaftResponse } from '../../../src/node/raft/messages.ts';
import {
  RaftTransport,
  type RaftTransportOptions,
} from '../../../src/node/replica/transport/raft-transport.ts';
import type { TransportEvent } from '../../../src/node/replica/transport/transport-event.ts';
import type { TransportSecurity } from '../../../src/node/replica/transport/transport-security.ts';
import { createAuthority, type Identity, issueIdentity } from '../../../src/pki/authority.ts';
import { nodeIdOfPeerUri, parseSubjectAltNames } from '../../../src/pki/certificate-names.ts';
import { builtInProfiles } from '../../../src/pki/profiles.ts';
import { seededRandom } from '../seeded-random.ts';

/** A CA that issues certificates for a test. */
export async function testPki() {
  const now = new Date();
  const { authority, certificatePem } = await createAuthority(builtInProfiles.ca, now);
  return {
    async issue(identity: Identity): Promise<SecureContextOptions> {
      const profile = builtInProfiles[identity.type];
      const issued = await issueIdentity(authority, identity, { profile, now });
      return { ca: certificatePem, cert: issued.certificatePem, key: issued.keyPem };
    },
    peer(nodeId: ServerId): Promise<SecureContextOptions> {
      return this.issue({ type: 'peer', nodeId, hosts: [] });
    },
  };
}

/** Transport security that accepts only certificates with a node ID. */
export function peersOnly(options: SecureContextOptions): TransportSecurity {
  const nodeIdOf: TransportSecurity['nodeIdOf'] = (certificate) =>
    parseSubjectAltNames(certificate.subjectAltName ?? '')
      .map(({ type, value }) => (type === 'uri' ? nodeIdOfPeerUri(value) : undefined))
      .find((id) => id !== undefined);
  return {
    options: () => options,
    listenerOptions: () => options,
    nodeIdOf,
    rejectionReason: (certificate) =>
      nodeIdOf(certificate) === undefined ? 'its certificate names no peer' : undefined,
    revocationReason: () => undefined,
    opened: () => undefined,
  };
}

/** Resolves when the socket has closed, whatever the reason. */
export async function waitForClose(socket: Duplex): Promise<void> {
  if (!socket.closed) await new Promise<void>((resolve) => socket.once('close', () => resolve()));
}

/** Returns the list if it has at least `count` items, otherwise undefined. For use with `until`. */
export function some<T>(list: readonly T[], count = 1): readonly T[] | undefined {
  return list.length >= count ? list : undefined;
}

/** Nodes that trust each other's certificates. They are closed together. */
export class TestPeers {
  readonly pki: TestPki;
  readonly #started: TestTransport[] = [];

  private constructor(pki: TestPki) {
    this.pki = pki;
  }

  static async create(): Promise<TestPeers> {
    return new TestPeers(await testPki());
  }

  async start(id: ServerId, hooks: Hooks = {}): Promise<TestTransport> {
    return this.startWith(id, peersOnly(await this.pki.peer(id)), hooks);
  }

  async startWith(
    id: ServerId,
    security: TransportSecurity | undefined,
    hooks: Hooks = {},
  ): Promise<TestTransport> {
    const transport = await TestTransport.start(id, security, hooks);
    this.#started.push(transport);
    return transport;
  }

  async close(): Promise<void> {
    await Promise.all(this.#started.splice(0).map((each) => each.close()));
  }
}

type TestPki = Awaited<ReturnType<typeof testPki>>;

type Hooks = { readonly port?: number } & Partial<
  Pick<
    RaftTransportOptions,
    | 'openSnapshot'
    | 'receiveSnapshot'
    | 'willReject'
    | 'settings'
    | 'onMessage'
    | 'onDisconnected'
    | 'acceptCalls'
    | 'random'
  >
>;

/** A transport on a real port, which records its messages and events. */
export class TestTransport {
  readonly id: ServerId;
  readonly transport: RaftTransport;
  readonly messages: RaftMessage[] = [];
  readonly failed: number[] = [];
  readonly events: TransportEvent[] = [];
  readonly sockets = new Set<Socket>();
  readonly #server: Server;
  readonly port: number;

  private constructor(id: ServerId, server: Server, port: number, options: RaftTransportOptions) {
    this.id = id;
    this.port = port;
    this.#server = server;
    this.transport = new RaftTransport({
      ...options,
      onMessage: (message) => {
        this.messages.push(message);
        options.onMessage(message);
      },
      onFailed: (_, rpcId) => this.failed.push(rpcId),
      log: (event) => this.events.push(event),
    });
    server.on('connection', (socket: Socket) => this.#accept(socket));
  }

  static async start(
    id: ServerId,
    security: TransportSecurity | undefined,
    { port = 0, ...hooks }: Hooks,
  ): Promise<TestTransport> {
    const server = createServer();
    server.listen(port, '127.0.0.1');
    await once(server, 'listening');
    const address = server.address();
    if (address === null || typeof address === 'string') throw new Error('no port');
    return new TestTransport(id, server, address.port, {
      id,
      address: `127.0.0.1:${address.port}`,
      // Longer than any test, so that a request fails only for the cause under test.
      settings: { rpcTimeoutMs: 600_000 },
      security,
      random: seededRandom(1),
      lastSeen: () => undefined,
      openSnapshot: () => Promise.reject(new Error('no snapshot here')),
      receiveSnapshot: () => Promise.reject(new Error('no room for a snapshot')),
      willReject: () => false,
      onMessage: () => {},
      onFailed: () => {},
      acceptCalls: ({ socket }) => socket.destroy(),
      onDisconnected: () => {},
      log: () => {},
      ...hooks,
    });
  }

  get address(): string {
    return `127.0.0.1:${this.port}`;
  }

  get requests(): RaftRequest[] {
    return this.messages.filter((message) => !isResponse(message)) as RaftRequest[];
  }

  get responses(): RaftResponse[] {
    return this.messages.filter(isResponse);
  }

  /** The envelope of a request to another transport. */
  to(other: { readonly id: ServerId; readonly address: string }, rpcId: number, term = 3) {
    return {
      rpcId,
      from: this.id,
      fromAddress: this.address,
      to: other.id,
      toAddress: other.address,
      term,
    };
  }

  async close(): Promise<void> {
    const closed = once(this.#server, 'close');
    this.#server.close();
    await this.transport.close();
    for (const socket of this.sockets) socket.destroy();
    await closed;
  }

  /** Handles a connection as the port multiplexer does. */
  #accept(socket: Socket): void {
    this.sockets.add(socket);
    socket.on('error', () => {}); // the 'close' event that follows is enough
    socket.on('close', () => this.sockets.delete(socket));
    socket.once('readable', () => {
      const first: Buffer | null = socket.read(1);
      if (first?.[0] === 1) this.transport.accept(socket);
      else socket.destroy();
    });
  }
}

function isResponse(message: RaftMessage): message is RaftResponse {
  return message.type.endsWith('Response');
}

/** The envelope of the response to a request. */
export function responseEnvelope(request: RaftRequest) {
  return {
    rpcId: request.rpcId,
    from: request.to,
    fromAddress: request.toAddress,
    to: request.from,
    toAddress: request.fromAddress,
    term: request.term,
  };
}

/** Connects without mokv's transport: opens a TCP connection, sends the Raft marker byte (1), then starts TLS. */
export async function dialRaw(port: number, options: SecureContextOptions): Promise<TLSSocket> {
  const socket = connect(port, '127.0.0.1');
  await once(socket, 'connect');
  socket.write(Buffer.of(1));
  const tls = connectTls({ socket, ...options, host: '127.0.0.1' });
  tls.on('error', () => {}); // the 'close' event that follows is enough
  await once(tls, 'secureConnect');
  return tls;
}

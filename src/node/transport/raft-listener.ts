import { constants, type X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { createServer, type SecureContextOptions, type Server, type TLSSocket } from 'node:tls';
import { messageOf } from '../../shared/errors.ts';
import { defectOf } from '../../shared/net/certificate-validity.ts';
import type { ServerId } from '../raft/membership/configuration.ts';
import { configureSocket } from './dial-peer.ts';
import { receiveGreeting } from './plain-greeting.ts';
import { callsProtocol, mokvProtocol, type TransportSecurity } from './transport-security.ts';

export const limits = {
  handshakeMs: 5000,
  /**
   * Connections that may be in their handshake at the same time. When there is one more, the oldest
   * is closed.
   */
  handshakesMax: 64,
  connectionsMax: 512,
  /**
   * Connections with one certificate or, without TLS, from one address. A Go leader keeps a few in
   * its pool, and a mokv node opens three.
   */
  connectionsPerPeerMax: 32,
} as const;

/** A connection of a peer. */
export interface AdmittedConnection {
  readonly socket: Duplex;
  readonly remote: string;
  /** The node in the peer's certificate, if it names one. */
  readonly peerId: ServerId | undefined;
  /** Whether the peer is a mokv node. If not, it is a node of mökv. */
  readonly speaksMokv: boolean;
  /** Whether it is for calls of clients. If not, it is for Raft. */
  readonly isForCalls: boolean;
}

export interface RaftListenerOptions {
  /** The id of this node. */
  readonly id: ServerId;
  /** Undefined when the node was started without TLS (--insecure). Everybody may use Raft then. */
  readonly security: TransportSecurity | undefined;
  /** `tcp` is the socket below TLS or, without TLS, that of the connection. */
  onAdmitted(connection: AdmittedConnection, tcp: Socket): void;
  onRefused(remote: string, reason: string): void;
}

/**
 * Turns sockets of the RPC port into connections of peers, and limits their number. After the TLS
 * handshake it checks that the owner of the client certificate may use Raft, before any request is
 * read. Without TLS, the greeting of mokv nodes or the first request replaces the handshake.
 */
export class RaftListener {
  readonly #options: RaftListenerOptions;
  readonly #server: Server | undefined;
  #secureOptions: SecureContextOptions | undefined;
  readonly #handshakes = new Map<string, Socket>();
  /** Admitted connections, each with the certificate or address that it counts for. */
  readonly #admitted = new Map<Duplex, string>();
  #isClosed = false;

  constructor(options: RaftListenerOptions) {
    this.#options = options;
    this.#secureOptions = options.security?.listenerOptions();
    if (options.security !== undefined) this.#server = this.#createServer(options.security);
  }

  /** Accepts a socket from which the port multiplexer has read the first byte. */
  accept(socket: Socket): void {
    configureSocket(socket);
    if (this.#isClosed || socket.destroyed) {
      socket.destroy();
      return;
    }
    if (this.#server === undefined || this.#options.security === undefined) {
      this.#trackHandshake(socket, 'it ended before its first request');
      void this.#receivePlain(socket);
      return;
    }
    const options = this.#options.security.listenerOptions();
    if (options !== this.#secureOptions) this.#server.setSecureContext(strict(options));
    this.#secureOptions = options;
    this.#trackHandshake(socket, 'it ended in its TLS handshake');
    this.#server.emit('connection', socket);
  }

  /** Closes all connections, including those in their handshake. */
  close(): void {
    this.#isClosed = true;
    for (const socket of [...this.#handshakes.values(), ...this.#admitted.keys()]) socket.destroy();
  }

  #createServer(security: TransportSecurity): Server {
    const server = createServer({
      ...strict(security.listenerOptions()),
      // The first name that the peer offers, too, is chosen.
      ALPNProtocols: [callsProtocol, mokvProtocol],
      requestCert: true,
      // Checked in #handshakeDone, which can report the reason.
      rejectUnauthorized: false,
      handshakeTimeout: limits.handshakeMs,
    });
    server.on('secureConnection', (socket) => this.#handshakeDone(socket, security));
    server.on('tlsClientError', (error, socket) => {
      const remote = remoteOf(socket);
      if (this.#handshakes.delete(remote)) {
        this.#options.onRefused(remote, reasonOf(error));
      }
      socket.destroy();
    });
    return server;
  }

  async #receivePlain(socket: Socket): Promise<void> {
    const remote = remoteOf(socket);
    const timer = setTimeout(() => socket.destroy(), limits.handshakeMs).unref();
    const beginning = await receiveGreeting(socket, this.#options.id);
    clearTimeout(timer);
    // The connection has ended, or was closed to make room, and this was reported already.
    if (beginning === 'nothing' || socket.destroyed) {
      socket.destroy();
      return;
    }
    this.#handshakes.delete(remote);
    if (beginning === 'tls') {
      socket.destroy();
      this.#options.onRefused(remote, 'it speaks TLS, and this node runs without (--insecure)');
      return;
    }
    const isForCalls = beginning === 'callsGreeting';
    const speaksMokv = isForCalls || beginning === 'greeting';
    const connection = { socket, remote, peerId: undefined, speaksMokv, isForCalls };
    this.#admit(connection, socket, `${socket.remoteAddress}`);
  }

  #trackHandshake(socket: Socket, reasonOfEnd: string): void {
    const remote = remoteOf(socket);
    const [oldest] = this.#handshakes.entries();
    if (oldest !== undefined && this.#handshakes.size >= limits.handshakesMax) {
      this.#handshakes.delete(oldest[0]);
      oldest[1].destroy();
      this.#options.onRefused(oldest[0], 'too many connections in their handshake');
    }
    this.#handshakes.set(remote, socket);
    socket.once('close', () => {
      if (this.#handshakes.get(remote) !== socket) return;
      this.#handshakes.delete(remote);
      if (!this.#isClosed) this.#options.onRefused(remote, reasonOfEnd);
    });
  }

  #handshakeDone(socket: TLSSocket, security: TransportSecurity): void {
    const remote = remoteOf(socket);
    const tcp = this.#handshakes.get(remote);
    this.#handshakes.delete(remote);
    socket.on('error', () => {});
    // The connection has ended, or was closed to make room, and this is reported elsewhere.
    if (tcp === undefined) {
      socket.destroy();
      return;
    }
    const certificate = socket.getPeerX509Certificate();
    const refusal = refusalOf(socket, certificate, security);
    if (certificate === undefined || refusal !== undefined) {
      socket.destroy();
      this.#options.onRefused(remote, refusal ?? 'it showed no certificate');
      return;
    }
    const peerId = security.nodeIdOf(certificate);
    const isForCalls = socket.alpnProtocol === callsProtocol;
    if (isForCalls && peerId === undefined) {
      socket.destroy();
      this.#options.onRefused(remote, 'it passes calls on, and its certificate names no node');
      return;
    }
    const speaksMokv = isForCalls || socket.alpnProtocol === mokvProtocol;
    const connection = { socket, remote, peerId, speaksMokv, isForCalls };
    security.opened(socket, certificate, 'accepted');
    this.#admit(connection, tcp, certificate.fingerprint256);
  }

  #admit(connection: AdmittedConnection, tcp: Socket, owner: string): void {
    const { socket, remote } = connection;
    const reason = this.#isClosed ? 'the node is stopping' : this.#overload(owner);
    if (reason !== undefined) {
      socket.destroy();
      this.#options.onRefused(remote, reason);
      return;
    }
    this.#admitted.set(socket, owner);
    socket.once('close', () => this.#admitted.delete(socket));
    this.#options.onAdmitted(connection, tcp);
  }

  #overload(owner: string): string | undefined {
    const owners = [...this.#admitted.values()];
    if (owners.length >= limits.connectionsMax) return 'too many connections';
    const own = owners.filter((other) => other === owner).length;
    if (own < limits.connectionsPerPeerMax) return undefined;
    const shared = this.#server === undefined ? 'from one address' : 'with one certificate';
    return `too many connections ${shared}`;
  }
}

/**
 * Returns a readable reason. OpenSSL takes the request of a peer without TLS for a record of an
 * unknown version.
 */
function reasonOf(error: Error): string {
  const isPlain = 'code' in error && error.code === 'ERR_SSL_WRONG_VERSION_NUMBER';
  return isPlain
    ? 'it speaks plain text, and this node requires TLS'
    : `TLS handshake: ${messageOf(error)}`;
}

function refusalOf(
  socket: TLSSocket,
  certificate: X509Certificate | undefined,
  security: TransportSecurity,
): string | undefined {
  if (certificate === undefined) return 'it showed no certificate';
  if (!socket.authorized) {
    return defectOf(certificate.toLegacyObject(), `${socket.authorizationError}`, Date.now());
  }
  return security.refusalOf(certificate) ?? security.revocationOf(socket);
}

/**
 * Without session tickets, a peer shows its certificate on every connection, so a revoked one is
 * noticed.
 */
function strict(options: SecureContextOptions): SecureContextOptions {
  return {
    ...options,
    secureOptions: constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION,
  };
}

function remoteOf(socket: Socket): string {
  return `${socket.remoteAddress}:${socket.remotePort}`;
}

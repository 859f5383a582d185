import type { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { createServer, type SecureContextOptions, type Server, type TLSSocket } from 'node:tls';
import { messageOf } from '../../../shared/errors.ts';
import { describeVerifyError } from '../../../shared/net/certificate-validity.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import type { ServerId } from '../../raft/membership/configuration.ts';
import { withoutResumption } from '../../runtime/tls-protocol.ts';
import { configureSocket } from './dial-peer.ts';
import { acceptHandshake } from './plaintext-handshake.ts';
import { callsProtocol, mokvProtocol, type TransportSecurity } from './transport-security.ts';

export const limits = {
  handshakeMs: 5000,
  /** Maximum concurrent handshakes. At the limit, the oldest is closed to admit a new one. */
  handshakesMax: 64,
  connectionsMax: 512,
  /**
   * Maximum connections per certificate or, without TLS, per address. A Go leader pools a few, and a mokv node opens
   * three.
   */
  connectionsPerPeerMax: 32,
} as const;

/** An accepted connection from a peer. */
export interface AdmittedConnection {
  readonly socket: Duplex;
  readonly remote: string;
  /** The node ID in the peer's certificate, if any. */
  readonly peerId: ServerId | undefined;
  /** True if the peer runs mokv, false if it runs mökv (the Go project). */
  readonly speaksMokv: boolean;
  /** True if the connection carries forwarded client calls instead of Raft messages. */
  readonly isForCalls: boolean;
}

export interface RaftListenerOptions {
  /** This node's ID. */
  readonly id: ServerId;
  /** Undefined if the node runs without TLS (--insecure), in which case Raft connections are unauthenticated. */
  readonly security: TransportSecurity | undefined;
  /** `tcp` is the underlying TCP socket. Without TLS, it is the same as `connection.socket`. */
  onAdmitted(connection: AdmittedConnection, tcp: Socket): void;
  onRefused(remote: string, reason: string): void;
}

/**
 * Accepts peer connections on the RPC port and limits their number. After the TLS handshake, and before reading any
 * request, checks that the client certificate is authorized for Raft. Without TLS, the mokv greeting or the first
 * request replaces the handshake.
 */
export class RaftListener {
  readonly #options: RaftListenerOptions;
  readonly #server: Server | undefined;
  #secureOptions: SecureContextOptions | undefined;
  readonly #handshakes = new Map<string, Socket>();
  /** Admitted connections, mapped to the certificate or address whose limit they count against. */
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
      this.#trackHandshake(socket, 'connection closed before the first request');
      void this.#receivePlain(socket);
      return;
    }
    const options = this.#options.security.listenerOptions();
    if (options !== this.#secureOptions) this.#server.setSecureContext(withoutResumption(options));
    this.#secureOptions = options;
    this.#trackHandshake(socket, 'connection closed during the TLS handshake');
    this.#server.emit('connection', socket);
  }

  /** Closes all connections, including those still handshaking. */
  close(): void {
    this.#isClosed = true;
    for (const socket of [...this.#handshakes.values(), ...this.#admitted.keys()]) socket.destroy();
  }

  #createServer(security: TransportSecurity): Server {
    const server = createServer({
      ...withoutResumption(security.listenerOptions()),
      // In order of preference: the first protocol that the peer also offers is selected.
      ALPNProtocols: [callsProtocol, mokvProtocol],
      requestCert: true,
      // The certificate is verified in #handshakeDone instead, so that the reason for a rejection can be logged.
      rejectUnauthorized: false,
      handshakeTimeout: limits.handshakeMs,
    });
    server.on('secureConnection', (socket) => this.#handshakeDone(socket, security));
    server.on('tlsClientError', (error, socket) => {
      const remote = formatRemote(socket);
      if (this.#handshakes.delete(remote)) {
        this.#options.onRefused(remote, describeTlsError(error));
      }
      socket.destroy();
    });
    return server;
  }

  async #receivePlain(socket: Socket): Promise<void> {
    const remote = formatRemote(socket);
    const timer = setTimeout(() => socket.destroy(), limits.handshakeMs).unref();
    const preamble = await acceptHandshake(socket, this.#options.id);
    clearTimeout(timer);
    // The connection was closed or evicted, which has already been reported.
    if (preamble === 'nothing' || socket.destroyed) {
      socket.destroy();
      return;
    }
    this.#handshakes.delete(remote);
    if (preamble === 'tls') {
      socket.destroy();
      this.#options.onRefused(
        remote,
        'the peer uses TLS, but this node is running with --insecure',
      );
      return;
    }
    const isForCalls = preamble === 'callsGreeting';
    const speaksMokv = isForCalls || preamble === 'greeting';
    const connection = { socket, remote, peerId: undefined, speaksMokv, isForCalls };
    this.#admit(connection, socket, `${socket.remoteAddress}`);
  }

  #trackHandshake(socket: Socket, closeReason: string): void {
    const remote = formatRemote(socket);
    const [oldest] = this.#handshakes.entries();
    if (oldest !== undefined && this.#handshakes.size >= limits.handshakesMax) {
      this.#handshakes.delete(oldest[0]);
      oldest[1].destroy();
      this.#options.onRefused(oldest[0], 'too many concurrent handshakes');
    }
    this.#handshakes.set(remote, socket);
    socket.once('close', () => {
      if (this.#handshakes.get(remote) !== socket) return;
      this.#handshakes.delete(remote);
      if (!this.#isClosed) this.#options.onRefused(remote, closeReason);
    });
  }

  #handshakeDone(socket: TLSSocket, security: TransportSecurity): void {
    const remote = formatRemote(socket);
    const tcp = this.#handshakes.get(remote);
    this.#handshakes.delete(remote);
    socket.on('error', () => {});
    // The connection was closed or evicted, which is reported elsewhere.
    if (tcp === undefined) {
      socket.destroy();
      return;
    }
    const certificate = socket.getPeerX509Certificate();
    const refusal = findRejectionReason(socket, certificate, security);
    if (certificate === undefined || refusal !== undefined) {
      socket.destroy();
      this.#options.onRefused(remote, refusal ?? 'the peer presented no certificate');
      return;
    }
    const peerId = security.nodeIdOf(certificate);
    const isForCalls = socket.alpnProtocol === callsProtocol;
    if (isForCalls && peerId === undefined) {
      socket.destroy();
      this.#options.onRefused(remote, 'forwarding calls requires a certificate with a node ID');
      return;
    }
    const speaksMokv = isForCalls || socket.alpnProtocol === mokvProtocol;
    const connection = { socket, remote, peerId, speaksMokv, isForCalls };
    security.opened(socket, certificate, 'accepted');
    this.#admit(connection, tcp, certificate.fingerprint256);
  }

  #admit(connection: AdmittedConnection, tcp: Socket, owner: string): void {
    const { socket, remote } = connection;
    const reason = this.#isClosed ? 'the node is stopping' : this.#overloadReason(owner);
    if (reason !== undefined) {
      socket.destroy();
      this.#options.onRefused(remote, reason);
      return;
    }
    this.#admitted.set(socket, owner);
    socket.once('close', () => this.#admitted.delete(socket));
    this.#options.onAdmitted(connection, tcp);
  }

  #overloadReason(owner: string): string | undefined {
    const owners = [...this.#admitted.values()];
    if (owners.length >= limits.connectionsMax) return 'too many connections';
    const own = owners.filter((other) => other === owner).length;
    if (own < limits.connectionsPerPeerMax) return undefined;
    const shared = this.#server === undefined ? 'from one address' : 'with one certificate';
    return `too many connections ${shared}`;
  }
}

/** Returns a readable reason. OpenSSL reports a plaintext request as a record with a wrong version number. */
function describeTlsError(error: Error): string {
  const isPlain = 'code' in error && error.code === 'ERR_SSL_WRONG_VERSION_NUMBER';
  return isPlain
    ? 'the peer uses plaintext, but this node requires TLS'
    : `TLS handshake: ${messageOf(error)}`;
}

function findRejectionReason(
  socket: TLSSocket,
  certificate: X509Certificate | undefined,
  security: TransportSecurity,
): string | undefined {
  if (certificate === undefined) return 'the peer presented no certificate';
  if (!socket.authorized) {
    return describeVerifyError(
      certificate.toLegacyObject(),
      `${socket.authorizationError}`,
      unixTimeMs(),
    );
  }
  return security.rejectionReason(certificate) ?? security.revocationReason(socket);
}

function formatRemote(socket: Socket): string {
  return `${socket.remoteAddress}:${socket.remotePort}`;
}

import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { PeerCertificate, TLSSocket } from 'node:tls';
import { onAbort, race } from '../../../shared/async/abort.ts';
import { MokvError } from '../../../shared/errors.ts';
import { errnoCodeOf } from '../../../shared/files/file-error.ts';
import {
  describeVerifyError,
  isVerificationError,
} from '../../../shared/net/certificate-validity.ts';
import { type HostPort, parseHostPort } from '../../../shared/net/host-port.ts';
import { type DialTarget, dialOptions, resolver } from '../../../shared/net/resolver.ts';
import { connectTls, sniOptions } from '../../../shared/net/tls-client.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import type { ServerId } from '../../raft/membership/configuration.ts';
import { sendHandshake } from './plaintext-handshake.ts';
import {
  callsProtocol,
  checkPeerIdentity,
  mokvProtocol,
  secureContextOf,
  type TransportSecurity,
  wrongServerError,
} from './transport-security.ts';

/**
 * The first byte of a Raft connection. Go mökv's port multiplexer uses it to distinguish Raft from other protocols on
 * the port.
 */
const raftByte = 1;

const limits = {
  /** Idle time before TCP keepalive probes start. */
  keepAliveMs: 30_000,
} as const;

export interface Peer {
  readonly id: ServerId;
  /** host:port. An IPv6 address is in brackets. */
  readonly address: string;
}

/** An open connection. */
export interface DialedConnection {
  readonly socket: Duplex;
  /** True if the peer runs mokv, false if it runs mökv (the Go project). */
  readonly speaksMokv: boolean;
}

/**
 * Connects to a peer's Raft port: opens a TCP connection, sends the Raft protocol byte and performs the TLS handshake.
 * Without `security`, a plaintext greeting replaces the handshake. `signal` aborts the attempt; once connected, the
 * caller is responsible for destroying the socket. `onAccepted` is called when the TCP connection is accepted, before
 * the peer is identified.
 */
export async function dialPeer(
  peer: Peer,
  security: TransportSecurity | undefined,
  signal: AbortSignal,
  onAccepted?: () => void,
): Promise<DialedConnection> {
  const address = parsePeerAddress(peer.address);
  if (security === undefined) return dialPlain(peer.id, address, signal, onAccepted);
  return withConnection(address, signal, async (socket) => {
    onAccepted?.();
    const server = { id: peer.id, host: address.host };
    const tls = await upgradeToTls(server, socket, security, [mokvProtocol]);
    return { socket: tls, speaksMokv: tls.alpnProtocol === mokvProtocol };
  });
}

/**
 * Connects without TLS. A Go mökv node treats the greeting as an unknown request and closes the connection, so it is
 * redialed without a greeting. A node that requires TLS also closes the connection, so check for that case first.
 *
 * Connecting to a Go node thus takes three attempts and causes two errors in its log. An overloaded mokv node that
 * drops the greeting can be mistaken for a Go node until it is redialed.
 */
async function dialPlain(
  id: ServerId,
  address: DialTarget,
  signal: AbortSignal,
  onAccepted: (() => void) | undefined,
): Promise<DialedConnection> {
  const greeted = await withConnection(address, signal, async (socket) => {
    onAccepted?.();
    return (await plaintextHandshake(socket, id, 'raft')) ? socket : undefined;
  });
  if (greeted !== undefined) return { socket: greeted, speaksMokv: true };
  if (await withConnection(address, signal, supportsTls)) {
    const message = 'the peer requires TLS, but this node is running with --insecure';
    throw handshakeError(message);
  }
  const socket = await withConnection(address, signal, async (connected) => connected);
  return { socket, speaksMokv: false };
}

/**
 * Opens a connection for forwarded client calls, separate from Raft so that large values do not delay heartbeats.
 * Returns undefined if the peer does not support forwarding (Go mökv).
 */
export async function dialForCalls(
  peer: Peer,
  security: TransportSecurity | undefined,
  signal: AbortSignal,
): Promise<Duplex | undefined> {
  const address = parsePeerAddress(peer.address);
  return withConnection(address, signal, async (socket) => {
    if (security === undefined) {
      return (await plaintextHandshake(socket, peer.id, 'calls')) ? socket : undefined;
    }
    const server = { id: peer.id, host: address.host };
    const tls = await upgradeToTls(server, socket, security, [callsProtocol, mokvProtocol]);
    if (tls.alpnProtocol === callsProtocol) return tls;
    tls.destroy();
    return undefined;
  });
}

/** Whether a node's RPC port, with or without TLS, is at this address. */
export async function isRaftPort(address: HostPort, signal: AbortSignal): Promise<boolean> {
  const greets = async (socket: Socket): Promise<boolean> => {
    const id = await sendHandshake(socket, 'raft');
    socket.destroy();
    return id !== undefined;
  };
  const passes = (test: typeof greets) => withConnection(address, signal, test).catch(() => false);
  return (await passes(greets)) || passes(supportsTls);
}

/** Resolves to true if the peer recognizes the greeting. Otherwise closes the socket. */
async function plaintextHandshake(
  socket: Socket,
  id: ServerId,
  purpose: 'raft' | 'calls',
): Promise<boolean> {
  const greetedId = await sendHandshake(socket, purpose);
  if (greetedId !== undefined && greetedId !== id) throw wrongServerError(greetedId, id);
  if (greetedId === undefined) socket.destroy();
  return greetedId !== undefined;
}

/** Whether the server responds to a TLS handshake, even if verification then fails. No certificate is presented. */
async function supportsTls(socket: Socket): Promise<boolean> {
  const tls = connectTls({ socket });
  const hasResponded = await new Promise<boolean>((resolve) => {
    tls.once('secure', () => resolve(true));
    tls.on('error', (error) =>
      resolve('code' in error && /^ERR_SSL_.*ALERT/.test(`${error.code}`)),
    );
    for (const end of [tls, socket]) end.once('close', () => resolve(false));
  });
  socket.destroy();
  return hasResponded;
}

/**
 * Connects, sends the first byte and passes the socket to `use`. Destroys the socket on any error.
 */
async function withConnection<Result>(
  address: DialTarget,
  signal: AbortSignal,
  use: (socket: Socket) => Promise<Result>,
): Promise<Result> {
  const { host } = address;
  const socket = connect({ ...dialOptions(address), noDelay: true });
  using _ = onAbort(signal, () => {
    const metadata = { reason: 'unresolved' } as const;
    socket.destroy(
      resolver.isUnresolved(host, address.isVerified?.())
        ? new MokvError('UNAVAILABLE', `the lookup of ${host} timed out`, { metadata })
        : new Error('connection timed out'),
    );
  });
  let ip: string | undefined;
  socket.once('lookup', (_error, first) => {
    ip = first;
  });
  try {
    signal.throwIfAborted();
    await once(socket, 'connect');
    ip = socket.remoteAddress;
    configureSocket(socket);
    await writeBytes(socket, Buffer.of(raftByte));
    return await use(socket);
  } catch (error) {
    socket.destroy();
    // At best, Node.js skips the addresses that don't accept the connection, and not those of a hung or wrong server.
    resolver.demote(host, ip);
    throw error;
  }
}

/** Sets the options that both ends of a Raft connection need. */
export function configureSocket(socket: Socket): void {
  socket.setNoDelay(true);
  socket.setKeepAlive(true, limits.keepAliveMs);
  // After an error the socket emits 'close', which is handled elsewhere.
  socket.on('error', () => {});
}

async function upgradeToTls(
  server: { readonly id: ServerId; readonly host: string },
  socket: Socket,
  security: TransportSecurity,
  protocols: string[],
): Promise<TLSSocket> {
  const { host } = server;
  const tls = connectTls({
    socket,
    secureContext: secureContextOf(security.options()),
    ALPNProtocols: protocols,
    host,
    ...sniOptions(host),
    checkServerIdentity: (_, certificate) =>
      checkPeerIdentity(server, certificate, security.nodeIdOf),
  });
  tls.on('error', () => {});
  let presented: Partial<PeerCertificate> = {};
  // Capture the certificate now: if verification fails, Node.js closes the socket and the certificate is no longer
  // available.
  tls.prependOnceListener('secure', () => {
    presented = tls.getPeerCertificate();
  });
  // The raw socket closes when the attempt is aborted, and the TLS socket when the handshake fails.
  await race(once(tls, 'secureConnect'), rejectOnClose(socket), rejectOnClose(tls)).catch(
    (error) => {
      const code = errnoCodeOf(error) ?? '';
      if (!isVerificationError(code)) throw error;
      throw new MokvError('UNAUTHENTICATED', describeVerifyError(presented, code, unixTimeMs()), {
        cause: error,
      });
    },
  );
  const revocation = security.revocationReason(tls);
  if (revocation !== undefined) throw new MokvError('UNAUTHENTICATED', revocation);
  if (presented.raw !== undefined)
    security.opened(tls, new X509Certificate(presented.raw), 'dialled');
  return tls;
}

async function rejectOnClose(socket: Duplex): Promise<never> {
  await once(socket, 'close');
  throw handshakeError('the connection was closed during the handshake');
}

/** The peer accepted the TCP connection, and then ended it or did not speak the protocol. */
export function handshakeError(message: string): MokvError {
  return new MokvError('UNAVAILABLE', message, { metadata: { reason: 'handshake' } });
}

async function writeBytes(socket: Socket, bytes: Buffer): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    socket.write(bytes, (error) => (error ? reject(error) : resolve()));
  });
}

/** The handshake checks a peer's name, and its requests carry the cluster ID. */
function parsePeerAddress(address: string): DialTarget {
  const parsed = parseHostPort(address);
  if (parsed !== undefined) return { ...parsed, isVerified: () => true };
  throw new MokvError(
    'INVALID_ARGUMENT',
    `invalid peer address ${quoted(address)}: expected host:port`,
  );
}

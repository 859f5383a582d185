import { createSocket, type RemoteInfo, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, isIPv4, isIPv6, type Server } from 'node:net';
import { messageOf } from '../../../shared/errors.ts';
import { errnoCodeOf } from '../../../shared/files/file-error.ts';
import { invariant } from '../../../shared/invariant.ts';
import { type HostPort, isWildcardAddress } from '../../../shared/net/host-port.ts';
import { listenError, listenOn } from '../../../shared/net/listen.ts';
import { EventLimiter } from '../../replica/transport/transport-event.ts';
import type { Endpoint } from '../core/messages.ts';
import type { Exchange, ExchangeResponse, GossipPacket } from '../core/output.ts';
import { formatEndpoint, formatIp, parseIp } from './ip-address.ts';
import type { Keyring } from './keyring.ts';
import { decodePacket, encodePacket, type PacketRejection } from './packet.ts';
import { dialExchange } from './stream-client.ts';
import { type StreamReceiver, StreamServer } from './stream-server.ts';

const limits = {
  /**
   * Maximum incoming packets per `windowMs`, so that a flood cannot starve Raft. Normal traffic is only 1% of this
   * rate, even in the largest gossip pools.
   */
  packetsPerWindow: 500,
  windowMs: 100,
  sendQueueBytesMax: 4 * 1024 * 1024,
  /** Size of the UDP receive buffer, which holds packets that arrive while the event loop is busy. */
  receiveBufferBytes: 2 * 1024 * 1024,
  /**
   * How many ports to try when binding to port 0. The OS picks a free TCP port, which may already be in use for UDP.
   */
  bindAttempts: 16,
} as const;

export interface GossipTransportOptions {
  /** The gossip encryption keys, or undefined if gossip is not encrypted. */
  readonly keyring: Keyring | undefined;
  /** Timeout for incoming TCP exchanges. */
  readonly tcpTimeoutMs: number;
  readonly receiver: GossipReceiver;
  onEvent(event: GossipTransportEvent): void;
}

export interface GossipReceiver extends StreamReceiver {
  /** Called with the decrypted and decompressed messages from one packet. */
  messagesReceived(from: Endpoint, messages: readonly Uint8Array[]): void;
}

/**
 * The gossip port: packets over UDP and exchanges over TCP. Adds and strips the message layers described in serf-wire
 * §1. Never throws on a received packet or a failed send.
 */
export class GossipTransport {
  /** The bound IP address and port. */
  readonly address: HostPort;
  readonly #options: GossipTransportOptions;
  readonly #udp: Socket;
  readonly #server: Server;
  readonly #streams: StreamServer;
  readonly #events = new EventLimiter();
  readonly #dropped = new Map<DropReason, number>();
  #packetsReceived = 0;
  readonly #closing = new AbortController();
  #windowStart = 0;
  #packetsInWindow = 0;

  constructor(options: GossipTransportOptions, { address, udp, server }: GossipSockets) {
    this.address = address;
    this.#options = options;
    this.#udp = udp;
    this.#server = server;
    this.#streams = new StreamServer({
      keyring: options.keyring,
      timeoutMs: options.tcpTimeoutMs,
      receiver: options.receiver,
      onRefused: (remote, reason) => this.#drop('streamRefused', remote, reason),
      onBroken: (remote, reason) => this.#drop('streamBroken', remote, reason),
    });
    udp.on('message', (packet, remote) => this.#receive(packet, remote));
    udp.on('error', (error) => this.#report('listenerFailed', 'UDP', messageOf(error)));
    server.on('connection', (socket) => this.#streams.accept(socket));
    server.on('error', (error) => this.#report('listenerFailed', 'TCP', messageOf(error)));
  }

  send({ to, parts }: GossipPacket): void {
    if (this.#closing.signal.aborted) return;
    const remote = formatEndpoint(to);
    if (this.#udp.getSendQueueSize() > limits.sendQueueBytesMax) {
      this.#drop('sendQueue', remote, 'the UDP send queue is full');
      return;
    }
    const bytes = encodePacket(parts, this.#options.keyring);
    this.#udp.send(bytes, to.port, this.#hostOf(to), (error) => {
      if (error !== null) this.#drop('sendFailed', remote, errnoCodeOf(error) ?? messageOf(error));
    });
  }

  /**
   * Performs a TCP exchange. Rejects with UNAVAILABLE if the peer is unreachable, or CORRUPT if its response is
   * invalid.
   */
  exchange(exchange: Exchange): Promise<ExchangeResponse> {
    const { host } = this.address;
    return dialExchange(exchange, {
      keyring: this.#options.keyring,
      localAddress: isWildcardAddress(host) ? undefined : host,
      signal: this.#closing.signal,
      onContact: (contact) => this.#options.receiver.contacted(contact),
    });
  }

  stats(): GossipTransportStats {
    return {
      packetsReceived: this.#packetsReceived,
      streamsOpen: this.#streams.openStreams,
      dropped: new Map(this.#dropped),
    };
  }

  /** Aborts all exchanges and closes the port. */
  async close(): Promise<void> {
    if (this.#closing.signal.aborted) return;
    this.#closing.abort();
    this.#streams.close();
    await Promise.all([
      new Promise<void>((resolve) => this.#udp.close(() => resolve())),
      new Promise<void>((resolve) => this.#server.close(() => resolve())),
    ]);
  }

  #receive(packet: Buffer, { address, port }: RemoteInfo): void {
    this.#packetsReceived += 1;
    const remote = `${address}:${port}`;
    if (this.#countInWindow() > limits.packetsPerWindow) {
      this.#drop('flood', remote, 'packet rate limit exceeded');
      return;
    }
    const { messages, refusal } = decodePacket(packet, this.#options.keyring);
    if (refusal !== undefined) this.#drop(refusal, remote, `a packet of ${packet.length} bytes`);
    const source = parseIp(address);
    if (messages.length > 0 && source !== undefined) {
      this.#options.receiver.messagesReceived({ address: source, port }, messages);
    }
  }

  /** Returns the destination IP. An IPv6 socket requires IPv4 destinations in IPv4-mapped form. */
  #hostOf({ address }: Endpoint): string {
    const ip = formatIp(address);
    return isIPv6(this.address.host) && isIPv4(ip) ? `::ffff:${ip}` : ip;
  }

  /** Counts a packet and returns the total for the current window. */
  #countInWindow(): number {
    const now = performance.now();
    if (now - this.#windowStart >= limits.windowMs) {
      this.#windowStart = now;
      this.#packetsInWindow = 0;
    }
    this.#packetsInWindow += 1;
    return this.#packetsInWindow;
  }

  #drop(reason: DropReason, remote: string, detail: string): void {
    if (this.#closing.signal.aborted) return;
    this.#dropped.set(reason, (this.#dropped.get(reason) ?? 0) + 1);
    this.#report(reason, remote, detail);
  }

  /** Rate-limits events per type, because any remote host could otherwise flood the log. */
  #report(type: GossipTransportEvent['type'], remote: string, detail: string): void {
    const suppressed = this.#events.admit(type, performance.now());
    if (suppressed === undefined) return;
    this.#options.onEvent({ type, remote, detail, suppressed });
  }
}

/** Why incoming or outgoing traffic was dropped. */
export type DropReason =
  | PacketRejection
  /** Incoming packets exceeded the rate limit. */
  | 'flood'
  | 'sendFailed'
  /** The UDP send queue is full because the OS is draining it too slowly. */
  | 'sendQueue'
  | 'streamRefused'
  | 'streamBroken';

/** An event to log. `suppressed` is the number of preceding events of the same type that were not reported. */
export interface GossipTransportEvent {
  readonly type: DropReason | 'listenerFailed';
  readonly remote: string;
  readonly detail: string;
  readonly suppressed: number;
}

/** Counters since startup. */
interface GossipTransportStats {
  readonly packetsReceived: number;

  readonly streamsOpen: number;
  readonly dropped: ReadonlyMap<DropReason, number>;
}

export interface GossipSockets {
  readonly server: Server;
  readonly udp: Socket;
  /** The bound IP address and the port, the same for TCP and UDP. */
  readonly address: HostPort;
}

/**
 * Binds TCP and UDP on the same address and port. Packets are sent from the UDP socket, too, so that their source port
 * is the gossip port (serf-wire §1). Rejects as `listenOn` does.
 */
export async function bindGossipSockets(at: HostPort): Promise<GossipSockets> {
  for (let attempt = 1; ; attempt += 1) {
    const server = createServer({ allowHalfOpen: true, noDelay: true });
    await listenOn(server, at);
    const address = addressOf(server);
    try {
      return { server, udp: await bindUdp(address), address };
    } catch (error) {
      server.close();
      if (at.port !== 0 || attempt >= limits.bindAttempts) throw error;
    }
  }
}

function addressOf(server: Server): HostPort {
  const address = server.address();
  invariant(
    typeof address === 'object' && address !== null,
    'a listening server must have an address',
  );
  return { host: address.address, port: address.port };
}

async function bindUdp(at: HostPort): Promise<Socket> {
  const udp = createSocket({
    type: isIPv6(at.host) ? 'udp6' : 'udp4',
    recvBufferSize: limits.receiveBufferBytes,
  });
  await once(udp.bind({ address: at.host, port: at.port }), 'listening').catch((cause: Error) => {
    udp.close();
    throw listenError(at, cause);
  });
  return udp;
}

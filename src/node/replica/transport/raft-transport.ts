import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { ChurningMap } from '../../../shared/churning-map.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import type { Random } from '../../../shared/random.ts';
import type { SnapshotMeta } from '../../raft/entry.ts';
import type { ServerId } from '../../raft/membership/configuration.ts';
import type { RaftMessage, RaftRequest, RaftResponse, ReadIndex } from '../../raft/messages.ts';
import type { RaftSettings } from '../../raft/settings.ts';
import { dialForCalls, dialPeer, type Peer } from './dial-peer.ts';
import { mayBlockPipeline, withGoBatchLimit } from './hashicorp-compat.ts';
import { InboundConnection, type InboundOptions } from './inbound-connection.ts';
import { PeerAddress, PeerClient } from './peer-client.ts';
import { type AddressOwner, type ProbedPeer, probePeer, SelfProbe } from './probe-peer.ts';
import { type AdmittedConnection, RaftListener } from './raft-listener.ts';
import type { OutgoingSnapshot } from './snapshot-stream.ts';
import { EventLimiter, type TransportEvent } from './transport-event.ts';
import type { TransportSecurity } from './transport-security.ts';

const limits = {
  /**
   * Maximum concurrent incoming snapshots. More than one, so that a new leader need not wait for the old leader's
   * transfer.
   */
  incomingSnapshotsMax: 2,
  /** Beyond this many known peers, those without a client are forgotten until they connect again. */
  knownPeersMax: 64,
} as const;

export interface RaftTransportOptions
  extends Pick<InboundOptions, 'willReject' | 'receiveSnapshot'> {
  readonly id: ServerId;
  /** This node's address, exactly as listed in the configuration. */
  readonly address: string;
  /** This node's gossip address, reported to peers that probe it. */
  readonly gossipAddress?: string;
  readonly settings: Pick<RaftSettings, 'rpcTimeoutMs'>;
  /** Undefined when the node was started without TLS (--insecure). */
  readonly security: TransportSecurity | undefined;
  readonly random: Random;
  /** Returns the peer's address according to gossip. */
  lastSeen(id: ServerId): string | undefined;
  openSnapshot(meta: SnapshotMeta): Promise<OutgoingSnapshot>;

  onMessage(message: RaftMessage): void;
  /**
   * Called when an outgoing request will get no response. Neither this nor onMessage is ever called from inside `send`.
   */
  onFailed(to: ServerId, rpcId: number): void;
  /** Takes ownership of a connection on which a peer forwards client calls. */
  acceptCalls(connection: AdmittedConnection): void;
  /** Called when the last connection from this peer closes, as happens when its process exits. */
  onDisconnected(id: ServerId): void;
  log(event: TransportEvent): void;
}

type Respond = (response: RaftResponse) => void;

/** Carries the Raft core's messages over the hashicorp/raft 1.7 wire protocol (raft-wire §1). */
export class RaftTransport {
  readonly #options: RaftTransportOptions;
  readonly #listener: RaftListener;
  readonly #limiter = new EventLimiter();
  #clients: { readonly id: ServerId; readonly address: string; readonly client: PeerClient }[] = [];
  /** Response callbacks for the requests that the core has not responded to yet. */
  readonly #routes = new ChurningMap<number, Respond>();
  readonly #serving = new Set<Promise<void>>();
  readonly #inbound = new Set<InboundConnection>();
  /** Whether each peer was running mokv (true) or Go mökv (false) when it last connected. */
  readonly #isMokvByPeer = new Map<ServerId, boolean>();
  readonly #selfProbe: SelfProbe;
  #lastRpcId = 0;
  #incomingSnapshots = 0;
  /**
   * Whether part of a request has arrived since the last heartbeat response. Reported in the next heartbeat response,
   * to show the leader that a slow transfer is making progress.
   */
  #isReceiving = false;
  #isClosed = false;

  constructor(options: RaftTransportOptions) {
    this.#options = options;
    this.#selfProbe = new SelfProbe(options, options.random);
    this.#listener = new RaftListener({
      id: options.id,
      security: options.security,
      onAdmitted: (connection, tcp) => this.#serve(connection, tcp),
      onRefused: (remote, reason) => this.#logRemote('connectionRefused', remote, reason),
    });
  }

  /**
   * Sends a request to its peer, or a response on the connection that carried the request. If that connection is
   * closed, the peer has abandoned the request and the response is dropped.
   */
  send(message: RaftMessage): void {
    if (this.#isClosed) return;
    switch (message.type) {
      case 'appendEntries':
      case 'requestVote':
      case 'preVote':
      case 'installSnapshot':
      case 'timeoutNow':
        this.#clientOf(message).send(message);
        return;
      case 'readIndex':
        this.#sendReadIndex(message);
        return;
      case 'preVoteResponse':
        this.#respond({ ...message, gossipAddress: this.#options.gossipAddress });
        return;
      case 'appendEntriesResponse':
      case 'requestVoteResponse':
      case 'installSnapshotResponse':
      case 'timeoutNowResponse':
      case 'readIndexResponse':
        this.#respond(message);
        return;
    }
  }

  /** Whether the peer was running mokv, as opposed to Go mökv, when it last connected. */
  speaksMokv(id: ServerId): boolean {
    return this.#isMokvByPeer.get(id) === true;
  }

  /** Requests a prospective peer's cluster ID and version. Rejects if the server is unreachable. */
  probe(peer: Peer, term: number): Promise<ProbedPeer> {
    const { id, address, settings, security } = this.#options;
    const self = { id, address };
    return probePeer(peer, { self, term, security, timeoutMs: settings.rpcTimeoutMs });
  }

  /**
   * Opens a connection for forwarding client calls. Resolves with undefined if the peer's version does not support
   * forwarding.
   */
  async dialForCalls({ id, address }: Peer, signal: AbortSignal): Promise<Duplex | undefined> {
    const { security, lastSeen } = this.#options;
    const seen = lastSeen(id) ?? address;
    try {
      return await dialForCalls({ id, address: seen }, security, signal);
    } catch (error) {
      if (seen === address || signal.aborted) throw error;
      return dialForCalls({ id, address }, security, signal);
    }
  }

  /** Determines which process is listening at one of this node's addresses. */
  ownerOf(address: string): Promise<AddressOwner> {
    const { settings, security } = this.#options;
    return this.#selfProbe.ownerOf(address, security, settings.rpcTimeoutMs);
  }

  /** Accepts a connection from which the port multiplexer has read the first byte. */
  accept(socket: Socket): void {
    this.#listener.accept(socket);
  }

  /** Closes all connections. No callback is called afterwards. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const { client } of this.#clients.splice(0)) client.close();
    this.#routes.clear();
    this.#listener.close();
    await Promise.all(this.#serving);
  }

  /**
   * Sends a ReadIndex request. If the peer runs Go mökv, the request fails without being sent, because that peer does
   * not support it and would log an error and close the connection.
   */
  #sendReadIndex(request: ReadIndex): void {
    if (this.#isMokvByPeer.get(request.to) !== false) this.#clientOf(request).send(request);
    else setImmediate(() => this.#onFailed(request));
  }

  #onFailed({ to, rpcId }: RaftRequest): void {
    if (!this.#isClosed) this.#options.onFailed(to, rpcId);
  }

  #respond(response: RaftResponse): void {
    const respond = this.#routes.get(response.rpcId);
    this.#routes.delete(response.rpcId);
    const isHeartbeatResponse =
      response.type === 'appendEntriesResponse' && response.writingMs !== undefined;
    if (isHeartbeatResponse && this.#isReceiving) {
      this.#isReceiving = false;
      respond?.({ ...response, isReceiving: true });
    } else respond?.(response);
  }

  #clientOf({ to, toAddress }: RaftRequest): PeerClient {
    const known = this.#clients.find(({ id, address }) => id === to && address === toAddress);
    if (known !== undefined) return known.client;
    // Evict idle clients, which cleans up after peers that were removed or have moved.
    this.#clients = this.#clients.filter(({ client }) => !client.isIdle);
    const client = this.#createClient(to, toAddress);
    this.#clients.push({ id: to, address: toAddress, client });
    return client;
  }

  #createClient(id: ServerId, address: string): PeerClient {
    const { settings, random, openSnapshot, onMessage } = this.#options;
    const peerAddress = new PeerAddress();
    return new PeerClient({
      dial: async (signal) => {
        const next = peerAddress.next(this.#options.lastSeen(id), address);
        try {
          return await this.#dial({ id, address: next }, signal);
        } catch (error) {
          peerAddress.failed(next);
          throw error;
        }
      },
      openSnapshot,
      settings,
      random,
      onResponse: onMessage,
      onFailed: (request) => this.#onFailed(request),
      onConnected: () => this.#options.log({ type: 'peerConnected', peer: id, address }),
      onBroken: (reason) => {
        const suppressed = this.#limiter.admit(`peerFailed ${id} ${address}`, performance.now());
        if (suppressed === undefined) return;
        this.#options.log({ type: 'peerFailed', peer: id, address, reason, suppressed });
      },
    });
  }

  async #dial(peer: Peer, signal: AbortSignal): Promise<Duplex> {
    const { socket, speaksMokv } = await dialPeer(peer, this.#options.security, signal);
    this.#rememberPeer(peer.id, speaksMokv);
    return socket;
  }

  #rememberPeer(id: ServerId, speaksMokv: boolean): void {
    const known = this.#isMokvByPeer;
    if (known.size >= limits.knownPeersMax && !known.has(id)) {
      for (const other of known.keys())
        if (!this.#clients.some((client) => client.id === other)) known.delete(other);
    }
    known.set(id, speaksMokv);
  }

  #serve(admitted: AdmittedConnection, tcp: Socket): void {
    const { socket, remote, peerId, speaksMokv, isForCalls } = admitted;
    const { id, address } = this.#options;
    if (isForCalls) {
      this.#options.acceptCalls(admitted);
      return;
    }
    let isReset = false;
    const connection = new InboundConnection(socket, {
      peerId,
      nextReceiver: () => {
        this.#lastRpcId += 1;
        return { rpcId: this.#lastRpcId, id, address };
      },
      onRequest: (request, from) => {
        this.#rememberPeer(request.from, speaksMokv);
        this.#receive(speaksMokv ? request : withGoBatchLimit(request), (response) => {
          if (speaksMokv || !mayBlockPipeline(request, response)) from.answer(response);
          else if (!tcp.destroyed) {
            isReset = true;
            tcp.resetAndDestroy();
          }
        });
      },
      onPart: () => {
        this.#isReceiving = true;
      },
      willReject: (request) => this.#options.willReject(request),
      receiveSnapshot: (meta, sizeBytes, chunks) => this.#receiveSnapshot(meta, sizeBytes, chunks),
    });
    this.#inbound.add(connection);
    const served = connection.serve().then(
      () => this.#onConnectionClosed(connection),
      (error) => {
        this.#onConnectionClosed(connection);
        if (!isConnectionError(error)) throw error;
        if (this.#isClosed || isReset) return;
        this.#logRemote('connectionBroken', remote, messageOf(error));
      },
    );
    this.#serving.add(served);
    void served.finally(() => this.#serving.delete(served));
  }

  #receive(request: RaftRequest, respond: Respond): void {
    if (this.#isClosed || this.#selfProbe.consumeProbe(request)) return;
    this.#routes.set(request.rpcId, respond);
    for (const { id, client } of this.#clients) if (id === request.from) client.resetBackoff();
    this.#options.onMessage(request);
  }

  async #receiveSnapshot(
    meta: SnapshotMeta,
    sizeBytes: number,
    chunks: AsyncIterable<Uint8Array>,
  ): Promise<void> {
    if (this.#incomingSnapshots >= limits.incomingSnapshotsMax) {
      throw new MokvError('RESOURCE_EXHAUSTED', 'other snapshots are being received');
    }
    this.#incomingSnapshots += 1;
    try {
      await this.#options.receiveSnapshot(meta, sizeBytes, chunks);
    } catch (error) {
      const reason = messageOf(error);
      if (!this.#isClosed) this.#options.log({ type: 'snapshotLost', index: meta.index, reason });
      throw error;
    } finally {
      this.#incomingSnapshots -= 1;
    }
  }

  #onConnectionClosed(connection: InboundConnection): void {
    this.#inbound.delete(connection);
    const { sender } = connection;
    // Report a disconnect only when the peer's last connection closes. A Go leader may close individual pooled
    // connections at any time, for example after a snapshot.
    const isGone = ![...this.#inbound].some((other) => other.sender === sender);
    if (sender !== undefined && isGone && !this.#isClosed) this.#options.onDisconnected(sender);
    for (const rpcId of connection.pendingRpcIds) this.#routes.delete(rpcId);
  }

  #logRemote(type: 'connectionRefused' | 'connectionBroken', remote: string, reason: string): void {
    const host = remote.slice(0, remote.lastIndexOf(':'));
    const suppressed = this.#limiter.admit(`${type} ${host}`, performance.now());
    if (suppressed !== undefined) this.#options.log({ type, remote, reason, suppressed });
  }
}

/** Whether a peer or the network caused the error, that is, it is a MokvError or a Node.js error with a code. */
function isConnectionError(error: unknown): boolean {
  return error instanceof MokvError || (Error.isError(error) && 'code' in error);
}

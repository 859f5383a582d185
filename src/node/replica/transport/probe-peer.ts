import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import { race } from '../../../shared/async/abort.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { electionTimeouts } from '../../../shared/cluster/election-timeout.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import type { Random } from '../../../shared/random.ts';
import type { PreVote, RaftRequest, RaftResponse } from '../../raft/messages.ts';
import { type DialedConnection, dialPeer, handshakeError, type Peer } from './dial-peer.ts';
import { encodeRequest } from './request-codec.ts';
import { readResponse } from './snapshot-stream.ts';
import type { TransportSecurity } from './transport-security.ts';

const limits = {
  /**
   * Timeout for the probe that checks whether another process is running under this node's name at its configured
   * address. If a node started from a copied disk timed out too early, it would assume that the original is gone, and
   * both would vote. To be safe, this is the RPC timeout for the largest allowed `election-timeout`, regardless of this
   * node's own setting.
   */
  ownerMs: 2 * electionTimeouts.msMax,
} as const;

/** Information reported by a prospective peer. */
export interface ProbedPeer {
  /** True if the peer runs mokv, false if it runs mökv (the Go project). */
  readonly speaksMokv: boolean;
  /** The server's cluster ID, if it has one. */
  readonly clusterId: string | undefined;
  /** The highest cluster version that the server supports. */
  readonly clusterVersion: number;
  /** The ID of the server's data directory, unless the directory is empty or its version has no IDs. */
  readonly directoryId?: string | undefined;
  /** This node's address according to the server, if it has recorded a data directory under this node's name. */
  readonly recordedAddress?: string | undefined;
  /** The server's gossip host:port, if its version reports one. */
  readonly gossipAddress?: string | undefined;
}

interface ProbeOptions {
  /** This node. */
  readonly self: Peer;
  readonly term: number;
  readonly security: TransportSecurity | undefined;
  readonly timeoutMs: number;
}

/**
 * Connects to a server, verifies that its certificate matches `peer`, and requests its cluster ID and version. The
 * request is a pre-vote, which changes no state on either side. It is not sent to Go mökv nodes, which could not
 * provide the information.
 */
export async function probePeer(
  peer: Peer,
  { self, term, security, timeoutMs }: ProbeOptions,
): Promise<ProbedPeer> {
  const signal = AbortSignal.timeout(timeoutMs);
  const { socket, speaksMokv } = await dialPeer(peer, security, signal);
  try {
    if (!speaksMokv) {
      return { speaksMokv, clusterId: undefined, clusterVersion: clusterVersions.first };
    }
    const response = await race(sendPreVote(socket, buildPreVote(self, peer, term)), signal);
    if (response === undefined) throw new MokvError('UNAVAILABLE', 'the peer did not respond');
    const { clusterId, clusterVersion = clusterVersions.first } = response;
    const gossipAddress = response.type === 'preVoteResponse' ? response.gossipAddress : undefined;
    const directoryId = response.isBlank ? undefined : response.directoryId;
    return {
      speaksMokv,
      clusterId,
      clusterVersion,
      gossipAddress,
      directoryId,
      recordedAddress: response.toDirectory?.address,
    };
  } finally {
    socket.destroy();
  }
}

function buildPreVote(from: Peer, to: Peer, term: number): PreVote {
  const envelope = { from: from.id, fromAddress: from.address, to: to.id, toAddress: to.address };
  return { ...envelope, type: 'preVote', rpcId: 0, term, lastLogIndex: 0, lastLogTerm: 0 };
}

function sendPreVote(socket: Duplex, preVote: PreVote): Promise<RaftResponse> {
  return new Promise((resolve, reject) => {
    const fail = (reason: string): void => reject(handshakeError(reason));
    socket.on('error', (error) => fail(messageOf(error)));
    socket.on('close', () => fail('the peer closed the connection'));
    readResponse(socket, preVote).then((response) => {
      if (response.type === 'answered') resolve(response.message);
      else fail(response.reason);
    }, reject);
    socket.write(encodeRequest(preVote));
  });
}

/** The process found at one of this node's addresses: this process, another with the same node name, or none. */
export type AddressOwner = 'itself' | 'other' | 'nobody';

/**
 * Checks whether one of this node's addresses reaches this process. Sends a pre-vote, which is non-binding, whose last
 * log index is a random token known only to this process.
 */
export class SelfProbe {
  readonly #self: Peer;
  readonly #token: number;
  #arrived: (() => void) | undefined;

  constructor(self: Peer, random: Random) {
    this.#self = self;
    this.#token = Math.floor(random() * 2 ** 48);
  }

  /** Whether a received request is this process's own probe, which needs no response. */
  consumeProbe(request: RaftRequest): boolean {
    if (request.type !== 'preVote' || request.from !== this.#self.id) return false;
    if (request.lastLogIndex !== this.#token) return false;
    this.#arrived?.();
    return true;
  }

  /** Determines which process is listening at `address`. The `connectMs` timeout applies only to the TCP handshake. */
  async ownerOf(
    address: string,
    security: TransportSecurity | undefined,
    connectMs: number,
  ): Promise<AddressOwner> {
    const attempt = new AbortController();
    const { signal } = attempt;
    const abortAfter = (ms: number) => setTimeout(() => attempt.abort(), ms).unref();
    const [connecting, whole] = [abortAfter(connectMs), abortAfter(limits.ownerMs)];
    let dialed: DialedConnection | undefined;
    try {
      const peer = { id: this.#self.id, address };
      dialed = await dialPeer(peer, security, signal, () => clearTimeout(connecting));
      return dialed.speaksMokv ? await this.#probe(dialed, signal) : 'nobody';
    } catch {
      // Treat a failed probe as meaning that no duplicate of this node is running at the address.
      return 'nobody';
    } finally {
      clearTimeout(connecting);
      clearTimeout(whole);
      dialed?.socket.destroy();
    }
  }

  async #probe({ socket }: DialedConnection, signal: AbortSignal): Promise<AddressOwner> {
    const arrival = new Promise<AddressOwner>((resolve) => {
      this.#arrived = () => resolve('itself');
    });
    const response = once(socket, 'data', { signal }).then((): AddressOwner => 'other');
    const preVote = buildPreVote(this.#self, this.#self, 1);
    socket.write(encodeRequest({ ...preVote, lastLogIndex: this.#token, lastLogTerm: 1 }));
    return race(arrival, response);
  }
}

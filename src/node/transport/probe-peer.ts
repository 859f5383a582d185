import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { electionTimeouts } from '../../shared/cluster/election-timeout.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import type { Random } from '../../shared/random.ts';
import type { PreVote, RaftRequest, RaftResponse } from '../raft/messages.ts';
import { type Dialled, dialPeer, type Peer } from './dial-peer.ts';
import { encodeRequest } from './request-codec.ts';
import { decodeResponse } from './response-codec.ts';
import { ResponseParser } from './rpc-parser.ts';
import type { TransportSecurity } from './transport-security.ts';

const limits = {
  /**
   * Whatever listens at this node's address has so long to say who it is. A copy that gave up too early would vote beside
   * its original, so this is the request timeout of the longest `election-timeout`, whatever the copy is told.
   */
  ownerMs: 2 * electionTimeouts.msMax,
} as const;

/** What a server that may become a peer reports about itself. */
export interface ProbedPeer {
  /** Whether it is a mokv node. If not, it is a node of mökv. */
  readonly speaksMokv: boolean;
  /** The cluster of the server. Undefined if it knows none. */
  readonly clusterId: string | undefined;
  /** The newest cluster version that its program can follow. */
  readonly clusterVersion: number;
  /** Where it gossips, as host:port, if its program tells. */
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
 * Connects to a server, which must have the certificate of that node, and requests its cluster id
 * and version. The request is a pre-vote, which changes nothing on either side. Nodes of mökv could
 * not answer it, so they are not sent one.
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
    const answer = await sendPreVote(socket, preVoteOf(self, peer, term), signal);
    const { clusterId, clusterVersion = clusterVersions.first } = answer;
    const gossipAddress = answer.type === 'preVoteResponse' ? answer.gossipAddress : undefined;
    return { speaksMokv, clusterId, clusterVersion, gossipAddress };
  } finally {
    socket.destroy();
  }
}

function preVoteOf(from: Peer, to: Peer, term: number): PreVote {
  const envelope = { from: from.id, fromAddress: from.address, to: to.id, toAddress: to.address };
  return { ...envelope, type: 'preVote', rpcId: 0, term, lastLogIndex: 0, lastLogTerm: 0 };
}

function sendPreVote(socket: Duplex, preVote: PreVote, signal: AbortSignal): Promise<RaftResponse> {
  return new Promise((resolve, reject) => {
    const fail = (reason: string): void => reject(new MokvError('UNAVAILABLE', reason));
    signal.addEventListener('abort', () => fail('it does not answer'), { once: true });
    socket.on('error', (error) => fail(messageOf(error)));
    socket.on('close', () => fail('it closed the connection'));
    const parser = new ResponseParser();
    socket.on('data', (chunk: Buffer) => {
      try {
        parser.push(chunk);
        const frame = parser.next();
        if (frame === undefined) return;
        const answer = decodeResponse(frame, preVote);
        if (answer.type === 'answered') resolve(answer.message);
        else fail(answer.reason);
      } catch (error) {
        reject(error);
      }
    });
    socket.write(encodeRequest(preVote));
  });
}

/**
 * Who answers at an address of this node: this process, another process with the same name, or
 * nobody.
 */
export type AddressOwner = 'itself' | 'other' | 'nobody';

/**
 * Connects to an address of this node, to find out whether it leads to this process. The request is
 * a pre-vote, which promises nothing. Its last log index is a random number that only this process
 * knows.
 */
export class SelfProbe {
  readonly #self: Peer;
  readonly #token: number;
  #arrived: (() => void) | undefined;

  constructor(self: Peer, random: Random) {
    this.#self = self;
    this.#token = Math.floor(random() * 2 ** 48);
  }

  /** Whether a received request is the probe of this process. It needs no response. */
  takes(request: RaftRequest): boolean {
    if (request.type !== 'preVote' || request.from !== this.#self.id) return false;
    if (request.lastLogIndex !== this.#token) return false;
    this.#arrived?.();
    return true;
  }

  /** `connectMs` limits only the first round trip, in which TCP connects. */
  async ownerOf(
    address: string,
    security: TransportSecurity | undefined,
    connectMs: number,
  ): Promise<AddressOwner> {
    const attempt = new AbortController();
    const { signal } = attempt;
    const endAfter = (ms: number) => setTimeout(() => attempt.abort(), ms).unref();
    const [connecting, whole] = [endAfter(connectMs), endAfter(limits.ownerMs)];
    let dialled: Dialled | undefined;
    try {
      const peer = { id: this.#self.id, address };
      dialled = await dialPeer(peer, security, signal, () => clearTimeout(connecting));
      return dialled.speaksMokv ? await this.#probe(dialled, signal) : 'nobody';
    } catch {
      // Whatever runs there is no node of this name that could vote.
      return 'nobody';
    } finally {
      clearTimeout(connecting);
      clearTimeout(whole);
      dialled?.socket.destroy();
    }
  }

  async #probe({ socket }: Dialled, signal: AbortSignal): Promise<AddressOwner> {
    const arrival = new Promise<AddressOwner>((resolve) => {
      this.#arrived = () => resolve('itself');
    });
    const answer = once(socket, 'data', { signal }).then((): AddressOwner => 'other');
    const preVote = preVoteOf(this.#self, this.#self, 1);
    socket.write(encodeRequest({ ...preVote, lastLogIndex: this.#token, lastLogTerm: 1 }));
    return Promise.race([arrival, answer]);
  }
}

import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { scaled } from '../../shared/cluster/election-timeout.ts';
import { absentMember, notLeader } from '../../shared/cluster/leader-errors.ts';
import {
  okToStop,
  type Quorum,
  quorumOf,
  type StopVerdict,
} from '../../shared/cluster/member-state.ts';
import { checkNodeName } from '../../shared/cluster/names.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { parseHostPort } from '../../shared/net/host-port.ts';
import { quoted } from '../../shared/text/quoted.ts';
import {
  type Server,
  type ServerId,
  serverOf,
  votersOf,
} from '../raft/membership/configuration.ts';
import type { ConfigurationChange } from '../raft/membership/membership.ts';
import type { PeerStatus, RaftStatus } from '../raft/status.ts';
import { voterStates } from '../raft/voter-health.ts';
import { errorOfRefusal } from '../replica/proposals.ts';
import type { Replica } from '../replica/replica.ts';
import { poll } from '../runtime/poll.ts';
import type { ClusterMembership, NewMember } from '../server/administration/cluster-service.ts';
import type { ProbedPeer } from '../transport/probe-peer.ts';

/** The limits on round trips between nodes grow with the election timeout. */
const limits = {
  probeMs: 200,
  /** The time limit for an earlier change, or for the first commit of this leader. */
  turnMs: 10_000,
  /** The time limit for a new member to receive the snapshot and the log. */
  catchUpMs: 60_000,
  /** The time limit for the target of a transfer to win its election, which slow disks can make long. */
  transferMs: 60_000,
  /** Within this time a new leader has the answers to its first heartbeats. */
  firstAnswersMs: 1000,
} as const;

type Address = Pick<NewMember, 'id' | 'address'>;

/** A server that has answered at this address with a certificate of its name, and what it reported about itself. */
export type ProvedMember = Address & ProbedPeer;

type Probe = (peer: Address, term: number) => Promise<ProbedPeer>;

/** Changes membership and leadership on the leader, one change at a time (Raft thesis §4.1). */
export class MemberChanges implements ClusterMembership {
  readonly #replica: Replica;
  readonly #probe: Probe;

  /** `probe` asks a new server for its identity, and rejects if it is not the expected server. */
  constructor(replica: Replica, probe: Probe) {
    this.#replica = replica;
    this.#probe = probe;
  }

  /**
   * Adds the server as a non-voter, and promotes it when it has caught up. A voter that is not running or lags could
   * stop the cluster (Raft thesis §4.2.1, raft-wire §8.12).
   */
  async add(member: NewMember, waitMs?: number): Promise<void> {
    const { id, address, nonVoter } = member;
    checkMember(id, address);
    if (!this.#isAt(id, address)) await this.addProved(await this.prove(member, waitMs), member);
    else if (!nonVoter) await this.promote(id);
  }

  /** Rejects unless a server with a peer certificate of this name answers at the address and can be a member. */
  async prove({ id, address }: Address, waitMs?: number): Promise<ProvedMember> {
    checkMember(id, address);
    this.#leading();
    const proved = { id, address, ...(await this.#prove({ id, address }, waitMs)) };
    this.#refuseUnfit(proved);
    return proved;
  }

  async addProved(member: ProvedMember, { nonVoter }: Pick<NewMember, 'nonVoter'>): Promise<void> {
    const { id, address } = member;
    if (!this.#isAt(id, address)) {
      // While this change waits for others, the cluster may have changed to a version that the server cannot follow.
      await this.#change({ type: 'addNonvoter', id, address }, () => this.#refuseUnfit(member));
    }
    if (!nonVoter) await this.promote(id);
  }

  /** Records new addresses of servers. Each of them is this node or has proved its identity. */
  async move(addresses: ReadonlyMap<ServerId, string>): Promise<void> {
    await this.#change({ type: 'moveServers', addresses });
  }

  async promote(id: ServerId): Promise<void> {
    const { address, suffrage } = this.#server(id);
    if (suffrage === 'voter') return;
    await this.#caughtUp(id);
    // A server that was removed meanwhile may have stopped, and must not come back as a voter.
    const requireMember = (): void => void this.#server(id);
    await this.#change({ type: 'addVoter', id, address }, requireMember).catch((error: unknown) => {
      // An operator and the reconciler may promote the same server at the same time.
      if (this.#server(id).suffrage !== 'voter') throw error;
    });
  }

  async demote(id: ServerId): Promise<void> {
    await this.#refuseQuorumLoss(this.#server(id));
    await this.#change({ type: 'demoteVoter', id });
  }

  /**
   * A leader hands leadership over before it is removed, so that the cluster is not without one. The caller is then
   * sent to the new leader, which makes the change.
   */
  async remove(id: ServerId, isExpulsion = false): Promise<void> {
    await this.#refuseQuorumLoss(this.#server(id));
    const { leader, configuration } = this.#leading();
    if (leader?.id === id && votersOf(configuration).length > 1) {
      const successor = await this.transferLeadership(undefined);
      throw notLeader(serverOf(configuration, successor));
    }
    await this.#change({ type: 'removeServer', id, isExpulsion });
  }

  async transferLeadership(target: ServerId | undefined): Promise<ServerId> {
    if (target !== undefined) this.#server(target);
    const answer = this.#replica.transferLeadership(target);
    if (answer.type !== 'transferring' || !('target' in answer)) throw errorOfRefusal(answer);
    const ending = await poll(this.#scaled(limits.transferMs), () => {
      const status = this.#replica.status();
      return status.isTransferring || status.leader === undefined ? undefined : status;
    });
    if (ending?.role === 'follower' && ending.leader !== undefined) return ending.leader.id;
    throw new MokvError('UNAVAILABLE', `${answer.target} did not take over in time`, {
      hint: "'mokv raft info' shows whether it keeps up; try again",
    });
  }

  async stepDown(): Promise<void> {
    this.#leading();
    this.#replica.stepDown('an operator asked for it');
  }

  okToStop(ids: readonly ServerId[]): StopVerdict {
    for (const id of ids) this.#server(id);
    return okToStop(voterStates(this.#leading()), ids);
  }

  /** Waits until the server answers at its address with the certificate of its name. */
  async #prove(peer: Address, waitMs = Number.POSITIVE_INFINITY): Promise<ProbedPeer> {
    const deadline = performance.now() + Math.min(waitMs, this.#scaled(limits.turnMs));
    for (;;) {
      try {
        return await this.#probe(peer, this.#leading().term);
      } catch (error) {
        this.#leading();
        if (performance.now() > deadline) throw unproven(peer, error);
        await delay(limits.probeMs);
      }
    }
  }

  /** Refuses a server that cannot read the log. It would count for the quorum, but never store anything. */
  #refuseUnfit({ id, speaksMokv, clusterId, clusterVersion }: ProvedMember): void {
    const { cluster } = this.#leading();
    const needed = cluster?.version ?? clusterVersions.first;
    if (clusterId !== undefined && clusterId !== cluster?.id) {
      throw ofOtherCluster(id, clusterId, cluster?.id);
    }
    const cannotFollow = clusterVersion < needed;
    if (!speaksMokv && (cannotFollow || this.#replica.logHoldsBatches())) throw cannotReadLog(id);
    if (cannotFollow) throw tooOld(id, clusterVersion, needed);
  }

  /** Waits until no other change is under way, proposes this one, and resolves when it is applied. */
  async #change(change: ConfigurationChange, check = (): void => {}): Promise<void> {
    const answer = await poll(this.#scaled(limits.turnMs), () => {
      check();
      const attempt = this.#replica.changeConfiguration(change);
      return attempt.type === 'changeInProgress' ? undefined : attempt;
    });
    if (answer?.type !== 'proposed') throw errorOfRefusal(answer ?? { type: 'changeInProgress' });
    await promisify(this.#replica.awaitApplied).call(this.#replica, answer);
  }

  /** Resolves when the server has all entries that are committed now and, if it was blank, may vote. */
  async #caughtUp(id: ServerId): Promise<void> {
    const { commitIndex } = this.#leading();
    const peer = (): PeerStatus | undefined => this.#leading().peers.find((one) => one.id === id);
    const matchIndex = (): number => peer()?.matchIndex ?? 0;
    const done = await poll(limits.catchUpMs, () => {
      this.#server(id);
      return (matchIndex() >= commitIndex && peer()?.acceptsHeartbeats === true) || undefined;
    });
    if (done) return;
    const held = `it holds entry ${matchIndex()} of ${commitIndex}`;
    throw new MokvError(
      'DEADLINE_EXCEEDED',
      `${id} is a non-voter and still catching up: ${held}`,
      {
        hint: `when it has caught up, run 'mokv member promote ${id}'`,
      },
    );
  }

  #scaled(ms: number): number {
    return scaled(ms, this.#replica.settings);
  }

  #leading(): RaftStatus {
    const status = this.#replica.status();
    if (status.role !== 'leader') throw notLeader(status.leader);
    return status;
  }

  #isAt(id: ServerId, address: string): boolean {
    return serverOf(this.#leading().configuration, id)?.address === address;
  }

  #server(id: ServerId): Server {
    const { configuration } = this.#leading();
    const server = serverOf(configuration, id);
    if (server !== undefined) return server;
    const names = configuration.servers.map((one) => one.id).join(', ');
    throw new MokvError('NOT_FOUND', `${quoted(id)} is no member; there are ${names}`, {
      hint: "'mokv member list' shows them",
    });
  }

  /** Refuses a change if the other voters would be no quorum. One that started empty or has moved does not count. */
  async #refuseQuorumLoss({ id, suffrage }: Server): Promise<void> {
    if (suffrage !== 'voter') return;
    const remaining = (): Quorum => quorumOf(voterStates(this.#leading(), id));
    const hasQuorum = (): true | undefined => remaining().failureTolerance >= 0 || undefined;
    if (await poll(this.#scaled(limits.firstAnswersMs), hasQuorum)) return;
    const { voters, voting, needed } = remaining();
    const arithmetic = `of the ${voters} voters left, ${voting} can vote and a quorum needs ${needed}`;
    throw new MokvError('CONDITION_FAILED', `without ${id} the cluster would stop: ${arithmetic}`, {
      hint: 'bring a voter back or add one first',
    });
  }
}

function unproven({ id, address }: Address, cause: unknown): MokvError {
  const reason = messageOf(cause);
  return new MokvError('UNAVAILABLE', `${id} is not at ${address}: ${reason}`, {
    hint: `give the host and rpc-port at which ${id} runs, with a peer certificate of that name`,
    metadata: { reason: absentMember },
    cause,
  });
}

function cannotReadLog(id: ServerId): MokvError {
  return new MokvError('CONDITION_FAILED', `${id} is a node of mökv and cannot read this log`, {
    hint: `if ${id} runs mokv, that address is not its rpc-port; else let mokv nodes join a cluster that mökv nodes founded, not the other way round`,
  });
}

function ofOtherCluster(id: ServerId, clusterId: string, own: string | undefined): MokvError {
  const message = `${id} belongs to cluster ${clusterId}, not to ${own ?? 'this one'}`;
  return new MokvError('CONDITION_FAILED', message, {
    hint: `if your keys are here and not there, start it with --set-aside ${clusterId}: it comes as an empty node, and its data is kept`,
  });
}

function tooOld(id: ServerId, clusterVersion: number, needed: number): MokvError {
  const message = `${id} runs an older program: it follows cluster version ${clusterVersion}, and this cluster has ${needed}`;
  return new MokvError('CONDITION_FAILED', message, {
    hint: `start ${id} with the release that the members run`,
  });
}

function checkMember(id: string, address: string): void {
  checkNodeName(id);
  if (parseHostPort(address) === undefined) {
    throw new MokvError('INVALID_ARGUMENT', `${quoted(address)} is no address`, {
      hint: "give host:port of the node's RPC port, e.g. 10.0.0.2:8400",
    });
  }
}

import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { scaleTimeout } from '../../shared/cluster/election-timeout.ts';
import { absentMember, notLeaderError } from '../../shared/cluster/leader-errors.ts';
import { majorityOf } from '../../shared/cluster/majority.ts';
import { okToStop, onlyVoterHint, type StopVerdict } from '../../shared/cluster/member-state.ts';
import { checkNodeName } from '../../shared/cluster/names.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { parseHostPort } from '../../shared/net/host-port.ts';
import { sh } from '../../shared/text/hint.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { Member } from '../gossip/core/output.ts';
import { gossipTags } from '../gossip/tags.ts';
import {
  isOnlyVoter,
  type Server,
  type ServerId,
  serverOf,
} from '../raft/membership/configuration.ts';
import { recordsOtherDirectory } from '../raft/membership/directory.ts';
import type { ConfigurationChange, ServerChange } from '../raft/membership/membership.ts';
import type { ChangeRejection, Proposed } from '../raft/output.ts';
import type { PeerStatus, RaftStatus } from '../raft/status.ts';
import { voterStates } from '../raft/voter-health.ts';
import { toRejectionError } from '../replica/proposals.ts';
import type { Replica } from '../replica/replica.ts';
import type { ProbedPeer } from '../replica/transport/probe-peer.ts';
import { poll } from '../runtime/poll.ts';
import type { Actor } from '../server/actor.ts';
import type { ClusterMembership, NewMember } from '../server/administration/cluster-service.ts';
import { isNewMember } from './member-tags.ts';
import { PendingVoters } from './pending-voters.ts';

/** Timeouts that involve round trips between nodes scale with the election timeout. */
const limits = {
  probeMs: 200,
  retryMs: 20,
  /** How long a membership change waits for earlier entries to commit, and for the new voters to store one. */
  pendingChangeMs: 10_000,
  /** Timeout for a new member to receive the snapshot and the log. */
  catchUpMs: 60_000,
  /** How long the target of a leadership transfer has to win its election. Slow disks can delay this considerably. */
  transferMs: 60_000,
  /** How long a change waits for voters that don't respond, as happens briefly on a new leader. */
  absentMs: 1000,
} as const;

type Address = Pick<NewMember, 'id' | 'address'>;

/** A server whose certificate was verified against its node name at this address, with its probe response. */
export type VerifiedMember = Address & ProbedPeer;

type Probe = (peer: Address, term: number) => Promise<ProbedPeer>;

/** Changes membership and leadership on the leader, one change at a time (Raft thesis §4.1). */
export class MemberChanges implements ClusterMembership {
  readonly pendingVoters: PendingVoters;
  readonly #replica: Replica;
  readonly #probe: Probe;
  readonly #gossipMembers: () => readonly Member[];

  /** `probe` asks a new server for its identity, and rejects if it is not the expected server. */
  constructor(replica: Replica, probe: Probe, gossipMembers: () => readonly Member[] = () => []) {
    this.#gossipMembers = gossipMembers;
    this.#replica = replica;
    this.#probe = probe;
    this.pendingVoters = new PendingVoters(replica);
  }

  /**
   * Adds the server as a non-voter and promotes it once it has caught up, because a down or lagging voter could cost
   * the cluster its quorum (Raft thesis §4.2.1, raft-wire §8.6).
   */
  async add(actor: Actor, member: NewMember, waitMs?: number): Promise<void> {
    const { id, address, nonVoter } = member;
    checkMember(id, address);
    if (!this.#hasAddress(id, address)) {
      const verified = await this.verify(member, waitMs);
      const change = { type: 'addNonvoter', id, address, isStaging: !nonVoter } as const;
      // Check again: the cluster version may have been raised while this change was queued.
      if (!this.#hasAddress(id, address))
        await this.#change(actor, change, () => this.#rejectIncompatible(verified));
    }
    if (!nonVoter) await this.promote(actor, id);
  }

  /** Verifies that the server at `address` has a peer certificate for `id` and is compatible with this cluster. */
  async verify({ id, address }: Address, waitMs?: number): Promise<VerifiedMember> {
    checkMember(id, address);
    this.#requireLeader();
    const verified = { id, address, ...(await this.#probeWithRetry({ id, address }, waitMs)) };
    this.#rejectIncompatible(verified);
    return verified;
  }

  /**
   * Proposes a change of the planner's before anything else can happen, so that its checks still hold. Resolves with
   * false if the change must be planned again. `added` is the server that the change adds.
   */
  async changeNow(
    actor: Actor,
    change: ConfigurationChange,
    added?: VerifiedMember,
  ): Promise<boolean> {
    actor.reauthorize();
    if (added !== undefined) this.#rejectIncompatible(added);
    const answer = this.#replica.changeConfiguration(change);
    if (isTemporary(answer)) return false;
    if (answer.type !== 'proposed') throw toRejectionError(answer);
    await this.#awaitApplied(answer);
    return true;
  }

  async promote(actor: Actor, id: ServerId): Promise<void> {
    const { address, suffrage } = this.#server(id);
    if (suffrage === 'voter') return;
    await this.#awaitCatchUp(actor, id);
    // A server removed in the meantime may have stopped, and must not be re-added as a voter.
    const requireMember = (): void => void this.#server(id);
    await this.#change(actor, { type: 'addVoter', id, address }, requireMember).catch(
      (error: unknown) => {
        // Ignore the error if the server is now a voter: an operator and the membership reconciler may have promoted it
        // concurrently.
        if (this.#server(id).suffrage !== 'voter') throw error;
      },
    );
  }

  async demote(actor: Actor, id: ServerId): Promise<void> {
    this.#rejectIfJoining(this.#server(id));
    this.#rejectIfOnlyVoter(id);
    const wasInvited = await this.#cancelPromotion(actor, id);
    const { suffrage, isStaging } = this.#server(id);
    if (wasInvited && suffrage !== 'voter' && !isStaging) return;
    await this.#change(actor, { type: 'demoteVoter', id });
  }

  /**
   * Removes a member. If the member is the leader, transfers leadership first to avoid a leaderless period, then
   * redirects the caller to the new leader for the removal.
   */
  async remove(actor: Actor, id: ServerId, isExpulsion = false): Promise<void> {
    this.#server(id);
    this.#rejectIfOnlyVoter(id);
    const change = { type: 'removeServer', id, isExpulsion } as const;
    const { leader, configuration } = this.#requireLeader();
    if (leader?.id === id) {
      await this.#retryChange(change, () => this.#replica.checkChange(change));
      const successor = await this.transferLeadership(actor, undefined);
      throw notLeaderError(serverOf(configuration, successor));
    }
    if (isExpulsion) await this.#cancelPromotion(actor, id);
    await this.#change(actor, change);
  }

  async transferLeadership(
    actor: Actor,
    target: ServerId | undefined,
    isManual = false,
  ): Promise<ServerId> {
    if (target !== undefined) this.#server(target);
    actor.reauthorize();
    const answer = this.#replica.transferLeadership(target, isManual);
    if (answer.type !== 'transferring' || !('target' in answer)) throw toRejectionError(answer);
    const settled = await poll(this.#scaleTimeout(limits.transferMs), () => {
      const status = this.#replica.status();
      return status.isTransferring || status.leader === undefined ? undefined : status;
    });
    if (settled?.role === 'follower' && settled.leader !== undefined) return settled.leader.id;
    throw new MokvError('UNAVAILABLE', `leadership transfer to ${answer.target} timed out`, {
      hint: "check that the target is up to date with 'mokv raft info', then retry",
    });
  }

  async stepDown(actor: Actor): Promise<void> {
    actor.reauthorize();
    this.#requireLeader();
    this.#replica.stepDown('an operator asked for it');
  }

  okToStop(ids: readonly ServerId[]): StopVerdict {
    for (const id of ids) this.#server(id);
    return okToStop(voterStates(this.#requireLeader()), ids);
  }

  /**
   * Resolves with whether the server was awaiting promotion. Skips the read barrier for an ordinary voter, because
   * demoting or removing that voter may be what restores the quorum.
   */
  async #cancelPromotion(actor: Actor, id: ServerId): Promise<boolean> {
    const mayBeListed =
      this.#server(id).suffrage !== 'voter' || this.pendingVoters.names.includes(id);
    return mayBeListed && (await this.pendingVoters.remove(actor, id));
  }

  /** In a cluster without an ID, the planner would undo the demotion of a node that still asks to vote. */
  #rejectIfJoining({ id, isStaging }: Server): void {
    const member = this.#gossipMembers().find(({ name }) => name === id);
    if (!isStaging || !member?.tags.has(gossipTags.join)) return;
    if (this.#replica.clusterId !== undefined) return;
    throw new MokvError('INVALID_ARGUMENT', `${id} is still joining, and asks to be a voter`, {
      hint: `restart ${id} with non-voter: true, or demote it once it votes`,
    });
  }

  /** Probes the server until it responds with a certificate for its name. */
  async #probeWithRetry(peer: Address, waitMs = Number.POSITIVE_INFINITY): Promise<ProbedPeer> {
    const deadline =
      performance.now() + Math.min(waitMs, this.#scaleTimeout(limits.pendingChangeMs));
    for (;;) {
      try {
        return await this.#probe(peer, this.#requireLeader().term);
      } catch (error) {
        this.#requireLeader();
        if (performance.now() > deadline) throw unverifiedMemberError(peer, error);
        await delay(limits.probeMs);
      }
    }
  }

  /**
   * Rejects a server that is incompatible with this cluster's Raft log. It would raise the quorum size without ever
   * storing an entry.
   */
  #rejectIncompatible(member: VerifiedMember): void {
    const { id, speaksMokv, clusterId, clusterVersion, directoryId } = member;
    const { cluster, configuration } = this.#requireLeader();
    const needed = cluster?.version ?? clusterVersions.first;
    if (clusterId !== undefined && clusterId !== cluster?.id) {
      throw clusterMismatchError(id, clusterId, cluster?.id);
    }
    const cannotFollow = clusterVersion < needed;
    if (!speaksMokv && (cannotFollow || this.#replica.logHoldsBatches()))
      throw incompatibleLogError(id);
    if (cannotFollow) throw versionTooOldError(id, clusterVersion, needed);
    if (directoryId !== undefined && recordsOtherDirectory(configuration, id, directoryId))
      throw replacedDirectoryError(member);
  }

  /** Proposes `change` as soon as Raft accepts it, if `check` still passes, and resolves once it is applied. */
  async #change(actor: Actor, change: ServerChange, check = (): void => {}): Promise<void> {
    const answer = await this.#retryChange(change, () => {
      actor.reauthorize();
      check();
      return this.#replica.changeConfiguration(change);
    });
    await this.#awaitApplied(answer);
  }

  /**
   * Repeats `attempt` while another change is pending, or the new voters are being tested (raft/membership/gate.ts).
   */
  async #retryChange<Accepted extends Proposed | undefined>(
    change: ServerChange,
    attempt: () => Accepted | ChangeRejection,
  ): Promise<Accepted> {
    const deadline = performance.now() + this.#scaleTimeout(limits.pendingChangeMs);
    let presentAt = performance.now();
    for (;;) {
      const answer = attempt();
      if (answer === undefined || answer.type === 'proposed') return answer as Accepted;
      const now = performance.now();
      if (answer.type !== 'quorumMissing' || answer.cause !== 'absent') presentAt = now;
      const isOver = now > Math.min(deadline, presentAt + this.#scaleTimeout(limits.absentMs));
      if (isOver || !isTemporary(answer)) throw changeError(change, answer);
      await delay(limits.retryMs);
    }
  }

  async #awaitApplied(answer: Proposed): Promise<void> {
    await promisify(this.#replica.awaitApplied).call(this.#replica, answer);
  }

  /** Resolves once the server has all currently committed entries and, if it started with an empty disk, can vote. */
  async #awaitCatchUp(actor: Actor, id: ServerId): Promise<void> {
    const { commitIndex } = this.#requireLeader();
    const peer = (): PeerStatus | undefined =>
      this.#requireLeader().peers.find((one) => one.id === id);
    const matchIndex = (): number => peer()?.matchIndex ?? 0;
    const done = await poll(limits.catchUpMs, () => {
      actor.reauthorize();
      this.#server(id);
      if (this.#isNew(id)) return undefined;
      return (matchIndex() >= commitIndex && peer()?.acceptsHeartbeats === true) || undefined;
    });
    if (done) return;
    const progress = `replicated ${matchIndex()} of ${commitIndex} entries`;
    throw new MokvError(
      'DEADLINE_EXCEEDED',
      `${id} is a non-voter and still catching up: ${progress}`,
      {
        hint: this.#server(id).isStaging
          ? 'it becomes a voter once it has caught up'
          : `when it has caught up, run '${sh`mokv member promote ${id}`}'`,
      },
    );
  }

  /** Whether the server may still find that the store does not fit in its memory. Throws if it has stopped. */
  #isNew(id: ServerId): boolean {
    const member = this.#gossipMembers().find((one) => one.name === id && isNewMember(one));
    if (member === undefined || member.status === 'alive') return member !== undefined;
    throw stoppedMemberError(id);
  }

  #scaleTimeout(ms: number): number {
    return scaleTimeout(ms, this.#replica.settings);
  }

  #requireLeader(): RaftStatus {
    const status = this.#replica.status();
    if (status.role !== 'leader') throw notLeaderError(status.leader);
    return status;
  }

  #hasAddress(id: ServerId, address: string): boolean {
    return serverOf(this.#requireLeader().configuration, id)?.address === address;
  }

  #server(id: ServerId): Server {
    const { configuration } = this.#requireLeader();
    const server = serverOf(configuration, id);
    if (server !== undefined) return server;
    const names = configuration.servers.map((one) => one.id).join(', ');
    throw new MokvError('NOT_FOUND', `member ${quoted(id)} not found (members: ${names})`, {
      hint: "run 'mokv member list' to list the members",
    });
  }

  #rejectIfOnlyVoter(id: ServerId): void {
    const { configuration, peers } = this.#requireLeader();
    if (!isOnlyVoter(configuration, id)) return;
    const message = `the cluster would lose quorum without ${id}: it is the only voter`;
    throw new MokvError('CONDITION_FAILED', message, { hint: onlyVoterHint(id, peers) });
  }
}

function isTemporary(
  answer: Proposed | ChangeRejection,
): answer is Extract<ChangeRejection, { type: 'changeInProgress' | 'quorumMissing' }> {
  return answer.type === 'changeInProgress' || answer.type === 'quorumMissing';
}

function changeError({ type, id }: ServerChange, rejection: ChangeRejection): MokvError {
  if (rejection.type !== 'quorumMissing') return toRejectionError(rejection);
  const { cause, voters, missing } = rejection;
  const isLeaving = type === 'removeServer' || type === 'demoteVoter';
  if (type === 'addVoter' && cause === 'absent' && missing.includes(id))
    return stoppedMemberError(id);
  const [facts, hint] =
    cause === 'absent'
      ? [
          `${voters.length - missing.length} of ${voters.length} ${isLeaving ? 'remaining ' : ''}voters can vote, but a quorum needs ${majorityOf(voters.length)}`,
          'bring an unavailable voter back online, or add a new voter first',
        ]
      : [
          `${missing.join(', ')} did not store a test entry in time`,
          "nothing was changed; 'mokv doctor' shows whether a disk hangs or a node is still catching up",
        ];
  const message = `the cluster would lose quorum ${isLeaving ? 'without' : 'with'} ${id}: ${facts}`;
  return new MokvError('CONDITION_FAILED', message, { hint });
}

function stoppedMemberError(id: ServerId): MokvError {
  return new MokvError('UNAVAILABLE', `${id} stopped responding before it had caught up`, {
    hint: `check the log of ${id}, and start it again`,
  });
}

function unverifiedMemberError({ id, address }: Address, cause: unknown): MokvError {
  const reason = messageOf(cause);
  return new MokvError('UNAVAILABLE', `cannot find ${id} at ${address}: ${reason}`, {
    hint: `check the host and rpc-port, and that ${id} is running with a peer certificate for that name`,
    metadata: { reason: absentMember },
    cause,
  });
}

function incompatibleLogError(id: ServerId): MokvError {
  return new MokvError(
    'CONDITION_FAILED',
    `${id} is a Go mökv node and cannot read this cluster's log`,
    {
      hint:
        `if ${id} runs mokv, check that the address uses its rpc-port; ` +
        'a mokv node can join a cluster created by Go mökv, but not the reverse',
    },
  );
}

function clusterMismatchError(id: ServerId, clusterId: string, own: string | undefined): MokvError {
  const message = `${id} belongs to cluster ${clusterId}, not to ${own ?? 'this one'}`;
  return new MokvError('CONDITION_FAILED', message, {
    hint:
      `to move ${id} to this cluster, restart the node with --set-aside ${clusterId}, ` +
      'which preserves its old data in a subdirectory and lets it join as an empty node',
  });
}

function replacedDirectoryError({ id, address, directoryId }: VerifiedMember): MokvError {
  const message = `the node at ${address} runs on a data directory of ${id} that has been replaced`;
  return new MokvError('CONDITION_FAILED', message, {
    hint: `to rejoin as an empty node, restart it with --set-aside ${directoryId}`,
  });
}

function versionTooOldError(id: ServerId, clusterVersion: number, needed: number): MokvError {
  const message = `${id} runs an older version: it supports cluster version ${clusterVersion}, but this cluster requires ${needed}`;
  return new MokvError('CONDITION_FAILED', message, {
    hint: `upgrade ${id} to the version that the other members run`,
  });
}

function checkMember(id: string, address: string): void {
  checkNodeName(id);
  if (parseHostPort(address) === undefined) {
    throw new MokvError('INVALID_ARGUMENT', `invalid address ${quoted(address)}`, {
      hint: "use the node's RPC address as host:port, e.g. 10.0.0.2:8400",
    });
  }
}

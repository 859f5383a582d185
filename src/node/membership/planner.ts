import { scaleTimeout } from '../../shared/cluster/election-timeout.ts';
import { faultTolerantVotersMin } from '../../shared/cluster/majority.ts';
import type { Member } from '../gossip/core/output.ts';
import { gossipTags } from '../gossip/tags.ts';
import {
  type Configuration,
  isVoter,
  type Server,
  type ServerId,
  serverOf,
  votersOf,
} from '../raft/membership/configuration.ts';
import type { ConfigurationChange } from '../raft/membership/membership.ts';
import type { PeerStatus, RaftStatus } from '../raft/status.ts';
import { memberState } from '../raft/voter-health.ts';
import { findDeadServer } from './dead-server.ts';
import { isNewMember, type JoinRequest, joinRequests, joinTokenOf } from './member-tags.ts';

const limits = {
  /**
   * How long a member must have been asking to join before the leader believes that it lost its disk. The request may
   * be stale, or come from a duplicate that is about to stop (duplicate-node.ts).
   */
  settleMs: 3000,
  /**
   * How many invited nodes that have not joined are remembered. This is a count rather than an age, so that a node that
   * first starts days after redeeming its invitation still does not become the second voter.
   */
  absentMax: 16,
} as const;

/** Everything that the leader's membership decisions depend on. */
export interface ClusterView {
  readonly status: RaftStatus;
  /** The gossip pool, without members of other clusters. It may be late, stale or wrong. */
  readonly members: readonly Member[];
  /** The invited nodes that do not vote yet, oldest first (pending-voters.ts). */
  readonly invited: readonly ServerId[];
  /** The address at which each server has recently proved its identity. */
  readonly verified: ReadonlyMap<ServerId, { readonly address: string }>;
  /** How long this leader has seen the member with its current gossip status and join request. */
  unchangedMs(id: ServerId): number;
  /** How long a server must be down before it is removed. Undefined disables removal. */
  readonly removeDeadAfterMs: number | undefined;
}

export type Step = { readonly id: ServerId } & (
  | { readonly type: 'verify'; readonly address: string; readonly before: Step['type'] }
  | { readonly type: 'acknowledge'; readonly token: string }
  /** Takes the node off the list of invited nodes. */
  | { readonly type: 'forget' }
  /** Reports the join request of a node that an operator removed. */
  | { readonly type: 'refuse'; readonly address: string }
  | { readonly type: 'removeDead'; readonly change: ConfigurationChange; readonly reason: string }
  | { readonly type: ChangeType; readonly change: ConfigurationChange }
);

/** `readd` demotes a voter that lost its data, and `stage` records whether a non-voter is meant to vote. */
type ChangeType =
  'add' | 'readd' | 'stage' | 'record' | 'move' | 'promote' | 'promoteInvited' | 'remove';

interface Plan extends ClusterView {
  readonly requests: ReadonlyMap<ServerId, JoinRequest>;
}

/**
 * Returns the leader's next automatic step among those that `isDue` accepts. The configuration and the list of invited
 * nodes hold all the state, so any leader can continue where another stopped:
 *
 *     asks to join ── add ───┐
 *                            ├─> staging non-voter ── record directory ── promote ──> voter
 *     lost its data ─ readd ─┘
 */
export function nextStep(view: ClusterView, isDue: (step: Step) => boolean): Step | undefined {
  if (!view.status.acceptsChange) return undefined;
  return wantedSteps({ ...view, requests: joinRequests(view.members) }).find(isDue);
}

/**
 * Returns the removed members that are down and not on their way back. Every node prunes these from its own gossip list.
 * A broadcast from the leader could be wrong about a node that the others can reach, and mark it as leaving.
 */
export function membersToPrune({
  status,
  members,
  invited,
}: Pick<ClusterView, 'status' | 'members' | 'invited'>): ServerId[] {
  const isJoining = (member: Member): boolean =>
    invited.includes(member.name) || (!!joinTokenOf(member) && !status.expelled?.has(member.name));
  return members
    .filter(({ name }) => isRemoved(status, name))
    .filter((one) => one.status === 'left' || (one.status === 'failed' && !isJoining(one)))
    .map(({ name }) => name);
}

export function isRemoved({ removedMembers, configuration }: RaftStatus, id: ServerId): boolean {
  return removedMembers?.has(id) === true && serverOf(configuration, id) === undefined;
}

function* wantedSteps(plan: Plan): Generator<Step> {
  const { status, members, invited } = plan;
  const { configuration } = status;
  for (const server of configuration.servers) yield* serverSteps(plan, server);
  for (const member of members)
    if (serverOf(configuration, member.name) === undefined) yield* joinSteps(plan, member);
  const [oldest, ...absent] = invited.filter((id) => serverOf(configuration, id) === undefined);
  if (oldest !== undefined && absent.length >= limits.absentMax)
    yield { type: 'forget', id: oldest };
  const dead = findDeadServer(plan);
  if (dead) yield { type: 'removeDead', ...dead, change: { type: 'removeServer', id: dead.id } };
}

/** Adds a node that asks to join, was invited, or runs Go mökv, which never asks. */
function* joinSteps(plan: Plan, member: Member): Generator<Step> {
  const { name: id, tags } = member;
  const address = addressOf(member);
  const request = plan.requests.get(id);
  const isInvited = plan.invited.includes(id);
  if (address === undefined || !(request || isInvited || !tags.has(gossipTags.version))) return;
  // An expulsion cancels the invitation, so a name on both lists was invited afterward.
  if (plan.status.expelled?.has(id) && !isInvited) {
    yield { type: 'refuse', id, address };
    return;
  }
  const isStaging = !isInvited && !request?.nonVoter;
  const change = { type: 'addNonvoter', id, address, isStaging } as const;
  yield onceVerified(plan, address, { type: 'add', id, change });
}

function* serverSteps(plan: Plan, server: Server): Generator<Step> {
  const { status, members, requests } = plan;
  const { id } = server;
  const member = members.find(({ name }) => name === id);
  if (member?.status === 'left') {
    if (id !== status.leader?.id)
      yield { type: 'remove', id, change: { type: 'removeServer', id } };
    return;
  }
  if (status.unrecorded.includes(id)) yield directoryStep(status, server);
  const request = requests.get(id);
  if (request && server.suffrage === 'voter') yield* voterRequestSteps(plan, id, request);
  else if (request) yield* nonVoterRequestSteps(plan, server, request);
  if (member && (!request || isSettled(plan, id))) yield* moveSteps(plan, server, member);
  yield* promotionSteps(plan, server);
}

/** A voter's directory is never swapped in one entry (raft/membership/directory.ts). */
function directoryStep(status: RaftStatus, { id, suffrage }: Server): Step {
  return suffrage === 'voter' && peerOf(status, id)?.isBlank
    ? { type: 'readd', id, change: { type: 'demoteVoter', id, isStaging: true } }
    : { type: 'record', id, change: { type: 'recordDirectory', id } };
}

/** A voter that asks to join is empty. Raft shows that sooner, but not at a new address. */
function* voterRequestSteps(plan: Plan, id: ServerId, request: JoinRequest): Generator<Step> {
  const { token, nonVoter, address } = request;
  const state = memberState(plan.status, id);
  const change = { type: 'demoteVoter', id, isStaging: !nonVoter } as const;
  if (state === 'healthy' && !nonVoter) yield { type: 'acknowledge', id, token };
  else if ((state === 'not-voting' || nonVoter) && isSettled(plan, id))
    yield onceVerified(plan, address, { type: 'readd', id, change });
}

/**
 * Records that a non-voter asks to remain one. A request to vote must not undo a demotion, so it counts only while Go
 * mökv, which may drop `isStaging` from the configuration, can be a member.
 */
function* nonVoterRequestSteps(plan: Plan, server: Server, request: JoinRequest): Generator<Step> {
  const { id, isStaging } = server;
  const { token, nonVoter, address } = request;
  const isInvited = plan.invited.includes(id);
  const change = { type: 'demoteVoter', id, isStaging: !nonVoter } as const;
  const mayBeDropped = plan.status.cluster === undefined && !isStaging && !isInvited;
  if (nonVoter ? isStaging : mayBeDropped)
    yield onceVerified(plan, address, { type: 'stage', id, change });
  else if (nonVoter && isInvited) yield { type: 'forget', id };
  // A staging node keeps asking until it votes.
  else if (!isStaging && address === server.address) yield { type: 'acknowledge', id, token };
}

/** Follows a server to the address that it gossips. Servers that may have swapped addresses move together. */
function* moveSteps(plan: Plan, { id, address }: Server, member: Member): Generator<Step> {
  const current = addressOf(member);
  if (current === undefined || current === address) return;
  const { status, members } = plan;
  const moves = new Map<ServerId, string>();
  for (const one of members) {
    const [from, to] = [serverOf(status.configuration, one.name)?.address, addressOf(one)];
    if (from && to && from !== to && isVerified(plan, one.name, to)) moves.set(one.name, to);
  }
  const batch = batchableMoves(moves, status.configuration);
  // Raft rejects a move to an address that is still taken, which tells the operator why nothing happens.
  const addresses = batch.has(id) ? batch : new Map([[id, current]]);
  const change = { type: 'moveServers', addresses } as const;
  yield onceVerified(plan, current, { type: 'move', id, change });
}

/** An invited node waits until there can be three voters, because a cluster of two stops when either one fails. */
function* promotionSteps(
  plan: Plan,
  { id, address, suffrage, isStaging }: Server,
): Generator<Step> {
  const { status, invited, members } = plan;
  const change = { type: 'addVoter', id, address } as const;
  if (isStaging && isReadyToVote(plan, id)) yield { type: 'promote', id, change };
  if (!invited.includes(id)) return;
  if (suffrage === 'voter') yield { type: 'forget', id };
  // Gossip shows whether the node is configured to stay a non-voter.
  const candidates = members
    .filter((one) => one.status === 'alive' && invited.includes(one.name))
    .map(({ name }) => name)
    .filter((name) => isReadyToVote(plan, name));
  const voters = votersOf(status.configuration).length + candidates.length;
  if (candidates.includes(id) && voters >= faultTolerantVotersMin)
    yield { type: 'promoteInvited', id, change };
}

function isReadyToVote({ status, members }: Plan, id: ServerId): boolean {
  const peer = peerOf(status, id);
  const member = members.find((one) => one.name === id && one.status === 'alive');
  // A new member does not know yet whether it can hold the data.
  if (member && (isNewMember(member) || member.tags.has(gossipTags.joinNonVoter))) return false;
  if (isVoter(status.configuration, id) || status.unrecorded.includes(id)) return false;
  const hasCaughtUp = peer?.isResponsive === true && peer.matchIndex >= status.configurationIndex;
  return hasCaughtUp && memberState(status, id) === 'healthy';
}

/** Gossip proves nothing, so a node must first show a certificate for its name at the address that it gossips. */
function onceVerified(plan: Plan, address: string, step: Step): Step {
  const { id, type } = step;
  return isVerified(plan, id, address) ? step : { type: 'verify', id, address, before: type };
}

function isSettled({ status, unchangedMs }: Plan, id: ServerId): boolean {
  return unchangedMs(id) >= scaleTimeout(limits.settleMs, status);
}

function isVerified({ status, verified }: Plan, id: ServerId, address: string): boolean {
  return id === status.leader?.id || verified.get(id)?.address === address;
}

/** Addresses must be unique, so a move is deferred if its address belongs to a server that is not also moving. */
function batchableMoves(
  moves: ReadonlyMap<ServerId, string>,
  { servers }: Configuration,
): ReadonlyMap<ServerId, string> {
  const staying = new Set(servers.filter(({ id }) => !moves.has(id)).map(({ address }) => address));
  const possible = new Map([...moves].filter(([, address]) => !staying.has(address)));
  return possible.size === moves.size ? possible : batchableMoves(possible, { servers });
}

function addressOf({ status, tags }: Member): string | undefined {
  return status === 'alive' ? tags.get(gossipTags.rpcAddress) : undefined;
}

function peerOf({ peers }: RaftStatus, id: ServerId): PeerStatus | undefined {
  return peers.find((peer) => peer.id === id);
}

import { isIP } from 'node:net';
import { faultTolerantVotersMin } from '../../../shared/cluster/majority.ts';
import { meetsLevel } from '../../../shared/cluster/member-state.ts';
import { isLoopback, parseHostPort } from '../../../shared/net/host-port.ts';
import { sh } from '../../../shared/text/hint.ts';
import { count, entriesText, formatShortDuration } from '../../../shared/text/quantity.ts';
import { isUnresolved } from '../../connection/connection-failure.ts';
import {
  hadFullDisk,
  isLeaderUnreachable,
  joinAlarmOf,
  unreachableFromClient,
} from '../cluster-view.ts';
import { type Finding, type Findings, type HealthContext, idsOf } from '../finding.ts';
import { isEmptyVoter, isVoter, type MemberRecord } from '../members.ts';
import { healthyVotersText, promotionNotes, quorumSeverity, speaksForQuorum } from '../quorum.ts';
import type { RapidElections } from '../rapid-elections.ts';
import { describeState } from '../states.ts';

const directAccessFix = 'run this command from a host that can reach every node directly';

export function* memberFindings(facts: HealthContext): Findings {
  for (const member of facts.members.filter(({ raft }) => raft !== null)) {
    const { id, raft, state, lag } = member;
    const subjects = [id];
    const details = explainState(facts, member);
    if (details) {
      const what = describeState(formatMemberTitle(member), state);
      yield { code: state, severity: 'warning', subjects, what, ...details };
    } else if (raft === 'non-voter' && lag !== null && state !== 'diverged') {
      yield { severity: 'notice', subjects, ...explainNonVoter(facts, member) };
    }
    if (!member.drained) continue;
    yield {
      code: 'drained',
      severity: 'notice',
      subjects,
      what: describeState(id, 'drained'),
      evidence:
        'a drained node reports itself as not ready, and leads only if no undrained voter is healthy',
      fix: String(sh`mokv node undrain ${id}`),
    };
  }
}

function explainNonVoter(facts: HealthContext, member: MemberRecord): Omit<Finding, 'severity'> {
  const { id, lag } = member;
  if (!member.awaits_promotion) {
    return {
      code: 'non-voter',
      what: `${id} has caught up but is not a voter`,
      evidence: `a non-voter, ${lag} entries behind`,
      fix: 'nothing, unless it was meant to vote',
    };
  }
  const { members, quorum, status } = facts;
  const expected = members.filter((one) => isVoter(one) || one.awaits_promotion).length;
  return {
    code: 'awaiting-promotion',
    what: promotionNotes(facts).join(),
    evidence:
      quorum.voters === 1
        ? `two voters would stop when either one fails, so ${status.leaderId} votes alone: it acknowledges writes from one disk, and losing it requires 'mokv data recover'`
        : `${id} was invited, and is promoted automatically`,
    fix: expected < faultTolerantVotersMin ? 'mokv invite' : `mokv wait --nodes ${expected}`,
  };
}

function formatMemberTitle({ id, raft }: MemberRecord): string {
  return `${id}, ${raft === 'leader' ? 'the' : 'a'} ${raft},`;
}

type Details = Pick<Finding, 'evidence' | 'fix'> & Partial<Finding>;

/**
 * Returns the evidence and fix for a member's state, or undefined if the state is fine or covered by another finding.
 */
function explainState(facts: HealthContext, member: MemberRecord): Details | undefined {
  const { id, state, addr, lag, applied_index } = member;
  const { role, commitIndex, leaderId, peers } = facts.status;
  const { lagMs } = peers.find((peer) => peer.id === id) ?? {};
  const entries = entriesText(Math.max(lag ?? 0, commitIndex - (applied_index ?? commitIndex)));
  const time = lagMs == null ? '' : ` and ${formatShortDuration(lagMs)}`;
  const evidence = `${entries}${time} behind commit index ${commitIndex}`;
  const wait = String(sh`mokv -e=${addr ?? 'HOST:PORT'} wait --ready`);
  const when = role === 'leader' ? '' : 'once there is a leader, ';
  switch (state) {
    case 'unreachable':
      return {
        evidence: `${describeUnresponsive(facts, member)}${hadFullDisk(facts, id) ? '; it last reported a full disk' : ''}`,
        fix: `${staleRecordFix(member)}${reviveFix(facts, [id])}; if its machine is permanently lost: ${lostMachineFix(facts, member, `${when}${sh`mokv member remove ${id}`}`)}`,
      };
    case 'partitioned':
      return {
        evidence: describeUnresponsive(facts, member),
        fix:
          `if ${id} has just started, wait; otherwise, check connectivity from ${leaderId} to ${addr} ` +
          `and look for TLS errors in both nodes' logs`,
      };
    case 'not-voting':
      if (!isEmptyVoter(facts, member))
        return {
          evidence: 'the node started with an empty disk or changed its address',
          fix: wait,
        };
      return {
        what: `${id}, a voter, has lost its disk and cannot vote`,
        evidence:
          'the node started with an empty disk; the leader re-adds it automatically if it joins through gossip',
        fix: `${when}${sh`mokv member remove ${id} -y`} && ${sh`mokv member add ${id} ${member.announced_addr ?? addr ?? 'HOST:PORT'}`}`,
      };
    case 'behind':
      return {
        what: `${formatMemberTitle(member)} is lagging`,
        evidence,
        fix: String(sh`mokv raft info ${id}`),
      };
    case 'replaying':
    case 'loading-snapshot':
    case 'reconnecting':
      return { evidence, fix: wait };
    case 'stopping':
      return { evidence: 'shutdown in progress', fix: `restart ${id}` };
    default:
      return undefined;
  }
}

/** Gossip uses IP addresses, so it still hears a member whose DNS record is wrong. */
function staleRecordFix({ id, addr, gossip }: MemberRecord): string {
  const host = parseHostPort(addr ?? '')?.host;
  if (gossip !== 'alive' || host === undefined || isIP(host) !== 0 || isLoopback(host)) return '';
  return `check that ${host} resolves to the current address of ${id}; otherwise, `;
}

function lostMachineFix(
  { status, quorum }: HealthContext,
  member: MemberRecord,
  remove: string,
): string {
  if (isVoter(member) && quorum.voters === 1)
    return "stop another node and run 'mokv data recover' there";
  return status.managed ? `${remove}, then add a replacement with: mokv invite` : remove;
}

/**
 * Describes an unresponsive member. Includes this client's error, which distinguishes a dead process from a hung one.
 */
function describeUnresponsive({ status, failures }: HealthContext, member: MemberRecord): string {
  const { id, addr, contact_ms, gossip } = member;
  const failure = failures?.get(id)?.message;
  if (status.role !== 'leader') return failure ?? `no response from ${addr}`;
  const contact =
    contact_ms === null
      ? 'never responded to this leader'
      : `no response for ${formatShortDuration(contact_ms)}`;
  const alive = gossip === 'alive' ? ', though gossip lists it as alive' : '';
  return `${contact} at ${addr}${alive}${failure ? `; from this client: ${failure}` : ''}`;
}

/**
 * A leader refills a node that has lost its disk, and stops it from bootstrapping. Without a leader, an empty node
 * cannot vote and might create a second cluster, so the advice is to keep the data.
 */
function reviveFix(facts: HealthContext, ids: readonly string[]): string {
  const [they, them, their] =
    ids.length > 1 ? ['they are', 'them', 'their'] : ['it is', 'it', 'its'];
  const full = ids.filter((id) => hadFullDisk(facts, id));
  const free = full.length > 0 ? `free disk space on ${full.join(', ')}, then ` : '';
  const data = facts.status.role === 'leader' ? '' : ` with ${their} data`;
  if (speaksForQuorum(facts)) return `${free}restart ${ids.join(', ')}${data}`;
  return `${facts.status.nodeId} may be cut off, so first run 'mokv doctor' on ${ids.join(', ')}; if ${they} stopped, ${free}start ${them} with ${their} data`;
}

export function* quorumFindings(facts: HealthContext): Findings {
  const { status, quorum, rapidElections } = facts;
  if (rapidElections) yield rapidElectionsFinding(facts, rapidElections);
  const isBetweenLeaders =
    rapidElections && quorum.failureTolerance >= 0 && !isLeaderUnreachable(facts);
  if (status.role === 'leader' || isBetweenLeaders) yield* toleranceFindings(facts);
  else yield leaderFinding(facts);
  const subjects = unreachableFromClient(facts);
  if (subjects.length === 0) return;
  const isRelayed = subjects.every((id) => facts.nodes.has(id));
  yield {
    code: 'not-examined',
    severity: 'notice',
    subjects,
    what: `could not check the data${isRelayed ? '' : ', certificates and access rules'} on ${subjects.join(', ')}`,
    evidence: 'reachable from the leader, but not from this client',
    fix: directAccessFix,
  };
}

function rapidElectionsFinding({ members }: HealthContext, elections: RapidElections): Finding {
  const { observer, spanMs, firstTerm, lastTerm, leaders } = elections;
  const drained = idsOf(members.filter((member) => member.drained));
  return {
    code: 'rapid-elections',
    severity: 'warning',
    subjects: leaders,
    what: 'the leader keeps changing: requests are delayed and may fail',
    evidence:
      `${observer} saw ${elections.count} elections in ${formatShortDuration(spanMs)} ` +
      `(terms ${firstTerm} to ${lastTerm}), won by ${leaders.join(', ')}` +
      (drained.length > 0 ? `; drained: ${drained.join(', ')}` : ''),
    fix: "run 'mokv events --since 1m' to see the cause of each election; stop any script that requests transfers, or fix the node or link that fails",
    check: 'leader',
  };
}

function* toleranceFindings(facts: HealthContext): Findings {
  const severity = quorumSeverity(facts.quorum);
  if (severity === undefined) return;
  const isQuorumLost = severity === 'critical';
  yield {
    code: isQuorumLost ? 'no-quorum' : 'quorum-at-risk',
    severity,
    what: isQuorumLost
      ? 'too few voters are healthy: reads and writes may block or fail'
      : 'one more failure will cause a loss of quorum',
    evidence: votersText(facts),
    fix: `fix ${idsOf(unhealthyVoters(facts)).join(', ')} first, and do not stop another voter until this succeeds: mokv wait --nodes ${facts.quorum.voters}`,
  };
}

function leaderFinding(facts: HealthContext): Finding {
  const { status, pool } = facts;
  if (status.servers.length === 0) {
    const cause = joinAlarmOf(status);
    const others = pool?.members.filter(({ name }) => name !== status.nodeId).length ?? 0;
    return {
      code: 'no-cluster',
      severity: 'critical',
      subjects: [status.nodeId],
      what: `${status.nodeId} is empty and has not joined a cluster`,
      evidence: `the node has no Raft configuration and sees ${count(others, 'other member')} in gossip`,
      fix:
        others === 0
          ? "mokv gossip join HOST:PORT, using an existing member's bind-addr"
          : 'mokv wait --ready',
      ...(cause && { evidence: cause.message ?? '', fix: cause.remedy ?? '' }),
      check: 'leader',
    };
  }
  if (isLeaderUnreachable(facts)) {
    return {
      code: 'quorum-unknown',
      severity: 'warning',
      what: `cannot reach the leader ${status.leaderId}, so the quorum state is unknown`,
      evidence: `${status.nodeId} receives heartbeats from the leader, but this client cannot reach the leader at ${status.leaderAddr}`,
      fix: directAccessFix,
      check: 'leader',
    };
  }
  return {
    code: 'no-leader',
    severity: 'critical',
    what: 'there is no leader: reads and writes are unavailable',
    evidence: `term ${status.term}, ${votersText(facts, contactText(facts))}`,
    fix: noLeaderFix(facts),
    check: 'leader',
  };
}

function unhealthyVoters({ members }: HealthContext): MemberRecord[] {
  return members.filter((member) => isVoter(member) && !meetsLevel('healthy', member.state));
}

function votersText(facts: HealthContext, counted = healthyVotersText(facts.quorum)): string {
  const byState = Map.groupBy(unhealthyVoters(facts), ({ state }) => state);
  const states = [...byState].map(([state, group]) => `; ${state}: ${idsOf(group).join(', ')}`);
  return `${counted}, ${facts.quorum.needed} needed${states.join('')}`;
}

/** The members that answer this client, but not the node whose gossip list it has. */
function cutOffMembers({ members, nodes }: HealthContext): MemberRecord[] {
  return members.filter(({ id, gossip }) => gossip === 'failed' && nodes.has(id));
}

/** In a partition, voters that answer this client are not in contact with each other. */
function contactText(facts: HealthContext): string | undefined {
  const { voters, inContact, failureTolerance } = facts.quorum;
  const cutOff = cutOffMembers(facts).filter(
    (one) => isVoter(one) && meetsLevel('inContact', one.state),
  ).length;
  if (cutOff === 0 || failureTolerance < 0) return undefined;
  return `${inContact - cutOff} of ${count(voters, 'voter')} in contact as seen by ${facts.pool?.nodeId}`;
}

/** Whether the member's host name does not resolve, either for this client or for the node that reported the status. */
function hasNoAddress({ status, failures }: HealthContext, { id, addr }: MemberRecord): boolean {
  const failure = failures?.get(id);
  if (failure && isUnresolved(failure)) return true;
  return (status.lookups?.failed ?? []).some(({ host }) => addr?.startsWith(`${host}:`));
}

function noLeaderFix(facts: HealthContext): string {
  if (facts.quorum.failureTolerance >= 0) {
    const cutOff = cutOffMembers(facts);
    if (cutOff.length === 0) return 'mokv wait --leader';
    return `check the network between the nodes: this client can reach ${idsOf(cutOff).join(', ')}, but ${facts.pool?.nodeId} cannot`;
  }
  // Advise restarting the missing voters with their data, because a voter with an empty disk cannot vote.
  const missing = unhealthyVoters(facts);
  const unresolved = idsOf(missing.filter((member) => hasNoAddress(facts, member)));
  if (unresolved.length > 0)
    return `fix the DNS lookups for ${unresolved.join(', ')}, which may still be running; only if the machines are permanently lost, see docs/running/recovery.md`;
  const down = idsOf(missing.filter(({ state }) => state === 'unreachable'));
  const start =
    down.length > 0
      ? reviveFix(facts, down)
      : `start ${idsOf(missing).join(', ')} with the original data-dir, not an older copy`;
  // Nodes that all change their addresses at once cannot find each other.
  const hasMoved = facts.members.some(
    ({ addr, announced_addr }) => (announced_addr ?? addr) !== addr,
  );
  const reconnect = hasMoved
    ? "if the other nodes have new addresses too, run 'mokv gossip join HOST:PORT...' with their gossip addresses; otherwise, "
    : '';
  return `${reconnect}${start}; if the data is permanently lost, stop a node that still has its data and run: mokv data recover`;
}

import { countsAs } from '../../../shared/cluster/member-state.ts';
import { count, entriesText, formatContact } from '../../../shared/text/quantity.ts';
import { isLeaderOutOfReach, outOfReach } from '../cluster-view.ts';
import { type Facts, type Finding, type Findings, idsOf } from '../finding.ts';
import { isEmptyVoter, isVoter, type ReportedMember } from '../members.ts';
import { healthyVotersText, quorumSeverity } from '../quorum.ts';
import { describeState } from '../states.ts';

const runInside = 'run this where each node can be reached at its own address';

export function* memberFindings(facts: Facts): Findings {
  for (const member of facts.members.filter(({ raft }) => raft !== null)) {
    const { id, raft, state, lag } = member;
    const subjects = [id];
    const details = explainState(facts, member);
    if (details) {
      const what = describeState(titleOf(member), state);
      const brief = describeState('it', state);
      yield { code: state, severity: 'warning', subjects, what, brief, ...details };
    } else if (raft === 'non-voter' && lag !== null && state !== 'diverged') {
      yield {
        code: 'non-voter',
        severity: 'notice',
        subjects,
        what: `${id} has caught up and does not vote`,
        evidence: `a non-voter, ${lag} entries behind`,
        fix: `mokv member promote ${id}`,
      };
    }
    if (!member.drained) continue;
    yield {
      code: 'drained',
      severity: 'notice',
      subjects,
      what: describeState(id, 'drained'),
      evidence: 'it does not lead, and says that it is not ready',
      fix: `mokv node undrain ${id}`,
    };
  }
}

function titleOf({ id, raft }: ReportedMember): string {
  return `${id}, ${raft === 'leader' ? 'the' : 'a'} ${raft},`;
}

type Details = Pick<Finding, 'evidence' | 'fix'> & Partial<Finding>;

/** Undefined if the state is no problem, or another finding explains it. */
function explainState(facts: Facts, member: ReportedMember): Details | undefined {
  const { id, state, addr, lag, applied_index } = member;
  const { role, commitIndex, leaderId, peers } = facts.status;
  const { lagMs } = peers.find((peer) => peer.id === id) ?? {};
  const entries = entriesText(Math.max(lag ?? 0, commitIndex - (applied_index ?? commitIndex)));
  const time = lagMs == null ? '' : ` and ${formatContact(lagMs)}`;
  const evidence = `${entries}${time} behind commit index ${commitIndex}`;
  const wait = `mokv -e ${addr} wait --ready`;
  const remove = `${role === 'leader' ? '' : 'once there is a leader, '}mokv member remove ${id}`;
  switch (state) {
    case 'unreachable':
      return {
        evidence: silenceText(facts, member),
        fix: `${startAgain([id])}; if its machine is gone for good: ${remove}`,
      };
    case 'partitioned':
      return {
        evidence: silenceText(facts, member),
        fix: `unless it has just started, check the network from ${leaderId} to ${addr}, and both logs for TLS errors`,
      };
    case 'not-voting':
      if (!isEmptyVoter(facts, member))
        return { evidence: 'it started empty, or has moved', fix: wait };
      return {
        what: `${id}, a voter, has lost its disk and does not vote`,
        brief: 'started empty',
        evidence: 'it started empty; a leader adds it again by itself if it joins through gossip',
        fix: `${remove} -y && mokv member add ${id} ${member.announced_addr ?? addr}`,
      };
    case 'behind':
      return { what: `${titleOf(member)} lags`, evidence, fix: `mokv raft info ${id}` };
    case 'replaying':
    case 'loading-snapshot':
    case 'reconnecting':
      return { evidence, fix: wait };
    case 'stopping':
      return { evidence: 'its shutdown is in progress', fix: startAgain([id]) };
    default:
      return undefined;
  }
}

/** This client's own error distinguishes a process that is gone from one that hangs. */
function silenceText({ status, failures }: Facts, member: ReportedMember): string {
  const { id, addr, contact_ms, gossip } = member;
  const failure = failures?.get(id)?.message;
  if (status.role !== 'leader') return failure ?? `no answer at ${addr}`;
  const contact =
    contact_ms === null ? 'never answered this leader' : `silent for ${formatContact(contact_ms)}`;
  const alive = gossip === 'alive' ? ', though gossip lists it as alive' : '';
  return `${contact} at ${addr}${alive}${failure ? `; from here: ${failure}` : ''}`;
}

/** Without --bootstrap=false, a bootstrap node that has lost its disk would create a second cluster. */
function startAgain(ids: readonly string[]): string {
  return `start ${ids.join(', ')} again, with --bootstrap=false`;
}

export function* quorumFindings(facts: Facts): Findings {
  yield* facts.status.role === 'leader' ? toleranceFindings(facts) : [leaderFinding(facts)];
  const subjects = outOfReach(facts);
  if (subjects.length === 0) return;
  const isRelayed = subjects.every((id) => facts.nodes.has(id));
  yield {
    code: 'not-examined',
    severity: 'notice',
    subjects,
    what: `not examined: the contents${isRelayed ? '' : ', certificates and rules'} of ${subjects.join(', ')}`,
    evidence: 'in contact with the leader, but no answer to this client',
    fix: runInside,
  };
}

function* toleranceFindings(facts: Facts): Findings {
  const severity = quorumSeverity(facts.quorum);
  if (severity === undefined) return;
  const isShort = severity === 'critical';
  yield {
    code: isShort ? 'no-quorum' : 'quorum-at-risk',
    severity,
    what: isShort
      ? 'too few voters are healthy: writes wait or fail'
      : 'one more failure stops the cluster',
    evidence: votersText(facts),
    fix: `fix ${idsOf(unhealthyVoters(facts)).join(', ')} first, and stop no other voter until this passes: mokv wait --nodes ${facts.quorum.voters}`,
  };
}

function leaderFinding(facts: Facts): Finding {
  const { status, pool } = facts;
  if (status.servers.length === 0) {
    const others = pool?.members.filter(({ name }) => name !== status.nodeId).length ?? 0;
    return {
      code: 'no-cluster',
      severity: 'critical',
      subjects: [status.nodeId],
      what: `${status.nodeId} is empty and belongs to no cluster`,
      evidence: `it holds no configuration, and hears ${count(others, 'other member')} by gossip`,
      fix:
        others === 0
          ? 'mokv gossip join HOST:PORT, the bind-addr of a member of its cluster'
          : 'mokv wait --ready',
      check: 'leader',
    };
  }
  if (isLeaderOutOfReach(facts)) {
    return {
      code: 'quorum-unknown',
      severity: 'warning',
      what: `the leader ${status.leaderId} does not answer here, so the quorum is not known`,
      evidence: `${status.nodeId} hears from it, and this client cannot reach it at ${status.leaderAddr}`,
      fix: runInside,
      check: 'leader',
    };
  }
  return {
    code: 'no-leader',
    severity: 'critical',
    what: 'there is no leader: nothing can be written',
    evidence: `term ${status.term}, ${votersText(facts)}`,
    fix: restoreLeader(facts),
    check: 'leader',
  };
}

function unhealthyVoters({ members }: Facts): ReportedMember[] {
  return members.filter((member) => isVoter(member) && !countsAs('healthy', member.state));
}

function votersText(facts: Facts): string {
  const byState = Map.groupBy(unhealthyVoters(facts), ({ state }) => state);
  const states = [...byState].map(([state, some]) => `; ${state}: ${idsOf(some).join(', ')}`);
  return `${healthyVotersText(facts.quorum)}, ${facts.quorum.needed} needed${states.join('')}`;
}

function restoreLeader(facts: Facts): string {
  if (facts.quorum.failureTolerance >= 0) {
    const cutOff = facts.members.filter(
      ({ id, gossip }) => gossip === 'failed' && facts.nodes.has(id),
    );
    if (cutOff.length === 0) return 'mokv wait --leader';
    return `check the network between the nodes: this client reaches ${idsOf(cutOff).join(', ')}, but ${facts.pool?.nodeId} does not`;
  }
  // Empty voters cannot elect a leader: only voters that still have their data can.
  const missing = unhealthyVoters(facts);
  const down = idsOf(missing.filter(({ state }) => state === 'unreachable'));
  const start =
    down.length > 0
      ? startAgain(down)
      : `start ${idsOf(missing).join(', ')} on the data-dir of before, not on an older copy`;
  return `${start}; if that is gone for good, stop a node that has its data, and there: mokv data recover`;
}

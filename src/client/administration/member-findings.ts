import { count, entriesText, formatContact } from '../../shared/text/quantity.ts';
import { wordToPaste } from '../../shared/text/shell-word.ts';
import type { ClusterView } from './cluster-view.ts';
import { type Finding, saveAndStartEmpty, startAgain, startEmpty } from './finding.ts';
import { isEmptyVoter, isSilent, type ReportedMember } from './member-records.ts';
import {
  canVote,
  countVoters,
  isInContact,
  isLeaderOutOfReach,
  isVoter,
  outOfReach,
  quorumRecord,
} from './quorum.ts';

export function quorumFindings(view: ClusterView, members: readonly ReportedMember[]): Finding[] {
  const { status, nodes } = view;
  const { needed, voters } = quorumRecord(countVoters(status.servers));
  const leads = status.role === 'leader';
  const silent = members
    .filter((one) => isVoter(one) && !isInContact(view, one))
    .map(({ id }) => id);
  const empty = members.filter(
    (one) => isEmptyVoter(one, nodes.get(one.id)) && isInContact(view, one),
  );
  const withholding = members
    .filter((one) => isVoter(one) && isInContact(view, one) && !canVote(view, one))
    .filter((one) => !empty.includes(one))
    .map(({ id }) => id);
  const behind = members.filter((one) => canVote(view, one) && one.behind).map(({ id }) => id);
  const voting = voters - silent.length - empty.length - withholding.length - behind.length;
  const missing = [
    ...(silent.length === 0 ? [] : [`; silent: ${silent.join(', ')}`]),
    ...(empty.length === 0 ? [] : [`; started empty: ${empty.map(({ id }) => id).join(', ')}`]),
    ...(withholding.length === 0 ? [] : [`; started empty or moved: ${withholding.join(', ')}`]),
    ...(behind.length === 0 ? [] : [`; behind: ${behind.join(', ')}`]),
  ].join('');
  const verb = behind.length === 0 ? 'vote' : 'keep up';
  const evidence = `${voting} of ${count(voters, 'voter')} ${verb}, ${needed} are needed${missing}`;
  if (isLeaderOutOfReach(view)) {
    return [
      {
        severity: 'warning',
        what: `the leader ${status.leaderId} does not answer here, so the quorum is not known`,
        evidence: `${status.nodeId} hears from it, and this client cannot reach it at ${status.leaderAddr}`,
        remedy: runInside,
      },
    ];
  }
  if (!leads) {
    return [
      {
        severity: 'critical',
        what: 'there is no leader: nothing can be written',
        evidence: `term ${status.term}, ${evidence}`,
        remedy: voting >= needed ? 'mokv wait --leader' : restoreQuorum(silent, empty),
      },
    ];
  }
  if (voting === voters || voting > needed) return [];
  const otherwise =
    behind.length > 0 ? `fix what holds up ${behind.join(', ')}` : `mokv wait --nodes ${voters}`;
  return [
    {
      severity: 'critical',
      what: 'one more failure stops the cluster',
      evidence,
      remedy:
        silent.length > 0 ? startAgain(silent) : empty.map(removeAndAdd).join('; ') || otherwise,
    },
  ];
}

const runInside = 'run this where each node can be reached at its own address';

/** Names the nodes that this client cannot examine, as when a load balancer leads it to only one. */
export function reachFindings(view: ClusterView): Finding[] {
  const ids = outOfReach(view).join(', ');
  if (ids === '') return [];
  return [
    {
      severity: 'notice',
      what: `not examined: the contents, certificates and rules of ${ids}`,
      evidence: 'in contact with the leader, but no answer to this client',
      remedy: runInside,
    },
  ];
}

/** Empty voters cannot elect a leader: only voters that still have their data can. */
function restoreQuorum(silent: readonly string[], empty: readonly ReportedMember[]): string {
  const ids = empty.map(({ id }) => id).join(', ');
  const back =
    silent.length > 0
      ? startAgain(silent)
      : `start ${ids} on the data-dir of before, not on an older copy`;
  return `${back}; if that is gone for good, stop a node that has its data, and there: mokv data recover`;
}

/** The leader does the same by itself for an empty voter that is in the gossip pool. */
function removeAndAdd({ id, addr }: ReportedMember): string {
  return `mokv member remove ${id} -y && mokv member add ${id} ${addr}`;
}

export function raftFindings(view: ClusterView, member: ReportedMember): Finding[] {
  const { id, raft, lag, addr, contact_ms, gossip } = member;
  if (raft === null || lag === null) return [];
  if (isSilent(member)) {
    const contact =
      contact_ms === null
        ? 'never answered this leader'
        : `silent for ${formatContact(contact_ms)}`;
    const alive = gossip === 'alive' ? ', though gossip reaches the node' : '';
    return [
      {
        severity: 'warning',
        what: `${id}, a ${raft}, is unreachable`,
        evidence: `${contact} at ${addr}${alive}`,
        remedy: `${startAgain([id])}; if its machine is gone for good: mokv member remove ${id}`,
      },
    ];
  }
  if (isEmptyVoter(member, view.nodes.get(id))) {
    return [
      {
        severity: 'warning',
        what: `${id}, a voter, has lost its disk and does not vote`,
        evidence: `it started empty, and is ${lag} entries behind`,
        remedy: removeAndAdd(member),
      },
    ];
  }
  const lagging = lagFindings(view, member);
  if (lagging.length > 0 || raft !== 'non-voter') return lagging;
  return [
    {
      severity: 'notice',
      what: `${id} has caught up and does not vote`,
      evidence: `a non-voter, ${lag} entries behind`,
      remedy: `mokv member promote ${id}`,
    },
  ];
}

function lagFindings(
  { status, nodes }: ClusterView,
  { id, raft, lag, behind }: ReportedMember,
): Finding[] {
  const { state, lagMs } = status.peers.find((peer) => peer.id === id) ?? {};
  if (state !== 'snapshot' && !behind) return [];
  const unapplied = status.commitIndex - (nodes.get(id)?.appliedIndex ?? status.commitIndex);
  const entries = entriesText(Math.max(lag ?? 0, unapplied));
  const time = lagMs == null ? '' : ` and ${formatContact(lagMs)}`;
  const how = state === 'snapshot' ? ', and receives a snapshot' : '';
  return [
    {
      severity: 'warning',
      what: `${id}, a ${raft}, lags`,
      evidence: `${entries}${time} behind commit index ${status.commitIndex}${how}`,
      remedy: `mokv raft info ${id}`,
    },
  ];
}

export function gossipFindings(view: ClusterView, member: ReportedMember): Finding[] {
  const { pool } = view;
  const { id, raft, gossip, addr, announced_addr, gossip_addr, match_index } = member;
  if (pool === undefined) return [];
  const severity = 'warning';
  if (raft === null) return nonMemberFindings(view, member);
  if (gossip === null) {
    const own = pool.members.find(({ name }) => name === pool.nodeId)?.addr;
    return [
      {
        severity,
        what: `${id} is in the cluster and not in the gossip pool`,
        evidence: `raft has it at ${addr}; ${pool.nodeId} sees no member of this name`,
        remedy: `mokv -e ${addr} gossip join ${own}`,
      },
    ];
  }
  if (gossip === 'left') {
    return [
      {
        severity,
        what: `${id} has left the pool and is still in the cluster`,
        evidence: 'its removal would cost the quorum, or did not succeed yet',
        remedy: `mokv member remove ${id}`,
      },
    ];
  }
  // Without a leader it is unknown which members answer Raft.
  if (gossip === 'failed' && match_index !== null && !isSilent(member)) {
    return [
      {
        severity,
        what: `${id} fails in gossip and answers raft`,
        evidence: `gossip at ${gossip_addr} does not answer`,
        remedy: 'open the port of bind-addr for UDP and TCP between the nodes',
      },
    ];
  }
  if (announced_addr === null || announced_addr === addr) return [];
  return [
    {
      severity,
      what: `${id} has moved`,
      evidence: `raft has it at ${addr}, it announces ${announced_addr}`,
      remedy: `let the other nodes reach ${announced_addr}: the leader takes note by itself`,
    },
  ];
}

function nonMemberFindings(view: ClusterView, member: ReportedMember): Finding[] {
  const { tags } = view.pool?.members.find(({ name }) => name === member.id) ?? {};
  const announced = tags?.cluster ?? '';
  // clusterIdFindings reports a node that announces another cluster; it cannot be added.
  if (view.status.clusterId !== '' && announced !== '' && announced !== view.status.clusterId) {
    return [];
  }
  const { clusterId, servers: own } = view.nodes.get(member.id) ?? { clusterId: '', servers: [] };
  if (own.length === 0 || clusterId === view.status.clusterId) {
    return [nonMemberFinding(view, member)];
  }
  // After a recovery, the old cluster has members with the same names. If it has an id, clusterIdFindings reports it.
  const isOfBefore = own.some((one) => view.status.servers.some(({ id }) => id === one.id));
  if (!isOfBefore) return [nonMemberFinding(view, member)];
  if (clusterId !== '') return [];
  return [
    {
      severity: 'warning',
      what: `${member.id} has the data of another cluster, which has no id`,
      evidence: `this is cluster ${view.status.clusterId}`,
      remedy: startEmpty(view, member),
    },
  ];
}

function nonMemberFinding(view: ClusterView, member: ReportedMember): Finding {
  const { id, addr, gossip, gossip_addr } = member;
  const evidence = `${gossip} at ${gossip_addr}`;
  const own = view.nodes.get(id)?.servers ?? [];
  const isOfOther =
    own.length > 0 &&
    !own.some((one) => view.status.servers.some((server) => server.id === one.id));
  if (isOfOther) {
    return {
      severity: 'warning',
      what: `${id} is in the gossip pool and belongs to another cluster`,
      evidence: `${evidence}, with ${own.map((server) => server.id).join(', ')} as its servers`,
      // A cluster of one node was created by mistake; somebody uses a cluster of several nodes.
      remedy:
        own.length === 1
          ? saveAndStartEmpty(view, member)
          : 'give each of the two clusters a gossip-key-file of its own',
    };
  }
  if (gossip === 'alive' && addr !== null) {
    return {
      severity: 'warning',
      what: `${id} is in the gossip pool and not in the cluster`,
      evidence,
      remedy: `mokv member add ${wordToPaste(id, 'NAME')} ${wordToPaste(addr, 'HOST:PORT')}; if it was removed on purpose, stop it`,
    };
  }
  return {
    severity: 'notice',
    what: `${id} is in the gossip pool and is not a node of the cluster`,
    evidence,
    remedy:
      gossip === 'alive'
        ? `stop it if it is not yours`
        : `mokv gossip force-leave ${wordToPaste(id, 'NAME')}`,
  };
}

/** Somebody drained the node on purpose, and may have forgotten it. */
export function drainFindings({ id, drained }: ReportedMember): Finding[] {
  if (!drained) return [];
  return [
    {
      severity: 'notice',
      what: `${id} is drained`,
      evidence: 'it does not lead, and says that it is not ready',
      remedy: `mokv node undrain ${id}`,
    },
  ];
}

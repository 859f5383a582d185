import { countsAs } from '../../../shared/cluster/member-state.ts';
import { wordToPaste } from '../../../shared/text/shell-word.ts';
import type { Facts, Finding, Findings } from '../finding.ts';
import { keyMismatch } from '../gossip-keys.ts';
import { isPoolReliable, type ReportedMember } from '../members.ts';
import { saveAndStartEmpty, startEmpty } from './contents.ts';

/** A warning about one member, unless it has another severity. */
type Details = Omit<Finding, 'severity'> & Partial<Finding>;

export function* gossipFindings(facts: Facts): Findings {
  const { pool, members, status } = facts;
  // To a node without a configuration, all others would look like outsiders.
  if (status.servers.length === 0) return;
  const { ids, source } = keyMismatch(facts);
  for (const id of ids) {
    yield {
      code: 'wrong-gossip-key',
      severity: 'warning',
      subjects: [id],
      what: `${id} has the wrong gossip key`,
      evidence: `${id} and ${source} cannot decrypt each other's gossip, as after a missed key rotation`,
      fix: `copy the gossip-key-file of ${source} to ${id}, and restart ${id}`,
    };
  }
  for (const member of isPoolReliable(facts) ? members : []) {
    if (ids.includes(member.id)) continue;
    const details =
      otherCluster(facts, member) ??
      (member.raft === null ? nonMember(facts, member) : poolMismatch(facts, member));
    if (details) yield { severity: 'warning', subjects: [member.id], ...details };
  }
  if (pool === undefined) {
    yield {
      code: 'gossip-unknown',
      severity: 'notice',
      what: 'the gossip pool could not be asked',
      evidence: 'no answer to mokv.v1.Gossip/Members in time',
      fix: 'mokv gossip members',
    };
  } else if (!pool.encrypted) {
    yield {
      code: 'gossip-unencrypted',
      severity: 'warning',
      what: 'gossip is not encrypted: whoever reaches the port can join and evict',
      evidence: `${pool.nodeId} has no gossip-key-file`,
      fix: 'start every node with the same --gossip-key-file',
    };
  }
}

function otherCluster({ status, pool }: Facts, member: ReportedMember): Details | undefined {
  const { id, announced_addr } = member;
  const other = pool?.members.find(({ name }) => name === id)?.tags?.cluster;
  if (status.clusterId === '' || !other || other === status.clusterId) return undefined;
  return {
    code: 'other-cluster',
    what: `${id} belongs to another cluster`,
    evidence: `it announces cluster ${other}, and this is ${status.clusterId}`,
    // This cluster may be the one that was founded by mistake, by a node that had lost its disk.
    fix: `keep the cluster that has your keys ('mokv -e ${announced_addr ?? id} count --consistency stale'): ${id} comes here with --set-aside ${other}, a node of this cluster goes there with --set-aside ${status.clusterId}`,
  };
}

/** Where gossip disagrees with Raft about a member. */
function poolMismatch({ pool, status, nodes }: Facts, member: ReportedMember): Details | undefined {
  const { id, state, gossip, addr, announced_addr, gossip_addr } = member;
  if (gossip === null && state !== 'unreachable') {
    const own = pool?.members.find(({ name }) => name === pool.nodeId)?.addr;
    return {
      code: 'not-in-gossip',
      what: `${id} is in the cluster and not in the gossip pool`,
      evidence: `raft has it at ${addr}; ${pool?.nodeId} sees no member of this name`,
      fix: `mokv -e ${addr} gossip join ${own}`,
    };
  }
  if (gossip === 'left') {
    return {
      code: 'left-gossip',
      what: `${id} has left the pool and is still in the cluster`,
      evidence: 'its removal would cost the quorum, or did not succeed yet',
      fix: `mokv member remove ${id}`,
    };
  }
  // Only a leader knows which members answer Raft.
  if (gossip === 'failed' && status.role === 'leader' && countsAs('inContact', state)) {
    const areKeysKnown = nodes.get(id)?.gossipKeys && nodes.get(pool?.nodeId ?? '')?.gossipKeys;
    const orKeys = areKeysKnown ? '' : ', and check that they have the same gossip-key-file';
    return {
      code: 'gossip-failed',
      what: `${id} fails in gossip and answers raft`,
      evidence: `gossip at ${gossip_addr} does not answer`,
      fix: `open the port of bind-addr for UDP and TCP between the nodes${orKeys}`,
    };
  }
  if (announced_addr === null || announced_addr === addr) return undefined;
  return {
    code: 'moved',
    what: `${id} has moved`,
    evidence: `raft has it at ${addr}, it announces ${announced_addr}`,
    fix: `let the other nodes reach ${announced_addr}: the leader takes note by itself`,
  };
}

/** A node that is only in the gossip pool. */
function nonMember(facts: Facts, member: ReportedMember): Details | undefined {
  const { status, nodes } = facts;
  const { id, addr, gossip, gossip_addr } = member;
  const { clusterId, servers = [] } = nodes.get(id) ?? {};
  const evidence = `${gossip} at ${gossip_addr}`;
  const sharesMembers = servers.some((one) => status.servers.some((ours) => ours.id === one.id));
  // After a recovery, the old cluster has members with the same names. If it has an id, its nodes announce that.
  if (sharesMembers && clusterId !== status.clusterId) {
    if (clusterId !== '') return undefined;
    return {
      code: 'other-cluster',
      what: `${id} has the data of another cluster, which has no id`,
      evidence: `this is cluster ${status.clusterId}`,
      fix: startEmpty(facts, id),
    };
  }
  if (servers.length > 0 && !sharesMembers) {
    return {
      code: 'other-cluster',
      what: `${id} is in the gossip pool and belongs to another cluster`,
      evidence: `${evidence}, with ${servers.map((server) => server.id).join(', ')} as its servers`,
      // A cluster of one node was created by mistake; a larger one is in use.
      fix:
        servers.length === 1
          ? saveAndStartEmpty(facts, id)
          : 'give each of the two clusters a gossip-key-file of its own',
    };
  }
  const name = wordToPaste(id, 'NAME');
  if (gossip === 'alive' && addr !== null) {
    return {
      code: 'not-a-member',
      what: `${id} is in the gossip pool and not in the cluster`,
      evidence,
      fix: `mokv member add ${name} ${wordToPaste(addr, 'HOST:PORT')}; if it was removed on purpose, stop it`,
    };
  }
  return {
    code: 'not-a-member',
    severity: 'notice',
    what: `${id} is in the gossip pool and is not a node of the cluster`,
    evidence,
    fix: gossip === 'alive' ? 'stop it if it is not yours' : `mokv gossip force-leave ${name}`,
  };
}

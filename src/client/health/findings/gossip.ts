import { keysDigest } from '../../../shared/cluster/gossip-keys.ts';
import { meetsLevel } from '../../../shared/cluster/member-state.ts';
import { sh } from '../../../shared/text/hint.ts';
import { joinAlarmOf, memberStatuses } from '../cluster-view.ts';
import type { Finding, Findings, HealthContext } from '../finding.ts';
import { keyMismatch } from '../gossip-keys.ts';
import { isPoolReliable, type MemberRecord } from '../members.ts';
import { sharedCopies } from '../shared-copies.ts';
import { backupAndWipeFix, wipeFix } from './contents.ts';
import { copyFindings } from './shared-copies.ts';

/** A finding about one member. The severity defaults to warning. */
type Details = Omit<Finding, 'severity'> & Partial<Finding>;

export function* gossipFindings(facts: HealthContext): Findings {
  const { pool, members, status } = facts;
  // Skip if the node has no Raft configuration, because every other node would look like a non-member.
  if (status.servers.length === 0) return;
  const { ids } = keyMismatch(facts);
  yield* keyFindings(facts);
  for (const member of isPoolReliable(facts) ? members : []) {
    if (ids.includes(member.id)) continue;
    const details =
      otherCluster(facts, member) ??
      wrongAdvertisedPort(facts, member) ??
      (member.raft === null ? nonMember(facts, member) : poolMismatch(facts, member));
    if (details) yield { severity: 'warning', subjects: [member.id], ...details };
  }
  if (pool === undefined) {
    yield {
      code: 'gossip-unknown',
      severity: 'notice',
      what: 'cannot query the gossip pool',
      evidence: 'the mokv.v1.Gossip/Members request timed out',
      fix: 'mokv gossip members',
    };
  } else if (!pool.encrypted) {
    yield {
      code: 'gossip-unencrypted',
      severity: 'warning',
      what: 'gossip is not encrypted: anyone who can reach the port can join and evict members',
      evidence: `${pool.nodeId} has no gossip-key-file`,
      fix: 'start every node with the same --gossip-key-file',
    };
  }
}

function* keyFindings(facts: HealthContext): Findings {
  const { ids, source } = keyMismatch(facts);
  const copies = sharedCopies(facts, 'gossipKeys');
  const following = memberStatuses(facts).filter(([, node]) => node.sharedState?.gossipKeys);
  const others = ids.filter((id) => !following.some(([member]) => member === id));
  if (copies !== undefined) {
    const isSplit = others.length < ids.length;
    yield* copyFindings(copies, {
      code: isSplit ? 'wrong-gossip-key' : 'gossip-keys-differ',
      severity: isSplit ? 'warning' : 'notice',
      noun: 'gossip keys',
      digests: new Map(
        following.map(([id, { gossipKeys }]) => [id, keysDigest(gossipKeys?.fingerprints ?? [])]),
      ),
      chooseFix: () =>
        "on a member with the correct keys, find its primary key with 'mokv gossip keys list' and pipe it to 'mokv gossip keys use -'; the others then fetch its keys",
    });
  }
  for (const id of others) {
    yield {
      code: 'wrong-gossip-key',
      severity: 'warning',
      subjects: [id],
      what: `${id} has the wrong gossip key`,
      evidence: `${id} and ${source} cannot decrypt each other's gossip, possibly due to a missed key rotation`,
      fix: `copy the gossip-key-file from ${source} to ${id}, and restart ${id}`,
    };
  }
}

function otherCluster({ status, pool }: HealthContext, member: MemberRecord): Details | undefined {
  const { id, raft, gossip, announced_addr } = member;
  if (raft === null && gossip === 'failed') return undefined;
  const other = pool?.members.find(({ name }) => name === id)?.tags?.cluster;
  if (status.clusterId === '' || !other || other === status.clusterId) return undefined;
  return {
    code: 'other-cluster',
    what: `${id} belongs to another cluster`,
    evidence: `${id} advertises cluster ${other}, but this is cluster ${status.clusterId}`,
    // Let the operator choose which cluster to keep. The cluster being checked may itself have been bootstrapped by
    // accident, by a node that lost its disk.
    fix:
      `keep the cluster that has your keys (check with '${sh`mokv -e=${announced_addr ?? id} count --consistency=stale`}'): ` +
      `move ${id} to this cluster with --set-aside ${other}, ` +
      `or move this cluster's nodes to the other with --set-aside ${status.clusterId}`,
  };
}

function wrongAdvertisedPort(
  { members }: HealthContext,
  { id, gossip_addr, announced_addr }: MemberRecord,
): Details | undefined {
  if (members.length < 2 || gossip_addr === null || gossip_addr !== announced_addr)
    return undefined;
  return {
    code: 'gossip-failed',
    what: `${id} advertises its RPC port as its gossip port`,
    evidence: `both addresses are ${gossip_addr}`,
    fix: `restart ${id} without a port in advertise-addr`,
  };
}

/** Reports a disagreement between gossip and Raft about a member. */
function poolMismatch(
  { pool, status, nodes }: HealthContext,
  member: MemberRecord,
): Details | undefined {
  const { id, state, gossip, addr, announced_addr, gossip_addr } = member;
  if (gossip === null && state !== 'unreachable') {
    const own = pool?.members.find(({ name }) => name === pool.nodeId)?.addr;
    return {
      code: 'not-in-gossip',
      what: `${id} is in the cluster but not in the gossip pool`,
      evidence: `its Raft address is ${addr}; ${pool?.nodeId} sees no gossip member with that name`,
      fix: String(sh`mokv -e=${addr ?? 'HOST:PORT'} gossip join ${own ?? 'HOST:PORT'}`),
    };
  }
  if (gossip === 'left') {
    return {
      code: 'left-gossip',
      what: `${id} has left the gossip pool but is still in the cluster`,
      evidence: 'removing the member would break quorum, or the removal has not succeeded yet',
      fix: String(sh`mokv member remove ${id}`),
    };
  }
  // Only the leader's status shows which members are reachable over Raft.
  if (gossip === 'failed' && status.role === 'leader' && meetsLevel('inContact', state)) {
    const areKeysKnown = nodes.get(id)?.gossipKeys && nodes.get(pool?.nodeId ?? '')?.gossipKeys;
    const orKeys = areKeysKnown ? '' : ', and check that they have the same gossip-key-file';
    return {
      code: 'gossip-failed',
      what: `${id} is marked as failed by gossip but is reachable over Raft`,
      evidence: `no gossip response from ${gossip_addr}`,
      fix: `allow UDP and TCP between the nodes on the bind-addr port${orKeys}`,
    };
  }
  if (announced_addr === null || announced_addr === addr) return undefined;
  return {
    code: 'moved',
    what: `${id} has changed its address`,
    evidence: `its Raft address is ${addr}, but it advertises ${announced_addr}`,
    fix: `make sure the other nodes can reach ${announced_addr}; the leader then updates the address automatically`,
  };
}

/** Reports a node that is in the gossip pool but not in the Raft configuration. */
function nonMember(facts: HealthContext, member: MemberRecord): Details | undefined {
  const { status, nodes } = facts;
  const { id, gossip, gossip_addr } = member;
  const { clusterId, servers = [] } = nodes.get(id) ?? {};
  const evidence = `${gossip} at ${gossip_addr}`;
  const sharesMembers = servers.some((one) => status.servers.some((ours) => ours.id === one.id));
  // If the node's Raft configuration shares members with this cluster but its cluster ID differs, its data predates a
  // disaster recovery. Report the node here only if it has no cluster ID, because `otherCluster` reports the other
  // cases.
  if (sharesMembers && clusterId !== status.clusterId) {
    if (clusterId !== '') return undefined;
    return {
      code: 'other-cluster',
      what: `${id} has data from another cluster, which has no ID`,
      evidence: `this is cluster ${status.clusterId}`,
      fix: wipeFix(facts, id),
    };
  }
  if (servers.length > 0 && !sharesMembers) {
    return {
      code: 'other-cluster',
      what: `${id} is in the gossip pool but belongs to another cluster`,
      evidence: `${evidence}, with ${servers.map((server) => server.id).join(', ')} as its servers`,
      // If the other cluster has a single node, assume that it was created by mistake and suggest resetting that node.
      // A larger cluster is probably in use, so only suggest separating the gossip pools.
      fix:
        servers.length === 1
          ? backupAndWipeFix(facts, id)
          : 'use a separate gossip-key-file for each cluster',
    };
  }
  return stuckJoiner(facts, member) ?? idleNonMember(member, evidence);
}

/** Reports a node that asks to join, but that this client cannot reach or that knows why it cannot join. */
function stuckJoiner(
  { pool, nodes, failures }: HealthContext,
  { id, addr, gossip, gossip_addr }: MemberRecord,
): Details | undefined {
  const tags = pool?.members.find(({ name }) => name === id)?.tags;
  const cause = joinAlarmOf(nodes.get(id));
  if (!(tags?.join || tags?.join_nonvoter) || (nodes.has(id) && !cause)) return undefined;
  return {
    code: 'not-a-member',
    severity: gossip === 'alive' ? 'warning' : 'notice',
    what: `${id} asked to join, but has not been added`,
    evidence: cause?.message ?? failures?.get(id)?.message ?? `${gossip} at ${gossip_addr}`,
    fix:
      cause?.remedy ??
      `see the log on ${id} for the cause; the members must reach its advertised addresses, ${addr} (TCP) and ${gossip_addr} (TCP and UDP); if it is gone: ${sh`mokv gossip force-leave ${id}`}`,
  };
}

function idleNonMember({ id, addr, gossip }: MemberRecord, evidence: string): Details {
  if (gossip === 'alive' && addr !== null) {
    return {
      code: 'not-a-member',
      what: `${id} is in the gossip pool but not in the cluster`,
      evidence,
      fix: `${sh`mokv member add ${id} ${addr}`}; if it was removed on purpose, stop it`,
    };
  }
  return {
    code: 'not-a-member',
    severity: 'notice',
    what: `${id} is in the gossip pool but is not a cluster node`,
    evidence,
    fix:
      gossip === 'alive'
        ? 'stop the process if it does not belong in this pool'
        : String(sh`mokv gossip force-leave ${id}`),
  };
}

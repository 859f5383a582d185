import { electionTimeouts } from '../../shared/cluster/election-timeout.ts';
import { count } from '../../shared/text/quantity.ts';
import { buildText } from '../../shared/version.ts';
import { agreementOf } from './agreement.ts';
import { clockFindings } from './clock-findings.ts';
import { type ClusterView, rpcAddressOf } from './cluster-view.ts';
import { type Finding, saveAndStartEmpty, severities } from './finding.ts';
import { drainFindings, gossipFindings, quorumFindings, raftFindings } from './member-findings.ts';
import { memberRecords, type ReportedMember } from './member-records.ts';
import { countVoters, quorumRecord } from './quorum.ts';
import { accessFindings, trustFindings } from './trust-findings.ts';

/** Every problem that one view of the cluster shows, worst first. */
export function findings(view: ClusterView): Finding[] {
  // This node has no configuration, so that all other members would count as strangers.
  if (view.status.servers.length === 0) return [emptyNodeFinding(view)];
  const members = memberRecords(view);
  const all = [
    ...alarmFindings(view),
    ...quorumFindings(view, members),
    ...members.flatMap((member) => [
      ...raftFindings(view, member),
      ...gossipFindings(view, member),
      ...drainFindings(member),
    ]),
    ...poolFindings(view),
    ...versionFindings(members),
    ...timeoutFindings(view, members),
    ...clockFindings(view),
    ...clusterIdFindings(view),
    ...accessFindings(view),
    ...trustFindings(view),
    ...voterFindings(view),
  ];
  return severities.flatMap((severity) => all.filter((one) => one.severity === severity));
}

export function isHealthy(found: readonly Finding[]): boolean {
  return found.every(({ severity }) => severity === 'notice');
}

/**
 * What the nodes have found themselves. An alarm names a cause, so it comes before the findings of its effects. Nodes
 * that say the same share a finding.
 */
export function alarmFindings({ nodes }: ClusterView): Finding[] {
  const all = [...nodes].flatMap(([id, { alarms }]) => alarms.map((alarm) => ({ id, ...alarm })));
  const groups = Map.groupBy(all, ({ message, remedy }) => `${message}\n${remedy}`);
  return [...groups.values()].flatMap((group) => {
    const ids = group.map(({ id }) => id).toSorted();
    const since = new Date(Math.min(...group.map(({ sinceMs }) => sinceMs ?? 0)));
    return group.slice(0, 1).map(({ kind, severity, message, remedy }) => ({
      severity: severity === 'critical' ? severity : 'warning',
      what: `${ids.join(', ')}: ${message}`,
      evidence: `the alarm ${kind}, since ${since.toISOString()}`,
      remedy: remedy ?? '',
    }));
  });
}

/** For a node without data that no cluster has added. */
function emptyNodeFinding({ status, pool }: ClusterView): Finding {
  const others = pool?.members.filter(({ name }) => name !== status.nodeId) ?? [];
  return {
    severity: 'critical',
    what: `${status.nodeId} is empty and belongs to no cluster`,
    evidence: `it holds no configuration, and hears ${count(others.length, 'other member')} by gossip`,
    remedy:
      others.length === 0
        ? 'mokv gossip join HOST:PORT, the bind-addr of a member of its cluster'
        : 'mokv wait --ready',
  };
}

/** Problems of the gossip pool as a whole. */
function poolFindings({ pool }: ClusterView): Finding[] {
  if (pool === undefined) {
    return [
      {
        severity: 'notice',
        what: 'the gossip pool could not be asked',
        evidence: 'no answer to mokv.v1.Gossip/Members in time',
        remedy: 'mokv gossip members',
      },
    ];
  }
  if (pool.encrypted) return [];
  return [
    {
      severity: 'warning',
      what: 'gossip is not encrypted: whoever reaches the port can join and evict',
      evidence: `${pool.nodeId} has no gossip-key-file`,
      remedy: 'start every node with the same --gossip-key-file',
    },
  ];
}

function versionFindings(members: readonly ReportedMember[]): Finding[] {
  const byVersion = Map.groupBy(
    members.filter(({ version }) => version !== null),
    ({ version, commit }) => buildText({ version: version ?? '', commit }),
  );
  if (byVersion.size < 2) return [];
  const parts = [...byVersion].map(
    ([version, some]) => `${some.map(({ id }) => id).join(', ')}: ${version}`,
  );
  return [
    {
      severity: 'notice',
      what: 'the nodes run different versions',
      evidence: parts.join('; '),
      remedy: 'finish the upgrade, one node after the other, the leader last',
    },
  ];
}

/** This is only a notice, because the cluster runs by the longest timeout. Older nodes keep their own. */
function timeoutFindings(
  { status, nodes }: ClusterView,
  members: readonly ReportedMember[],
): Finding[] {
  const inSeconds = (ms: number): string => `${(ms || electionTimeouts.defaultMs) / 1000}s`;
  const inForce = inSeconds(status.electionTimeoutMs);
  const answers = members.flatMap(({ id, raft }) => (raft === null ? [] : (nodes.get(id) ?? [])));
  const byValue = Map.groupBy(answers, (node) => inSeconds(node.ownElectionTimeoutMs));
  if ([...byValue.keys()].every((value) => value === inForce)) return [];
  const parts = [...byValue].map(
    ([value, some]) => `${some.map(({ nodeId }) => nodeId).join(', ')}: ${value}`,
  );
  return [
    {
      severity: 'notice',
      what: 'the nodes have different election timeouts',
      evidence: `${parts.join('; ')}; ${status.nodeId} runs by ${inForce}`,
      remedy: 'start every node with the same --election-timeout, one after the other',
    },
  ];
}

function voterFindings({ status }: ClusterView): Finding[] {
  const { voters, needed, can_lose } = quorumRecord(countVoters(status.servers));
  if (voters % 2 === 1 || voters === 0) return [];
  return [
    {
      severity: 'notice',
      what: `${voters} voters survive no more failures than ${voters - 1} would`,
      evidence: `${needed} are needed, ${can_lose} can be lost`,
      remedy: 'mokv member add NAME ADDR, or mokv member demote NAME',
    },
  ];
}

/** Finds members of another cluster, and members whose program is too old for cluster ids. */
export function clusterIdFindings({ status, pool, nodes }: ClusterView): Finding[] {
  const { clusterId, clusterVersion } = status;
  const strangers = (pool?.members ?? []).flatMap((member): Finding[] => {
    const { name, tags } = member;
    const other = tags?.cluster;
    if (clusterId === '' || other === undefined || other === clusterId) return [];
    return [
      {
        severity: 'warning',
        what: `${name} belongs to another cluster`,
        evidence: `it announces cluster ${other}, and this is ${clusterId}`,
        // This cluster may be the one that was founded by mistake, by a node that had lost its disk.
        remedy: `keep the cluster that has your keys ('mokv -e ${rpcAddressOf(member) ?? name} count --consistency stale'): ${name} comes here with --set-aside ${other}, a node of this cluster goes there with --set-aside ${clusterId}`,
      },
    ];
  });
  // A program that knows cluster versions reports at least 1.
  const old = [...nodes.values()].filter((node) => node.clusterVersion === 0);
  if (clusterVersion === 0 || old.length === 0) return strangers;
  const names = old.map(({ nodeId }) => nodeId).join(', ');
  const isHeldBack = clusterId === '';
  return [
    ...strangers,
    {
      severity: isHeldBack ? 'notice' : 'warning',
      what: isHeldBack
        ? `the cluster gets no id while ${names} cannot know it`
        : `${names} cannot follow the log of this cluster`,
      evidence: `an older program; the cluster has version ${clusterVersion}`,
      remedy: `start the release of the other nodes on ${names}`,
    },
  ];
}

/**
 * Finds members whose contents differ. `hashes` has the hash of each member at one index, where all
 * must be equal. A member that differs from the majority has to start empty; without a majority
 * nobody can say who is right.
 */
export function contentsFindings(
  view: ClusterView,
  hashes: ReadonlyMap<string, string>,
): Finding[] {
  const { groups, majority } = agreementOf(hashes);
  if (groups.length < 2) return [];
  const addrOf = (id: string): string =>
    view.status.servers.find((server) => server.id === id)?.addr ?? 'HOST:PORT';
  const seen = groups.map(({ ids, answer }) => `${ids.join(', ')}: ${answer}`).join('; ');
  const evidence = `hashes at index ${view.status.appliedIndex}: ${seen}`;
  if (majority === undefined) {
    const ids = [...hashes.keys()].toSorted();
    const saves = ids.map((id) => `mokv -e ${addrOf(id)} snapshot save ${id}.snap`);
    return [
      {
        severity: 'critical',
        what: `${ids.join(', ')} have different contents`,
        evidence,
        remedy: saves.join(' && '),
      },
    ];
  }
  return groups
    .slice(1)
    .flatMap(({ ids }) => ids)
    .map((id) => ({
      severity: 'critical',
      what: `${id} has other contents than ${majority.ids.join(', ')}`,
      evidence,
      remedy: saveAndStartEmpty(view, { id, addr: addrOf(id) }),
    }));
}

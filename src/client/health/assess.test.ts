import { describe, expect, it } from 'vitest';
import {
  type ClusterFixture,
  dayMs,
  member,
  node,
  nodes,
  nodeWithRules,
  now,
  peer,
  pool,
  server,
  status,
  viewOf,
} from '../../../test/support/client/example-view.ts';
import { assess } from './assess.ts';
import { toleranceText } from './quorum.ts';

/** Expected findings for each change to an otherwise healthy three-node cluster. */
const table: readonly (readonly [
  name: string,
  change: Partial<ClusterFixture>,
  lines: string[],
])[] = [
  ['nothing', {}, []],
  [
    'no leader, and no quorum',
    {
      status: { ...status, role: 'candidate', leaderId: '', peers: [] },
      nodes: { n1: status },
    },
    [
      "critical|there is no leader: reads and writes are unavailable|term 7, 1 of 3 voters in contact, 2 needed; unreachable: n2, n3|n1 may be cut off, so first run 'mokv doctor' on n2, n3; if they are stopped, start them with their data; if the data is permanently lost, stop a node that still has its data and run: mokv data recover",
      "warning|n2, a voter, is unreachable|no response from 10.0.0.2:8400|n1 may be cut off, so first run 'mokv doctor' on n2; if it is stopped, start it with its data; if its machine is permanently lost: once there is a leader, mokv member remove n2",
      "warning|n3, a voter, is unreachable|no response from 10.0.0.3:8400|n1 may be cut off, so first run 'mokv doctor' on n3; if it is stopped, start it with its data; if its machine is permanently lost: once there is a leader, mokv member remove n3",
    ],
  ],
  [
    'no leader, with everybody there',
    { status: { ...status, role: 'candidate', leaderId: '', peers: [] } },
    [
      'critical|there is no leader: reads and writes are unavailable|term 7, 3 of 3 voters in contact, 2 needed|mokv wait --leader',
    ],
  ],
  [
    'no leader, and a voter that fails in gossip but answers this client',
    {
      status: { ...status, role: 'candidate', leaderId: '', peers: [] },
      pool: { ...pool, members: [member(1), member(2), member(3, { status: 'failed' })] },
    },
    [
      'critical|there is no leader: reads and writes are unavailable|term 7, 2 of 3 voters in contact as seen by n1, 2 needed|check the network between the nodes: this client can reach n3, but n1 cannot',
    ],
  ],
  [
    'a voter that is gone',
    {
      status: { ...status, peers: [peer(2), peer(3, { lastContactMs: 9400 })] },
      nodes: { n1: status, n2: node(2) },
    },
    [
      'warning|n3, a voter, is unreachable|no response for 9.4s at 10.0.0.3:8400, though gossip lists it as alive|restart n3; if its machine is permanently lost: mokv member remove n3',
      'warning|one more failure will cause a loss of quorum|2 of 3 voters in contact, 2 needed; unreachable: n3|fix n3 first, and do not stop another voter until this succeeds: mokv wait --nodes 3',
    ],
  ],
  [
    'a voter that has lost its disk',
    {
      status: { ...status, peers: [peer(2), peer(3, { matchIndex: 4998 })] },
      nodes: { ...nodes, n3: node(3, { blank: true }) },
    },
    [
      'warning|n3, a voter, has lost its disk and cannot vote|the node started with an empty disk; the leader re-adds it automatically if it joins through gossip|mokv member remove n3 -y && mokv member add n3 10.0.0.3:8400',
      'warning|one more failure will cause a loss of quorum|2 of 3 voters can vote, 2 needed; not-voting: n3|fix n3 first, and do not stop another voter until this succeeds: mokv wait --nodes 3',
    ],
  ],
  [
    'no leader, because a voter has lost its disk and another is down',
    {
      status: { ...status, role: 'candidate', leaderId: '', peers: [] },
      nodes: { n1: status, n2: node(2, { blank: true }) },
    },
    [
      "critical|there is no leader: reads and writes are unavailable|term 7, 1 of 3 voters can vote, 2 needed; not-voting: n2; unreachable: n3|n1 may be cut off, so first run 'mokv doctor' on n3; if it is stopped, start it with its data; if the data is permanently lost, stop a node that still has its data and run: mokv data recover",
      'warning|n2, a voter, has lost its disk and cannot vote|the node started with an empty disk; the leader re-adds it automatically if it joins through gossip|once there is a leader, mokv member remove n2 -y && mokv member add n2 10.0.0.2:8400',
      "warning|n3, a voter, is unreachable|no response from 10.0.0.3:8400|n1 may be cut off, so first run 'mokv doctor' on n3; if it is stopped, start it with its data; if its machine is permanently lost: once there is a leader, mokv member remove n3",
    ],
  ],
  [
    'no leader, because too many voters have lost their disks',
    {
      status: { ...status, role: 'candidate', leaderId: '', peers: [] },
      nodes: { n1: status, n2: node(2, { blank: true }), n3: node(3, { blank: true }) },
    },
    [
      'critical|there is no leader: reads and writes are unavailable|term 7, 1 of 3 voters can vote, 2 needed; not-voting: n2, n3|start n2, n3 with the original data-dir, not an older copy; if the data is permanently lost, stop a node that still has its data and run: mokv data recover',
      'warning|n2, a voter, has lost its disk and cannot vote|the node started with an empty disk; the leader re-adds it automatically if it joins through gossip|once there is a leader, mokv member remove n2 -y && mokv member add n2 10.0.0.2:8400',
      'warning|n3, a voter, has lost its disk and cannot vote|the node started with an empty disk; the leader re-adds it automatically if it joins through gossip|once there is a leader, mokv member remove n3 -y && mokv member add n3 10.0.0.3:8400',
    ],
  ],
  [
    'a node that belongs to no cluster',
    {
      status: { ...node(1), blank: true, role: 'follower', term: 0 },
      pool: { ...pool, members: [member(1)] },
      nodes: { n1: node(1, { blank: true }) },
    },
    [
      "critical|n1 is empty and has not joined a cluster|the node has no Raft configuration and sees 0 other members in gossip|mokv gossip join HOST:PORT, using an existing member's bind-addr",
    ],
  ],
  [
    'a member of the pool that has a cluster of its own',
    {
      pool: { ...pool, members: [...pool.members, member(4)] },
      nodes: { ...nodes, n4: node(4, { servers: [server(4)] }) },
    },
    [
      'warning|n4 is in the gossip pool but belongs to another cluster|alive at 10.0.0.4:8401, with n4 as its servers|mokv -e 10.0.0.4:8400 snapshot save n4.snap; then start n4 with an empty data-dir and --bootstrap=false --start-join-addrs 10.0.0.1:8401',
    ],
  ],
  [
    'a member of the pool that is one of several in another cluster',
    {
      pool: { ...pool, members: [...pool.members, member(4)] },
      nodes: { ...nodes, n4: node(4, { servers: [server(4), server(5)] }) },
    },
    [
      'warning|n4 is in the gossip pool but belongs to another cluster|alive at 10.0.0.4:8401, with n4, n5 as its servers|use a separate gossip-key-file for each cluster',
    ],
  ],
  [
    'a member of the pool that announces another cluster, and cannot be added',
    {
      status: { ...status, clusterId: '0'.repeat(16) },
      pool: {
        ...pool,
        members: [
          ...pool.members,
          member(4, { tags: { rpc_addr: '10.0.0.4:8400', cluster: 'f'.repeat(16) } }),
        ],
      },
    },
    [
      "warning|n4 belongs to another cluster|n4 advertises cluster ffffffffffffffff, but this is cluster 0000000000000000|keep the cluster that has your keys (check with 'mokv -e 10.0.0.4:8400 count --consistency stale'): move n4 to this cluster with --set-aside ffffffffffffffff, or move this cluster's nodes to the other with --set-aside 0000000000000000",
    ],
  ],
  [
    'a member of what the cluster was before it was recovered',
    {
      status: { ...status, clusterId: '0123456789abcdef', clusterVersion: 2 },
      pool: { ...pool, members: [...pool.members, member(4), member(5)] },
      nodes: {
        n1: node(1, { clusterVersion: 2 }),
        n2: node(2, { clusterVersion: 2 }),
        n3: node(3, { clusterVersion: 2 }),
        n4: node(4, { clusterVersion: 2, servers: [server(1), server(4)] }),
        n5: node(5, { clusterVersion: 2, clusterId: 'f'.repeat(16), servers: [server(1)] }),
      },
    },
    [
      'warning|n4 has data from another cluster, which has no ID|this is cluster 0123456789abcdef|start n4 with an empty data-dir and --bootstrap=false --start-join-addrs 10.0.0.1:8401',
    ],
  ],
  [
    'a voter that fails in gossip only',
    { pool: { ...pool, members: [member(1), member(2), member(3, { status: 'failed' })] } },
    [
      'warning|n3 is marked as failed by gossip but is reachable over Raft|no gossip response from 10.0.0.3:8401|allow UDP and TCP between the nodes on the bind-addr port, and check that they have the same gossip-key-file',
    ],
  ],
  [
    'a voter that has left the pool',
    { pool: { ...pool, members: [member(1), member(2), member(3, { status: 'left' })] } },
    [
      'warning|n3 has left the gossip pool but is still in the cluster|removing the member would break quorum, or the removal has not succeeded yet|mokv member remove n3',
    ],
  ],
  [
    'a voter that is not in the pool',
    { pool: { ...pool, members: [member(1), member(2)] } },
    [
      'warning|n3 is in the cluster but not in the gossip pool|its Raft address is 10.0.0.3:8400; n1 sees no gossip member with that name|mokv -e 10.0.0.3:8400 gossip join 10.0.0.1:8401',
    ],
  ],
  [
    'members that are not in the cluster',
    {
      pool: {
        ...pool,
        members: [
          ...pool.members,
          member(4),
          member(5, { status: 'failed' }),
          member(6, { status: 'left' }),
          member(7, { tags: {} }),
        ],
      },
    },
    [
      'warning|n4 is in the gossip pool but not in the cluster|alive at 10.0.0.4:8401|mokv member add n4 10.0.0.4:8400; if it was removed on purpose, stop it',
      'notice|n5 is in the gossip pool but is not a cluster node|failed at 10.0.0.5:8401|mokv gossip force-leave n5',
      'notice|n7 is in the gossip pool but is not a cluster node|alive at 10.0.0.7:8401|stop the process if it does not belong in this pool',
    ],
  ],
  [
    'a voter that moved',
    {
      pool: {
        ...pool,
        members: [member(1), member(2), member(3, { tags: { rpc_addr: 'h:1', mokv: '1.2.0' } })],
      },
    },
    [
      'warning|n3 has changed its address|its Raft address is 10.0.0.3:8400, but it advertises h:1|make sure the other nodes can reach h:1; the leader then updates the address automatically',
    ],
  ],
  [
    'a non-voter that lags',
    {
      status: {
        ...status,
        servers: [server(1), server(2), server(3), server(4, false)],
        peers: [peer(2), peer(3), peer(4, { matchIndex: 100, behind: true })],
      },
      pool: { ...pool, members: [...pool.members, member(4)] },
      nodes: { ...nodes, n4: node(4) },
    },
    ['warning|n4, a non-voter, is lagging|4900 entries behind commit index 5000|mokv raft info n4'],
  ],
  [
    'a non-voter that has caught up',
    {
      status: {
        ...status,
        servers: [server(1), server(2), server(3), server(4, false)],
        peers: [peer(2), peer(3), peer(4)],
      },
      pool: { ...pool, members: [...pool.members, member(4)] },
      nodes: { ...nodes, n4: node(4) },
    },
    [
      'notice|n4 has caught up but is not a voter|a non-voter, 0 entries behind|nothing, unless it was meant to vote',
    ],
  ],
  [
    'certificates that end',
    {
      nodes: {
        ...nodes,
        n2: node(2, { certificateExpiryMs: now + 13.5 * dayMs }),
        n3: node(3, { certificateExpiryMs: now - 1 }),
      },
    },
    [
      'critical|the server certificate of n3 has expired|valid until 2025-12-31|on the host with the CA key: mokv cert renew; then copy the new files to n3 (no restart needed)',
      'warning|the server certificate of n2 expires in 13d|valid until 2026-01-14|on the host with the CA key: mokv cert renew; then copy the new files to n2 (no restart needed)',
    ],
  ],
  [
    'plaintext gossip',
    { pool: { ...pool, encrypted: false } },
    [
      'warning|gossip is not encrypted: anyone who can reach the port can join and evict members|n1 has no gossip-key-file|start every node with the same --gossip-key-file',
    ],
  ],
  [
    'different versions',
    { nodes: { ...nodes, n3: node(3, { version: '1.3.0', commit: 'abc1234' }) } },
    [
      'notice|the nodes run different versions|n1, n2: 1.2.0; n3: 1.3.0 (abc1234)|finish the upgrade one node at a time, with the leader last',
    ],
  ],
  [
    'an even number of voters',
    {
      status: { ...status, servers: [server(1), server(2)], peers: [peer(2)] },
      pool: { ...pool, members: [member(1), member(2)] },
    },
    [
      'notice|2 voters tolerate no more failures than 1|quorum is 2, so 0 can fail|mokv member add NAME ADDR, or mokv member demote NAME',
    ],
  ],
  [
    'a pool that cannot be asked',
    { pool: undefined },
    [
      'notice|cannot query the gossip pool|the mokv.v1.Gossip/Members request timed out|mokv gossip members',
    ],
  ],
  [
    'nodes of which only some tell their access rules',
    { nodes: { ...nodes, n3: nodeWithRules(3) } },
    [],
  ],
  [
    'one node with other access rules',
    {
      nodes: {
        n1: { ...status, ...nodeWithRules(1) },
        n2: nodeWithRules(2, { digest: 'b' }),
        n3: nodeWithRules(3),
      },
    },
    [
      'warning|access rules on n2 differ from those on n1, n3|digests of the active rules: n1, n3: a; n2: b|mokv acl policy sync --from n1',
    ],
  ],
  [
    'two nodes that nobody can decide between',
    {
      nodes: {
        n1: { ...status, ...nodeWithRules(1) },
        n2: nodeWithRules(2, { digest: 'b' }),
        n3: node(3),
      },
    },
    [
      'warning|access rules differ between n1, n2|digests of the active rules: n1: a; n2: b|mokv acl policy sync --from NODE (the node with the correct rules)',
    ],
  ],
  [
    'a file that is refused',
    {
      nodes: {
        ...nodes,
        n2: nodeWithRules(2, { refusal: 'policy.csv:2: what?' }),
        n3: nodeWithRules(3),
      },
    },
    [
      'warning|the access control files on n2 were rejected; the previous rules remain active|policy.csv:2: what?|fix the file (it is reloaded immediately), or: mokv acl policy sync --from n3',
    ],
  ],
  [
    'a policy without an admin',
    { nodes: { ...nodes, n2: nodeWithRules(2, { hasAdmin: false }) } },
    [
      'notice|no user has cluster admin permission on n2|members, rules and gossip keys cannot be changed through these nodes|add this line to the policy file on n2: p, root, cluster, admin',
    ],
  ],
];

describe('findings', () => {
  it.each(table)('of %s', (_, change, lines) => {
    const { findings: found, problems } = assess(viewOf(change));
    expect(
      found.map(({ severity, what, evidence, fix }) => [severity, what, evidence, fix].join('|')),
    ).toEqual(lines);
    expect(problems.length === 0).toBe(lines.every((line) => line.startsWith('notice')));
  });

  it('are sorted by severity', () => {
    const { findings: found } = assess(
      viewOf({
        status: { ...status, peers: [peer(2), peer(3, { lastContactMs: 9400 })] },
        pool: { ...pool, encrypted: false },
        nodes: { ...nodes, n2: node(2, { version: '1.1.0', certificateExpiryMs: now - 1 }) },
      }),
    );
    expect(found.map(({ severity }) => severity)).toEqual([
      'critical',
      'warning',
      'warning',
      'warning',
      'notice',
    ]);
  });
});

it('reports a drained node without marking the cluster unhealthy', () => {
  const { findings: found, problems } = assess(
    viewOf({ nodes: { ...nodes, n2: node(2, { drained: true }) } }),
  );
  expect([problems.length === 0, found]).toEqual([
    true,
    [
      {
        code: 'drained',
        subjects: ['n2'],
        severity: 'notice',
        what: 'n2 is drained',
        evidence:
          'a drained node reports itself as not ready, and leads only if no undrained voter is healthy',
        fix: 'mokv node undrain n2',
      },
    ],
  ]);
});

it('ignores the `behind` alarm once the node has caught up', () => {
  const alarms = [{ kind: 'behind', message: 'it is behind' }];
  const codesWith = (behind: boolean) =>
    assess(viewOf({ nodes: { ...nodes, n2: node(2, { alarms, behind }) } })).problems.map(
      ({ code }) => code,
    );
  expect([codesWith(true), codesWith(false)]).toEqual([['behind'], []]);
});

it('reports no failure tolerance when all voters respond but elect no leader', () => {
  const view = viewOf({ status: { ...status, role: 'candidate', leaderId: '', peers: [] } });
  expect(toleranceText(assess(view))).toBe('3 voters, needs 2, failure tolerance unknown');
});

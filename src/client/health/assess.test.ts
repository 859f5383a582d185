import { describe, expect, it } from 'vitest';
import {
  dayMs,
  member,
  node,
  nodes,
  now,
  type Picture,
  peer,
  pool,
  ruled,
  server,
  status,
  viewOf,
} from '../../../test/support/client/example-view.ts';
import { assess } from './assess.ts';
import { toleranceText } from './quorum.ts';

/** Expected findings for each change to an otherwise healthy three-node cluster. */
const table: readonly (readonly [name: string, change: Partial<Picture>, lines: string[]])[] = [
  ['nothing', {}, []],
  [
    'no leader, and no quorum',
    {
      status: { ...status, role: 'candidate', leaderId: '', peers: [] },
      nodes: { n1: status },
    },
    [
      'critical|there is no leader: nothing can be written|term 7, 1 of 3 voters in contact, 2 needed; unreachable: n2, n3|start n2, n3 again, with --bootstrap=false; if that is gone for good, stop a node that has its data, and there: mokv data recover',
      'warning|n2, a voter, is unreachable|no answer at 10.0.0.2:8400|start n2 again, with --bootstrap=false; if its machine is gone for good: once there is a leader, mokv member remove n2',
      'warning|n3, a voter, is unreachable|no answer at 10.0.0.3:8400|start n3 again, with --bootstrap=false; if its machine is gone for good: once there is a leader, mokv member remove n3',
    ],
  ],
  [
    'no leader, with everybody there',
    { status: { ...status, role: 'candidate', leaderId: '', peers: [] } },
    [
      'critical|there is no leader: nothing can be written|term 7, 3 of 3 voters in contact, 2 needed|mokv wait --leader',
    ],
  ],
  [
    'no leader, and a voter that fails in gossip but answers this client',
    {
      status: { ...status, role: 'candidate', leaderId: '', peers: [] },
      pool: { ...pool, members: [member(1), member(2), member(3, { status: 'failed' })] },
    },
    [
      'critical|there is no leader: nothing can be written|term 7, 3 of 3 voters in contact, 2 needed|check the network between the nodes: this client reaches n3, but n1 does not',
    ],
  ],
  [
    'a voter that is gone',
    {
      status: { ...status, peers: [peer(2), peer(3, { lastContactMs: 9400 })] },
      nodes: { n1: status, n2: node(2) },
    },
    [
      'warning|n3, a voter, is unreachable|silent for 9.4s at 10.0.0.3:8400, though gossip lists it as alive|start n3 again, with --bootstrap=false; if its machine is gone for good: mokv member remove n3',
      'warning|one more failure stops the cluster|2 of 3 voters in contact, 2 needed; unreachable: n3|fix n3 first, and stop no other voter until this passes: mokv wait --nodes 3',
    ],
  ],
  [
    'a voter that has lost its disk',
    {
      status: { ...status, peers: [peer(2), peer(3, { matchIndex: 4998 })] },
      nodes: { ...nodes, n3: node(3, { blank: true }) },
    },
    [
      'warning|n3, a voter, has lost its disk and does not vote|it started empty; a leader adds it again by itself if it joins through gossip|mokv member remove n3 -y && mokv member add n3 10.0.0.3:8400',
      'warning|one more failure stops the cluster|2 of 3 voters can vote, 2 needed; not-voting: n3|fix n3 first, and stop no other voter until this passes: mokv wait --nodes 3',
    ],
  ],
  [
    'no leader, because a voter has lost its disk and another is down',
    {
      status: { ...status, role: 'candidate', leaderId: '', peers: [] },
      nodes: { n1: status, n2: node(2, { blank: true }) },
    },
    [
      'critical|there is no leader: nothing can be written|term 7, 1 of 3 voters can vote, 2 needed; not-voting: n2; unreachable: n3|start n3 again, with --bootstrap=false; if that is gone for good, stop a node that has its data, and there: mokv data recover',
      'warning|n2, a voter, has lost its disk and does not vote|it started empty; a leader adds it again by itself if it joins through gossip|once there is a leader, mokv member remove n2 -y && mokv member add n2 10.0.0.2:8400',
      'warning|n3, a voter, is unreachable|no answer at 10.0.0.3:8400|start n3 again, with --bootstrap=false; if its machine is gone for good: once there is a leader, mokv member remove n3',
    ],
  ],
  [
    'no leader, because too many voters have lost their disks',
    {
      status: { ...status, role: 'candidate', leaderId: '', peers: [] },
      nodes: { n1: status, n2: node(2, { blank: true }), n3: node(3, { blank: true }) },
    },
    [
      'critical|there is no leader: nothing can be written|term 7, 1 of 3 voters can vote, 2 needed; not-voting: n2, n3|start n2, n3 on the data-dir of before, not on an older copy; if that is gone for good, stop a node that has its data, and there: mokv data recover',
      'warning|n2, a voter, has lost its disk and does not vote|it started empty; a leader adds it again by itself if it joins through gossip|once there is a leader, mokv member remove n2 -y && mokv member add n2 10.0.0.2:8400',
      'warning|n3, a voter, has lost its disk and does not vote|it started empty; a leader adds it again by itself if it joins through gossip|once there is a leader, mokv member remove n3 -y && mokv member add n3 10.0.0.3:8400',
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
      'critical|n1 is empty and belongs to no cluster|it holds no configuration, and hears 0 other members by gossip|mokv gossip join HOST:PORT, the bind-addr of a member of its cluster',
    ],
  ],
  [
    'a member of the pool that has a cluster of its own',
    {
      pool: { ...pool, members: [...pool.members, member(4)] },
      nodes: { ...nodes, n4: node(4, { servers: [server(4)] }) },
    },
    [
      'warning|n4 is in the gossip pool and belongs to another cluster|alive at 10.0.0.4:8401, with n4 as its servers|mokv -e 10.0.0.4:8400 snapshot save n4.snap; then start n4 with an empty data-dir and --bootstrap=false --start-join-addrs 10.0.0.1:8401',
    ],
  ],
  [
    'a member of the pool that is one of several in another cluster',
    {
      pool: { ...pool, members: [...pool.members, member(4)] },
      nodes: { ...nodes, n4: node(4, { servers: [server(4), server(5)] }) },
    },
    [
      'warning|n4 is in the gossip pool and belongs to another cluster|alive at 10.0.0.4:8401, with n4, n5 as its servers|give each of the two clusters a gossip-key-file of its own',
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
      "warning|n4 belongs to another cluster|it announces cluster ffffffffffffffff, and this is 0000000000000000|keep the cluster that has your keys ('mokv -e 10.0.0.4:8400 count --consistency stale'): n4 comes here with --set-aside ffffffffffffffff, a node of this cluster goes there with --set-aside 0000000000000000",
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
      'warning|n4 has the data of another cluster, which has no id|this is cluster 0123456789abcdef|start n4 with an empty data-dir and --bootstrap=false --start-join-addrs 10.0.0.1:8401',
    ],
  ],
  [
    'a voter that fails in gossip only',
    { pool: { ...pool, members: [member(1), member(2), member(3, { status: 'failed' })] } },
    [
      'warning|n3 fails in gossip and answers raft|gossip at 10.0.0.3:8401 does not answer|open the port of bind-addr for UDP and TCP between the nodes, and check that they have the same gossip-key-file',
    ],
  ],
  [
    'a voter that has left the pool',
    { pool: { ...pool, members: [member(1), member(2), member(3, { status: 'left' })] } },
    [
      'warning|n3 has left the pool and is still in the cluster|its removal would cost the quorum, or did not succeed yet|mokv member remove n3',
    ],
  ],
  [
    'a voter that is not in the pool',
    { pool: { ...pool, members: [member(1), member(2)] } },
    [
      'warning|n3 is in the cluster and not in the gossip pool|raft has it at 10.0.0.3:8400; n1 sees no member of this name|mokv -e 10.0.0.3:8400 gossip join 10.0.0.1:8401',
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
      'warning|n4 is in the gossip pool and not in the cluster|alive at 10.0.0.4:8401|mokv member add n4 10.0.0.4:8400; if it was removed on purpose, stop it',
      'notice|n5 is in the gossip pool and is not a node of the cluster|failed at 10.0.0.5:8401|mokv gossip force-leave n5',
      'notice|n7 is in the gossip pool and is not a node of the cluster|alive at 10.0.0.7:8401|stop it if it is not yours',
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
      'warning|n3 has moved|raft has it at 10.0.0.3:8400, it announces h:1|let the other nodes reach h:1: the leader takes note by itself',
    ],
  ],
  [
    'a non-voter that lags',
    {
      status: {
        ...status,
        servers: [server(1), server(2), server(3), server(4, false)],
        peers: [peer(2), peer(3), peer(4, { matchIndex: 100 })],
      },
      pool: { ...pool, members: [...pool.members, member(4)] },
      nodes: { ...nodes, n4: node(4) },
    },
    ['warning|n4, a non-voter, lags|4900 entries behind commit index 5000|mokv raft info n4'],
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
      'notice|n4 has caught up and does not vote|a non-voter, 0 entries behind|mokv member promote n4',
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
      'critical|the server certificate of n3 has ended|valid until 2025-12-31|where the key of the CA is: mokv cert renew; then copy the new files to n3, which takes them by itself',
      'warning|the server certificate of n2 ends in 13d|valid until 2026-01-14|where the key of the CA is: mokv cert renew; then copy the new files to n2, which takes them by itself',
    ],
  ],
  [
    'plaintext gossip',
    { pool: { ...pool, encrypted: false } },
    [
      'warning|gossip is not encrypted: whoever reaches the port can join and evict|n1 has no gossip-key-file|start every node with the same --gossip-key-file',
    ],
  ],
  [
    'different versions',
    { nodes: { ...nodes, n3: node(3, { version: '1.3.0', commit: 'abc1234' }) } },
    [
      'notice|the nodes run different versions|n1, n2: 1.2.0; n3: 1.3.0 (abc1234)|finish the upgrade, one node after the other, the leader last',
    ],
  ],
  [
    'an even number of voters',
    {
      status: { ...status, servers: [server(1), server(2)], peers: [peer(2)] },
      pool: { ...pool, members: [member(1), member(2)] },
    },
    [
      'notice|2 voters survive no more failures than 1 would|2 are needed, 0 can be lost|mokv member add NAME ADDR, or mokv member demote NAME',
    ],
  ],
  [
    'a pool that cannot be asked',
    { pool: undefined },
    [
      'notice|the gossip pool could not be asked|no answer to mokv.v1.Gossip/Members in time|mokv gossip members',
    ],
  ],
  ['nodes of which only some tell their access rules', { nodes: { ...nodes, n3: ruled(3) } }, []],
  [
    'one node with other access rules',
    { nodes: { n1: { ...status, ...ruled(1) }, n2: ruled(2, { digest: 'b' }), n3: ruled(3) } },
    [
      'warning|other access rules decide on n2 than on n1, n3|digests of the rules in force: n1, n3: a; n2: b|mokv acl policy sync --from n1',
    ],
  ],
  [
    'two nodes that nobody can decide between',
    { nodes: { n1: { ...status, ...ruled(1) }, n2: ruled(2, { digest: 'b' }), n3: node(3) } },
    [
      'warning|different access rules decide on n1, n2|digests of the rules in force: n1: a; n2: b|mokv acl policy sync --from NODE, the one that is right',
    ],
  ],
  [
    'a file that is refused',
    { nodes: { ...nodes, n2: ruled(2, { refusal: 'policy.csv:2: what?' }), n3: ruled(3) } },
    [
      'warning|the access control files of n2 are refused, and older rules in force|policy.csv:2: what?|fix the file, which is read again at once, or: mokv acl policy sync --from n3',
    ],
  ],
  [
    'a policy without an admin',
    { nodes: { ...nodes, n2: ruled(2, { hasAdmin: false }) } },
    [
      'notice|nobody may admin the cluster on n2|members, rules and gossip keys cannot be changed there|add to the policy file of n2: p, root, cluster, admin',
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
        evidence: 'it does not lead, and says that it is not ready',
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

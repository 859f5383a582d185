import { expect, it } from 'vitest';
import { completeStatus } from '../../../../test/support/client/complete-status.ts';
import * as example from '../../../../test/support/client/example-view.ts';
import { assess } from '../assess.ts';

it('a reachable voter that cannot vote does not add failure tolerance', () => {
  const status = completeStatus({
    nodeId: 'n1',
    role: 'leader',
    leaderId: 'n1',
    ready: true,
    servers: ['n1', 'n2', 'n3'].map((id) => ({ id, addr: `${id}:1`, voter: true })),
    peers: [
      { id: 'n2', matchIndex: 0, lastContactMs: 10 },
      { id: 'n3', matchIndex: 0, lastContactMs: 10, withholdsVote: true },
    ],
  });
  const view = { status, pool: undefined, nodes: new Map(), now: 0 };
  expect(assess(view)).toMatchObject({
    quorum: { inContact: 3, voting: 2, failureTolerance: 0 },
    problems: [
      { code: 'not-voting', subjects: ['n3'] },
      { code: 'quorum-at-risk', evidence: '2 of 3 voters can vote, 2 needed; not-voting: n3' },
    ],
  });
});

it('reports a voter that is loading a snapshot and one that is not applying entries', () => {
  const status = completeStatus({
    nodeId: 'n1',
    role: 'leader',
    leaderId: 'n1',
    ready: true,
    commitIndex: 5000,
    lastIndex: 5000,
    servers: ['n1', 'n2', 'n3'].map((id) => ({ id, addr: `${id}:1`, voter: true })),
    peers: [
      { id: 'n2', matchIndex: 0, lastContactMs: 10, state: 'snapshot', behind: false },
      { id: 'n3', matchIndex: 5000, lastContactMs: 10, behind: true, lagMs: 4200 },
    ],
  });
  const nodes = new Map([['n3', completeStatus({ appliedIndex: 10, notReadyReason: 'behind' })]]);
  const view = { status, pool: undefined, nodes, now: 0 };
  expect(assess(view).problems.map(({ what, evidence }) => `${what}|${evidence}`)).toEqual([
    'too few voters are healthy: reads and writes may block or fail|1 of 3 voters current, 2 needed; loading-snapshot: n2; behind: n3',
    'n2, a voter, is loading a snapshot|5000 entries behind commit index 5000',
    'n3, a voter, is lagging|4990 entries and 4.2s behind commit index 5000',
  ]);
});

it('suggests reconnecting before recovery if a node without a quorum has a new address', () => {
  const { status, pool, member, viewOf } = example;
  const view = viewOf({
    status: { ...status, role: 'candidate', leaderId: '', peers: [] },
    nodes: { n1: status },
    pool: { ...pool, members: [member(1, { tags: { rpc_addr: 'h:1', mokv: '1.2.0' } })] },
  });
  expect(assess(view).problems[0]?.fix).toMatch(/mokv gossip join.*mokv data recover/);
});

it('limits its claim that a voter never responded to the current leader', () => {
  const peers = [example.peer(2), example.peer(3, { lastContactMs: null })];
  const nodes = { n1: example.status, n2: example.node(2) };
  const [first] = assess(example.viewOf({ status: { ...example.status, peers }, nodes })).problems;
  expect(first?.evidence).toContain('never responded to this leader at 10.0.0.3:8400');
});

it('names the unreachable voters in a partition too', () => {
  const { member, node, pool } = example;
  const status = { ...example.status, role: 'candidate', leaderId: '', peers: [] };
  const members = [member(1), member(2, { status: 'failed' }), member(3, { status: 'failed' })];
  const view = example.viewOf({
    status,
    pool: { ...pool, members },
    nodes: { n1: status, n2: node(2) },
  });
  expect(assess(view).problems[0]?.evidence).toBe(
    'term 7, 1 of 3 voters in contact as seen by n1, 2 needed; unreachable: n3',
  );
});

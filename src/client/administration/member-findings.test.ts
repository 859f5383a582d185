import { expect, it } from 'vitest';
import { mokv } from '../../api/gen/messages.js';
import { quorumFindings, raftFindings } from './member-findings.ts';
import { memberRecords } from './member-records.ts';

it('a voter that answers the leader and cannot vote is no spare one', () => {
  const status = mokv.v1.StatusResponse.create({
    nodeId: 'n1',
    role: 'leader',
    leaderId: 'n1',
    servers: ['n1', 'n2', 'n3'].map((id) => ({ id, addr: `${id}:1`, voter: true })),
    peers: [
      { id: 'n2', matchIndex: 0, lastContactMs: 10 },
      { id: 'n3', matchIndex: 0, lastContactMs: 10, withholdsVote: true },
    ],
  });
  const view = { status, pool: undefined, nodes: new Map(), now: 0 };
  expect(quorumFindings(view, memberRecords(view))).toEqual([
    {
      severity: 'critical',
      what: 'one more failure stops the cluster',
      evidence: '2 of 3 voters vote, 2 are needed; started empty or moved: n3',
      remedy: 'mokv wait --nodes 3',
    },
  ]);
});

it('names a voter that receives a snapshot, and one that does not apply', () => {
  const status = mokv.v1.StatusResponse.create({
    nodeId: 'n1',
    role: 'leader',
    leaderId: 'n1',
    commitIndex: 5000,
    lastIndex: 5000,
    servers: ['n1', 'n2', 'n3'].map((id) => ({ id, addr: `${id}:1`, voter: true })),
    peers: [
      { id: 'n2', matchIndex: 0, lastContactMs: 10, state: 'snapshot', behind: false },
      { id: 'n3', matchIndex: 5000, lastContactMs: 10, behind: true, lagMs: 4200 },
    ],
  });
  const nodes = new Map([['n3', mokv.v1.StatusResponse.create({ appliedIndex: 10 })]]);
  const view = { status, pool: undefined, nodes, now: 0 };
  const members = memberRecords(view);
  const found = [
    ...quorumFindings(view, members),
    ...members.flatMap((one) => raftFindings(view, one)),
  ];
  expect(found.map(({ what, evidence, remedy }) => [what, evidence, remedy].join('|'))).toEqual([
    'one more failure stops the cluster|2 of 3 voters keep up, 2 are needed; behind: n3|fix what holds up n3',
    'n2, a voter, lags|5000 entries behind commit index 5000, and receives a snapshot|mokv raft info n2',
    'n3, a voter, lags|4990 entries and 4.2s behind commit index 5000|mokv raft info n3',
  ]);
});

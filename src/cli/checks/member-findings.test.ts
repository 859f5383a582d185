import { expect, it } from 'vitest';
import { mokv } from '../../api/gen/messages.js';
import { memberRecords } from '../../client/administration/member-records.ts';
import { quorumFindings } from './member-findings.ts';

it('a voter that answers the leader and cannot vote is no spare one', () => {
  const status = mokv.v1.StatusResponse.create({
    ...{ nodeId: 'n1', role: 'leader', leaderId: 'n1' },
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

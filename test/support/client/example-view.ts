import { mokv } from '../../../src/api/gen/messages.js';
import type { ClusterView } from '../../../src/client/health/cluster-view.ts';
import { completeStatus } from './complete-status.ts';

export const now = Date.UTC(2026, 0, 1);
export const dayMs = 86_400_000;

export interface ClusterFixture {
  readonly status: mokv.v1.IStatusResponse;
  readonly pool: mokv.v1.IMembersResponse | undefined;
  readonly nodes: Record<string, mokv.v1.IStatusResponse>;
}

export const server = (number: number, voter = true) => ({
  id: `n${number}`,
  addr: `10.0.0.${number}:8400`,
  voter,
});
export const peer = (number: number, more: mokv.v1.IPeerProgress = {}) => ({
  id: `n${number}`,
  state: 'pipeline',
  matchIndex: 5000,
  lastContactMs: 10,
  behind: false,
  ...more,
});
export const member = (number: number, more: mokv.v1.IPoolMember = {}) => ({
  name: `n${number}`,
  addr: `10.0.0.${number}:8401`,
  status: 'alive',
  tags: { rpc_addr: `10.0.0.${number}:8400`, mokv: '1.2.0' },
  ...more,
});
export const node = (number: number, more: mokv.v1.IStatusResponse = {}) => ({
  nodeId: `n${number}`,
  version: '1.2.0',
  appliedIndex: 5000,
  ready: true,
  certificateExpiryMs: now + 100 * dayMs,
  ...more,
});

export const nodeWithRules = (number: number, more: mokv.v1.IAccessRules = {}) =>
  node(number, { accessRules: { digest: 'a', refusal: '', hasAdmin: true, ...more } });

export const status: mokv.v1.IStatusResponse = {
  ...node(1),
  role: 'leader',
  leaderId: 'n1',
  leaderAddr: '10.0.0.1:8400',
  term: 7,
  commitIndex: 5000,
  lastIndex: 5000,
  servers: [server(1), server(2), server(3)],
  peers: [peer(2), peer(3)],
};
export const pool = { nodeId: 'n1', encrypted: true, members: [member(1), member(2), member(3)] };
export const nodes = { n1: status, n2: node(2), n3: node(3) };

export function viewOf(change: Partial<ClusterFixture>): ClusterView {
  const fixture: ClusterFixture = { status, pool, nodes, ...change };
  const seen = Object.entries(fixture.nodes);
  return {
    status: completeStatus(fixture.status),
    pool: fixture.pool && mokv.v1.MembersResponse.create(fixture.pool),
    nodes: new Map(seen.map(([id, one]) => [id, completeStatus(one)])),
    now,
  };
}

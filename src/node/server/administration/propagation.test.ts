import { expect, it, vi } from 'vitest';
import { leaderStatus } from '../../../../test/support/raft/leader-status.ts';
import { callerNamed } from '../../../../test/support/server/fake-ports.ts';
import type { mokv } from '../../../api/gen/messages.js';
import { clusterService } from '../../../api/services.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { TrustChange } from '../../kv/trust.ts';
import type { PeerStatus } from '../../raft/status.ts';
import { allowAll } from '../access/insecure-access.ts';
import { type LeaderCalls, toFailureResult } from '../grpc/leader-calls.ts';
import type { LocalNode } from '../local-node.ts';
import { waitUntilEnforced } from './propagation.ts';

const policy = { policy: { version: 2, digest: '', policy: '', model: '', author: 'root' } };
const tokens = { acceptsTokens: false };
const member = (appliedIndex = 9) => ({ appliedIndex, sharedState: {} });
const late = /may take a few more seconds to reach n2/;

/** The change, the leader's view of n2, n2's status, and the expected warning. */
type Row = [string, TrustChange, Partial<PeerStatus>, mokv.v1.IStatusResponse | undefined, RegExp?];

it.each<Row>([
  ['enforces the change', policy, {}, member()],
  ['has the entry, but has not applied it', tokens, {}, member(8), late],
  ['is unmanaged', policy, {}, { appliedIndex: 9 }, /n2 is not a managed member/],
  [
    'is stale, and still serves file users',
    policy,
    { isCurrent: false, isStale: true },
    undefined,
    /n2 is unreachable/,
  ],
  ['is stale, and rejects tokens', tokens, { isCurrent: false, isStale: true }, undefined],
  ['has not answered the new leader', tokens, { isCurrent: false, matchIndex: 0 }, undefined, late],
  ['returns no status, but has replicated the entry', tokens, {}, undefined],
  ['returns no status, and lacks the entry', tokens, { matchIndex: 8 }, undefined, late],
])('waits for a member that %s', async (_, ...[trust, peer, status, warning]) => {
  const raft = leaderStatus('n1', ['n1', 'n2'], { n2: peer });
  const node = { id: 'n1', electionTimeoutMs: 1000, status: () => ({ raft, appliedIndex: 9 }) };
  const response = clusterService.status.responseSerialize({ nodeId: 'n2', ...status });
  const leaderCalls: LeaderCalls = {
    execute: async () =>
      status ? { type: 'response', response } : toFailureResult(new MokvError('UNAVAILABLE', 'no')),
  };
  const call = {
    caller: callerNamed('root'),
    deadline: warning ? performance.now() : Number.POSITIVE_INFINITY,
  };
  const change = { trust, policy: allowAll().policy, call };
  const warnings = waitUntilEnforced(node as LocalNode, leaderCalls, change);
  expect(await warnings).toEqual(warning ? [expect.stringMatching(warning)] : []);
});

it('asks a member that does not answer once, and does not take that for a confirmation', async () => {
  const raft = leaderStatus('n1', ['n1', 'n2']);
  const node = { id: 'n1', electionTimeoutMs: 1000, status: () => ({ raft, appliedIndex: 9 }) };
  const execute = vi.fn(() => new Promise<never>(() => undefined));
  const call = {
    caller: callerNamed('root'),
    deadline: performance.now() + 900,
  };
  const change = { trust: tokens, policy: allowAll().policy, call };
  const warnings = await waitUntilEnforced(node as LocalNode, { execute }, change);
  expect([warnings, execute.mock.calls.length]).toEqual([[expect.stringMatching(late)], 1]);
});

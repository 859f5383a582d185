import { expect, it } from 'vitest';
import { completeStatus } from '../../../../test/support/client/complete-status.ts';
import { mokv } from '../../../api/gen/messages.js';
import { unresolvedError } from '../../connection/connection-failure.ts';
import { assess } from '../assess.ts';
import type { Observations } from '../finding.ts';

/** Assesses a cluster in which only n1 responds, and cannot resolve `hosts`. */
function findingsWith(hosts: readonly string[], observed: Partial<Observations> = {}) {
  const status = completeStatus({
    nodeId: 'n1',
    role: 'candidate',
    servers: ['n1', 'n2', 'n3'].map((id) => ({ id, addr: `${id}.test:1`, voter: true })),
    lookups: { failed: hosts.map((host) => ({ host, reason: 'timed out' })) },
  });
  const nodes = new Map([['n1', status]]);
  return assess({ status, pool: undefined, nodes, now: 0, ...observed }).findings;
}

it("warns about a member's name, and only notes any other", () => {
  const findings = findingsWith(['seed.test', 'n2.test']);
  expect(findings.filter(({ code }) => code === 'lookup-failing')).toMatchObject([
    { severity: 'warning', what: 'the DNS lookup of n2.test fails on n1' },
    { severity: 'notice', what: 'the DNS lookup of seed.test fails on n1' },
  ]);
});

it("does not suggest data recover while a missing voter's name does not resolve", () => {
  const failures = new Map([['n2', unresolvedError('n2.test:1')]]);
  const fixes = [findingsWith([]), findingsWith(['n2.test']), findingsWith([], { failures })].map(
    (findings) => findings.some(({ fix }) => fix.includes('data recover')),
  );
  expect(fixes).toEqual([true, false, false]);
});

it('suspects the record of an unreachable member that gossip still hears', () => {
  const members = [{ name: 'n2', status: 'alive', tags: { rpc_addr: 'n2.test:1' } }];
  const status = completeStatus({
    nodeId: 'n1',
    role: 'leader',
    leaderId: 'n1',
    electionTimeoutMs: 1000,
    servers: ['n1', 'n2'].map((id) => ({ id, addr: `${id}.test:1`, voter: true })),
    peers: [{ id: 'n2', lastContactMs: 60_000 }],
  });
  const pool = mokv.v1.MembersResponse.create({ nodeId: 'n1', members });
  const findings = findingsWith([], { status, pool, nodes: new Map([['n1', status]]) });
  expect(findings.find(({ code }) => code === 'unreachable')?.fix).toContain('n2.test resolves');
});

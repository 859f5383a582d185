import { expect, it } from 'vitest';
import { mokv } from '../../../api/gen/messages.js';
import { assess } from '../assess.ts';

const ids = ['n1', 'n2', 'n3'];

it.each([
  ['are equal', 3000, [3000, 3000, 3000], undefined],
  ['are the default', 1000, [1000, 1000, 1000], undefined],
  ['differ', 3000, [1500, 3000, 1000], 'n1: 1.5s; n2: 3s; n3: 1s; n1 uses 3s'],
  ['differ only on an unreachable node', 3000, [1000, 1000], 'n1, n2: 1s; n1 uses 3s'],
])('doctor checks election timeouts that %s', (_, electionTimeoutMs, ownMs, evidence) => {
  const answers = ownMs.map((ownElectionTimeoutMs, at) =>
    mokv.v1.StatusResponse.create({
      nodeId: `n${at + 1}`,
      electionTimeoutMs,
      ownElectionTimeoutMs,
      servers: ids.map((id) => ({ id, addr: `${id}:1`, voter: true })),
    }),
  );
  const [status = expect.unreachable()] = answers;
  const nodes = new Map(answers.map((one) => [one.nodeId, one]));
  const { findings: found } = assess({ status, nodes, pool: undefined, now: 0 });
  expect(found.find(({ what }) => what.includes('election timeouts'))?.evidence).toBe(evidence);
});

it.each([
  ['0.6.0', '0.7.0', 'notice', 'one node at a time'],
  ['0.4.0', '0.6.0', 'notice', 'one node at a time'],
  ['0.5.0', '0.7.0', 'warning', 'stop every node'],
])('advises how to finish an upgrade from %s to %s', (from, to, severity, fix) => {
  const servers = ids.map((id) => ({ id, addr: `${id}:1`, voter: true }));
  const answers = [to, from, from].map(
    (version, at) => new mokv.v1.StatusResponse({ nodeId: `n${at + 1}`, version, servers }),
  );
  const [status = expect.unreachable()] = answers;
  const nodes = new Map(answers.map((one) => [one.nodeId, one]));
  const { findings } = assess({ status, nodes, pool: undefined, now: 0 });
  expect(findings.filter(({ code }) => code === 'mixed-versions')).toMatchObject([
    { severity, subjects: ['n2', 'n3'], fix: expect.stringContaining(fix) },
  ]);
});

it('notes differing audited prefixes, ignoring their order and nodes that do not report them', () => {
  const audited = [
    { reads: ['a', 'b'], writes: ['*'] },
    { reads: ['b', 'a'], writes: ['x', '*'] },
    { reads: ['a,b'], writes: ['*'] },
    null,
  ];
  const nodes = new Map(
    audited.map((auditedPrefixes, index) => [
      `n${index + 1}`,
      new mokv.v1.StatusResponse({ auditedPrefixes }),
    ]),
  );
  const status = new mokv.v1.StatusResponse({ servers: [...nodes.keys()].map((id) => ({ id })) });
  const { findings } = assess({ status, nodes, pool: undefined, now: 0 });
  expect(findings.filter(({ code }) => code === 'audit-prefixes-differ')).toMatchObject([
    { severity: 'notice', evidence: 'n1, n2: ["a","b"]; n3: ["a,b"]' },
  ]);
});

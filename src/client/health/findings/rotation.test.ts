import { expect, it } from 'vitest';
import {
  type ClusterFixture,
  node,
  nodes,
  peer,
  status,
  viewOf,
} from '../../../../test/support/client/example-view.ts';
import { MokvError } from '../../../shared/errors.ts';
import { assess } from '../assess.ts';

const tlsFiles = [{ authorities: ['old', 'new'] }];

it('reports the step, and sends the operator to a member that has applied it', () => {
  const rotation = { step: 'trust', newFingerprint: 'new' };
  const n1 = { ...status, tlsFiles, rotation: { ...rotation, failure: 'no key' } };
  const view = viewOf({
    status: n1,
    nodes: { n1, n2: node(2), n3: node(3, { tlsFiles, rotation }) },
  });
  expect(assess(view).findings).toMatchObject([
    { subjects: ['n1'], evidence: 'no key', fix: 'on n3: mokv cert rotate-ca trust' },
    { subjects: ['n2'], evidence: 'it does not trust the new CA' },
    { code: 'ca-rotation', severity: 'notice', evidence: 'the last step was trust' },
  ]);
});

const untrusted = new MokvError('UNAVAILABLE', 'not trusted', {
  cause: Object.assign(new Error(), { code: 'UNABLE_TO_VERIFY_LEAF_SIGNATURE' }),
});

function fixesFor(change: Partial<ClusterFixture>, failure: MokvError, ...ids: string[]): string {
  const failures = new Map(ids.map((id) => [id, failure]));
  const { findings } = assess({ ...viewOf(change), failures, trustsClusterCa: true });
  return findings.map(({ fix }) => fix).join('\n');
}

const lost = { lastContactMs: 9000 };
const candidate = { ...status, managed: true, role: 'candidate', leaderId: '', peers: [] };
const deposed = { ...status, managed: true, peers: [peer(2, lost), peer(3, lost)] };

it.each([
  ['rejects the others', candidate, untrusted, true],
  ['is rejected by the others', candidate, new MokvError('UNAUTHENTICATED', 'rejected'), true],
  ['cannot reach the others', candidate, new MokvError('UNAVAILABLE', 'no route'), false],
  ['still leads', deposed, new MokvError('UNAVAILABLE', 'no route'), false],
])('spares the majority when asked on a node that %s', (_, n1, failure, replacesItself) => {
  const fixes = fixesFor({ status: n1, nodes: { n1 } }, failure, 'n2', 'n3');
  expect(fixes).not.toMatch(/(stop|restart|--replace) n[23]/);
  expect(fixes.includes('--replace n1')).toBe(replacesItself);
});

it('advises replacing a member only if a working leader cannot reach it either', () => {
  const n1 = { ...status, managed: true };
  expect(fixesFor({ status: n1, nodes }, untrusted, 'n3')).not.toContain('stop n3');
  const without = { ...n1, peers: [peer(2), peer(3, lost)] };
  const change = { status: without, nodes: { n1: without, n2: node(2) } };
  expect(fixesFor(change, untrusted, 'n3')).toContain('mokv invite --replace n3');
});

import { expect, it } from 'vitest';
import { mokv } from '../../../api/gen/messages.js';
import { assess } from '../assess.ts';
import type { ClusterView } from '../cluster-view.ts';

const servers = [1, 2, 3].map((number) => ({ id: `n${number}`, addr: `10.0.0.${number}:8400` }));
const members = [1, 2, 3].map((number) => ({
  name: `n${number}`,
  addr: `10.0.0.${number}:8401`,
  status: 'alive',
}));
const view: ClusterView = {
  status: mokv.v1.StatusResponse.create({ nodeId: 'n1', appliedIndex: 9, servers }),
  pool: mokv.v1.MembersResponse.create({ nodeId: 'n1', members }),
  nodes: new Map(),
  now: 0,
};

const found = (hashes: Readonly<Record<string, string>>) =>
  assess({ ...view, hashes: new Map(Object.entries(hashes)) }).findings.filter(
    ({ code }) => code === 'contents-differ',
  );

it('finds nothing if hashes match or are missing', () => {
  expect(found({ n1: 'aa', n2: 'aa', n3: 'aa' })).toEqual([]);
  expect(found({ n1: 'aa' })).toEqual([]);
  expect(found({})).toEqual([]);
});

it('suggests no flags for a managed member', () => {
  const nodes = new Map([['n1', mokv.v1.StatusResponse.create({ managed: true })]]);
  const hashes = new Map(Object.entries({ n1: 'bb', n2: 'aa', n3: 'aa' }));
  expect(assess({ ...view, nodes, hashes }).findings[0]?.fix).toMatch(
    /; then start n1 with an empty data-dir$/,
  );
});

it('reports a diverged node and suggests a backup before resetting it', () => {
  expect(found({ n1: 'bb', n2: 'aa', n3: 'aa' })).toMatchObject([
    {
      severity: 'critical',
      what: 'the data on n1 differs from n2, n3',
      evidence: 'hashes at index 9: n2, n3: aa; n1: bb',
      subjects: ['n1'],
      fix: 'mokv -e 10.0.0.1:8400 snapshot save n1.snap; then start n1 with an empty data-dir and --bootstrap=false --start-join-addrs 10.0.0.2:8401',
    },
  ]);
});

it('advises nothing but saving the data of a node with the only copy', () => {
  const alarms = [{ kind: 'only-copy', severity: 'critical', message: 'only copy' }];
  const { findings } = assess({
    ...view,
    nodes: new Map([['n3', mokv.v1.StatusResponse.create({ nodeId: 'n3', alarms })]]),
    hashes: new Map(Object.entries({ n1: 'aa', n2: 'aa', n3: 'bb' })),
  });
  const about = findings.filter(({ subjects }) => subjects?.join() === 'n3');
  expect(about.map(({ code }) => code)).toEqual(['only-copy']);
});

it('does not guess which node is correct without a majority', () => {
  expect(found({ n1: 'aa', n2: 'bb' })).toMatchObject([
    {
      severity: 'critical',
      what: 'the data on n1, n2 has diverged',
      evidence: 'hashes at index 9: n1: aa; n2: bb',
      subjects: ['n1', 'n2'],
      fix: 'mokv -e 10.0.0.1:8400 snapshot save n1.snap && mokv -e 10.0.0.2:8400 snapshot save n2.snap',
    },
  ]);
});

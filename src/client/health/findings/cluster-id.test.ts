import { describe, expect, it } from 'vitest';
import { completeStatus } from '../../../../test/support/client/complete-status.ts';
import { mokv } from '../../../api/gen/messages.js';
import { assess } from '../assess.ts';

const own = '0123456789abcdef';
const other = 'fedcba9876543210';

describe('clusterFindings', () => {
  it('finds nothing if members advertise the same cluster ID or none', () => {
    expect(found({ clusterId: own, clusterVersion: 2 }, [own, undefined])).toEqual([]);
  });

  it('reports a node from another cluster and how to move it', () => {
    expect(found({ clusterId: own, clusterVersion: 2 }, [own, other])).toEqual([
      {
        severity: 'warning',
        what: 'n2 belongs to another cluster',
        evidence: `n2 advertises cluster ${other}, but this is cluster ${own}`,
        code: 'other-cluster',
        subjects: ['n2'],
        fix: `keep the cluster that has your keys (check with 'mokv -e 10.0.0.2:8400 count --consistency stale'): move n2 to this cluster with --set-aside ${other}, or move this cluster's nodes to the other with --set-aside ${own}`,
      },
    ]);
  });

  it.each([
    [{ clusterVersionMax: null }, 11, ['n2']],
    [{ clusterVersionMax: 11 }, 11, []],
    [{ clusterVersionMax: 11 }, 12, ['n2']],
  ])('finds whether %j is too old for cluster version %i', (node, clusterVersion, expected) => {
    const all = found(
      { clusterId: own, clusterVersion },
      [],
      [{ nodeId: 'n2', clusterVersion: 1, ...node }],
    );
    expect(all.flatMap(({ subjects }) => subjects)).toEqual(expected);
  });
});

/** Returns the findings for a gossip pool with one member per entry in `announced`. */
function found(
  fields: mokv.v1.IStatusResponse,
  announced: readonly (string | undefined)[],
  others: readonly mokv.v1.IStatusResponse[] = [],
) {
  const status = completeStatus({
    nodeId: 'n1',
    servers: [{ id: 'n1' }],
    ...fields,
  });
  const members = announced.map((cluster, index) => ({
    name: `n${index + 1}`,
    tags: { rpc_addr: `10.0.0.${index + 1}:8400`, ...(cluster === undefined ? {} : { cluster }) },
  }));
  const nodes = [status, ...others.map((one) => completeStatus(one))];
  return assess({
    status,
    pool: mokv.v1.MembersResponse.create({ members }),
    nodes: new Map(nodes.map((node) => [node.nodeId, node])),
    now: 0,
  }).findings.filter(({ code }) => code === 'other-cluster' || code === 'version-too-old');
}

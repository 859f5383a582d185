import { type Findings, type HealthContext, idsOf } from '../finding.ts';

/** Reports the host names that nodes cannot resolve. Only a notice if no node has the name, as with an old seed. */
export function* lookupFindings({ nodes, members }: HealthContext): Findings {
  const all = [...nodes].flatMap(([id, node]) =>
    (node.lookups?.failed ?? []).map((one) => ({ id, ...one })),
  );
  for (const [host, group] of Map.groupBy(all, (one) => one.host)) {
    const reporters = [...new Set(idsOf(group))].join(', ');
    yield {
      code: 'lookup-failing',
      severity: members.some(({ addr }) => addr?.startsWith(`${host}:`)) ? 'warning' : 'notice',
      what: `the DNS lookup of ${host} fails on ${reporters}`,
      evidence: `${group[0]?.reason}; a node uses the name's last address, if it has one, until it restarts`,
      fix: `check the record for ${host} and the name servers in /etc/resolv.conf on ${reporters}`,
    };
  }
}

import { renewalOf } from '../../client/administration/certificates-in-force.ts';
import type { ClusterClient } from '../../client/administration/cluster-client.ts';
import {
  contentsFindings,
  findings,
  isHealthy,
} from '../../client/administration/cluster-findings.ts';
import {
  type ClusterView,
  gatherHashes,
  gatherView,
} from '../../client/administration/cluster-view.ts';
import { type Finding, severities } from '../../client/administration/finding.ts';
import { reachFindings } from '../../client/administration/member-findings.ts';
import { publicAuthorities } from '../../client/contexts/connection-environment.ts';
import { resolveConnection } from '../../client/contexts/resolve-connection.ts';
import { MokvError } from '../../shared/errors.ts';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import { isOfWrongTime, isVerificationError } from '../../shared/net/certificate-validity.ts';
import { count } from '../../shared/text/quantity.ts';
import { withClient } from '../arguments/connection-options.ts';
import { failuresOf, outcomeOf } from '../cluster/call-nodes.ts';
import { membersSummary } from '../cluster/member/member-table.ts';
import { defineCommand, type Run } from '../command-context.ts';
import { printResult } from '../output/output.ts';
import { tokenFindings } from './token-findings.ts';

const limits = { handshakeMs: 1000 } as const;

export const command = defineCommand({
  sentence: 'Look for what is wrong with the cluster, worst first, and say how to fix it.',
  examples: ['mokv doctor', 'mokv doctor -j', 'mokv doctor -q || page-somebody'],
  exitCodes: [0, 2, 5, 6, 8],
  schema: ({ z }) => {
    const finding = z.object({
      severity: z.enum(['critical', 'warning', 'notice']),
      what: z.string(),
      evidence: z.string(),
      remedy: z.string(),
    });
    return z.object({
      healthy: z.boolean(),
      findings: z.array(finding).describe('worst first'),
    });
  },
  action: examine,
});

async function examine(run: Run): Promise<void> {
  const { security } = await resolveConnection(run.environment, run.options);
  // A client that trusts only the public CA of a proxy refuses the certificate of every node.
  const isBehindProxy = security.type === 'token' && security.cacert.value === publicAuthorities;
  const { view, hashes, refused, tokens } = await withClient(run, async (client, call) => {
    const view = await gatherView(client, call);
    const [hashes, refused, tokens] = await Promise.all([
      gatherHashes(client, view, call),
      isBehindProxy ? [] : handshakeFindings(client.cluster, view, call.signal),
      tokenFindings(client, view, call.signal),
    ]);
    return { view, hashes, refused, tokens };
  });
  const found = [
    ...contentsFindings(view, hashes),
    ...refused,
    ...findings(view),
    ...reachFindings(view),
    ...tokens,
  ].sort((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity));
  const healthy = isHealthy(found);
  const head = healthy ? [`healthy: ${membersSummary(view)}`] : [];
  await printResult(run, {
    lines: [...head, ...found.flatMap(findingLines)],
    record: { healthy, findings: found },
  });
  if (healthy) return;
  const [worst] = found;
  throw new MokvError('UNHEALTHY', `${count(found.length, 'finding')}: ${worst?.what}`);
}

/** A member whose certificate has expired cannot report that, and looks like one that is down. Its handshake tells. */
async function handshakeFindings(
  cluster: ClusterClient,
  { status, nodes }: ClusterView,
  signal: AbortSignal | undefined,
): Promise<Finding[]> {
  const call = { deadline: Date.now() + limits.handshakeMs, signal };
  const silent = status.servers.filter(({ id }) => !nodes.has(id ?? ''));
  const calls = silent.map(({ id, addr }) =>
    outcomeOf(id ?? '', cluster.statusAt(addr ?? '', call)),
  );
  return failuresOf(await Promise.all(calls)).flatMap(({ id, failure }) => {
    const code = errnoCodeOf(failure.cause) ?? '';
    if (!isVerificationError(code)) return [];
    return {
      severity: 'critical',
      what: `${id} runs, but its certificate is refused`,
      evidence: failure.message,
      remedy: isOfWrongTime(code)
        ? renewalOf({ use: 'server' }, id)
        : `give ${id} the files of this cluster's CA, or this client the newest ca.pem`,
    };
  });
}

function findingLines({ severity, what, evidence, remedy }: Finding): string[] {
  return [`${severity}: ${what}`, `  seen: ${evidence}`, `  do:   ${remedy}`];
}

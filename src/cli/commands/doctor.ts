import { fetchClusterView } from '../../client/administration/fetch-cluster-view.ts';
import { systemCa } from '../../client/contexts/connection-environment.ts';
import { resolveConnection } from '../../client/contexts/resolve-connection.ts';
import { assess, findingRecord } from '../../client/health/assess.ts';
import type { ClusterView } from '../../client/health/cluster-view.ts';
import type { Finding, Observations } from '../../client/health/finding.ts';
import { toleranceText } from '../../client/health/quorum.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { scaleTimeout } from '../../shared/cluster/election-timeout.ts';
import { ignoreMokvError, MokvError } from '../../shared/errors.ts';
import { parseEndpoint } from '../../shared/net/host-port.ts';
import { count } from '../../shared/text/quantity.ts';
import { devQuorumHint } from '../../terminal/dashboard-host.ts';
import { asReplSteps } from '../../terminal/shell-words.ts';
import { withDeadline } from '../framework/arguments/connection-options.ts';
import { defineCommand, isTyped, type Run } from '../framework/command-context.ts';
import { printResult } from '../framework/output/output.ts';
import { callEach, successesOf } from './shared/call-nodes.ts';
import { mayListUsers } from './shared/users/due-credentials.ts';

const limits = { responseTimeoutMs: 1000 } as const;

export const command = defineCommand({
  sentence: 'Diagnose cluster problems and suggest fixes, most severe first.',
  examples: ['mokv doctor', 'mokv doctor -j', 'mokv doctor -q || page-oncall'],
  exitCodes: [0, 2, 5, 6, 8],
  schema: ({ z, findingsSchema }) => z.object({ healthy: z.boolean(), findings: findingsSchema }),
  action: diagnose,
});

async function diagnose(run: Run): Promise<void> {
  const { security } = await resolveConnection(run.environment, run.options);
  const isBehindProxy = security.type === 'token' && security.cacert.value === systemCa;
  const observed = await withDeadline(run, async (client, call) =>
    inspect(client, await fetchClusterView(client, call), call.signal),
  );
  const assessment = assess({ ...observed, trustsClusterCa: !isBehindProxy });
  const { findings, problems } = assessment;
  const healthy = problems.length === 0;
  const head = healthy ? [`healthy: ${toleranceText(assessment)}`] : [];
  const isDevOutage = run.dashboardHost?.type === 'dev' && assessment.quorum.failureTolerance < 0;
  const shown = findings.map((one) =>
    isDevOutage && one.code === 'no-leader' ? { ...one, fix: devQuorumHint } : one,
  );
  await printResult(run, {
    lines: [...head, ...shown.flatMap((one) => formatFinding(run, one))],
    record: { healthy, findings: findings.map(findingRecord) },
  });
  if (healthy) return;
  throw new MokvError('UNHEALTHY', `${count(findings.length, 'finding')}: ${problems[0]?.what}`);
}

/** Collects the diagnostic data that the Status RPC doesn't provide. Members that don't respond in time are skipped. */
async function inspect(
  { cluster, access }: KvClient,
  view: ClusterView,
  signal: AbortSignal | undefined,
): Promise<Observations> {
  const { status, nodes } = view;
  const call = () => ({
    perfDeadline: performance.now() + scaleTimeout(limits.responseTimeoutMs, status),
    signal,
  });
  const targets = status.servers.flatMap(({ id, addr }) =>
    id && addr && nodes.has(id) ? { id, at: parseEndpoint(addr) } : [],
  );
  const withData = targets.filter(({ id }) => !nodes.get(id)?.blank);
  const [hashes, identities] = await Promise.all([
    callEach(withData, ({ at }) => cluster.hash({ index: status.appliedIndex }, { ...call(), at })),
    callEach(targets, ({ at }) => access.whoAmI({ ...call(), at })).then(successesOf),
  ]);
  const mayList = identities.some(({ answer }) => mayListUsers(answer));
  const listed =
    mayList && status.leaderId
      ? await access.listSubjects(call()).catch(ignoreMokvError)
      : undefined;
  return {
    ...view,
    hashes: new Map(successesOf(hashes).map(({ id, answer }) => [id, answer.appliedHash])),
    tokenAuth: new Map(identities.map(({ id, answer }) => [id, answer.takesTokens])),
    users: listed?.subjects ?? [],
  };
}

function formatFinding(run: Run, { severity, what, evidence, fix }: Finding): string[] {
  const steps = isTyped(run) ? asReplSteps(fix) : fix;
  return [`${severity}: ${what}`, `  seen: ${evidence}`, `  do:   ${steps}`];
}

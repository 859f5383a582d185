import { get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import type { output } from 'zod';
import type { mokv } from '../../api/gen/messages.js';
import { fetchClusterView } from '../../client/administration/fetch-cluster-view.ts';
import type { CallLimits } from '../../client/connection/call-limits.ts';
import { assess, findingRecord, headlinesOf } from '../../client/health/assess.ts';
import { unreachableFromClient } from '../../client/health/cluster-view.ts';
import { describeState, ownState } from '../../client/health/states.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { formatHostPort, parseHostPort } from '../../shared/net/host-port.ts';
import { dialOptions } from '../../shared/net/resolver.ts';
import { count } from '../../shared/text/quantity.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { withDeadline } from '../framework/arguments/connection-options.ts';
import { flag, type OptionsOf } from '../framework/arguments/flags.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { listFormats, printListing, printNote } from '../framework/output/output.ts';
import type { SchemaParts } from '../framework/output/schema-parts.ts';
import { listNodes, type NodeTarget } from './shared/call-nodes.ts';

const limits = { nodeMs: 2000 } as const;

const unknown = { drained: null, role: null } as const;

const flags = [
  flag('--all', 'check every node in the cluster, not just the endpoints'),
  flag('--live', 'only check that the node responds').conflicts('ready'),
  flag('--ready', 'check that the node is caught up, has a leader and is not drained (default)'),
  flag('--http <addr>', 'probe this metrics port instead (no certificate required)').conflicts(
    'all',
  ),
];

export const command = defineCommand({
  sentence: 'Check that each endpoint (or, with --all, each node) is ready; exit 8 if not.',
  examples: [
    'mokv health',
    'mokv health --all',
    'mokv -e 127.0.0.1:8400 health --live -q',
    'mokv health --all -o json',
    'mokv health --http 127.0.0.1:4000',
  ],
  exitCodes: [0, 2, 5, 6, 8],
  flags,
  formats: listFormats,
  schema: (parts) => {
    const { z } = parts;
    const node = healthSchema(parts);
    const findings = parts.findingsSchema.optional().describe('only with --all');
    return {
      json: z.object({ healthy: z.boolean(), nodes: z.array(node), findings }),
      ndjson: node,
    };
  },
  action: printHealth,
});

function healthSchema({ z }: SchemaParts) {
  return z.object({
    id: z.string().describe('node ID, or the endpoint if the node is unreachable'),
    addr: z.string(),
    live: z.boolean(),
    ready: z.boolean(),
    drained: z.boolean().nullable().describe('null if the node is unreachable'),
    role: z.string().nullable(),
    problem: z.string().nullable().describe('why the node is not ready; null if it is ready'),
    reason: z
      .string()
      .nullable()
      .describe('machine-readable code for the problem, such as "replaying"; null with --http'),
  });
}

type NodeHealth = output<ReturnType<typeof healthSchema>>;

/**
 * Throws UNHEALTHY if a node is not ready or, with --live, doesn't respond. Authentication and permission errors are
 * rethrown instead of marking the node unhealthy.
 */
async function printHealth(run: Run<typeof flags>): Promise<void> {
  const { options } = run;
  const [healths, assessment] =
    options.http === undefined
      ? await withDeadline(run, (client, call) =>
          Promise.all([
            checkNodes(client, options, call),
            options.all ? fetchClusterView(client, call).then(assess) : undefined,
          ]),
        )
      : [[await probeOverHttp(options.http, Math.min(options.timeout, limits.nodeMs))]];
  const findings = assessment?.findings.map(findingRecord);
  const isHealthy = ({ live, ready }: NodeHealth): boolean => (options.live ? live : ready);
  const unhealthy = healths.filter((health) => !isHealthy(health));
  if (!options.quiet) {
    await printListing(run, {
      items: healths,
      columns: ['NODE', 'ADDR', 'STATE', 'ROLE', ''],
      cells: (health) => [
        health.id,
        health.addr,
        stateOf(health),
        health.role ?? '-',
        health.problem ?? '',
      ],
      document: (nodes) => ({ healthy: unhealthy.length === 0, nodes, findings }),
    });
  }
  if (assessment) for (const { what } of headlinesOf(assessment)) await printNote(run, what);
  for (const id of assessment ? unreachableFromClient(assessment) : []) {
    // The health check waits longer than the assessment does.
    if (healths.some((health) => health.id === id && health.live)) continue;
    await printNote(run, `${id} is reachable from the leader, but not from this client`);
  }
  if (unhealthy.length === 0) return;
  const what = options.live ? 'not live' : 'not ready';
  const names = unhealthy.map(({ id }) => id).join(', ');
  throw new MokvError('UNHEALTHY', `${count(unhealthy.length, 'node')} ${what}: ${names}`, {
    hint: "run 'mokv doctor' to diagnose the problem",
  });
}

/** Probes /readyz and /livez as Kubernetes does. Intended for containers without curl. */
async function probeOverHttp(addr: string, timeoutMs: number): Promise<NodeHealth> {
  const at = parseHostPort(addr);
  if (at === undefined) {
    throw new MokvError('USAGE', `--http: invalid address ${quoted(addr)}`, {
      hint: "specify host:port with the node's metrics-port, e.g. 127.0.0.1:4000",
    });
  }
  const signal = AbortSignal.timeout(timeoutMs);
  const problemAt = async (path: string): Promise<string | null> => {
    try {
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        get({ ...dialOptions(at), path, signal, agent: false }, resolve).on('error', reject);
      });
      const reason = (await text(response)).trim();
      if (response.statusCode === 200) return null;
      return response.statusCode === 503 ? reason : `it answers ${response.statusCode} for ${path}`;
    } catch (error) {
      return signal.aborted ? `no answer within ${timeoutMs} ms` : messageOf(error);
    }
  };
  const problem = await problemAt('/readyz');
  const live = problem === null || (await problemAt('/livez')) === null;
  return { id: addr, addr, live, ready: problem === null, ...unknown, problem, reason: null };
}

async function checkNodes(
  { cluster }: KvClient,
  { all }: OptionsOf<typeof flags>,
  call: CallLimits,
): Promise<NodeHealth[]> {
  const targets = all
    ? await listNodes(cluster, call)
    : cluster.endpoints.map((at): NodeTarget => ({ id: formatHostPort(at), at }));
  const perfDeadline = Math.min(call.perfDeadline, performance.now() + limits.nodeMs);
  const healths = targets.map(async (target) =>
    toNodeHealth(target, await orFailure(cluster.status({ ...call, perfDeadline, at: target.at }))),
  );
  return Promise.all(healths);
}

function toNodeHealth(
  { id, at }: NodeTarget,
  status: mokv.v1.StatusResponse | MokvError,
): NodeHealth {
  const addr = formatHostPort(at);
  if (status instanceof MokvError) {
    const { code, message: problem } = status;
    if (code === 'PERMISSION_DENIED' || code === 'UNAUTHENTICATED') throw status;
    return { id, addr, live: false, ready: false, ...unknown, problem, reason: 'unreachable' };
  }
  const { nodeId, ready, drained, role } = status;
  const reason = ready ? null : ownState(status);
  const problem = reason && describeState('it', reason);
  return { id: nodeId, addr, live: true, ready, drained, role, problem, reason };
}

function stateOf({ live, ready }: NodeHealth): string {
  if (!live) return 'down';
  return ready ? 'ready' : 'live';
}

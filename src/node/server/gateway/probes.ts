import { Registry } from 'prom-client';
import { messageOf } from '../../../shared/errors.ts';
import { type Metrics, processMetrics } from '../../observability/metrics.ts';
import { lagText } from '../../observability/progress-alarms.ts';
import type { Readiness } from '../../observability/readiness.ts';
import type { Authorization } from '../access/authorization.ts';
import { hideKeysInMetrics } from '../administration/hide-key-names.ts';
import { findServerByMemberId } from '../etcd/cluster-service.ts';
import { corruptMembers, type MaintenanceContext } from '../etcd/maintenance-service.ts';
import { memberIdOf } from '../etcd/member.ts';
import { etcdVersion } from '../etcd/method.ts';
import { publicUnary, type Rpc, unary } from '../grpc/rpc.ts';
import {
  etcdFailureReply,
  type HttpBinding,
  jsonReply,
  type Reply,
  textReply,
} from './http-call.ts';

export interface ProbeOptions extends Pick<MaintenanceContext, 'node' | 'store' | 'alarms'> {
  readonly readiness: Pick<Readiness, 'state'>;
  readonly metrics: Pick<Metrics, 'registry'>;
  readonly authorization: Pick<Authorization, 'policy'>;
  /** A one-line reason if the node has failed; undefined if it is healthy. */
  failure(): string | undefined;
}

/** A health check. Returns the failure reason, or undefined if it passes. */
type Check = (options: ProbeOptions) => Promise<string | undefined> | string | undefined;
type Checks = Readonly<Record<string, Check>>;

const liveChecks: Checks = { serializable_read: ({ failure }) => failure() };

const readyChecks: Checks = {
  ...liveChecks,
  data_corruption: ({ node, failure }) =>
    node.isDiverged ? 'alarm activated: CORRUPT' : failure(),
  linearizable_read: (options) => {
    const state = options.readiness.state();
    return state.type === 'ready' ? checkLinearizableRead(options) : state.reason;
  },
  non_learner: ({ node }) =>
    findServerByMemberId(node, memberIdOf(node.id))?.suffrage === 'voter'
      ? undefined
      : 'the node has no vote',
};

const probes: Readonly<
  Record<string, (options: ProbeOptions, url: URL, user?: string) => Promise<Reply> | Reply>
> = {
  version,
  health,
  // `etcdctl check datascale` reads the process's memory usage from this endpoint.
  metrics: async ({ metrics, authorization }, _, user = '') => {
    const text = await Registry.merge([processMetrics(), metrics.registry]).metrics();
    return textReply(200, hideKeysInMetrics(text, authorization.policy, user));
  },
  livez: (options, url) => runChecks(liveChecks, options, url),
  readyz: (options, url) => runChecks(readyChecks, options, url),
};

/**
 * etcd's HTTP endpoints for health, version and metrics. They are registered as methods so that they go through the
 * interceptor: the request is the path and query, and the response is a `Reply`.
 */
export function probeRpcs(options: ProbeOptions): Rpc[] {
  return Object.entries(probes).map(([name, probe]) => {
    const method = {
      path: `GET /${name}`,
      requestDeserialize: (target: Buffer) => new URL(`http://node/${target.subarray(1)}`),
      responseSerialize: (reply: Reply) => Buffer.from(JSON.stringify(reply)),
    };
    return name === 'metrics'
      ? unary({
          method,
          requires: { type: 'cluster', actions: ['observe', 'admin'] },
          handle: (url, { caller }) => probe(options, url, caller.user),
        })
      : publicUnary({ method, requires: { type: 'public' }, handle: (url) => probe(options, url) });
  });
}

export function probeMethodAt(target: string): string | undefined {
  const [, name = ''] = /^\/(\w+)(?:$|[/?])/.exec(target) ?? [];
  return Object.hasOwn(probes, name) ? `GET /${name}` : undefined;
}

export function probeBinding(method: string, target: string): HttpBinding {
  return {
    method,
    responseStream: false,
    splitBody: (body) => body.only(),
    toFailureReply: etcdFailureReply,
    toRequest: () => Buffer.from(target),
    toReply: (response) => JSON.parse(response.toString()),
  };
}

function version(): Reply {
  const versions = { etcdserver: etcdVersion, etcdcluster: etcdVersion, storage: etcdVersion };
  return jsonReply(200, [JSON.stringify(versions)]);
}

async function health(options: ProbeOptions, { searchParams }: URL): Promise<Reply> {
  const reason = await unhealthyReason(options, searchParams);
  const json = JSON.stringify({ health: `${reason === undefined}`, reason: reason ?? '' });
  return reason === undefined ? textReply(200, json) : textReply(503, `${json}\n`);
}

async function unhealthyReason(
  options: ProbeOptions,
  query: URLSearchParams,
): Promise<string | undefined> {
  if (options.node.quota.isFull && !query.has('exclude', 'NOSPACE')) return 'ALARM NOSPACE';
  if (mayBeCorrupt(options) && !query.has('exclude', 'CORRUPT')) return 'ALARM CORRUPT';
  const isLocal = query.get('serializable') === 'true';
  if (!isLocal && options.node.leader === undefined) return 'RAFT NO LEADER';
  const failure = isLocal ? options.failure() : await checkLinearizableRead(options);
  return failure && `RANGE ERROR:${failure}`;
}

/**
 * Whether this node's data has diverged from the majority's, or no majority of nodes has matching data (reported as
 * member ID 0, as in etcd). Nodes in the majority stay healthy, so that a load balancer removes only the corrupt node.
 */
function mayBeCorrupt(options: ProbeOptions): boolean {
  return corruptMembers(options).some((id) => id === 0n || id === memberIdOf(options.node.id));
}

/** Tries a linearizable read. Fails fast on a node that is behind, where the read could block for a long time. */
function checkLinearizableRead({
  node,
  store,
}: ProbeOptions): Promise<string | undefined> | string {
  const { raft } = node.status();
  if (raft.lagMs !== undefined && !raft.isCurrent) return `behind: ${lagText(raft)}`;
  return store.reads.barrier().then(() => undefined, messageOf);
}

/** Runs the health checks. The URL path can select a single check, and `?exclude` can skip some. */
async function runChecks(checks: Checks, options: ProbeOptions, url: URL): Promise<Reply> {
  const [, , only] = url.pathname.split('/');
  if (only !== undefined && !Object.hasOwn(checks, only))
    return textReply(404, '404 page not found\n');
  let lines = '';
  let hasFailed = false;
  for (const [name, check] of Object.entries(checks)) {
    if (name !== (only ?? name) || url.searchParams.has('exclude', name)) continue;
    const failure = await check(options);
    lines += failure === undefined ? `[+]${name} ok\n` : `[-]${name} failed: ${failure}\n`;
    hasFailed ||= failure !== undefined;
  }
  if (hasFailed) return textReply(503, `${lines}\n`);
  return textReply(200, `${url.searchParams.has('verbose') ? lines : ''}ok\n`);
}

import { readContexts } from '../../../client/contexts/context-file.ts';
import { readMembers } from '../../../client/contexts/members-file.ts';
import type { SavedContext } from '../../../client/contexts/parse-contexts.ts';
import {
  getContext,
  type ResolvedConnection,
  resolveConnection,
} from '../../../client/contexts/resolve-connection.ts';
import type { CallOptions } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { hasCode } from '../../../shared/failures.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { withDeadline } from '../../framework/arguments/connection-options.ts';
import { flag } from '../../framework/arguments/flags.ts';
import { type LocalRun, type Run, withOptions } from '../../framework/command-context.ts';
import { printListing, printResult } from '../../framework/output/output.ts';
import { pinContext } from './change-contexts.ts';

export const showContextFlags = [
  flag(
    '--resolved',
    'show each effective setting and its source: flag, environment, context or default',
  ),
];

export async function listContexts(run: LocalRun): Promise<void> {
  const { contexts, current } = await readContexts(run.environment);
  await printListing(run, {
    items: Object.entries(contexts),
    columns: ['NAME', 'ENDPOINTS', 'CERT', ''],
    cells: ([name, { endpoints, cert, tokenFile, insecure, production }]) => [
      name === current ? `${name}*` : name,
      endpoints?.join(',') ?? '-',
      cert ?? (tokenFile && 'token') ?? (insecure ? 'insecure' : '-'),
      production ? 'production' : '',
    ],
    name: ([name]) => name,
    record: ([name, saved]) => toContextRecord(name, saved, current),
    document: (records) => ({ contexts: records }),
  });
}

export async function showContext(
  given: Run<typeof showContextFlags>,
  name?: string,
): Promise<void> {
  const run = inContext(given, name);
  const { context, membersFile } = await resolveConnection(run.environment, run.options);
  const inUse = context.value;
  if (given.options.resolved || inUse === undefined) return showResolved(run);
  const saved = await readContexts(run.environment);
  const members = membersFile && readMembers(membersFile)?.addresses;
  const record = {
    ...toContextRecord(inUse, getContext(saved, inUse), saved.current),
    ...(members && { members }),
  };
  await printResult(run, { text: formatRows(Object.entries(record)), record });
}

/** Treats the name argument as if it were passed with --context. */
function inContext(run: Run, name: string | undefined): Run {
  return name === undefined ? run : withOptions(run, { ...run.options, context: name });
}

/** Shows every connection setting and its source. */
async function showResolved(run: Run): Promise<void> {
  const resolved = await resolveConnection(run.environment, run.options);
  const { endpoints, security, production } = resolved;
  const { value: name, source } = resolved.context;
  const timeoutSources: Record<string, string> = { cli: 'flag --timeout', env: 'env MOKV_TIMEOUT' };
  const rows = {
    context: { value: name ?? null, source },
    production: {
      value: production,
      source: name === undefined ? 'default' : `context ${name}`,
    },
    endpoints,
    ...securityRows(security),
    timeout_ms: {
      value: run.options.timeout,
      source: timeoutSources[run.options.timeoutSource ?? ''] ?? 'default',
    },
  };
  const lines = Object.entries(rows).map(([setting, { value, source }]) => [
    setting,
    value,
    source,
  ]);
  await printResult(run, { text: formatRows(lines), record: rows });
}

function securityRows(security: ResolvedConnection['security']) {
  if (security.type === 'insecure') {
    const none = { value: null, source: security.source };
    const insecure = { value: true, source: security.source };
    return { cacert: none, cert: none, key: none, server_name: none, insecure };
  }
  const { cacert, serverName } = security;
  const server_name = { value: serverName.value ?? null, source: serverName.source };
  if (security.type === 'tls')
    return { cacert, cert: security.cert, key: security.key, server_name };
  const none = { value: null, source: security.token.source };
  return { cacert, cert: none, key: none, server_name, token: security.token };
}

export async function testContext(given: Run, name?: string): Promise<void> {
  const run = inContext(given, name);
  const { options } = run;
  const { context: used, production } = await resolveConnection(run.environment, options);
  const status = await withDeadline(run, (client, call) =>
    (options.pin ? statusToPin(client, call) : client.cluster.status(call)).catch(
      (error: unknown) => {
        if (!hasCode(error, 'PERMISSION_DENIED')) throw error;
        return unprivilegedStatus(client, call);
      },
    ),
  );
  const { clusterId } = status;
  if (options.pin) await pinContext(run, used.value, clusterId);
  const leader = status.leaderId === '' ? 'no leader' : `${status.leaderId} leads`;
  const pinned = options.pin ? `; ${used.value} stays with cluster ${clusterId}` : '';
  await printResult(run, {
    text: escapeLine(`OK ${status.nodeId} answers, ${leader}${pinned}`),
    record: {
      context: used.value ?? null,
      production,
      node: status.nodeId,
      leader: status.leaderId || null,
      version: status.version,
      cluster: clusterId || null,
    },
  });
}

/** Prefers an endpoint with a leader, so that a survivor of a lost cluster doesn't pin the context to the old ID. */
async function statusToPin({ cluster }: KvClient, call: CallOptions) {
  const first = await cluster.status(call);
  if (first.leaderId !== '') return first;
  const all = await Promise.all(
    cluster.endpoints.map((at) => cluster.status({ ...call, at }).catch(() => first)),
  );
  return all.find(({ leaderId }) => leaderId !== '') ?? first;
}

/** Builds a partial status for users without the observe permission. The version is left empty. */
async function unprivilegedStatus(client: KvClient, call: CallOptions) {
  const leaderId = (await client.getServers(call)).find(({ isLeader }) => isLeader)?.id ?? '';
  const { nodeId } = await client.access.whoAmI(call);
  return { nodeId, leaderId, version: '', clusterId: client.clusterId ?? '' };
}

function toContextRecord(name: string, saved: SavedContext, current: string | undefined) {
  const { endpoints, cacert, cert, key, serverName, insecure, cluster, production } = saved;
  return {
    name,
    current: name === current,
    endpoints: endpoints ?? null,
    cacert: cacert ?? null,
    cert: cert ?? null,
    key: key ?? null,
    server_name: serverName ?? null,
    insecure: insecure ?? false,
    cluster: cluster ?? null,
    production: production ?? false,
    ...(saved.tokenFile && { token_file: saved.tokenFile }),
  };
}

function formatRows(rows: readonly (readonly unknown[])[]): string {
  return rows.map((row) => row.map(formatCell).map(escapeLine).join('\t')).join('\n');
}

function formatCell(value: unknown): string {
  if (value === null) return '-';
  return Array.isArray(value) ? value.join(',') : String(value);
}

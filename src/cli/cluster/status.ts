import type { mokv } from '../../api/gen/messages.js';
import {
  certificatesInForce,
  formatLeft,
  refusedFiles,
} from '../../client/administration/certificates-in-force.ts';
import type { ClusterClient } from '../../client/administration/cluster-client.ts';
import {
  attendanceOf,
  countVoters,
  quorumRecord,
  quorumText,
} from '../../client/administration/quorum.ts';
import type { CallLimits } from '../../client/connection/call-limits.ts';
import { electionTimeouts, scaled } from '../../shared/cluster/election-timeout.ts';
import { MokvError } from '../../shared/errors.ts';
import { endsSoon } from '../../shared/net/certificate-validity.ts';
import {
  count,
  formatAge,
  formatBytes,
  formatContact,
  formatDate,
} from '../../shared/text/quantity.ts';
import { buildText } from '../../shared/version.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import { withClient } from '../arguments/connection-options.ts';
import { defineCommand, type Run } from '../command-context.ts';
import { fieldLines, printResult } from '../output/output.ts';
import type { SchemaParts } from '../output/schema-parts.ts';
import { backupAge } from './backup-check.ts';
import { usageFields, usageRecord, usageSchemas } from './status-usage.ts';

const limits = {
  /**
   * How long to wait for the leader, which alone knows who is in contact. A slow leader must not
   * delay the rest.
   */
  leaderMs: 500,
} as const;

export const command = defineCommand({
  sentence: 'Show the cluster as the server that answers sees it, on one screen.',
  examples: ['mokv status', 'mokv status -o json', 'mokv -e 10.0.0.2:8400 status'],
  exitCodes: [0, 2, 5, 6],
  schema: statusSchema,
  action: printStatus,
});

async function printStatus(run: Run): Promise<void> {
  const view = await withClient(run, ({ cluster }, call) => viewOf(cluster, call));
  await printResult(run, {
    text: statusScreen(view, Date.now()),
    record: statusRecord(view),
  });
}

async function viewOf(cluster: ClusterClient, call: CallLimits): Promise<StatusView> {
  const status = await cluster.status(call);
  if (status.role === 'leader') return { status, leader: status };
  if (status.leaderAddr === '') return { status, leader: undefined };
  const deadline = Math.min(call.deadline, Date.now() + scaled(limits.leaderMs, status));
  try {
    return { status, leader: await cluster.leaderStatus({ ...call, deadline }) };
  } catch (error) {
    if (!(error instanceof MokvError) || call.signal?.aborted) throw error;
    return { status, leader: undefined };
  }
}

const dayMs = 86_400_000;

/**
 * The status of the node that answers and, if it can be reached, that of the leader, which alone
 * knows who is in contact.
 */
interface StatusView {
  readonly status: mokv.v1.StatusResponse;
  readonly leader: mokv.v1.StatusResponse | undefined;
}

/** The state of a cluster on one screen. `now` is in Unix milliseconds. */
export function statusScreen({ status, leader }: StatusView, now: number): string {
  const { leaderId, leaderAddr } = status;
  const refusals = refusedFiles(status).map(
    ({ use, reason }) => `! new ${use} files are refused: ${reason}`,
  );
  const lines = fieldLines({
    node: `${status.nodeId} (${status.role}), mokv ${buildText(status)}, up ${formatAge(status.uptimeMs)}`,
    state: stateText(status),
    alarm: status.alarms.map(({ message }) => `! ${message}`),
    leader: leaderId === '' ? 'none' : `${leaderId} at ${leaderAddr}`,
    term: termText(status),
    quorum: contactText(status, leader),
    log: logText(status),
    store: storeText(status),
    load: `${status.operationsPerSecond} ops/s, memory ${formatBytes(status.rssBytes)}`,
    ...usageFields(status),
    certificate: [certificateText(status, now), ...refusals],
    backup: backupTexts(status, now),
    cluster: status.clusterId || 'without an id yet',
    server: status.servers.map((server) => serverText(server, leaderId)),
  });
  return lines.map(escapeLine).join('\n');
}

export function statusRecord({ status, leader }: StatusView): object {
  return {
    node: {
      id: status.nodeId,
      role: status.role,
      version: status.version,
      commit: status.commit || null,
      uptime_ms: status.uptimeMs,
      ready: status.ready,
      behind: status.behind ?? null,
      lag_ms: status.lagMs ?? null,
      drained: status.drained,
      leader_contact_ms: status.leaderContactMs ?? null,
      rss_bytes: status.rssBytes,
      operations_per_second: status.operationsPerSecond,
    },
    leader: status.leaderId === '' ? null : { id: status.leaderId, addr: status.leaderAddr },
    cluster: { id: status.clusterId || null, version: status.clusterVersion || 1 },
    term: status.term,
    election_timeout_ms: status.electionTimeoutMs || electionTimeouts.defaultMs,
    quorum: contactRecord(status, leader),
    log: {
      commit_index: status.commitIndex,
      applied_index: status.appliedIndex,
      last_index: status.lastIndex,
      snapshot_index: status.snapshotIndex,
      bytes: status.logBytes,
    },
    store: {
      keys: status.keys,
      bytes: status.storeBytes,
      bytes_max: status.storeBytesMax,
      revision: status.revision,
      compacted_revision: status.compactedRevision,
    },
    ...usageRecord(status),
    certificate_expiry_ms: status.certificateExpiryMs,
    certificates: certificatesInForce(status).map(({ use, subject, validFromMs, expiryMs }) => ({
      use,
      subject,
      valid_from_ms: validFromMs,
      expiry_ms: expiryMs,
    })),
    refused_files: refusedFiles(status),
    backup: status.backup ? backupRecord(status.backup) : null,
    alarms: status.alarms.map(({ kind, subject, severity, message, remedy, sinceMs }) => ({
      kind,
      subject: subject || null,
      severity,
      message,
      remedy,
      since_ms: sinceMs,
    })),
    servers: status.servers.map(({ id, addr, voter }) => ({ id, addr, voter })),
  };
}

function termText({ term, electionTimeoutMs: ms }: mokv.v1.StatusResponse): string {
  return ms > electionTimeouts.defaultMs ? `${term}, election timeout ${ms / 1000}s` : `${term}`;
}

function contactText({ servers }: mokv.v1.StatusResponse, leader: StatusView['leader']): string {
  if (leader === undefined) return `${quorumText(countVoters(servers))} when all are in contact`;
  return quorumText(countVoters(leader.servers), attendanceOf(leader));
}

function contactRecord({ servers }: mokv.v1.StatusResponse, leader: StatusView['leader']): object {
  const quorum = quorumRecord(countVoters(leader?.servers ?? servers));
  if (leader === undefined) return { ...quorum, in_contact: null, can_lose_now: null };
  const { inContact, current } = attendanceOf(leader);
  return {
    ...quorum,
    in_contact: inContact,
    can_lose_now: Math.max(current - quorum.needed, 0),
  };
}

function stateText(status: mokv.v1.StatusResponse): string {
  const { ready, drained, leaderId, leaderContactMs, behind, lagMs } = status;
  if (drained) return '! drained';
  if (ready) return 'ready';
  if (behind && leaderId !== '' && lagMs != null) {
    return `! not ready, ${formatContact(lagMs)} behind the leader`;
  }
  const contact = leaderContactMs == null ? 'never' : `${formatContact(leaderContactMs)} ago`;
  return `! not ready, last heard from a leader: ${contact}`;
}

function storeText(status: mokv.v1.StatusResponse): string {
  const { keys, storeBytes, storeBytesMax, revision } = status;
  const most = storeBytesMax === 0 ? '' : ` of ${formatBytes(storeBytesMax)}`;
  return `${count(keys, 'key')}, ${formatBytes(storeBytes)}${most}, revision ${revision}`;
}

function logText(status: mokv.v1.StatusResponse): string {
  const { commitIndex, appliedIndex, lastIndex, snapshotIndex, logBytes } = status;
  const snapshot = snapshotIndex === 0 ? 'no snapshot' : `snapshot ${snapshotIndex}`;
  return `last ${lastIndex}, commit ${commitIndex}, applied ${appliedIndex}, ${snapshot}, ${formatBytes(logBytes)}`;
}

/** Tells when the most urgent certificate ends, and how long the others last. The server's goes without a name. */
function certificateText(status: mokv.v1.StatusResponse, now: number): string {
  const all = certificatesInForce(status);
  const first = all.find((one) => endsSoon(one, now)) ?? all[0];
  if (first === undefined) return 'none';
  const others = all
    .filter((one) => one !== first)
    .map(({ use, expiryMs }) => `${use} ${formatLeft(expiryMs - now)}`);
  const date = formatDate(first.expiryMs);
  const leftMs = first.expiryMs - now;
  const left = leftMs < dayMs ? formatAge(leftMs) : count(Math.floor(leftMs / dayMs), 'day');
  return [
    endsSoon(first, now) ? '! ' : '',
    first.use === 'server' ? '' : `${first.use} `,
    leftMs < 0 ? `ended on ${date}` : `ends in ${left}, on ${date}`,
    others.length === 0 ? '' : ` (${others.join(', ')})`,
  ].join('');
}

function backupTexts({ backup }: mokv.v1.StatusResponse, now: number): string[] {
  if (!backup) return [];
  const { state, text } = backupAge(backup, now);
  return [
    state === 'ok' ? text : `! ${text}`,
    ...(backup.failure ? [`! ${backup.failure}`] : []),
    ...(backup.failingNodes ?? []).map((id) => `! failed on ${id}: 'mokv check' tells why`),
  ];
}

function backupRecord(backup: mokv.v1.IBackupStatus): object {
  return {
    interval_ms: backup.intervalMs,
    last_success_ms: backup.lastSuccessMs || null,
    last_success_node: backup.lastSuccessNode || null,
    failure: backup.failure || null,
    failing_nodes: backup.failingNodes ?? [],
  };
}

function serverText({ id, addr, voter }: mokv.v1.IRaftServer, leaderId: string): string {
  const role = id === leaderId && id !== '' ? 'leader' : voter ? 'voter' : 'non-voter';
  return `${id} at ${addr}, ${role}`;
}

function statusSchema(parts: SchemaParts) {
  const { z, addressedSchema, alarmSchema, quorumSchema, unixMs } = parts;
  return z.object({
    node: nodeSchema(parts),
    leader: addressedSchema.nullable(),
    cluster: z.object({
      id: z
        .string()
        .nullable()
        .describe('the same on all members for ever; null until all of them know it'),
      version: z.int().describe('which rules the log follows'),
    }),
    term: z.number(),
    election_timeout_ms: z.number().describe('in force: the longest of all members'),
    quorum: quorumSchema.extend({
      in_contact: z
        .int()
        .nullable()
        .describe('voters that the leader hears from, itself included; null: no leader says'),
      can_lose_now: z.int().nullable().describe('of those that can vote, how many more may fail'),
    }),
    log: z.object({
      commit_index: z.number(),
      applied_index: z.number(),
      last_index: z.number(),
      snapshot_index: z.number().describe('0: no snapshot'),
      bytes: z.number(),
    }),
    store: z.object({
      keys: z.number(),
      bytes: z.number(),
      bytes_max: z.number().describe('above which writes are refused; 0: none'),
      revision: z.number(),
      compacted_revision: z.number().describe('later changes are known to this node'),
    }),
    ...usageSchemas(parts),
    certificate_expiry_ms: unixMs,
    certificates: z
      .array(
        z.object({
          use: z.string(),
          subject: z.string(),
          valid_from_ms: unixMs,
          expiry_ms: unixMs,
        }),
      )
      .describe(
        'those in force, the first to end first; use is "server", "peer", "ca" or "peer-ca"',
      ),
    refused_files: z
      .array(z.object({ use: z.string(), reason: z.string() }))
      .describe('changed certificate files that are not in force'),
    backup: z
      .object({
        interval_ms: z.number(),
        last_success_ms: unixMs.nullable().describe('of any node; null: there is none'),
        last_success_node: z.string().nullable(),
        failure: z.string().nullable().describe('of the last attempt of this node'),
        failing_nodes: z.array(z.string()).describe('others whose last attempt failed'),
      })
      .nullable()
      .describe('null: this node has no backup-dir'),
    alarms: z.array(alarmSchema).describe('of this node, oldest first'),
    servers: z.array(addressedSchema.extend({ voter: z.boolean() })),
  });
}

function nodeSchema({ z, commitSchema }: SchemaParts) {
  return z.object({
    id: z.string(),
    role: z.string(),
    version: z.string(),
    commit: commitSchema,
    uptime_ms: z.number(),
    ready: z.boolean().describe('knows a leader, and is neither behind nor drained'),
    behind: z.boolean().nullable().describe('knows no leader, or lags by more than a few seconds'),
    lag_ms: z.number().nullable().describe('has applied all that was committed so long ago'),
    drained: z.boolean(),
    leader_contact_ms: z
      .number()
      .nullable()
      .describe('since it heard from a leader; null: never; 0 on the leader'),
    rss_bytes: z.number(),
    operations_per_second: z.number(),
  });
}

import type { mokv } from '../../../api/gen/messages.js';
import { fetchClusterView } from '../../../client/administration/fetch-cluster-view.ts';
import {
  activeCertificates,
  formatTimeLeft,
  rejectedTlsFiles,
} from '../../../client/health/active-certificates.ts';
import {
  type Assessment,
  assess,
  findingRecord,
  headlinesOf,
} from '../../../client/health/assess.ts';
import { backupAge } from '../../../client/health/findings/backups.ts';
import { formatDisk } from '../../../client/health/findings/space.ts';
import { describeHolders, versionHoldOf } from '../../../client/health/findings/version-hold.ts';
import { roleOf } from '../../../client/health/members.ts';
import { quorumRecord, toleranceText } from '../../../client/health/quorum.ts';
import { describeState, ownState } from '../../../client/health/states.ts';
import { electionTimeouts } from '../../../shared/cluster/election-timeout.ts';
import type { MemberState } from '../../../shared/cluster/member-state.ts';
import { expiresSoon } from '../../../shared/net/certificate-validity.ts';
import {
  count,
  formatAge,
  formatBytes,
  formatDate,
  formatShortDuration,
} from '../../../shared/text/quantity.ts';
import { buildText } from '../../../shared/version.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { withDeadline } from '../../framework/arguments/connection-options.ts';
import { defineCommand, type Run } from '../../framework/command-context.ts';
import { fieldLines, printResult } from '../../framework/output/output.ts';
import type { SchemaParts } from '../../framework/output/schema-parts.ts';
import { usageFields, usageRecord, usageSchemas } from './status-usage.ts';

export const command = defineCommand({
  sentence: 'Show the status of the cluster and the responding node.',
  examples: ['mokv status', 'mokv status -o json', 'mokv -e 10.0.0.2:8400 status'],
  exitCodes: [0, 2, 5, 6],
  schema: statusSchema,
  action: printStatus,
});

async function printStatus(run: Run): Promise<void> {
  const view = await withDeadline(run, fetchClusterView);
  const assessment = assess(view);
  await printResult(run, {
    text: formatStatus(view.first, assessment),
    record: statusRecord(view.first, assessment),
  });
}

const dayMs = 86_400_000;

/** Formats a node's status and its cluster's health. */
export function formatStatus(status: mokv.v1.StatusResponse, assessment: Assessment): string {
  const { now } = assessment;
  const { leaderId, leaderAddr } = status;
  const rejections = rejectedTlsFiles(status).map(
    ({ use, reason }) => `! new ${use} files were rejected: ${reason}`,
  );
  const lines = fieldLines({
    node: `${status.nodeId} (${status.role}), mokv ${buildText(status)}, up ${formatAge(status.uptimeMs)}`,
    state: stateText(status),
    alarm: status.alarms.map(({ message }) => `! ${message}`),
    leader: leaderId === '' ? 'none' : `${leaderId} at ${leaderAddr}`,
    term: termText(status),
    quorum: toleranceText(assessment),
    log: logText(status),
    store: storeText(status),
    disk: formatDisk(status) || [],
    load: `${status.operationsPerSecond} ops/s, memory ${formatBytes(status.rssBytes)}`,
    ...usageFields(status),
    certificate: [certificateText(status, now), ...rejections],
    backup: backupTexts(status, now),
    cluster: status.clusterId || 'without an id yet',
    hold: holdTexts(assessment),
    server: status.servers.map((server) => serverText(server, assessment)),
    problem: headlinesOf(assessment).map(({ what }) => `! ${what}`),
  });
  return lines.map(escapeLine).join('\n');
}

export function statusRecord(status: mokv.v1.StatusResponse, assessment: Assessment): object {
  return {
    node: {
      id: status.nodeId,
      role: status.role,
      version: status.version,
      commit: status.commit || null,
      uptime_ms: status.uptimeMs,
      ready: status.ready,
      not_ready_reason: status.ready ? null : ownState(status),
      behind: status.behind ?? null,
      lag_ms: status.lagMs ?? null,
      drained: status.drained,
      leader_contact_ms: status.leaderContactMs ?? null,
      rss_bytes: status.rssBytes,
      operations_per_second: status.operationsPerSecond,
    },
    leader: status.leaderId === '' ? null : { id: status.leaderId, addr: status.leaderAddr },
    cluster: { id: status.clusterId || null, version: status.clusterVersion || 1 },
    hold: versionHoldOf(assessment) ?? null,
    term: status.term,
    election_timeout_ms: status.electionTimeoutMs,
    quorum: contactRecord(assessment),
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
    disk: status.diskBytes ? { bytes: status.diskBytes, free_bytes: status.diskFreeBytes } : null,
    ...usageRecord(status),
    certificate_expiry_ms: status.certificateExpiryMs,
    certificates: activeCertificates(status).map(({ use, subject, validFromMs, expiryMs }) => ({
      use,
      subject,
      valid_from_ms: validFromMs,
      expiry_ms: expiryMs,
    })),
    refused_files: rejectedTlsFiles(status),
    backup: status.backup ? backupRecord(status.backup) : null,
    alarms: status.alarms.map(({ kind, subject, severity, message, remedy, sinceMs }) => ({
      kind,
      subject: subject || null,
      severity,
      message,
      remedy,
      since_ms: sinceMs,
    })),
    servers: status.servers.map(({ id, addr, voter }) => ({
      id,
      addr,
      voter,
      state: stateOf(assessment, id),
    })),
    findings: assessment.findings.map(findingRecord),
  };
}

function termText({ term, electionTimeoutMs: ms }: mokv.v1.StatusResponse): string {
  return ms > electionTimeouts.defaultMs ? `${term}, election timeout ${ms / 1000}s` : `${term}`;
}

function contactRecord({ status, quorum }: Assessment): object {
  const isKnown = status.role === 'leader';
  return {
    ...quorumRecord(quorum.voters),
    in_contact: isKnown ? quorum.inContact : null,
    can_lose_now: isKnown ? Math.max(quorum.failureTolerance, 0) : null,
  };
}

function stateText(status: mokv.v1.StatusResponse): string {
  const { leaderContactMs, lagMs } = status;
  const state = ownState(status);
  if (state === 'healthy') return 'ready';
  if (state === 'drained') return '! drained';
  if (state === 'behind' && lagMs != null) {
    const whom = status.role === 'leader' ? '' : ' the leader';
    return `! not ready, ${formatShortDuration(lagMs)} behind${whom}`;
  }
  if (state !== 'no-leader') return `! not ready, ${describeState('it', state)}`;
  const contact = leaderContactMs == null ? 'never' : `${formatShortDuration(leaderContactMs)} ago`;
  return `! not ready, last leader contact: ${contact}`;
}

function storeText(status: mokv.v1.StatusResponse): string {
  const { keys, storeBytes, storeBytesMax, revision } = status;
  const limit = storeBytesMax === 0 ? '' : ` of ${formatBytes(storeBytesMax)}`;
  return `${count(keys, 'key')}, ${formatBytes(storeBytes)}${limit}, revision ${revision}`;
}

function logText(status: mokv.v1.StatusResponse): string {
  const { commitIndex, appliedIndex, lastIndex, snapshotIndex, logBytes } = status;
  const snapshot = snapshotIndex === 0 ? 'no snapshot' : `snapshot ${snapshotIndex}`;
  return `last ${lastIndex}, commit ${commitIndex}, applied ${appliedIndex}, ${snapshot}, ${formatBytes(logBytes)}`;
}

/**
 * Formats the expiry of the most urgent certificate, followed by the time left on the others. The first certificate is
 * unlabeled if it is the server certificate.
 */
function certificateText(status: mokv.v1.StatusResponse, now: number): string {
  const all = activeCertificates(status);
  const first = all.find((one) => expiresSoon(one, now)) ?? all[0];
  if (first === undefined) return 'none';
  const others = all
    .filter((one) => one !== first)
    .map(({ use, expiryMs }) => `${use} ${formatTimeLeft(expiryMs - now)}`);
  const date = formatDate(first.expiryMs);
  const leftMs = first.expiryMs - now;
  const left = leftMs < dayMs ? formatAge(leftMs) : count(Math.floor(leftMs / dayMs), 'day');
  return [
    expiresSoon(first, now) ? '! ' : '',
    first.use === 'server' ? '' : `${first.use} `,
    leftMs < 0 ? `expired on ${date}` : `expires in ${left}, on ${date}`,
    others.length === 0 ? '' : ` (${others.join(', ')})`,
  ].join('');
}

function backupTexts({ backup }: mokv.v1.StatusResponse, now: number): string[] {
  if (!backup) return [];
  const { state, text } = backupAge(backup, now);
  return [
    state === 'ok' ? text : `! ${text}`,
    ...(backup.failure ? [`! ${backup.failure}`] : []),
    ...(backup.failingNodes ?? []).map((id) => `! failed on ${id}: run 'mokv check' for details`),
  ];
}

function holdTexts(assessment: Assessment): string[] {
  const hold = versionHoldOf(assessment);
  return hold ? [`can go back to mokv ${hold.release}, held by ${describeHolders(hold)}`] : [];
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

function serverText(server: mokv.v1.IRaftServer, assessment: Assessment): string {
  const state = stateOf(assessment, server.id);
  const remark = state === 'healthy' ? '' : ` (${state})`;
  return `${server.id} at ${server.addr}, ${roleOf(assessment.status, server)}${remark}`;
}

function stateOf({ members }: Assessment, id: string | null | undefined): MemberState {
  return members.find((member) => member.id === id)?.state ?? 'unknown';
}

function statusSchema(parts: SchemaParts) {
  const { z, addressedSchema, alarmSchema, quorumSchema, unixMs } = parts;
  return z.object({
    node: nodeSchema(parts),
    leader: addressedSchema.nullable(),
    cluster: z.object({
      id: z.string().nullable().describe('permanent cluster ID; null until all members have it'),
      version: z.int().describe('cluster version, which determines how log entries are applied'),
    }),
    hold: holdSchema(parts),
    term: z.number(),
    election_timeout_ms: z
      .number()
      .describe('effective timeout: the longest configured on any member'),
    quorum: quorumSchema.extend({
      in_contact: z
        .int()
        .nullable()
        .describe(
          'voters reachable from the leader, including itself; null if no leader responded',
        ),
      can_lose_now: z
        .int()
        .nullable()
        .describe('number of additional voter failures that the cluster can tolerate'),
    }),
    log: z.object({
      commit_index: z.number(),
      applied_index: z.number(),
      last_index: z.number(),
      snapshot_index: z.number().describe('0 if there is no snapshot'),
      bytes: z.number(),
    }),
    store: z.object({
      keys: z.number(),
      bytes: z.number(),
      bytes_max: z.number().describe('size above which writes are rejected; 0 means unlimited'),
      revision: z.number(),
      compacted_revision: z
        .number()
        .describe('last compacted revision; this node has the history of all later revisions'),
    }),
    disk: diskSchema(parts),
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
        'active certificates, earliest expiry first; use is "server", "peer", "ca" or "peer-ca"',
      ),
    refused_files: z
      .array(z.object({ use: z.string(), reason: z.string() }))
      .describe('changed certificate files that the node rejected'),
    backup: z
      .object({
        interval_ms: z.number(),
        last_success_ms: unixMs
          .nullable()
          .describe('last successful backup on any node; null if none'),
        last_success_node: z.string().nullable(),
        failure: z.string().nullable().describe("error from this node's last attempt"),
        failing_nodes: z.array(z.string()).describe('other nodes whose last attempt failed'),
      })
      .nullable()
      .describe('null if this node has no backup-dir'),
    alarms: z.array(alarmSchema).describe("this node's alarms, oldest first"),
    servers: z.array(addressedSchema.extend({ voter: z.boolean(), state: parts.stateSchema })),
    findings: parts.findingsSchema,
  });
}

function diskSchema({ z }: SchemaParts) {
  return z
    .object({ bytes: z.number(), free_bytes: z.number() })
    .nullable()
    .describe("the data directory's file system; null if unknown");
}

function holdSchema({ z }: SchemaParts) {
  return z
    .object({
      members: z.array(z.string()).describe('members that have hold-version'),
      unreachable: z
        .array(z.string())
        .describe('if none is known to have it, the members that are down and keep the version'),
      release: z.string().describe('oldest release that the cluster can go back to'),
    })
    .nullable()
    .describe('null if the cluster version is not held');
}

function nodeSchema({ z, commitSchema }: SchemaParts) {
  return z.object({
    id: z.string(),
    role: z.string(),
    version: z.string(),
    commit: commitSchema,
    uptime_ms: z.number(),
    ready: z.boolean().describe('whether the node has a leader and is neither behind nor drained'),
    not_ready_reason: z
      .string()
      .nullable()
      .describe('reason code, such as "replaying"; null if ready'),
    behind: z
      .boolean()
      .nullable()
      .describe('whether the node has no leader or lags by more than a few seconds'),
    lag_ms: z
      .number()
      .nullable()
      .describe(
        'replication lag: the node has applied every entry committed at least this many milliseconds ago',
      ),
    drained: z.boolean(),
    leader_contact_ms: z
      .number()
      .nullable()
      .describe('time since the last leader contact; null if never, 0 on the leader'),
    rss_bytes: z.number(),
    operations_per_second: z.number(),
  });
}

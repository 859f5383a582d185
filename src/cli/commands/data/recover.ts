import type { OfflineData } from '../../../node/start/offline/offline-data.ts';
import {
  planRecovery,
  type Recoverable,
  recover,
  toRecoverable,
} from '../../../node/start/offline/recover-data.ts';
import { readUnenforcedCrl } from '../../../node/start/unenforced-crl.ts';
import { checkDirectory } from '../../../node/storage/check-access.ts';
import { oldestReleaseFor } from '../../../shared/cluster/version-hold.ts';
import { formatHostPort } from '../../../shared/net/host-port.ts';
import { count } from '../../../shared/text/quantity.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import { targetLine } from '../../../terminal/target-line.ts';
import { confirm, confirmFlags, requireConfirmable } from '../../framework/arguments/confirm.ts';
import { defineCommand, type LocalRun } from '../../framework/command-context.ts';
import { printNote, printResult, printWarning, writeLines } from '../../framework/output/output.ts';
import {
  clusterRecord,
  formatManagedNextStep,
  formatPosition,
  loadData,
  locationFlags,
  newClusterShape,
  positionRecord,
  positionSchema,
  resolveLocation,
  warnAboutPolicy,
} from './directory.ts';

const flags = [...confirmFlags, ...locationFlags()];

export const recoverCommand = defineCommand({
  sentence: 'Force a new single-node cluster after a permanent loss of quorum.',
  examples: ['mokv data recover', 'mokv data recover --data-dir /var/lib/mokv -y'],
  exitCodes: [0, 1, 2, 4, 9],
  notes: `Applies every log entry on disk, acknowledged or not. Values, leases and request IDs are preserved, and the
revision jumps far ahead. Do not start other survivors with their old data if they could form a quorum without
this node: you would have two clusters. The previous data is kept in a subdirectory.`,
  flags,
  connection: 'none',
  schema: (parts) => {
    const { z, revisionSchema } = parts;
    return z.object({
      ...newClusterShape(parts),
      rev_before: revisionSchema,
      last: positionSchema(parts).describe('last log entry included in the recovered data'),
      removed: z.array(z.string()).describe('members removed from the cluster'),
      aside: z.string().describe('directory that holds the previous data'),
    });
  },
  action: recoverData,
});

async function recoverData(run: LocalRun<typeof flags>): Promise<void> {
  requireConfirmable(run, 'creating a new cluster from this node');
  const { config } = await resolveLocation(run);
  const data = await loadData(run).then(toRecoverable);
  await checkDirectory(data.dataDir);
  const node = {
    address: formatHostPort(config.advertised.rpc),
    holdsVersion: config.holdsVersion,
    listed: await readUnenforcedCrl(config),
  };
  const plan = planRecovery(data, node, Math.random, unixTimeMs());
  const keys = plan.state.items.size;
  if (!run.options.quiet) await writeLines(run.stderr, describeConsequences(data, keys));
  await warnIfRaised(run, data.state.cluster?.version, plan.cluster.version);
  const target = targetLine(`directory ${data.dataDir}`, data.cluster?.id);
  await confirm(run, `Create a new cluster with ${data.nodeId} as its only member?`, target);
  const aside = await recover(data, plan);
  const { nodeId } = data;
  const { revision } = plan.state;
  await printResult(run, {
    lines: [
      `OK ${nodeId} is cluster ${plan.cluster.id}, with ${count(keys, 'key')} of revision ${revision}`,
      `the previous data is in ${aside}`,
      (await formatManagedNextStep(config, nodeId)) ??
        `start the node as usual; start the other nodes with an empty data-dir and --start-join-addrs set to the bind-addr of ${nodeId}`,
    ],
    record: {
      node: nodeId,
      cluster: clusterRecord(plan.cluster),
      keys,
      rev: revision,
      rev_before: data.state.revision,
      last: positionRecord(data.last),
      removed: otherServers(data),
      aside,
    },
  });
  await printNote(
    run,
    'access files and contexts remain valid, but running clients must be restarted',
  );
  await warnAboutPolicy(run, config);
}

async function warnIfRaised(
  run: LocalRun,
  before: number | undefined,
  after: number,
): Promise<void> {
  const [old, needed] = [oldestReleaseFor(before), oldestReleaseFor(after)];
  if (old === needed) return;
  await printWarning(
    run,
    `the new cluster needs mokv ${needed} or later, so it cannot go back to ${old}`,
    'to keep the cluster version, set MOKV_HOLD_VERSION=true for this command and for the node',
  );
}

/** Describes what the recovery keeps and loses, for the confirmation prompt. */
function describeConsequences(data: Recoverable<OfflineData>, keys: number): string[] {
  const { nodeId, last } = data;
  const others = otherServers(data);
  const held = `${nodeId} has ${count(keys, 'key')} at revision ${data.state.revision}, up to ${formatPosition(last)}.`;
  if (others.length === 0) return [held];
  return [
    held,
    `Writes that only reached other nodes will be lost${unacknowledgedText(data)}.`,
    `These members will be removed, and can only rejoin with an empty data-dir: ${others.join(', ')}.`,
  ];
}

function unacknowledgedText({ last, commitIndex }: Recoverable<OfflineData>): string {
  if (commitIndex >= last.index) return '';
  const some = commitIndex === 0 ? 'the last entries' : `entries from ${commitIndex + 1} on`;
  return `, and ${some} may never have been acknowledged`;
}

function otherServers({ nodeId, servers }: Recoverable<OfflineData>): string[] {
  return servers.map(({ id }) => id).filter((id) => id !== nodeId);
}

import type { OfflineData } from '../../../node/offline/offline-data.ts';
import {
  planRecovery,
  type Recoverable,
  recover,
  recoverable,
} from '../../../node/offline/recover-data.ts';
import { formatHostPort } from '../../../shared/net/host-port.ts';
import { count } from '../../../shared/text/quantity.ts';
import { confirm, confirmFlags, requireAnswer } from '../../arguments/confirm.ts';
import { defineCommand, type LocalRun } from '../../command-context.ts';
import { printResult, writeLines } from '../../output/output.ts';
import {
  clusterRecord,
  clusterSchema,
  dataOf,
  placeFlags,
  placeOf,
  positionRecord,
  positionSchema,
  positionText,
} from './directory.ts';

const flags = [...confirmFlags, ...placeFlags()];

export const recoverCommand = defineCommand({
  sentence:
    'Make a new cluster of this node alone, when a majority of the voters is lost for good.',
  examples: ['mokv data recover', 'mokv data recover --data-dir /var/lib/mokv -y'],
  exitCodes: [0, 1, 2, 4, 9],
  notes: `Everything on the disk is taken, acknowledged or not. Values, leases and remembered requests stay; revisions
go on far above the old ones. Start no other survivor with its old data as long as a majority could come together
without this node: there would be two clusters. What the directory held is kept in a subdirectory.`,
  flags,
  connection: 'none',
  schema: (parts) => {
    const { z, revisionSchema } = parts;
    return z.object({
      node: z.string(),
      cluster: clusterSchema(parts),
      keys: z.number(),
      rev: revisionSchema,
      rev_before: revisionSchema,
      last: positionSchema(parts).describe('entry of the log that is in it'),
      removed: z.array(z.string()).describe('who is no member any more'),
      aside: z.string().describe('the directory with the data of before'),
    });
  },
  action: recoverData,
});

async function recoverData(run: LocalRun<typeof flags>): Promise<void> {
  requireAnswer(run, 'making a new cluster of this node');
  const { config } = await placeOf(run);
  const data = await dataOf(run).then(recoverable);
  const plan = planRecovery(data, formatHostPort(config.advertised.rpc), Math.random, Date.now());
  const keys = plan.state.items.size;
  if (!run.options.quiet) await writeLines(run.stderr, consequences(data, keys));
  await confirm(run, `Make a new cluster of ${data.nodeId} alone?`);
  const aside = await recover(data, plan);
  const { nodeId } = data;
  const { revision } = plan.state;
  await printResult(run, {
    lines: [
      `OK ${nodeId} is cluster ${plan.cluster.id}, with ${count(keys, 'key')} of revision ${revision}`,
      `what it held before is in ${aside}`,
      `start it as always; others join with an empty data-dir and --start-join-addrs, the bind-addr of ${nodeId}`,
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
}

/** What the user must know to decide on the recovery. */
function consequences(data: Recoverable<OfflineData>, keys: number): string[] {
  const { nodeId, last } = data;
  const others = otherServers(data);
  const held = `${nodeId} holds ${count(keys, 'key')} of revision ${data.state.revision}, up to ${positionText(last)}.`;
  if (others.length === 0) return [held];
  return [
    held,
    `What only the others had is lost${unacknowledgedText(data)}.`,
    `No members any more, and refused unless they start empty: ${others.join(', ')}.`,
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

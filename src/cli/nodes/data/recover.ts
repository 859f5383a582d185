import type { Command } from 'commander';
import { planRecovery, recover } from '../../../node/offline/recover-data.ts';
import type { ClusterIdentity } from '../../../shared/cluster-identity.ts';
import { formatHostPort } from '../../../shared/host-port.ts';
import { count } from '../../../shared/quantity.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import {
  addConfirmOptions,
  type ConfirmOptions,
  confirm,
  requireAnswer,
} from '../../arguments/confirm.ts';
import { addSubcommand } from '../../arguments/subcommands.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { type OutputOptions, printResult, write } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import {
  addPlaceOptions,
  clusterRecord,
  type DataOptions,
  type DataSummary,
  dataOf,
  dataSchemaParts,
  placeOf,
  placeText,
} from './directory.ts';

export function registerRecover(data: Command, context: CommandContext): void {
  const command = addSubcommand(data, 'recover', {
    sentence:
      'Make a new cluster of this node alone, when a majority of the voters is lost for good.',
    examples: ['mokv data recover', 'mokv data recover --data-dir /var/lib/mokv -y'],
    exitCodes: [0, 1, 2, 4, 9],
  });
  command.addHelpText('after', `\n${recoverHelp}`);
  addConfirmOptions(command);
  addPlaceOptions(command);
  addOutputOptions(command);
  command.action((options: DataOptions & ConfirmOptions) => recoverData(context, options));
}

export const recoverSchemas: SchemasOf = (parts) => {
  const { z, revisionSchema } = parts;
  const { place, cluster } = dataSchemaParts(parts);
  const recovered = z.object({
    node: z.string(),
    cluster,
    keys: z.number(),
    rev: revisionSchema,
    rev_before: revisionSchema,
    last: place.describe('entry of the log that is in it'),
    removed: z.array(z.string()).describe('who is no member any more'),
    aside: z.string().describe('the directory with the data of before'),
  });

  return { 'data recover': { json: recovered } };
};

const recoverHelp = `Everything on the disk is taken, acknowledged or not. Values, leases and remembered requests stay; revisions
go on far above the old ones. Start no other survivor with its old data as long as a majority could come together
without this node: there would be two clusters. What the directory held is kept in a subdirectory.`;

async function recoverData(
  context: CommandContext,
  options: DataOptions & ConfirmOptions,
): Promise<void> {
  requireAnswer(context, options, 'making a new cluster of this node');
  const { config } = await placeOf(context, options);
  const data = await dataOf(context, options);
  const plan = planRecovery(data, formatHostPort(config.advertised.rpc), Math.random);
  await announce(context, options, recoveryText(data));
  await confirm(context, options, `Make a new cluster of ${data.nodeId} alone?`);
  const aside = await recover(data, plan);
  const after = { cluster: plan.cluster, revision: plan.state.revision, aside };
  await printResult(context, options, {
    text: recoveredText(data, after),
    record: recoveredRecord(data, after),
  });
}

/** Prints to stderr, because it is no result. */
async function announce(
  { stderr }: CommandContext,
  { quiet }: OutputOptions,
  text: string,
): Promise<void> {
  if (!quiet) await write(stderr, `${text}\n`);
}

/** The new cluster. */
interface Recovered {
  readonly cluster: ClusterIdentity;
  readonly revision: number;
  /** The directory that has the old data. */
  readonly aside: string;
}

/** What the user must know to decide on the recovery. */
function recoveryText(data: DataSummary): string {
  const { nodeId, last, store } = data;
  const others = otherServers(data);
  const held = `${nodeId} holds ${count(store.keys, 'key')} of revision ${store.revision}, up to ${placeText(last)}.`;
  if (others.length === 0) return escapeLine(held);
  const lines = [
    held,
    `What only the others had is lost${unacknowledgedText(data)}.`,
    `No members any more, and refused unless they start empty: ${others.join(', ')}.`,
  ];
  return lines.map(escapeLine).join('\n');
}

function recoveredText(
  { nodeId, store }: DataSummary,
  { cluster, revision, aside }: Recovered,
): string {
  const lines = [
    `OK ${nodeId} is cluster ${cluster.id}, with ${count(store.keys, 'key')} of revision ${revision}`,
    `what it held before is in ${aside}`,
    `start it as always; others join with an empty data-dir and --start-join-addrs, the bind-addr of ${nodeId}`,
  ];
  return lines.map(escapeLine).join('\n');
}

function recoveredRecord(data: DataSummary, { cluster, revision, aside }: Recovered): object {
  return {
    node: data.nodeId,
    cluster: clusterRecord(cluster),
    keys: data.store.keys,
    rev: revision,
    rev_before: data.store.revision,
    last: { term: data.last.term, index: data.last.index },
    removed: otherServers(data),
    aside,
  };
}

function unacknowledgedText({ last, commitIndex }: DataSummary): string {
  if (commitIndex >= last.index) return '';
  const some = commitIndex === 0 ? 'the last entries' : `entries from ${commitIndex + 1} on`;
  return `, and ${some} may never have been acknowledged`;
}

function otherServers({ nodeId, servers }: DataSummary): string[] {
  return servers.map(({ id }) => id).filter((id) => id !== nodeId);
}

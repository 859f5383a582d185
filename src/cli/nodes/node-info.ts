import type { Command } from 'commander';
import type { mokv } from '../../api/gen/messages.js';
import { formatBytes, formatDays } from '../../shared/quantity.ts';
import { buildText } from '../../shared/version.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import {
  addConnectionOptions,
  type ClientCommandOptions,
  withClient,
} from '../arguments/connection-options.ts';
import { parseWholeNumber } from '../arguments/flags.ts';
import { nodeNamed } from '../arguments/node-targets.ts';
import { addSubcommand } from '../arguments/subcommands.ts';
import type { CommandContext, SchemasOf } from '../command-context.ts';
import { printResult } from '../output/output.ts';
import { addOutputOptions } from '../output/output-options.ts';

export function registerInfo(node: Command, context: CommandContext): void {
  const command = addSubcommand(node, 'info', {
    sentence: 'Show process, configuration, certificates and last log lines of a node.',
    examples: ['mokv node info', 'mokv node info n2 --log 50', 'mokv node info n2 -j'],
    exitCodes: [0, 2, 3, 5, 6],
  });
  command.argument('[node]', 'name of the node (by default the one that answers)');
  command.option('--log <n>', 'its last n log lines, too; at most 500', parseWholeNumber);
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((id: string | undefined, options: InfoOptions) =>
    printNodeInfo(context, id, options),
  );
}

export const infoSchemas: SchemasOf = ({ z, commitSchema, unixMs }) => {
  const certificate = z.object({
    use: z.string().describe('"server", "peer" or "ca"'),
    subject: z.string(),
    expiry_ms: unixMs,
  });

  const info = z.object({
    id: z.string(),
    version: z.string(),
    commit: commitSchema,
    node_version: z.string().describe('of Node.js'),
    pid: z.number(),
    rss_bytes: z.number(),
    heap_bytes: z.number(),
    loop_delay_p99_us: z.number().describe('how late the event loop was in the last second'),
    log_level: z.string(),
    certificates: z.array(certificate),
    configuration: z.record(z.string(), z.string()).describe('without secrets'),
    log: z.array(z.string()).describe('the last lines, as many as were asked for'),
  });

  return { 'node info': { json: info } };
};

interface InfoOptions extends ClientCommandOptions {
  readonly log?: number;
}

async function printNodeInfo(
  context: CommandContext,
  id: string | undefined,
  options: InfoOptions,
): Promise<void> {
  const info = await withClient(context, options, async ({ cluster }, call) => {
    const at = id === undefined ? undefined : (await nodeNamed(cluster, id, call)).at;
    return cluster.nodeInfo(options.log ?? 0, { ...call, at });
  });
  const now = Date.now();
  await printResult(context, options, {
    text: nodeInfoScreen(info, now),
    record: nodeInfoRecord(info),
  });
}

type NodeInfo = mokv.v1.NodeInfoResponse;

/** Facts about a node, then its configuration, then its log. `now` is in Unix milliseconds. */
function nodeInfoScreen(info: NodeInfo, now: number): string {
  const { nodeId, nodeVersion, pid, rssBytes, heapBytes } = info;
  const facts: readonly (readonly [name: string, text: string])[] = [
    ['node', `${nodeId}, mokv ${buildText(info)}, Node.js ${nodeVersion}, process ${pid}`],
    ['memory', `${formatBytes(rssBytes)}, heap ${formatBytes(heapBytes)}`],
    ['event loop', `late by ${(info.loopDelayP99Us / 1000).toFixed(1)}ms at most`],
    ['log level', info.logLevel],
    ...info.certificates.map(
      ({ use, subject, expiryMs }) =>
        ['certificate', `${use}, ${subject}, ${formatDays((expiryMs ?? 0) - now)}`] as const,
    ),
  ];
  const configuration = Object.entries(info.configuration).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const lines = [
    ...facts.map(([name, text]) => `${`${name}:`.padEnd(13)}${text}`),
    ...configuration.map(([key, value]) => `  ${key} = ${value}`),
    ...info.log,
  ];
  return lines.map(escapeLine).join('\n');
}

/** The same facts as JSON. */
function nodeInfoRecord(info: NodeInfo): object {
  return {
    id: info.nodeId,
    version: info.version,
    commit: info.commit || null,
    node_version: info.nodeVersion,
    pid: info.pid,
    rss_bytes: info.rssBytes,
    heap_bytes: info.heapBytes,
    loop_delay_p99_us: info.loopDelayP99Us,
    log_level: info.logLevel,
    certificates: info.certificates.map(({ use, subject, expiryMs }) => ({
      use,
      subject,
      expiry_ms: expiryMs,
    })),
    configuration: info.configuration,
    log: info.log,
  };
}

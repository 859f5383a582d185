import type { mokv } from '../../../api/gen/messages.js';
import { formatBytes, formatDays } from '../../../shared/text/quantity.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import { buildText } from '../../../shared/version.ts';
import { argument, flag, parseWholeNumber } from '../../framework/arguments/flags.ts';
import { defineCommand, type Run } from '../../framework/command-context.ts';
import { fieldLines, printResult } from '../../framework/output/output.ts';
import { callNode } from '../shared/call-nodes.ts';

const flags = [flag('--log <n>', 'include the last n log lines (at most 500)', parseWholeNumber)];

export const infoCommand = defineCommand({
  sentence: "Show a node's process details, settings, certificates and recent logs.",
  examples: ['mokv node info', 'mokv node info n2 --log 50', 'mokv node info n2 -j'],
  exitCodes: [0, 2, 3, 5, 6],
  arguments: [argument('[node]', 'node name (defaults to the node you are connected to)')],
  flags,
  schema: ({ z, commitSchema, unixMs }) => {
    const certificate = z.object({
      use: z.string().describe('"server", "peer" or "ca"'),
      subject: z.string(),
      expiry_ms: unixMs,
    });
    return z.object({
      id: z.string(),
      version: z.string(),
      commit: commitSchema,
      node_version: z.string().describe('Node.js version'),
      pid: z.number(),
      rss_bytes: z.number(),
      heap_bytes: z.number(),
      loop_delay_p99_us: z.number().describe('p99 event loop delay over the last second'),
      log_level: z.string(),
      certificates: z.array(certificate),
      configuration: z
        .record(z.string(), z.string())
        .describe('effective settings, without secrets'),
      log: z.array(z.string()).describe('recent log lines, as requested with --log'),
    });
  },
  action: printNodeInfo,
});

async function printNodeInfo(run: Run<typeof flags>, id?: string): Promise<void> {
  const { log = 0 } = run.options;
  const info = await callNode(run, id, ({ cluster }, call) => cluster.nodeInfo(log, call));
  await printResult(run, { lines: infoLines(info, unixTimeMs()), record: nodeInfoRecord(info) });
}

type NodeInfo = mokv.v1.NodeInfoResponse;

/** Formats a node's process details, configuration and recent log lines. `now` is in Unix milliseconds. */
function infoLines(info: NodeInfo, now: number): string[] {
  const { nodeId, nodeVersion, pid, rssBytes, heapBytes } = info;
  const facts = fieldLines({
    node: `${nodeId}, mokv ${buildText(info)}, Node.js ${nodeVersion}, process ${pid}`,
    memory: `${formatBytes(rssBytes)}, heap ${formatBytes(heapBytes)}`,
    'event loop': `late by ${(info.loopDelayP99Us / 1000).toFixed(1)}ms at most`,
    'log level': info.logLevel,
    certificate: info.certificates.map(
      ({ use, subject, expiryMs }) => `${use}, ${subject}, ${formatDays((expiryMs ?? 0) - now)}`,
    ),
  });
  const configuration = Object.entries(info.configuration).toSorted(([a], [b]) => (a < b ? -1 : 1));
  return [...facts, ...configuration.map(([key, value]) => `  ${key} = ${value}`), ...info.log];
}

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

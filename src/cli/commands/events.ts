import { setTimeout as delay } from 'node:timers/promises';
import type { mokv } from '../../api/gen/messages.js';
import type { ClusterClient } from '../../client/administration/cluster-client.ts';
import type { NodeCallOptions } from '../../client/kv-api.ts';
import { LinkedAbortController } from '../../shared/async/abort.ts';
import { formatEvent } from '../../shared/events/format-event.ts';
import {
  collapseElections,
  ElectionFilter,
  formatRepeats,
  type Repeated,
} from '../../shared/events/repeated-elections.ts';
import { orFailure } from '../../shared/failures.ts';
import { parseSince } from '../framework/arguments/as-of-options.ts';
import { withDeadline } from '../framework/arguments/connection-options.ts';
import { flag, parseWholeNumber } from '../framework/arguments/flags.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { isJson, printData, writeLines } from '../framework/output/output.ts';
import {
  callEach,
  failuresOf,
  listNodes,
  type NodeTarget,
  resolveNode,
  successesOf,
  throwFailure,
} from './shared/call-nodes.ts';

const limits = { retryMs: 1000 } as const;

const transientCodes = ['UNAVAILABLE', 'DEADLINE_EXCEEDED', 'RESOURCE_EXHAUSTED'] as const;

const flags = [
  flag(
    '--since <duration>',
    'only events newer than a duration, or a time such as 14:30 (defaults to all events)',
    parseSince,
  ),
  flag('-n, --last <n>', 'only the last n past events', parseWholeNumber),
  flag('-f, --follow', 'stream new events until interrupted'),
  flag('--node <node>', 'only events from this node'),
];

export const command = defineCommand({
  sentence: 'Show cluster events from all nodes in chronological order.',
  examples: [
    'mokv events --since 1h',
    'mokv events -f',
    'mokv events -n 20 --node n2',
    'mokv events -j | jq \'select(.type == "leader")\'',
  ],
  exitCodes: [0, 2, 3, 5, 6],
  flags,
  schema: ({ z, unixMs }) =>
    z.object({
      time_ms: unixMs,
      node: z.string().describe('the node that reported the event'),
      cursor: z
        .number()
        .describe(
          'per-node sequence number; resets to 1 on restart, and admin events saved before the restart are numbered first',
        ),
      type: z.string().describe('"leader", "election", "member-failed" and so on'),
      text: z.string(),
      cause: z.string().nullable().describe('null if unknown'),
      fields: z.record(z.string(), z.string()),
    }),
  traits: ({ follow }) => ({ isPaged: !follow, isFollowing: follow === true }),
  action: printEvents,
});

type ClusterEvent = mokv.v1.ClusterEvent;
type Row = Repeated<ClusterEvent>;

/** Prints past events from all nodes in chronological order, then streams new ones if --follow is set. */
async function printEvents(run: Run<typeof flags>): Promise<void> {
  const { options } = run;
  await withDeadline(run, async ({ cluster }, call) => {
    const { node } = options;
    const targets =
      node === undefined
        ? await listNodes(cluster, call)
        : [await resolveNode(cluster, node, call)];
    const outcomes = await callEach(targets, ({ at }) => fetchPastEvents(cluster, { ...call, at }));
    const answers = successesOf(outcomes);
    if (answers.length === 0) throwFailure(outcomes);
    for (const { id, failure } of failuresOf(outcomes)) {
      await note(run, `cannot get events from ${id}: ${failure.message}`);
    }
    const past = answers.flatMap(({ answer }) => answer).toSorted(byTime);
    for (const row of selectEvents(run, past)) await printEvent(run, row);
    if (!options.follow) return;
    const lastEvents = new Map(answers.map(({ id, answer }) => [id, answer.at(-1)]));
    const following = new LinkedAbortController(run.signal);
    const own = { ...run, signal: following.signal };
    try {
      await Promise.all(
        targets.map((one) => followNode(own, cluster, one, lastEvents.get(one.id))),
      );
    } finally {
      // Stop the other streams when one fails, because the REPL's client stays open.
      following.abort();
    }
  });
}

async function fetchPastEvents(
  cluster: ClusterClient,
  call: NodeCallOptions,
): Promise<ClusterEvent[]> {
  return Array.fromAsync(cluster.events({}, call));
}

function selectEvents(run: Run<typeof flags>, past: readonly ClusterEvent[]): readonly Row[] {
  const { since, last } = run.options;
  const recent = past.filter(({ timeMs }) => timeMs >= (since?.timeMs ?? 0));
  const rows = isForReader(run)
    ? collapseElections(recent, ({ nodeId }) => nodeId)
    : recent.map((event) => ({ event, repeats: [] }));
  return last === undefined ? rows : rows.slice(-last);
}

function isForReader({ stdout, options }: Run): boolean {
  return stdout.isTTY === true && !isJson(options.output);
}

/** Orders by time, preserving each node's own order within the same millisecond. */
function byTime(a: ClusterEvent, b: ClusterEvent): number {
  if (a.timeMs !== b.timeMs) return a.timeMs - b.timeMs;
  if (a.nodeId !== b.nodeId) return a.nodeId < b.nodeId ? -1 : 1;
  return a.cursor - b.cursor;
}

/** Streams the events after `printed` until interrupted. Reconnects every second if the stream fails. */
async function followNode(
  run: Run,
  cluster: ClusterClient,
  { id, at }: NodeTarget,
  printed: ClusterEvent | undefined,
): Promise<void> {
  const { signal } = run;
  let last = printed;
  let isDisconnected = false;
  const elections = isForReader(run) ? new ElectionFilter<ClusterEvent>() : undefined;
  const follow = async (): Promise<undefined> => {
    // Cursors reset when a node restarts, so after a disconnect fetch all events and deduplicate by time.
    const after = isDisconnected ? 0 : (last?.cursor ?? 0);
    for await (const event of cluster.events({ after, follow: true }, { at, signal })) {
      isDisconnected = false;
      if (last !== undefined && !isNewer(event, last)) continue;
      last = event;
      for (const row of elections?.add(event) ?? [{ event, repeats: [] }])
        await printEvent(run, row);
    }
  };
  for (;;) {
    const reason =
      (await orFailure(follow(), transientCodes))?.message ?? 'the node closed the stream';
    if (!isDisconnected) await note(run, `lost connection to ${id}: ${reason}; retrying`);
    isDisconnected = true;
    await delay(limits.retryMs, undefined, { signal });
  }
}

function isNewer(event: ClusterEvent, last: ClusterEvent): boolean {
  return event.timeMs > last.timeMs || (event.timeMs === last.timeMs && event.cursor > last.cursor);
}

/** Prints a readable sentence on a terminal. When piped, prints the raw event text, which is stable across versions. */
function printEvent(run: Run, row: Row): Promise<void> {
  const { event } = row;
  const { timeMs, nodeId, cursor, type, text, cause, fields } = event;
  const line = run.stdout.isTTY
    ? formatEvent(event) + formatRepeats(row)
    : `${text}${cause && `: ${cause}`}`;
  return printData(run, {
    lines: [`${new Date(timeMs).toISOString()}  ${nodeId}  ${type}  ${line}`],
    record: { time_ms: timeMs, node: nodeId, cursor, type, text, cause: cause || null, fields },
  });
}

async function note({ stderr, options }: Run, text: string): Promise<void> {
  if (!options.quiet) await writeLines(stderr, [text]);
}

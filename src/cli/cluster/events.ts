import { setTimeout as delay } from 'node:timers/promises';
import { type Command, Option } from 'commander';
import type { mokv } from '../../api/gen/messages.js';
import type { ClusterClient } from '../../client/administration/cluster-client.ts';
import type { NodeCallOptions } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { jsonText } from '../../shared/quoted.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import {
  addConnectionOptions,
  type ClientCommandOptions,
  withClient,
} from '../arguments/connection-options.ts';
import { parseTtl, parseWholeNumber } from '../arguments/flags.ts';
import { everyNode, type NodeTarget, nodeNamed } from '../arguments/node-targets.ts';
import type { CommandContext, SchemasOf } from '../command-context.ts';
import { addHelp } from '../help/command-help.ts';
import { isJson, write } from '../output/output.ts';
import { addOutputOptions } from '../output/output-options.ts';
import { answersOf, callEach, failuresOf, throwFailure } from './call-nodes.ts';

const limits = { retryMs: 1000 } as const;

export function register(program: Command, context: CommandContext): void {
  const command = program.command('events').optionsGroup('Command:');
  addHelp(command, {
    sentence: 'Tell what happened in the cluster and why, merged from all nodes by time.',
    examples: [
      'mokv events --since 1h',
      'mokv events -f',
      'mokv events -n 20 --node n2',
      'mokv events -j | jq \'select(.type == "leader")\'',
    ],
    exitCodes: [0, 2, 3, 5, 6],
  });
  command.addOption(
    new Option('--since <duration>', 'how far back (by default all that is known)').argParser(
      parseTtl,
    ),
  );
  command.option('-n, --last <n>', 'only the last n of the past', parseWholeNumber);
  command.option('-f, --follow', 'go on until interrupted');
  command.option('--node <node>', 'only what this node tells');
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((options: EventsOptions) => printEvents(context, options));
}

export const schemas: SchemasOf = ({ z, unixMs }) => {
  const event = z.object({
    time_ms: unixMs,
    node: z.string().describe('who tells it'),
    cursor: z
      .number()
      .describe('of this node, from 1 since its start, administration of earlier starts first'),
    type: z.string().describe('"leader", "election", "member-failed" and so on'),
    text: z.string(),
    cause: z.string().nullable().describe('null: the node does not know'),
    fields: z.record(z.string(), z.string()),
  });

  return { events: { json: event } };
};

interface EventsOptions extends ClientCommandOptions {
  /** Milliseconds. */
  readonly since?: number;
  readonly last?: number;
  readonly follow?: boolean;
  readonly node?: string;
}

type ClusterEvent = mokv.v1.ClusterEvent;

/** Prints the past events of all nodes in order of time, and with --follow also the new ones. */
async function printEvents(context: CommandContext, options: EventsOptions): Promise<void> {
  const print = async (event: ClusterEvent): Promise<void> => {
    const line = isJson(options.output)
      ? jsonText(clusterEventRecord(event))
      : clusterEventText(event);
    await write(context.stdout, `${line}\n`);
  };
  const note = async (text: string): Promise<void> => {
    if (!options.quiet) await write(context.stderr, `${escapeLine(text)}\n`);
  };
  await withClient(context, options, async ({ cluster }, call) => {
    const { node } = options;
    const targets =
      node === undefined ? await everyNode(cluster, call) : [await nodeNamed(cluster, node, call)];
    const outcomes = await callEach(targets, ({ at }) => pastOf(cluster, { ...call, at }));
    const answers = answersOf(outcomes);
    if (answers.length === 0) throwFailure(outcomes);
    for (const { id, failure } of failuresOf(outcomes)) {
      await note(`${id} does not tell what it knows: ${failure.message}`);
    }
    const past = answers.flatMap(({ answer }) => answer).toSorted(byTime);
    for (const event of selectEvents(past, options)) await print(event);
    if (!options.follow) return;
    const lastEvents = new Map(answers.map(({ id, answer }) => [id, answer.at(-1)]));
    await followEvents(cluster, targets, { lastEvents, print, note, signal: call.signal });
  });
}

async function pastOf(cluster: ClusterClient, call: NodeCallOptions): Promise<ClusterEvent[]> {
  const events: ClusterEvent[] = [];
  for await (const event of cluster.events({}, call)) events.push(event);
  return events;
}

function selectEvents(
  past: readonly ClusterEvent[],
  { since, last }: EventsOptions,
): ClusterEvent[] {
  const from = since === undefined ? 0 : Date.now() - since;
  const recent = past.filter(({ timeMs }) => timeMs >= from);
  return last === undefined ? recent : recent.slice(-last);
}

/** Events of one node stay in their order when they have the same millisecond. */
function byTime(a: ClusterEvent, b: ClusterEvent): number {
  if (a.timeMs !== b.timeMs) return a.timeMs - b.timeMs;
  if (a.nodeId !== b.nodeId) return a.nodeId < b.nodeId ? -1 : 1;
  return a.cursor - b.cursor;
}

interface Following {
  /** The last event of each node that was already printed. */
  readonly lastEvents: ReadonlyMap<string, ClusterEvent | undefined>;
  readonly print: (event: ClusterEvent) => Promise<void>;
  readonly note: (text: string) => Promise<void>;
  readonly signal: AbortSignal | undefined;
}

/**
 * Prints new events of all nodes until the signal comes. A node whose stream breaks off is asked
 * again each second.
 */
async function followEvents(
  cluster: ClusterClient,
  targets: readonly NodeTarget[],
  following: Following,
): Promise<void> {
  await Promise.all(targets.map((target) => followNode(cluster, target, following)));
}

async function followNode(
  cluster: ClusterClient,
  target: NodeTarget,
  { lastEvents, print, note, signal }: Following,
): Promise<void> {
  let last = lastEvents.get(target.id);
  let isLost = false;
  const take = async (event: ClusterEvent): Promise<void> => {
    isLost = false;
    if (last !== undefined && !isNewer(event, last)) return;
    last = event;
    await print(event);
  };
  for (;;) {
    // After a restart, the cursors of a node begin again; then the time tells which events are new.
    const after = isLost ? 0 : (last?.cursor ?? 0);
    const call = { at: target.at, ...(signal === undefined ? {} : { signal }) };
    const failure = await streamFailureOf(cluster.events({ after, follow: true }, call), take);
    if (!isLost) await note(`${target.id} is lost: ${failure}; trying again`);
    isLost = true;
    await delay(limits.retryMs, undefined, signal === undefined ? {} : { signal });
  }
}

/** Handles events until the stream breaks off. @returns the reason. */
async function streamFailureOf(
  events: AsyncIterable<ClusterEvent>,
  take: (event: ClusterEvent) => Promise<void>,
): Promise<string> {
  try {
    for await (const event of events) await take(event);
    return 'it ended the stream';
  } catch (error) {
    if (error instanceof MokvError && isTransient(error)) return error.message;
    throw error;
  }
}

function isNewer(event: ClusterEvent, last: ClusterEvent): boolean {
  return event.timeMs > last.timeMs || (event.timeMs === last.timeMs && event.cursor > last.cursor);
}

function isTransient({ code }: MokvError): boolean {
  return code === 'UNAVAILABLE' || code === 'DEADLINE_EXCEEDED' || code === 'RESOURCE_EXHAUSTED';
}

/** "2026-01-01T12:01:02.123Z  n1  leader  n1 leads term 7: no heartbeat for 1.2 s" */
function clusterEventText({ timeMs, nodeId, type, text, cause }: ClusterEvent): string {
  const why = cause === '' ? '' : `: ${cause}`;
  return escapeLine(`${new Date(timeMs).toISOString()}  ${nodeId}  ${type}  ${text}${why}`);
}

/** The event as JSON. */
function clusterEventRecord(event: ClusterEvent): object {
  const { timeMs, nodeId, cursor, type, text, cause, fields } = event;
  return { time_ms: timeMs, node: nodeId, cursor, type, text, cause: cause || null, fields };
}

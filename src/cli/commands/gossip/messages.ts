import { isUtf8 } from 'node:buffer';
import type { mokv } from '../../../api/gen/messages.js';
import { hasCode } from '../../../shared/failures.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { withDeadline } from '../../framework/arguments/connection-options.ts';
import { argument, flag } from '../../framework/arguments/flags.ts';
import { readValue } from '../../framework/arguments/read-input.ts';
import { defineCommand, type Run } from '../../framework/command-context.ts';
import { printData, printResult } from '../../framework/output/output.ts';
import { poolCells, poolMemberSchema, poolRecord } from './pool-member.ts';

const limits = {
  /** Tolerance for the server timing out the stream slightly before the client's deadline. */
  earlyMs: 50,
} as const;

const payloadArgument = argument(
  '[payload]',
  'payload data; - reads from stdin, @FILE from a file',
);

const eventsFlags = [flag('-f, --follow', 'stream events until interrupted')];

export const eventsCommand = defineCommand({
  sentence: 'Stream new gossip events until --timeout elapses.',
  examples: ['mokv gossip events -f', 'mokv gossip events --timeout 1m -j'],
  exitCodes: [0, 2, 5, 6],
  flags: eventsFlags,
  schema: (parts) => {
    const { z, unixMs } = parts;
    return z.object({
      time_ms: unixMs,
      type: z.string(),
      member: poolMemberSchema(parts).optional(),
      name: z.string().optional().describe('user event name'),
      payload: z.string().optional().describe('user event payload, if valid UTF-8'),
      payload_b64: z.string().optional().describe('Base64-encoded payload, if not valid UTF-8'),
    });
  },
  traits: { isFollowing: true },
  action: followEvents,
});

export const eventCommand = defineCommand({
  sentence: 'Broadcast a user event, visible to `mokv gossip events` and Serf agents.',
  examples: ['mokv gossip event deploy v2', 'mokv gossip event deploy - < notes.txt'],
  exitCodes: [0, 2, 4, 5, 6],
  arguments: [argument('<name>', 'name of the event'), payloadArgument],
  schema: ({ z }) => z.object({ name: z.string(), bytes: z.int() }),
  action: sendEvent,
});

export const queryCommand = defineCommand({
  sentence: 'Query all members and print their acks and any Serf agent responses.',
  examples: ['mokv gossip query uptime', 'mokv gossip query load 5m -j'],
  exitCodes: [0, 2, 4, 5, 6],
  arguments: [argument('<name>', 'name of the query'), payloadArgument],
  schema: ({ z }) =>
    z.object({
      name: z.string(),
      type: z
        .string()
        .describe('"ack" if the query was received, "response" for a reply with a payload'),
      payload: z.string().optional().describe('the payload, if valid UTF-8'),
      payload_b64: z.string().optional().describe('Base64-encoded payload, if not valid UTF-8'),
    }),
  action: queryPool,
});

/** Prints each event as it arrives. Without --follow, exits successfully when --timeout elapses. */
async function followEvents(run: Run<typeof eventsFlags>): Promise<void> {
  await withDeadline(run, async ({ gossip }, { perfDeadline, signal }) => {
    const until = run.options.follow ? Number.POSITIVE_INFINITY : perfDeadline;
    try {
      for await (const event of gossip.events({ perfDeadline: until, signal })) {
        await printData(run, { text: eventText(event), record: eventRecord(event) });
      }
    } catch (error) {
      const isTimeout = hasCode(error, 'DEADLINE_EXCEEDED');
      if (!isTimeout || performance.now() < perfDeadline - limits.earlyMs) throw error;
    }
  });
}

async function sendEvent(run: Run, name: string, given?: string): Promise<void> {
  const payload = await readPayload(run, given);
  await withDeadline(run, ({ gossip }, call) => gossip.sendEvent(name, payload, call));
  await printResult(run, { text: 'OK', record: { name, bytes: payload.length } });
}

/** Prints each response as it arrives. */
async function queryPool(run: Run, query: string, given?: string): Promise<void> {
  const payload = await readPayload(run, given);
  await withDeadline(run, async ({ gossip }, call) => {
    for await (const response of gossip.query(query, payload, call)) {
      const { name, type } = response;
      const isResponse = type === 'response';
      const record = { name, type, ...(isResponse ? payloadRecord(response.payload) : {}) };
      const cells = [name, type, ...(isResponse ? [payloadText(response.payload)] : [])];
      await printData(run, { text: cells.map(escapeLine).join('\t'), record });
    }
  });
}

/** Reads the payload argument, which supports `@file` and `-` like the value in `mokv set`. */
async function readPayload(run: Run, given?: string): Promise<Uint8Array> {
  if (given === undefined) return new Uint8Array();
  return await readValue(run, { argument: given, isLiteral: false, isBase64: false });
}

/** Formats an event as one line: time, type, and the member or user event details. */
function eventText({ timeMs, type, member, name, payload }: mokv.v1.PoolEvent): string {
  const time = new Date(timeMs).toISOString();
  const what = type === 'user' ? [name, payloadText(payload)] : poolCells(member ?? {});
  return [time, type, ...what].map(escapeLine).join('\t');
}

function eventRecord({ timeMs, type, member, name, payload }: mokv.v1.PoolEvent): object {
  if (type !== 'user') return { time_ms: timeMs, type, member: poolRecord(member ?? {}) };
  return { time_ms: timeMs, type, name, ...payloadRecord(payload) };
}

function payloadRecord(payload: Uint8Array): object {
  return isUtf8(payload)
    ? { payload: payloadText(payload) }
    : { payload_b64: payloadText(payload) };
}

/** The payload as text, or in Base64 when it is not UTF-8. */
function payloadText(payload: Uint8Array): string {
  const bytes = Buffer.from(payload);
  return bytes.toString(isUtf8(bytes) ? 'utf8' : 'base64');
}

import { isUtf8 } from 'node:buffer';
import type { Command } from 'commander';
import type { mokv } from '../../../api/gen/messages.js';
import { MokvError } from '../../../shared/errors.ts';
import { jsonText } from '../../../shared/quoted.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import {
  addConnectionOptions,
  type ClientCommandOptions,
  withClient,
} from '../../arguments/connection-options.ts';
import { readValue } from '../../arguments/read-input.ts';
import { addSubcommand } from '../../arguments/subcommands.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { isJson, printResult, write } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import { poolCells, poolMemberSchema, poolRecord } from './pool-member.ts';

const limits = {
  /** The timer of the server may end the stream a moment before the deadline of this process. */
  earlyMs: 50,
} as const;

export function registerEvents(gossip: Command, context: CommandContext): void {
  const command = addSubcommand(gossip, 'events', {
    sentence: 'Print what happens in the pool from now on, until --timeout is over.',
    examples: ['mokv gossip events -f', 'mokv gossip events --timeout 1m -j'],
    exitCodes: [0, 2, 5, 6],
  });
  command.option('-f, --follow', 'go on until interrupted');
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((options: EventsOptions) => followEvents(context, options));
}

export function registerEvent(gossip: Command, context: CommandContext): void {
  const command = addSubcommand(gossip, 'event', {
    sentence: 'Send an event to all members, which `mokv gossip events` and Serf agents see.',
    examples: ['mokv gossip event deploy v2', 'mokv gossip event deploy - < notes.txt'],
    exitCodes: [0, 2, 4, 5, 6],
  });
  addMessageArguments(command, 'event');
  command.action((name: string, payload: string | undefined, options: ClientCommandOptions) =>
    sendEvent(context, { name, payload }, options),
  );
}

export function registerQuery(gossip: Command, context: CommandContext): void {
  const command = addSubcommand(gossip, 'query', {
    sentence: 'Ask all members, and print who got it and what Serf agents answer.',
    examples: ['mokv gossip query uptime', 'mokv gossip query load 5m -j'],
    exitCodes: [0, 2, 4, 5, 6],
  });
  addMessageArguments(command, 'query');
  command.action((name: string, payload: string | undefined, options: ClientCommandOptions) =>
    queryPool(context, { name, payload }, options),
  );
}

export const messageSchemas: SchemasOf = (parts) => {
  const { z, unixMs } = parts;
  const event = z.object({
    time_ms: unixMs,
    type: z.string(),
    member: poolMemberSchema(parts).optional(),
    name: z.string().optional().describe('of a user event'),
    payload: z.string().optional().describe('of a user event, when it is UTF-8'),
    payload_b64: z.string().optional().describe('else the payload in Base64'),
  });

  const answer = z.object({
    name: z.string(),
    type: z.string().describe('ack when the query came through, response with a payload'),
    payload: z.string().optional().describe('when it is UTF-8'),
    payload_b64: z.string().optional().describe('else the payload in Base64'),
  });

  return {
    'gossip events': { json: event },
    'gossip event': { json: z.object({ name: z.string(), bytes: z.int() }) },
    'gossip query': { json: answer },
  };
};

function addMessageArguments(command: Command, what: 'event' | 'query'): void {
  command.argument('<name>', `name of the ${what}`);
  command.argument('[payload]', 'what it carries; - reads it from stdin, @FILE from a file');
  addOutputOptions(command);
  addConnectionOptions(command);
}

interface EventsOptions extends ClientCommandOptions {
  readonly follow?: boolean;
}

/**
 * Prints each event as it arrives. Without --follow, the end of --timeout ends the command without
 * an error.
 */
async function followEvents(context: CommandContext, options: EventsOptions): Promise<void> {
  await withClient(context, options, async ({ gossip }, { deadline, signal }) => {
    const until = options.follow ? Number.POSITIVE_INFINITY : deadline;
    try {
      for await (const event of gossip.events({ deadline: until, signal })) {
        const line = isJson(options.output) ? jsonText(eventRecord(event)) : eventText(event);
        await write(context.stdout, `${line}\n`);
      }
    } catch (error) {
      const isOver = error instanceof MokvError && error.code === 'DEADLINE_EXCEEDED';
      if (!isOver || Date.now() < deadline - limits.earlyMs) throw error;
    }
  });
}

/** An event or a query. The payload may name a file or stdin, as the value of `mokv set`. */
interface PoolMessage {
  readonly name: string;
  readonly payload: string | undefined;
}

async function sendEvent(
  context: CommandContext,
  message: PoolMessage,
  options: ClientCommandOptions,
): Promise<void> {
  const { name } = message;
  const payload = await readPayload(context, message);
  await withClient(context, options, ({ gossip }, call) => gossip.sendEvent(name, payload, call));
  await printResult(context, options, { text: 'OK', record: { name, bytes: payload.length } });
}

/** Prints each answer as it arrives. */
async function queryPool(
  context: CommandContext,
  message: PoolMessage,
  options: ClientCommandOptions,
): Promise<void> {
  const payload = await readPayload(context, message);
  await withClient(context, options, async ({ gossip }, call) => {
    for await (const answer of gossip.query(message.name, payload, call)) {
      const { name, type } = answer;
      const isAnswer = type === 'response';
      const record = { name, type, ...(isAnswer ? payloadRecord(answer.payload) : {}) };
      const cells = [name, type, ...(isAnswer ? [payloadText(answer.payload)] : [])];
      const line = isJson(options.output) ? jsonText(record) : cells.map(escapeLine).join('\t');
      await write(context.stdout, `${line}\n`);
    }
  });
}

async function readPayload(context: CommandContext, message: PoolMessage): Promise<Uint8Array> {
  const { payload } = message;
  if (payload === undefined) return new Uint8Array();
  return await readValue(context, { argument: payload, isLiteral: false, isBase64: false });
}

/** One line: the time, the type, and the member or the user event. */
function eventText({ timeMs, type, member, name, payload }: mokv.v1.PoolEvent): string {
  const time = new Date(timeMs).toISOString();
  const what = type === 'user' ? [name, payloadText(payload)] : [...poolCells(member ?? {})];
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

import { mokv } from '../../../api/gen/messages.js';
import { StrictReader } from '../../../api/strict-reader.ts';
import { messageOf } from '../../../shared/errors.ts';
import { invariant } from '../../../shared/invariant.ts';
import { bufferOf, bytesOf } from '../../../shared/keys/byte-string.ts';
import { lengthDelimitedBytes, varintBytes, writeVarint } from '../protobuf-fields.ts';
import { emptyHash, extendHash } from '../running-hash.ts';
import type { BatchTimes } from '../time/timeline.ts';
import type { Command, LoggedCommand } from './command.ts';
import { parseCommandMessage } from './command-message.ts';
import { withoutValueTypes } from './command-versions.ts';
import {
  isPlainSet,
  type PlainSet,
  PlainSetReader,
  plainSetBytes,
  writePlainSet,
} from './plain-set.ts';
import { toCommandMessage } from './to-command-message.ts';

const { Command: CommandMessage, DeleteCommand, SetCommand } = mokv.v1;

/**
 * Entry formats, stored in the first byte of a log entry's data. 0 and 1 are Go mökv's formats: an api.SetRequest or
 * api.DeleteRequest follows, which has the same bytes as our SetCommand or DeleteCommand. 2 is followed by a Round
 * message (log.proto), which only mokv reads.
 */
const formats = { set: 0, delete: 1, batch: 2 } as const;

/** Protobuf tags of mokv.v1.Round. */
const batchTags = { timeMs: 0x08, command: 0x12, elapsedMs: 0x18, aheadMs: 0x20 } as const;

/** An entry holds either a batch of commands or a single command. Go mökv nodes can read only the latter. */
export type CommandFormat = 'batch' | 'single';

/** The commands of one log entry. */
export interface LoggedBatch extends BatchTimes {
  readonly commands: readonly LoggedCommand[];
}

/** Whether a log entry holds a batch, which Go mökv nodes cannot read. */
export function isBatch(data: Uint8Array): boolean {
  return data[0] === formats.batch;
}

/** Whether Go mökv nodes can apply the command. They support only plain sets and deletes without a request ID. */
export function fitsSingle(command: Command): boolean {
  if (command.request !== undefined) return false;
  switch (command.type) {
    case 'set':
      return isPlainSet(withoutValueTypes(command));
    case 'delete':
      return command.condition === undefined && command.returnPrevious !== true;
    default:
      return false;
  }
}

/** Encodes a log entry's data. The `single` format requires exactly one command. `timeMs` is the leader's clock. */
export function encodeCommands(
  format: CommandFormat,
  commands: readonly Command[],
  timeMs: number,
  { elapsedMs, aheadMs }: Omit<BatchTimes, 'timeMs'> = {},
): Uint8Array {
  if (format === 'batch') return encodeBatch(timeMs, commands, elapsedMs, aheadMs);
  const [command, ...others] = commands;
  invariant(
    command !== undefined && others.length === 0,
    'the mökv format requires exactly one command',
  );
  return encodeSingle(command);
}

/** Encodes commands as one log entry, to be applied in order. `timeMs` is the leader's clock. */
export function encodeBatch(
  timeMs: number,
  commands: readonly Command[],
  elapsedMs = 0,
  aheadMs = 0,
): Uint8Array {
  const parts = commands.map(encodeUnlessPlain);
  let bytes = 2;
  for (const part of parts) bytes += lengthDelimitedBytes(partBytes(part));
  if (elapsedMs > 0) bytes += 1 + varintBytes(elapsedMs);
  if (aheadMs > 0) bytes += 1 + varintBytes(aheadMs);
  const data = allocateEntry(bytes + varintBytes(timeMs));
  data[0] = formats.batch;
  data[1] = batchTags.timeMs;
  let at = writeVarint(data, 2, timeMs);
  for (const part of parts) {
    data[at] = batchTags.command;
    at = writeVarint(data, at + 1, partBytes(part));
    if (part instanceof Uint8Array) {
      data.set(part, at);
      at += part.length;
    } else at = writePlainSet(data, at, part);
  }
  if (elapsedMs > 0) {
    data[at] = batchTags.elapsedMs;
    at = writeVarint(data, at + 1, elapsedMs);
  }
  if (aheadMs > 0) {
    data[at] = batchTags.aheadMs;
    at = writeVarint(data, at + 1, aheadMs);
  }
  invariant(at === data.length, 'an encoded batch must fill its buffer exactly');
  return data;
}

/** Encodes the command byte for byte as Go mökv does. */
export function encodeSingle(command: Command): Uint8Array {
  invariant(fitsSingle(command), 'the mökv format supports only plain sets and deletes');
  const { set, delete: deletion } = toCommandMessage(withoutValueTypes(command));
  return set
    ? withFormat(formats.set, SetCommand.encode(set).finish())
    : withFormat(formats.delete, DeleteCommand.encode(deletion ?? {}).finish());
}

/**
 * Decodes a log entry without throwing. An undecodable entry or an invalid command is returned as a rejection. This is
 * defensive: no mokv version writes invalid entries.
 */
export function decodeCommands(data: Uint8Array): LoggedBatch {
  const entry = Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  try {
    return decodeBody(entry[0], entry.subarray(1));
  } catch (error) {
    return rejected(`malformed command: ${messageOf(error)}`);
  }
}

/** Returns a log entry's commands if it may change the trust state. Fast enough to scan a whole log. */
export function decodeTrustCommands(data: Uint8Array): readonly LoggedCommand[] {
  if (!isBatch(data) || !mayChangeTrust(bufferOf(data).subarray(1))) return [];
  return decodeCommands(data).commands;
}

/** The field numbers of finish_restore and set_subject. Either comes first, because set_subject has no author. */
const trustFields = [11, 20];

function mayChangeTrust(body: Buffer): boolean {
  const reader = StrictReader.over(body);
  try {
    while (reader.pos < reader.len) {
      const tag = reader.uint32();
      const { pos } = reader;
      const isCommand = tag === batchTags.command && reader.uint32() > 0;
      if (isCommand && trustFields.includes(reader.uint32() >>> 3)) return true;
      reader.pos = pos;
      reader.skipType(tag & 7);
    }
  } catch {
    // The store rejects a malformed entry.
  }
  return false;
}

function encodeUnlessPlain(command: Command): PlainSet | Uint8Array {
  return isPlainSet(command) && !command.note
    ? command
    : CommandMessage.encode(toFullMessage(command)).finish();
}

function partBytes(part: PlainSet | Uint8Array): number {
  return part instanceof Uint8Array ? part.length : plainSetBytes(part);
}

/**
 * Builds the log message, including the request ID and author. The leader hashes the command here so that other nodes
 * do not have to.
 */
function toFullMessage(command: Command): mokv.v1.ICommand {
  const message = toCommandMessage(command);
  const { request, user, note, changeset } = command;
  if (request !== undefined) {
    const untyped = withoutValueTypes((command.type === 'refuse' && command.of) || command);
    const hashed = untyped === command ? message : toCommandMessage(untyped);
    const commandHash = extendHash(emptyHash, 0, CommandMessage.encode(hashed).finish());
    const { client, sequence, firstOpen } = request;
    message.request = { client: bytesOf(client), sequence, firstOpen, commandHash };
  }
  if (user) message.user = bytesOf(user);
  if (note) message.note = bytesOf(note);
  if (changeset) message.changeset = bytesOf(changeset);
  return message;
}

function withFormat(format: number, body: Uint8Array): Uint8Array {
  const data = allocateEntry(1 + body.length);
  data[0] = format;
  data.set(body, 1);
  return data;
}

/**
 * Allocates outside Node's small-buffer pool. The log retains an entry for minutes, which would pin a whole 64 KiB
 * slab.
 */
function allocateEntry(bytes: number): Buffer {
  return Buffer.allocUnsafeSlow(bytes);
}

function decodeBody(format: number | undefined, body: Buffer): LoggedBatch {
  switch (format) {
    case formats.set:
      return single(parseCommandMessage({ set: SetCommand.decode(StrictReader.over(body)) }));
    case formats.delete:
      return single(parseCommandMessage({ delete: DeleteCommand.decode(StrictReader.over(body)) }));
    case formats.batch:
      return decodeBatch(body);
    case undefined:
      return rejected('empty entry');
    default:
      return rejected(`unknown command format ${format}`);
  }
}

/** Reads a mokv.v1.Round as the generated code does, except for plain sets, which have a faster reader. */
function decodeBatch(body: Buffer): LoggedBatch {
  const reader = StrictReader.over(body);
  const plainSets = new PlainSetReader(body);
  const commands: LoggedCommand[] = [];
  let timeMs = 0;
  let elapsedMs = 0;
  let aheadMs = 0;
  while (reader.pos < reader.len) {
    const tag = reader.tag();
    switch (tag) {
      case batchTags.timeMs:
        timeMs = Number(reader.uint64());
        break;
      case batchTags.elapsedMs:
        elapsedMs = Number(reader.uint64());
        break;
      case batchTags.aheadMs:
        aheadMs = Number(reader.uint64());
        break;
      case batchTags.command: {
        const bytes = reader.size();
        const end = reader.pos + bytes;
        const plainSet = end > body.length ? undefined : plainSets.read(reader.pos, end);
        if (plainSet !== undefined) reader.pos = end;
        commands.push(plainSet ?? parseCommandMessage(CommandMessage.decode(reader, bytes)));
        break;
      }
      default:
        reader.skipType(tag & 7, 0, tag >>> 3);
    }
  }
  if (aheadMs > 0) return { timeMs, elapsedMs, aheadMs, commands };
  return elapsedMs > 0 ? { timeMs, elapsedMs, commands } : { timeMs, commands };
}

function single(command: LoggedCommand): LoggedBatch {
  return { timeMs: 0, commands: [command] };
}

function rejected(reason: string): LoggedBatch {
  return single({ type: 'rejected', reason });
}

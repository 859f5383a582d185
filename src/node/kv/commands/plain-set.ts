import type { ByteString } from '../../../shared/keys/byte-string.ts';
import { limits } from '../../../shared/keys/size-limits.ts';
import { readLatin1 } from '../latin1.ts';
import {
  FieldReader,
  lengthDelimitedBytes,
  varintBytes,
  writeByteString,
  writeVarint,
} from '../protobuf-fields.ts';
import { emptyHash, extendHash } from '../running-hash.ts';
import type { AuthorFields } from '../stamp.ts';
import type { Command, LoggedCommand, LoggedRequest, RequestKey, SetWrite } from './command.ts';
import { isEtcdOnly } from './command-versions.ts';

// Fast path for the most common command: a set with no options. It uses the same encoding as the generated code, but
// allocates no message object and copies each byte only once. This saves about 15% of a node's CPU on pipelined sets.

/** Field tags from log.proto, in the order they are written. */
const tags = {
  set: 0x0a,
  key: 0x0a,
  value: 0x12,
  /**
   * `request`, `user` and `changeset` have two-byte protobuf tags. These values are their first bytes; `end` is the
   * second byte of all three.
   */
  request: 0x82,
  user: 0x8a,
  changeset: 0xaa,
  end: 0x01,
  client: 0x0a,
  sequence: 0x10,
  firstOpen: 0x18,
  commandHash: 0x21,
} as const;

export type PlainSet = SetWrite & AuthorFields & { readonly request?: RequestKey };

export function isPlainSet(command: Command): command is PlainSet {
  return (
    command.type === 'set' &&
    command.condition === undefined &&
    command.valueType === undefined &&
    command.ttlMs === undefined &&
    command.increment === undefined &&
    command.keepTtl !== true &&
    command.leaseId === undefined &&
    command.returnPrevious !== true &&
    !isEtcdOnly(command)
  );
}

/** The command's size when encoded as a mokv.v1.Command. */
export function plainSetBytes(command: PlainSet): number {
  const { request, user, changeset } = command;
  let bytes = lengthDelimitedBytes(bodyBytes(command));
  if (request !== undefined) bytes += 1 + lengthDelimitedBytes(requestBytes(request));
  if (changeset) bytes += 1 + lengthDelimitedBytes(changeset.length);
  return user ? bytes + 1 + lengthDelimitedBytes(user.length) : bytes;
}

/** Writes the command at `start` and returns the end offset. The buffer must be large enough. */
export function writePlainSet(buffer: Buffer, start: number, command: PlainSet): number {
  const { key, value, request, user, changeset } = command;
  let at = start;
  buffer[at] = tags.set;
  at = writeVarint(buffer, at + 1, bodyBytes(command));
  at = writeByteString(buffer, at, tags.key, key);
  if (value.length > 0) {
    buffer[at] = tags.value;
    at = writeVarint(buffer, at + 1, value.length);
    buffer.set(value, at);
    at += value.length;
  }
  if (request !== undefined) {
    // Store the command's hash in the log entry, so that only the leader has to compute it.
    const hash = extendHash(emptyHash, 0, buffer.subarray(start, at));
    at = writeRequest(buffer, at, request, hash);
  }
  if (user) at = writeAuthorField(buffer, at, tags.user, user);
  return changeset ? writeAuthorField(buffer, at, tags.changeset, changeset) : at;
}

function writeAuthorField(buffer: Buffer, at: number, tag: number, text: ByteString): number {
  buffer[at] = tag;
  return writeByteString(buffer, at + 1, tags.end, text);
}

function writeRequest(buffer: Buffer, start: number, request: RequestKey, hash: number): number {
  let at = start;
  buffer[at] = tags.request;
  buffer[at + 1] = tags.end;
  at = writeVarint(buffer, at + 2, requestBytes(request));
  at = writeByteString(buffer, at, tags.client, request.client);
  buffer[at] = tags.sequence;
  at = writeVarint(buffer, at + 1, request.sequence);
  buffer[at] = tags.firstOpen;
  at = writeVarint(buffer, at + 1, request.firstOpen);
  buffer[at] = tags.commandHash;
  at = buffer.writeUInt32LE(hash >>> 0, at + 1);
  return buffer.writeUInt32LE(Math.floor(hash / 2 ** 32), at);
}

function bodyBytes({ key, value }: PlainSet): number {
  const keyBytes = lengthDelimitedBytes(key.length);
  return value.length === 0 ? keyBytes : keyBytes + lengthDelimitedBytes(value.length);
}

function requestBytes({ client, sequence, firstOpen }: RequestKey): number {
  const numbers = 1 + varintBytes(sequence) + 1 + varintBytes(firstOpen);
  return lengthDelimitedBytes(client.length) + numbers + 1 + 8;
}

/** Decodes the plain set commands (sets with no options) in one log entry. */
export class PlainSetReader {
  readonly #fields: FieldReader;
  /** Consecutive commands often have the same client and user, so the previous command's strings are reused. */
  #client: ByteString | undefined;
  #user: ByteString | undefined;
  #changeset: ByteString | undefined;

  constructor(buffer: Buffer) {
    this.#fields = new FieldReader(buffer);
  }

  /**
   * Reads the command between two offsets. Returns undefined unless it is a valid plain set encoded exactly as by
   * `writePlainSet`; the caller then falls back to command-message.ts.
   */
  read(start: number, end: number): LoggedCommand | undefined {
    const fields = this.#fields;
    fields.at = start;
    const bodyEnd = fields.consumeTag(tags.set, end) ? fields.fieldEnd(end) : undefined;
    if (bodyEnd === undefined) return undefined;
    const keyEnd = fields.consumeTag(tags.key, bodyEnd) ? fields.fieldEnd(bodyEnd) : undefined;
    if (keyEnd === undefined || !this.#isKey(keyEnd)) return undefined;
    const key = this.#readString(keyEnd);
    const value = this.#readValue(bodyEnd);
    if (value === undefined) return undefined;
    const hasRequest = fields.consumeTwoByteTag(tags.request, tags.end, end);
    const request = hasRequest ? this.#readRequest(end) : undefined;
    if (hasRequest && request === undefined) return undefined;
    return this.#readAuthor(end) ? this.#buildCommand(key, value, request) : undefined;
  }

  #buildCommand(key: ByteString, value: Buffer, request: LoggedRequest | undefined): LoggedCommand {
    const user = this.#user;
    const changeset = this.#changeset;
    if (changeset) return { type: 'set', key, value, user, changeset, ...(request && { request }) };
    return request ? { type: 'set', key, value, user, request } : { type: 'set', key, value, user };
  }

  /** Reads the optional user and changeset fields. Returns false if any bytes of the command remain after them. */
  #readAuthor(end: number): boolean {
    this.#user = this.#readAuthorField(tags.user, this.#user, end);
    this.#changeset = this.#readAuthorField(tags.changeset, this.#changeset, end);
    return this.#fields.at === end;
  }

  /**
   * Reads the command's user or changeset field. If the field is absent, empty or malformed, returns undefined without
   * advancing the read position.
   */
  #readAuthorField(
    tag: number,
    earlier: ByteString | undefined,
    commandEnd: number,
  ): ByteString | undefined {
    const fields = this.#fields;
    const start = fields.at;
    const end = fields.consumeTwoByteTag(tag, tags.end, commandEnd)
      ? fields.fieldEnd(commandEnd)
      : undefined;
    if (end !== undefined && end > fields.at) return this.#readOrReuse(earlier, end);
    fields.at = start;
    return undefined;
  }

  #readValue(bodyEnd: number): Buffer | undefined {
    const fields = this.#fields;
    if (fields.at === bodyEnd) return fields.buffer.subarray(0, 0);
    if (!fields.consumeTag(tags.value, bodyEnd)) return undefined;
    const end = fields.fieldEnd(bodyEnd);
    if (end !== bodyEnd || end - fields.at > limits.valueBytesMax) return undefined;
    const value = fields.buffer.subarray(fields.at, end);
    fields.at = end;
    return value;
  }

  #readRequest(commandEnd: number): LoggedRequest | undefined {
    const fields = this.#fields;
    const end = fields.fieldEnd(commandEnd);
    if (end === undefined) return undefined;
    const clientEnd = fields.consumeTag(tags.client, end) ? fields.fieldEnd(end) : undefined;
    if (clientEnd === undefined || clientEnd === fields.at) return undefined;
    const client = this.#readOrReuse(this.#client, clientEnd);
    this.#client = client;
    const sequence = fields.consumeTag(tags.sequence, end) ? fields.varint(end) : undefined;
    const firstOpen = fields.consumeTag(tags.firstOpen, end) ? fields.varint(end) : undefined;
    const commandHash = this.#readHash(end);
    if (!sequence || firstOpen === undefined || commandHash === undefined) return undefined;
    return { client, sequence, firstOpen, commandHash };
  }

  #isKey(end: number): boolean {
    const length = end - this.#fields.at;
    return length > 0 && length <= limits.keyBytesMax;
  }

  #readString(end: number): ByteString {
    const bytes = readLatin1(this.#fields.buffer, this.#fields.at, end);
    this.#fields.at = end;
    return bytes;
  }

  /** Like `#readString`, but reuses the earlier string if the bytes match. */
  #readOrReuse(earlier: ByteString | undefined, end: number): ByteString {
    const { buffer, at: start } = this.#fields;
    if (earlier?.length !== end - start) return this.#readString(end);
    for (let at = start; at < end; at += 1) {
      if (buffer[at] !== earlier.charCodeAt(at - start)) return this.#readString(end);
    }
    this.#fields.at = end;
    return earlier;
  }

  #readHash(end: number): number | undefined {
    const { buffer } = this.#fields;
    if (!this.#fields.consumeTag(tags.commandHash, end) || this.#fields.at + 8 !== end)
      return undefined;
    const low = buffer.readUInt32LE(this.#fields.at);
    const hash = buffer.readUInt32LE(this.#fields.at + 4) * 2 ** 32 + low;
    this.#fields.at = end;
    return hash > Number.MAX_SAFE_INTEGER ? undefined : hash;
  }
}

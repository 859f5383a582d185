import protobuf from 'protobufjs';
import { readInt64, readUint64 } from '../../../api/int64.ts';
import { StrictReader } from '../../../api/strict-reader.ts';
import { InvariantViolation, invariant } from '../../../shared/invariant.ts';

const { Enum, Type } = protobuf;

/**
 * Converts an encoded response to protobuf JSON as etcd does: original field names, 64-bit integers as strings, and
 * default values omitted. The output is streamed, because a range can have millions of keys.
 */
export function messageToJson(type: protobuf.Type, message: Buffer): Iterable<string> {
  return formatObject(type, StrictReader.over(message), message.length);
}

function* formatObject(type: protobuf.Type, reader: StrictReader, end: number): Iterable<string> {
  let text = '{';
  let last: protobuf.Field | undefined;
  const written: protobuf.Field[] = [];
  while (reader.pos < end) {
    const tag = reader.uint32();
    const field = type.fieldsById[tag >>> 3];
    if (field === undefined || isDefault(field, reader)) {
      reader.skipType(tag & 7);
      continue;
    }
    if (field !== last) {
      // JSON parsers would silently drop the first of two duplicate fields.
      invariant(!written.includes(field), 'the elements of a repeated field must be contiguous');
      written.push(field);
    }
    text += separatorBetween(last, field);
    last = field;
    if (field.resolvedType instanceof Type) {
      const length = reader.uint32();
      yield text;
      yield* formatObject(field.resolvedType, reader, reader.pos + length);
      text = '';
    } else if (field.repeated) {
      yield text + formatScalar(field, reader);
      text = '';
    } else {
      text += formatScalar(field, reader);
    }
  }
  yield `${text}${last?.repeated ? ']' : ''}}`;
}

/** Zero, false and the empty string are all encoded as a single 0 byte. */
function isDefault({ repeated, resolvedType }: protobuf.Field, reader: StrictReader): boolean {
  return reader.buf[reader.pos] === 0 && !repeated && !(resolvedType instanceof Type);
}

/** Returns the punctuation and field name that precede the next value. */
function separatorBetween(last: protobuf.Field | undefined, next: protobuf.Field): string {
  if (last === next) return ',';
  const name = `"${next.name}":${next.repeated ? '[' : ''}`;
  return last === undefined ? name : `${last.repeated ? ']' : ''},${name}`;
}

function formatScalar({ type, resolvedType }: protobuf.Field, reader: StrictReader): string {
  if (resolvedType instanceof Enum) {
    const number = reader.int32();
    return JSON.stringify(resolvedType.valuesById[number] ?? number);
  }
  switch (type) {
    case 'bytes': {
      const { buffer, byteOffset, length } = reader.bytes();
      return `"${Buffer.from(buffer, byteOffset, length).toString('base64')}"`;
    }
    case 'int64':
      return `"${readInt64(reader)}"`;
    case 'uint64':
      return `"${readUint64(reader)}"`;
    case 'string':
    case 'bool':
    case 'uint32':
      return JSON.stringify(reader[type]());
    default:
      throw new InvariantViolation(`unsupported field type in an etcd response: ${type}`);
  }
}

import protobuf from 'protobufjs';
import { toLong } from '../../../api/int64.ts';
import { isPlainObject } from '../../../shared/formats/check-fields.ts';
import { parseExactJson } from '../../../shared/formats/json.ts';
import { ownValue } from '../../../shared/own-value.ts';
import { malformed } from './object-splitter.ts';

const { Enum, Type, util } = protobuf;

/**
 * Encodes a protobuf JSON request. As in etcd, field names may be original or camelCase, integers may be strings, and
 * unknown fields and enum names are ignored. Avoids protobufjs's converter, which does no validation and would turn an
 * invalid key into an empty one.
 * @throws INVALID_ARGUMENT
 */
export function jsonToMessage(type: protobuf.Type, json: Buffer): Uint8Array {
  return type.encode(parseFields(type, parse(json.toString()))).finish();
}

function parse(text: string): object {
  const json = parseExactJson(text, exactInteger);
  if (json === undefined) throw malformed('invalid JSON');
  return Object(json);
}

/** Preserves large integers, because some clients send 64-bit lease IDs as JSON numbers. */
function exactInteger(source: string): bigint | undefined {
  return Number.isSafeInteger(Number(source)) ? undefined : parseInteger(source);
}

function parseFields(type: protobuf.Type, json: object): Record<string, unknown> {
  const fields: Record<string, unknown> = {};
  const given = new Set<protobuf.Field | protobuf.OneOf>();
  for (const [name, value] of Object.entries(json)) {
    const field = fieldNamed(type, name);
    if (field === undefined || value === null) continue;
    const slot = field.partOf ?? field;
    if (given.has(slot)) throw malformed(`cannot set field ${name}: ${slot.name} is already set`);
    given.add(slot);
    fields[field.name] = field.repeated ? parseList(field, value) : parseElement(field, value);
  }
  return fields;
}

function fieldNamed({ fields }: protobuf.Type, name: string): protobuf.Field | undefined {
  if (Object.hasOwn(fields, name)) return fields[name];
  const own = name.slice(0, 64).replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
  return Object.hasOwn(fields, own) && util.camelCase(own) === name ? fields[own] : undefined;
}

function parseList(field: protobuf.Field, json: unknown): unknown[] {
  if (!Array.isArray(json)) throw malformed(`${field.name} must be an array`);
  return json.map((one) => parseElement(field, one)).filter((one) => one !== undefined);
}

function parseElement({ name, type, resolvedType }: protobuf.Field, json: unknown): unknown {
  if (resolvedType instanceof Type) {
    if (!isPlainObject(json)) throw malformed(`${name} must be an object`);
    return parseFields(resolvedType, json);
  }
  if (resolvedType instanceof Enum) {
    const { values } = resolvedType;
    if (typeof json === 'string') return ownValue(values, json);
    if (typeof json === 'number' && (json | 0) === json) return json;
    throw malformed(`${name} must be one of ${Object.keys(values).join(', ')}`);
  }
  const value = scalars[type]?.read(json);
  if (value === undefined) throw malformed(`${name} must be ${scalars[type]?.expected}`);
  return value;
}

interface Scalar {
  readonly expected: string;
  read(json: unknown): unknown;
}

/** The scalar types used in etcd requests. */
const scalars: Readonly<Record<string, Scalar>> = {
  bool: {
    expected: 'true or false',
    read: (json) => (typeof json === 'boolean' ? json : undefined),
  },
  string: { expected: 'a string', read: (json) => (typeof json === 'string' ? json : undefined) },
  bytes: { expected: 'a base64 string', read: parseBase64 },
  int64: { expected: 'a 64-bit integer', read: (json) => parseLong(BigInt.asIntN, json) },
  uint64: {
    expected: 'an unsigned 64-bit integer',
    read: (json) => parseLong(BigInt.asUintN, json),
  },
};

/** Accepts standard and URL-safe base64, with or without padding, and with line breaks as written by base64(1). */
function parseBase64(json: unknown): Buffer | undefined {
  if (typeof json !== 'string') return undefined;
  const text = json.replaceAll(/[\r\n]/g, '');
  const isWhole = text.endsWith('=') ? text.length % 4 === 0 : text.length % 4 !== 1;
  return isWhole && /^[\w+/-]*={0,2}$/.test(text) ? Buffer.from(text, 'base64') : undefined;
}

function parseLong(wrap: typeof BigInt.asIntN, json: unknown): object | undefined {
  const integer = parseInteger(json);
  return integer !== undefined && wrap(64, integer) === integer ? toLong(integer) : undefined;
}

/** Accepts any JSON number with an integer value, such as 1.5e3. */
function parseInteger(json: unknown): bigint | undefined {
  if (typeof json === 'object') return undefined;
  const form = /^(-?(?:0|[1-9]\d{0,40}))(?:\.(\d{1,40}))?(?:e([+-]?\d{1,2}))?$/i;
  const [, whole, fraction = '', exponent = '0'] = form.exec(`${json}`) ?? [];
  if (whole === undefined) return undefined;
  const digits = BigInt(whole + fraction);
  const shift = BigInt(Number(exponent) - fraction.length);
  if (shift >= 0n) return digits * 10n ** shift;
  return digits % 10n ** -shift === 0n ? digits / 10n ** -shift : undefined;
}

import { InvalidArgumentError } from 'commander';
import * as z from 'zod';
import type {
  AnyOperation,
  AnyTransaction,
  Compare,
  Condition,
  Increment,
  WriteOptions,
} from '../../../../client/kv-api.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { limits } from '../../../../shared/keys/size-limits.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import { parseTtl } from '../../../framework/arguments/flags.ts';
import { parseIncrement, parseRequestId } from '../../../framework/arguments/write-options.ts';
import type { KeyOperation } from '../../../framework/traits.ts';

/** Also accepts numeric strings, because YAML scalars are all parsed as strings. */
const number = z.preprocess(
  (given) =>
    typeof given === 'string' && /^\d+(\.0)?$/.test(given.trim()) ? Number(given) : given,
  z.int({ error: 'expected a non-negative integer' }).min(0),
);
const flag = z.union([z.boolean(), z.stringbool({ truthy: ['true'], falsy: ['false'] })], {
  error: 'expected true or false',
});

const key = z
  .string()
  .refine((text) => text !== '' && Buffer.byteLength(text) <= limits.keyBytesMax, {
    error: `key must be 1 to ${limits.keyBytesMax} bytes long`,
  });

/** A bare `value:` in YAML is parsed as null. */
const valueShape = { value: z.string().nullish(), value_b64: z.base64().nullish() };

const ttl = z.string().transform((text, context) => parseField(parseTtl, text, context));

const requestId = z
  .string()
  .transform((text, context) => parseField(parseRequestId, text, context));

const set = z.strictObject({
  op: z.literal('set'),
  key,
  ...valueShape,
  ttl: ttl.optional(),
  keep_ttl: flag.optional(),
});
const del = z.strictObject({ op: z.literal('delete'), key });
const get = z.strictObject({ op: z.literal('get'), key });
const touch = z.strictObject({ op: z.literal('touch'), key, ttl: ttl.optional() });
const incr = z.strictObject({
  op: z.literal('incr'),
  key,
  by: z
    .union([z.int(), z.string()], { error: 'expected an integer; quote large values' })
    .optional(),
});
const bound = z.string().min(1, 'an empty bound would not limit the range; omit it').optional();
const range = { prefix: bound, from: bound, to: bound };
const deleteRange = z
  .strictObject({ op: z.literal('delete_range'), ...range })
  .refine((fields) => (fields.prefix ?? fields.from ?? fields.to) !== undefined, {
    error: 'prefix, from or to is required, to avoid deleting all keys',
  });

const conditionShape = {
  if_absent: flag.optional(),
  if_rev: number.optional(),
  if_value: z.string().optional(),
  request_id: requestId.optional(),
};

const txnOperationSchema = z.discriminatedUnion('op', [get, set, del, touch, incr, deleteRange]);
const standaloneSchema = z.discriminatedUnion('op', [
  get,
  set.extend(conditionShape),
  del.extend(conditionShape),
  incr.extend({ request_id: conditionShape.request_id }),
  touch,
]);

const compare = z.strictObject({
  key,
  rev: number.optional(),
  create_rev: number.optional(),
  version: number.optional(),
  ...valueShape,
  exists: flag.optional(),
  is: z.enum(['equal', 'not-equal', 'less', 'greater']).default('equal'),
});

const transaction = z.strictObject({
  compares: z.array(compare).default([]),
  // biome-ignore lint/suspicious/noThenProperty: the file format has this key; the document is never awaited
  then: z.array(txnOperationSchema).default([]),
  else: z.array(txnOperationSchema).default([]),
});

/** Parses an operation such as `{"op": "set", "key": "a", "value": "1"}`. Throws USAGE if it is malformed. */
export function parseOperation(document: unknown): KeyOperation {
  const fields = parseWithSchema(standaloneSchema, document);
  if (fields.op === 'get' || fields.op === 'touch') return toGetOrTouch(fields);
  const conditions = conditionFields(fields);
  if (fields.op === 'incr') return { ...toIncrement(fields), requestId: fields.request_id };
  if (fields.op === 'delete') return { type: 'delete', key: fields.key, ...conditions };
  return { ...toSet(fields), ...conditions };
}

/** Parses a transaction: the lists `compares`, `then` and `else`. */
export function parseTransaction(document: unknown): AnyTransaction {
  const fields = parseWithSchema(transaction, document);
  return {
    compares: fields.compares.map(toCompare),
    success: fields.then.map(toOperation),
    failure: fields.else.map(toOperation),
  };
}

function parseWithSchema<Schema extends z.ZodType>(
  schema: Schema,
  document: unknown,
): z.output<Schema> {
  const { success, data, error } = schema.safeParse(document);
  if (success) return data;
  const [issue] = error.issues;
  const path = issue?.path.join('.');
  throw new MokvError('USAGE', `${path ? `${path}: ` : ''}${issue?.message ?? 'invalid input'}`);
}

function parseField<Read>(
  parse: (text: string) => Read,
  text: string,
  context: z.RefinementCtx,
): Read {
  try {
    return parse(text);
  } catch (error) {
    if (!(error instanceof InvalidArgumentError)) throw error;
    context.addIssue(error.message);
    return z.NEVER;
  }
}

function toOperation(fields: z.output<typeof txnOperationSchema>): AnyOperation {
  switch (fields.op) {
    case 'set':
      return toSet(fields);
    case 'delete':
      return { type: 'delete', key: fields.key };
    case 'delete_range': {
      const { prefix, from, to } = fields;
      // Omit unset bounds: the client rejects a range delete with an explicitly undefined bound.
      const range = {
        ...(prefix === undefined ? {} : { prefix }),
        ...(from === undefined ? {} : { start: from }),
        ...(to === undefined ? {} : { end: to }),
      };
      return { type: 'deleteRange', range };
    }
    case 'incr':
      return toIncrement(fields);
    case 'get':
    case 'touch':
      return toGetOrTouch(fields);
  }
}

function toGetOrTouch(fields: z.output<typeof get> | z.output<typeof touch>): KeyOperation {
  return fields.op === 'get'
    ? { type: 'get', key: fields.key }
    : { type: 'touch', key: fields.key, ttlMs: fields.ttl ?? 0 };
}

function toIncrement(fields: z.output<typeof incr>): Increment {
  return { type: 'increment', key: fields.key, by: parseIncrement(fields.by?.toString()) };
}

function toSet(fields: z.output<typeof set>): Extract<AnyOperation, { readonly type: 'set' }> {
  const value = decodeValue(fields);
  return {
    type: 'set',
    key: fields.key,
    value: value ?? new Uint8Array(0),
    ...(value === undefined && { ifEmpty: true }),
    ttlMs: fields.ttl,
    keepTtl: fields.keep_ttl,
  };
}

function conditionFields(fields: z.output<z.ZodObject<typeof conditionShape>>): WriteOptions {
  const { if_absent, if_rev, if_value, request_id } = fields;
  const conditions: Condition[] = [
    ...(if_absent ? [{ type: 'absent' } as const] : []),
    ...(if_rev === undefined ? [] : [{ type: 'revision', revision: if_rev } as const]),
    ...(if_value === undefined ? [] : [{ type: 'value', value: Buffer.from(if_value) } as const]),
  ];
  const [condition, second] = conditions;
  if (second !== undefined) throw new MokvError('USAGE', 'only one condition is allowed');
  return { condition, requestId: request_id };
}

const relations = {
  equal: 'equal',
  'not-equal': 'notEqual',
  less: 'less',
  greater: 'greater',
} as const;

function toCompare(fields: z.output<typeof compare>): Compare {
  const relation = relations[fields.is];
  const { key, rev, create_rev, version, exists } = fields;
  const isBlank = fields.value === null || fields.value_b64 === null;
  const value = decodeValue(fields) ?? (isBlank ? new Uint8Array(0) : undefined);
  const compareOn = (target: Compare['target']): Compare => ({ key, relation, target });
  const [target, second] = [
    rev !== undefined && compareOn({ type: 'modRevision', number: rev }),
    create_rev !== undefined && compareOn({ type: 'createRevision', number: create_rev }),
    version !== undefined && compareOn({ type: 'version', number: version }),
    value !== undefined && compareOn({ type: 'value', value }),
    exists !== undefined && toExistsCompare(key, relation, exists),
  ].filter((one) => one !== false);
  if (target !== undefined && second === undefined) return target;
  throw new MokvError(
    'USAGE',
    `the comparison for ${quoted(fields.key)} must have exactly one target`,
    {
      hint: 'use one of rev, create_rev, version, value, value_b64 or exists',
    },
  );
}

function toExistsCompare(name: string, relation: Compare['relation'], exists: boolean): Compare {
  if (relation === 'less' || relation === 'greater') {
    throw new MokvError(
      'USAGE',
      `invalid comparison for ${quoted(name)}: exists does not support ${relation}`,
    );
  }
  const target = { type: 'createRevision', number: 0 } as const;
  const mustExist = exists === (relation === 'equal');
  return { key: name, relation: mustExist ? 'greater' : 'equal', target };
}

function decodeValue({
  value,
  value_b64,
}: z.output<z.ZodObject<typeof valueShape>>): Uint8Array | undefined {
  if (typeof value === 'string' && typeof value_b64 === 'string') {
    throw new MokvError('USAGE', 'value and value_b64 are mutually exclusive');
  }
  if (typeof value === 'string') return Buffer.from(value);
  return typeof value_b64 === 'string' ? Buffer.from(value_b64, 'base64') : undefined;
}

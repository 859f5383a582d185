import * as zod from 'zod';

/** The part of zod that schemas use. The bundler leaves the rest out. */
const z = {
  array: zod.array,
  boolean: zod.boolean,
  enum: zod.enum,
  int: zod.int,
  iso: { datetime: zod.iso.datetime },
  literal: zod.literal,
  number: zod.number,
  object: zod.object,
  record: zod.record,
  string: zod.string,
  toJSONSchema: zod.toJSONSchema,
  union: zod.union,
};

const quorumSchema = z.object({
  voters: z.int().describe('voters in the configuration'),
  needed: z.int().describe('voters that must agree'),
  can_lose: z.int().describe('voters that may fail without stopping the cluster'),
});

const addressedSchema = z.object({ id: z.string(), addr: z.string() });

const unixMs = z.number().describe('Unix time in milliseconds');

const commitSchema = z.string().nullable().describe('that the program was built from, if it tells');

const alarmSchema = z.object({
  kind: z.string(),
  subject: z.string().nullable().describe('a peer or a file'),
  severity: z.enum(['warning', 'critical']),
  message: z.string(),
  remedy: z.string(),
  since_ms: unixMs,
});

const findingsSchema = z
  .array(
    z.object({
      severity: z.enum(['critical', 'warning', 'notice']),
      what: z.string(),
      evidence: z.string(),
      remedy: z.string(),
      code: z.string().describe('stable, unlike the texts; later releases may add codes'),
      subjects: z.array(z.string()).describe('the nodes at fault; empty for the whole cluster'),
    }),
  )
  .describe('worst first');

const stateSchema = z.string().describe('such as "healthy", "replaying" or "unreachable"');

const keySchema = z.string();

const errorSchema = z.object({ code: z.string(), message: z.string() });

/** A value: `value` if it is UTF-8, else `value_b64`. */
const valueShape = {
  value: z.string().optional().describe('the value, when it is UTF-8'),
  value_b64: z.string().optional().describe('else the value in Base64'),
};

const revisionSchema = z.number().describe('of the cluster, counted up by each change');

/** The metadata of a key. */
const metaShape = {
  rev: z.number().optional().describe('the revision of its last change'),
  create_rev: z.number().optional().describe('the revision at which it was created'),
  version: z.number().optional().describe('changes since then, from 1'),
  expires_at_ms: unixMs.optional(),
  lease_id: z.string().optional().describe('the lease that it ends with'),
  ttl_ms: z.number().optional().describe('how long it had left to live when it was read'),
  user: z.string().optional().describe('who changed it, if that is known; empty for an expiry'),
  time_ms: unixMs.optional(),
  note: z.string().optional().describe('why it was changed'),
};

/** A key as `mokv export` prints it and `mokv import` reads it. */
const exportedKeySchema = z.object({ key: keySchema, ...valueShape, ...metaShape });

const rawKeyShape = {
  key_b64: z.string().optional().describe('the bytes of a key that is not UTF-8'),
};

/** A key with its value and, under --meta, its metadata. */
const keyValueSchema = exportedKeySchema.extend({
  age_ms: z
    .number()
    .optional()
    .describe('of a stale read: milliseconds since the server last heard from a leader'),
});

/** A change of a key. */
const changeSchema = z.object({
  type: z.enum(['set', 'delete']),
  key: keySchema,
  ...rawKeyShape,
  ...valueShape,
  ...metaShape,
  initial: z.literal(true).optional().describe('under --initial: it was so when the watch began'),
  expired: z.literal(true).optional().describe('deleted because its time or its lease ended'),
});

/** The result of an operation of a transaction or a batch. */
const operationResultShape = {
  op: z.enum(['get', 'set', 'delete', 'delete_range', 'touch', 'incr']).optional(),
  key: keySchema.optional(),
  ...valueShape,
  ...metaShape,
  created: z.boolean().optional().describe('of a set: the key did not exist before'),
  deleted: z.number().optional().describe('of a deletion: how many keys there were'),
  error: errorSchema.optional().describe('why it was not done; the codes are those of errors'),
};

/**
 * Answers of several nodes: one document with `nodes`, or a line for each node. Nodes that fail have none of the
 * fields of `shape`.
 */
function nodesSchemas(shape: zod.ZodRawShape) {
  const node = z.object({
    id: z.string(),
    error: errorSchema.nullable().describe('null: it answered'),
    ...shape,
  });
  return listSchemas('nodes', node);
}

/** A list: one document that has the items under this name after the `head` fields, or a line for each item. */
function listSchemas(name: string, item: zod.ZodType, head: zod.ZodRawShape = {}) {
  return { json: z.object({ ...head, [name]: z.array(item) }), ndjson: item };
}

/** What the `schema` of a command receives. */
export const schemaParts = {
  z,
  quorumSchema,
  addressedSchema,
  unixMs,
  commitSchema,
  alarmSchema,
  findingsSchema,
  stateSchema,
  keySchema,
  valueShape,
  revisionSchema,
  metaShape,
  keyValueSchema,
  rawKeyShape,
  exportedKeySchema,

  changeSchema,
  operationResultShape,
  nodesSchemas,
  listSchemas,
};

export type SchemaParts = typeof schemaParts;

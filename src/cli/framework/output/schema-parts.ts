import * as zod from 'zod';
import { valueTypes } from '../../../shared/keys/value-type.ts';

/** The subset of zod that the schemas use, so that the bundler can tree-shake the rest. */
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
  needed: z.int().describe('voters required for a quorum'),
  can_lose: z.int().describe('number of voter failures that the cluster can tolerate'),
});

const addressedSchema = z.object({ id: z.string(), addr: z.string() });

const unixMs = z.number().describe('Unix time in milliseconds');

const commitSchema = z.string().nullable().describe('Git commit of the build; null if unknown');

const alarmSchema = z.object({
  kind: z.string(),
  subject: z.string().nullable().describe('the affected peer or file'),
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
      code: z
        .string()
        .describe('stable identifier, unlike the text fields; later releases may add codes'),
      subjects: z
        .array(z.string())
        .describe('the affected nodes; empty for a cluster-wide finding'),
    }),
  )
  .describe('most severe first');

const stateSchema = z
  .string()
  .describe('member state, such as "healthy", "replaying" or "unreachable"');

const keySchema = z.string();

const errorSchema = z.object({ code: z.string(), message: z.string() });

/** The fields for a value: `value` if it is valid UTF-8, otherwise `value_b64`. */
const valueShape = {
  value: z.string().optional().describe('the value, if valid UTF-8'),
  value_b64: z.string().optional().describe('Base64-encoded value, if not valid UTF-8'),
};

const revisionSchema = z.number().describe('cluster revision, incremented by each change');

/** The metadata of a key. */
const metaShape = {
  value_type: z
    .enum(valueTypes)
    .optional()
    .describe('recorded by apply if the value alone would be misread'),
  rev: z.number().optional().describe('revision at which the key was last modified'),
  create_rev: z.number().optional().describe('revision at which the key was created'),
  version: z.number().optional().describe('per-key version, starting at 1 on creation'),
  expires_at_ms: unixMs.optional(),
  lease_id: z.string().optional().describe('the lease that the key is attached to'),
  ttl_ms: z.number().optional().describe('remaining TTL at the time of the read'),
  user: z
    .string()
    .optional()
    .describe('user who made the change, if known; empty if the key expired'),
  time_ms: unixMs.optional(),
  note: z.string().optional().describe('reason for the change'),
};

/** A key as `mokv export` prints it and `mokv import` reads it. */
const exportedKeySchema = z.object({ key: keySchema, ...valueShape, ...metaShape });

const rawKeyShape = {
  key_b64: z.string().optional().describe('Base64-encoded key, if not valid UTF-8'),
};

/** A key, its value and, with --meta, its metadata. */
const keyValueSchema = exportedKeySchema.extend({
  age_ms: z
    .number()
    .optional()
    .describe("for a stale read: milliseconds since the server's last leader contact"),
});

/** A change to a key. */
const changeSchema = z.object({
  type: z.enum(['set', 'delete']),
  key: keySchema,
  ...rawKeyShape,
  ...valueShape,
  ...metaShape,
  initial: z.literal(true).optional().describe('with --initial: the state when the watch started'),
  expired: z.literal(true).optional().describe('deleted because its TTL or lease expired'),
});

/** The result of one operation in a transaction or batch. */
const operationResultShape = {
  op: z.enum(['get', 'set', 'delete', 'delete_range', 'touch', 'incr']).optional(),
  key: keySchema.optional(),
  ...valueShape,
  ...metaShape,
  created: z.boolean().optional().describe('for set: whether the key was created'),
  deleted: z.number().optional().describe('for delete: the number of keys deleted'),
  error: errorSchema
    .optional()
    .describe('why the operation failed, using the standard error codes'),
};

/**
 * Schemas for per-node results: one document with `nodes`, or one line per node. The fields in `shape` are omitted for
 * nodes that failed.
 */
function nodesSchemas(shape: zod.ZodRawShape) {
  const node = z.object({
    id: z.string(),
    error: errorSchema.nullable().describe('null on success'),
    ...shape,
  });
  return listSchemas('nodes', node);
}

/** Schemas for a list: one document with the `head` fields and the items under `name`, or one line per item. */
function listSchemas(name: string, item: zod.ZodType, head: zod.ZodRawShape = {}) {
  return { json: z.object({ ...head, [name]: z.array(item) }), ndjson: item };
}

/** The building blocks passed to a command's `schema` function. */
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

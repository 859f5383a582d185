import { readFileSync } from 'node:fs';
import type { IncomingHttpHeaders } from 'node:http';
import { expect } from 'vitest';
import * as z from 'zod';
import { parseOpenApi } from '../parse-openapi.ts';

interface Operation {
  readonly parameters: { name: string; in: string; schema: { type: string } }[];
  readonly responses: Record<
    string,
    {
      description: string;
      headers?: Record<string, { schema: object }>;
      content?: Record<string, { schema?: { $ref?: string } }>;
    }
  >;
}

export const openApiText = readFileSync(
  new URL('../../../proto/openapi.yaml', import.meta.url),
  'utf8',
);
const document = parseOpenApi(openApiText.replaceAll('#/components/schemas/', '#/$defs/'));

/** Returns the OpenAPI operations for a request target, keyed by method. */
export function operationsAt(target: string): Record<string, Operation> {
  const path = target.startsWith('/v1/keys/') ? '/v1/keys/{key}' : target.replace(/\?.*/, '');
  const { parameters: _, ...operations } = document.paths[path];
  return operations;
}

// The spec allows additional fields for forward compatibility, but tests reject any that are undocumented.
const $defs = document.components.schemas;
const [, change] = $defs.Change.allOf;
$defs.Change = { ...change, properties: { ...$defs.Item.properties, ...change.properties } };
for (const name of Object.keys($defs)) $defs[name].additionalProperties = false;

const schemas = new Map<string, z.ZodType>();

export function expectSchema(name: string, json: unknown): void {
  const schema = schemas.get(name) ?? z.fromJSONSchema({ ...$defs[name], $defs });
  schemas.set(name, schema);
  schema.parse(json);
}

/** Asserts that the response matches the OpenAPI spec. */
export function expectDescribed(
  { method, target }: { method: string; target: string },
  status: number,
  headers: IncomingHttpHeaders,
  body: string,
): void {
  const { responses } = operationsAt(target)[method.toLowerCase()] ?? {};
  expect(status === 405).toBe(responses === undefined);
  if (responses === undefined) return;
  const response = responses[status] ?? responses.default;
  if (!responses[status]) expect(response?.description).toContain(`${status}:`);
  const own = Object.keys(headers).filter((name) => /^(etag|mokv-)/.test(name));
  expect(Object.keys(response?.headers ?? {}).map((name) => name.toLowerCase())).toEqual(
    expect.arrayContaining(own),
  );
  if (body === '') return;
  const content = response?.content?.[`${headers['content-type']}`.replace(/;.*/, '')];
  expect(content).toBeDefined();
  const name = content?.schema?.$ref?.split('/').at(-1);
  if (name) expectSchema(name, JSON.parse(body));
}

import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { compileSchema } from './schema.ts';
import { schemaLimits } from './schema-work.ts';

function check(schema: unknown, value: string | Buffer, format = ''): string | undefined {
  return compileSchema({ schema: JSON.stringify(schema), format })(Buffer.from(value));
}

function list<Item>(length: number, itemAt: (index: number) => Item): Item[] {
  return Array.from({ length }, (_, index) => itemAt(index));
}

const draft7 = 'http://json-schema.org/draft-07/schema#';
const port = { type: 'integer', minimum: 1, maximum: 65535 };
const service = { type: 'object', properties: { port }, additionalProperties: false };

describe('a problem', () => {
  it.each([
    [port, 'banana', 'the value fails "type": "integer"'],
    [service, '{"port":70000}', '"/port" fails "maximum": 65535'],
    [service, '{"prot":1}', '"/*" is not allowed (did you mean "port"?)'],
    [
      service,
      '{"port":1,}',
      'the value fails "type": "object"; it is not valid JSON at line 1, column 11',
    ],
    [{ items: service }, '[{},{"port":0}]', '"/1/port" fails "minimum": 1'],
    [{ additionalProperties: service }, '{"7":{"port":0}}', '"/*/port" fails "minimum": 1'],
    [{ properties: { 'a b/é': port } }, '{"a b/é":0}', '"/a b/é" fails "minimum": 1'],
    [{ required: ['a', 'b'] }, '{"a":1}', 'the value fails "required": "b"'],
    [{ enum: ['info', 'debug'] }, 'loud', 'the value fails "enum": ["info","debug"]'],
    [{ format: 'ipv4' }, '1.2.3', 'the value fails "format": "ipv4"'],
    [{ patternProperties: { '^\\u0061': port } }, '{"ab":0}', '"/*" fails "minimum": 1'],
    [
      { anyOf: [{ type: 'null' }, service] },
      '{"port":0}',
      '"/port" fails "minimum": 1, in an alternative of "anyOf"',
    ],
    [false, '1', 'the value is not allowed'],
    [{ $ref: '#' }, '1', expect.stringMatching(/refers to itself|steps/)],
  ])('of %j with %s names the path and the rule', (schema, value, problem) => {
    expect(check(schema, value)).toEqual(problem);
  });

  it('cuts a long rule', () => {
    expect(check({ enum: list(1000, String) }, 'x')).toMatch(/^.{100,130}…$/);
  });
});

describe('a value', () => {
  it.each([
    [port, '8080\n', ''],
    [{ enum: ['info'] }, 'info', ''],
    [{ type: 'string', pattern: '^\\d+$' }, '8080', ''],
    [{ $ref: '#/$defs/a', $defs: { a: { type: 'string' } } }, 'true', ''],
    [{ type: 'string', maxLength: 0 }, '', ''],
    [{ type: 'integer', minimum: 0 }, '7587848875321573889', ''],
    [{}, '{"a":{"a":1},"b":{"a":":"}}', 'json'],
    [service, '\uFEFFport: 80\r\n', 'yaml'],
    [{ additionalProperties: service }, 'a: &a {port: 1}\nb: {<<: *a}', 'yaml'],
  ])('passes %j as %j', (schema, value, format) => {
    expect(check(schema, value, format)).toBeUndefined();
  });

  it.each([
    [{}, 'info', 'json', 'not valid JSON at line 1, column 1'],
    [{ type: 'string' }, '1', 'json', 'fails "type"'],
    [{}, '\uFEFF{}', 'json', 'byte order mark'],
    [service, '{"port":0,"p\\u006frt":1}', '', 'duplicate property at line 1, column 22'],
    [service, '{"__proto__":1}', '', 'is not allowed'],
    [{ required: ['toString'] }, '{}', '', 'fails "required"'],
    [{ type: 'number' }, '1e999', '', 'not finite'],
    [{ maximum: 2 ** 53 }, '9007199254740993', '', 'beyond 2^53'],
    [{ multipleOf: 2 }, '9007199254740993', '', 'beyond 2^53'],
    [{ type: 'string' }, Buffer.of(0xff), '', 'not valid UTF-8'],
    [port, '.nan', 'yaml', 'not finite'],
    [service, 'port: 0\nport: 1', 'yaml', 'line 2, column 1: duplicated mapping key'],
    [{}, 'a: 1\n---\nb: 1', 'yaml', 'more than one YAML document'],
    [{}, 'a: [', 'yaml', 'not valid YAML at line'],
    [service, '', 'yaml', 'fails "type"'],
  ])('fails %j as %j', (schema, value, format, problem) => {
    expect(check(schema, value, format)).toContain(problem);
  });
});

describe('a schema', () => {
  it('may be published in draft 7, with annotations', () => {
    const schema = {
      $schema: draft7,
      $id: 'https://example.com/service.json',
      title: 'Service',
      'x-owner': { $id: '%', team: 'pay' },
      definitions: { port },
      properties: { title: { $ref: '#/definitions/port', maximum: 9 }, pair: { items: [port] } },
    };
    expect(check(schema, '{"title":1,"pair":[1,0]}')).toBeUndefined();
    expect(check(schema, '{"title":0}')).toBe('"/title" fails "minimum": 1');
    expect(check(schema, '{"title":10}')).toBe('"/title" fails "maximum": 9');
    expect(check(schema, '{"pair":[0]}')).toBe('"/pair/0" fails "minimum": 1');
  });

  it.each(['draft-7', 'draft-2020-12'] as const)('may come from zod, in %s', (target) => {
    const shape = { to: z.email(), id: z.uuid().optional(), pair: z.tuple([z.int(), z.url()]) };
    const schema = z.toJSONSchema(z.object(shape), { target });
    expect(check(schema, '{"to":"a@example.com","pair":[1,"https://a"]}')).toBeUndefined();
    expect(check(schema, '{"to":"a","pair":[1,"https://a"]}')).toContain('"/to" fails');
  });

  it('shares nothing with another that has its $id', () => {
    const [low, high] = [1, 9].map((maximum) =>
      compileSchema({ schema: JSON.stringify({ $id: 'urn:a:b', maximum }), format: '' }),
    );
    expect([low?.(Buffer.from('5')), high?.(Buffer.from('5'))]).toEqual([
      'the value fails "maximum": 1',
      undefined,
    ]);
  });

  it.each([
    [{ $defs: { a: { maximun: 1 } } }, 'keyword "#/$defs/a/maximun"'],
    [{ $async: true }, 'keyword "#/$async"'],
    [{ maximum: '1' }, '"#/maximum" must be a number'],
    [{ type: 'int' }, '"#/type" must be one or more of'],
    [{ properties: { a: 'string' } }, '"#/properties/a" must be an object'],
    [{ properties: { a: { required: true } } }, 'must be a list of property names'],
    [{ format: 5 }, '"#/format" must be a string'],
    [{ items: [port] }, 'another draft'],
    [{ $schema: draft7, prefixItems: [port] }, 'another draft'],
    [{ $schema: 'https://example.com/meta' }, '"$schema" must name'],
    [{ not: { $ref: 'https://example.com/a.json' } }, '"#/not/$ref" does not name'],
    [{ $ref: '#/x-a', 'x-a': { pattern: '(' } }, 'does not name'],
    [{ $ref: '#/dependencies/a', dependencies: { a: ['b'] } }, 'does not name'],
    [{ $defs: { a: { $id: 'urn:a:b' }, b: { $id: 'urn:a:b' } } }, 'exactly one part'],
    [{ pattern: '^(?!a)' }, '"#/pattern" is not an RE2 expression'],
    [{ patternProperties: { '(a)\\1': true } }, 'is not an RE2 expression'],
    [{ pattern: 'a{1000}'.repeat(11) }, 'RE2 instructions'],
    [{ pattern: 'a'.repeat(1025) }, 'exceeds 1024 characters'],
    [{ title: 'a'.repeat(schemaLimits.schemaBytesMax) }, 'limit of 32768 bytes'],
    [JSON.parse(`${'{"not":'.repeat(99)}true${'}'.repeat(99)}`), '64 levels'],
    [[], '"#" must be an object'],
  ])('is refused: %#', (schema, message) => {
    expect(() => check(schema, '')).toThrow(
      expect.objectContaining({
        code: 'INVALID_ARGUMENT',
        message: expect.stringContaining(message),
      }),
    );
  });

  it('may have a format that is only an annotation', () => {
    expect(check({ type: 'string', format: 'path' }, '/tmp')).toBeUndefined();
  });

  it('blames the alternative whose tag matches', () => {
    const tagged = (t: string) => ({ properties: { t: { const: t }, [t]: { type: 'string' } } });
    expect(check({ oneOf: [tagged('a'), tagged('b')] }, '{"t":"b","b":1}')).toContain(
      '"/b" fails "type"',
    );
  });

  it('needs a known format', () => {
    expect(() => check({}, '', 'toml')).toThrow('json or yaml');
  });
});

describe('the work of a check', () => {
  const branch = { type: 'array', items: { $ref: '#' } };
  const laughs = list(50, (at) => `a${at + 1}: &a${at + 1} [*a${at},*a${at}]`).join('\n');

  it.each([
    ['size', {}, ' '.repeat(schemaLimits.valueBytesMax + 1), '', '32768 bytes'],
    ['nesting', branch, '['.repeat(16_000) + ']'.repeat(16_000), '', '64 levels'],
    [
      'alternatives',
      { anyOf: [branch, branch] },
      `${'['.repeat(60)}1${']'.repeat(60)}`,
      '',
      'steps',
    ],
    ['uniqueItems', { uniqueItems: true }, JSON.stringify(list(3000, (a) => ({ a }))), '', 'steps'],
    [
      'enum',
      { items: { enum: list(5000, (at) => at) } },
      `[${list(5000, () => 4999)}]`,
      '',
      'steps',
    ],
    ['lengths', { allOf: list(99, () => ({ minLength: 1 })) }, 'a'.repeat(30_000), '', 'steps'],
    ['a large pattern', { pattern: '[ab]*a[ab]{900}c' }, 'ab'.repeat(9000), '', 'steps'],
    ['backtracking', { pattern: '^(a+)+$' }, `${'a'.repeat(9000)}!`, '', 'fails "pattern"'],
    ['aliases', {}, `a0: &a0 [1]\n${laughs}`, 'yaml', 'steps'],
    ['a cycle', {}, '&a [*a]', 'yaml', '64 levels'],
  ])('is limited for %s', (...[, schema, value, format, problem]) => {
    expect(check(schema, value, format)).toContain(problem);
  });

  it('fits ordinary data of the largest size, each time', () => {
    const host = { type: 'string', pattern: '^[a-z0-9.-]+$' };
    const items = { ...service, required: ['port'], properties: { port, host } };
    const validate = compileSchema({ schema: JSON.stringify({ items }), format: '' });
    const value = Buffer.from(
      JSON.stringify(list(800, () => ({ port: 8080, host: 'db.example.com' }))),
    );
    expect([validate(value), validate(value)]).toEqual([undefined, undefined]);
  });
});

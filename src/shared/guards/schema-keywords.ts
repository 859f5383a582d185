import type { Schema } from '@cfworker/json-schema';
import { RE2JS, RE2JSSyntaxException } from 're2js';
import { MokvError } from '../errors.ts';
import { isPlainObject } from '../formats/check-fields.ts';
import { nearestName } from '../text/nearest-name.ts';
import { quoted } from '../text/quoted.ts';
import { schemaLimits } from './schema-work.ts';

const words = (text: string): string[] => text.split(/\s+/);

const types = words('array boolean integer null number object string');

/** The standard makes any other format an annotation, and generators rely on that. */
const formats = words(`date date-time duration email hostname ipv4 ipv6 json-pointer time uri
  uri-reference uuid`);

/** Keywords that describe a value without restricting it, including those of editors and OpenAPI. */
const annotations = words(`$comment $schema contentEncoding contentMediaType contentSchema default
  deprecated deprecationMessage description discriminator enumDescriptions example examples id
  markdownDescription markdownEnumDescriptions readOnly title writeOnly`);

const isText = (value: unknown): boolean => typeof value === 'string';
const isNames = (value: unknown): boolean => Array.isArray(value) && value.every(isText);
const isList = (value: unknown): boolean => Array.isArray(value) && value.length > 0;
const isType = (value: unknown): boolean => types.includes(value as string);

interface Shape {
  readonly expected: string;
  readonly test: (value: unknown) => boolean;
  /** Whether the value is a subschema, or each of its members is. */
  readonly holds?: 'schema' | 'members' | undefined;
}

// biome-ignore format: a table
const shapes = new Map<string, Shape>(([
  ['$anchor $id $ref format pattern', 'a string', isText],
  ['const', 'a value', () => true],
  ['enum', 'a list of values', isList],
  ['type', `one or more of ${types.join(', ')}`, (value) => isType(value) || (isList(value) && [value].flat().every(isType))],
  ['maximum minimum exclusiveMaximum exclusiveMinimum', 'a number', Number.isFinite],
  ['multipleOf', 'a positive number', (value) => Number.isFinite(value) && Number(value) > 0],
  ['maxLength minLength maxItems minItems maxContains minContains maxProperties minProperties', 'a whole number', (value) => Number.isInteger(value) && Number(value) >= 0],
  ['uniqueItems', 'true or false', (value) => typeof value === 'boolean'],
  ['required', 'a list of property names', isNames],
  ['dependentRequired', 'an object with lists of property names', (value) => isPlainObject(value) && Object.values(value).every(isNames)],
  ['not if then else items additionalItems unevaluatedItems contains additionalProperties unevaluatedProperties propertyNames', 'a schema', () => true, 'schema'],
  ['allOf anyOf oneOf prefixItems', 'a list of schemas', isList, 'members'],
  ['$defs definitions properties patternProperties dependentSchemas dependencies', 'an object', isPlainObject, 'members'],
] satisfies [string, string, Shape['test'], Shape['holds']?][]).flatMap(
  ([keywords, expected, test, holds]) => words(keywords).map((keyword) => [keyword, { expected, test, holds }] as const),
));

export function invalidSchema(problem: string, hint?: string): MokvError {
  return new MokvError('INVALID_ARGUMENT', `invalid schema: ${problem}`, { hint });
}

function unknownKeyword(keyword: string, at: string): MokvError {
  const nearest = nearestName(keyword, [...shapes.keys(), ...annotations]);
  const hint = nearest ? `did you mean "${nearest}"?` : 'start the name of an annotation with x-';
  return invalidSchema(`unknown or unsupported keyword ${quoted(at)}`, hint);
}

/** Rejects whatever the validator would ignore or fail on, and removes the annotations from the schema. */
export class CheckedSchema {
  /** Draft 2019-09 extends draft 7, and does not ignore the keywords next to a `$ref`. */
  readonly draft: '2019-09' | '2020-12';
  /** The schema and its subschemas, with their paths. */
  readonly objects = new Map<Record<string, unknown>, string>();
  readonly patterns = new Map<string, RE2JS>();
  #patternSize = 0;

  constructor(root: Schema) {
    const { $schema = '//json-schema.org/draft/2020-12/schema' } = Object(root);
    const known = /\/\/json-schema\.org\/(draft-0[67]|draft\/2019-09|draft\/2020-12)\/schema#?$/;
    if (typeof $schema !== 'string' || !known.test($schema))
      throw invalidSchema('"$schema" must name draft 6, 7, 2019-09 or 2020-12 of JSON Schema');
    this.draft = $schema.includes('2020') ? '2020-12' : '2019-09';
    this.#check(root, '#', 0);
  }

  #check(schema: unknown, path: string, depth: number): void {
    if (typeof schema === 'boolean') return;
    if (!isPlainObject(schema))
      throw invalidSchema(`${quoted(path)} must be an object, true or false`);
    if (depth > schemaLimits.depthMax)
      throw invalidSchema(`it has more than ${schemaLimits.depthMax} levels`);
    this.objects.set(schema, path);
    for (const [keyword, value] of Object.entries(schema)) {
      const at = `${path}/${keyword}`;
      const isOtherFormat = keyword === 'format' && isText(value) && !formats.includes(`${value}`);
      if (isOtherFormat || annotations.includes(keyword) || keyword.startsWith('x-'))
        Reflect.deleteProperty(schema, keyword);
      else
        for (const [name, child] of this.#subschemas(keyword, value, at))
          this.#check(child, name, depth + 1);
    }
  }

  /** Checks a keyword, and returns its subschemas with their paths. */
  #subschemas(keyword: string, value: unknown, at: string): [string, unknown][] {
    const shape = shapes.get(keyword);
    if (shape === undefined) throw unknownKeyword(keyword, at);
    if (!shape.test(value)) throw invalidSchema(`${quoted(at)} must be ${shape.expected}`);
    const isTuple = keyword === 'items' && isList(value);
    if (
      this.draft === '2020-12'
        ? isTuple || keyword === 'additionalItems'
        : keyword === 'prefixItems'
    )
      throw invalidSchema(
        `${quoted(at)} belongs to another draft than "$schema" names (by default 2020-12)`,
        'a tuple is "prefixItems" and "items" in 2020-12, and "items" and "additionalItems" before',
      );
    if (keyword === 'pattern') this.#compile(`${value}`, at);
    if (shape.holds !== 'members' && !isTuple) return shape.holds ? [[at, value]] : [];
    const members = Object.entries(value as object);
    if (keyword === 'patternProperties') for (const [name] of members) this.#compile(name, at);
    return members
      .filter(([, member]) => !(keyword === 'dependencies' && isNames(member)))
      .map(([name, member]) => [`${at}/${name}`, member]);
  }

  #compile(source: string, at: string): void {
    if (this.patterns.has(source)) return;
    if (source.length > schemaLimits.patternCharsMax)
      throw invalidSchema(`${quoted(at)} exceeds ${schemaLimits.patternCharsMax} characters`);
    try {
      const pattern = RE2JS.compile(RE2JS.translateRegExp(source));
      this.patterns.set(source, pattern);
      // A Unicode class is one instruction, but is slow to compile.
      this.#patternSize += pattern.programSize() + 100 * (source.match(/\\p/gi)?.length ?? 0);
    } catch (error) {
      if (!(error instanceof RE2JSSyntaxException)) throw error;
      throw invalidSchema(
        `${quoted(at)} is not an RE2 expression: ${error.getDescription()}`,
        'RE2 has no lookarounds, backreferences or counts above 1000; use "not", "allOf" or "maxLength"',
      );
    }
    if (this.#patternSize > schemaLimits.patternSizeMax)
      throw invalidSchema(
        `its patterns exceed the limit of ${schemaLimits.patternSizeMax} RE2 instructions`,
        'replace large counts such as {1,1000} with "maxLength"',
      );
  }
}

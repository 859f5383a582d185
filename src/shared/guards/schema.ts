import { Validator as Evaluator, type OutputUnit, type Schema } from '@cfworker/json-schema';
import { MokvError } from '../errors.ts';
import { isJson, tryParseJson } from '../formats/json.ts';
import { nearestName } from '../text/nearest-name.ts';
import { jsonText, quoted } from '../text/quoted.ts';
import { type Guard, schemaFormats } from './guard.ts';
import { CheckedSchema, invalidSchema } from './schema-keywords.ts';
import { decodeValue, describeJsonSyntax, readYaml, rejectDuplicateNames } from './schema-value.ts';
import { schemaLimits, ValueProblem, Work } from './schema-work.ts';

/**
 * Returns the path and the rule that a value fails, without any of its content, or undefined. Never throws. Subtracts
 * the steps that it took from `budget`.
 */
export type Validator = (value: Uint8Array, budget?: { steps: number }) => string | undefined;

/** @throws INVALID_ARGUMENT if the schema or the format is invalid */
export function compileSchema({ schema, format }: Pick<Guard, 'schema' | 'format'>): Validator {
  if (!['', ...schemaFormats].includes(format))
    throw new MokvError('INVALID_ARGUMENT', `the format must be ${schemaFormats.join(' or ')}`);
  const rules = new Rules(schema);
  const check = (text: string): string | undefined => {
    if (format === 'yaml') return rules.check(readYaml(text));
    if (format === '' && rules.isString) return rules.check(text);
    const json = tryParseJson(text);
    if (json !== undefined) {
      rejectDuplicateNames(text);
      return rules.check(json);
    }
    if (format === 'json') return describeJsonSyntax(text);
    const problem = rules.check(text);
    const looksLikeJson = /^\s*[[{"]|^\uFEFF/.test(text);
    return problem && looksLikeJson ? `${problem}; it is ${describeJsonSyntax(text)}` : problem;
  };
  return (value, budget) => {
    const { work } = rules;
    const before = work.totalSteps;
    try {
      return check(decodeValue(value));
    } catch (error) {
      // A cycle of references can overflow the stack before it has used up the steps.
      return error instanceof ValueProblem
        ? error.message
        : 'the schema refers to itself endlessly';
    } finally {
      if (budget) budget.steps -= work.totalSteps - before + value.length;
    }
  };
}

/** Keywords whose errors only say that a subschema failed. */
const wrappers = `$ref additionalItems additionalProperties allOf dependentSchemas if items
  patternProperties prefixItems properties unevaluatedItems unevaluatedProperties`.split(/\s+/);

class Rules {
  readonly isString: boolean;
  readonly work = new Work();
  readonly #evaluator: Evaluator;
  /** The names, strings and numbers in the schema. */
  readonly #literals = new Set<unknown>();

  constructor(text: string) {
    if (Buffer.byteLength(text) > schemaLimits.schemaBytesMax)
      throw invalidSchema(`it exceeds the limit of ${schemaLimits.schemaBytesMax} bytes`);
    const root = tryParseJson(text, (name, value) => {
      this.#literals.add(name).add(typeof value === 'object' ? name : value);
      return value;
    }) as Schema;
    if (root === undefined && isJson(text)) throw invalidSchema('it is nested too deeply');
    const checked = new CheckedSchema(root);
    this.#evaluator = createEvaluator(root, checked, this.work);
    const { type, $ref } = Object(root);
    this.isString = `${type ?? ($ref && Object(this.#evaluator.resolve($ref)).type)}` === 'string';
    for (const schema of checked.objects.keys()) meter(schema, this.work);
  }

  check(parsed: unknown): string | undefined {
    const work = this.work;
    work.steps = 0;
    work.textLength = typeof parsed === 'string' ? parsed.length : 0;
    const value = work.copy(parsed, (number) => {
      // Rounding keeps the order of numbers, so it changes only a comparison that ends in a tie.
      if (this.#literals.has(number) || this.#literals.has('multipleOf'))
        throw new ValueProblem('a number beyond 2^53 cannot be checked exactly by this schema');
    });
    const { steps } = work;
    if (this.#evaluator.is(value)) return undefined;
    work.steps = steps;
    const errors = this.#evaluator.validate(value).errors;
    const causes = errors.filter(({ keyword }) => !wrappers.includes(keyword));
    const [first = errors.at(-1)] = causes;
    if (first === undefined) return 'the value is not allowed';
    // The alternative that got furthest is probably the intended one.
    const depthOf = ({ instanceLocation }: OutputUnit): number =>
      instanceLocation.split('/').length;
    // Among equals, a failed `const` is more likely the tag of another alternative.
    const rankOf = (one: OutputUnit): number => 2 * depthOf(one) - Number(one.keyword === 'const');
    const [deepest = first] = causes.toSorted((a, b) => rankOf(b) - rankOf(a));
    const isChoice = first.keyword.endsWith('Of') && depthOf(deepest) > depthOf(first);
    const problem = this.#describe(isChoice ? deepest : first, value);
    return isChoice ? `${problem}, in an alternative of "${first.keyword}"` : problem;
  }

  /** A property name that is not in the schema is content, and is shown as `*`. */
  #describe(error: OutputUnit, value: unknown): string {
    const { keyword, instanceLocation, absoluteKeywordLocation = '', params } = error;
    this.work.steps = 0;
    let [path, parent, unknown] = ['', value, ''];
    for (const part of instanceLocation.split('/').slice(1)) {
      const name = decodeURIComponent(part).replaceAll('~1', '/').replaceAll('~0', '~');
      unknown = Array.isArray(parent) || this.#literals.has(name) ? '' : name;
      path += `/${unknown ? '*' : name}`;
      parent = Object(parent)[name];
    }
    const place = path ? quoted(path) : 'the value';
    const schema = Object(this.#evaluator.resolve(absoluteKeywordLocation.replace(/\/[^/]*$/, '')));
    if (keyword === 'false') {
      const names = Object.keys(schema.properties ?? {});
      const nearest = unknown && names.length > 0 && nearestName(unknown.slice(0, 64), names);
      return `${place} is not allowed${nearest ? ` (did you mean ${quoted(nearest)}?)` : ''}`;
    }
    const rule = jsonText(params?.missingProperty ?? schema[keyword] ?? '');
    return `${place} fails "${keyword}": ${rule.replace(/(?<=^.{100}).+/u, '…')}`;
  }
}

function createEvaluator(root: Schema, checked: CheckedSchema, work: Work): Evaluator {
  const regExp = (source: string): { test(text: string): boolean } => ({
    test: (text) => {
      const pattern = checked.patterns.get(source);
      work.spend(4 + (text.length * (8 + (pattern?.programSize() ?? 0))) / 16);
      // `test` would keep a cache of up to 8 MB for each pattern.
      return pattern?.matcher(text).find() === true;
    },
  });
  const options = {
    defaultDraft: checked.draft,
    retrievalURI: 'mokv:/schema',
    maxErrors: 200,
    regExp,
  };
  let place = 'an "$id" or "$ref"';
  try {
    const evaluator = new Evaluator(root, options);
    const broken = checked.objects
      .entries()
      .find(
        ([from]) =>
          from.$ref !== undefined && evaluator.resolve(`${from.$ref}`, from) === undefined,
      );
    if (broken === undefined) return evaluator;
    place = quoted(`${broken[1]}/$ref`);
  } catch {
    // The library's error quotes the schema.
  }
  throw invalidSchema(
    `${place} does not name exactly one part of this schema`,
    'remote references are not fetched; copy the schema into "$defs"',
  );
}

/** Charges for applying a subschema, which reads its `type`, and for the keywords whose cost varies. */
function meter(schema: Record<string, unknown>, work: Work): void {
  for (const [keyword, value] of Object.entries({ type: undefined, ...schema })) {
    const readsText = /^(m..Length|format)$/.test(keyword);
    const isCollection = typeof value === 'object' && value !== null;
    if (!(readsText || isCollection || keyword === 'type')) continue;
    const size = isCollection ? Object.values(value).flat().length : 0;
    const steps = keyword === 'type' ? 2 : size / (keyword === 'enum' ? 16 : 2);
    const get = (): unknown => {
      work.spend(readsText ? work.textLength / 16 : steps);
      return value;
    };
    Object.defineProperty(schema, keyword, { get, enumerable: value !== undefined });
  }
}

/** `problem` is the result of a `Validator`. */
export function schemaError(guard: string, key: string, problem: string): MokvError {
  const message = `the value of ${quoted(key)} does not match the schema of the guard ${quoted(guard)}: ${problem}`;
  return new MokvError('INVALID_ARGUMENT', message, {
    hint: "'mokv guard list -j' shows the schema",
    metadata: { reason: 'schema' },
  });
}

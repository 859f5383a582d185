import type { Context, Liquid, Template as Node, Value } from 'liquidjs';
import { CaseTag, IfTag, TypeGuards, toValueSync, UnlessTag } from 'liquidjs';
import { MokvError } from '../../shared/errors.ts';
import { compare, isEqual, isNumeric, toNumber, truthOf } from './compare-values.ts';
import { emptyCollections, Keyword } from './data-variable.ts';
import type { ValueReader } from './value-reader.ts';
import { evaluate, wrapFilters, wrapOperators, wrapValue } from './wrap-liquid.ts';

const arithmetic = 'abs at_least at_most ceil divided_by floor minus modulo plus round times';
const searches = ['where', 'reject', 'find', 'find_index', 'has'];
const expressionSearches = searches.map((name) => `${name}_exp`);

/**
 * Makes every operator and filter that tests, compares or calculates with values follow compare-values.ts. Call it before parsing, and
 * pass each expression of a parsed tag to the function that it returns.
 */
export function adaptConditions(liquid: Liquid, reader: ValueReader) {
  // The variables that the current expression uses twice. In `a and a != "false"`, the first use tests existence.
  let repeated: readonly unknown[] = [];
  const equal = reader.traced(isEqual);
  const order = reader.traced(compare);
  const holds = reader.traced((value) => truthOf(value) ?? (repeated.includes(value) || reject()));
  const wrap = (names: string, wrapper: Parameters<typeof wrapOperators>[2]): void =>
    wrapOperators(liquid, names.split(' '), wrapper);

  wrap('==', (_, [a, b]) => equal(a, b));
  wrap('!=', (_, [a, b]) => !equal(a, b));
  wrap('< <= > >=', (run, [a, b]) => {
    const sign = order(a, b);
    return sign === undefined ? run() : run([sign, 0]);
  });
  wrap('contains', (run, [a, b]) => (Array.isArray(a) ? a.some((one) => equal(one, b)) : run()));
  wrap('not', (_, [a]) => !holds(a));
  // An operand that decides the result makes a doubtful one irrelevant.
  wrap('and', (_, [a, b]) => truthOf(b) !== false && holds(a) && holds(b));
  wrap('or', (_, [a, b]) => truthOf(b) || holds(a) || holds(b));

  wrapFilters(liquid, searches, (run, [items, property, wanted]) =>
    run([items, property, matcher(wanted === undefined ? holds : (one) => equal(one, wanted))]),
  );
  // These filters test the result of their expression themselves, so it must already be a boolean.
  liquid.registerFilter('__holds', (value: unknown) => holds(value));
  wrapFilters(liquid, expressionSearches, (run, [items, name, test]) =>
    run([items, name, `${test} | __holds`]),
  );
  // As in any other condition, a field may be missing.
  wrapFilters(liquid, [...searches, ...expressionSearches], (run, _, context) => {
    const { strictVariables } = context;
    context.strictVariables = false;
    const result = run();
    context.strictVariables = strictVariables;
    return result;
  });
  const number = reader.traced(toNumber);
  wrapFilters(liquid, arithmetic.split(' '), (run, operands) =>
    run(operands.map((one) => number(one))),
  );
  wrapFilters(liquid, ['sort', 'sort_natural'], (run, [, property], context) => {
    const pairs = (run() as unknown[]).map((item) => [item, read(item, property, context)]);
    // Names that happen to look like numbers stay in text order among other names. Missing values stay last.
    if (pairs.every(([, one]) => isNumeric(one ?? 0))) pairs.sort((a, b) => order(a[1], b[1]) || 0);
    return pairs.map(([item]) => item);
  });
  wrapFilters(liquid, ['default'], (run, [value, fallback]) => {
    if (emptyCollections.has(value as object)) return fallback;
    const isKeyword = value instanceof Keyword && value.valueOf() !== '';
    return isKeyword || (value === false && Keyword.meaningOf(fallback) === true) ? value : run();
  });

  return (node: Node, value: Value): void => {
    const variables = value.initial.postfix.filter(TypeGuards.isPropertyAccessToken);
    const names = variables.map((token) => token.getText());
    const again = variables.filter((token, index) => names.indexOf(token.getText()) < index);
    wrapValue(value, (run, context) => {
      repeated = again.map((token) => evaluate(token, context));
      const result = run();
      if (node instanceof CaseTag) return matcher((one) => equal(result, one));
      return node instanceof IfTag || node instanceof UnlessTag ? holds(result) : result;
    });
  };
}

function reject(): never {
  const hint =
    'compare it, as in != "off" or != 0, or test existence with != nil; only an exact false in data.NAME is false';
  throw new MokvError('CONFIG', 'a value that looks false would count as true', { hint });
}

function read(item: unknown, property: unknown, context: Context): unknown {
  return property ? toValueSync(context._getFromScope(item, `${property}`, false)) : item;
}

/** Liquid delegates equality to an operand that has all five of these methods. */
function matcher(equals: (other: unknown) => boolean): object {
  return { equals, gt: equals, geq: equals, lt: equals, leq: equals };
}

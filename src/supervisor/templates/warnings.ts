import {
  CaseTag,
  type Context,
  evalToken,
  IfTag,
  isTruthy,
  type Liquid,
  type Template as Node,
  type Token,
  Tokenizer,
  TypeGuards,
  toValue,
  toValueSync,
  UnlessTag,
  Value,
} from 'liquidjs';
import type { Risk } from '../../shared/safety-checks.ts';
import {
  findEqualityPitfall,
  findFilterPitfall,
  findOrderingPitfall,
  findPropertyPitfall,
  findTruthinessPitfall,
  type Pitfall,
  replacedFalse,
} from './pitfalls.ts';
import { wrapFilters, wrapOperators, wrapValue } from './wrap-liquid.ts';

export type Warn = (risk: Risk) => void;

/** Checks a template's conditions for likely mistakes and warns once per expression. It never changes the output. */
export class Warnings {
  readonly #path: string;
  readonly #warn: Warn;
  readonly #reported = new Set<Value>();
  /** The findings of the current render. */
  readonly #found = new Map<Value, Risk>();
  /** The expression being evaluated. Tracked here because operators and filters have no source position. */
  #current: Value | undefined;

  /**
   * Must be constructed before the template is parsed, because Liquid looks up filter implementations at parse time.
   */
  constructor(liquid: Liquid, path: string, warn: Warn) {
    this.#path = path;
    this.#warn = warn;
    for (const [names, find] of Object.entries(operatorChecks))
      wrapOperators(liquid, names.split(' '), this.#withCheck(find));
    for (const [names, find] of Object.entries(filterChecks))
      wrapFilters(liquid, names.split(' '), this.#withCheck(find));
  }

  observe(node: Node): void {
    for (const value of node.arguments?.() ?? []) {
      if (!(value instanceof Value)) continue;
      const properties = findSpecialProperties(value);
      wrapValue(value, (run, context) => {
        this.#current = value;
        const result = run();
        for (const { owner, name } of properties)
          this.#check(() => findPropertyPitfall(evaluate(owner, context), name), context);
        this.#check(() => findTagPitfall(node, result, context), context);
        return result;
      });
    }
  }

  /** Reports the findings of a render afterward, because Liquid would wrap an error that `warn` throws. */
  async during(render: () => Promise<string>): Promise<string> {
    this.#found.clear();
    const text = await render();
    for (const [value, risk] of this.#found) {
      this.#warn(risk);
      this.#reported.add(value);
    }
    return text;
  }

  #withCheck(find: Check): Parameters<typeof wrapFilters>[2] {
    return (run, operands, context) => {
      const result = run();
      this.#check(() => find(operands, result, context), context);
      return result;
    };
  }

  #check(find: () => Pitfall | undefined, context: Context): void {
    const value = this.#current;
    if (!value || this.#reported.has(value) || this.#found.has(value)) return;
    const trap = find();
    if (!trap) return;
    const tokens = value.initial.postfix;
    const sources = tokens
      .filter(TypeGuards.isPropertyAccessToken)
      .filter((token) => evaluate(token, context) === trap.value)
      .map((token) => token.getText());
    // Don't warn if the variable appears twice: in `key.a and key.a != "false"`, the first use is a deliberate
    // existence check.
    if (trap.isTruthTest && new Set(sources).size < sources.length) return;
    const [line] = tokens[0]?.getPosition() ?? [];
    this.#found.set(value, {
      check: trap.check ?? 'template-type',
      message: `${this.#path}:${line}: ${trap.message}`,
      hint: trap.hint(sources[0]),
    });
  }
}

/** Finds each `OWNER.size` and `OWNER.first`. As in standard Liquid, `OWNER["size"]` can only mean a key. */
function findSpecialProperties({ initial }: Value): { owner: Token; name: string }[] {
  return initial.postfix.filter(TypeGuards.isPropertyAccessToken).flatMap((token) =>
    token.props.flatMap((part, index) => {
      const name = part.getText();
      if (index === 0 || !TypeGuards.isWordToken(part) || !/^(size|first)$/.test(name)) return [];
      const owner = new Tokenizer(token.input.slice(token.begin, part.begin - 1)).readValue();
      return owner ? [{ owner, name }] : [];
    }),
  );
}

type Check = (
  operands: readonly unknown[],
  result: unknown,
  context: Context,
) => Pitfall | undefined;

const operatorChecks: Readonly<Record<string, Check>> = {
  '== !=': ([left, right]) => findEqualityPitfall(left, [right]),
  '< <= > >=': ([left, right]) => findOrderingPitfall(left, right),
  contains: ([list, item], isFound) =>
    !isFound && Array.isArray(list) ? findEqualityPitfall(item, list) : undefined,
  not: (operands) => findTruthinessPitfall(operands),
  and: (operands, result) => (result ? findTruthinessPitfall(operands) : undefined),
  or: (operands, _result, context) => {
    const traps = operands
      .filter((one) => isTruthy(one, context))
      .map((one) => findTruthinessPitfall([one]));
    return traps.includes(undefined) ? undefined : traps[0];
  },
};

const filterChecks: Readonly<Record<string, Check>> = {
  'where reject': ([items, property, expected], _result, context) => {
    const values = readProperties(items, property, context);
    return expected === undefined
      ? findTruthinessPitfall(values)
      : findEqualityPitfall(expected, values);
  },
  'find find_index has': ([items, property, expected], _result, context) => {
    const values = readProperties(items, property, context);
    if (expected !== undefined) return findEqualityPitfall(expected, values);
    for (const value of values) if (isTruthy(value, context)) return findTruthinessPitfall([value]);
    return undefined;
  },
  'sort sort_natural': ([, property], sorted, context) => {
    const values = [sorted]
      .flat()
      .map((item): unknown =>
        property ? toValueSync(context._getFromScope(item, `${property}`, false)) : item,
      );
    // Warn that numbers are being sorted as strings only if every value is numeric. A list of names may contain a few
    // that happen to look like numbers.
    if (values.some((value) => typeof value !== 'string' || Number.isNaN(Number(value))))
      return undefined;
    return values
      .map((value, index) => findOrderingPitfall(value, values[index + 1]))
      .find(Boolean);
  },
  size: ([value], result) => findFilterPitfall('size', value, result),
  first: ([value], result) => findFilterPitfall('first', value, result),
  default: ([value], result) =>
    value === false && toValue(result) === true ? replacedFalse : undefined,
};

function findTagPitfall(node: Node, result: unknown, context: Context): Pitfall | undefined {
  if (node instanceof IfTag || node instanceof UnlessTag) return findTruthinessPitfall([result]);
  if (node instanceof CaseTag) return findEqualityPitfall(result, readWhenValues(node, context));
  return undefined;
}

// These generators are lazy so that the warning checks read only the values that Liquid itself reads. Reading an extra
// value could fail the render, because non-UTF-8 values throw on access.

function* readWhenValues({ branches }: CaseTag, context: Context): Generator<unknown, void, void> {
  for (const { values } of branches) for (const token of values) yield evaluate(token, context);
}

function* readProperties(
  items: unknown,
  property: unknown,
  context: Context,
): Generator<unknown, void, void> {
  const token = new Tokenizer(`${property}`).readScopeValue();
  for (const item of Array.isArray(items) ? items : []) yield evaluate(token, context.spawn(item));
}

function evaluate(token: Token | undefined, context: Context): unknown {
  return toValueSync(evalToken(token, context, true));
}
